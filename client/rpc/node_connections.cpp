#include "client/rpc/node_connections.h"

#include <sodium/randombytes.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <utility>

#include "client/rpc/connection.h"
#include "client/rpc/roster_updater.h"
#include "crypto/base/invariant.h"
#include "platform/os/clock.h"
#include "proto/io/tls_pinning.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::rpc {

NodeConnections::NodeConnections(io::TlsContext context, Loop* callers)
    : context_(std::make_unique<io::TlsContext>(std::move(context))),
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
  QUORATE_TRY(io::TlsContext context, io::TlsContext::make(io::TlsRole::client, identity));
  std::unique_ptr<NodeConnections> quorum(new NodeConnections(std::move(context), callers));
  quorum->backoff_ = backoff;
  for (home::RosterNode& node : nodes) quorum->add(std::move(node));
  return quorum;
}

std::unique_ptr<Link> NodeConnections::connect_to(home::RosterNode node) {
  auto link = std::make_unique<Link>(loop_, *context_, std::move(node), backoff_);
  link->overhear([this, from = link.get()](const Result<wire::v1::Answer>& answer) {
    if (roster_updater_) roster_updater_->overhear(*this, *from, answer);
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

void NodeConnections::request_cards() {
  constexpr std::uint64_t pause_ms = 60'000;
  if (!roster_updater_ || (cards_requested_at_ && now_ms() < *cards_requested_at_ + pause_ms))
    return;
  cards_requested_at_ = now_ms();
  if (cards_user_ == 0) cards_user_ = new_user();
  wire::v1::Ask call;
  call.mutable_describe();
  for (const auto& link : links_) {
    if (!link->node().is_retired)
      link->call(call, [](const wire::v1::Answer&) {}, cards_user_ * Link::lanes);
  }
}

std::vector<home::RosterNode> NodeConnections::introduced(
    const ceremony::EpochRecord& record) const {
  std::vector<home::RosterNode> out;
  if (!roster_updater_) return out;
  for (const ceremony::Member& member : record.members.members) {
    const auto is_its = [&](const auto& link) { return link->node().identity == member.identity; };
    if (std::ranges::any_of(links_, is_its)) continue;
    std::optional<home::RosterNode> node = roster_updater_->candidate(member.identity);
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

std::uint64_t NodeConnections::now_ms() { return steady_ms(); }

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

namespace {

// The cores have deadlines of their own, and none is longer than a ceremony's.
constexpr std::chrono::milliseconds max_call_duration = std::chrono::hours(1);

std::chrono::milliseconds jittered(std::chrono::milliseconds pause) {
  const auto half = pause / 2;
  return half + std::chrono::milliseconds(
                    randombytes_uniform(static_cast<std::uint32_t>(half.count()) + 1));
}

}  // namespace

Link::Link(boost::asio::io_context& loop, const io::TlsContext& context, home::RosterNode node,
           Backoff backoff)
    : loop_(loop),
      context_(context),
      node_(std::move(node)),
      backoff_(backoff),
      pause_timer_(loop),
      pause_(backoff.first_pause),
      head_start_(loop),
      alive_(std::make_shared<Link*>(this)) {}

Link::~Link() {  // NOLINT(bugprone-exception-escape): cancelling a timer does not fail
  if (connection_) connection_->close();
  for (const auto& attempt : attempts_) {
    if (attempt) attempt->close();
  }
}

template <typename Function>
auto Link::while_alive(Function function) {
  return [alive = std::weak_ptr<Link*>(alive_), function](const auto& result) {
    if (const auto link = alive.lock()) function(**link, result);
  };
}

void Link::connect() {
  state_ = State::connecting;
  tried_.reset();
  failure_.reset();
  open(0, node_.address);
  if (node_.moved_to) head_start_.after(backoff_.head_start, [this] { try_other_address(); });
}

void Link::open(std::size_t index, const home::Address& address) {
  Deadlines deadlines;
  deadlines.connect = backoff_.connect;
  attempts_.at(index) =
      Connection::open(loop_, context_, Peer{address.host, address.port, node_.identity}, deadlines,
                       while_alive([index, round = round_](Link& link, const Status& opened) {
                         if (round == link.round_) link.on_attempt(index, opened);
                       }));
}

void Link::try_other_address() {
  if (state_ != State::connecting || attempts_[1] || !node_.moved_to || tried_ == node_.moved_to)
    return;
  tried_ = node_.moved_to;
  open(1, *tried_);
}

void Link::on_attempt(std::size_t index, const Status& opened) {
  const std::shared_ptr<Connection> attempt = std::exchange(attempts_.at(index), nullptr);
  if (!opened) {
    if (failure_) {
      failure_->message += "; " + opened.error().message;
    } else {
      failure_ = opened.error();
    }
    try_other_address();
    if (attempts_[0] || attempts_[1]) return;
  }
  ++round_;
  head_start_.cancel();
  if (!opened) return on_lost(Error(*failure_));
  if (const auto other = std::exchange(attempts_.at(1 - index), nullptr)) other->close();
  connection_ = attempt;
  has_moved_ = index == 1;
  on_opened();
}

void Link::move_to(const home::Address& address) {
  if (address == node_.address || node_.moved_to == address) return;
  node_.moved_to = address;
  if (state_ == State::connecting) {
    head_start_.after(backoff_.head_start, [this] { try_other_address(); });
  } else {
    hurry();
  }
}

void Link::hurry() {
  if (state_ != State::idle || !pause_timer_.is_set()) return;
  pause_timer_.cancel();
  connect();
}

void Link::call(wire::v1::Ask call, Answered answered, std::size_t lane) {
  if (problem_) return;
  open_.insert_or_assign(lane, Question{std::make_unique<wire::v1::Ask>(std::move(call)),
                                        std::move(answered), ++questions_});
  if (state_ == State::open) send(lane);
}

void Link::learn_features() {
  if (!is_open() || protocol_ < encoding::Protocol::v3 || std::exchange(is_described_, true))
    return;
  wire::v1::Ask describe;
  describe.mutable_describe();
  name_features(describe);
  // No question has the number 0.
  connection_->call(
      std::move(describe), max_call_duration,
      while_alive([](Link& link, const auto& answer) { link.on_answer(0, 0, answer); }));
}

void Link::forget(std::size_t user) {
  open_.erase(open_.lower_bound(user * lanes), open_.lower_bound((user + 1) * lanes));
  listeners_.erase(user);
}

void Link::on_opened() {
  state_ = State::open;
  protocol_ = connection_->protocol();
  const bool was_lost = std::exchange(problem_, std::nullopt).has_value();
  for (const auto& [lane, question] : open_) send(lane);
  if (!was_lost) return;
  for (const auto& [user, listener] : std::map(listeners_)) {  // one may end another
    if (listeners_.contains(user) && listener.back) listener.back();
  }
}

void Link::name_features(wire::v1::Ask& call) const {
  if (is_brief_ && call.has_describe() && protocol_ >= encoding::Protocol::v3)
    call.mutable_describe()->add_features(std::string(encoding::brief_feature));
}

void Link::send(std::size_t lane) {
  Question& question = open_.at(lane);
  name_features(*question.call);
  connection_->call(std::move(*question.call), max_call_duration,
                    while_alive([lane, number = question.number](Link& link, const auto& answer) {
                      link.on_answer(lane, number, answer);
                    }));
}

// A connection proves itself with its first answer. Before that it may be one that the node turns
// away as soon as it has seen our key, and the pauses grow on.
void Link::on_answer(std::size_t lane, std::uint64_t number,
                     const Result<wire::v1::Answer>& answer) {
  if (!answer) {
    if (state_ == State::open) on_lost(answer.error());
    return;
  }
  pause_ = backoff_.first_pause;
  rejection_.reset();
  if (answer->has_description()) {
    const auto& features = answer->description().features();
    is_described_ = true;
    features_.clear();
    features_.insert(features.begin(), features.end());
  }
  if (overheard_) overheard_(answer);
  const auto pending = open_.find(lane);
  if (pending == open_.end() || pending->second.number != number) return;  // another took its place
  const Answered answered = std::move(pending->second.answered);
  open_.erase(pending);
  answered(*answer);
}

void Link::on_lost(const Error& error) {
  state_ = State::idle;
  if (connection_) connection_->close();
  connection_.reset();
  open_.clear();
  is_described_ = false;
  features_.clear();
  problem_ = error;
  rejection_.reset();
  // `not_pinned` also stands for a node with another key than the roster's, so the message decides.
  if (error.code == Code::not_pinned && reasons::has(error.message, reasons::unknown_client))
    rejection_ = error;
  if (overheard_) overheard_(Unexpected(error));
  pause_timer_.after(jittered(pause_), [this] { connect(); });
  pause_ = std::min(2 * pause_, backoff_.last_pause);
  for (const auto& [user, listener] : std::map(listeners_)) {
    if (listeners_.contains(user) && listener.lost) listener.lost(error.message);
  }
}

}  // namespace quorate::rpc
