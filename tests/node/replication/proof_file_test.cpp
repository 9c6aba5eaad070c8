// What a proof file keeps through power cuts, failed syncs and damage.

#include "node/replication/proof.h"

#include "crypto/base/hex.h"
#include "proto/encoding/sha256.h"
#include "tests/node/replication/test_node.h"

namespace quorate::replication {
namespace {

using Unsynced = MemoryDisk::Unsynced;

constexpr const char* file_of_a = "replica-a.proof";

Proof proof_of_size(std::uint64_t size) {
  return {.id = {1},
          .start = 2,
          .round = {3, {4}},
          .tree = {size, {6}},
          .change = {7, {8}},
          .others = {{Id{9}, "b"}},
          .former_ids = {Id{10}}};
}

class ProofFileTest : public ::testing::Test {
 protected:
  Result<ProofFile> open(sql::Files& files, const std::string& name = "a",
                         const std::string& origin = test_origin) {
    return ProofFile::open(files, {name, "1.2.3", "node"}, origin, entropy_);
  }

  // Saves sizes 1 to 4 with a new process for the third, until a save fails. The last that
  // succeeded.
  std::uint64_t save_until_it_fails(MemoryDisk& disk) {
    std::uint64_t saved = 0;
    for (int process = 0; process < 2; ++process) {
      Result<ProofFile> file = open(disk);
      for (int i = 0; i < 2; ++i, ++saved) {
        if (!file || !file->save(proof_of_size(saved + 1))) return saved;
      }
    }
    return saved;
  }

