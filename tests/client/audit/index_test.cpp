#include "client/index/index.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "tests/client/audit/ledger.h"
#include "tests/support/temporary_folder.h"

namespace quorate::audit {
namespace {

namespace fs = std::filesystem;
using revocation::Field;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class IndexTest : public ::testing::Test {
 protected:
  static constexpr std::size_t few_rows = 100;

  // As an older program pulls: it leaves the index alone.
  void pull(const std::vector<std::string>& askers) {
    alpha.texts.clear();
    for (const std::string& name : askers) {
      const auto number = static_cast<std::uint8_t>(alpha.leaves.size());
      const Text person{{number, 1}, Bytes(name.begin(), name.end())};
      const Text evidence{{number, 2}, Bytes(evidence_size, number)};
      ledger::Verdict verdict = testing::an_approval(testing::hash_of(number), testing::hash_of(3));
      verdict.evidence = {{1, ledger::salted_hash(evidence.salt, evidence.text),
                           ledger::salted_hash(person.salt, person.text)}};
      alpha.add(verdict, testing::noon_ms);
      alpha.texts.insert(alpha.texts.end(), {evidence, person});
    }
    const auto pulled = testing::pull_all(alpha, copy().mark().position);
    ASSERT_TRUE(replica->append(testing::new_leaves(pulled.leaves, alpha.texts)).has_value());
    ASSERT_TRUE(replica->keep(pulled.pull.position(), 1).has_value());
  }
  const LedgerCopy& copy() {
    return replica.emplace(LedgerCopy::open(folder.path(), "alpha").value());
  }
  Result<index::Numbers> search(const std::string& name) {
    QUORATE_TRY(const index::Index index, index::Index::open(copy(), {}, few_rows));
    QUORATE_TRY(const index::Numbers numbers, index.find({{{Field::person, name}}}));
    QUORATE_CHECK(index.read(numbers, [&](std::uint64_t, const auto& record, const Texts& texts) {
      EXPECT_EQ(name_behind(texts, std::get<ledger::Verdict>(record.body).evidence[0].person),
                name);
    }));
    return numbers;
  }
  index::Numbers records_of(const std::string& name) { return search(name).value(); }
  std::ptrdiff_t count_files() {
    return std::distance(fs::directory_iterator(copy().index_folder()), {});
  }
  static void flip(const Path& path, std::streamoff place) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const int byte = file.seekg(place).get();
    file.seekp(place).put(static_cast<char>(byte ^ 0x10));
  }

