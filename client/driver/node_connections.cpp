#include "client/driver/node_connections.h"

#include <boost/asio/posix/stream_descriptor.hpp>

#include "crypto/base/invariant.h"

namespace quorate::driver {

NodeConnections::NodeConnections(channel::Context context, Loop* callers)
    : context_(std::move(context)),
      own_loop_(callers == nullptr ? std::make_unique<Loop>(1) : nullptr),
      loop_(callers == nullptr ? *own_loop_ : *callers) {}

// What the connections still have to say to each other ends with them. On the caller's loop it ends
// when that comes to it: a connection that was closed needs nothing of ours.
// NOLINTNEXTLINE(bugprone-exception-escape): no handler of ours throws
NodeConnections::~NodeConnections() {
  links_.clear();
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

Link& NodeConnections::add(home::RosterNode node) {
  links_.push_back(std::make_unique<Link>(loop_, context_, std::move(node), backoff_));
  links_.back()->connect();
  return *links_.back();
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

Link* NodeConnections::find(const ed25519::Point& identity) const {
  for (const auto& link : links_) {
    if (link->node().identity == identity) return link.get();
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
