#include "proto/attestation/verify.h"

#include <algorithm>
#include <optional>

#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "platform/text/strings.h"
#include "proto/attestation/planted.h"
#include "proto/ledger/receipt.h"
#include "proto/oidc/id_token.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::attestation {
namespace {

using statement::AccessPayload;
using statement::RevocationType;
using std::to_string;

// Signers take a list that was issued up to five minutes ahead of their clocks. A gateway that is
// further behind one than this would let in whose time is over.
constexpr std::uint64_t clock_difference_s = 600;

struct Denial {
  Reason reason;
  std::string why;
};
using Verdict = std::optional<Denial>;  // nothing: go on

// One verification. Every step sees what those before it found out, and may end it.
class Steps {
 public:
  Steps(const Policy& policy, const Context& context)
      : policy_(policy),
        context_(context),
        now_(context.now_s),
        skew_(std::min(context.skew_s, max_skew_s)) {}

  Decision run(ByteView text) {
    if (Verdict denial = decide(text)) {
      out_.reason = denial->reason;
      out_.why = std::move(denial->why);
    } else {
      out_.answer = Decision::Answer::allow;
    }
    out_.roots = std::move(vouching_.roots);
    return std::move(out_);
  }

 private:
  using Step = Verdict (Steps::*)();

  Verdict decide(ByteView text) {
    if (Verdict denial = read_envelope(text)) return denial;
    for (const Step step : {&Steps::check_own_bundle, &Steps::check_rule, &Steps::read_statement,
                            &Steps::check_witnesses, &Steps::check_audience, &Steps::check_times,
                            &Steps::check_bundle, &Steps::check_list, &Steps::check_possession,
                            &Steps::check_resource, &Steps::check_nonce, &Steps::check_replay,
                            &Steps::check_revoked}) {
      if (Verdict denial = (this->*step)()) return denial;
    }
    return std::nullopt;
  }

  // Whether a fact has to be compared: not when the caller does without it, which is noted down.
  template <typename T>
  bool is_demanded(const Fact<T>& fact, const char* description) {
    if (!std::holds_alternative<NotRequired>(fact)) return true;
    out_.not_checked.emplace_back(description);
    return false;
  }

  Verdict read_envelope(ByteView text);  // 1
  Verdict check_own_bundle();
  Verdict check_rule();      // 2, 3
  Verdict read_statement();  // 4
  Verdict check_witnesses();
  Verdict check_audience();  // 5
  Verdict check_times();
  Verdict check_bundle();
  Verdict check_list();
  Verdict check_possession();  // 6
  Verdict check_resource();    // 7
  Verdict check_nonce();       // 8
  Verdict check_replay();
  Verdict check_revoked();  // 9

  bool is_superseded(const Revocations& revocations) const;
  Verdict check_witness_keys(const Revocations& revocations);
  std::string unmet() const;
  // From step 4 on.
  const AccessPayload& access() const { return *out_.access; }