  testing::TemporaryFolder folder;
  testing::Ledger alpha{"alpha", 1};
  std::optional<LedgerCopy> replica;
  std::size_t evidence_size = 5000;  // so that later pulls leave the index's key as it is
};

TEST_F(IndexTest, CatchesUpWithEveryPullInFewFiles) {
  index::Numbers hers;
  for (std::uint32_t pulls = 0; pulls < 40; ++pulls) {
    pull({"bob", "alice"});
    hers.push_back(2 * pulls + 2);
    if (pulls % 5 == 3) continue;
    ASSERT_EQ(records_of("alice"), hers);
  }
  EXPECT_THAT(count_files(), ::testing::AllOf(::testing::Gt(3), ::testing::Lt(20)));
  EXPECT_TRUE(testing::check_index(copy()).has_value());
  index::Index::remove(copy());
  EXPECT_EQ(records_of("alice"), hers);
}

TEST_F(IndexTest, OfAnotherLedgerIsNotUsed) {
  pull({"bob", "alice"});
  EXPECT_THAT(records_of("alice"), ElementsAre(2));
  // The same texts, with other leaves.
  for (const char* file : {"alpha.leaves", "alpha.texts", "alpha.checkpoint"})
    fs::remove(folder / file);
  alpha = testing::Ledger("alpha", 2);
  pull({"bob", "alice", "alice"});
  EXPECT_THAT(records_of("alice"), ElementsAre(2, 3));
}

TEST_F(IndexTest, OfALaterStateOfTheCopyIsNotUsed) {
  pull({"alice"});
  fs::copy_file(folder / "alpha.checkpoint", folder / "earlier");
  pull({"alice"});
  EXPECT_THAT(records_of("alice"), ElementsAre(1, 2));
  fs::rename(folder / "earlier", folder / "alpha.checkpoint");
  EXPECT_THAT(records_of("alice"), ElementsAre(1));
}

TEST_F(IndexTest, ForgetsTheNamesThatTheCopyForgetsAndLearnsThoseThatArePutBack) {
  pull({"alice", "bob"});
  EXPECT_THAT(records_of("bob"), ElementsAre(2));
  fs::copy_file(folder / "alpha.texts", folder / "kept");
  fs::resize_file(folder / "alpha.texts", fs::file_size(folder / "kept") - 23);
  EXPECT_THAT(records_of("erased"), ElementsAre(2));
  fs::remove(folder / "alpha.texts");
  EXPECT_THAT(records_of("alice"), IsEmpty());
  EXPECT_THAT(records_of("erased"), ElementsAre(1, 2));
  fs::rename(folder / "kept", folder / "alpha.texts");
  EXPECT_THAT(records_of("bob"), ElementsAre(2));
}

TEST_F(IndexTest, ThatIsDamagedAnywhereNeverGivesLess) {
  evidence_size = 10;
  pull({"alice", "bob", "alice"});
  ASSERT_THAT(records_of("alice"), ElementsAre(1, 3));
  const Path file = copy().index_folder() / "0";
  fs::copy_file(file, folder / "whole");
  const auto size = static_cast<std::streamoff>(fs::file_size(file));
  for (std::streamoff place = sizeof(index::IndexHead) - 20; place < size; ++place) {
    fs::copy_file(folder / "whole", file, fs::copy_options::overwrite_existing);
    flip(file, place);
    const bool is_in_head = place < static_cast<std::streamoff>(sizeof(index::IndexHead)) + 8;
    EXPECT_EQ(testing::check_index(copy()).has_value(), is_in_head) << place;
    EXPECT_THAT(search("alice").value_or(index::Numbers{1, 3}), ElementsAre(1, 3)) << place;
  }
}

TEST_F(IndexTest, GivesUpOnALedgerThatWouldTakeQuadraticTime) {
  ledger::Verdict verdict = testing::an_approval(testing::hash_of(1), testing::hash_of(3));
  verdict.kind = static_cast<std::uint8_t>(statement::Kind::x509);
  verdict.decision = ledger::Decision::pending;
  verdict.code = static_cast<std::uint16_t>(Code::approval_missing);
  verdict.reason = testing::hash_of(9);
  for (int i = 0; i < 3000; ++i) alpha.add(verdict, testing::noon_ms);
  pull({});
  const index::Index index = index::Index::open(copy()).value();
  const index::Numbers all = index.find({{{Field::time}}}).value();
  EXPECT_EQ(index.read(all, [](const auto&...) {}).error().code, Code::too_large);
}

// Every record has a time, and every search looks for the background.
TEST_F(IndexTest, ARareTermIsNotInTheBucketOfAFrequentOneWithTheSameValue) {
  const ledger::Verdict verdict = testing::an_approval(testing::hash_of(1), testing::hash_of(3));
  for (int i = 0; i < 3000; ++i) alpha.add(verdict, testing::noon_ms);
  pull({});
  const index::Index index = index::Index::open(copy()).value();
  for (int i = 0; i < 3000; ++i) ASSERT_TRUE(index.find({{{Field::background}}}).has_value()) << i;
}

TEST_F(IndexTest, NoticesARecordThatHasChangedAndIsNotMadeOfSuchACopy) {
  pull({"alice"});
  ASSERT_THAT(records_of("alice"), ElementsAre(1));
  const Path leaves = copy().leaves_file();
  flip(leaves, static_cast<std::streamoff>(fs::file_size(leaves)) - 100);
  EXPECT_FALSE(search("alice").has_value());
  EXPECT_FALSE(testing::check_index(copy()).has_value());
  index::Index::remove(copy());
  EXPECT_EQ(index::Index::open(copy()).error().code, Code::malformed);
  EXPECT_FALSE(fs::exists(copy().index_folder()));
}

}  // namespace
}  // namespace quorate::audit
