// The methods of `RequestValidator` for a node that follows a root, that is, one that takes people
// and policy from changes signed by that root. Changes and some other quorum-wide statements need
// the agreement of this node's own operator, as named in its node.toml. See
// docs/protocol/changes.md.

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "node/core/request_validator.h"
#include "proto/changes/governing.h"

namespace quorate::node {
namespace {

// Maps every key to a name. This node may not yet have the change that admitted another operator,
// so an unknown key must not invalidate the whole request. Such a key is named by its fingerprint,
// which is in no group.
class AnyKey final : public statement::People {
 public:
  AnyKey(const policy::Policy& policy, const config::People& own) : policy_(policy), own_(own) {}

  std::optional<std::string> person_of(const ssh::PublicKey& key) const override {
    if (auto person = policy_.person_of(key)) return person;
    if (const auto person = own_.person_of(key)) return node_toml_name(*person);
    return key.fingerprint();
  }

 private:
  const policy::Policy& policy_;
  const config::People& own_;
};

// Returns the id under which `Releases` stores the claims that this node has signed. It is a
// labelled hash, so it does not collide with the id of a real root.
RootId claims_id(const RootId& root) { return encoding::hash("claims", root); }

}  // namespace

bool RequestValidator::is_for_operators(statement::Kind kind) const {
  return config_.follow && changes::is_joint(kind);
}

bool RequestValidator::is_operator(const std::string& person) const {
  if (!config_.follow) return false;
  if (!is_node_toml_name(person)) return policy_.is_in_group(person, changes::operators_group);
  return config_.people.has_role(person.substr(0, person.find(' ')), config::PersonRole::operator_);
}

// Authenticates a request that operators decide. Because `AnyKey` accepts every key, unknown keys
// are filtered here. An unknown requester is accepted only for a claim that the invitation's token
// has approved, or for a change that this node's operator has approved.
Status RequestValidator::identify_among_operators(RequestEvaluation& evaluation,
                                                  const statement::Tokens& tokens,
                                                  std::uint64_t now_s) {
  QUORATE_TRY(statement::VerifiedEvidence verified,
              statement::validate_evidence(evaluation.request, *evaluation.statement,
                                           AnyKey(policy_, config_.people), tokens));
  std::vector<std::string> token_keys;
  Status is_claimable = Done{};
  const auto* const change = std::get_if<statement::Change>(&evaluation.statement->body);
  if (change != nullptr) {
    for (const statement::Requester& signer : verified.requesters) {
      if ((!signer.key || signer.key->blob() != change->proposer) &&
          !QUORATE_PLANTED(proposer_unchecked))
        return fail(Code::requesters_differ,
                    "a change of people or policy must be requested with the key that it names as "
                    "its proposer");
    }
    QUORATE_TRY(const changes::Entries entries, changes::decode(change->payload));
    if (const changes::Entry& first = entries.front(); first.type == changes::EntryType::claim) {
      token_keys =
          values_of(in_force_.changes()->heads().of(first.name).agreed, changes::Field::token_key);
      is_claimable = in_force_.changes()->heads().check_next(entries, now_s);
      evaluation.claim = {claims_id(*config_.follow),
                          first.name + " " + std::to_string(first.number),
                          to_hex(changes::change_id(change->payload))};
    }
  }
  // For a claim, keep only current approvals by the invitation's token. For any other request, drop
  // the approvals of unknown keys.
  std::erase_if(verified.approvers, [&](const statement::Approver& approver) {
    if (!evaluation.claim) return requester::is_key(approver.person);
    return std::ranges::count(token_keys, text_of(approver.key.blob())) == 0 ||
           !statement::check_approval_time(approver.approval, now_s);
  });
  // These checks fail before `evaluation.requester` is set. No verdict is then recorded, so unknown
  // parties cannot fill the ledger.
  if (evaluation.claim && verified.approvers.empty())
    return fail(Code::key_unknown,
                "this node has no open invitation of that name for that token; ask an operator for "
                "a new one from `quorate invite`");
  QUORATE_CHECK(is_claimable);
  if (!evaluation.claim && requester::is_key(verified.person)) {
    QUORATE_TRY(const std::size_t agreeing,
                count_agreeing(verified, config::PersonRole::operator_, now_s));
    // Only a change is bound to its proposer's key. Any other approved statement could be replayed
    // under an unlimited number of new keys.
    if (agreeing == 0 || change == nullptr)
      return fail(Code::key_unknown, "the key " + verified.person + " is not known here");
  }
  evaluation.requester = std::move(verified);
  return Done{};
}

// Succeeds if an operator in this node's node.toml has signed or approved the request. `action`
// describes the request in the error message.
Status RequestValidator::check_own_operator(const RequestEvaluation& evaluation,
                                            const std::string& action, std::uint64_t now_s) {
  const std::string& person = evaluation.requester->person;
  QUORATE_TRY(const std::size_t agreeing,
              count_agreeing(*evaluation.requester, config::PersonRole::operator_, now_s));
  if (agreeing > 0) return Done{};
  // If a profile applied, it has already authorized the requester. Without a profile, only an
  // operator may leave a request pending.
  if (evaluation.decision.profile_name.empty() && !is_operator(person))
    return fail(Code::requester_not_allowed, person + " is not in the group operators");
  return fail(Code::approval_missing,
              "this node needs the approval of its own operator for " + action);
}

Status RequestValidator::validate_change(RequestEvaluation& evaluation, std::uint64_t now_s) {
  const auto& change = std::get<statement::Change>(evaluation.statement->body);
  Status agreed =
      evaluation.claim ? Status(Done{}) : check_own_operator(evaluation, "a change", now_s);
  // Refuse unauthorized requesters now, because the errors below would reveal shared entries to any
  // admitted person.
  if (!agreed && agreed.error().code != Code::approval_missing) return agreed;
  QUORATE_TRY(const changes::Entries entries, changes::decode(change.payload));
  QUORATE_CHECK(in_force_.changes()->heads().check_next(entries, now_s));
  // This check may parse a whole policy. It runs only after agreement, so that another node's
  // operator cannot trigger that work alone.
  if (agreed) QUORATE_CHECK(policy::check_applies(entries));
  if (evaluation.claim) QUORATE_CHECK(check_claim(evaluation, entries.front()));
  QUORATE_TRY(evaluation.to_be_signed, to_be_signed(evaluation));
  if (QUORATE_PLANTED(any_operator_agrees)) return Done{};
  return agreed;
}

// Checks that the claimant holds the key being registered, that neither the name nor the token is
// revoked, and that this node has signed no different claim for the invitation.
Status RequestValidator::check_claim(const RequestEvaluation& evaluation,
                                     const changes::Entry& entry) {
  if (!entry.attributes.contains(
          changes::key_attribute(*evaluation.requester->requesters.front().key)))
    return fail(Code::requester_not_allowed,
                "the claim of an invitation must be signed by the key that it registers; the "
                "client is faulty, or someone is misusing the invitation");
  QUORATE_CHECK(check_not_revoked(entry.name, evaluation.requester->approvers.front().key));
  const RequestEvaluation::Claim& claim = *evaluation.claim;
  QUORATE_TRY(const auto earlier,
              store_.releases().find_name(claim.stored_under, claim.invitation));
  if (!earlier || earlier->content == claim.change_id || QUORATE_PLANTED(claim_forgotten))
    return Done{};
  return fail(Code::field_not_allowed,
              "this node has signed another claim of " + entry.name +
                  "; an invitation works once, so ask an operator for a new one");
}

}  // namespace quorate::node