  const Policy& policy_;
  const Context& context_;
  std::uint64_t now_;
  std::uint64_t skew_;
  Envelope envelope_;
  Endorsements vouching_;
  Decision out_;
};

Verdict Steps::read_envelope(ByteView text) {
  Result<Envelope> envelope = parse_envelope(text, access_form);
  if (!envelope) {
    const bool is_large = envelope.error().code == Code::too_large;
    return Denial{is_large ? Reason::too_large : Reason::malformed, envelope.error().message};
  }
  envelope_ = *std::move(envelope);
  return std::nullopt;
}

// What an expired bundle says of its roots counts no more, so nobody is asked.
Verdict Steps::check_own_bundle() {
  const auto* known = std::get_if<KnownBundles>(&context_.bundles);
  if (known == nullptr || now_ < known->expires_s) return std::nullopt;
  return Denial{Reason::bundle_expired, "this gateway's trust bundle expired at " +
                                            to_string(known->expires_s) + "; update it"};
}

std::string Steps::unmet() const {
  std::string out = "vouched for by " + joined_or(vouching_.names, "none of the roots");
  if (policy_.rule().is_met(vouching_.names)) {
    out += ", who have fewer than " + to_string(policy_.distinct_operators()) + " operators";
  }
  return out;
}

Verdict Steps::check_rule() {
  vouching_ = who_vouches(envelope_, policy_, context_.tokens, now_, context_.signature_cache);
  out_.document = vouching_.document;
  if (policy_.is_met(vouching_.names)) return std::nullopt;
  return Denial{Reason::rule_unmet, unmet()};
}

Verdict Steps::read_statement() {
  Result<statement::SignedAccess> read = statement::parse_signed_access(envelope_.payload);
  if (!read) return Denial{Reason::malformed, read.error().message};
  out_.access = std::move(read->access);
  out_.req = to_hex(read->req);
  return std::nullopt;
}

Verdict Steps::check_witnesses() {
  discount_subject(vouching_, policy_, access());
  for (const std::string& name : vouching_.names) {
    // He may be the subject himself, under a name that nobody told us.
    if (policy_.find(name)->is_person_assumed) out_.not_checked.push_back("person of " + name);
  }
  if (policy_.is_met(vouching_.names)) return std::nullopt;
  return Denial{Reason::rule_unmet, unmet()};
}

Verdict Steps::check_audience() {
  if (!is_demanded(context_.audience, "audience")) return std::nullopt;
  const auto* own_audience = std::get_if<std::string>(&context_.audience);
  const auto is_named = [&](const std::string& name) {
    return std::ranges::count(access().aud, name) > 0;
  };
  const bool is_for_us = (own_audience != nullptr && is_named(*own_audience)) ||
                         (!context_.other_audience.empty() && is_named(context_.other_audience));
  if (!is_for_us) return Denial{Reason::audience, "it is meant for other gateways"};
  // Two gateways with two memories would each let it in once.
  if (policy_.use() == Use::single && access().aud.size() != 1) {
    return Denial{Reason::audience, "a single-use attestation must name exactly one gateway"};
  }
  return std::nullopt;
}

Verdict Steps::check_times() {
  // parse_canonical() accepts no number that could make these sums wrap.
  const std::uint64_t begin = std::max(access().nbf, access().iat);
  if (now_ + skew_ < begin)
    return Denial{Reason::not_yet, "it is not valid before " + to_string(begin)};
  if (now_ >= access().exp + skew_) {
    return Denial{Reason::expired, "it expired at " + to_string(access().exp)};
  }
  if (access().exp <= access().iat || access().exp <= access().nbf) {
    return Denial{Reason::life, "it ends before it begins"};
  }
  const std::uint64_t max_lifetime_s =
      context_.is_own_login ? policy_.login_lifetime_s() : policy_.max_lifetime_s();
  if (access().exp - access().iat > max_lifetime_s) {
    return Denial{Reason::life, "its lifetime is " + to_string(access().exp - access().iat) +
                                    " s, and the limit is " + to_string(max_lifetime_s)};
  }
  // Otherwise whoever withholds a list would keep the revoked in until the statement ends.
  if (now_ >= access().iat + statement::longest_access_s + skew_ &&
      !is_confirmation_fresh(context_.list_confirmed_s, now_)) {
    return Denial{Reason::revocation_stale,
                  "the session is over an hour old, and for an hour too few nodes have confirmed "
                  "the revocation list"};
  }
  return std::nullopt;
}

Verdict Steps::check_bundle() {
  if (!is_demanded(context_.bundles, "bundle")) return std::nullopt;
  const auto* known = std::get_if<KnownBundles>(&context_.bundles);
  const auto deny = [&](const std::string& reason) {
    return Denial{Reason::bundle_old,
                  "it names trust bundle " + to_string(access().bundle_version) + ", " + reason};
  };
  if (known == nullptr) return deny("and this gateway knows none");
  if (context_.is_open_session) return std::nullopt;
  if (access().bundle_version < known->minimum) {
    return deny("and at least " + to_string(known->minimum) + " is required");
  }
  const auto hash = known->hashes.find(access().bundle_version);
  if (hash == known->hashes.end()) return deny("which this gateway does not know");
  if (to_hex(hash->second) != access().bundle_sha256)
    return deny("which differs from this gateway's copy");
  return std::nullopt;
}

// The signers have a list some moments after the second that it bears, and whoever they vouched for
// in between has done nothing wrong. But `iat` is what the requester wrote, perhaps with a key that
// the newer list revokes. So nobody is let in for longer than he would be by a statement of the
// second before that list.
bool Steps::is_superseded(const Revocations& revocations) const {
  const std::optional<std::uint64_t> newer_s = revocations.superseded_s(access().rev_number);
  if (!newer_s) return false;
  const std::uint64_t lifetime_s = access().exp - access().iat;  // check_times() has seen to it
  return access().iat > *newer_s + statement::list_delivery_s ||
         now_ + 1 >= *newer_s + lifetime_s + skew_;
}

Verdict Steps::check_list() {
  if (!is_demanded(context_.revocations, "revocation")) return std::nullopt;
  const auto stale = [](std::string reason) {
    return Denial{Reason::revocation_stale, std::move(reason)};
  };
  const auto* fact = std::get_if<const Revocations*>(&context_.revocations);
  if (fact == nullptr || *fact == nullptr) return stale("this gateway has no revocation list");
  const Revocations& revocations = **fact;
  if (revocations.is_stale(now_)) {
    return stale("this gateway's revocation list " + to_string(revocations.number()) +
                 " was due for renewal at " + to_string(revocations.next_update()));
  }
  if (now_ + clock_difference_s < revocations.issued_s()) {
    return stale("this gateway's clock is " + to_string(revocations.issued_s() - now_) +
                 " s behind its revocation list " + to_string(revocations.number()));
  }
  if (access().rev_list != revocations.list()) {
    return stale("it names the list " + access().rev_list + ", not " + revocations.list());
  }
  if (is_superseded(revocations)) {
    return stale("there was a newer revocation list than " + to_string(access().rev_number) +
                 " when it was issued");
  }
  MissingLists* missing = context_.missing_lists;
  if (missing != nullptr &&
      missing->is_overdue({access().rev_number, revocations.number(), now_})) {
    return stale("it names the revocation list " + to_string(access().rev_number) +
                 ", and this gateway has tried for minutes to get a newer one than " +
                 to_string(revocations.number()));
  }
  return std::nullopt;
}

Verdict Steps::check_possession() {
  if (!is_demanded(context_.possessed_keys, "possession")) return std::nullopt;
  const auto* possessed_keys = std::get_if<std::set<PossessedKey>>(&context_.possessed_keys);
  if (possessed_keys != nullptr && possessed_keys->contains({access().cnf_type, access().cnf}))
    return std::nullopt;
  return Denial{Reason::possession,
                "the caller did not prove that they hold the key " + access().cnf};
}

Verdict Steps::check_resource() {
  const auto differs = [](const Fact<std::string>& fact, const std::vector<std::string>& granted) {
    const auto* wanted = std::get_if<std::string>(&fact);
    return wanted == nullptr || std::ranges::count(granted, *wanted) == 0;
  };
  if (is_demanded(context_.resource, "resource") && differs(context_.resource, access().res)) {
    return Denial{Reason::resource, "it is for the resource " + joined(access().res)};
  }
  if (is_demanded(context_.action, "action") && differs(context_.action, access().act)) {
    return Denial{Reason::resource, "it is for the action " + joined(access().act)};
  }
  return std::nullopt;
}

Verdict Steps::check_nonce() {
  if (!is_demanded(context_.challenges, "nonce")) return std::nullopt;
  const auto* challenges = std::get_if<Challenges>(&context_.challenges);
  if (challenges == nullptr) return Denial{Reason::replay, "this gateway gave out no challenge"};
  if (!access().nonce) {
    if (challenges->need == Challenges::Need::where_named) return std::nullopt;
    return Denial{Reason::replay, "it answers no challenge"};
  }
  if (challenges->given.contains(*access().nonce)) return std::nullopt;
  return Denial{Reason::replay, "its nonce is not an open challenge of this gateway"};
}

Verdict Steps::check_replay() {
  if (policy_.use() != Use::single) return std::nullopt;
  if (!is_demanded(context_.replay, "replay")) return std::nullopt;
  const auto* memory = std::get_if<ReplayMemory*>(&context_.replay);
  if (memory == nullptr || *memory == nullptr) {
    return Denial{Reason::replay, "this gateway keeps no record of used attestations"};
  }
  // A gateway that is configured anew may allow for more skew than this one.
  const auto answer = (*memory)->remember(access().jti, access().exp + max_skew_s);
  if (!answer) return Denial{Reason::replay, answer.error().message};
  switch (*answer) {
    case ReplayMemory::Answer::fresh: return std::nullopt;
    case ReplayMemory::Answer::seen: return Denial{Reason::replay, "it was used before"};
    case ReplayMemory::Answer::forgotten: break;
  }
  return Denial{Reason::replay,
                "it may have been used before: this gateway's records do not go back that far"};
}

Verdict Steps::check_witness_keys(const Revocations& revocations) {
  for (const std::string& name : std::set<std::string>(vouching_.names)) {
    const Root& root = *policy_.find(name);
    const bool is_key_revoked =
        root.trust.key &&
        revocations.names(RevocationType::key, root.trust.key->fingerprint(), now_);
    const bool is_person_revoked =
        !root.person.empty() && revocations.names(RevocationType::person, root.person, now_);
    if (is_key_revoked || is_person_revoked) vouching_.discount(name, "is revoked");
  }
  if (policy_.is_met(vouching_.names)) return std::nullopt;
  return Denial{Reason::revoked, "without those who are revoked it is " + unmet()};
}

Verdict Steps::check_revoked() {
  // The same fact as in step 5, where its absence was noted down or refused.
  const auto* fact = std::get_if<const Revocations*>(&context_.revocations);
  if (fact == nullptr) return std::nullopt;
  const Revocations& revocations = **fact;
  if (revocations.names(RevocationType::person, access().sub_id, now_)) {
    return Denial{Reason::revoked, access().sub_id + " is revoked"};
  }
  if (context_.provider_names != nullptr && access().sub_idp && access().sub_idp_sub) {
    const auto provider = context_.provider_names->find(*access().sub_idp);
    if (provider != context_.provider_names->end()) {
      const std::string subject = provider->second + ":" + *access().sub_idp_sub;
      if (revocations.names(RevocationType::person, subject, now_))
        return Denial{Reason::revoked, subject + " is revoked"};
    }
  }
  if (access().cnf_type == AccessPayload::Confirmation::ssh &&
      revocations.names(RevocationType::key, access().cnf, now_)) {
    return Denial{Reason::revoked, "the key " + access().cnf + " is revoked"};
  }
  if (revocations.names(RevocationType::request, out_.req, now_) ||
      revocations.names(RevocationType::request, to_hex(vouching_.document), now_)) {
    return Denial{Reason::revoked, "this very statement is revoked"};
  }
  return check_witness_keys(revocations);
}

using Type = TrustRoot::Type;

Status check_person(const Root& root, const SignedMessage& message, ByteView signature) {
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh::Sshsig::parse_blob(signature));
  if (sshsig.key != *root.trust.key)
    return fail(Code::key_unknown,
                "it is signed by another key than the one that is trusted for this root");
  QUORATE_TRY(const ssh::Verification how,
              ssh::verify(sshsig, statement::attest_namespace, message.pae()));
  if (root.presence == Presence::verified && !(how.fido && how.fido->person_verified())) {
    return fail(Code::touch_required,
                "the policy demands a FIDO key's PIN or biometrics, and the signature was made "
                "without them");
  }
  return Done{};
}

