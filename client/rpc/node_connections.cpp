#include "client/rpc/node_connections.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "client/rpc/roster_keeper.h"
#include "crypto/base/invariant.h"
#include "proto/io/context.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::driver {

NodeConnections::NodeConnections(channel::Context context, Loop* callers)
    : context_(std::make_unique<channel::Context>(std::move(context))),
      own_loop_(callers == nullptr ? std::make_unique<Loop>(1) : nullptr),
      loop_(callers == nullptr ? *own_loop_ : *callers) {}

// What the connections still have to say to each other ends with them. On the caller's loop it ends
// when that comes to it: a connection that was closed needs nothing of ours.
// NOLINTNEXTLINE(bugprone-exception-escape): no handler of ours throws
NodeConnections::~NodeConnections() {
  links_.clear();
  on_trial_.clear();
  if (!own_loop_) return;
  loop_.restart();
  loop_.poll();
}

Result<std::unique_ptr<NodeConnections>> NodeConnections::make(const ed25519::SigningKey& identity,
                                                               std::vector<home::RosterNode> nodes,
                                                               Backoff backoff) {
  return make_on(nullptr, identity, std::move(nodes), backoff);
}

Result<std::unique_ptr<NodeConnections>> NodeConnections::make(Loop& loop,
                                                               const ed25519::SigningKey& identity,
                                                               std::vector<home::RosterNode> nodes,
                                                               Backoff backoff) {
  return make_on(&loop, identity, std::move(nodes), backoff);
}

Result<std::unique_ptr<NodeConnections>> NodeConnections::make_on(
    Loop* callers, const ed25519::SigningKey& identity, std::vector<home::RosterNode> nodes,
    Backoff backoff) {
  QUORATE_TRY(channel::Context context, channel::Context::make(channel::Side::client, identity));
  std::unique_ptr<NodeConnections> quorum(new NodeConnections(std::move(context), callers));
  quorum->backoff_ = backoff;
  for (home::RosterNode& node : nodes) quorum->add(std::move(node));
  return quorum;
}

std::unique_ptr<Link> NodeConnections::connect_to(home::RosterNode node) {
  auto link = std::make_unique<Link>(loop_, *context_, std::move(node), backoff_);
  link->overhear([this, from = link.get()](const Result<wire::v1::Answer>& answer) {
    if (keeper_) keeper_->overhear(*this, *from, answer);
  });
  link->connect();
  return link;
}

Link& NodeConnections::add(home::RosterNode node) {
  const auto tried = std::ranges::find_if(
      on_trial_, [&](const auto& link) { return link->node().identity == node.identity; });
  if (tried == on_trial_.end()) return *links_.emplace_back(connect_to(std::move(node)));
  links_.push_back(std::move(*tried));
  on_trial_.erase(tried);
  links_.back()->rename(std::move(node.name));
  links_.back()->move_to(node.moved_to.value_or(node.address));
  return *links_.back();
}

void NodeConnections::ask_for_cards() {
  constexpr std::uint64_t pause_ms = 60'000;
  if (!keeper_ || (asked_for_cards_at_ && now_ms() < *asked_for_cards_at_ + pause_ms)) return;
  asked_for_cards_at_ = now_ms();
  if (cards_user_ == 0) cards_user_ = new_user();
  wire::v1::Ask ask;
  ask.mutable_describe();
  for (const auto& link : links_) {
    if (!link->node().is_retired)
      link->ask(
          ask, [](const wire::v1::Answer&) {}, cards_user_ * Link::lanes);
  }
}

std::vector<home::RosterNode> NodeConnections::introduced(
    const ceremony::EpochRecord& record) const {
  std::vector<home::RosterNode> out;
  if (!keeper_) return out;
  for (const ceremony::Member& member : record.members.members) {
    const auto is_its = [&](const auto& link) { return link->node().identity == member.identity; };
    if (std::ranges::any_of(links_, is_its)) continue;
    std::optional<home::RosterNode> node = keeper_->candidate(member.identity);
    if (!node) continue;
    introduced_.insert_or_assign(member.identity, *node);
    out.push_back(*std::move(node));
  }
  return out;
}

Link& NodeConnections::reach(const ed25519::Point& identity) {
  if (Link* const link = find(identity)) return *link;
  QUORATE_INVARIANT(introduced_.contains(identity));
  return *on_trial_.emplace_back(connect_to(introduced_.at(identity)));
}

void NodeConnections::forget(std::size_t user) {
  for (const auto& link : links_) link->forget(user);
  for (const auto& link : on_trial_) link->forget(user);
}

void NodeConnections::follow(const ceremony::EpochRecord& proven) {
  followed_.insert_or_assign(proven.root_id(), newest(proven));
}

ceremony::EpochRecord NodeConnections::newest(ceremony::EpochRecord record) const {
  const auto found = followed_.find(record.root_id());
  if (found == followed_.end() || !is_same_root(found->second, record)) return record;
  if (is_newer(found->second, record)) return found->second;
  return record;
}

const ed25519::Point& NodeConnections::identity() const { return context_->identity(); }

Link* NodeConnections::find(const ed25519::Point& identity) const {
  for (const auto* const list : {&links_, &on_trial_}) {
    for (const auto& link : *list) {
      if (link->node().identity == identity) return link.get();
    }
  }
  return nullptr;
}

std::uint64_t NodeConnections::now_ms() {
  const auto since = std::chrono::steady_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(std::chrono::duration_cast<Milliseconds>(since).count());
}

void NodeConnections::run_until(const std::function<bool()>& is_done) {
  QUORATE_INVARIANT(own_loop_ != nullptr);
  loop_.restart();
  while (!is_done()) QUORATE_INVARIANT(loop_.run_one() == 1);  // somebody always waits for a timer
}

void NodeConnections::run_until_readable(int descriptor) {
  boost::asio::posix::stream_descriptor watched(loop_, descriptor);
  bool is_readable = false;
  watched.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                     [&](boost::system::error_code) { is_readable = true; });
  run_until([&] { return is_readable; });
  watched.release();
}

void NodeConnections::run_for(Milliseconds time) {
  loop_.restart();
  loop_.run_for(time);
}

std::string NodeConnections::awaited() const {
  std::string text;
  for (const auto& link : links_) {
    if (!link->is_awaited() && !link->problem()) continue;
    text += (text.empty() ? "" : ", ") + link->node().name;
    if (link->problem()) text += " (" + link->problem()->message + ")";
  }
  return text;
}

}  // namespace quorate::driver
