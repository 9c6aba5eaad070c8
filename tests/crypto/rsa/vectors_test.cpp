#include <gmock/gmock.h>

#include "crypto/rsa/interpolation.h"
#include "crypto/rsa/partial.h"
#include "crypto/rsa/proof.h"
#include "tests/support/result.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::rsa {

namespace {

using nlohmann::json;
using testing::bytes;
using testing::integer;

Padded padded(const Sharing& sharing, const json& known) {
  const Digest digest = std::map<std::string, Digest>{
      {"sha256", Digest::sha256},
      {"sha384", Digest::sha384},
      {"sha512",
       Digest::sha512}}.at(known["hash"]);
  if (known["padding"] == "pkcs1") return Padded::pkcs1(sharing, bytes(known["msg_bytes"]), digest);
  return Padded::pss(sharing, bytes(known["msg_bytes"]), digest,
                     testing::array<32>(known["request_id_bytes"]));
}

class RsaVectors : public ::testing::TestWithParam<std::size_t> {
 protected:
  Partials partials_of(const json& holders, const Padded& message) {
    Partials partials;
    for (const std::uint16_t holder : holders)
      partials[holder] =
          sign_partial(sharing_, dealt_.shares[holder - 1U], message, entropy_).value();
    return partials;
  }

  // The square of what they give at `at`; the coefficients are compared on the way.
  Integer interpolated(const Partials& partials, std::uint16_t at, const json& coefficients) const {
    Powers powers;
    for (const auto& [holder, partial] : partials) powers.emplace(holder, Integer(partial));
    for (const auto& [holder, coefficient] : lagrange(powers, at, delta_)) {
      EXPECT_EQ(coefficient,
                Integer(std::stoll(coefficients[std::to_string(holder)].get<std::string>())));
    }
    const Fraction found = interpolate(modulus_, powers, at, delta_);
    return modulus_.product(modulus_.power(found.numerator, Integer(2)),
                            modulus_.power(found.denominator, Integer(-2)));
  }

  const json& known_ = testing::rsa_vectors()["cases"][GetParam()];
  const Dealt dealt_ = testing::rsa_dealt(known_);
  const Sharing& sharing_ = dealt_.sharing;
  const Modulus modulus_{Integer(sharing_.modulus)};
  const Integer delta_ = factorial(dealt_.shares.size());
  testing::SeededEntropy entropy_{1};
};

INSTANTIATE_TEST_SUITE_P(All, RsaVectors, ::testing::Range<std::size_t>(0, 8));

TEST_P(RsaVectors, TheSharingPassesEveryCheckAndHasItsSizes) {
  EXPECT_THAT(check_sharing(sharing_), IsOk());
  EXPECT_EQ(delta_, integer(known_["D"]));
  if (Integer(sharing_.scale) != delta_) return;  // reshared
  const Bounds bounds = fresh_bounds(shape_of(sharing_));
  EXPECT_EQ(bounds.coefficient_bits, known_["R"]);
  EXPECT_EQ(bounds.dealt_bits, known_.value("W", bounds.dealt_bits));
  EXPECT_EQ(fresh_sharing(sharing_.modulus, sharing_.threshold, sharing_.base,
                          sharing_.verification_keys),
            sharing_);
  for (const Share& share : dealt_.shares) EXPECT_THAT(check_share(sharing_, share), IsOk());
}

TEST_P(RsaVectors, EverySetGivesTheSignature) {
  for (const json& signature : known_["signatures"]) {
    const Padded message = padded(sharing_, signature);
    EXPECT_EQ(message.number().bytes(256), bytes(signature["EM_bytes"]));
    for (const json& combination : signature["combinations"]) {
      const Partials partials = partials_of(combination["set"], message);
      EXPECT_EQ(interpolated(partials, 0, combination["lambda_"]), integer(combination["w"]));
      EXPECT_EQ(combine(sharing_, message, partials).value(),
                bytes(combination["signature_bytes"]));
    }
  }
}

TEST_P(RsaVectors, PartialsAndTheProofAreTheKnownOnes) {
  const json& signature = known_["signatures"][0];
  const Padded message = padded(sharing_, signature);
  Partials all;
  for (const Share& share : dealt_.shares) {
    all[share.holder] = sign_partial(sharing_, share, message, entropy_).value();
    EXPECT_EQ(all[share.holder],
              integer(signature["partials"][std::to_string(share.holder)]).bytes(256));
  }
  const json& known = signature["proof"];
  const Bytes context = bytes(known["ctx_bytes"]);
  const std::uint16_t holder = known["member"];
  const Claim claim{sharing_, message, holder, all[holder], context};
  testing::FixedEntropy random(bytes(known["random_bytes"]));
  const Proof proof = prove(claim, dealt_.shares[holder - 1U], random);
  EXPECT_EQ(to_hex(proof.challenge), known["c_bytes"]);
  EXPECT_EQ(proof.response, integer(known["z"]).bytes());
  EXPECT_TRUE(verifies(claim, proof));

  const Bytes wrong = integer(signature["wrong_partial"]["value"]).bytes(256);
  const Bytes negated = (modulus_.value() - Integer(all[holder])).bytes(256);
  EXPECT_TRUE(verifies({sharing_, message, holder, negated, context}, proof));
  EXPECT_FALSE(verifies({sharing_, message, holder, wrong, context}, proof));
  EXPECT_FALSE(verifies({sharing_, message, holder, Bytes(256), context}, proof));
  EXPECT_FALSE(verifies({sharing_, message, holder, all[holder], {}}, proof));

  const json& seen = signature["wrong_partial"]["third_party"];
  const Partials proven = partials_of(seen["proven"], message);
  EXPECT_EQ(interpolated(proven, holder, seen["lambda_"]), integer(seen["expected"]));
  EXPECT_TRUE(follows_from(sharing_, proven, holder, all[holder]));
  EXPECT_FALSE(follows_from(sharing_, proven, holder, wrong));
}

TEST(RsaKnownDeal, TheSameCoefficientGivesTheSameShares) {
  const Dealt known = testing::rsa_dealt(testing::rsa_vectors()["cases"][7]);
  const PrivateKey key = testing::rsa_key("imported");
  EXPECT_EQ(key.private_exponent().publish(),
            integer(testing::rsa_vectors()["keys"]["imported"]["d"]));
  Bytes drawn = (known.shares[1].secret.publish() - known.shares[0].secret.publish()).bytes(276);
  append(drawn, Bytes(272, 7));  // for v
  testing::FixedEntropy entropy(drawn);
  const Dealt dealt = deal(key, 2, 3, entropy).value();
  for (std::size_t i = 0; i < 3; ++i)
    EXPECT_EQ(dealt.shares[i].secret.publish(), known.shares[i].secret.publish());
}

}  // namespace

}  // namespace quorate::rsa
