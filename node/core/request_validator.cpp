#include "node/core/request_validator.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/acme/finalize.h"
#include "proto/oidc/id_token_verifier.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/release.h"
#include "proto/statement/x509.h"

namespace quorate::node {

using statement::Kind;
using statement::Statement;

namespace {

constexpr std::string_view node_toml_suffix = " (node.toml)";

// Returns the requester of an ACME request. ACME evidence (type 5) is always the only evidence in
// its request, so its index is 0 and there are no approvers.
statement::VerifiedEvidence subscriber_called(const std::string& person) {
  return {person, {statement::Requester{0, person, std::nullopt, std::nullopt}}, {}};
}

bool is_certificate(Kind kind) { return kind == Kind::ssh_user || kind == Kind::ssh_host; }

bool has_approval_for(const std::vector<StoredVerdict>& verdicts, const std::string& person) {
  return std::ranges::any_of(verdicts, [&](const StoredVerdict& stored) {
    return stored.is_approval() && stored.person == person;
  });
}

// Returns whether a policy decision failed over approvals. These errors are reported last, so that
// nobody is asked to approve a request that would be refused anyway.
bool is_about_approvals(const Status& status) {
  if (status) return false;
  const Code code = status.error().code;
  return code == Code::approval_missing || code == Code::approval_expired ||
         code == Code::approval_by_requester || code == Code::revoked;
}

// Maps keys to persons for revocation lists, which may need the approval of an administrator whom
// the policy does not know. Such an administrator's name gets the suffix `of_node_toml`. It is in
// no group, so it satisfies none of the policy's rules for requesters or approvers.
class PeopleOfLists final : public statement::People {
 public:
  PeopleOfLists(const policy::Policy& policy, const config::People& own)
      : policy_(policy), own_(own) {}
  std::optional<std::string> person_of(const ssh::PublicKey& key) const override {
    if (auto person = policy_.person_of(key)) return person;
    const std::optional<std::string> person = own_.person_of(key);
    if (!person || !own_.has_role(*person, config::PersonRole::administrator)) return std::nullopt;
    return node_toml_name(*person);
  }

 private:
  const policy::Policy& policy_;
  const config::People& own_;
};

policy::ListAdds what_is_added(const std::vector<statement::RevocationEntry>& added) {
  if (added.empty()) return policy::ListAdds::nothing;
  const auto is_x509_entry = [](const auto& entry) { return certificate_in(entry).has_value(); };
  return std::ranges::all_of(added, is_x509_entry) ? policy::ListAdds::x509 : policy::ListAdds::all;
}

// Gives the policy read access to the stored rate-limit buckets, and tracks the longest wait among
// them as the client's retry delay.
class Buckets final : public policy::Limits {
 public:
  Buckets(store::Buckets& buckets, std::uint64_t now_ms) : stored_(buckets, now_ms) {}
  Result<std::uint64_t> wait_ms(const policy::Charge& charge) const override {
    QUORATE_TRY(const std::uint64_t wait, stored_.wait_ms(charge));
    longest_ms_ = std::max(longest_ms_, wait);
    return wait;
  }
  std::uint32_t wait_s() const { return static_cast<std::uint32_t>((longest_ms_ + 999) / 1000); }

