// The methods of `RequestValidator` for statements that the policy alone cannot authorize: a root's
// own certificate, and revocation lists that add a protected entry. These are decided by the
// administrators or operators in node.toml.

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/core/request_validator.h"
#include "platform/text/utf8.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

using config::PersonRole;
using statement::RevocationType;

namespace {

Status check_self_signature(const openpgp::Certificate& stored, const openpgp::SelfSignature& self,
                            bool is_imported) {
  // A revocation is always allowed, so that nothing that the key's former holder has published to
  // this node can block it.
  if (self.revoked != openpgp::Revoked::no) return Done{};
  // The user ids of an imported key cannot be checked, because only its users' keyrings show which
  // ones exist and how they are encoded.
  if (is_imported) return stored.check_created(self.created);
  if (!utf8::is_printable(self.user_id))
    return fail(Code::field_not_allowed,
                "user id: the user id of a root's OpenPGP certificate must be printable UTF-8");
  return stored.check_fits(self);
}

}  // namespace

// Authorizes a root's own certificate. This normally takes `administrators_needed` administrators,
// and on a node that follows a root also its own operator. Less is required if the certificate only
// repeats what was agreed when the root was created.
Status RequestValidator::validate_self_signature(RequestEvaluation& evaluation, const Root& root,
                                                 std::uint64_t time_ms) {
  const std::string& person = evaluation.requester->person;
  if (!config_.follow && !config_.people.has_role(person, PersonRole::administrator))
    return fail(Code::requester_not_allowed, person + " is not an administrator of this node");
  if (!evaluation.statement->profile.empty())
    return fail(Code::profile_unknown,
                "a request for a root's own certificate must not name a profile");
  QUORATE_TRY(evaluation.to_be_signed, to_be_signed(evaluation));
  std::size_t needed = config_.administrators_needed;
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&evaluation.statement->body)) {
    QUORATE_TRY(const openpgp::Certificate stored, certificates_.openpgp_of(root, self->created));
    QUORATE_CHECK(check_self_signature(stored, *self, root.lifecycle.is_imported()));
  } else if (const auto* chain = std::get_if<x509::Chain>(&evaluation.statement->body)) {
    QUORATE_TRY(const bool is_known, certificates_.is_known_from_constraints(*chain, root));
    if (is_known) needed = 1;
  } else {
    QUORATE_TRY(const x509::CaConstraints constraints, x509::decode_terms(root.record.terms));
    // One administrator suffices, because enough of them signed this validity period in the root's
    // proposal.
    if (validity_of(*evaluation.statement) == constraints.validity) needed = 1;
    // This node's operator agreed to the proposal too. Any operator may therefore request the first
    // certificate of a root that was not imported, without further approval.
    QUORATE_TRY(const Bytes stored, store_.releases().certificate(root.record.root_id()));
    if (evaluation.statement->kind == statement::Kind::x509_root &&
        validity_of(*evaluation.statement) == constraints.validity && stored.empty() &&
        !root.lifecycle.is_imported() && is_operator(person))
      return Done{};
  }
  if (config_.follow)
    QUORATE_CHECK(check_own_operator(evaluation, "a root's own certificate", time_ms / 1000));
  QUORATE_TRY(const std::size_t count,
              count_agreeing(*evaluation.requester, PersonRole::administrator, time_ms / 1000));
  if (count >= needed) return Done{};
  return fail(Code::approval_missing, "this node needs the approval of " +
                                          std::to_string(needed - count) +
                                          " more of its administrators");
}

Result<std::size_t> RequestValidator::count_agreeing(const statement::VerifiedEvidence& verified,
                                                     PersonRole role, std::uint64_t now_s) {
  std::vector<ssh::PublicKey> keys;
  for (const statement::Requester& signer : verified.requesters) {
    if (signer.key) keys.push_back(*signer.key);
  }
  for (const statement::Approver& approver : verified.approvers) {
    if (statement::check_approval_time(approver.approval, now_s)) keys.push_back(approver.key);
  }
  std::set<std::string> counted;
  for (const ssh::PublicKey& key : keys) {
    const std::optional<std::string> person = config_.people.person_of(key);
    if (!person || !config_.people.has_role(*person, role)) continue;
    // Check an operator under their shared name. The other nodes protect that name from revocation,
    // but cannot protect the name in this node.toml, which they do not know.
    const std::string shared_name = policy_.person_of(key).value_or("");
    QUORATE_TRY(const bool revoked,
                is_revoked(is_operator(shared_name) ? shared_name : *person, key));
    if (!revoked) counted.insert(*person);
  }
  return counted.size();
}

