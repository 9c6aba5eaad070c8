// One login for all: nodes take the token as evidence, and the provider's word is a root itself.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/provider.h"
#include "tests/support/policy_text.h"

namespace quorate::testing {
namespace {

using nlohmann::json;

class AttestToken : public DevQuorum {
 protected:
  static void SetUpTestSuite() {
    begin("--custody file");
    provider_ = std::make_unique<Provider>();
    alice_ = provider_->subject("alice");
    set_policy({"alpha", "bravo", "charlie"}, nodes_policy());
    const json access = json::parse(run("quorate root show access --json").out);
    shell().write("keys.json", provider_->key_set());
    shell().write("gateway.toml", "[[root]]\nname = \"eu\"\ntype = \"ed25519\"\nkey = \"" +
                                      access["root_id"].get<std::string>() +
                                      "\"\noperator = \"ops-eu\"\n[[root]]\nname = \"corp\"\n"
                                      "type = \"oidc\"\nissuer = \"" +
                                      provider_->issuer() +
                                      "\"\naudience = \"quorate\"\njwks = \"keys.json\"\n"
                                      "operator = \"corp-it\"\n[require]\n"
                                      "rule = \"2 of (eu, corp)\"\n");
  }
  static void TearDownTestSuite() {
    provider_.reset();
    DevQuorum::TearDownTestSuite();
  }

  static std::string nodes_policy() {
    return "version = 1\n[[issuer]]\nname = \"corp\"\nurl = \"" + provider_->issuer() +
           "\"\nca_file = \"" + provider_->ca_file().string() +
           "\"\naudience = \"quorate\"\nalgorithms = [\"ES256\"]\n" +
           person_at_corp("alice", alice_) + group("staff", {"alice"}) +
           profile("by-token", "access", "access", "staff", "oidc") +
           "[profile.access]\naudiences = [\"https://gateway.dev\"]\nresources = [\"wiki/*\"]\n"
           "actions = [\"read\"]\nsubject = \"{person}\"\n";
  }

  // The statement for alice, and what the nonce of a token for it must be.
  static std::string begin_statement(const std::string& options) {
    const Ended saved =
        run("quorate attest --json --force --policy gateway.toml --aud https://gateway.dev --res "
            "wiki/home --act read --sub alice --save wish.json " +
            options);
    EXPECT_EQ(saved.exit, 0) << shown(saved);
    return json::parse(saved.out).value("nonce", "");
  }
  static Ended go_on(const std::string& token) {
    shell().write("token", token + "\n");
    return run(
        "quorate attest --policy gateway.toml --from wish.json --token token --force -o "
        "wiki.json");
  }

  static std::unique_ptr<Provider> provider_;
  static std::string alice_;  // her `sub`
};
std::unique_ptr<Provider> AttestToken::provider_;
std::string AttestToken::alice_;

TEST_F(AttestToken, ServesTheNodesAndIsARootItself) {
  const std::string nonce =
      begin_statement("--idp " + provider_->issuer() + " --idp-sub " + alice_);
  const Ended attested = go_on(provider_->token({"alice", nonce}));
  ASSERT_EQ(attested.exit, 0) << shown(attested);
  const Ended verified =
      run("quorate verify --policy gateway.toml --not-demanded bundle,revocation wiki.json");
  EXPECT_EQ(verified.exit, 0) << shown(verified);
}

TEST_F(AttestToken, AboutSomebodyWhomTheStatementDoesNotNameCountsForNothing) {
  const Ended attested = go_on(provider_->token({"alice", begin_statement("")}));
  EXPECT_EQ(attested.exit, 1) << shown(attested);
  EXPECT_NE(attested.complaints.find("sub.idp"), std::string::npos) << attested.complaints;
}

TEST_F(AttestToken, ForAnotherStatementIsToldBeforeAnybodyIsAsked) {
  const std::string earlier = begin_statement("");
  begin_statement("");
  const Ended attested = go_on(provider_->token({"alice", earlier}));
  EXPECT_EQ(attested.exit, 2) << shown(attested);
}

}  // namespace
}  // namespace quorate::testing
