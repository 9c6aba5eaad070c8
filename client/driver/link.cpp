#include "client/driver/link.h"

#include <sodium/randombytes.h>
#include <algorithm>
#include <utility>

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
      alive_(std::make_shared<Link*>(this)) {}

Link::~Link() {  // NOLINT(bugprone-exception-escape): cancelling a timer does not fail
  if (connection_) connection_->close();
}

template <typename Function>
auto Link::while_alive(Function function) {
  return [alive = std::weak_ptr<Link*>(alive_), function](const auto& result) {
    if (const auto link = alive.lock()) function(**link, result);
  };
}

void Link::connect() {
  state_ = State::connecting;
  Deadlines deadlines;
  deadlines.connect = backoff_.connect;
  connection_ = Connection::open(
      loop_, context_, Peer{node_.address.host, node_.address.port, node_.identity}, deadlines,
      while_alive([](Link& link, const Status& opened) { link.on_opened(opened); }));
}

void Link::hurry() {
  if (state_ == State::idle && pause_timer_.cancel() > 0) connect();
}

void Link::ask(wire::v1::Ask ask, Answered answered, std::size_t lane) {
  if (problem_) return;
  open_.insert_or_assign(lane, Question{std::move(ask), std::move(answered), ++questions_});
  if (state_ == State::open) send(lane);
}

void Link::forget(std::size_t user) {
  open_.erase(open_.lower_bound(user * lanes), open_.lower_bound((user + 1) * lanes));
  listeners_.erase(user);
}

void Link::on_opened(const Status& opened) {
  if (!opened) {
    on_lost(opened.error());
    return;
  }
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
  connection_->ask(std::move(question.ask), longest_ask,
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
  problem_ = why;
  pause_timer_.expires_after(jittered(pause_));
  pause_ = std::min(2 * pause_, backoff_.last_pause);
  pause_timer_.async_wait(while_alive([](Link& link, boost::system::error_code cancelled) {
    if (!cancelled) link.connect();
  }));
  for (const auto& [user, listener] : std::map(listeners_)) {
    if (listeners_.contains(user) && listener.lost) listener.lost(why.message);
  }
}

}  // namespace quorate::driver
