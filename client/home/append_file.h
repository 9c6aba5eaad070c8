// Files that only grow, of any size, and reading them in little memory.

#pragma once

#include <cstdint>

#include "client/home/file.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::home {

enum class Shorter { refuse, accept };

class AppendFile {
 public:
  // Opens the file, or makes it (mode 0600) with its folder (0700), and cuts off what lies behind
  // `size`. `io` where it can't, or the file is shorter and that is refused.
  [[nodiscard]] static Result<AppendFile> open(const Path& path, std::uint64_t size,
                                               Shorter shorter);

  [[nodiscard]] Status append(ByteView bytes);
  // On return everything appended survives a power cut.
  [[nodiscard]] Status sync();
  // Has the disk begin with what was appended, without waiting, so that a later sync() is short.
  void begin_writing() const;
  std::uint64_t size() const { return size_; }

 private:
  AppendFile(OpenFile file, Path path, std::uint64_t size)
      : file_(std::move(file)), path_(std::move(path)), size_(size) {}

  OpenFile file_;
  Path path_;
  std::uint64_t size_;
};

class FileReader {
 public:
  // Reads no further than `limit`, whatever lies behind. `io`.
  [[nodiscard]] static Result<FileReader> open(const Path& path, std::uint64_t limit);

  // Before the first read: passes over so many bytes. `io`.
  [[nodiscard]] Status begin_at(std::uint64_t offset);
  std::uint64_t left() const { return left_; }
  // The next bytes, valid until the next read. `io` where the file ends before.
  [[nodiscard]] Result<ByteView> read(std::size_t size);
  // u32 length ‖ bytes. `malformed` above the limit.
  [[nodiscard]] Result<ByteView> read_blob(std::size_t limit);
  // Beside read(), whose place it leaves as it is. `io` where the file ends before.
  [[nodiscard]] Result<Bytes> read_at(std::uint64_t offset, std::size_t size) const;

 private:
  FileReader(OpenFile file, Path path, std::uint64_t limit)
      : file_(std::move(file)), path_(std::move(path)), left_(limit) {}
  [[nodiscard]] Status fill();

  OpenFile file_;
  Path path_;
  std::uint64_t left_;
  Bytes buffer_;
  std::size_t used_ = 0;
};

}  // namespace quorate::home
