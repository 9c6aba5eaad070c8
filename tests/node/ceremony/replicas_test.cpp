// A replica's roots and token keys, while the test plays the other replicas.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/ceremony/ceremonies.h"
#include "proto/ledger/checkpoint.h"
#include "tests/node/custody/nodes.h"
#include "tests/node/replication/test_server.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::testing {
namespace {

using custody::key_of_ceremony;
using custody::KeyKind;
using node::StoredRoot;
using store::CeremonyState;
using store::Mark;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr ceremony::Id first_ceremony{0xaa};  // Quorum's
constexpr ceremony::Id next_ceremony{0xbb};
constexpr custody::KeyId next_key{KeyKind::share, {0xbb}};

std::filesystem::path with_tables(const std::filesystem::path& file) {
  EXPECT_THAT(store::Store::open(file), IsOk());
  return file;
}

// It holds the lock, and so does whatever the test writes.
class SharedStore : public ::testing::Test {
 protected:
  SharedStore() {
    auto connection = std::make_unique<TestConnection>(server_, sql::real_files());
    connection_ = connection.get();
    store_ = store::Store::open(std::move(connection)).value();
    EXPECT_THAT(connection_->lock({}), IsOk());
  }

  void write(const std::function<Status()>& writes) {
    store::Transaction transaction = store_->begin().value();
    ASSERT_THAT(writes(), IsOk());
    ASSERT_THAT(transaction.commit(), IsOk());
  }
  void mark(Mark what, const ceremony::Id& id) {
    write([&] { return store_->marks().put({what, id, "files"}); });
  }
  void make(const custody::KeyId& key) { ASSERT_THAT(token_.create_key(key, entropy_), IsOk()); }
  bool has(const custody::KeyId& key) { return token_.has_key(key).value(); }

  TemporaryFolder folder_;
  SeededEntropy entropy_{9};
  std::uint64_t now_ms_ = 1'800'000'000'000;
  TestServer server_{with_tables(folder_ / "server.db"), now_ms_};
  TestConnection* connection_ = nullptr;
  std::unique_ptr<store::Store> store_;
  Quorum quorum_{2, 2};
  MemoryBackend& token_ = quorum_.nodes[0].backend;
  custody::Custody custody_{token_, entropy_, {}, custody::OpenShares::always};
};

class KeysOfReplicas : public SharedStore {
 protected:
  KeysOfReplicas() {
    row_.id = next_ceremony;
    row_.proposal = {1};
    row_.root = "files";
    row_.not_after = 100;
  }
  void make_in_turn(KeyKind kind) {
    ASSERT_THAT(keys_.before_making(kind, row_), IsOk());
    make(key_of_ceremony(kind, row_.id));
  }
  void put_row(CeremonyState state) {
    row_.state = state;
    write([&] { return store_->ceremonies().put(row_); });
  }