  testing::SeededEntropy entropy_{1};
  MemoryDisk disk_;
};

TEST_F(ProofFileTest, KeepsTheLargestProofOnARealDiskForItsOwnerAlone) {
  namespace fs = std::filesystem;
  const testing::TemporaryFolder folder;
  const Own own{std::string(63, 'a'), "1.2.3", folder.path()};
  const auto open_real = [&] {
    return ProofFile::open(sql::real_files(), own, test_origin, entropy_).value();
  };
  Proof proof = proof_of_size(5);
  proof.others.clear();
  for (std::uint8_t i = 0; i < 2 * wire::max_replicas; ++i) proof.others[{i}] = own.name;
  proof.former_ids.resize(Proof::max_former_ids);
  ProofFile file = open_real();
  ASSERT_THAT(file.save(proof), IsOk());
  EXPECT_EQ(open_real().proof(), proof);
  EXPECT_EQ(fs::status(file.path()).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_EQ(std::distance(fs::directory_iterator(folder.path()), fs::directory_iterator()), 1);

  Proof too_large = proof;
  too_large.others[{255}] = "c";
  EXPECT_THAT(file.save(too_large), FailsWith(Code::io));
  EXPECT_EQ(open_real().proof(), proof);
}

// Written from the layout in proof_file.h. Later releases must read these bytes.
TEST_F(ProofFileTest, ReadsTheDocumentedFormatAndRefusesAnotherVersion) {
  const auto put_version = [&](const std::string& version) {
    const std::string rest_of_id(30, '0');
    const std::string body = version + "0000000a" + to_hex(bytes_of("demo/alpha")) + "0161" + "01" +
                             rest_of_id + "0000000000000002" + "000000000000000304" + rest_of_id +
                             "000000000000000506" + std::string(62, '0') + "000000000000000708" +
                             rest_of_id + "000109" + rest_of_id + "0162" + "00010a" + rest_of_id;
    Bytes slot =
        from_hex(to_hex(bytes_of("quorate-proof\n")) + "0000000000000001" + "000000a7" + body)
            .value();
    append(slot, encoding::sha256({slot}));
    disk_.put(file_of_a, slot);
  };
  put_version("01");
  EXPECT_EQ(open(disk_).value().proof(), proof_of_size(5));
  put_version("02");
  EXPECT_THAT(open(disk_), FailsSaying(Code::configuration, "release"));
}

TEST_F(ProofFileTest, ANewFileHasItsIdBeforeAnybodyHearsOfIt) {
  const Id id = open(disk_).value().proof().id;
  EXPECT_NE(id, Id{});
  disk_.cut_power(Unsynced::lost);
  EXPECT_EQ(open(disk_).value().proof().id, id);
}

TEST_F(ProofFileTest, APowerCutAtAnyStepLeavesTheLastProofOrTheNext) {
  for (const Unsynced fate : {Unsynced::lost, Unsynced::kept, Unsynced::garbled}) {
    for (int good = 0;; ++good) {
      MemoryDisk disk;
      disk.fail_steps(good);
      const std::uint64_t saved = save_until_it_fails(disk);
      disk.cut_power(fate);
      const Result<ProofFile> file = open(disk);
      ASSERT_THAT(file, IsOk()) << good;
      EXPECT_THAT(file->proof().tree.size, ::testing::AnyOf(saved, saved + 1)) << good;
      if (disk.failures() == 0) break;
    }
  }
}

TEST_F(ProofFileTest, AFileWhoseWriteOrSyncHasFailedIsNotUsedAgain) {
  for (int good = 0; good < 3; ++good) {
    MemoryDisk disk;
    ProofFile file = open(disk).value();
    disk.fail_steps(good, 1);
    ASSERT_THAT(file.save(proof_of_size(1)), IsOk());
    ASSERT_EQ(disk.failures(), 1);
    ASSERT_THAT(file.save(proof_of_size(2)), IsOk());
    disk.cut_power(Unsynced::lost);
    EXPECT_EQ(open(disk).value().proof(), proof_of_size(2)) << good;
  }
}

TEST_F(ProofFileTest, WhatAKilledProcessLeftUnsyncedIsMadeDurableBeforeItIsReliedOn) {
  {
    ProofFile killed = open(disk_).value();
    disk_.fail_steps(1);
    ASSERT_THAT(killed.save(proof_of_size(1)), FailsWith(Code::io));
    disk_.heal();
  }
  ProofFile file = open(disk_).value();
  ASSERT_EQ(file.proof(), proof_of_size(1));
  ASSERT_THAT(file.save(proof_of_size(1)), IsOk());
  disk_.cut_power(Unsynced::lost);
  EXPECT_EQ(open(disk_).value().proof(), proof_of_size(1));
}

TEST_F(ProofFileTest, DamageToOneSlotBringsNoOlderProofBack) {
  ASSERT_EQ(save_until_it_fails(disk_), 4u);
  const Bytes whole = disk_.content(file_of_a);
  for (const std::size_t slot : {std::size_t{0}, ProofFile::slot_bytes}) {
    for (std::size_t index = 0; index < 225; ++index) {
      Bytes damaged = whole;
      damaged[slot + index] ^= 1;
      disk_.put(file_of_a, damaged);
      ASSERT_EQ(open(disk_).value().proof(), proof_of_size(4)) << slot + index;
    }
  }
}

TEST_F(ProofFileTest, ADamagedFileIsARefusalAndStaysAsItIs) {
  ASSERT_EQ(save_until_it_fails(disk_), 4u);
  Bytes both_slots = disk_.content(file_of_a);
  const Bytes cut_short(both_slots.begin(), both_slots.begin() + 100);
  both_slots[50] ^= 1;
  both_slots[ProofFile::slot_bytes + 50] ^= 1;
  for (const Bytes& damaged : {both_slots, cut_short, Bytes(), Bytes(100'000)}) {
    disk_.put(file_of_a, damaged);
    EXPECT_THAT(open(disk_), FailsSaying(Code::configuration, "database accept DIR a"));
    EXPECT_TRUE(disk_.content(file_of_a) == damaged);
  }
}

TEST_F(ProofFileTest, AFileOfAnotherReplicaOrNodeIsRefused) {
  ASSERT_THAT(open(disk_), IsOk());
  disk_.put("replica-b.proof", disk_.content(file_of_a));
  EXPECT_THAT(open(disk_, "b"), FailsSaying(Code::configuration, "replica a of demo/alpha"));
  EXPECT_THAT(open(disk_, "a", "demo/bravo"),
              FailsSaying(Code::configuration, "replica a of demo/alpha"));
}

TEST_F(ProofFileTest, AFolderThatCannotBeListedIsNotTakenForAnEmptyOne) {
  ASSERT_EQ(save_until_it_fails(disk_), 4u);
  const Bytes before = disk_.content(file_of_a);
  disk_.hide_names();
  EXPECT_THAT(open(disk_), FailsSaying(Code::io, "readable"));
  EXPECT_TRUE(disk_.content(file_of_a) == before);
}

TEST_F(ProofFileTest, ANameMustBeFitForAFile) {
  for (const char* const bad : {"", "../a", "A", "a b"}) {
    EXPECT_THAT(open(disk_, bad), FailsWith(Code::configuration)) << bad;
  }
  EXPECT_EQ(disk_.steps(), 0);
}

}  // namespace
}  // namespace quorate::replication
