#include "client/audit/refusals.h"

#include <algorithm>

#include "proto/ssh/sshsig.h"

namespace quorate::audit {
namespace {

enum class Listed { yes, no };

// Whether any of the node's versions of its people, within the clocks' skew of that time, says so.
bool was_key(Listed wanted, const Witness& witness, const std::string& fingerprint,
             std::uint64_t time_ms) {
  constexpr std::size_t most_versions = 256;  // no ledger may make the audit slow
  if (!witness.text) return false;
  const std::multimap<std::uint64_t, Hash>& people = witness.declined.people;
  auto one = people.upper_bound(time_ms - std::min(time_ms, clock_skew_ms));
  if (one != people.begin()) --one;
  for (std::size_t tried = 0; one != people.end() && tried < most_versions; ++one, ++tried) {
    if (one->first - std::min(one->first, time_ms) > clock_skew_ms) break;
    const Bytes* const text = witness.text(one->second);
    if (text == nullptr) continue;
    const bool is_listed = text_of(*text).find(fingerprint) != std::string_view::npos;
    if (is_listed == (wanted == Listed::yes)) return true;
  }
  return false;
}

}  // namespace

std::optional<std::string> listed_key_of(const Witness& by, const Approved& approved) {
  const Bytes* const blob = by.text ? by.text(approved.signature) : nullptr;
  if (blob == nullptr) return std::nullopt;
  const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(*blob);
  if (!signature) return std::nullopt;
  std::string fingerprint = signature->key.fingerprint();
  if (!was_key(Listed::yes, by, fingerprint, approved.time_ms)) return std::nullopt;
  return fingerprint;
}

bool lacked_key(const Witness& witness, const std::string& fingerprint, std::uint64_t time_ms) {
  return witness.pulled_at_s >= time_ms / 1000 &&
         was_key(Listed::no, witness, fingerprint, time_ms);
}

}  // namespace quorate::audit
