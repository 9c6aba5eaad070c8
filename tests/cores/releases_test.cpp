// Releases at the nodes: what takes a clock, or a client that keeps no rule.

#include "node/ledger/erasure.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/release.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/cores/gather.h"
#include "tests/support/saved_as.h"

namespace quorate::testing {

namespace {

class Releasing : public ::testing::Test {
 protected:
  using Kind = statement::Kind;

  Status allow(const std::string& purpose, const std::string& rules) {
    const std::string policy =
        world_.policy() +
        "[[group]]\nname = 'ci'\nmembers = ['requester']\n[[profile]]\nname = 'out'\nroot = 'out'\n"
        "requester = { groups = ['ci'] }\nstatement = '" +
        purpose + "'\n[profile." + purpose + "]\n" + rules;
    for (const auto& host : world_.hosts) QUORATE_CHECK(host->reload(policy, world_.now()));
    if (!root_) root_ = world_.create_root("out", purpose);
    return Done{};
  }
  statement::Statement params(Kind kind, statement::Body body) {
    statement::Statement asked = world_.file_statement(*root_);
    asked.kind = kind;
    asked.body = std::move(body);
    asked.not_before = world_.now_s();
    asked.not_after = asked.not_before + 86'400;
    return asked;
  }
  statement::Statement text(Kind kind, const std::string& all) {
    return params(kind, statement::ReleaseText{Bytes(all.begin(), all.end())});
  }
  statement::Statement list(char hash, const std::string& name = "app") {
    return text(Kind::sums, std::string(64, hash) + "  " + name + "\n");
  }
  node::SignCall sign_call(const statement::Statement& asked, Bytes first = {}) {
    return {world_.request_for(asked, world_.requester), root_->root_id(), 1,
            frost::encoded(world_.commitments(*root_, {0, 1})), std::move(first)};
  }
  // `signed`, or the reason up to its colon.
  static std::string word_of(const node::Answer& answer) {
    const auto* refused = std::get_if<node::Refused>(&answer);
    if (refused == nullptr) return "signed";
    const Error& error = refused->refusal.error;
    return error.code == Code::field_not_allowed ? error.message.substr(0, error.message.find(':'))
                                                 : std::string(name(error.code));
  }
  std::string call(const statement::Statement& asked, Bytes first = {}) {
    return word_of(world_.call(0, sign_call(asked, std::move(first))));
  }
  void restart_with(const std::string& toml) {
    world_.hosts[0]->crash();
    world_.hosts[0]->set_toml(toml);
    world_.start(0);
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> root_;
};

TEST_F(Releasing, TheHourCountsFromTheFirstApprovalAndTheLastContentStays) {
  ASSERT_TRUE(allow("sums", "files = ['*']\nfinal_after = '1h'"));
  const auto first = list('a');
  EXPECT_EQ(call(first), "signed");
  world_.clock_ms += 3'599'000;
  EXPECT_EQ(call(list('b')), "signed");
  EXPECT_EQ(call(first), "signed");
  world_.clock_ms += 1000;
  EXPECT_EQ(call(first), "final_after");
  EXPECT_EQ(call(list('c')), "final_after");
  EXPECT_EQ(call(list('b')), "signed");
  EXPECT_EQ(call(list('c', "next")), "signed");
  EXPECT_EQ(call(list('c', "in/app")), "files");
}

TEST_F(Releasing, NoOtherSpellingGetsRoundPatternsOrAFinalName) {
  ASSERT_TRUE(allow("sums", "files = ['app*']\nfinal_after = '1h'"));
  const std::string longer(128, 'a');
  const std::string other(64, 'b');
  EXPECT_EQ(call(list('a')), "signed");
  EXPECT_EQ(call(list('a', "app-short")), "signed");
  EXPECT_EQ(call(text(Kind::sums, longer + "  app\n" + longer + "  app-long\n")), "signed");
  world_.clock_ms += 3'600'000;
  EXPECT_EQ(call(text(Kind::sums, std::string(64, 'A') + " *./app\r\n")), "signed");
  EXPECT_EQ(call(text(Kind::sums, "SHA512 (app) = " + longer)), "signed");
  for (const std::string& line :
       {other + "  ./app", other + " *app", "SHA256 (app) = " + other, other + other + "  app",
        longer + "  app-short", other + "  app-long"})
    EXPECT_EQ(call(text(Kind::sums, line + "\n")), "final_after") << line;
  EXPECT_EQ(call(list('a', "app x")), "files");
  EXPECT_EQ(call(text(Kind::sums, "SHA256 (app) = x/y) = " + other)), "files");
}

TEST_F(Releasing, OneStarStandsForNoBlankNoShellCharacterAndNoOption) {
  ASSERT_TRUE(allow("sums", "files = ['*.tgz', '**.zip']"));
  EXPECT_EQ(call(list('a', "bücher-1.tgz")), "signed");
  for (const std::string name : {"a\u00a0z", "a\u3000z", "$(id)", "a;z", "-o"}) {
    EXPECT_EQ(call(list('a', name + ".tgz")), "files") << name;
    EXPECT_EQ(call(list('a', name + ".zip")), "signed") << name;
  }
}

TEST_F(Releasing, WhatWasReplacedIsNotSignedByItsOtherHash) {
  ASSERT_TRUE(allow("sums", "files = ['*']\nfinal_after = '1h'"));
  const std::string longer = std::string(128, 'a') + "  app\n";
  EXPECT_EQ(call(list('a')), "signed");
  EXPECT_EQ(call(text(Kind::sums, longer)), "signed");
  EXPECT_EQ(call(list('b')), "signed");
  world_.clock_ms += 3'600'000;
  EXPECT_EQ(call(text(Kind::sums, longer)), "final_after");
  EXPECT_EQ(call(list('b')), "signed");
}

TEST_F(Releasing, AFileIsReplacedByOneFunctionAfterTheOther) {
  ASSERT_TRUE(allow("sums", "files = ['*']\nfinal_after = '1h'"));
  for (const char hash : {'a', 'b'}) {
    EXPECT_EQ(call(list(hash)), "signed");
    EXPECT_EQ(call(text(Kind::sums, std::string(128, hash) + "  app\n")), "signed");
  }
  world_.clock_ms += 3'600'000;
  EXPECT_EQ(call(list('b')), "signed");
  EXPECT_EQ(call(text(Kind::sums, std::string(128, 'b') + "  app\n")), "signed");
}

TEST_F(Releasing, ApproversSeeALookalikeLetterOfAUserIdAsEscapes) {
  ASSERT_TRUE(allow("sums", "files = ['*']"));
  const openpgp::SelfSignature self{.time = world_.now_s(), .user_id = "m\u0430x"};
  std::string shown;
  for (const auto& [field, words] : statement::describe(params(Kind::openpgp_certificate, self)))
    shown += words;
  EXPECT_NE(shown.find("m\\xd0\\xb0x"), std::string::npos) << shown;
}

TEST_F(Releasing, AProfileForPackagesSignsNoIndex) {
  ASSERT_TRUE(allow("rpm", "packages = ['**']"));
  EXPECT_EQ(call(text(Kind::repomd, "<repomd></repomd>")), "requester_not_allowed");
}

TEST_F(Releasing, TwoContentsInOneBatchDoNotBothPass) {
  ASSERT_TRUE(allow("sums", "files = ['*']\nfinal_after = '0s'"));
  const std::vector<node::ClientCall> both = {{world_.desk.public_key(), sign_call(list('a'))},
                                              {world_.desk.public_key(), sign_call(list('b'))}};
  const auto answers = world_.hosts[0]->core().handle(both, world_.now());
  EXPECT_EQ(word_of(*answers[0]), "signed");
  EXPECT_EQ(word_of(*answers[1]), "final_after");
}

TEST_F(Releasing, AReleaseIsJudgedByOriginAndTimes) {
  ASSERT_TRUE(allow("apt", "suites = ['stable']\norigins = ['Us']\nmax_validity = '7d'"));
  const auto release = [&](const std::string& more) {
    return call(
        text(Kind::apt, more + "Suite: stable\nDate: Thu, 14 Jan 2027 08:00:00 UTC\nSHA256:\n " +
                            std::string(64, 'a') + " 1 Packages\n"));
  };
  const std::string week = "Valid-Until: Thu, 21 Jan 2027 08:00:00 UTC\n";
  EXPECT_EQ(release(week + "Origin: Us\n"), "signed");
  EXPECT_EQ(release(week), "origins");
  EXPECT_EQ(release(week + "Origin: Us\nCODENAME: sid\n"), "suites");
  EXPECT_EQ(release("Origin: Us\n"), "max_validity");
  EXPECT_EQ(release("Origin: Us\nValid-Until: Thu, 21 Jan 2027 08:00:01 UTC\n"), "max_validity");
  world_.clock_ms += 1000;
  EXPECT_EQ(release(week + "Origin: Us\n"), "max_age");
  EXPECT_EQ(call(list('a')), "unknown_kind");
  EXPECT_EQ(call(params(Kind::minisign, minisign::File{{}, 1, "a digest"})), "unknown_kind");
}

TEST_F(Releasing, RulesThatWouldMeanSomethingElseDoNotLoad) {
  EXPECT_FALSE(allow("apt", "suites = ['stable*']"));
  EXPECT_FALSE(allow("apt", "suites = ['stable']\nfinal_after = '1h'"));
  EXPECT_FALSE(allow("git", "tags = ['refs/tags/v*']"));
  EXPECT_FALSE(allow("git", "tags = ['v*']\nfinal_after = 1"));
  EXPECT_FALSE(allow("nix", "paths = ['/nix/store/*']"));
  EXPECT_FALSE(allow("sums", ""));
}

TEST_F(Releasing, TheSecondSignatureNeedsTheFirstAndCostsNothingMore) {
  ASSERT_TRUE(allow(
      "minisign", "comments = ['*']\nmax_size = '1KiB'\n[profile.limits]\nper_requester = '1/1d'"));
  EXPECT_EQ(call(params(Kind::minisign, minisign::File{{1}, 1025, "one"})), "max_size");
  const auto asked = params(Kind::minisign, minisign::File{{1}, 1024, "one"});
  Bytes first;
  append(first, std::get<signing::Finished>(gather(world_, *root_, asked)).signature);
  EXPECT_EQ(call(asked, Bytes(64, 1)), "signature_invalid");
  EXPECT_EQ(call(asked, Bytes(63, 1)), "malformed");
  EXPECT_EQ(call(asked, first), "signed");
  EXPECT_EQ(call(params(Kind::minisign, minisign::File{{1}, 1024, "another"}), first),
            "rate_limited");
}

TEST_F(Releasing, ACertificateTakesAsManyAdministratorsAsACeremony) {
  ASSERT_TRUE(allow("sums", "files = ['*']"));
  const auto person = [](const std::string& called, const Person& who, const std::string& role) {
    return "\n[[person]]\nname = '" + called + "'\nkeys = ['" + who.line(called) +
           "']\nroles = ['" + role + "']\n";
  };
  restart_with(each(world_.hosts[0]->toml(), "needed = 1", "needed = 2") +
               person("carol", world_.carol, "administrator") +
               person("dave", world_.dave, "operator"));
  openpgp::SelfSignature self{.time = world_.now_s(), .user_id = "Us"};
  const auto certify = [&](const Person& requester, const Person& approver) {
    auto both = statement::decode_request(
                    world_.request_for(params(Kind::openpgp_certificate, self), requester))
                    .value();
    Bytes data;
    append(data, encode(statement::Approval{statement::request_id(both.statement),
                                            root_->root_id(),
                                            world_.now_s(),
                                            world_.now_s() + 60,
                                            {}}));
    append(data, approver.sshsig("quorate-approval", data));
    EXPECT_TRUE(statement::add_evidence(both, {statement::approval_evidence, data}));
    return word_of(world_.sign_with(0, *root_, encode(both)));
  };
  EXPECT_EQ(certify(world_.dave, world_.carol), "requester_not_allowed");
  EXPECT_EQ(certify(world_.carol, world_.dave), "approval_missing");
  EXPECT_EQ(certify(world_.carol, world_.carol), "approval_missing");
  EXPECT_EQ(certify(world_.carol, world_.administrator), "signed");
  ++self.created;
  EXPECT_EQ(certify(world_.carol, world_.administrator), "created");
}

TEST_F(Releasing, TheTextIsForAuditorsUntilItIsErasedAndTheNameStays) {
  ASSERT_TRUE(allow("sums", "files = ['*']\nfinal_after = '1h'"));
  const auto asked = list('a');
  ASSERT_EQ(call(asked), "signed");
  node::TrustDocumentQuery wanted{"statement", {}, 0, 0};
  append(wanted.root, statement::request_id(encode(asked)));
  Host& host = *world_.hosts[0];
  EXPECT_EQ(std::get<node::TrustDocument>(world_.call(0, wanted)).envelope.value().payload,
            encode(asked));
  EXPECT_EQ(word_of(*host.handle(host.identity(), wanted, world_.now())), "requester_not_allowed");
  world_.clock_ms += 86'400'000;
  ASSERT_TRUE(ledger::erase(host.store(), host.core().ledger(), world_.clock_ms, world_.clock_ms,
                            [](auto, auto) {}));
  EXPECT_FALSE(std::get<node::TrustDocument>(world_.call(0, wanted)).envelope);
  EXPECT_EQ(call(list('b')), "final_after");
}

TEST_F(Releasing, ToAnOlderAuditorTheVerdictIsOfAFile) {
  ASSERT_TRUE(allow("sums", "files = ['*']"));
  const Bytes written =
      ledger::decode_signed_verdict(
          std::get<node::PartialAnswer>(world_.call(0, sign_call(list('a')))).verdict)
          .value()
          .record;
  EXPECT_EQ(written.at(2 + 32 + 8 + 32 + 32 + 8), 3);
  const auto verdict = std::get<ledger::Verdict>(ledger::decode_record(written).value().body);
  EXPECT_EQ(verdict.kind, 13);
  EXPECT_EQ(verdict.revocation, 0U);
}

}  // namespace

}  // namespace quorate::testing