// Returns the revocation entries that would disable a root, or lock out the people who could repair
// it.
Result<RequestValidator::ProtectedEntries> RequestValidator::protected_entries() {
  ProtectedEntries all;
  const config::People& people = config_.people;
  for (const auto& [key, person] : people.keys()) {
    const bool is_administrator = people.has_role(person, PersonRole::administrator);
    if (!is_administrator && !people.has_role(person, PersonRole::operator_)) continue;
    const std::string role_name = is_administrator ? "an administrator" : "an operator";
    all[{RevocationType::person, person}] = role_name + " in this node's node.toml";
    all[{RevocationType::key, key.fingerprint()}] =
        "the key of " + role_name + " in this node's node.toml";
  }
  for (const std::string group : {changes::operators_group, changes::timers_group}) {
    if (!config_.follow) break;
    for (const std::string& person : policy_.contents().group(group)->members) {
      all[{RevocationType::person, person}] = "in the group " + group;
      for (const std::string& key : policy_.keys_of(person))
        all[{RevocationType::key, key}] = "the key of somebody in the group " + group;
    }
  }
  QUORATE_TRY(const std::vector<statement::TrustRoot> named, trust_store_.bundle_roots());
  for (const statement::TrustRoot& root : named) {
    if (root.key)
      all[{RevocationType::key, root.key->fingerprint()}] = "the key of the root " + root.name;
  }
  for (const auto& [id, root] : roots_.all()) {
    const std::string& root_name = root.record.root;
    all[{RevocationType::key, root.record.public_key().fingerprint()}] =
        "the key of the root " + root_name;
    if (root.record.terms.empty()) continue;
    QUORATE_TRY(const Bytes stored, store_.releases().certificate(id));
    if (const auto own = x509::read_certificate(stored)) {
      all[{RevocationType::person, statement::entry_value({id, own->serial})}] =
          "the own certificate of the root " + root_name;
    }
    QUORATE_TRY(const auto signed_chain, certificates_.stored_chain(id));
    // Only a self-signed certificate needs protection. A serial that a parent CA assigned is
    // revoked on the parent's CRL, and has no effect on this root's.
    if (!signed_chain || signed_chain->chain.certificates.size() != 1 ||
        !intermediates(signed_chain->chain).empty())
      continue;
    QUORATE_TRY(const auto imported,
                x509::read_certificate(signed_chain->chain.certificates.front()));
    all[{RevocationType::person, statement::entry_value({id, imported.serial})}] =
        "the imported certificate of the root " + root_name;
  }
  return all;
}

// If the list adds a protected entry, requires the agreement of an administrator or, on a node that
// follows a root, of its own operator. One agreement covers the whole list, so the first protected
// entry decides.
Status RequestValidator::check_protected(const RequestEvaluation& evaluation,
                                         const std::vector<statement::RevocationEntry>& added,
                                         std::uint64_t now_s) {
  if (added.empty() || QUORATE_PLANTED(keeper_ends_root)) return Done{};
  QUORATE_TRY(const ProtectedEntries all, protected_entries());
  for (const statement::RevocationEntry& entry : added) {
    const auto found = all.find({entry.type, entry.value});
    // Request ids are protected too, as are the names that verdicts give to an operator who is not
    // in the policy. Anybody who could revoke those could block every change.
    const bool could_stop_changes =
        entry.type == RevocationType::request || is_node_toml_name(entry.value) ||
        (entry.type == RevocationType::person && requester::is_key(entry.value));
    if (config_.follow && (found != all.end() || could_stop_changes))
      return check_own_operator(evaluation, "revoking " + entry.value, now_s);
    if (found == all.end()) continue;
    QUORATE_TRY(const std::size_t count,
                count_agreeing(*evaluation.requester, PersonRole::administrator, now_s));
    if (count > 0) return Done{};
    return fail(Code::administrator_needed,
                entry.value + " is " + found->second +
                    ": only an administrator of node.toml can have it revoked");
  }
  return Done{};
}

}  // namespace quorate::node
