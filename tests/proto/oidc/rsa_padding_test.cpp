#include <string>

#include <gtest/gtest.h>

#include "crypto/base/base64url.h"
#include "tests/proto/oidc/provider_fixture.h"
#include "tests/support/rsa_paddings.h"

namespace quorate::oidc {
namespace {

class RsaTokens : public ProviderFixture {};

TEST_F(RsaTokens, HoldOnlyWithTheCorrectPadding) {
  const testing::RsaPaddings paddings;
  const nlohmann::json jwk = {
      {"kty", "RSA"}, {"kid", "r"}, {"e", "AQAB"}, {"n", to_base64url(paddings.modulus())}};
  learn(key_set({jwk}));
  for (const std::string algorithm : {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}) {
    const EVP_MD* hash = EVP_get_digestbyname(("SHA" + algorithm.substr(2)).c_str());
    const std::string text =
        testing::base64url(header(algorithm, "r")) + "." + testing::base64url(good_claims().dump());
    const auto cases = algorithm.starts_with("PS") ? paddings.pss(hash, bytes_of(text))
                                                   : paddings.pkcs1(hash, bytes_of(text));
    for (const auto& [what, signature, is_valid] : cases) {
      EXPECT_EQ(code_of(text + "." + to_base64url(signature)),
                is_valid ? "accepted" : "token_invalid")
          << algorithm << ": " << what;
    }
  }
}

}  // namespace
}  // namespace quorate::oidc
