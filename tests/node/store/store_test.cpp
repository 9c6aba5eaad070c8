// What a node must not forget, and what it must not do twice.

#include "node/store/store.h"

#include "node/store/pending_requests.h"
#include "node/store/roots.h"
#include "tests/node/store/test_database.h"
#include "tests/support/result.h"

namespace quorate::store {
namespace {

class StoreTest : public WithStore {
 protected:
  static CeremonyRow ceremony(std::uint8_t id, const std::string& root) {
    CeremonyRow row;
    row.id.fill(id);
    row.proposal = {1, 2, 3};
    row.root = root;
    row.not_after = 99;
    row.hello = {{4, 5}, {}};
    row.receive_keys = {6};
    return row;
  }
  static std::vector<int> ids(const std::vector<CeremonyRow>& rows) {
    std::vector<int> all;
    all.reserve(rows.size());
    for (const CeremonyRow& row : rows) all.push_back(row.id[0]);
    return all;
  }

  const Hash root_{1};
};

TEST_F(StoreTest, WhatIsNotCommittedIsGone) {
  {
    auto transaction = store_->begin();
    ASSERT_TRUE(transaction.has_value());
    ASSERT_TRUE(store_->put_fact("name", Bytes{1}));
  }
  EXPECT_FALSE(store_->fact("name").value().has_value());
  commit([&] { return store_->put_fact("name", Bytes{1}); });
  reopen();
  EXPECT_EQ(store_->fact("name").value(), Bytes{1});
}

TEST_F(StoreTest, CeremonyIsReadAsItWasWritten) {
  CeremonyRow row = ceremony(1, "files");
  commit([&] { return store_->ceremonies().put(row); });
  row.state = CeremonyState::confirmed;
  row.receive_keys.clear();
  row.hellos = {*row.hello, {{9}, {}}};
  row.deal = encoding::Signed{{7}, {}};
  row.deals = {*row.deal};
  row.answer = encoding::Signed{{8, 8}, {}};
  row.record = {1};
  row.candidate = SealedShare{{3, 3}, {5, 5, 5}};
  commit([&] { return store_->ceremonies().put(row); });
  reopen();
  const auto found = store_->ceremonies().find(row.id).value();
  ASSERT_TRUE(found.has_value());
  EXPECT_EQ(found->state, CeremonyState::confirmed);
  EXPECT_EQ(found->proposal, row.proposal);
  EXPECT_EQ(found->hello, row.hello);
  EXPECT_TRUE(found->receive_keys.empty());
  EXPECT_EQ(found->hellos, row.hellos);
  EXPECT_EQ(found->deal, row.deal);
  EXPECT_EQ(found->deals, row.deals);
  EXPECT_EQ(found->answer, row.answer);
  EXPECT_EQ(found->record, row.record);
  ASSERT_TRUE(found->candidate.has_value());
  EXPECT_EQ(found->candidate->blob, row.candidate->blob);
  EXPECT_EQ(found->candidate->key_id, row.candidate->key_id);
}

TEST_F(StoreTest, CountsOpenCeremoniesOnly) {
  CeremonyRow ended = ceremony(3, "files");
  ended.state = CeremonyState::aborted;
  commit([&]() -> Status {
    QUORATE_CHECK(store_->ceremonies().put(ceremony(1, "files")));
    QUORATE_CHECK(store_->ceremonies().put(ceremony(2, "users")));
    return store_->ceremonies().put(ended);
  });
  const auto open = store_->ceremonies().count_open("files").value();
  EXPECT_EQ(open.of_root, 1u);
  EXPECT_EQ(open.in_all, 2u);
}

TEST_F(StoreTest, CeremoniesKeepTheOrderInWhichTheyBegan) {
  commit([&]() -> Status {
    for (const std::uint8_t id : ByteArray<4>{3, 1, 2, 3})
      QUORATE_CHECK(store_->ceremonies().put(ceremony(id, "files")));
    return Done{};
  });
  Ceremonies& all = store_->ceremonies();
  EXPECT_EQ(ids(all.unfinished("files").value()), (std::vector{3, 1, 2}));
  EXPECT_EQ(ids(all.of_state(CeremonyState::hello_sent).value()), (std::vector{3, 1, 2}));
  EXPECT_EQ(ids(all.newest(2).value()), (std::vector{2, 1}));
}

TEST_F(StoreTest, CeremoniesAreFoundByTheEndOfTheirRecordTheirKindAndTheirName) {
  CeremonyRow active = ceremony(1, "files");
  active.state = CeremonyState::active;
  active.record = Bytes(40, 8);
  append(active.record, Hash{9});
  CeremonyRow reshare = ceremony(2, "files");
  reshare.proposal = {1, 0x83, 0};
  commit([&]() -> Status {
    QUORATE_CHECK(store_->ceremonies().put(active));
    return store_->ceremonies().put(reshare);
  });
  Ceremonies& all = store_->ceremonies();
  EXPECT_EQ(all.certified(Hash{9}).value().value().id, active.id);
  EXPECT_FALSE(all.certified(Hash{8}).value().has_value());
  EXPECT_EQ(ids(all.reshares("files").value()), std::vector{2});
  Hash namesake = active.id;
  EXPECT_FALSE(all.has_namesake(namesake).value());
  namesake.back() = 0;
  EXPECT_TRUE(all.has_namesake(namesake).value());
}

TEST_F(StoreTest, RootsSortByTheirBytesAndMayLoseTheirShare) {
  RootRow row{};
  commit([&]() -> Status {
    for (const char* name : {"ab", "B", "a-c"}) {
      row.name = name;
      ++row.root_id[0];
      row.share = SealedShare{{1}, {2}};
      QUORATE_CHECK(store_->roots().put(row));
    }
    row.share.reset();
    return store_->roots().put(row);
  });
  const std::vector<RootRow> all = store_->roots().all().value();
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0].name + " " + all[1].name + " " + all[2].name, "B a-c ab");
  EXPECT_TRUE(all[0].share.has_value());
  EXPECT_FALSE(store_->roots().find("a-c").value().value().share.has_value());
  EXPECT_EQ(store_->roots().name_of(row.root_id).value(), "a-c");
}

