// tests/cores/revocation_rule_test.cpp has the other forms of evidence.

#include "proto/requester/names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"

namespace quorate::requester {
namespace {

using ::testing::ElementsAre;

Credential token_with(const std::string& address, const std::string& behind = "") {
  const nlohmann::json claims = {{"iss", "https://id"},
                                 {"sub", "a:B@1"},
                                 {"email", address},
                                 {"email_verified", true},
                                 {"uid", "DLee"}};
  const std::string token = "e30." + to_base64url(bytes_of(claims.dump() + behind)) + ".";
  return read_credential(statement::oidc_evidence, bytes_of(token)).value();
}

std::vector<std::string> revocable_names(const Credential& credential,
                                         const std::string& owner = "") {
  oidc::Issuer issuer{};
  issuer.name = "corp";
  issuer.identifier = "https://id";
  issuer.email_domains = {"corp.example"};
  issuer.account_claim = "uid";
  std::vector<std::string> all;
  for (const auto& entry :
       names_of(credential, {[&](const auto&) { return owner; }, {&issuer, 1}}).revocable())
    all.push_back(entry.second);
  return all;
}

TEST(RequesterNames, OfATokenAreItsClaimsUnlessThePolicyNamesItsSubject) {
  EXPECT_THAT(revocable_names(token_with("Dana@Corp.example")),
              ElementsAre("corp:a:B@1", "Dana@Corp.example", "dana@corp.example", "dana", "dlee"));
  EXPECT_THAT(revocable_names(token_with("Pat@partner.test")),
              ElementsAre("corp:a:B@1", "Pat@partner.test", "pat@partner.test", "dlee"));
  EXPECT_THAT(revocable_names(token_with("dana@corp.example"), "dana-2"),
              ElementsAre("dana-2", "corp:a:B@1"));
}

TEST(RequesterNames, AreReadFromATokenThatOnlyEarlierReleasesAccept) {
  EXPECT_EQ(revocable_names(token_with("a@b", std::string("\0{}", 3))),
            revocable_names(token_with("a@b")));
}

TEST(RequesterNames, AreAllFoundByTheSearchKeys) {
  for (const char* address :
       {"Dana@corp.example", "a@B@corp.example", "x:Y@corp.example", "alice", "a@b:c", "@"}) {
    const Credential credential = token_with(address);
    for (const std::string& name : revocable_names(credential))
      EXPECT_THAT(search_keys(credential), ::testing::Contains(search_key(name))) << name;
  }
}

}  // namespace
}  // namespace quorate::requester