  store::CeremonyRow row_;
  node::TokenKeys keys_{*store_, custody_};
};

TEST_F(KeysOfReplicas, NoneIsDestroyedOnAMarkThatAFailoverCouldTakeBack) {
  make(next_key);
  mark(Mark::share_key_to_destroy, next_ceremony);
  connection_->fail_commit(TestConnection::Failed::stands);
  keys_.destroy_marked(1);
  EXPECT_TRUE(has(next_key));
  EXPECT_TRUE(keys_.are_keys_left());
  keys_.destroy_marked(1);
  EXPECT_FALSE(has(next_key));
  EXPECT_FALSE(keys_.are_keys_left());
}

TEST_F(KeysOfReplicas, NoneIsMadeWithoutTheLock) {
  server_.cut_off();
  EXPECT_THAT(keys_.before_making(KeyKind::share, row_), FailsWith(Code::io));
}

TEST_F(KeysOfReplicas, OneOfAFailedTurnStaysWhileAnotherReplicaMayUseIt) {
  put_row(CeremonyState::dealt);
  make_in_turn(KeyKind::share);
  keys_.destroy_marked(row_.not_after);
  EXPECT_TRUE(has(next_key));
  row_.candidate = store::SealedShare{next_key.id, {1}};
  for (const CeremonyState state : {CeremonyState::confirmed, CeremonyState::active}) {
    put_row(state);
    keys_.destroy_marked(row_.not_after);
    EXPECT_TRUE(has(next_key));
  }
  // The other has destroyed what it saw, and has removed the mark.
  row_.candidate.reset();
  put_row(CeremonyState::active);
  keys_.destroy_marked(row_.not_after);
  EXPECT_FALSE(has(next_key));
}

TEST_F(KeysOfReplicas, OneThatARightCopyOfTheDatabaseMayNeedStays) {
  make_in_turn(KeyKind::share);
  put_row(CeremonyState::aborted);
  mark(Mark::share_key_unknown, next_ceremony);
  keys_.destroy_marked(row_.not_after);
  EXPECT_TRUE(has(next_key));
}

TEST_F(KeysOfReplicas, OneOfAHelloThatWasNeverStoredEndsWithItsProposal) {
  const custody::KeyId key = key_of_ceremony(KeyKind::ceremony, next_ceremony);
  make_in_turn(KeyKind::ceremony);
  const int commits = connection_->commits();
  keys_.destroy_marked(row_.not_after - 1);
  EXPECT_TRUE(has(key));
  EXPECT_EQ(connection_->commits(), commits) << "nothing to destroy costs no commit";
  keys_.destroy_marked(row_.not_after);
  EXPECT_FALSE(has(key));
}

class RootsOfReplicas : public SharedStore {
 protected:
  RootsOfReplicas() {
    EXPECT_THAT(ceremonies_.start(now_ms_), IsOk());
    activate_elsewhere(1, first_ceremony);
  }

  void activate_elsewhere(std::uint64_t epoch, const ceremony::Id& id) {
    const ed25519::Point other = ed25519::SigningKey::draw(entropy_).public_key();
    const ceremony::EpochRecord record{
        "files",
        "file",
        {epoch, 2, {{identifier(1), identity_.public_key()}, {identifier(2), other}}},
        dkg::Commitments{share_.group_key, other},
        id};
    const store::SealedShare sealed{key_of_ceremony(KeyKind::share, id).id, {1}};
    write([&] {
      return store_->roots().put({"files", record.root_id(), id, ceremony::encode(record), sealed});
    });
    read_again();
  }
  void read_again() {
    ASSERT_THAT(ceremonies_.read_again(now_ms_), IsOk());
    ASSERT_THAT(ceremonies_.update_roots(now_ms_), IsOk());
  }
  const StoredRoot& root_after(std::uint64_t wait_ms) {
    now_ms_ += wait_ms;
    EXPECT_THAT(ceremonies_.update_roots(now_ms_), IsOk());
    return ceremonies_.roots().at("files");
  }
  frost::Commitment pair() { return custody_.frost_nonces(share_, gateway, 1, noon).value().at(0); }
  bool is_kept(const frost::Commitment& one) {
    return custody_.check_nonce(share_.root, share_.epoch, gateway, one, noon).has_value();
  }