TEST_F(StoreTest, ARootWithAControlCharacterInItsNameIsNotRead) {
  RootRow row{};
  row.name = "files\nnode";
  commit([&] { return store_->roots().put(row); });
  const Result<std::vector<RootRow>> all = store_->roots().all();
  ASSERT_EQ(code_of(all), Code::io);
  EXPECT_NE(all.error().message.find("files\\x0anode"), std::string::npos);
  EXPECT_EQ(code_of(store_->roots().name_of(row.root_id)), Code::io);
}

TEST_F(StoreTest, ARowThatIsPutAgainTakesThePlaceOfTheOldOne) {
  for (const std::uint8_t value : ByteArray<2>{1, 2}) {
    commit([&]() -> Status {
      QUORATE_CHECK(store_->marks().put({Mark::timed, {5}, "files", value}));
      QUORATE_CHECK(store_->retirements().put({root_, {5}, value, value == 2}));
      QUORATE_CHECK(store_->consents().put(WaitingRow{{5}, "retire", "files", {value}, value}));
      QUORATE_CHECK(store_->consents().put({5}, {{Consent::Role::administrator, "", {value}}}));
      QUORATE_CHECK(store_->releases().put_certificate(root_, Bytes{value}));
      QUORATE_CHECK(Horizon(database()).put(value));
      return put_seen_client(database(), root_,
                             {SeenClient::Cause::turned_away, {5}, value, value});
    });
  }
  EXPECT_EQ(store_->marks().all(Mark::timed).value().at(0).number, 2u);
  EXPECT_TRUE(store_->retirements().of_root(root_).value().at(0).is_done);
  EXPECT_EQ(store_->consents().waiting().value().at(0).body, Bytes{2});
  EXPECT_EQ(store_->consents().administrators({5}).value(), std::vector<Bytes>(1, Bytes{2}));
  EXPECT_EQ(store_->releases().certificate(root_).value(), Bytes{2});
  EXPECT_EQ(Horizon(database()).time_ms().value(), 2u);
  EXPECT_EQ(seen_clients(database(), root_).value().at(0).time_s, 2u);
}

