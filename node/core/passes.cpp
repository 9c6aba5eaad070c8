#include "node/core/passes.h"

#include <algorithm>

namespace quorate::node {
namespace {

constexpr std::uint64_t guest_minute_ms = 60'000;
constexpr std::size_t guests_remembered = 4'096;

bool lasts(const GuestPass& pass, std::uint64_t now_ms) {
  return now_ms < pass.given_ms + std::uint64_t{Passes::life_s} * 1000;
}

}  // namespace

Passes::Passes(std::uint64_t pair_life_ms)
    : given_(guest_minute_ms, guests_remembered),
      refused_(guest_minute_ms, guests_remembered),
      fetches_(guest_minute_ms, guests_remembered),
      signings_(guest_minute_ms, guests_remembered),
      pairs_(pair_life_ms, guests_remembered),
      all_pairs_(pair_life_ms, 1) {}

bool Passes::give(GuestPass pass) {
  if (!given_.count(bytes_of(pass.person), given_a_minute, pass.given_ms)) return false;
  passes_.remove_if(
      [&](const GuestPass& one) { return one.key == pass.key || !lasts(one, pass.given_ms); });
  const auto held = std::ranges::count(passes_, pass.person, &GuestPass::person);
  if (static_cast<std::size_t>(held) >= most_of_a_person)
    passes_.erase(std::ranges::find(passes_, pass.person, &GuestPass::person));
  if (passes_.size() >= most) passes_.pop_front();
  passes_.push_back(std::move(pass));
  return true;
}

const GuestPass* Passes::find(const ed25519::Point& key, std::uint64_t now_ms) const {
  const auto found = std::ranges::find(passes_, key, &GuestPass::key);
  return found != passes_.end() && lasts(*found, now_ms) ? &*found : nullptr;
}

bool Passes::may_visit(const ed25519::Point& key, std::uint64_t now_ms) const {
  return !refused_.is_full(key.bytes(), refused_visits_a_minute, now_ms);
}

void Passes::count_refused_visit(const ed25519::Point& key, std::uint64_t now_ms) {
  (void)refused_.count(key.bytes(), refused_visits_a_minute, now_ms);
}

// The person's own limit comes first, so that nobody uses up more than that of everybody's.
bool Passes::count_pairs(const GuestPass& pass, std::uint64_t now_ms) {
  return pairs_.count(bytes_of(pass.person), pairs_of_a_person, now_ms, pairs_at_once) &&
         all_pairs_.count({}, pairs_of_all, now_ms, pairs_at_once);
}

bool Passes::count_fetch(const GuestPass& pass, std::uint64_t now_ms) {
  return fetches_.count(bytes_of(pass.person), fetches_a_minute, now_ms);
}

bool Passes::count_signing(const GuestPass& pass, std::uint64_t now_ms) {
  return signings_.count(bytes_of(pass.person), signings_a_minute, now_ms);
}

}  // namespace quorate::node
