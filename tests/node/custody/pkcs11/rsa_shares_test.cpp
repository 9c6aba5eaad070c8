#include <gmock/gmock.h>

#include "tests/node/custody/pkcs11/token_fixture.h"
#include "tests/node/custody/rsa_share.h"
#include "tests/support/result.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::testing {

namespace {

using custody::Custody;
using ::testing::HasSubstr;

CK_FUNCTION_LIST sound_token;
CK_FUNCTION_LIST odd_token;

// Where it would derive, it says CKR_OK to another number.
void* miscomputing(void* functions) {
  odd_token = sound_token = custody::pkcs11::table(functions);
  odd_token.C_DeriveKey = [](CK_SESSION_HANDLE session, CK_MECHANISM* how, CK_OBJECT_HANDLE key,
                             CK_ATTRIBUTE* wanted, CK_ULONG count, CK_OBJECT_HANDLE* made) {
    CK_MECHANISM other = *how;
    --other.ulParameterLen;
    return sound_token.C_DeriveKey(session, &other, key, wanted, count, made);
  };
  return &odd_token;
}

class RsaShares : public TokenTest {
 protected:
  Custody& restart() {
    custody_.reset();
    backend_.reset();
    backend_ = opened(config_);
    return custody_.emplace(*backend_, entropy_);
  }
  Result<custody::RsaShareRef> accept() {
    return accept_share(restart(), dealt_.sharing, dealt_.shares[1]);
  }
  std::size_t objects() const { return objects_in(folder_of(token_)).size(); }

  const nlohmann::json& known_ = rsa_vectors()["cases"][0];
  rsa::Dealt dealt_ = rsa_dealt(known_);
  const Bytes message_ = bytes(known_["signatures"][0]["msg_bytes"]);
  const std::vector<ByteView> messages_ = std::vector<ByteView>(3, message_);
  const Bytes partial_ = bytes(known_["signatures"][0]["partials"]["2"]);
  custody::pkcs11::Config config_ = initialized();
  std::unique_ptr<custody::Backend> backend_;
  std::optional<Custody> custody_;
};

TEST_F(RsaShares, ASealedOneSignsAndProvesInItsOwnEpochAlone) {
  custody::RsaShareRef share = accept().value();
  config_.keeps_rsa_shares = true;  // moves no share that is there
  EXPECT_EQ(restart().rsa_partials(share, messages_).value(), std::vector<Bytes>(3, partial_));
  EXPECT_TRUE(custody_->rsa_prove(share, message_, {}).value().proof);
  share.epoch = frost::Epoch{2};
  EXPECT_THAT(custody_->rsa_partials(share, messages_), FailsWith(Code::blob_damaged));
  EXPECT_THAT(custody_->share_problem(share.key), HasSubstr("RSA share"));
}

TEST_F(RsaShares, OneThatDoesNotFitIsNotAccepted) {
  dealt_.shares[1].holder = 3;
  EXPECT_THAT(accept(), FailsWith(Code::deal_invalid));
}

TEST_F(RsaShares, TheRandomBytesFollowFromTheSealedKey) {
  const std::vector dealers = {frost::Identifier::make(65535).value()};
  const Bytes sealed = restart().receive_keys({1}, dealers).value().sealed;
  const ByteArray<32> random = custody_->rsa_random({1}, sealed).value();
  EXPECT_EQ(restart().rsa_random({1}, sealed).value(), random);
  EXPECT_NE(custody_->rsa_random({1}, custody_->receive_keys({1}, dealers).value().sealed).value(),
            random);
}

TEST_F(RsaShares, AResidentOneIsInTheTokenAloneAndEndsWithItsKey) {
  const std::size_t before = objects();
  config_.keeps_rsa_shares = true;
  ASSERT_THAT(accept(), IsOk());
  const custody::RsaShareRef share = accept().value();  // again, as after a crash
  EXPECT_EQ(objects(), before + 2);
  EXPECT_LT(share.sealed.size(), 256U);
  config_.keeps_rsa_shares = false;
  const custody::ProvenPartial made = restart().rsa_prove(share, message_, {}).value();
  EXPECT_EQ(made.partial, partial_);
  EXPECT_FALSE(made.proof);
  EXPECT_TRUE(custody_->is_known_resident(share.key));
  EXPECT_EQ(custody_->description(), "pkcs11, RSA shares resident: no proofs");
  ASSERT_THAT(custody_->destroy(share.key), IsOk());
  EXPECT_EQ(objects(), before);
  EXPECT_EQ(custody_->description(), "pkcs11");
  EXPECT_THAT(custody_->rsa_partials(share, messages_), FailsWith(Code::key_missing));
}

TEST_F(RsaShares, ATokenThatFailsTheKnownAnswerNeitherSignsNorAccepts) {
  config_.keeps_rsa_shares = true;
  const custody::RsaShareRef share = accept().value();
  config_.shim = miscomputing;
  EXPECT_THAT(restart().rsa_partials(share, messages_), FailsWith(Code::blob_damaged));
  EXPECT_THAT(custody_->share_problem(share.key), HasSubstr("computes wrong numbers"));
  EXPECT_THAT(accept(), FailsWith(Code::blob_damaged));
}

TEST_F(RsaShares, AReplicaThatWakesLateDoesNotReplaceAResidentOne) {
  const std::size_t before = objects();
  config_.keeps_rsa_shares = true;
  const auto replica = [&]() -> Custody& {
    restart().share_with_replicas();
    return *custody_;
  };
  const auto accept_at_replica = [&](std::size_t which) {
    return accept_share(replica(), dealt_.sharing, dealt_.shares[which]).value();
  };
  const custody::RsaShareRef share = accept_at_replica(1);
  const custody::RsaShareRef late = accept_at_replica(0);  // another share of the same ceremony
  (void)accept_at_replica(1);
  EXPECT_EQ(objects(), before + 3);
  EXPECT_EQ(replica().rsa_partials(share, messages_).value().front(), partial_);
  EXPECT_THAT(replica().rsa_check(late), IsOk());
  ASSERT_THAT(custody_->destroy(share.key), IsOk());
  EXPECT_EQ(objects(), before);
}

TEST_F(RsaShares, AResidentOneSignsAfterTheNodeHasGotReplicas) {
  config_.keeps_rsa_shares = true;
  const custody::RsaShareRef share = accept().value();
  restart().share_with_replicas();
  EXPECT_EQ(custody_->rsa_partials(share, messages_).value().front(), partial_);
}

}  // namespace

}  // namespace quorate::testing
