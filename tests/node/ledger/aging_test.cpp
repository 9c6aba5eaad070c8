// Old leaves: finding their statements, erasing their texts, and the archive. What a power cut does
// to it is in tests/sim/world/archive_test.cpp.

#include <fstream>
#include <set>

#include "node/ledger/erasure.h"
#include "node/ledger/journal.h"
#include "node/ledger/maintenance.h"
#include "tests/node/ledger/aged.h"

namespace quorate::ledger {
namespace {

using testing::a_day_ms;
using testing::all_answers;
using testing::certificate_of_day;
using testing::live_days;
using testing::NodeOfOne;
using testing::statement_of_day;
using testing::until_done;
using testing::verify_all;

class AgingTest : public ::testing::Test {
 protected:
  void SetUp() override { start(); }
  void start() {
    aging_.reset();
    ASSERT_TRUE(node_.open());
    aging_.emplace(node_.store(), node_.ledger(), testing::segments_of_16);
  }
  // Both take what is from before `day`, 9 days later.
  Status archive_before(std::uint64_t day) {
    return until_done([&] { return aging_->archive_some((day + 9) * a_day_ms, 9 * a_day_ms); });
  }
  Status age_out_before(std::uint64_t day) {
    return until_done([&] { return aging_->erase_some((day + 9) * a_day_ms, 9 * a_day_ms); });
  }
  Result<Erased> erase_before(std::uint64_t day) {
    return erase(node_.store(), node_.ledger(), day * a_day_ms, 1000 * a_day_ms,
                 [](std::uint64_t, std::uint64_t) {});
  }
  void write(Body body, std::uint64_t time_ms) {
    auto transaction = node_.store().begin();
    node_.append(std::move(body), time_ms);
    ASSERT_TRUE(node_.ledger().seal(node_.key));
    ASSERT_TRUE(transaction->commit());
  }
  std::uint64_t erased() { return node_.store().texts().mark(store::Texts::Mark::erased).value(); }
  ArchiveState state() { return node_.ledger().archive().state(); }
  std::int64_t number(const char* sql) {
    auto query = node_.store().database().query(sql).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }
  void edit(const char* sql) { ASSERT_TRUE(node_.store().database().run(sql)); }
  std::string shown() {
    std::string all;
    const History history = node_.ledger().history(0, 1000, 0).value();
    for (const TextView text : history.texts) all += text_of(text.text);
    return all;
  }
  bool is_shown(const std::string& text) { return shown().find(text) != std::string::npos; }

