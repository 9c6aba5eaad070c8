#include <gmock/gmock.h>

#include "crypto/base/base64url.h"
#include "proto/oidc/jwk.h"
#include "tests/support/provider_key.h"
#include "tests/support/result.h"
#include "tests/support/shell_test.h"

namespace quorate::jose {
namespace {

PublicKey key_of(const std::string& jwk) {
  return PublicKey::parse(nlohmann::json::parse(jwk)).value().value();
}

// RFC 7515, appendix A
const std::string joes_claims =
    "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlf"
    "Q";

TEST(Jose, VerifiesTheMacOfRfc7515) {
  Bytes key =
      quorate::from_base64url(
          "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow")
          .value();
  Jws jws = Jws::parse("eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9." + joes_claims +
                       ".dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk")
                .value();
  EXPECT_THAT(verify_mac(jws, key), IsOk());
  EXPECT_THAT(verify_mac(jws, ByteView(key).subspan(1)), FailsWith(Code::signature_invalid));
  jws.signature.pop_back();
  EXPECT_THAT(verify_mac(jws, key), FailsWith(Code::signature_invalid));
  jws.algorithm = "none";
  EXPECT_THAT(verify_mac(jws, key), FailsWith(Code::key_not_allowed));
}

TEST(Jose, VerifiesTheEcdsaSignatureOfRfc7515) {
  const PublicKey key = key_of(R"({"kty":"EC","crv":"P-256",
      "x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
      "y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"})");
  const Jws jws =
      Jws::parse(
          "eyJhbGciOiJFUzI1NiJ9." + joes_claims +
          ".DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q")
          .value();
  EXPECT_THAT(key.verify(jws, Algorithm::es256), IsOk());
  EXPECT_THAT(key.verify(jws, Algorithm::es384), FailsWith(Code::signature_invalid));
}

TEST(Jose, HasTheThumbprintAndSignatureOfRfc8037) {
  const std::string private_jwk = R"({"kty":"OKP","crv":"Ed25519","key_ops":["sign"],
      "d":"nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A",
      "x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})";
  const PublicKey key = key_of(jwk_in_file(bytes_of(private_jwk)).value());
  EXPECT_EQ(key.thumbprint(), "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k");
  const Jws jws = Jws::parse_flattened(R"({"protected":"eyJhbGciOiJFZERTQSJ9",
      "payload":"RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc","signature":
      "hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg"})")
                      .value();
  EXPECT_EQ(jws.payload, "Example of Ed25519 signing");
  EXPECT_THAT(key.verify(jws, Algorithm::eddsa), IsOk());
}

TEST(Jose, ReadsEachTypeOfKeyAndVerifiesAnEmptyPayload) {
  using Type = testing::ProviderKey::Type;
  for (const Type type : {Type::rsa_2048, Type::p256, Type::p384, Type::p521, Type::ed25519}) {
    const auto theirs = testing::ProviderKey::make(type);
    const nlohmann::json required = theirs.jwk("");
    const PublicKey key = key_of(theirs.jwk("any").dump());
    EXPECT_EQ(key.text(), required.dump());
    EXPECT_EQ(jwk_in_file(bytes_of(theirs.pem())).value(), required.dump());
    const Algorithm algorithm = *key.algorithms().begin();
    const std::string named(name(algorithm));
    const Jws jws = Jws::parse(theirs.token(named, R"({"alg":")" + named + "\"}", "")).value();
    EXPECT_THAT(key.verify(jws, algorithm), IsOk()) << named;
  }
}

