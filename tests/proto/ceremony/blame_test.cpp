// Evidence must convince a stranger by itself, and nothing else may.

#include "proto/ceremony/blame.h"

#include <gtest/gtest.h>

#include "tests/proto/ceremony/lie.h"

namespace quorate::ceremony {
namespace {

Code failure_reason(const WrongPartial& evidence) {
  const Result<Conviction> guilt = prove_blame(evidence);
  return guilt ? Code::internal : guilt.error().code;
}

TEST(Blame, NamesTheLiarTheSessionAndTheDocument) {
  const Lie made = lie();
  const Conviction guilt = prove_blame(made.evidence).value();
  EXPECT_EQ(guilt.liar.index, made.whole.index(made.liar));
  EXPECT_EQ(guilt.liar.identity, made.whole.identities[made.liar].public_key());
  EXPECT_EQ(guilt.document, encoding::document(made.evidence.to_be_signed));
  EXPECT_EQ(guilt.session, decode_partial(made.evidence.partial.body)->session);
}

TEST(Blame, SurvivesItsFileByteForByte) {
  const WrongPartial evidence = lie().evidence;
  EXPECT_EQ(decode_blame(encode(evidence)).value(), evidence);
  EXPECT_EQ(decode_armoured_blame(armour_blame(evidence)).value(), evidence);
  WrongPartial bare = evidence;
  bare.certificate.reset();
  EXPECT_EQ(decode_blame(encode(bare)).value(), bare);
}

TEST(Blame, FramesNobodyWhoAnsweredRightly) {
  EXPECT_EQ(failure_reason(lie(Said::right).evidence), Code::partial_invalid);
}

TEST(Blame, ConvincesNobodyWithoutTheCertificateOfThisRecord) {
  WrongPartial changed = lie().evidence;
  changed.certificate.reset();
  EXPECT_EQ(failure_reason(changed), Code::evidence_missing);
  EXPECT_TRUE(verify_blame(changed).has_value())
      << "whoever trusts the record sees the lie all the same";

  changed = lie().evidence;
  changed.certificate = lie(Said::wrong, 2).evidence.certificate;
  EXPECT_EQ(failure_reason(changed), Code::message_differs);

  changed = lie().evidence;
  changed.certificate->confirms.pop_back();
  EXPECT_FALSE(prove_blame(changed).has_value()) << "a ceremony that not everybody confirmed";
}

// An honest node's right partial, against verification shares that were never its own: the record
// of a ceremony that somebody else made up around its identity.
TEST(Blame, FramesNobodyByARecordThatItsMembersDidNotConfirm) {
  const Lie honest = lie(Said::right);
  WrongPartial framed = honest.evidence;
  std::swap(framed.record.commitments()[0], framed.record.commitments()[1]);
  EXPECT_FALSE(prove_blame(framed).has_value());
  // The session names the root's key, so even the trusting judge sees another session.
  EXPECT_EQ(verify_blame(framed).error().code, Code::message_differs);
}

// Not one byte of the file may change: it is refused, or proves nothing.
TEST(Blame, ProvesNothingWhenAnyByteIsAltered) {
  const Lie made = lie();
  const Bytes good = encode(made.evidence);
  WrongPartial bare = made.evidence;
  bare.certificate.reset();
  const std::size_t certificate_at = encode(bare).size();
  // In the certificate's envelopes every byte is under the same signatures: some are enough.
  for (std::size_t at = 0; at < good.size(); at += at < certificate_at ? 1 : 13) {
    Bytes changed = good;
    changed[at] ^= 0x01;
    const Result<WrongPartial> decoded = decode_blame(changed);
    if (!decoded) continue;
    ASSERT_EQ(encode(*decoded), changed) << at;
    ASSERT_FALSE(prove_blame(*decoded).has_value()) << "byte " << at << " of " << good.size();
  }
}

// The same partial, as the second of a slice of three.
WrongPartial in_a_slice(const Lie& made) {
  WrongPartial evidence = made.evidence;
  const std::vector<Bytes> bodies = {{1}, evidence.partial.body, {3}};
  const SignedSlice slice = sign_slice(made.whole.identities[made.liar], bodies);
  evidence.partial.signature = slice.signature;
  evidence.slice = slice.positions[1];
  return evidence;
}

TEST(Blame, ConvictsByABriefAnswerAndFramesNobodyByOne) {
  const Lie made = lie();
  const WrongPartial evidence = in_a_slice(made);
  EXPECT_EQ(encode(evidence)[1], 0x81);
  EXPECT_EQ(decode_armoured_blame(armour_blame(evidence)).value(), evidence);
  EXPECT_EQ(prove_blame(evidence).value().liar.index, made.whole.index(made.liar));

  WrongPartial framed = in_a_slice(lie(Said::right));
  EXPECT_EQ(failure_reason(framed), Code::partial_invalid);
  framed.partial.body = evidence.partial.body;  // a wrong z under an honest slice's signature
  EXPECT_EQ(failure_reason(framed), Code::signature_invalid);
}

}  // namespace
}  // namespace quorate::ceremony
