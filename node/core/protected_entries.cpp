// What only an administrator may put on a revocation list: whatever would end a root, or lock out
// those who could repair it.

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/core/judge.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

using config::PersonRole;
using statement::RevocationType;

Result<Core::ProtectedEntries> Core::protected_entries() {
  ProtectedEntries all;
  const config::People& people = parts_.config.people;
  for (const auto& [key, person] : people.keys()) {
    const bool is_administrator = people.has_role(person, PersonRole::administrator);
    if (!is_administrator && !people.has_role(person, PersonRole::operator_)) continue;
    const std::string who = is_administrator ? "an administrator" : "an operator";
    all[{RevocationType::person, person}] = who + " in this node's node.toml";
    all[{RevocationType::key, key.fingerprint()}] =
        "the key of " + who + " in this node's node.toml";
  }
  QUORATE_TRY(const std::vector<statement::TrustRoot> named, held_trust_.bundle_roots());
  for (const statement::TrustRoot& root : named) {
    if (root.key)
      all[{RevocationType::key, root.key->fingerprint()}] = "the key of the root " + root.name;
  }
  for (const auto& [id, root] : roots_) {
    const std::string& root_name = root.record.root;
    all[{RevocationType::key, root.record.public_key().fingerprint()}] =
        "the key of the root " + root_name;
    if (root.record.terms.empty()) continue;
    QUORATE_TRY(const Bytes stored, parts_.store.releases().certificate(id));
    if (const auto own = x509::read_certificate(stored)) {
      all[{RevocationType::person, statement::entry_value({id, own->serial})}] =
          "the own certificate of the root " + root_name;
    }
    QUORATE_TRY(const auto held, stored_chain(id));
    // The serial that a parent gave is on the parent's CRL, and means nothing on this root's.
    if (!held || held->chain.certificates.size() != 1 || !intermediates(held->chain).empty())
      continue;
    QUORATE_TRY(const auto imported, x509::read_certificate(held->chain.certificates.front()));
    all[{RevocationType::person, statement::entry_value({id, imported.serial})}] =
        "the imported certificate of the root " + root_name;
  }
  return all;
}

Result<bool> Core::is_backed_by_administrator(const Judged& judged, std::uint64_t now_s) {
  std::vector<ssh::PublicKey> keys;
  for (const request::Requester& one : judged.requester->requesters) {
    if (one.key) keys.push_back(*one.key);
  }
  for (const request::Approver& one : judged.requester->approvers) {
    if (request::check_time(one.approval, now_s)) keys.push_back(one.key);
  }
  for (const ssh::PublicKey& key : keys) {
    const std::optional<std::string> person = parts_.config.people.person_of(key);
    if (!person || !parts_.config.people.has_role(*person, PersonRole::administrator)) continue;
    QUORATE_TRY(const bool revoked, is_revoked(*person, key));
    if (!revoked) return true;
  }
  return false;
}

Status Core::check_protected(const Judged& judged,
                             const std::vector<statement::RevocationEntry>& added,
                             std::uint64_t now_s) {
  if (added.empty() || QUORATE_PLANTED(keeper_ends_root)) return Done{};
  QUORATE_TRY(const ProtectedEntries all, protected_entries());
  for (const statement::RevocationEntry& entry : added) {
    const auto found = all.find({entry.type, entry.value});
    if (found == all.end()) continue;
    QUORATE_TRY(const bool is_backed, is_backed_by_administrator(judged, now_s));
    if (is_backed) return Done{};
    return fail(Code::administrator_needed,
                entry.value + " is " + found->second +
                    ": only an administrator of node.toml can have it revoked");
  }
  return Done{};
}

}  // namespace quorate::node
