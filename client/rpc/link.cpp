#include "client/rpc/link.h"

#include <sodium/randombytes.h>
#include <algorithm>
#include <utility>

#include "client/rpc/connection.h"

namespace quorate::driver {
namespace {

// The cores have deadlines of their own, and none is longer than a ceremony's.
constexpr std::chrono::milliseconds longest_ask = std::chrono::hours(1);

std::chrono::milliseconds jittered(std::chrono::milliseconds pause) {
  const auto half = pause / 2;
  return half + std::chrono::milliseconds(
                    randombytes_uniform(static_cast<std::uint32_t>(half.count()) + 1));
}

}  // namespace

Link::Link(boost::asio::io_context& loop, const channel::Context& context, home::RosterNode node,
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

void Link::open(std::size_t place, const home::Address& address) {
  Deadlines deadlines;
  deadlines.connect = backoff_.connect;
  attempts_.at(place) =
      Connection::open(loop_, context_, Peer{address.host, address.port, node_.identity}, deadlines,
                       while_alive([place, round = round_](Link& link, const Status& opened) {
                         if (round == link.round_) link.on_attempt(place, opened);
                       }));
}

void Link::try_other_address() {
  if (state_ != State::connecting || attempts_[1] || !node_.moved_to || tried_ == node_.moved_to)
    return;
  tried_ = node_.moved_to;
  open(1, *tried_);
}

void Link::on_attempt(std::size_t place, const Status& opened) {
  const std::shared_ptr<Connection> attempt = std::exchange(attempts_.at(place), nullptr);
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
  if (const auto other = std::exchange(attempts_.at(1 - place), nullptr)) other->close();
  connection_ = attempt;
  has_moved_ = place == 1;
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

void Link::ask(wire::v1::Ask ask, Answered answered, std::size_t lane) {
  if (problem_) return;
  open_.insert_or_assign(lane, Question{std::make_unique<wire::v1::Ask>(std::move(ask)),
                                        std::move(answered), ++questions_});
  if (state_ == State::open) send(lane);
}

void Link::learn_features() {
  if (!is_open() || protocol_ < layout::Protocol::v3 || std::exchange(is_described_, true)) return;
  wire::v1::Ask describe;
  describe.mutable_describe();
  // No question has the number 0.
  connection_->ask(
      std::move(describe), longest_ask,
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

void Link::send(std::size_t lane) {
  Question& question = open_.at(lane);
  connection_->ask(std::move(*question.ask), longest_ask,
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
  if (answer->has_description()) {
    const auto& features = answer->description().features();
    is_described_ = true;
    features_.clear();
    features_.insert(features.begin(), features.end());
  }
  if (overheard_) overheard_(answer);
  const auto asked = open_.find(lane);
  if (asked == open_.end() || asked->second.number != number) return;  // another took its place
  const Answered answered = std::move(asked->second.answered);
  open_.erase(asked);
  answered(*answer);
}

void Link::on_lost(const Error& why) {
  state_ = State::idle;
  if (connection_) connection_->close();
  connection_.reset();
  open_.clear();
  is_described_ = false;
  features_.clear();
  problem_ = why;
  if (overheard_) overheard_(Unexpected(why));
  pause_timer_.after(jittered(pause_), [this] { connect(); });
  pause_ = std::min(2 * pause_, backoff_.last_pause);
  for (const auto& [user, listener] : std::map(listeners_)) {
    if (listeners_.contains(user) && listener.lost) listener.lost(why.message);
  }
}

}  // namespace quorate::driver
