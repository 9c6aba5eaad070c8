// Partials that share one check against faults.

#include <gtest/gtest.h>
#include <openssl/bn.h>

#include <functional>

#include "crypto/base/probe.h"
#include "crypto/rsa/partial.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::rsa {

namespace {

void flip_bit(BIGNUM* number, int bit) {
  ASSERT_EQ(BN_is_bit_set(number, bit) != 0 ? BN_clear_bit(number, bit) : BN_set_bit(number, bit),
            1);
}

class RsaTogether : public ::testing::Test {
 protected:
  RsaTogether() {
    for (std::uint8_t i = 0; i < 3; ++i)
      messages_.push_back(Padded::pkcs1(dealt_.sharing, Bytes{i}));
  }
  std::optional<std::vector<Bytes>> sign_all() {
    return sign_partials(dealt_.sharing, dealt_.shares[1], messages_, entropy_);
  }

  testing::SeededEntropy entropy_{1};
  Dealt dealt_ = testing::rsa_dealt(testing::rsa_vectors()["cases"][0]);
  std::vector<Padded> messages_;
};

TEST_F(RsaTogether, EachIsThePartialThatItWouldBeAlone) {
  for (; !messages_.empty(); messages_.pop_back()) {
    std::vector<Bytes> alone;
    for (const Padded& message : messages_)
      alone.push_back(sign_partial(dealt_.sharing, dealt_.shares[1], message, entropy_).value());
    EXPECT_EQ(sign_all().value(), alone);
  }
}

TEST_F(RsaTogether, AShareThatIsWrongForAllOfThemGivesNone) {
  for (const int bit : {0, 1000}) {
    flip_bit(dealt_.shares[1].secret.writable(), bit);
    EXPECT_FALSE(sign_all()) << bit;
    flip_bit(dealt_.shares[1].secret.writable(), bit);
  }
}

TEST_F(RsaTogether, AModulusThatIsWrongForAllOfThemGivesNone) {
  dealt_.sharing.modulus[100] ^= 4U;
  EXPECT_FALSE(sign_all());
}

TEST_F(RsaTogether, ZeroOnBothSidesIsNotEqualEnough) {
  dealt_.sharing.base.clear();
  dealt_.sharing.verification_keys[1].clear();
  EXPECT_FALSE(sign_all());
}

// The exponent 2 D comes from the number of members. A signer computes it, draws for its check, and
// only then begins the check: so a member too many until the draw is a fault in that exponent
// alone.
class MemberTooManyUntilTheDraw : public Entropy {
 public:
  explicit MemberTooManyUntilTheDraw(Sharing& sharing)
      : keys_(sharing.verification_keys), members_(keys_.size()) {
    keys_.emplace_back();
  }
  void fill(std::span<std::uint8_t> out) override {
    keys_.resize(members_);
    seeded_.fill(out);
  }

 private:
  std::vector<Bytes>& keys_;
  std::size_t members_;
  testing::SeededEntropy seeded_{1};
};

TEST_F(RsaTogether, AWrongExponentGivesNoneTogetherOrAlone) {
  for (; !messages_.empty(); messages_.pop_back()) {
    MemberTooManyUntilTheDraw fault(dealt_.sharing);
    EXPECT_FALSE(sign_partials(dealt_.sharing, dealt_.shares[1], messages_, fault))
        << messages_.size();
    EXPECT_TRUE(sign_all()) << messages_.size();
  }
}

#if QUORATE_PLANT
// After each partial, counted from 0. True flips a bit of that partial.
class AfterEachPartial : public probe::Listener {
 public:
  explicit AfterEachPartial(std::function<bool(int)> fault) : fault_(std::move(fault)) {
    probe::listen(this);
  }
  AfterEachPartial(const AfterEachPartial&) = delete;
  AfterEachPartial& operator=(const AfterEachPartial&) = delete;
  ~AfterEachPartial() override { probe::listen(nullptr); }
  void reached(const char* /*name*/) override {}
  bool sometimes(const char* /*name*/) override { return fault_(count_++); }

 private:
  std::function<bool(int)> fault_;
  int count_ = 0;
};

TEST_F(RsaTogether, AFlippedBitInAnyResultGivesNone) {
  for (; !messages_.empty(); messages_.pop_back()) {
    for (int wrong = 0; wrong < static_cast<int>(messages_.size()); ++wrong) {
      const AfterEachPartial fault([&](int index) { return index == wrong; });
      EXPECT_FALSE(sign_all()) << wrong << " of " << messages_.size();
    }
  }
}

TEST_F(RsaTogether, AShareThatIsWrongForOneOfThemGivesNone) {
  const AfterEachPartial fault([&](int index) {
    if (index < 2) flip_bit(dealt_.shares[1].secret.writable(), 77);
    return false;
  });
  EXPECT_FALSE(sign_all());
}

TEST_F(RsaTogether, MessagesThatChangeWhileTheyWaitGiveNoneThoughTheirProductIsTheSame) {
  const AfterEachPartial fault([&](int index) {
    if (index == 0) std::swap(messages_[1], messages_[2]);
    return false;
  });
  EXPECT_FALSE(sign_all());
}
#endif

}  // namespace

}  // namespace quorate::rsa
