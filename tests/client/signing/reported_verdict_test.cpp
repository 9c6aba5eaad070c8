#include <gtest/gtest.h>

#include "client/signing/report.h"
#include "crypto/base/code.h"
#include "crypto/base/secret_bytes.h"
#include "tests/support/receipt.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::signing {
namespace {

constexpr std::string_view reason = "nobody knows you";
const ledger::Salt salt{9};

class ReportedVerdictTest : public ::testing::Test {
 protected:
  ledger::Verdict refusal() const {
    ledger::Verdict verdict{};
    verdict.request_id = {1};
    verdict.root_id = {2};
    verdict.kind = 3;
    verdict.decision = ledger::Decision::refuse;
    verdict.code = number(Code::requester_not_allowed);
    verdict.reason = ledger::salted_hash(salt, bytes_of(reason));
    return verdict;
  }
  ledger::Verdict approval() const {
    ledger::Verdict verdict = refusal();
    verdict.decision = ledger::Decision::approve;
    verdict.code = 0;
    verdict.reason = {};
    verdict.document = {3};
    return verdict;
  }
  ledger::SignedVerdict made(const ledger::Verdict& verdict) const {
    return ledger::sign_verdict({identity.public_key().bytes(), 5, verdict}, identity);
  }
  ledger::SignedVerdict logged(const ledger::Verdict& verdict) const {
    return testing::with_receipt(made(verdict), "demo/alpha", identity);
  }
  ledger::ReceiptContext asked() const { return {identity.public_key(), "demo/alpha", {1}, {2}}; }
  ReportedVerdict read(const ledger::SignedVerdict& verdict, ReportedRefusal refusal_said) const {
    return read_verdict(ledger::encode(verdict), asked(), refusal_said);
  }

  const ed25519::SigningKey identity = [] {
    testing::SeededEntropy entropy(1);
    SecretBytes<32> seed;
    entropy.fill(seed.writable());
    return ed25519::SigningKey(seed);
  }();
  const ReportedRefusal said{number(Code::requester_not_allowed), reason, salt};
};

TEST_F(ReportedVerdictTest, HoldsWhereAllOfItDoes) {
  const ReportedVerdict verdict = read(logged(refusal()), said);
  EXPECT_EQ(verdict.problem, "");
  ASSERT_NE(verdict.decided(), nullptr);
  EXPECT_EQ(*verdict.decided(), refusal());
  EXPECT_EQ(verdict.in_ledger->size, 1u);
}

TEST_F(ReportedVerdictTest, MayHaveNoReceiptWhereItRefuses) {
  const ReportedVerdict verdict = read(made(refusal()), said);
  EXPECT_EQ(verdict.problem, "");
  EXPECT_FALSE(verdict.in_ledger);
}

TEST_F(ReportedVerdictTest, MustHaveAReceiptWhereItApproves) {
  EXPECT_EQ(read_verdict(ledger::encode(logged(approval())), asked(), approval_receipts).problem,
            "");
  EXPECT_NE(read_verdict(ledger::encode(made(approval())), asked(), approval_receipts).problem, "");
}

TEST_F(ReportedVerdictTest, SaysWhatDoesNotHold) {
  ReportedRefusal other = said;
  other.code = number(Code::rate_limited);
  EXPECT_NE(read(logged(refusal()), other).problem, "");
  other = said;
  other.reason = "another reason";
  EXPECT_NE(read(logged(refusal()), other).problem, "");
  other = said;
  other.salt[0] ^= 1;
  EXPECT_NE(read(logged(refusal()), other).problem, "");

  ledger::SignedVerdict forged = logged(refusal());
  forged.signature[0] ^= 1;
  EXPECT_NE(read(forged, said).problem, "");
  ledger::Verdict elsewhere = refusal();
  elsewhere.request_id[0] ^= 1;
  EXPECT_NE(read(logged(elsewhere), said).problem, "");
  ledger::SignedVerdict unlogged = logged(refusal());
  unlogged.receipt = logged(approval()).receipt;
  EXPECT_NE(read(unlogged, said).problem, "");

  const ReportedVerdict broken = read_verdict(Bytes{1, 2, 3}, asked(), said);
  EXPECT_NE(broken.problem, "");
  EXPECT_EQ(broken.decided(), nullptr);
}

// An approval that could not be followed by a signature: the token was away.
TEST_F(ReportedVerdictTest, MayApproveWhereTheNodeThenCouldNotSign) {
  const ReportedRefusal away{number(Code::custody_unavailable), "the token is away", {}};
  EXPECT_EQ(read(logged(approval()), away).problem, "");
}

}  // namespace
}  // namespace quorate::signing
