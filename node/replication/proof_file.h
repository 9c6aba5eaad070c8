// A replica's Proof on its own disk. docs/protocol/replicas.md has the format.
//
// The file has two slots, each with a checksum. A save writes one slot and syncs, so a power cut leaves
// the other whole. It then copies that slot over the other without a sync, so that damage to one slot
// of a file at rest does not bring an older proof back. The next save begins with the copy.
//
// After a failed sync nobody knows what the file holds, and a new process does not know which slot is
// durable. In both cases the next save writes a new file, and renames it.

#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "node/replication/proof.h"
#include "node/replication/replica.h"
#include "platform/sql/files.h"

namespace quorate::replicas {

// Where this replica keeps its proof.
std::filesystem::path proof_file_of(const Own& own);
// The name of a proof file in this folder, of whichever replica. Only a node that has moved to PostgreSQL has one.
std::optional<std::string> proof_file_in(store::Files& files, const std::filesystem::path& folder);

class ProofFile {
 public:
  static constexpr std::size_t slot_bytes = 16384;

  // Where there is no file it makes one, with a new id. Fails with `io`, and with `configuration` for
  // what no second try mends: a bad name, or a file that is damaged, of a later release, or of another
  // node or replica. `files` outlives it.
  [[nodiscard]] static Result<ProofFile> open(store::Files& files, const Own& own,
                                              const std::string& origin, Entropy& entropy);
  // Writes nothing. None: there is no file. Fails as open() does for a file.
  [[nodiscard]] static Result<std::optional<Proof>> read(store::Files& files, const Own& own,
                                                         const std::string& origin);

  const std::filesystem::path& path() const { return path_; }
  // As it was last saved.
  const Proof& proof() const { return proof_; }
  // Durable when this succeeds. Where it fails, with `io`, the disk has this proof or the one before.
  // It costs nothing to save the same again.
  [[nodiscard]] Status save(const Proof& proof);

 private:
  ProofFile(store::Files& files, const Own& own, std::string origin);

  [[nodiscard]] Status load();
  [[nodiscard]] Status create(Entropy& entropy);
  [[nodiscard]] Status write_in_place(ByteView slot);
  [[nodiscard]] Status write_anew(ByteView slot);
  std::filesystem::path draft() const;

  store::Files* files_;
  std::filesystem::path path_;
  std::string origin_;
  std::string name_;
  Proof proof_;
  std::uint64_t sequence_ = 0;
  std::unique_ptr<store::File> file_;  // null: the next save writes a new one
  std::size_t next_slot_ = 0;          // the other one is durable
};

}  // namespace quorate::replicas
