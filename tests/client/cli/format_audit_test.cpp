#include "client/cli/format_audit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base/hex.h"

namespace quorate::cli {
namespace {

using ::testing::HasSubstr;

audit::Text erasable(const std::string& text) {
  const ByteView bytes = bytes_of(text);
  return {{static_cast<std::uint8_t>(text.size())}, Bytes(bytes.begin(), bytes.end())};
}
ledger::Hash salted_hash(const audit::Text& text) {
  return ledger::salted_hash(text.salt, text.text);
}

class AuditWords : public ::testing::Test {
 protected:
  AuditWords() { texts.add({alice, carol, reason}); }
  ReadRecord pending() const {
    ledger::Verdict verdict{};
    verdict.request_id[0] = 0xab;
    verdict.root_id[0] = 1;
    verdict.kind = 3;
    verdict.decision = ledger::Decision::pending;
    verdict.code = number(Code::approval_missing);
    verdict.document[0] = 2;
    verdict.reason = salted_hash(reason);
    verdict.evidence = {
        {1, {}, salted_hash(alice)}, {2, {}, salted_hash(carol)}, {3, {}, salted_hash(alice)}};
    return {"alpha", 17, {{}, 1'767'225'600'000, verdict}};
  }

  const audit::Text alice = erasable("alice");
  const audit::Text carol = erasable("carol-smith");
  const audit::Text reason = erasable("one more of release-managers");
  audit::Texts texts;
  std::map<ledger::Hash, std::string> roots{{ledger::Hash{1}, "files"}};
};

TEST_F(AuditWords, NameWhoAskedAndWhoApproved) {
  const RecordNames meaning{texts, roots};
  EXPECT_EQ(formatted(pending(), meaning),
            "2026-01-01 00:00:00 UTC  alpha 17  pending  files  file signature, asked by alice, "
            "approved by carol-smith, request ab00000000000000: approval_missing: one more of "
            "release-managers\n");
  const Json json = json_of(pending(), meaning);
  EXPECT_EQ(json["asked_by"], Json::array({"alice"}));
  EXPECT_EQ(json["approved_by"], Json::array({"carol-smith"}));
  EXPECT_EQ(json["name"], "approval_missing");
  EXPECT_EQ(json["root"], "files");
}

TEST_F(AuditWords, SayWhereANameWasErased) {
  const audit::Texts none;
  const std::string words = formatted(pending(), RecordNames{none, roots});
  EXPECT_THAT(words, HasSubstr("asked by erased, approved by erased"));
  EXPECT_THAT(words, HasSubstr("approval_missing: erased"));
}

TEST_F(AuditWords, ShowAFindingWithItsProof) {
  const std::vector<audit::Finding> findings{
      {audit::Kind::split,
       {"alpha"},
       "alpha showed bravo something else",
       {{"alpha", 3}},
       {{"checkpoint", "test/alpha\n3\nAAAA\n"}, {"leaf", std::string(300, 'a')}}}};
  const std::string words = formatted(findings);
  EXPECT_THAT(words, HasSubstr("FOUND split: alpha showed bravo something else\n    id " +
                               audit::id_of(findings[0]) +
                               "\n    checkpoint:\n      test/alpha\n      3\n      AAAA\n"));
  EXPECT_THAT(words, HasSubstr("(--json has all of it)"));
  const Json json = json_of(findings);
  EXPECT_EQ(json[0]["kind"], "split");
  EXPECT_EQ(json[0]["proofs"][1]["text"], std::string(300, 'a'));
  EXPECT_EQ(json[0]["records"][0]["index"], 3);
}

}  // namespace
}  // namespace quorate::cli