  const custody::ShareRef share_ = quorum_.share(0);
  const config::NodeConfig config_{};
  const ed25519::SigningKey identity_ = ed25519::SigningKey::draw(entropy_);
  std::unique_ptr<ledger::Ledger> ledger_ =
      ledger::Ledger::open(store_->database(), ledger::origin_of("acme", "alpha"),
                           identity_.public_key())
          .value();
  node::Journal journal_{*ledger_, identity_, entropy_, 0};
  revocation::TrustStore trust_store_ = revocation::TrustStore::open(server_.database()).value();
  node::Ceremonies ceremonies_{config_, identity_, *store_, custody_, journal_, trust_store_};
};

TEST_F(RootsOfReplicas, PairsAndOpenSharesLastUntilAnotherReplicaEndsTheirEpoch) {
  const frost::Commitment before = pair();
  (void)ceremonies_.take_change();
  read_again();
  EXPECT_TRUE(ceremonies_.take_change());
  EXPECT_TRUE(is_kept(before));
  ASSERT_THAT(token_.destroy_key(share_.key), IsOk());
  EXPECT_THAT(custody_.frost_nonces(share_, gateway, 1, noon), IsOk()) << "it is still open";

  make(next_key);
  activate_elsewhere(2, next_ceremony);
  EXPECT_EQ(root_after(0).record.members.epoch, 2U);
  EXPECT_THAT(root_after(0).check_share(), IsOk());
  EXPECT_FALSE(is_kept(before));
  EXPECT_THAT(custody_.frost_nonces(share_, gateway, 1, noon), FailsWith(Code::key_missing));
}

TEST_F(RootsOfReplicas, OneThatAFailoverTookBackIsGone) {
  const frost::Commitment before = pair();
  write([&] { return store_->database().run("DELETE FROM root"); });
  read_again();
  EXPECT_TRUE(ceremonies_.roots().empty());
  EXPECT_FALSE(is_kept(before));
  EXPECT_TRUE(has(share_.key));
}

TEST_F(RootsOfReplicas, AKeyThatADeadReplicaHasMarkedIsDestroyed) {
  make(next_key);
  mark(Mark::share_key_to_destroy, first_ceremony);
  activate_elsewhere(2, next_ceremony);
  EXPECT_FALSE(has(share_.key));
  EXPECT_TRUE(has(next_key));
}

TEST_F(RootsOfReplicas, AKeyThatCouldNotBeDestroyedIsTriedAgainWithoutAnAsk) {
  make(next_key);
  mark(Mark::share_key_to_destroy, next_ceremony);
  connection_->fail_commit(TestConnection::Failed::stands);
  read_again();
  connection_->fail_commit(TestConnection::Failed::stands);
  (void)root_after(1000);
  (void)root_after(1000);
  ASSERT_TRUE(has(next_key)) << "it rests after a second failure";
  (void)root_after(15'000);
  EXPECT_FALSE(has(next_key));
  EXPECT_FALSE(ceremonies_.are_keys_left());
}

TEST_F(RootsOfReplicas, AKeyThatIsNotSeenYetIsWaitedFor) {
  activate_elsewhere(2, next_ceremony);
  const int commits = connection_->commits();
  ASSERT_THAT(ceremonies_.tidy(now_ms_), IsOk());
  read_again();
  EXPECT_THAT(root_after(1000).check_share(), FailsWith(Code::custody_unavailable));
  EXPECT_THAT(custody_.share_problem(next_key), HasSubstr("one token"));
  EXPECT_THAT(ceremonies_.take_alarms(), IsEmpty());
  EXPECT_EQ(connection_->commits(), commits);
  EXPECT_TRUE(ceremonies_.awaits_key());

  make(next_key);
  (void)ceremonies_.take_change();
  EXPECT_THAT(root_after(1000).check_share(), IsOk());
  EXPECT_TRUE(ceremonies_.take_change());
  EXPECT_EQ(custody_.share_problem(next_key), "");
  EXPECT_FALSE(ceremonies_.awaits_key());
}

TEST_F(RootsOfReplicas, AKeyThatStaysAwayLeavesTheWayToARepair) {
  activate_elsewhere(2, next_ceremony);
  EXPECT_EQ(root_after(node::StoredRoots::key_timeout_ms - 1000).state, StoredRoot::State::active);
  read_again();  // which does not begin the wait anew
  EXPECT_THAT(root_after(1000).check_share(), FailsWith(Code::rolled_back));
  read_again();
  EXPECT_EQ(root_after(1000).state, StoredRoot::State::rolled_back);
  EXPECT_THAT(ceremonies_.take_alarms(), ::testing::ElementsAre(HasSubstr("root repair")));
  make(next_key);
  EXPECT_THAT(root_after(1000).check_share(), IsOk());
}

}  // namespace
}  // namespace quorate::testing