 private:
  policy::StoredLimits stored_;
  mutable std::uint64_t longest_ms_ = 0;
};

// minisign's second signature covers the first signature and a comment. This function verifies that
// `first` is the root's signature of the file. Without it, a client could have the root sign 64
// arbitrary bytes followed by a comment.
Status validate_first_signature(RequestEvaluation& evaluation, const Root& root, ByteView first) {
  const auto* file = std::get_if<minisign::File>(&evaluation.statement->body);
  if (file == nullptr || first.size() != sizeof(ed25519::Signature))
    return fail(Code::malformed,
                "malformed request: `first` must be 64 bytes, and is only for minisign; this is a "
                "bug in the client, please report it");
  if (!ed25519::verifies(root.record.group_key(), file->blake2b, first))
    return fail(Code::signature_invalid,
                "`first` in the minisign request is not this root's signature of the file, so the "
                "trusted comment can't be signed; the client is faulty, or is trying to get other "
                "bytes signed");
  append(evaluation.first, first);
  evaluation.request_id = statement::comment_request_id(evaluation.statement_id, first);
  return Done{};
}

bool records_reason(const ledger::SignedVerdict& signed_verdict, const ledger::Salt& salt,
                    std::string_view reason) {
  const Result<ledger::Record> record = ledger::decode_record(signed_verdict.record);
  const auto* const verdict = record ? std::get_if<ledger::Verdict>(&record->body) : nullptr;
  return verdict != nullptr && verdict->reason == ledger::salted_hash(salt, bytes_of(reason));
}

}  // namespace

std::string node_toml_name(const std::string& person) {
  return person + std::string(node_toml_suffix);
}

bool is_node_toml_name(std::string_view name) { return name.ends_with(node_toml_suffix); }

std::string as_reason(std::string message) {
  if (message.size() > ledger::reason_limit) message.resize(ledger::reason_limit);
  std::replace_if(message.begin(), message.end(), [](char c) { return c < 0x20 || c > 0x7e; }, '?');
  return message;
}

Status check_fits_root(const Statement& stmt, const ceremony::EpochRecord& root) {
  if (!fits_purpose(stmt.kind, root.purpose)) {
    return fail(Code::unknown_kind, "root " + root.root + " has the purpose " + root.purpose +
                                        ", which signs no " +
                                        std::string(statement::title(stmt.kind)));
  }
  if (stmt.root == root.root) return Done{};
  return fail(Code::unknown_root, "this root is called " + root.root + " here, not " + stmt.root);
}

Demand demand_of(const policy::AcmeRules& rules, const ceremony::MemberSet& members) {
  return {
      rules.method_bits(),
      rules.views_needed(members.threshold, static_cast<std::uint32_t>(members.members.size()))};
}

bool RequestEvaluation::lacks_only_approvals() const {
  return is_about_approvals(status) && !to_be_signed.empty();
}

Refused RequestEvaluation::refused() const {
  Refused answer{Refusal{status.error(), wait_s}};
  // A repeated request reuses its earlier verdict, but the reason may read differently by now: it
  // names a shorter wait, or an upgrade has reworded it. Such a verdict is left out, because the
  // client would conclude that this node records one reason and reports another.
  if (verdict && records_reason(*verdict, reason_salt, status.error().message)) {
    answer.verdict = ledger::encode(*verdict);
    answer.salt = reason_salt;
  }
  return answer;
}

RequestEvaluation RequestValidator::validate(const Root& root, const ed25519::Point& client,
                                             const SignCall& call, const Time& time) {
  RequestEvaluation evaluation{};
  evaluation.client = client.bytes();
  evaluation.status = validate_into(evaluation, root, call, time);
  note_crl(evaluation, root, time.monotonic_ms);
  in_force_.note_pinned_keys(evaluation.request, evaluation.status,
                             evaluation.requester.has_value(), time.monotonic_ms);
  return evaluation;
}

void RequestValidator::note_crl(const RequestEvaluation& evaluation, const Root& root,
                                std::uint64_t now_ms) {
  // Unauthenticated requests are ignored, because their refusal says nothing about the CRL.
  if (!evaluation.requester || !is_crl(evaluation.statement->kind)) return;
  if (evaluation.outcome() == ledger::Decision::refuse) {
    refused_crls_[root.record.root_id()] = {evaluation.status.error().code, now_ms};
  } else {
    refused_crls_.erase(root.record.root_id());
  }
}

Answered<RequestEvaluation> RequestValidator::validate_unsigned(const ed25519::Point& client,
                                                                const Bytes& request,
                                                                const RootId& root_id,
                                                                const Now& now) {
  QUORATE_TRY(const Root* const root, roots_.current_signer(root_id, request, now));
  const std::uint64_t epoch = root->record.members.epoch;
  QUORATE_TRY(const std::uint64_t time_ms, journal_.validation_time_ms(now.wall_ms));
  RequestEvaluation evaluation{};
  evaluation.client = client.bytes();
  evaluation.status =
      validate_into(evaluation, *root, {request, root_id, epoch, {}}, {time_ms, ticks(now)});
  if (evaluation.waits_for_provider()) return Unexpected(Refusal{evaluation.status.error()});
  if (!evaluation.status) {
    const Error error = refusal(evaluation.status.error()).error;
    evaluation.status = fail(error.code, as_reason(error.message));
  }
  return evaluation;
}

Status RequestValidator::validate_trial(const std::string& person, const ssh::PublicKey& key,
                                        const Bytes& request, const Root& root, const Now& now) {
  const RootId id = root.record.root_id();
  if (const auto signs = roots_.current_signer(id, request, now); !signs)
    return Unexpected(signs.error().error);
  QUORATE_TRY(const std::uint64_t time_ms, journal_.validation_time_ms(now.wall_ms));
  RequestEvaluation evaluation{};
  evaluation.is_trial = true;
  evaluation.requester = {person, {{0, person, key, std::nullopt}}, {}};
  return validate_into(evaluation, root, {request, id, root.record.members.epoch, {}},
                       {time_ms, ticks(now)});
}

Answered<const policy::AcmeRules*> RequestValidator::validate_order(
    const acme::OrderParams& params, const statement::Statement& trial, const Now& now) {
  RequestEvaluation evaluation{};
  evaluation.statement = trial;
  evaluation.request_path = policy::RequestPath::order;
  evaluation.requester = subscriber_called(policy_.person_of_account(acme::thumb(params.account)));
  QUORATE_CHECK(check_names({acme::requester_name(params.account)}));
  QUORATE_CHECK(to_be_signed(evaluation));  // enforces the root's constraints
  QUORATE_TRY(const std::uint64_t time_ms, journal_.validation_time_ms(now.wall_ms));
  QUORATE_CHECK(validate_policy(evaluation, time_ms, policy::ListAdds::nothing));
  if (!evaluation.decision.status)
    return Unexpected(
        Refusal{refusal(evaluation.decision.status.error()).error, evaluation.wait_s});
  const policy::AcmeRules* const rules = policy_.acme_rules(params.root, params.profile);
  QUORATE_INVARIANT(rules != nullptr);  // only an ACME profile can accept an order
  return rules;
}

// Parses the request, loads its earlier verdicts, and runs the checks that precede authentication.
Status RequestValidator::validate_format(RequestEvaluation& evaluation, const Root& root,
                                         const SignCall& call, std::uint64_t time_ms) {
  QUORATE_TRY(evaluation.request, statement::decode_request(call.request));
  if (statement::has_acme(evaluation.request))
    evaluation.request_path = policy::RequestPath::finalize;
  QUORATE_TRY(Statement parsed, statement::parse(evaluation.request.statement));
  evaluation.statement_id = statement::request_id(evaluation.request.statement);
  evaluation.request_id = evaluation.statement_id;
  evaluation.statement = std::move(parsed);
  const Statement& stmt = *evaluation.statement;
  if (stmt.root_id != call.root) {
    return fail(Code::malformed,
                "the statement and the request name different roots; this is a bug in the client, "
                "please report it");
  }
  QUORATE_CHECK(check_fits_root(stmt, root.record));
  if (stmt.kind == Kind::change) QUORATE_CHECK(in_force_.check_follows(stmt.root_id));
  QUORATE_CHECK(statement::check_time(stmt, time_ms / 1000));
  QUORATE_CHECK(statement::check_lifetime(stmt));
  if (!call.first.empty()) {
    QUORATE_CHECK(validate_first_signature(evaluation, root, call.first));
    QUORATE_TRY(evaluation.earlier_of_first,
                verdicts_.of_request(stmt.not_after, evaluation.statement_id));
  }
  QUORATE_TRY(evaluation.earlier, verdicts_.of_request(stmt.not_after, evaluation.request_id));
  if (!is_certificate(plain_kind(stmt.kind))) return Done{};
  evaluation.serial = serial_of(stmt, evaluation.request_id);
  if (std::ranges::any_of(evaluation.earlier, &StoredVerdict::is_approval)) return Done{};
  QUORATE_TRY(const auto holder,
              store_.verdicts().serials().holder(stmt.root_id, *evaluation.serial));
  if (holder && holder->request_id != evaluation.request_id) {
    return fail(Code::serial_taken, std::string("another request has this serial already; ") +
                                        (stmt.chosen ? "choose another" : "make a new request"));
  }
  return Done{};
}

// Authenticates the requester and the approvers. Invalid evidence fails with a 2xx code. An ID
// token that an earlier verdict on this request lists is accepted even if it has expired since, so
// that the request can wait for approvals.
Status RequestValidator::identify_requester(RequestEvaluation& evaluation, const Time& time) {
  const Statement& stmt = *evaluation.statement;
  const oidc::Verifier tokens(
      in_force_.providers(), {time.wall_ms / 1000, time.monotonic_ms},
      [this](const std::string& issuer, const std::string& subject) {
        return policy_.person_of_token(issuer, subject);
      },
      [&](std::string_view token) {
        const ListedEvidence wanted{evidence_id(evaluation.statement_id, bytes_of(token)), true};
        return std::ranges::any_of(
            evaluation.first.empty() ? evaluation.earlier : evaluation.earlier_of_first,
            [&](const StoredVerdict& stored) {
              return std::ranges::count(stored.listed, wanted) > 0;
            });
      });
  if (is_for_operators(stmt.kind))
    return identify_among_operators(evaluation, tokens, time.wall_ms / 1000);
  const PeopleOfLists of_lists(policy_, config_.people);
  const statement::People& people =
      stmt.kind == Kind::revocation ? static_cast<const statement::People&>(of_lists) : policy_;
  QUORATE_TRY(evaluation.requester,
              is_root_certificate(stmt.kind)
                  ? statement::validate_evidence(evaluation.request, stmt, config_.people,
                                                 statement::NoTokens())
                  : statement::validate_evidence(evaluation.request, stmt, people, tokens));
  return Done{};
}

// Authenticates an ACME request. The order must carry this node's own stamp, enough members must
// have validated each name, and the statement must match the order.
Status RequestValidator::identify_subscriber(RequestEvaluation& evaluation, const Root& root,
                                             const Time& time) {
  QUORATE_TRY(const acme::Evidence evidence, acme::evidence_in(evaluation.request));
  const acme::OrderParams& params = evidence.order.terms;
  if (!validation_results_.count(evaluation.client, config_.limits.results_per_minute,
                                 time.monotonic_ms,
                                 std::max(acme::count_results(evidence), limits::min_results))) {
    evaluation.wait_s = busy_wait_s;
    return fail(Code::busy,
                "this client sent too many ACME validation results to verify; the limit is " +
                    std::to_string(config_.limits.results_per_minute) +
                    " a minute (`sightings_a_minute` in node.toml)");
  }
  QUORATE_CHECK(check_own_stamp(evidence.order, self_));
  // The order's expiry needs its own check. The statement's time has been checked, but the
  // statement is matched to the order only at the end.
  if (time.wall_ms / 1000 >= acme::end_of(params))
    return fail(Code::expired, "the ACME order has expired; create a new one");
  // If the profile was removed after the order was stamped, default requirements apply here. The
  // policy then refuses the request with a more useful reason.
  const ceremony::MemberSet& members = root.record.members;
  const policy::AcmeRules* const rules = policy_.acme_rules(params.root, params.profile);
  QUORATE_CHECK(check_validators(evidence, self_, members,
                                 rules != nullptr ? demand_of(*rules, members)
                                                  : Demand{~acme::Methods{0}, members.threshold}));
  QUORATE_CHECK(acme::check_request(evidence, evaluation.request.statement));
  evaluation.requester = subscriber_called(policy_.person_of_account(acme::thumb(params.account)));
  return Done{};
}

Status RequestValidator::validate_requester(RequestEvaluation& evaluation, const Root& root,
                                            const Time& time) {
  if (!evaluation.is_trial) {
    QUORATE_CHECK(evaluation.request_path == policy::RequestPath::finalize
                      ? identify_subscriber(evaluation, root, time)
                      : identify_requester(evaluation, time));
  }
  const Statement& stmt = *evaluation.statement;
  QUORATE_CHECK(statement::check_fields(stmt, root.record.public_key()));
  // Building an X.509 certificate enforces the root's constraints, which no policy can override.
  if (holder_of(stmt) != nullptr) QUORATE_CHECK(to_be_signed(evaluation));
  QUORATE_CHECK(check_requester_not_revoked(evaluation));
  return trust_store_.check_revoked(stmt, evaluation.statement_id);
}

// Runs all checks in the order given in request_validator.h. A reusable earlier approval skips the
// policy, but never authentication or the requester's revocation check.
Status RequestValidator::validate_into(RequestEvaluation& evaluation, const Root& root,
                                       const SignCall& call, const Time& time) {
  QUORATE_CHECK(validate_format(evaluation, root, call, time.wall_ms));
  QUORATE_CHECK(validate_requester(evaluation, root, time));
  const Statement& stmt = *evaluation.statement;
  if (is_root_certificate(stmt.kind))
    return validate_self_signature(evaluation, root, time.wall_ms);
  if (stmt.kind == Kind::change) return validate_change(evaluation, time.wall_ms / 1000);
  QUORATE_CHECK(find_stored_approval(evaluation, time.wall_ms));
  if (evaluation.stored_approval) {
    evaluation.decision.profile = evaluation.stored_approval->verdict.profile;
    QUORATE_CHECK(trust_store_.may_sign(stmt, policy_.is_foreign(stmt)));
    QUORATE_TRY(evaluation.to_be_signed, to_be_signed(evaluation));
    if (QUORATE_PLANTED(extra_byte)) evaluation.to_be_signed.push_back(0);
    QUORATE_REACHED("core: standing verdict used again");
    return Done{};
  }
  // minisign's two signatures are charged against rate limits only once.
  evaluation.was_approved =
      has_approval_for(evaluation.earlier, evaluation.requester->person) ||
      has_approval_for(evaluation.earlier_of_first, evaluation.requester->person);
  if (stmt.kind == Kind::revocation) return validate_list(evaluation, time.wall_ms);
  QUORATE_CHECK(validate_policy(evaluation, time.wall_ms, policy::ListAdds::nothing));
  if (evaluation.decision.status || is_about_approvals(evaluation.decision.status)) {
    QUORATE_CHECK(trust_store_.may_sign(stmt, policy_.is_foreign(stmt)));
    QUORATE_TRY(evaluation.to_be_signed, to_be_signed(evaluation));
  }
  if (is_about_approvals(evaluation.decision.status)) QUORATE_REACHED("core: approval pending");
  if (evaluation.decision.status && is_for_operators(stmt.kind) &&
      !QUORATE_PLANTED(bundle_without_operator))
    return check_own_operator(evaluation, "a trust bundle", time.wall_ms / 1000);
  return evaluation.decision.status;
}

// Authorizes a revocation list. The list is checked first because the policy needs to know what it
// adds, but the policy's refusals take precedence over errors in the list. The need for an
// administrator is checked after the policy's approvals, so that the request can become pending and
// the administrator can be one of its approvers.
Status RequestValidator::validate_list(RequestEvaluation& evaluation, std::uint64_t time_ms) {
  const auto added = trust_store_.check_list(*evaluation.statement);
  QUORATE_CHECK(validate_policy(evaluation, time_ms,
                                added ? what_is_added(*added) : policy::ListAdds::nothing));
  const Status& decided = evaluation.decision.status;
  if (!decided && !is_about_approvals(decided)) return decided;
  QUORATE_CHECK(added);
  QUORATE_TRY(evaluation.to_be_signed, to_be_signed(evaluation));
  QUORATE_CHECK(decided);
  QUORATE_CHECK(check_protected(evaluation, *added, time_ms / 1000));
  if (!config_.follow) return Done{};
  // Every operator runs a renewal timer. No single timer may make the list expire early, so a
  // short-lived list needs the agreement of this node's own operator.
  constexpr std::uint64_t min_validity_s = std::uint64_t{6} * 24 * 3600;
  QUORATE_TRY(const statement::RevocationContents list,
              statement::parse_revocation(
                  std::get<statement::RevocationList>(evaluation.statement->body).payload));
  if (list.next_update >= time_ms / 1000 + min_validity_s) return Done{};
  return check_own_operator(evaluation, "a list that is valid for less than six days",
                            time_ms / 1000);
}

// Looks for an earlier approving verdict for the same requester that can be reused. It must have
// been made under the same policy file and revocation lists, and the approvals that it relied on
// must not have expired.
Status RequestValidator::find_stored_approval(RequestEvaluation& evaluation,
                                              std::uint64_t time_ms) {
  QUORATE_TRY(evaluation.lists, trust_store_.trusted());
  // Requests that release names are always validated again, because a name may since have been
  // given other content and become final.
  if (has_names(evaluation.statement->kind)) return Done{};
  // So are requests that may need the operator, whose key in node.toml may have changed.
  if (is_for_operators(evaluation.statement->kind)) return Done{};
  const auto newest = std::find_if(
      evaluation.earlier.rbegin(), evaluation.earlier.rend(), [&](const StoredVerdict& stored) {
        return stored.is_approval() && stored.person == evaluation.requester->person &&
               stored.policy_file == policy_.file_hash() && stored.lists == evaluation.lists &&
               policy_.takes_clients(stored.verdict.profile, *evaluation.requester);
      });
  if (newest != evaluation.earlier.rend() && newest->valid_until > time_ms / 1000)
    evaluation.stored_approval = *newest;
  return Done{};
}

// Evaluates the policy (3xx codes) and the approvals. Success does not mean that the request is
// allowed: the outcome is in `evaluation.decision`. The method itself fails only with `io`.
Status RequestValidator::validate_policy(RequestEvaluation& evaluation, std::uint64_t time_ms,
                                         policy::ListAdds adds) {
  QUORATE_TRY(const bool is_stale, trust_store_.list_is_stale(time_ms / 1000));
  std::optional<Error> read_error;
  const policy::Facts facts{*evaluation.statement,
                            *evaluation.requester,
                            time_ms / 1000,
                            is_stale ? policy::ListState::stale : policy::ListState::fresh,
                            [&](const std::string& person, const ssh::PublicKey& key) {
                              QUORATE_IF_PLANTED(revoked_approver_counts, return false);
                              const Result<bool> revoked = is_revoked(person, key);
                              if (!revoked) read_error = revoked.error();
                              return revoked.value_or(true);
                            },
                            [&](const std::string& name) {
                              return store_.releases().find_name(evaluation.statement->root_id,
                                                                 name);
                            },
                            adds,
                            evaluation.request_path};
  const Buckets buckets(store_.buckets(), time_ms);
  const policy::NoLimits no_limits;
  const policy::Limits& limits = evaluation.was_approved
                                     ? static_cast<const policy::Limits&>(no_limits)
                                     : static_cast<const policy::Limits&>(buckets);
  evaluation.decision = policy_.evaluate(facts, limits);
  if (read_error) return Unexpected(*read_error);
  if (!evaluation.decision.status &&
      evaluation.decision.status.error().code == Code::rate_limited) {
    evaluation.wait_s = buckets.wait_s();
  }
  return Done{};
}

Result<bool> RequestValidator::is_revoked(const std::string& person,
                                          const std::optional<ssh::PublicKey>& key) {
  QUORATE_TRY(const encoding::Hash lists, trust_store_.trusted());
  if (lists == encoding::Hash{}) return false;
  QUORATE_TRY(const bool by_name,
              trust_store_.is_revoked(statement::RevocationType::person, person));
  if (by_name || !key) return by_name;
  return trust_store_.is_revoked(statement::RevocationType::key, key->fingerprint());
}

Status RequestValidator::check_not_revoked(const std::string& person,
                                           const std::optional<ssh::PublicKey>& key) {
  if (QUORATE_PLANTED(revoked_account_orders) && person.starts_with("ACME:")) return Done{};
  QUORATE_TRY(const bool revoked, is_revoked(person, key));
  if (!revoked) return Done{};
  return fail(Code::revoked, person + " is on the revocation list, by name or by key");
}

Status RequestValidator::check_requester_not_revoked(const RequestEvaluation& evaluation) {
  QUORATE_TRY(const encoding::Hash lists, trust_store_.trusted());
  if (lists == encoding::Hash{}) return Done{};
  // Check the name that the verdict will record, which may come from node.toml.
  QUORATE_CHECK(check_not_revoked(evaluation.requester->person));
  for (const statement::Requester& item : evaluation.requester->requesters) {
    if (evaluation.is_trial) return check_names({item.key->fingerprint()});
    const auto& [type, data] = evaluation.request.evidence[item.evidence];
    QUORATE_TRY(const requester::Credential credential, requester::read_credential(type, data));
    QUORATE_CHECK(check_names(credential));
  }
  return Done{};
}

// Fails with `revoked` if any name or key by which the credential can be revoked is on a list.
Status RequestValidator::check_names(const requester::Credential& credential) {
  if (QUORATE_PLANTED(revoked_account_orders) && credential.id.starts_with("ACME:")) return Done{};
  for (const auto& [type, name] : names_of(credential, policy_.people()).revocable()) {
    QUORATE_TRY(const bool revoked, trust_store_.is_revoked(type, name));
    if (!revoked) continue;
    return fail(Code::revoked, (type == statement::RevocationType::key ? "the key " : "") + name +
                                   " is on the revocation list");
  }
  return Done{};
}

Result<Bytes> RequestValidator::to_be_signed(const RequestEvaluation& evaluation) {
  const Statement& stmt = *evaluation.statement;
  if (!evaluation.first.empty())
    return minisign::commented(evaluation.first, std::get<minisign::File>(stmt.body).comment);
  if (stmt.kind == Kind::krl) {
    QUORATE_TRY(const Bytes krl, trust_store_.krl(stmt));
    return statement::krl_to_be_signed(krl);
  }
  const ceremony::EpochRecord& root = roots_.all().at(stmt.root_id).record;
  if (is_crl(stmt.kind)) {
    QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(root.public_key(), root.terms));
    return trust_store_.crl_to_be_signed(stmt, issuer);
  }
  return statement::to_be_signed(stmt, root.public_key(), root.terms);
}

