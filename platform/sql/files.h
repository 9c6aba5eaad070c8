// The few things that the store asks of a file system beside what SQLite asks of it: the operating
// system's in production, a simulated disk in the simulator.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::sql {

// A plain file that is open. Everything fails with `io`.
class File {
 public:
  virtual ~File() = default;

  // When it was opened.
  virtual std::uint64_t size() const = 0;
  // All of `out`, or it fails.
  virtual Status read_at(std::uint64_t offset, std::span<std::uint8_t> out) = 0;
  virtual Status write_at(std::uint64_t offset, ByteView bytes) = 0;
  // Once this has failed nobody knows what the file holds, whatever later calls say.
  virtual Status sync() = 0;
};

class Files {
 public:
  virtual ~Files() = default;

  // The names in a folder; none where it can't be read, which shows when a file in it is opened.
  virtual std::vector<std::string> names_in(const std::filesystem::path& folder) = 0;
  // An empty file with mode 0600; nothing is done to one that is there. Fails with `io`.
  virtual Status create_private(const std::filesystem::path& file) = 0;
  // Gives a file that is written its name: the file is durable first, then the name is. Fails with
  // `io`.
  virtual Status name_durably(const std::filesystem::path& written,
                              const std::filesystem::path& file) = 0;
  // Where there is one. What can't be removed is tried again at the next start.
  virtual void remove(const std::filesystem::path& file) = 0;

  // A file that is there; it dies before this object. Fails with `io`.
  enum class Access { read, write };
  virtual Result<std::unique_ptr<File>> open(const std::filesystem::path& file, Access access) = 0;
  // Makes the folder where there is none, with mode 0700. Afterwards its own name and the names in
  // it are durable. Fails with `io`.
  virtual Status settle_folder(const std::filesystem::path& folder) = 0;

  // Fails with `io` where the folder's file system is read-only, or has less than so many bytes
  // free. Where that can't be told, the next write tells.
  virtual Status check_capacity(const std::filesystem::path& /*folder*/, std::uintmax_t /*bytes*/) {
    return Done{};
  }

  // Through which of SQLite's file systems the same files are opened; nullptr: its default.
  virtual const char* sqlite_vfs() const = 0;
};

// The operating system's.
Files& real_files();

// The names that a database goes through when its disk fails: `node.db`, then `node.db.moved-2`,
// `node.db.moved-3`. After a sync that failed, what is on the disk under the old name is anybody's
// guess, and what the process still sees is written to a new file. Never over the old name: its
// write-ahead log would be replayed into the new database.

// The newest that is there; `file` itself where it never moved, or is not there yet.
std::filesystem::path newest_generation(const std::filesystem::path& file,
                                        Files& files = real_files());
// A name that was never used before.
std::filesystem::path next_generation(const std::filesystem::path& file,
                                      Files& files = real_files());
// All but the newest, and their logs.
std::vector<std::filesystem::path> older_generations(const std::filesystem::path& file,
                                                     Files& files = real_files());

}  // namespace quorate::sql
