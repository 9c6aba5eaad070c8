#include "client/agent/login.h"

#include <algorithm>

namespace quorate::agent {
namespace {

constexpr std::uint64_t request_kept_s = std::uint64_t{50} * 60;  // it usually lives for an hour
constexpr std::uint64_t login_takes_s = 30;

// 1 s to 16 s.
std::uint64_t rest_ms(unsigned sendings) { return std::uint64_t{500} << std::min(sendings, 5U); }

// Each new request may cost a touch. For a host that may not even want it: 1 to 32 minutes.
std::uint64_t pause_ms(Destination destination, unsigned refusals) {
  if (refusals == 0) return 0;
  return destination == Destination::ours ? 5'000 : std::uint64_t{30'000} << std::min(refusals, 6U);
}

}  // namespace

Bytes Login::certificate(Time now) const {
  return now.wall_s < offered_until_s_ ? certificate_ : Bytes();
}

bool Login::is_worth_waiting(Destination destination, Time now) const {
  if (now.wall_s < offered_until_s_ || is_silent_) return false;
  if (stage_ != Stage::making && stage_ != Stage::sending) return false;
  return destination == Destination::ours || now.monotonic_ms < needed_ms_ + wait_ms_;
}

std::optional<std::uint64_t> Login::next_tick_ms(Time now) const {
  std::optional<std::uint64_t> next;
  if (stage_ == Stage::making) next = since_ms_ + touch_wait_ms;
  if (stage_ == Stage::sending && !is_silent_) next = since_ms_ + wait_ms_;
  if (stage_ == Stage::resting) next = since_ms_ + rest_ms(sendings_);
  if (next && is_worth_waiting(Destination::unknown, now)) {
    next = std::min(*next, needed_ms_ + wait_ms_);
  }
  return next;
}

void Login::need(Destination destination, Time now, Actions& out) {
  if (now.wall_s < renew_s_ || stage_ == Stage::making || stage_ == Stage::sending) return;
  needed_ms_ = now.monotonic_ms;
  if (stage_ != Stage::idle && now.wall_s < request_until_s_) return send(now, out);
  if (now.monotonic_ms < since_ms_ + pause_ms(destination, refusals_)) return;
  stage_ = Stage::making;
  since_ms_ = now.monotonic_ms;
  is_silent_ = false;  // old news by now
  problem_ = "the request for a certificate waits for your key";
  out.emplace_back(Start{login_job, MakeRequest{root_, LoginParams{}}});
}

void Login::send(Time now, Actions& out) {
  stage_ = Stage::sending;
  since_ms_ = now.monotonic_ms;
  ++sendings_;
  out.emplace_back(Start{login_job, SendRequest{request_}});
}

void Login::ended(const JobEnd& end, Time now, Actions& out) {
  if (end.ending == Ending::done && stage_ == Stage::making) {
    request_ = end.bytes;
    request_until_s_ = now.wall_s + request_kept_s;
    sendings_ = 0;
    problem_ = "the quorum has not answered yet";
    return send(now, out);
  }
  if (end.ending == Ending::done) return take(end, now, out);
  complain("no certificate from " + root_ + ": " + end.words, out);
  if (stage_ == Stage::making) return give_up(now);
  is_silent_ = now.monotonic_ms >= since_ms_ + wait_ms_;
  if (end.ending == Ending::refused) return give_up(now);
  stage_ = end.ending == Ending::pending ? Stage::pending : Stage::resting;
  since_ms_ = now.monotonic_ms;
}

void Login::take(const JobEnd& end, Time now, Actions& out) {
  Bytes blob = ssh::certificate(end.bytes, end.signature);
  const auto parsed = ssh::ParsedCertificate::parse(blob);
  stage_ = Stage::idle;
  is_silent_ = false;
  refusals_ = 0;
  if (!parsed || parsed->fields.valid_before <= now.wall_s) {
    return complain("the certificate from " + root_ + " came after its end", out);
  }
  const std::uint64_t end_s = parsed->fields.valid_before;
  const std::uint64_t left_s = end_s - now.wall_s;
  certificate_ = std::move(blob);
  renew_s_ = end_s - left_s / 4;
  offered_until_s_ = end_s - std::min(login_takes_s, left_s / 8);
  out.emplace_back(Log{end.words});
}

void Login::tick(Time now, Actions& out) {
  const std::uint64_t passed_ms = now.monotonic_ms - since_ms_;
  if (stage_ == Stage::making && passed_ms >= touch_wait_ms) {
    out.emplace_back(Cancel{login_job});
    complain("no certificate from " + root_ + ": your key did not sign within a minute", out);
    give_up(now);
  } else if (stage_ == Stage::sending && passed_ms >= wait_ms_ && !is_silent_) {
    is_silent_ = true;
    complain("the quorum is silent: logins go on without a certificate until it answers", out);
  } else if (stage_ == Stage::resting && passed_ms >= rest_ms(sendings_)) {
    if (now.wall_s < request_until_s_) return send(now, out);
    stage_ = Stage::idle;
  }
}

void Login::forget(Actions& out) {
  out.emplace_back(Cancel{login_job});
  *this = Login(root_, wait_ms_);
  problem_ = "the agent was told to forget its certificate";
}

void Login::give_up(Time now) {
  stage_ = Stage::idle;
  since_ms_ = now.monotonic_ms;
  ++refusals_;
}

void Login::complain(std::string words, Actions& out) {
  if (words != problem_) out.emplace_back(Log{words});
  problem_ = std::move(words);
}

}  // namespace quorate::agent