TEST(Jose, EachAlgorithmTakesItsOwnSignatureAndNoDamagedOne) {
  using Type = testing::ProviderKey::Type;
  std::size_t tried = 0;
  for (const Type type : {Type::rsa_2048, Type::p256, Type::p384, Type::p521}) {
    const auto theirs = testing::ProviderKey::make(type);
    const PublicKey key = key_of(theirs.jwk("any").dump());
    for (const Algorithm algorithm : key.algorithms()) {
      const std::string named(name(algorithm));
      SCOPED_TRACE(named);
      const std::string text = testing::base64url(R"({"alg":")" + named + "\"}") + ".e30";
      const auto holds = [&](const std::string& signature) {
        return key.verify(Jws::parse(text + "." + testing::base64url(signature)).value(), algorithm)
            .has_value();
      };
      for (const Algorithm other : key.algorithms())
        EXPECT_EQ(holds(theirs.sign(std::string(name(other)), text)), other == algorithm);
      const std::string good = theirs.sign(named, text);
      for (const std::string& bad :
           {theirs.sign(named, text + "x"), good.substr(1), '\0' + good, std::string(),
            std::string(good.size(), '\0'), std::string(good.size(), '\xff')})
        EXPECT_FALSE(holds(bad));
      for (std::size_t place = 0; place < good.size(); place += 7) {
        std::string flipped = good;
        flipped[place] ^= 1;
        EXPECT_FALSE(holds(flipped)) << place;
      }
      ++tried;
    }
  }
  EXPECT_EQ(tried, 9U);
}

using JoseWithOpenSsl = testing::ShellTest;

TEST_F(JoseWithOpenSsl, ASaltHasTheLengthOfTheHashAndAnExponentUpTo64Bits) {
  sh("openssl genpkey -quiet -algorithm RSA -pkeyopt rsa_keygen_pubexp:0x10000000001 -out key");
  const std::string modulus =
      sh("openssl rsa -in key -noout -modulus | cut -d= -f2 | basenc -d --base16");
  const PublicKey key =
      key_of(R"({"kty":"RSA","e":"AQAAAAAB","n":")" + testing::base64url(modulus) + "\"}");
  const std::string text = testing::base64url(R"({"alg":"PS256"})") + ".e30";
  for (const std::string salt : {"0", "32", "max"}) {
    const std::string signature = sh(
        "printf " + text +
        " | openssl dgst -sign key -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:" + salt);
    const Jws jws = Jws::parse(text + "." + testing::base64url(signature)).value();
    EXPECT_EQ(key.verify(jws, Algorithm::ps256).has_value(), salt == "32") << salt;
  }
}

TEST_F(JoseWithOpenSsl, TheLongerMacsVerify) {
  for (const std::string bits : {"384", "512"}) {
    const std::string text = to_base64url(bytes_of(R"({"alg":"HS)" + bits + "\"}")) + ".e30";
    const std::string mac = sh("printf " + text + " | openssl dgst -binary -hmac k -sha" + bits);
    const Jws jws = Jws::parse(text + "." + to_base64url(bytes_of(mac))).value();
    EXPECT_THAT(verify_mac(jws, bytes_of("k")), IsOk());
  }
}

TEST_F(JoseWithOpenSsl, APrivateKeyInEachFormGivesItsPublicKey) {
  for (const std::string make : {"genrsa -traditional 2048", "ecparam -genkey -name secp384r1",
                                 "genpkey -algorithm ed25519"}) {
    const std::string file = sh("openssl " + make + " | tee key");
    EXPECT_EQ(jwk_in_file(bytes_of(file)).value(),
              jwk_in_file(bytes_of(sh("openssl pkey -in key -pubout"))).value());
  }
  const auto locked = jwk_in_file(bytes_of(sh("openssl pkey -in key -aes128 -passout pass:word")));
  ASSERT_THAT(locked, FailsWith(Code::malformed));
  EXPECT_THAT(locked.error().message, ::testing::HasSubstr("passphrase"));
  EXPECT_THAT(jwk_in_file(bytes_of(sh("openssl genpkey -algorithm ed448"))),
              FailsWith(Code::key_not_allowed));
  EXPECT_THAT(jwk_in_file({}), FailsWith(Code::malformed));
}

}  // namespace
}  // namespace quorate::jose