// A node signed its verdict, and shows it in its ledger. Of the ledger only the name is not known
// here, and that stands in the node's own note.
Status check_node(const Root& root, const SignedMessage& message, ByteView signature) {
  QUORATE_TRY(const ledger::SignedVerdict verdict, ledger::decode_signed_verdict(signature));
  QUORATE_TRY(const ledger::Record decoded, ledger::decode_record(verdict.record));
  const auto* decided = std::get_if<ledger::Verdict>(&decoded.body);
  QUORATE_INVARIANT(decided != nullptr);  // decode_signed_verdict() looked
  if (decoded.node != *root.trust.key->ed25519_point()) {
    return fail(Code::key_unknown,
                "it is signed by another node than the one that is trusted for this root");
  }
  QUORATE_TRY(const ed25519::Point identity, ed25519::Point::parse(decoded.node));
  ledger::ReceiptContext expected{identity, {}, decided->request_id, decided->root_id};
  if (!verdict.receipt.empty()) {
    QUORATE_TRY(const ledger::Receipt receipt, ledger::decode_receipt(verdict.receipt));
    expected.origin = receipt.note.substr(0, receipt.note.find('\n'));
  }
  QUORATE_CHECK(ledger::check(verdict, expected, ledger::Receipts::required));
  if (decided->decision != ledger::Decision::approve) {
    return fail(Code::signature_invalid,
                "the node's verdict is not an approval, so it does not count; the attestation's "
                "maker is faulty or malicious");
  }
  const auto access = static_cast<std::uint8_t>(statement::Kind::access);
  if (decided->kind != access || decided->document != message.document()) {
    return fail(Code::message_differs,
                "the node's verdict is about another statement than the one that it came with, so "
                "it does not count; the attestation's maker is faulty or malicious");
  }
  return Done{};
}