  std::filesystem::path file(const std::string& name) { return folder_ / "archive" / name; }
  std::string content(const std::string& name) {
    std::ifstream in(file(name), std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void put(const std::string& name, const std::string& bytes) {
    std::ofstream(file(name), std::ios::binary) << bytes;
  }
  bool has(const std::string& name, const std::string& text) {
    return content(name).find(text) != std::string::npos;
  }

  testing::TemporaryFolder folder_;
  NodeOfOne node_{folder_ / "node.db"};
  std::optional<Aging> aging_;
};

TEST_F(AgingTest, EveryAnswerIsTheSameFromTheArchive) {
  node_.put_in_force("{first profile}");
  live_days(node_, 10);
  node_.migrate_here();
  node_.put_in_force("{second profile}");
  live_days(node_, 71);
  const auto before = all_answers(node_).value();
  ASSERT_EQ(before.texts.size(), 3u * 71 + 2);
  for (std::uint64_t day = 0; day < 71; ++day) {
    ASSERT_EQ(before.statements[day], certificate_of_day(day));
  }
  ASSERT_TRUE(archive_before(1000));
  EXPECT_EQ(state().segments, 4u);
  EXPECT_EQ(number("SELECT min(number) FROM leaf"), 64);
  EXPECT_EQ(number("SELECT min(leaf) FROM text"), 64);
  // Seven over the segments, and four over the other leaves.
  EXPECT_EQ(number("SELECT count(*) FROM subtree"), 11);
  EXPECT_TRUE(all_answers(node_).value() == before);
  start();
  EXPECT_TRUE(all_answers(node_).value() == before);
  EXPECT_TRUE(verify_all(node_));
  EXPECT_EQ(state().problem, "");
}

TEST_F(AgingTest, MovesOnlyWholeOldSegmentsAndNeverTheNewestLeaves) {
  live_days(node_, 35);
  ASSERT_TRUE(until_done([&] { return aging_->archive_some(1000 * a_day_ms, 0); }));
  ASSERT_TRUE(archive_before(15));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "archive"));
  ASSERT_TRUE(archive_before(16));
  EXPECT_EQ(state().segments, 1u);
  ASSERT_TRUE(archive_before(1000));
  EXPECT_EQ(state().segments, 1u);
  live_days(node_, 36);
  ASSERT_TRUE(archive_before(1000));
  EXPECT_EQ(state().segments, 2u);
  const std::uint64_t begun = node_.store().database().begun();
  ASSERT_TRUE(archive_before(1000) && until_done([&] { return aging_->index_some(); }));
  EXPECT_EQ(node_.store().database().begun(), begun);
}

TEST_F(AgingTest, SegmentsLargerThanASliceMoveToo) {
  live_days(node_, 3);
  node_.grow(2050);
  const History before = node_.ledger().history(0, 1000, 1500).value();
  aging_.emplace(node_.store(), node_.ledger(), SegmentShape{11, 1});
  ASSERT_TRUE(archive_before(1000));
  EXPECT_EQ(number("SELECT count(*) FROM leaf"), 5);
  start();
  const History after = node_.ledger().history(0, 1000, 1500).value();
  EXPECT_TRUE(after.leaves == before.leaves && after.texts == before.texts);
  EXPECT_EQ(after.consistency, before.consistency);
  EXPECT_TRUE(verify_all(node_));
}

TEST_F(AgingTest, AMissingFileFailsOnlyWhatNeedsItAndIsNamed) {
  live_days(node_, 52);
  ASSERT_TRUE(archive_before(32));
  for (const std::string name : {"1.leaves", "1.texts"}) {
    std::filesystem::rename(file(name), folder_ / "away");
    start();
    for (int segment = 0; segment < 2; ++segment) node_.ledger().archive().check_segments();
    EXPECT_TRUE(state().problem.starts_with("archive/" + name + " is missing")) << state().problem;
    EXPECT_EQ(node_.ledger().history(16, 1, 0).error().code, Code::io);
    EXPECT_TRUE(node_.ledger().history(0, 16, 0));
    EXPECT_TRUE(node_.ledger().history(32, 100, 40));
    EXPECT_TRUE(node_.ledger().receipt(51));
    EXPECT_EQ(statement_of_day(node_, 3).value(), certificate_of_day(3));
    EXPECT_EQ(statement_of_day(node_, 20).has_value(), name == "1.leaves");
    EXPECT_FALSE(verify_all(node_));
    EXPECT_FALSE(erase_before(5));
    EXPECT_FALSE(archive_before(1000));
    std::filesystem::rename(folder_ / "away", file(name));
    for (int segment = 0; segment < 2; ++segment) node_.ledger().archive().check_segments();
    EXPECT_EQ(state().problem, "");
    EXPECT_TRUE(is_shown("person 0."));
  }
}

TEST_F(AgingTest, UpkeepLooksAtOneSegmentASliceAndAtAllInARound) {
  live_days(node_, 52);
  ASSERT_TRUE(archive_before(1000));
  node::Maintenance maintenance(node_.store(), node_.ledger(), testing::segments_of_16);
  ASSERT_TRUE(until_done([&]() -> Result<bool> { return maintenance.work({0, 20'000}, {}); }));
  for (const char* name : {"0.leaves", "1.leaves", "2.leaves"}) std::filesystem::remove(file(name));
  for (std::uint64_t slices = 1; slices <= 3; ++slices) {
    EXPECT_EQ(maintenance.work({0, 30'000}, {}), slices < 3);
    EXPECT_EQ(state().bad_files, slices);
  }
}

TEST_F(AgingTest, PruningKeepsUpWithLargeBatchesThatAlternateWithSingleAsks) {
  store::Store& store = node_.store();
  store::Transaction transaction = store.begin().value();
  for (std::uint8_t high = 0; high < 20; ++high) {
    for (std::uint8_t low = 0; low < 100; ++low)
      ASSERT_TRUE(store.verdicts().spend(1, {high, low}));
  }
  ASSERT_TRUE(transaction.commit());
  const auto rows_pruned_after = [&](const std::vector<std::size_t>& batches) {
    const node::Maintenance::Time time{30 * a_day_ms, 0};
    node::Maintenance maintenance(store, node_.ledger(), testing::segments_of_16);
    EXPECT_TRUE(maintenance.load(time, node::Maintenance::Confirmed::yes));
    for (const std::size_t calls : batches) maintenance.count_calls(calls);
    const std::uint64_t before = store.database().total_changes();
    maintenance.work(time, {});
    return store.database().total_changes() - before;
  };
  EXPECT_GT(rows_pruned_after({1, 63, 1}), 64U) << "each ask spends a nonce";
  const std::uint64_t short_slice = rows_pruned_after(std::vector<std::size_t>(40, 1));
  EXPECT_GT(short_slice, 4U);
  EXPECT_LT(short_slice, 64U) << "single asks wait for short slices only";
}

TEST_F(AgingTest, ErasedTextsLeaveTheFilesAlsoOnceKeepTextsIsOff) {
  live_days(node_, 20);
  ASSERT_TRUE(archive_before(1000) && age_out_before(2));
  // The file was written anew less than a day ago.
  ASSERT_TRUE(until_done([&] { return aging_->erase_some(11 * a_day_ms, 6 * a_day_ms); }));
  ASSERT_TRUE(!is_shown("person 4.") && has("0.texts", "person 4."));
  start();
  node::Maintenance maintenance(node_.store(), node_.ledger(), testing::segments_of_16);
  ASSERT_TRUE(until_done([&]() -> Result<bool> { return maintenance.work({0, 0}, {}); }));
  EXPECT_FALSE(has("0.texts", "person 4."));
  EXPECT_TRUE(is_shown("person 5."));
}

TEST_F(AgingTest, NoChangedByteOfAFileIsShownOrPassesTheCheck) {
  live_days(node_, 20);
  const History whole = node_.ledger().history(0, 16, 0).value();
  ASSERT_TRUE(archive_before(1000));
  for (const std::string name : {"0.leaves", "0.texts"}) {
    const std::string good = content(name);
    for (std::size_t place = 0; place < good.size(); place += 97) {
      std::string bad = good;
      bad[place] = static_cast<char>(bad[place] ^ 0x40);
      put(name, bad);
      EXPECT_FALSE(verify_all(node_)) << name << " " << place;
      const auto piece = node_.ledger().history(0, 16, 0);
      EXPECT_TRUE(!piece || (piece->leaves == whole.leaves && piece->texts == whole.texts));
    }
    put(name, good.substr(0, good.size() - 1));
    EXPECT_FALSE(verify_all(node_));
    put(name, good);
    EXPECT_TRUE(verify_all(node_));
  }
}

TEST_F(AgingTest, AFileOfTextsThatWasForgedWithItsChecksumsIsNotShown) {
  live_days(node_, 20);
  ASSERT_TRUE(archive_before(1000));
  ledger::Archive& files = node_.ledger().archive();
  auto writer = ledger::TextsWriter::create(files.folder(), files.segment(4, 0).value()).value();
  const store::Text forged{{1}, {'e', 'v', 'e'}};
  for (int i = 0; i < 16; ++i) ASSERT_TRUE(writer.add({&forged, 1}));
  ASSERT_TRUE(writer.finish());
  start();
  EXPECT_FALSE(node_.ledger().history(0, 16, 0));
  EXPECT_FALSE(verify_all(node_));
}

TEST_F(AgingTest, AnEditedLeafKeepsItsSegmentOutOfTheArchive) {
  live_days(node_, 20);
  edit("UPDATE leaf SET data = CAST(zeroblob(16) || substr(data, 17) AS BLOB) WHERE number = 3");
  EXPECT_EQ(archive_before(1000).error().code, Code::ledger_rewritten);
  EXPECT_EQ(number("SELECT count(*) FROM leaf"), 20);
  EXPECT_TRUE(std::filesystem::is_empty(folder_ / "archive"));
}

TEST_F(AgingTest, RemovesWhatACrashLeftAndNothingElse) {
  live_days(node_, 20);
  ASSERT_TRUE(archive_before(1000));
  for (const char* name : {"1.leaves", "1.texts", "0.texts.part", "5.leaves", "1.txt"})
    put(name, "x");
  start();
  ASSERT_TRUE(archive_before(1000));
  std::vector<std::string> names = sql::real_files().names_in(folder_ / "archive");
  std::ranges::sort(names);
  EXPECT_EQ(names, (std::vector<std::string>{"0.leaves", "0.texts", "1.txt", "5.leaves"}));
  const auto transaction = node_.store().begin();
  EXPECT_EQ(node_.store().texts().write_back().error().code, Code::usage);
}

TEST_F(AgingTest, BothWaysOfErasingReachOldTablesNewTablesAndTheArchive) {
  node_.put_in_force("{first profile}");
  live_days(node_, 4);
  node_.migrate_here();
  node_.put_in_force("{second profile}");
  live_days(node_, 22);
  node_.put_in_force("{third profile}");
  live_days(node_, 40);
  ASSERT_TRUE(archive_before(1000));
  aging_.reset();
  node_.close();
  testing::TemporaryFolder copy;
  std::filesystem::copy(folder_ / "archive", copy / "archive");
  std::filesystem::copy(folder_ / "node.db", copy / "node.db");
  NodeOfOne stopped(copy / "node.db");
  ASSERT_TRUE(stopped.open());
  start();

  std::uint64_t texts = 0;
  for (const std::uint64_t day : {20u, 35u}) {
    ASSERT_TRUE(age_out_before(day));
    texts += erase(stopped.store(), stopped.ledger(), day * a_day_ms, 1000 * a_day_ms,
                   [](std::uint64_t, std::uint64_t) {})
                 .value()
                 .texts;
    EXPECT_TRUE(all_answers(node_).value() == all_answers(stopped).value());
    EXPECT_FALSE(is_shown("person " + std::to_string(day - 1) + "."));
    EXPECT_TRUE(is_shown("person " + std::to_string(day) + "."));
    EXPECT_EQ(statement_of_day(node_, day - 1).value(), "");
    EXPECT_EQ(is_shown("{second profile}"), day == 20);
    EXPECT_TRUE(is_shown("{third profile}"));
    EXPECT_EQ(number("SELECT count(*) FROM veiled"), 0);
    EXPECT_FALSE(std::filesystem::exists(file("0.texts")));
    EXPECT_FALSE(std::filesystem::exists(copy / "archive" / "0.texts"));
    EXPECT_FALSE(has("1.texts", "person 19."));
    EXPECT_EQ(has("1.texts", "person 20."), day == 20);
    EXPECT_TRUE(verify_all(node_) && verify_all(stopped));
  }
  EXPECT_EQ(texts, 3u * 35 + 2);
}

TEST_F(AgingTest, TextsThatAreErasedWhileTheirSegmentIsWrittenStayErased) {
  live_days(node_, 20);
  while (!std::filesystem::exists(file("0.texts.part")) || !has("0.texts.part", "person 2.")) {
    ASSERT_TRUE(aging_->archive_some(1000 * a_day_ms, 9 * a_day_ms).value());
  }
  ASSERT_TRUE(age_out_before(5));
  ASSERT_TRUE(archive_before(1000));
  EXPECT_FALSE(is_shown("person 2."));
  EXPECT_EQ(statement_of_day(node_, 2).value(), "");
  ASSERT_TRUE(age_out_before(5));
  EXPECT_FALSE(has("0.texts", "person 2."));
  EXPECT_TRUE(has("0.texts", "person 5."));
}

TEST_F(AgingTest, ErasingPassesARecordOfAWrongClockAndWaitsForALivingRequest) {
  node_.decide(5000 * a_day_ms, 5000 * 86'400ULL, {"t", "ahead"});
  node_.decide(a_day_ms, 86'400, {"t", "old"});
  node_.decide(a_day_ms, 18 * 86'400ULL + 1, {"t", "living"});
  ASSERT_TRUE(age_out_before(10));
  EXPECT_EQ(shown(), "tliving");
  ASSERT_TRUE(age_out_before(11));
  EXPECT_EQ(shown(), "");
}

TEST_F(AgingTest, AStopWithAnEarlyDateMakesNoRecordBeforeItOld) {
  node_.decide(40 * a_day_ms, 40 * 86'400ULL, {"t", "young"});
  write(Stop{}, 1);
  ASSERT_TRUE(age_out_before(10));
  EXPECT_EQ(shown(), "tyoung");
}

TEST_F(AgingTest, ARecordThatWasPassedWhileTheHorizonLaggedIsErasedInItsTime) {
  node_.decide(40 * a_day_ms, 40 * 86'400ULL, {"t", "passed"});
  ASSERT_TRUE(age_out_before(10));
  ASSERT_TRUE(age_out_before(40));
  EXPECT_EQ(shown(), "tpassed");
  ASSERT_TRUE(age_out_before(41));
  EXPECT_EQ(shown(), "");
}

TEST_F(AgingTest, ARefusalWaitsForItsRequestAndLeavesTheStatementOfItsApproval) {
  ledger::Verdict refusal{};
  refusal.request_id = {7};
  refusal.epoch = 1;
  refusal.kind = 3;
  refusal.decision = ledger::Decision::refuse;
  refusal.code = quorate::number(Code::rate_limited);
  refusal.reason = {1};
  refusal.not_after = 18 * 86'400ULL + 1;
  write(refusal, a_day_ms);
  {
    auto transaction = node_.store().begin();
    ASSERT_TRUE(node_.store().releases().put_statement(refusal.request_id, {Bytes{1}, {}}));
    ASSERT_TRUE(transaction->commit());
  }
  ASSERT_TRUE(age_out_before(10));
  EXPECT_EQ(erased(), 0u);
  ASSERT_TRUE(age_out_before(11));
  EXPECT_EQ(erased(), 1u);
  EXPECT_EQ(number("SELECT count(*) FROM kept_statement"), 1);
}

TEST_F(AgingTest, AFileOfTextsDoesNotCountAsRemovedWhileItsDiskIsAway) {
  live_days(node_, 20);
  ASSERT_TRUE(archive_before(1000));
  // As after a crash between the rows and the files.
  {
    auto transaction = node_.store().begin();
    ASSERT_TRUE(node_.store().texts().set_mark(store::Texts::Mark::erased, 16));
    ASSERT_TRUE(transaction->commit());
  }
  put("0.texts.part", "x");
  std::filesystem::rename(folder_ / "archive", folder_ / "away");
  std::filesystem::create_directory(folder_ / "archive");
  start();
  EXPECT_FALSE(age_out_before(16));
  std::filesystem::rename(folder_ / "away", folder_ / "archive");
  ASSERT_TRUE(age_out_before(16));
  EXPECT_FALSE(std::filesystem::exists(file("0.texts")));
  EXPECT_FALSE(std::filesystem::exists(file("0.texts.part")));
}

TEST_F(AgingTest, StatementsAreFoundInEveryRunAndByTheWholeId) {
  store::Texts texts = node_.store().texts();
  const auto transaction = node_.store().begin();
  constexpr std::uint64_t run = store::Texts::leaves_of_run;
  const std::vector<std::uint64_t> leaves = {0, run - 1, run, 2 * run + 5};
  // All begin alike.
  const auto id_of = [](std::size_t i) {
    Hash id{0xff};
    id.back() = static_cast<std::uint8_t>(i);
    return id;
  };
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    const store::ErasableText statement{id_of(i), {}, Bytes(i + 1)};
    ASSERT_TRUE(texts.keep(leaves[i], {&statement, 1}));
  }
  ASSERT_TRUE(texts.put_found(texts.statements_in(0, 2 * run).value()));
  ASSERT_TRUE(texts.set_mark(store::Texts::Mark::found, 2 * run));
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    EXPECT_EQ(texts.statement(id_of(i)).value(), Bytes(i + 1));
  }
  EXPECT_FALSE(texts.statement(id_of(9)).value().has_value());
  EXPECT_FALSE(texts.has_idle_found().value());
  ASSERT_EQ(texts.erase(0, run).value(), 2u);
  EXPECT_TRUE(texts.has_idle_found().value());
  ASSERT_TRUE(texts.drop_idle_found(100));
  EXPECT_EQ(number("SELECT count(*) FROM found"), 1);
  EXPECT_EQ(texts.statement(id_of(2)).value(), Bytes(3));
}

TEST_F(AgingTest, AFullRunOfLeavesIsIndexed) {
  live_days(node_, 3);
  node_.grow(store::Texts::leaves_of_run - 3);
  ASSERT_TRUE(until_done([&] { return aging_->index_some(); }));
  EXPECT_EQ(number("SELECT count(*) FROM found"), 3);
  EXPECT_EQ(node_.store().texts().mark(store::Texts::Mark::found).value(), 65'536u);
  EXPECT_EQ(statement_of_day(node_, 1).value(), certificate_of_day(1));
}

TEST_F(AgingTest, ReceiptsOfTheNewestLeavesNeedNoRows) {
  std::vector<Hash> hashes;
  for (const std::uint64_t batch : {1u, 1u, 2u, 3u, 9u, 1u, 24u, 22u, 1u, 5u}) {
    const std::size_t first = hashes.size();
    node_.grow(batch);
    const History added = node_.ledger().history(first, batch, 0).value();
    for (const ByteView leaf : added.leaves) hashes.push_back(leaf_hash(leaf));
    edit("DELETE FROM leaf");
    edit("DELETE FROM subtree");
    for (std::size_t index = first; index < hashes.size(); ++index) {
      const Receipt receipt = node_.ledger().receipt(index).value();
      EXPECT_EQ(receipt.path, ledger::inclusion_path(hashes, index)) << index;
      EXPECT_EQ(receipt.salt,
                decode_leaf(ledger::unpacked(added.leaves)[index - first]).value().salt);
    }
  }
}

TEST(Salts, AreAllDifferentAndDrawnOnceForABatchLikeTheLast) {
  struct Counted final : Entropy {
    void fill(std::span<std::uint8_t> out) override {
      ++draws;
      source.fill(out);
    }
    testing::SeededEntropy source{1};
    int draws = 0;
  } counted;
  Salts salts(counted);
  std::set<Salt> seen;
  for (int batch = 0; batch < 3; ++batch) {
    counted.draws = 0;
    for (int i = 0; i < 72; ++i) {
      Salt salt{};
      salts.fill(salt);
      EXPECT_TRUE(seen.insert(salt).second);
    }
    salts.forget();
    EXPECT_TRUE(batch == 0 || counted.draws == 1);
  }
}

}  // namespace
}  // namespace quorate::ledger
