// The parts of an audit that run on several threads.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "client/operations/audit/background_indexer.h"
#include "client/operations/audit/verify_ledgers.h"
#include "tests/client/audit/ledger.h"
#include "tests/support/temporary_folder.h"

namespace quorate::operations {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using testing::hash_of;
using ::testing::IsEmpty;
using testing::Ledger;
using testing::noon_ms;

class IndexingWhilePulling : public ::testing::Test {
 protected:
  // Appends one page of records, which nothing proves yet.
  void append(const std::vector<std::string>& requesters) {
    alpha.texts.clear();
    for (const std::string& name : requesters) {
      const auto number = static_cast<std::uint8_t>(alpha.leaves.size());
      const audit::Text person{{number, 1}, Bytes(name.begin(), name.end())};
      // So large that later pages leave the index's key as it is.
      const audit::Text evidence{{number, 2}, Bytes(5000, number)};
      ledger::Verdict verdict = testing::an_approval(hash_of(number), hash_of(3));
      verdict.evidence = {{1, ledger::salted_hash(evidence.salt, evidence.text),
                           ledger::salted_hash(person.salt, person.text)}};
      alpha.add(verdict, noon_ms);
      alpha.texts.insert(alpha.texts.end(), {evidence, person});
    }
    const auto pulled = testing::pull_all(alpha, appended);
    ASSERT_TRUE(replica.append(testing::new_leaves(pulled.leaves, alpha.texts)).has_value());
    appended = pulled.pull.position();
  }
  void keep() { ASSERT_TRUE(replica.keep(appended, 1).has_value()); }

  index::Numbers records_of(const std::string& name) {
    return index::Index::open(replica).value().find({{{revocation::Field::person, name}}}).value();
  }
  std::vector<std::string> index_entries() const {
    std::vector<std::string> names;
    for (const auto& entry : fs::directory_iterator(replica.index_folder()))
      names.push_back(entry.path().filename());
    std::ranges::sort(names);
    return names;
  }

  testing::TemporaryFolder folder;
  Ledger alpha{"alpha", 1};
  audit::LedgerCopy replica = audit::LedgerCopy::open(folder.path(), "alpha").value();
  audit::PullPosition appended;
  BackgroundIndexer indexer{2};
};

TEST_F(IndexingWhilePulling, LeavesNothingToIndexAfterwards) {
  append({"alice", "bob"});
  indexer.offer(replica, appended.frontier);
  append({"carol", "alice"});
  indexer.offer(replica, appended.frontier);
  append({"alice"});
  keep();
  indexer.finish(replica);
  EXPECT_THAT(index_entries(), ElementsAre("0", "3", "5"));
  EXPECT_THAT(records_of("alice"), ElementsAre(1, 4, 5));
  EXPECT_THAT(index_entries(), ElementsAre("0", "3", "5")) << "the files are used as they are";
  EXPECT_TRUE(testing::check_index(replica).has_value());
}

TEST_F(IndexingWhilePulling, AlsoIndexesWhatAnEarlierPullLeftWithoutAnIndex) {
  append({"alice"});
  keep();
  append({"bob", "alice"});
  indexer.offer(replica, appended.frontier);
  keep();
  indexer.finish(replica);
  EXPECT_THAT(index_entries(), ElementsAre("0"));
  EXPECT_THAT(records_of("alice"), ElementsAre(1, 3));
}

TEST_F(IndexingWhilePulling, GoesOnFromTheIndexOfAnEarlierPull) {
  append({"alice"});
  keep();
  index::Numbers expected = {1};
  ASSERT_EQ(records_of("alice"), expected);
  for (std::uint32_t page = 1; page <= 50; ++page) {
    append({"bob", "alice"});
    indexer.offer(replica, appended.frontier);
    expected.push_back(2 * page + 1);
  }
  keep();
  indexer.finish(replica);
  EXPECT_EQ(records_of("alice"), expected);
  EXPECT_EQ(index_entries().size(), 51U);
  EXPECT_TRUE(testing::check_index(replica).has_value());
}

TEST_F(IndexingWhilePulling, KeepsNothingOfRecordsThatAreDropped) {
  append({"mallory", "mallory"});
  indexer.offer(replica, appended.frontier);
  indexer.discard(replica);
  ASSERT_TRUE(replica.drop_progress().has_value());
  indexer.finish(replica);
  EXPECT_THAT(index_entries(), IsEmpty());
}

TEST_F(IndexingWhilePulling, WhatAKilledPullLeftIsNotUsedAndIsRemoved) {
  append({"alice"});
  keep();
  ASSERT_THAT(records_of("alice"), ElementsAre(1));
  append({"alice", "alice"});
  BackgroundIndexer(2).offer(replica, appended.frontier);
  const std::vector<std::string> left = index_entries();
  ASSERT_THAT(left, ElementsAre("0", ::testing::StartsWith("pulling-")));
  EXPECT_THAT(records_of("alice"), ElementsAre(1));

  const fs::path draft = replica.index_folder() / left.back();
  fs::last_write_time(draft, fs::last_write_time(draft) - std::chrono::hours(2));
  keep();
  EXPECT_THAT(records_of("alice"), ElementsAre(1, 2, 3));
  EXPECT_FALSE(fs::exists(draft));
}

TEST(VerifyingInParallel, ComparesMoreLedgersThanThereAreThreads) {
  const testing::TemporaryFolder folder;
  std::vector<Ledger> ledgers;
  home::Roster roster{"test", {}};
  for (const char* name : {"alpha", "bravo", "charlie", "delta", "echo"}) {
    const audit::Node& node = ledgers.emplace_back(name, ledgers.size() + 1).node();
    const auto port = static_cast<std::uint16_t>(ledgers.size());
    roster.nodes.push_back({name, "ops", {"127.0.0.1", port}, node.identity, node.cosigner});
  }
  std::ofstream(folder / "roster.toml") << home::format(roster);
  const ceremony::EpochRecord root = testing::root_of({&ledgers[0], &ledgers[2], &ledgers[4]});
  ASSERT_TRUE(home::KnownRoots(home::Home(folder.path())).pin(root).has_value());
  for (std::uint8_t request = 1; request <= 200; ++request) {
    ledgers[4].approve(hash_of(request), root.root_id(), noon_ms);
    if (request != 77)
      ledgers[request % 2 == 0 ? 0 : 2].approve(hash_of(request), root.root_id(), noon_ms);
  }
  for (const Ledger& ledger : ledgers) {
    audit::LedgerCopy replica =
        audit::LedgerCopy::open(folder / "audit", ledger.node().name).value();
    const auto pulled = testing::pull_all(ledger, {});
    ASSERT_TRUE(replica.append(testing::new_leaves(pulled.leaves, pulled.texts)).has_value());
    ASSERT_TRUE(replica.keep(pulled.pull.position(), noon_ms / 1000 + 86'400).has_value());
    ASSERT_TRUE(index::Index::open(replica).has_value());
  }

  const QuietObserver observer;
  ClientOptions options;
  options.home = folder.path();
  const Client client = Client::open(options, observer).value();
  const Verification verification = verify_ledgers(client).value();
  EXPECT_EQ(verification.ledgers.size(), 5U);
  std::vector<audit::Finding> findings;
  ASSERT_TRUE(verification.findings.each([&](const auto& found) { findings.push_back(found); }));
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].kind, audit::Kind::too_few_ledgers);
  EXPECT_THAT(findings[0].what, ::testing::HasSubstr("4d4d4d4d"));
  EXPECT_TRUE(fs::exists(folder / "audit/index/echo/0")) << "a correct index stays";
}

}  // namespace
}  // namespace quorate::operations