std::optional<containers::BackgroundJob> RequestValidator::job_before(const Call& call) {
  const auto* sign = std::get_if<SignCall>(&call);
  const auto* trial = std::get_if<Trial>(&call);
  if (sign == nullptr && trial == nullptr) return std::nullopt;
  const Root* const found = roots_.find(sign != nullptr ? sign->root : trial->root);
  if (found == nullptr) return std::nullopt;
  const ceremony::EpochRecord& root = found->record;
  const bool signs_krls = fits_purpose(statement::Kind::krl, root.purpose);
  const bool signs_crls = fits_purpose(statement::Kind::crl, root.purpose);
  if ((!signs_krls && !signs_crls) || !trust_store_.has_long_list()) return std::nullopt;
  const Result<statement::Request> decoded =
      statement::decode_request(sign != nullptr ? sign->request : trial->request);
  if (!decoded) return std::nullopt;
  const Result<statement::Statement> stmt = statement::parse(decoded->statement);
  if (!stmt || stmt->root_id != root.root_id()) return std::nullopt;
  if (signs_krls && stmt->kind == statement::Kind::krl) return trust_store_.job_for_krl(*stmt);
  if (!signs_crls || !is_crl(stmt->kind)) return std::nullopt;
  const Result<x509::Issuer> issuer = x509::Issuer::of(root.public_key(), root.terms);
  if (!issuer) return std::nullopt;
  return trust_store_.job_for_crl(*stmt, *issuer);
}

}  // namespace quorate::node
