#include <gmock/gmock.h>
#include <openssl/bn.h>

#include "crypto/rsa/envelope.h"
#include "crypto/rsa/partial.h"
#include "crypto/rsa/primes.h"
#include "crypto/rsa/small_primes.h"
#include "tests/support/result.h"
#include "tests/support/rsa_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::rsa {

namespace {

using ::testing::HasSubstr;

template <typename T>
std::string complaint(const Result<T>& result, Code code) {
  EXPECT_THAT(result, FailsWith(code));
  return result ? "" : result.error().message;
}

bool is_prime(const Integer& number) { return BN_check_prime(number.get(), nullptr, nullptr) == 1; }

class RsaDealing : public ::testing::Test {
 protected:
  testing::SeededEntropy entropy_{1};
  Dealt dealt_ = testing::rsa_dealt(testing::rsa_vectors()["cases"][4]);  // 3 of 5
  const Integer p_ = testing::integer(testing::rsa_vectors()["keys"]["safe"]["p"]);
};

TEST_F(RsaDealing, APrimeIsSafeAndFollowsFromTheEntropy) {
  testing::SeededEntropy same(1);
  const Integer prime = find_safe_prime(256, entropy_, [] {}).publish();
  EXPECT_TRUE(is_prime(prime) && is_prime(prime / Integer(2)));
  EXPECT_GE(prime.bytes(32).front(), 0xc0);
  EXPECT_EQ(find_safe_prime(256, same, [] {}).publish(), prime);
}

TEST_F(RsaDealing, AFreshKeyIsOfTwoDifferentSafePrimes) {
  const nlohmann::json& known = testing::rsa_vectors()["keys"]["safe"];
  Bytes starts;
  for (const char* prime : {"p", "p", "q"})
    append(starts, (testing::integer(known[prime]) - Integer(4000)).bytes());
  testing::FixedEntropy entropy(starts);
  Progress last{};
  const auto key = PrivateKey::generate(2048, entropy, [&](const Progress& now) { last = now; });
  EXPECT_EQ(key.value().modulus(), testing::bytes(known["N"]));
  EXPECT_EQ(key->private_exponent().publish(), testing::integer(known["d"]));
  EXPECT_EQ(last.primes, 1U);
  EXPECT_LT(last.candidates, 40U) << "of 3,000: the sieve takes the others";
  EXPECT_THAT(PrivateKey::generate(1024, entropy), FailsWith(Code::key_not_allowed));
}

TEST_F(RsaDealing, AnImportSaysWhatIsWrongWithTheKey) {
  const auto refusal = [&](const Integer& modulus, const Integer& q, std::int64_t e = 65537) {
    return complaint(PrivateKey::from({modulus.bytes(), Integer(e).bytes(), p_.bytes(), q.bytes()}),
                     Code::key_not_allowed);
  };
  const Integer modulus(dealt_.sharing.modulus);
  const Integer q = modulus / p_;
  EXPECT_THAT(refusal(modulus, q, 3), HasSubstr("public exponent"));
  EXPECT_THAT(refusal(p_, Integer(1)), HasSubstr("not 1024"));
  EXPECT_THAT(refusal(modulus * p_, q), HasSubstr("more than two primes"));
  EXPECT_THAT(refusal(modulus * p_, modulus), HasSubstr("more than two primes"));
  Integer next = p_ + Integer(2);
  while (!is_prime(next)) next = next + Integer(2);
  EXPECT_THAT(refusal(p_ * next, next), HasSubstr("close together"));
  Integer primorial(1);
  for (const std::uint32_t prime : odd_primes_below(702)) primorial = primorial * Integer(prime);
  const Integer structured =
      modulus / primorial * primorial + Modulus(primorial).power(Integer(65537), q);
  EXPECT_THAT(refusal(structured, q), HasSubstr("ROCA"));
}

TEST_F(RsaDealing, TheLargestQuorumSignsWithASetThatHasGaps) {
  const PrivateKey key = testing::rsa_key();
  EXPECT_THAT(deal(key, 2, 33, entropy_), FailsWith(Code::threshold_invalid));
  EXPECT_THAT(deal(key, 1, 3, entropy_), FailsWith(Code::threshold_invalid));
  const Dealt dealt = deal(key, 17, 32, entropy_).value();
  EXPECT_THAT(check_sharing(dealt.sharing), IsOk());
  EXPECT_THAT(check_share(dealt.sharing, dealt.shares.back()), IsOk());
  const nlohmann::json& known = testing::rsa_vectors()["cases"][0]["signatures"][0];
  const Padded message = Padded::pkcs1(dealt.sharing, testing::bytes(known["msg_bytes"]));
  Partials partials;
  for (const Share& share : dealt.shares) {
    if (share.holder % 2 == 0 || share.holder == 7)
      partials[share.holder] = sign_partial(dealt.sharing, share, message, entropy_).value();
  }
  EXPECT_EQ(combine(dealt.sharing, message, partials).value(),
            testing::bytes(known["combinations"][0]["signature_bytes"]));
  partials[6] = partials[7] = Bytes(256);
  EXPECT_THAT(combine(dealt.sharing, message, partials), FailsWith(Code::partial_invalid));
  partials.erase(7);
  EXPECT_THAT(combine(dealt.sharing, message, partials), FailsWith(Code::wrong_participants));
}

TEST_F(RsaDealing, EveryLieOfADealerIsFound) {
  const auto expect = [&](const char* words, const std::function<void(Sharing&)>& lie) {
    Sharing sharing = dealt_.sharing;
    lie(sharing);
    EXPECT_THAT(complaint(check_sharing(sharing), Code::deal_invalid), HasSubstr(words));
  };
  expect("fewer members",
         [](Sharing& s) { s = fresh_sharing(s.modulus, 4, s.base, s.verification_keys); });
  expect("one polynomial", [](Sharing& s) { s.threshold = 2; });
  expect("one polynomial", [](Sharing& s) { s.verification_keys[4].back() ^= 1; });
  expect("not of this key", [](Sharing& s) { s.base = {4}; });
  expect("two members", [](Sharing& s) { s.verification_keys[1] = s.verification_keys[0]; });
  expect("factor of the modulus", [&](Sharing& s) { s.verification_keys[1] = p_.bytes(); });
  expect("small factor", [](Sharing& s) { s.modulus = Bytes(256, 0xff); });
  expect("odd number", [](Sharing& s) { s.modulus.back() = 2; });
  expect("odd number", [](Sharing& s) { s = {}; });
  expect("threshold", [](Sharing& s) { s.threshold = 6; });
  expect("out of range", [](Sharing& s) { s.base = {1}; });
  expect("out of range", [](Sharing& s) { s.verification_keys[0] = s.modulus; });
  expect("scale", [](Sharing& s) { s.scale = {1}; });
  expect("size of shares", [](Sharing& s) { s.share_bits = 2048; });
  dealt_.shares[0].holder = 2;
  EXPECT_THAT(complaint(check_share(dealt_.sharing, dealt_.shares[0]), Code::deal_invalid),
              HasSubstr("does not fit"));
  EXPECT_THAT(complaint(check_share(dealt_.sharing, {1, SecretInteger(Bytes(277, 0xff))}),
                        Code::deal_invalid),
              HasSubstr("out of range"));
}

TEST_F(RsaDealing, AnEnvelopeOpensForItsMemberInItsCeremonyAlone) {
  const auto key = dkg::ReceiveKey::generate(entropy_);
  const DealContext context{{1}, shape_of(dealt_.sharing)};
  const Bytes sealed = seal(dealt_.shares[1], context, key.public_key, entropy_).value();
  EXPECT_EQ(sealed.size(), 277U + 48);
  EXPECT_THAT(check_share(dealt_.sharing, open(sealed, context, 2, key).value()), IsOk());
  EXPECT_THAT(open(sealed, context, 3, key), FailsWith(Code::deal_invalid));
  EXPECT_THAT(open(sealed, {{2}, context.shape}, 2, key), FailsWith(Code::deal_invalid));
  EXPECT_THAT(open(sealed, context, 2, dkg::ReceiveKey::generate(entropy_)),
              FailsWith(Code::deal_invalid));
  EXPECT_THAT(open({}, context, 2, key), FailsWith(Code::deal_invalid));
  EXPECT_THAT(seal(dealt_.shares[1], context, {}, entropy_), FailsWith(Code::malformed));
}

}  // namespace

}  // namespace quorate::rsa
