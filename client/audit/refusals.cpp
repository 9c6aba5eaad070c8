#include "client/audit/refusals.h"

#include <algorithm>

#include "proto/ssh/sshsig.h"

namespace quorate::audit {
namespace {

constexpr std::uint64_t counting_ms = 60'000;
// An honest node writes one count a minute, and one more at each stop.
constexpr std::size_t most_counts_tried = 32;

// The fingerprint of the key that asked. None unless all approving ledgers show the same one.
std::optional<std::string> requesters_fingerprint(const SeenRequest& request) {
  std::optional<std::string> fingerprint;
  for (const auto& [by, approved] : request.approvals) {
    const Bytes* const blob = by->text ? by->text(approved->signature) : nullptr;
    if (blob == nullptr) return std::nullopt;
    const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(*blob);
    if (!signature || (fingerprint && *fingerprint != signature->key.fingerprint()))
      return std::nullopt;
    fingerprint = signature->key.fingerprint();
  }
  return fingerprint;
}

}  // namespace

RefusalsOf::RefusalsOf(const Witness& witness) : witness_(&witness) {
  for (const CountedRefusals& counted : witness.declined.counted) {
    if (counted.count > 0) left_.emplace(counted.since_ms, counted);
  }
}

bool RefusalsOf::lacks_key(const CountedRefusals& counted, const std::string& fingerprint) const {
  const Bytes* const people = witness_->text ? witness_->text(counted.people) : nullptr;
  return people != nullptr && text_of(*people).find(fingerprint) == std::string_view::npos;
}

bool RefusalsOf::take(const SeenRequest& request) {
  if (witness_->declined.requests.contains(request.id)) return true;
  const std::uint64_t time_ms = request.approvals.front().second->time_ms;
  auto one = left_.lower_bound(time_ms - std::min(time_ms, counting_ms + clock_skew_ms));
  const auto is_near = [&] {
    return one != left_.end() && one->first - std::min(one->first, time_ms) <= clock_skew_ms;
  };
  if (!is_near()) return false;
  const std::optional<std::string> fingerprint = requesters_fingerprint(request);
  if (!fingerprint) return false;
  for (std::size_t tried = 0; is_near() && tried < most_counts_tried; ++one, ++tried) {
    if (!lacks_key(one->second, *fingerprint)) continue;
    if (--one->second.count == 0) left_.erase(one);
    return true;
  }
  return false;
}

}  // namespace quorate::audit
