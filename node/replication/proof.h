// What one replica knows that the database must have, and the check that it does.

#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/ledger/ledger.h"
#include "node/replication/replica.h"
#include "node/replication/rows.h"
#include "platform/sql/files.h"

namespace quorate::replication {

struct Proof {
  Id id{};
  std::uint64_t start = 0;  // the number of the newest process of this replica
  // The newest for which a proof may have been given. The replica never serves in an earlier one.
  Round round;
  // As of the last commit in a turn that served. Nothing later has left this replica.
  ledger::Tree tree{0, {}};
  Change change;
  std::map<Id, std::string> others;  // their names
  // The ids under which this replica was struck off, the newest last. An older copy of the database
  // still waits for them.
  std::vector<Id> former_ids;

  static constexpr std::size_t max_former_ids = 16;

  friend bool operator==(const Proof&, const Proof&) = default;
};

// What the database lacks of it, in words; empty: nothing. The ledger has been read again, and
// `newest` is the database's. Fails with `io`, and with `ledger_rewritten`.
Result<std::string> missing_of(const Proof& proof, sql::Database& database, ledger::Ledger& ledger,
                               const Change& newest);

// A replica's Proof on its own disk.
//
// The file has two slots, each with a checksum. A save writes one slot and syncs, so a power cut
// leaves the other whole. It then copies that slot over the other without a sync, so that damage to
// one slot of a file at rest does not bring an older proof back. The next save begins with the
// copy.
//
// After a failed sync nobody knows what the file holds, and a new process does not know which slot
// is durable. In both cases the next save writes a new file, and renames it.
//
// Of the slots with a good checksum, that with the higher sequence number counts. Integers are
// big-endian, and a name has one byte of length in front. A slot has these bytes:
//
//   14       `quorate-proof` and a line feed
//   8        sequence number
//   4        length of the body, which is all from here to the checksum
//   1        version: 1
//   4 + n    the node's origin, with its length
//   1 + n    the replica's name
//   16       its id
//   8        the number of its newest process
//   8 + 16   the round's number and id
//   8 + 32   the ledger's size and root hash
//   8 + 16   the number and id of the newest change
//   2 + ...  the other replicas: their count, then the id and name of each
//   2 + ...  its former ids: their count, then the ids
//   32       SHA-256 of all bytes of the slot before it
//
// File and database can't be written at once. A round, a new replica's id and a process's number
// go to the file first: after a crash the next turn writes the row, or begins another round.
// Records and changes go to the database first: after a crash it has a commit of which no answer
// has left, and which may stay or be lost.

// Where this replica keeps its proof.
std::filesystem::path proof_file_of(const Own& own);
// The name of a proof file in this folder, of whichever replica. Only a node that has moved to
// PostgreSQL has one.
std::optional<std::string> proof_file_in(sql::Files& files, const std::filesystem::path& folder);

class ProofFile {
 public:
  static constexpr std::size_t slot_bytes = 16384;

  // Where there is no file it makes one, with a new id. Fails with `io`, and with `configuration`
  // for what no second try mends: a bad name, or a file that is damaged, of a later release, or of
  // another node or replica. `files` outlives it.
  static Result<ProofFile> open(sql::Files& files, const Own& own, const std::string& origin,
                                Entropy& entropy);
  // Writes nothing. None: there is no file. Fails as open() does for a file.
  static Result<std::optional<Proof>> read(sql::Files& files, const Own& own,
                                           const std::string& origin);

  const std::filesystem::path& path() const { return path_; }
  // As it was last saved.
  const Proof& proof() const { return proof_; }
  // Durable when this succeeds. Where it fails, with `io`, the disk has this proof or the one
  // before. It costs nothing to save the same again.
  Status save(const Proof& proof);

 private:
  ProofFile(sql::Files& files, const Own& own, std::string origin);

  Status load();
  Status create(Entropy& entropy);
  Status write_in_place(ByteView slot);
  Status rewrite_file(ByteView slot);
  std::filesystem::path draft() const;

  sql::Files* files_;
  std::filesystem::path path_;
  std::string origin_;
  std::string name_;
  Proof proof_;
  std::uint64_t sequence_ = 0;
  std::unique_ptr<sql::File> file_;  // null: the next save writes a new one
  std::size_t next_slot_ = 0;        // the other one is durable
};

}  // namespace quorate::replication