class AttestationValidator {
 public:
  AttestationValidator(const Envelope& envelope, const Policy& policy, const TokenValidator* tokens,
                       std::uint64_t now_s, SignatureCache* cache)
      : policy_(policy), tokens_(tokens), now_s_(now_s), cache_(cache), signed_(envelope) {
    out_.document = signed_.document();
    out_.roots.reserve(policy.roots().size());
    for (const Root& root : policy.roots()) {
      out_.roots.push_back({root.trust.name, false, "no signature"});
    }
  }

  void take(const EnvelopeSignature& signature) {
    if (const Root* hinted = policy_.hinted(signature.keyid)) {
      try_root(*hinted, signature.sig);
      return;
    }
    for (const Root& root : policy_.roots()) {
      if (guesses_ == max_guesses) return;
      ++guesses_;
      if (try_root(root, signature.sig)) return;
    }
  }

  Endorsements finish() && { return std::move(out_); }

 private:
  bool try_root(const Root& root, ByteView signature) {
    RootReport& report = out_.roots[static_cast<std::size_t>(&root - policy_.roots().data())];
    if (report.vouched) return false;  // a second signature adds nothing
    const Status status = check(root, signature);
    if (!status) {
      const bool is_its_own = status.error().code != Code::key_unknown;
      if (is_its_own) report.why = status.error().message;
      return false;
    }
    report = {root.trust.name, true, {}};
    out_.names.insert(root.trust.name);
    return true;
  }

