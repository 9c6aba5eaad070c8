#include "client/audit/ledger_copy.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "client/audit/erasable_texts.h"
#include "crypto/base/hex.h"
#include "proto/ledger/receipt.h"
#include "tests/client/audit/ledger.h"
#include "tests/support/temporary_folder.h"

namespace quorate::audit {
namespace {

using testing::hash_of;
using testing::Ledger;
using testing::noon_ms;
using testing::pull_all;

constexpr std::uint64_t now_s = 1'800'000'123;

class ReplicaTest : public ::testing::Test {
 protected:
  ReplicaTest() {
    for (std::uint8_t i = 0; i < 6; ++i) alpha.approve(hash_of(i), hash_of(3), noon_ms);
    alpha.texts = {{{7}, {'a', 'l', 'i', 'c', 'e'}}};
  }
  LedgerCopy open() const { return LedgerCopy::open(folder.path(), "alpha").value(); }
  void pull(LedgerCopy replica) const {
    const auto pulled = pull_all(alpha, replica.mark().position);
    ASSERT_TRUE(replica.append(testing::new_leaves(pulled.leaves, pulled.texts)).has_value());
    ASSERT_TRUE(replica.keep(pulled.pull.position(), now_s).has_value());
  }
  static std::vector<Bytes> leaves_of(const LedgerCopy& replica) {
    std::vector<Bytes> out;
    Leaves leaves = replica.leaves().value();
    while (const auto leaf = leaves.next().value()) out.push_back(*leaf);
    return out;
  }
  static std::vector<Text> texts_in(const LedgerCopy& replica) {
    std::vector<Text> out;
    EXPECT_TRUE(replica
                    .read_texts([&](const StoredText& one) {
                      out.push_back({one.salt, Bytes(one.text.begin(), one.text.end())});
                    })
                    .has_value());
    return out;
  }

  testing::TemporaryFolder folder;
  Ledger alpha{"alpha", 1};
};

TEST_F(ReplicaTest, KeepsWhatWasPulledAndGrowsWithIt) {
  EXPECT_FALSE(open().is_pulled());
  pull(open());
  EXPECT_EQ(leaves_of(open()), alpha.leaves);
  EXPECT_EQ(open().mark().pulled_at_s, now_s);
  EXPECT_EQ(texts_in(open()), alpha.texts);
  alpha.approve(hash_of(100), hash_of(3), noon_ms);
  pull(open());
  EXPECT_EQ(leaves_of(open()), alpha.leaves);
  EXPECT_EQ(open().mark().position.note, alpha.note());
}

TEST_F(ReplicaTest, ThatWasMovedIsWholeAndLeavesItsNameFree) {
  pull(open());
  folder.write("bravo.cosigned.alpha", "note");
  const Path aside = folder / "former";
  ASSERT_TRUE(open().move_to(aside).has_value());
  EXPECT_FALSE(open().is_pulled());
  EXPECT_FALSE(std::filesystem::exists(folder / "bravo.cosigned.alpha"));
  // As if it had been killed before its last step.
  std::filesystem::create_hard_link(aside / "alpha.leaves", folder / "alpha.leaves");
  ASSERT_TRUE(open().append({}).has_value());
  const LedgerCopy moved = LedgerCopy::open(aside, "alpha").value();
  EXPECT_EQ(leaves_of(moved), alpha.leaves);
  EXPECT_EQ(texts_in(moved), alpha.texts);
}

TEST_F(ReplicaTest, CutsOffWhatAPullLeftThatBrokeOff) {
  pull(open());
  const std::vector<Bytes> before = alpha.leaves;
  alpha.approve(hash_of(100), hash_of(3), noon_ms);
  LedgerCopy broken = open();
  ASSERT_TRUE(
      broken.append(testing::new_leaves({Bytes(100, 'x'), alpha.leaves.back()}, alpha.texts))
          .has_value());
  EXPECT_EQ(leaves_of(open()), before);  // without keep() it never happened
  EXPECT_EQ(texts_in(open()).size(), 1u);
  pull(open());
  EXPECT_EQ(leaves_of(open()), alpha.leaves);
  EXPECT_EQ(texts_in(open()).size(), 2u);
}

// Behind the checkpoint of three leaves, a pull takes one leaf and one text at a time.
class CutPullTest : public ReplicaTest {
 protected:
  CutPullTest() {
    for (std::uint8_t i = 0; i < 7; ++i) texts.push_back({{i}, Bytes(5, i)});
  }
  void begin() {
    std::filesystem::remove_all(folder / "copies");
    Ledger shorter("alpha", 1);
    shorter.leaves.assign(alpha.leaves.begin(), alpha.leaves.begin() + 3);
    LedgerCopy replica = copy();
    ASSERT_TRUE(replica.append(testing::new_leaves(shorter.leaves, {texts[0], texts[1], texts[2]}))
                    .has_value());
    ASSERT_TRUE(replica.keep(pull_all(shorter, {}).pull.position(), now_s).has_value());
  }
  LedgerCopy copy() const { return LedgerCopy::open(folder / "copies", "alpha").value(); }
  // Stops after so many writes. Returns the first leaf that it asked for.
  std::uint64_t pull_for(std::size_t writes) const {
    LedgerCopy replica = copy();
    std::optional<Frontier> unproven = replica.resume();
    Pull pull(alpha.node(), replica.mark().position, std::move(unproven));
    const std::uint64_t first = pull.reached();
    while (const auto call = pull.next()) {
      Page page = alpha.page({call->from, 1, call->consistent_with});
      page.texts = ledger::PackedTexts::of(
          std::vector(page.leaves.size(), texts[call->from % texts.size()]));
      if (writes-- == 0) return first;
      replica.append(pull.take(*call, page).value()).value();
      if (writes-- == 0) return first;
      replica.note_progress().value();
    }
    if (writes > 0) replica.keep(pull.position(), now_s).value();
    return first;
  }
  void expect_whole() const {
    EXPECT_EQ(leaves_of(copy()), alpha.leaves);
    EXPECT_EQ(texts_in(copy()), texts);
    EXPECT_FALSE(std::filesystem::exists(folder / "copies/alpha.progress"));
  }
  void change_byte(const std::string& file, std::streamoff from_end) const {
    std::fstream stream(folder / "copies" / file, std::ios::in | std::ios::out);
    stream.seekp(-from_end, std::ios::end).put('?');
  }

