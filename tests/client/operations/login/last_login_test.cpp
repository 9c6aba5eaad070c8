#include "client/operations/login/login.h"

#include <gtest/gtest.h>

namespace quorate::operations {
namespace {

TEST(RememberedLogin, ASecretGoesOnlyToTheProviderThatItWasGivenFor) {
  LastLogin last{.issuer = "https://id.example"};
  last.access.client_secret = "secret";
  EXPECT_EQ(for_issuer(last, "https://id.example").access.client_secret, "secret");
  EXPECT_EQ(for_issuer(last, "https://other.example").access.client_secret, "");
}

}  // namespace
}  // namespace quorate::operations
