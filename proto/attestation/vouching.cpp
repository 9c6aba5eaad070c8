#include "proto/attestation/vouching.h"

#include <algorithm>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "proto/attestation/planted.h"
#include "proto/ledger/signed_verdict.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/dsse.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::attestation {
namespace {

using Type = TrustRoot::Type;

// What was signed, in the forms in which the types of roots want it.
struct Signed {
  Bytes pae;
  statement::Hash document;
};

Signed signed_form(const Envelope& envelope) {
  Signed out{statement::pae(envelope.payload_type, envelope.payload), {}};
  out.document = layout::document(out.pae);
  return out;
}

Status check_person(const Root& root, const Signed& what, ByteView signature) {
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh::Sshsig::parse_blob(signature));
  if (sshsig.key != *root.trust.key) return fail(Code::key_unknown, "it is by another key");
  QUORATE_TRY(const ssh::Verification how,
              ssh::verify(sshsig, statement::attest_namespace, what.pae));
  if (root.presence == Presence::verified && !(how.fido && how.fido->person_verified())) {
    return fail(Code::touch_required, "the policy demands a FIDO key's PIN or biometrics");
  }
  return Done{};
}

// A node signed its verdict, and shows it in its ledger. Of the ledger only the name is not known
// here, and that stands in the node's own note.
Status check_node(const Root& root, const Signed& what, ByteView signature) {
  QUORATE_TRY(const record::SignedVerdict verdict, record::decode_signed_verdict(signature));
  QUORATE_TRY(const record::Record decoded, record::decode(verdict.record));
  const auto* decided = std::get_if<record::Verdict>(&decoded.body);
  QUORATE_INVARIANT(decided != nullptr);  // decode_signed_verdict() looked
  if (decoded.node != *root.trust.key->ed25519_point()) {
    return fail(Code::key_unknown, "it is by another node");
  }
  QUORATE_TRY(const ed25519::Point identity, ed25519::Point::parse(decoded.node));
  record::Asked asked{identity, {}, decided->request_id, decided->root_id};
  if (!verdict.receipt.empty()) {
    QUORATE_TRY(const record::Receipt receipt, record::decode_receipt(verdict.receipt));
    asked.origin = receipt.note.substr(0, receipt.note.find('\n'));
  }
  QUORATE_CHECK(record::check(verdict, asked, record::Receipts::required));
  if (decided->decision != record::Decision::approve) {
    return fail(Code::signature_invalid, "the node's verdict is not an approval");
  }
  const auto access = static_cast<std::uint8_t>(statement::Kind::access);
  if (decided->kind != access || decided->document != what.document) {
    return fail(Code::message_differs, "the node's verdict is about another statement");
  }
  return Done{};
}

class Judge {
 public:
  Judge(const Envelope& envelope, const Policy& policy, const TokenJudge* tokens,
        std::uint64_t now_s)
      : policy_(policy), tokens_(tokens), now_s_(now_s), signed_(signed_form(envelope)) {
    out_.document = signed_.document;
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
      if (guesses_ == most_guesses) return;
      ++guesses_;
      if (try_root(root, signature.sig)) return;
    }
  }

  Vouching finish() && { return std::move(out_); }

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
      case Type::ecdsa: return root.trust.check_signature(signed_.pae, signature);
      case Type::ssh: return check_person(root, signed_, signature);
      case Type::node: return check_node(root, signed_, signature);
      case Type::oidc: return check_provider(root, signature);
    }
    QUORATE_INVARIANT(false);
  }

  Status check_provider(const Root& root, ByteView signature) {
    if (tokens_ == nullptr) {
      return fail(Code::provider_unavailable, "nobody here judges the tokens of providers");
    }
    QUORATE_TRY(std::string subject, tokens_->judge({root.trust, text_of(signature),
                                                     to_base64url(signed_.document), now_s_}));
    out_.subjects[root.trust.name] = std::move(subject);
    return Done{};
  }

  const Policy& policy_;
  const TokenJudge* tokens_;
  std::uint64_t now_s_;
  Signed signed_;
  std::size_t guesses_ = 0;
  Vouching out_;
};

}  // namespace

void Vouching::discount(const std::string& name, std::string why) {
  names.erase(name);
  const auto root = std::find_if(roots.begin(), roots.end(),
                                 [&](const RootReport& one) { return one.name == name; });
  if (root != roots.end()) *root = {name, false, std::move(why)};
}

Vouching who_vouches(const Envelope& envelope, const Policy& policy, const TokenJudge* tokens,
                     std::uint64_t now_s) {
  Judge judge(envelope, policy, tokens, now_s);
  for (const EnvelopeSignature& signature : envelope.signatures) judge.take(signature);
  Vouching out = std::move(judge).finish();
  QUORATE_IF_PLANTED(trusted_keyid, planted::trust_keyids(out, envelope, policy, tokens, now_s));
  return out;
}

void discount_subject(Vouching& vouching, const Policy& policy,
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
                                  ", which sub.idp and sub.idp_sub don't say");
    }
  }
}

std::string token_nonce(ByteView payload) {
  return to_base64url(layout::document(statement::pae(statement::access_type, payload)));
}

}  // namespace quorate::attestation