  std::vector<Text> texts;
};

TEST_F(CutPullTest, GoesOnAfterEachWriteAndShowsNothingUnproven) {
  for (std::size_t writes = 0; writes <= 8; ++writes) {
    begin();
    pull_for(writes);
    std::ofstream(folder / "copies/alpha.leaves", std::ios::app) << "half a write";
    EXPECT_EQ(leaves_of(copy()).size(), 3u);
    EXPECT_EQ(texts_in(copy()).size(), 3u);
    EXPECT_EQ(pull_for(SIZE_MAX), 3 + writes / 2);
    expect_whole();
  }
}

TEST_F(CutPullTest, BeginsAgainWhereTheFilesHaveChangedSince) {
  for (const char* file : {"alpha.leaves", "alpha.texts", "alpha.progress"}) {
    begin();
    pull_for(4);
    change_byte(file, 2);
    pull_for(SIZE_MAX);
    expect_whole();
  }
}

TEST_F(ReplicaTest, NoticesLeavesThatAreGone) {
  pull(open());
  std::filesystem::resize_file(folder / "alpha.leaves", 300);
  Leaves leaves = open().leaves().value();
  while (true) {
    const auto leaf = leaves.next();
    if (!leaf) break;
    ASSERT_TRUE(leaf->has_value()) << "it ends as if that were all";
  }
  LedgerCopy replica = open();
  EXPECT_EQ(replica.append({}).error().code, Code::io);
}

TEST_F(ReplicaTest, LetsTheTextsBeErased) {
  pull(open());
  std::filesystem::remove(folder / "alpha.texts");
  EXPECT_TRUE(texts_in(open()).empty());
  EXPECT_EQ(leaves_of(open()), alpha.leaves);
  alpha.approve(hash_of(100), hash_of(3), noon_ms);
  pull(open());
  EXPECT_EQ(texts_in(open()), alpha.texts);
}

TEST_F(ReplicaTest, RefusesAMarkThatIsDamaged) {
  pull(open());
  const std::string good = format(open().mark());
  EXPECT_EQ(parse_mark(good).value(), open().mark());
  for (const std::string& bad :
       {std::string(), good.substr(0, 40), "x" + good, good.substr(0, good.find("\n\n") + 2)}) {
    EXPECT_EQ(parse_mark(bad).error().code, Code::malformed) << bad;
  }
  std::ofstream(folder / "alpha.checkpoint") << "quorate audit 2\n";
  EXPECT_EQ(LedgerCopy::open(folder.path(), "alpha").error().code, Code::configuration);
}

TEST_F(ReplicaTest, KeepsEachContradictionOnce) {
  const Finding first{Kind::shrunk, {"alpha"}, "it shrank", {}, {{"checkpoint now", "a\nb\n"}}};
  const Finding second{Kind::split, {"alpha"}, "it split", {}, {{"checkpoint now", "c\n"}}};
  const LedgerCopy replica = open();
  for (const Finding& finding : {first, second, first}) {
    ASSERT_TRUE(replica.keep_contradiction(finding).has_value());
  }
  EXPECT_THAT(replica.contradictions().value(), ::testing::ElementsAre(first, second));
}

TEST_F(ReplicaTest, DoesNotFillTheDiskWithContradictions) {
  const LedgerCopy replica = open();
  for (std::size_t i = 0; i < contradictions_limit + 3; ++i) {
    const Finding finding{
        Kind::shrunk, {"alpha"}, "it shrank", {}, {{"checkpoint now", std::to_string(i)}}};
    ASSERT_TRUE(replica.keep_contradiction(finding).has_value());
  }
  EXPECT_EQ(replica.contradictions()->size(), contradictions_limit);
}

TEST_F(ReplicaTest, ProvesTheRecordsOfAFinding) {
  alpha.leaves.resize(2050, alpha.leaves.back());  // in the third block of the tree
  pull(open());
  std::vector<Finding> findings{
      {Kind::two_documents, {}, "", {{"alpha", 4}, {"bravo", 1}, {"alpha", 2049}}, {}}};
  const LedgerCopy replica = open();
  Receipts receipts(replica);
  receipts.want(findings[0]);
  ASSERT_TRUE(receipts.read().has_value());
  receipts.add_to(findings[0]);
  ASSERT_EQ(findings[0].proofs.size(), 4u);
  EXPECT_EQ(findings[0].proofs[0].name, "record alpha 4");
  for (const std::size_t at : {0U, 2U}) {
    const Bytes record = from_hex(findings[0].proofs[at].text).value();
    const auto receipt =
        ledger::decode_receipt(from_hex(findings[0].proofs[at + 1].text).value()).value();
    EXPECT_TRUE(
        ledger::check(receipt, record, alpha.node().origin, alpha.node().identity).has_value());
  }
}

TEST_F(ReplicaTest, TextsAreReadFromDiskWhenTheyAreLookedUp) {
  const Text evidence{{8}, Bytes(200'000, 'e')};
  const Text bob{{9}, {'b', 'o', 'b'}};
  alpha.texts.insert(alpha.texts.end(), {evidence, bob, bob});
  for (int i = 0; i < 300; ++i)
    alpha.texts.push_back({{10}, Bytes(static_cast<std::size_t>(500 + i), 't')});
  pull(open());
  Texts texts = Texts::open(open(), {folder.path().string(), 1000}).value();
  std::vector<Text> forth_and_back = alpha.texts;
  forth_and_back.insert(forth_and_back.end(), alpha.texts.rbegin(), alpha.texts.rend());
  for (const Text& text : forth_and_back) {
    const Bytes* const found = texts.find(ledger::salted_hash(text.salt, text.text));
    ASSERT_NE(found, nullptr);
    EXPECT_EQ(*found, text.text);
    ASSERT_TRUE(texts.release().has_value());
  }
  EXPECT_EQ(texts.find(hash_of(1)), nullptr);
  EXPECT_TRUE(texts.release().has_value());

  std::filesystem::resize_file(open().texts_file(), 100);
  EXPECT_EQ(texts.find(ledger::salted_hash(evidence.salt, evidence.text)), nullptr)
      << "it was not kept";
  EXPECT_FALSE(texts.release().has_value()) << "unreadable is not erased";
}

TEST_F(ReplicaTest, TextsThatAreReadInOrderAreFoundInAnyOtherToo) {
  for (int i = 0; i < 900; ++i)
    alpha.texts.push_back({{10}, Bytes(static_cast<std::size_t>(500 + i), 't')});
  pull(open());
  const LedgerCopy replica = open();
  Texts texts = Texts::open_in_order(replica, 0).value();
  for (const std::size_t place : {0U, 1U, 300U, 2U, 900U, 0U}) {
    const Text& text = alpha.texts[place];
    EXPECT_NE(texts.find(ledger::salted_hash(text.salt, text.text)), nullptr) << place;
    ASSERT_TRUE(texts.release().has_value());
  }
}

TEST_F(ReplicaTest, TextsAreAllErasedWithoutTheirFile) {
  pull(open());
  std::filesystem::remove(open().texts_file());
  Texts texts = Texts::open(open(), {}).value();
  EXPECT_EQ(name_behind(texts, ledger::salted_hash(alpha.texts[0].salt, alpha.texts[0].text)),
            "erased");
  EXPECT_TRUE(texts.release().has_value());
}

TEST(Texts, AreFoundByTheirVeilAndErasedWhereGone) {
  Texts texts;
  const Text alice{{7}, {'a', 'l', 'i', 'c', 'e', 0x1b}};
  texts.add({alice});
  EXPECT_EQ(name_behind(texts, ledger::salted_hash(alice.salt, alice.text)), "alice?");
  EXPECT_EQ(name_behind(texts, hash_of(1)), "erased");
}

}  // namespace
}  // namespace quorate::audit