  Status check(const Root& root, ByteView signature) {
    switch (root.trust.type) {
      case Type::ed25519:
      case Type::rsa:
      case Type::ecdsa:
        return cache_ != nullptr ? cache_->check(root.trust, signed_, signature)
                                 : root.trust.check_signature(signed_.pae(), signature);
      case Type::ssh: return check_person(root, signed_, signature);
      case Type::node: return check_node(root, signed_, signature);
      case Type::oidc: return check_provider(root, signature);
    }
    QUORATE_INVARIANT(false);
  }

  Status check_provider(const Root& root, ByteView signature) {
    if (tokens_ == nullptr) {
      return fail(Code::provider_unavailable,
                  "this verifier is not set up to validate ID tokens: the calling code gave it no "
                  "token validator; this is a bug, please report it");
    }
    QUORATE_TRY(std::string subject,
                tokens_->validate_token(
                    {root.trust, text_of(signature), to_base64url(signed_.document()), now_s_}));
    out_.subjects[root.trust.name] = std::move(subject);
    return Done{};
  }

  const Policy& policy_;
  const TokenValidator* tokens_;
  std::uint64_t now_s_;
  SignatureCache* cache_;
  SignedMessage signed_;
  std::size_t guesses_ = 0;
  Endorsements out_;
};

}  // namespace