TEST_F(StoreTest, AHandOverThatIsThereStaysUntilItsWaitEnds) {
  using State = HandOverRow::State;
  commit([&]() -> Status {
    QUORATE_CHECK(store_->handovers().put({root_, {1}, 1, {}, 0, State::waiting}));
    QUORATE_CHECK(store_->handovers().put({root_, {2}, 2, {}, 0, State::waiting}));
    QUORATE_CHECK(store_->handovers().put({root_, {2}, 2, {}, 0, State::none}));
    return store_->handovers().end_waiting(root_, 1, State::done);
  });
  const auto rows = store_->handovers().of_root(root_).value();
  EXPECT_EQ(rows.at(0).state, State::waiting);
  EXPECT_EQ(rows.at(1).state, State::done);
}

TEST_F(StoreTest, LettersAndCardsKeepTheirOrder) {
  const std::vector<encoding::Signed> cards{{{9}, {}}, {{1}, {}}};
  commit([&]() -> Status {
    QUORATE_CHECK(put_pending(database(), {9}, 50, Bytes{1}, {}));
    QUORATE_CHECK(put_pending(database(), {5}, 10, Bytes{2}, {}));
    QUORATE_CHECK(put_pending(database(), {1}, 50, Bytes{3}, {}));
    QUORATE_CHECK(put_pending(database(), {9}, 50, Bytes{4}, {}));
    QUORATE_CHECK(remove_expired_pending(database(), 10));
    QUORATE_CHECK(put_node_cards(database(), {cards[1]}));
    return put_node_cards(database(), cards);
  });
  EXPECT_EQ(pending_notes(database()).value(), (std::vector{Bytes{4}, Bytes{3}}));
  EXPECT_EQ(node_cards(database()).value(), cards);
}

TEST_F(StoreTest, AServerKeepsTheCertificateThatBeganLast) {
  commit([&]() -> Status {
    QUORATE_CHECK(put_server_certificate(database(), root_, {"www", {1}, 20, 90}, 30));
    QUORATE_CHECK(put_server_certificate(database(), root_, {"www", {2}, 30, 80}, 30));
    return put_server_certificate(database(), root_, {"www", {3}, 10, 99}, 30);
  });
  EXPECT_EQ(server_certificates(database(), root_, 30).value().at(0).request_id, Hash{2});
}

TEST_F(StoreTest, AReleasedNameKeepsItsFirstTimeAndIsInDoubtWhereMembersDiffer) {
  Releases releases = store_->releases();
  commit([&]() -> Status {
    for (const char* name : {"alike", "other"}) {
      QUORATE_CHECK(releases.put_name(root_, name, {"old", 20}));
      QUORATE_CHECK(releases.put_name(root_, name, {"new", 30}));
    }
    QUORATE_CHECK(releases.merge_name(root_, "alike", {"new", 25}));
    return releases.merge_name(root_, "other", {"old", 10});
  });
  const ReleasedName alike = releases.find_name(root_, "alike").value().value();
  const ReleasedName other = releases.find_name(root_, "other").value().value();
  EXPECT_EQ(alike.content, "new");
  EXPECT_EQ(alike.since_s, 20u);
  EXPECT_EQ(other.content, "in doubt");
  EXPECT_EQ(other.since_s, 10u);
}

TEST_F(StoreTest, AllReleasedNamesAreListedOnceHoweverManyAndLongTheyAre) {
  std::vector<std::string> names;
  for (std::int64_t i = 0; i <= 2 * Pages::max_row_count; ++i)
    names.push_back("v" + std::to_string(10'000 + i));
  // As long as a name gets, and of bytes that no server can compress.
  std::string& longest = names.emplace_back("w");
  for (Hash noise{}; longest.size() < 1024; longest += text_of(noise))
    noise = encoding::hash("noise", noise);
  commit([&]() -> Status {
    for (const std::string& name : names)
      QUORATE_CHECK(store_->releases().put_name(root_, name, {"", 1}));
    return Done{};
  });
  const auto rows = store_->releases().names(root_).value();
  std::vector<std::string> listed;
  listed.reserve(rows.size());
  for (const auto& row : rows) listed.push_back(row.first);
  EXPECT_EQ(listed, names);
}

}  // namespace
}  // namespace quorate::store
