// What one corrupt node, charlie, can't achieve with invented records.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/client/revocation/ledgers.h"

namespace quorate::revocation::test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class LyingLedger : public ::testing::Test, protected Quorum {
 protected:
  static void load_with_issuer(Node& node, const std::string& persons = R"({"name":"alice"})") {
    const ledger::Hash people = node.salted_hash(bytes_of(
        R"({"issuers":[{"name":"corp","issuer":"i","email_domains":["corp.example"]}],"persons":[)" +
        persons + "]}"));
    node.records.push_back({node.identity.bytes(), today * 1000, ledger::People{people, people}});
  }
  static Said login(const std::string& subject, const std::string& account) {
    const nlohmann::json claims = {{"iss", "i"},
                                   {"sub", subject},
                                   {"email", account + "@corp.example"},
                                   {"email_verified", true}};
    return {"corp:" + subject, unsigned_token(claims.dump())};
  }
  static CertificateQuery issued_with(std::uint8_t key) {
    return {{{RevocationType::key, ssh_key(key).fingerprint()}}, true};
  }
};

TEST_F(LyingLedger, DoesNotCountTwiceByWithholdingTheList) {
  for (Node* node : all()) load_with_issuer(*node);
  charlie.approve(ask_ssh(), login("victim", "alice"));
  for (auto& root : counted) root.second.erase(charlie.identity);
  for (const bool is_fresh : {true, false}) {
    charlie.is_fresh = is_fresh;
    const SearchReport report = search(person("alice"));
    EXPECT_THAT(values(report.found.names), IsEmpty());
    EXPECT_THAT(report.found.in_doubt, SizeIs(1));
  }
}

TEST_F(LyingLedger, OutvotesNoLoginWhileANodeIsDown) {
  for (Node* node : all()) load_with_issuer(*node);
  sign(ask_ssh(today - 60), login("victim", "vera"));
  charlie.approve(ask_ssh(), login("victim", "alice"));
  alpha.is_read = false;
  EXPECT_THAT(values(search(person("alice")).found.names), IsEmpty());
}

TEST_F(LyingLedger, GetsNoKeyRevokedThatACardOnlyClaims) {
  const TestRequest asked = ask_ssh();
  charlie.approve(asked, with_key("alice", ask_ssh(), alices_key));
  alpha.is_read = false;
  const SearchReport report = search(person("alice"));
  EXPECT_THAT(values(report.found.names), IsEmpty());
  EXPECT_THAT(report.remarks.former_keys, ElementsAre(ssh_key(alices_key).fingerprint()));
}

TEST_F(LyingLedger, TakesNoMeaningFromAName) {
  for (Node* node : all()) load_with_issuer(*node);
  sign(ask_ssh(), login("00u1", "dana"));
  load_with_issuer(charlie, R"({"name":"00u1","keys":["00u1","alice@corp.example"]})");
  EXPECT_THAT(values(search(person("00u1")).found.names), Contains("corp:00u1"));
  EXPECT_THAT(values(search(person("alice@corp.example")).found.names), Contains("alice"));
}

TEST_F(LyingLedger, GetsNoCertificateRevokedWhoseStatementAnAccompliceSignsAgain) {
  const TestRequest bobs = ask_tls();
  sign(bobs, with_key("bob", bobs, bobs_key));
  charlie.approve(bobs, with_key("alice", bobs, alices_key));
  for (const CertificateQuery& sought : {person("alice"), issued_with(alices_key)}) {
    const SearchReport report = search(sought);
    EXPECT_THAT(values(report.found.certificates), IsEmpty());
    EXPECT_THAT(report.found.in_doubt, SizeIs(1));
  }
}

TEST_F(LyingLedger, HidesNoValidAccessStatementByLeavingItOut) {
  const auto approve = [&](const char* name, std::uint8_t key, std::uint64_t end_s) {
    const TestRequest asked = ask_ssh();
    ledger::Verdict& verdict = alpha.approve(asked, with_key(name, asked, key));
    verdict.kind = static_cast<std::uint8_t>(Kind::access);
    verdict.not_after = end_s;
    return to_hex(verdict.document = asked.id);
  };
  const std::string valid = approve("alice", alices_key, today + 60);
  approve("alice", alices_key, today - hour);
  approve("bob", bobs_key, today + 60);
  for (const CertificateQuery& sought : {person("alice"), issued_with(alices_key)})
    EXPECT_THAT(values(search(sought).found.certificates), ElementsAre(valid));
}

}  // namespace
}  // namespace quorate::revocation::test
