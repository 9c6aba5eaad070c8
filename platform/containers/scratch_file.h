// Bytes that are written once and read at any place: in memory while they are few, then in a file.
// The file has no name, so the system frees it however the process ends.

#pragma once

#include <cstdint>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::spill {

// Where things go that don't fit in memory.
struct Room {
  // It should be on a disk. Where it can't be written to, /var/tmp stands in. Without a folder
  // everything stays in memory, and there is no I/O.
  std::string folder = {};
  std::size_t memory = std::size_t{32} << 20;  // in bytes, for each user of this room

  // For the lesser of several users.
  Room quarter() const { return {folder, memory / 4}; }
};

class ScratchFile {
 public:
  explicit ScratchFile(Room room = {}) : room_(std::move(room)) {}

  // Both fail with `io`, in words that name the folder.
  [[nodiscard]] Status append(ByteView bytes);
  // Fills `out`, which must not reach beyond size().
  [[nodiscard]] Status read(std::uint64_t offset, std::span<std::uint8_t> out) const;

  std::uint64_t size() const { return written_ + newest_.size(); }

 private:
  [[nodiscard]] Status create();

  Room room_;
  OpenFile file_;
  std::uint64_t written_ = 0;
  Bytes newest_;  // what follows the file's bytes
};

}  // namespace quorate::spill
