#include "node/custody/pkcs11/pulse.h"

#include <algorithm>

namespace quorate::custody::pkcs11 {
namespace {

// Devices take 1 to 100 ms, and a login more.
constexpr std::chrono::milliseconds slow{500};

}  // namespace

void Pulse::end(Time began, Time now) {
  give_up(began);
  hear(now);
  pace_ = (pace_ + (now - began)) / 2;
}

void Pulse::give_up(Time began) {
  if (const auto found = out_.find(began); found != out_.end()) out_.erase(found);
}

Pulse::Span Pulse::silence(Time now) const {
  return out_.empty() ? Span{} : now - std::max(*out_.begin(), heard_);
}

std::string Pulse::note() const {
  if (pace_ <= slow) return {};
  return "slow: it takes " + format_seconds(pace_) + " for an operation";
}

std::string format_seconds(Pulse::Span span) {
  const auto tenths = std::chrono::duration_cast<std::chrono::milliseconds>(span).count() / 100;
  const std::string whole = std::to_string(tenths / 10);
  return (tenths < 100 ? whole + "." + std::to_string(tenths % 10) : whole) + " s";
}

}  // namespace quorate::custody::pkcs11
