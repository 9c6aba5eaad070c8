#include "proto/ceremony/blame.h"

#include "crypto/frost/aggregator.h"
#include "crypto/rsa/partial.h"
#include "proto/ceremony/rsa.h"
#include "proto/ceremony/session.h"

namespace quorate::blame {

namespace {

// Of this record and document, and signed by the member that it names.
Result<signing::RsaBody> read_rsa_body(const WrongPartial& evidence,
                                       const layout::Signed& message) {
  QUORATE_TRY(signing::RsaBody body, signing::decode_rsa_body(message.body));
  if (body.context.root_id != evidence.record.root_id() ||
      body.context.epoch != evidence.record.members.epoch ||
      body.document != layout::document(evidence.to_be_signed)) {
    return fail(Code::message_differs,
                "the partial signature is of another root, epoch or document");
  }
  const ceremony::Member* sender = evidence.record.members.find(body.sender);
  if (sender == nullptr)
    return fail(Code::wrong_participants, "the partial signature is by no member");
  if (!layout::verifies(sender->identity, body.label(), message.body, message.signature)) {
    return fail(Code::signature_invalid,
                "the partial signature or its proof is not signed by its sender");
  }
  return body;
}

Result<Conviction> judge_rsa(const WrongPartial& evidence) {
  const rsa::Sharing& sharing = evidence.record.rsa_key().sharing;
  QUORATE_TRY(const signing::RsaBody first, read_rsa_body(evidence, evidence.partial));
  const Conviction guilty{*evidence.record.members.find(first.sender), first.context.request_id,
                          first.document};
  const rsa::Padded message = rsa::Padded::pkcs1(sharing, evidence.to_be_signed);
  // A dealer who chose a small prime can find such a document, and every honest partial of it would look wrong.
  if (!rsa::Modulus(rsa::Integer(sharing.modulus)).is_unit(message.number())) {
    return fail(Code::deal_invalid, "this document reveals a factor of the root's key");
  }
  if (!rsa::can_be_partial(sharing, first.partial)) return guilty;
  if (evidence.proof) {
    QUORATE_TRY(const signing::RsaBody second, read_rsa_body(evidence, *evidence.proof));
    if (second.sender != first.sender || second.context != first.context)
      return fail(Code::message_differs, "the proof is of another member or request");
    if (!rsa::is_same_partial(sharing, first.partial, second.partial)) return guilty;
    if (second.proof) {
      const Bytes context = signing::proof_context(first.context);
      if (!rsa::verifies({sharing, message, first.sender.number(), first.partial, context},
                         *second.proof))
        return guilty;
      return fail(Code::partial_invalid, "the proof verifies: nobody lied");
    }
  }
  return fail(Code::evidence_missing,
              "without its proof nobody can tell whether an RSA partial is wrong");
}

Result<Conviction> judge_frost(const WrongPartial& evidence) {
  QUORATE_TRY(
      const frost::Package package,
      frost::Package::make(evidence.record.quorum(), evidence.to_be_signed, evidence.commitments));
  QUORATE_TRY(const signing::PartialBody body, signing::decode_partial(evidence.partial.body));
  if (body.session != signing::session(evidence.record.root_id(), package)) {
    return fail(Code::message_differs, "the partial signature belongs to another session");
  }
  const ceremony::Member* sender = evidence.record.members.find(body.partial.signer);
  if (sender == nullptr || package.find(body.partial.signer) == nullptr) {
    return fail(Code::wrong_participants, "the partial signature is by nobody of this session");
  }
  if (!signing::is_signed_by(sender->identity, evidence.partial, evidence.slice)) {
    return fail(Code::signature_invalid, "the partial signature is not signed by its sender");
  }
  QUORATE_TRY(const frost::VerificationShares shares, evidence.record.verification_shares());
  if (frost::check(body.partial, package, shares.at(sender->index))) {
    return fail(Code::partial_invalid, "the partial signature is right: nobody lied");
  }
  return Conviction{*sender, body.session, layout::document(evidence.to_be_signed)};
}

Result<Conviction> find_liar(const WrongPartial& evidence) {
  switch (evidence.record.algorithm()) {
    case ceremony::Algorithm::ed25519: return judge_frost(evidence);
    case ceremony::Algorithm::rsa: return judge_rsa(evidence);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace

Result<frost::Identifier> judge(const WrongPartial& evidence) {
  QUORATE_TRY(const Conviction guilty, find_liar(evidence));
  return guilty.liar.index;
}

Result<Conviction> prove(const WrongPartial& evidence) {
  QUORATE_TRY(const Conviction guilty, find_liar(evidence));
  if (!evidence.certificate) {
    return fail(Code::evidence_missing,
                "the certificate of the root's ceremony is not in it: without one nobody can tell "
                "that this record ever was a root's");
  }
  const auto certified = ceremony::verify(*evidence.certificate);
  if (!certified) {
    Error why = certified.error().error;
    why.message = "the ceremony's certificate is not valid: " + why.message;
    return Unexpected(std::move(why));
  }
  if (*certified != evidence.record) {
    return fail(Code::message_differs, "the certificate is that of another root or epoch");
  }
  return guilty;
}

}  // namespace quorate::blame
