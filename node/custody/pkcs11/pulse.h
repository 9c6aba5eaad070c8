// How a token takes the work that it is given: whether it answers at all, and how long that takes.
// Reads no clock, and is used under the engine's lock.

#pragma once

#include <chrono>
#include <set>
#include <string>

namespace quorate::custody::pkcs11 {

class Pulse {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Span = std::chrono::steady_clock::duration;

  // A call goes out at `now`. It comes back, whatever the token said; or nobody waits for it any
  // more.
  void begin(Time now) { out_.insert(now); }
  void end(Time began, Time now);
  void give_up(Time began);
  // One that was given up comes back after all.
  void hear(Time now) { heard_ = now; }

  Time heard() const { return heard_; }  // when one came back last
  // For how long calls have been out, and none has come back.
  Span silence(Time now) const;
  // That its last calls took long; empty: they did not.
  std::string note() const;

 private:
  std::multiset<Time> out_;  // when the calls began that are waited for
  Time heard_{};
  Span pace_{};  // what a call takes, the last ones above all
};

// `0.5 s`, `12 s`.
std::string format_seconds(Pulse::Span span);

}  // namespace quorate::custody::pkcs11
