#include "node/ceremony/admission.h"

#include <set>

#include "crypto/base/plant.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/handover.h"
#include "proto/encoding/protocol.h"
#include "proto/ssh/sshsig.h"

namespace quorate::node {

using ceremony::EpochRecord;
using ceremony::Kind;
using ceremony::Proposal;
using config::PersonRole;
using store::Consent;

namespace {

// This suffix marks a signer who is known only through `operators`. It keeps the signer from
// gaining the roles of a person in node.toml who has the same name.
constexpr const char* of_operators = " (operators)";

Unexpected<Error> other_base(const StoredRoot& own) {
  return fail(Code::base_differs, "the proposal is based on another state of root " +
                                      own.record.root + " than this node has, which is epoch " +
                                      std::to_string(own.record.members.epoch));
}

Status check_follows_own(const StoredRoot& own, const Proposal& proposal) {
  if (own.state == StoredRoot::State::retired) return own.check_share();
  if (proposal.kind == Kind::import || proposal.root_id() != own.record.root_id()) {
    return fail(Code::root_exists, "this node has a root called " + proposal.root + " already");
  }
  // A base that is newer than the node's record is accepted without proof. The ceremony completes
  // only if a threshold of members deal from it, and at least one of them is assumed honest.
  const EpochRecord base = base_of(proposal);
  if (!is_same_root(base, own.record) || proposal.follows_import != own.lifecycle.is_imported() ||
      (base != own.record && !is_newer(base, own.record))) {
    return other_base(own);
  }
  return Done{};
}

// A confirmed ceremony that awaits its signed transcript reserves the root's name and key. A later
// epoch of the same root is still allowed. Otherwise one member could lock joining nodes out
// permanently by withholding its confirm.
Status check_not_barred(store::Store& store, const StoredRoot* own, const Proposal& proposal,
                        const store::CeremonyRow& confirmed) {
  QUORATE_TRY(const EpochRecord record, stored_record(confirmed.record));
  const bool has_name = record.root == proposal.root;
  const bool has_key = record.root_id() == proposal.root_id();
  if (has_key && is_same_root(record, base_of(proposal))) {
    if (record.members.epoch < proposal.target.epoch) return Done{};
    return fail(Code::epoch_used, "this node has confirmed epoch " +
                                      std::to_string(record.members.epoch) +
                                      " of that root in an unfinished ceremony; finish that "
                                      "ceremony, or propose a later epoch");
  }
  if (own != nullptr || (!has_name && !has_key)) return Done{};
  QUORATE_TRY(const bool is_spoiled, store.marks().has(store::Mark::spoiled, confirmed.id));
  if (is_spoiled && ceremony::makes_key(confirmed.proposal) && !has_key) return Done{};
  return fail(Code::root_exists,
              "another ceremony for a root called " + record.root +
                  " is confirmed here but not finished; the name stays reserved until it finishes");
}

}  // namespace

Status check_may_receive(store::Store& store, const StoredRoot* own, const Proposal& proposal) {
  if (own != nullptr) {
    QUORATE_CHECK(check_follows_own(*own, proposal));
  } else if (const auto root_id = proposal.root_id()) {
    QUORATE_TRY(const auto other, store.roots().name_of(*root_id));
    if (other)
      return fail(Code::root_exists, "this node has that key already, as the root " + *other);
  }
  QUORATE_TRY(const auto confirmed, store.ceremonies().of_state(store::CeremonyState::confirmed));
  for (const store::CeremonyRow& row : confirmed) {
    QUORATE_CHECK(check_not_barred(store, own, proposal, row));
  }
  return Done{};
}

Status check_key_is_new(store::Store& store, const EpochRecord& dealt) {
  QUORATE_TRY(std::optional<std::string> other, store.roots().name_of(dealt.root_id()));
  QUORATE_TRY(const auto confirmed, store.ceremonies().of_state(store::CeremonyState::confirmed));
  for (const store::CeremonyRow& row : confirmed) {
    QUORATE_TRY(const EpochRecord record, stored_record(row.record));
    if (record.root_id() == dealt.root_id()) other = record.root;
  }
  if (other)
    return fail(Code::deal_invalid, "the key is not new: it was dealt for the root " + *other);
  return Done{};
}

Status check_has_base(const StoredRoot* own, const Proposal& proposal) {
  if (own == nullptr)
    return fail(Code::base_differs, "this node has no root called " + proposal.root);
  QUORATE_CHECK(own->check_share());
  if (base_of(proposal) != own->record || proposal.follows_import != own->lifecycle.is_imported()) {
    return other_base(*own);
  }
  // A node that still awaits a hand-over could not pass on what the earlier members knew.
  if (ceremony::is_part_of(proposal) && !QUORATE_PLANTED(waiting_gives_note))
    return own->check_handed_over();
  return Done{};
}

Status check_no_rival(store::Store& store, const Proposal& proposal, std::uint64_t now_s) {
  const bool is_refresh = proposal.kind == Kind::refresh;
  QUORATE_TRY(const auto rows, is_refresh ? store.ceremonies().reshares(proposal.root)
                                          : store.ceremonies().unfinished(proposal.root));
  for (const store::CeremonyRow& row : rows) {
    // If this node aborted as a receiver, the ceremony can't complete, since it needs every
    // confirm.
    const bool can_be_used = (row.deal || row.candidate) && now_s < row.not_after &&
                             !(row.hello && row.state == store::CeremonyState::aborted);
    if (is_refresh ? !can_be_used : !row.candidate) continue;
    QUORATE_TRY(const Proposal other, stored_proposal(row.proposal));
    if (base_of(other) != base_of(proposal)) continue;
    if (is_refresh && proposal.target.epoch >= other.target.epoch) {
      return fail(Code::epoch_used, "this node has taken part in the reshare " +
                                        ceremony::short_id(row.id) +
                                        ": finish it, start a new reshare, or refresh after " +
                                        ceremony::format_minute(row.not_after));
    }
    if (other.kind == Kind::refresh && other.target.epoch >= proposal.target.epoch) {
      return fail(Code::epoch_used,
                  "this node has confirmed a later refresh; propose the reshare again");
    }
  }
  return Done{};
}

Status check_timed_refresh(const config::NodeConfig& config, const StoredRoot& own,
                           const Proposal& proposal, std::uint64_t now_s) {
  const auto needed = [](const std::string& reason) {
    return fail(Code::administrators_missing, "this refresh needs administrators: " + reason);
  };
  const std::uint64_t due = own.refresh_due(config.refresh_every_s, now_s);
  if (due == 0) return needed("node.toml has no `refresh_every`");
  if (now_s < due) return needed("none is due before " + ceremony::format_minute(due));
  if (proposal.target.epoch != proposal.base.epoch + 1) return needed("it skips epochs");
  if (proposal.not_after - proposal.not_before != ceremony::timed_refresh_window_s ||
      now_s + ceremony::timed_refresh_window_s / 2 > proposal.not_after) {
    return needed("its proposal must be valid for one day, with at least half of that left");
  }
  return Done{};
}

Result<Proposal> stored_proposal(ByteView bytes) {
  Result<Proposal> proposal = ceremony::decode_proposal(bytes);
  if (!proposal || !ceremony::check(*proposal))
    return fail(Code::io,
                "the node's database is damaged: a stored ceremony proposal is invalid; replace "
                "the node, and never restore it from a backup");
  return proposal;
}

Result<EpochRecord> stored_record(ByteView bytes) {
  Result<EpochRecord> record = ceremony::decode_epoch_record(bytes);
  if (!record)
    return fail(Code::io,
                "the stored record of a ceremony is damaged in the node's database; replace the "
                "node, and never restore it from a backup");
  return record;
}

// Verifies an SSHSIG and returns the signer's name, without checking roles. Fails if the signature
// is invalid, and with `key_unknown` or `revoked` if the signer is not acceptable.
Result<std::string> ConsentCheck::signer(std::string_view name_space, ByteView message,
                                         ByteView blob) const {
  QUORATE_TRY(const ssh::Sshsig signature, ssh::Sshsig::parse_blob(blob));
  // For a FIDO key, no flag beyond user presence (the touch) is required here.
  QUORATE_CHECK(ssh::verify(signature, name_space, message));
  const std::string fingerprint = signature.key.fingerprint();
  const std::optional<std::string> local = config_.people.person_of(signature.key);
  const std::optional<std::string> shared =
      config_.follow ? find_operator_(signature.key) : std::nullopt;
  // Revocation is checked under the shared name if there is one. The other nodes protect that name
  // from being put on a revocation list, but can't protect a local name, which they don't know.
  const std::optional<std::string>& person = shared ? shared : local;
  if (!person)
    return fail(Code::key_unknown, "no person known to this node has the key " + fingerprint);
  QUORATE_TRY(const bool by_name,
              trust_store_.is_revoked(revocation::RevocationType::person, *person));
  QUORATE_TRY(const bool by_key,
              trust_store_.is_revoked(revocation::RevocationType::key, fingerprint));
  if (by_name || by_key) {
    return fail(Code::revoked, *person + " is on the revocation list, by name or by key");
  }
  return local.value_or(*person + of_operators);
}

Result<std::vector<Consent>> ConsentCheck::administrators(
    std::string_view name_space, ByteView body, const std::vector<Bytes>& signatures) const {
  std::vector<Consent> consents;
  std::set<std::string> counted;
  std::optional<Error> skip_reason;
  for (const Bytes& blob : signatures) {
    const Result<std::string> person = signer(name_space, body, blob);
    if (!person) {
      const Code code = person.error().code;
      if (code != Code::key_unknown && code != Code::revoked) return Unexpected(person.error());
      skip_reason = person.error();
    } else if (config_.people.has_role(*person, PersonRole::administrator) ||
               person->ends_with(of_operators)) {
      counted.insert(*person);
    }
    consents.push_back({Consent::Role::administrator, person.value_or(""), blob});
  }
  if (counted.size() >= config_.administrators_needed) return consents;
  if (skip_reason) return Unexpected(*skip_reason);
  return fail(Code::administrators_missing, "this node starts a ceremony only when " +
                                                std::to_string(config_.administrators_needed) +
                                                " of its administrators signed the proposal; " +
                                                std::to_string(counted.size()) + " did");
}

std::optional<std::string> ConsentCheck::proposer(const std::vector<Consent>& consents) const {
  std::set<std::string> own;
  std::optional<std::string> first;
  for (const Consent& consent : consents) {
    if (config_.people.has_role(consent.person, PersonRole::administrator))
      own.insert(consent.person);
    if (!first && consent.person.ends_with(of_operators)) first = consent.person;
  }
  return own.size() >= config_.administrators_needed ? std::nullopt : first;
}

Result<Consent> ConsentCheck::own_operator(const ceremony::Id& id, ByteView signature) const {
  if (config_.people.count(PersonRole::operator_) == 0) {
    return fail(Code::operator_missing,
                std::string("its node.toml ") + reasons::no_operator +
                    ": add [[person]] name = \"...\" keys = [\"ssh-ed25519"
                    " ...\"] roles = [\"operator\"], and run `quorate-node reload DIR`");
  }
  const std::string advice = "its operator has to accept: quorate root accept " +
                             ceremony::short_id(id) + " --nodes " + config_.name;
  if (signature.empty()) return fail(Code::operator_missing, advice);
  const Result<std::string> person = signer(ceremony::operator_namespace, id, signature);
  if (!person && person.error().code == Code::io) return Unexpected(person.error());
  if (!person) return fail(Code::operator_missing, advice + " (" + person.error().message + ")");
  if (!config_.people.has_role(*person, PersonRole::operator_)) {
    return fail(Code::operator_missing, advice + " (" + *person + " is not its operator)");
  }
  return Consent{Consent::Role::operator_, *person, Bytes(signature.begin(), signature.end())};
}

Status ConsentCheck::rejection(const ceremony::Id& id, ByteView signature) const {
  QUORATE_TRY(const std::string person, signer(ceremony::reject_namespace, id, signature));
  if (!config_.people.has_role(person, PersonRole::administrator) &&
      !config_.people.has_role(person, PersonRole::operator_)) {
    return fail(Code::administrators_missing,
                person + " is neither an administrator nor the operator of this node");
  }
  return Done{};
}

}  // namespace quorate::node