bool is_confirmation_fresh(std::uint64_t confirmed_s, std::uint64_t now_s) {
  return confirmed_s <= now_s + max_skew_s && now_s < confirmed_s + statement::longest_access_s;
}

Decision verify(ByteView envelope, const Policy& policy, const Context& context) {
  return Steps(policy, context).run(envelope);
}

void Endorsements::discount(const std::string& name, std::string reason) {
  names.erase(name);
  const auto root = std::find_if(roots.begin(), roots.end(), [&](const RootReport& root_report) {
    return root_report.name == name;
  });
  if (root != roots.end()) *root = {name, false, std::move(reason)};
}

Endorsements who_vouches(const Envelope& envelope, const Policy& policy,
                         const TokenValidator* tokens, std::uint64_t now_s, SignatureCache* cache) {
  AttestationValidator validator(envelope, policy, tokens, now_s, cache);
  for (const EnvelopeSignature& signature : envelope.signatures) validator.take(signature);
  Endorsements out = std::move(validator).finish();
  QUORATE_IF_PLANTED(trusted_keyid, planted::trust_keyids(out, envelope, policy, tokens, now_s));
  return out;
}

void discount_subject(Endorsements& vouching, const Policy& policy,
                      const statement::AccessPayload& access) {
  using Confirmation = statement::AccessPayload::Confirmation;
  for (const std::string& name : std::set<std::string>(vouching.names)) {
    const Root& root = *policy.find(name);
    const bool is_himself =
        !root.person.empty() &&
        (root.person == access.sub_id ||
         (access.cnf_type == Confirmation::ssh && access.cnf == root.trust.key->fingerprint()));
    if (is_himself) vouching.discount(name, "is the subject, who can't vouch for themselves");
    const auto subject = vouching.subjects.find(name);
    if (subject == vouching.subjects.end()) continue;
    if (access.sub_idp != root.trust.issuer || access.sub_idp_sub != subject->second) {
      vouching.discount(name, "its token is about " + subject->second +
                                  ", which does not match sub.idp and sub.idp_sub");
    }
  }
}

std::string token_nonce(ByteView payload) {
  return to_base64url(encoding::document(statement::pae(statement::access_type, payload)));
}

Result<ProviderKeys> ProviderKeys::of(const Policy& policy) {
  ProviderKeys out;
  for (const Root& root : policy.roots()) {
    if (root.trust.type != TrustRoot::Type::oidc) continue;
    QUORATE_TRY(oidc::KeySet keys, oidc::KeySet::parse(root.trust.jwks));
    out.sets_.emplace(root.trust.issuer, std::move(keys));
  }
  return out;
}

Result<std::string> ProviderKeys::validate_token(const Question& question) const {
  QUORATE_TRY(const oidc::Token token, oidc::Token::parse(question.token));
  const std::string& issuer = question.root.issuer;
  const auto set = sets_.find(issuer);
  if (set == sets_.end() || token.issuer != issuer) {
    const std::string claimed_issuer = token.issuer.value_or("");
    return fail(Code::token_issuer, "the token's `iss` is " + oidc::shown(claimed_issuer) +
                                        ", and must be " + oidc::shown(issuer) +
                                        oidc::slash_between(claimed_issuer, issuer));
  }
  const jose::PublicKey* key = set->second.find(token.key_id, token.algorithm);
  if (key == nullptr) {
    return fail(Code::token_key_unknown,
                "the token does not match the provider's keys that are pinned here: " +
                    set->second.failure_reason(token.key_id));
  }
  QUORATE_CHECK(token.verify(*key));
  QUORATE_CHECK(oidc::check_audience(token, question.root.audience));
  QUORATE_CHECK(oidc::check_times(token, question.now_s));
  QUORATE_CHECK(oidc::check_nonce(token, question.nonce));
  return token.subject;
}

}  // namespace quorate::attestation
