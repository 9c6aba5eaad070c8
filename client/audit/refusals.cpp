#include "client/audit/refusals.h"

#include <algorithm>

#include "proto/ssh/sshsig.h"

namespace quorate::audit {
namespace {

enum class Listed { yes, no };

// None if the text was erased. It may be long, and a million requests may ask about it.
std::optional<bool> has_key(const Witness& witness, const Hash& people,
                            const std::string& fingerprint) {
  constexpr std::size_t most_remembered = 32'768;
  if (witness.listed.size() >= most_remembered) witness.listed.clear();
  const auto [known, is_new] = witness.listed.try_emplace({people, fingerprint});
  const Bytes* const text = is_new ? witness.text(people) : nullptr;
  if (text != nullptr) known->second = text_of(*text).find(fingerprint) != std::string_view::npos;
  return known->second;
}

// Whether any of the node's versions of its people, within the clocks' skew of that time, says so.
bool was_key(Listed wanted, const Witness& witness, const std::string& fingerprint,
             std::uint64_t time_ms) {
  constexpr std::size_t most_versions = 256;  // no ledger may make the audit slow
  if (!witness.text) return false;
  const PeopleByTime& people = witness.people;
  auto one = people.upper_bound(time_ms - std::min(time_ms, clock_skew_ms));
  if (one != people.begin()) --one;
  for (std::size_t tried = 0; one != people.end() && tried < most_versions; ++one, ++tried) {
    if (one->first - std::min(one->first, time_ms) > clock_skew_ms) break;
    const std::optional<bool> is_listed = has_key(witness, one->second, fingerprint);
    if (is_listed && *is_listed == (wanted == Listed::yes)) return true;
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

bool reaches(const Witness& witness, std::uint64_t time_ms) {
  return witness.pulled_at_s >= time_ms / 1000;
}

bool lacked_key(const Witness& witness, const std::string& fingerprint, std::uint64_t time_ms) {
  return reaches(witness, time_ms) && was_key(Listed::no, witness, fingerprint, time_ms);
}

}  // namespace quorate::audit
