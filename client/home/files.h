// The files of a home: small ones, those that only grow, large ones, and a folder's lock.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::home {

// Small files, read and written whole.

using Path = std::filesystem::path;

// "-" is standard input, which can be read once. Fails with `io`, and `too_large` above the limit.
// The message names the file.
Result<std::string> read_file(const Path& path, std::size_t limit);

enum class Existing { refuse, replace };

// Writes a new file beside it, syncs it and moves it into place: whoever looks sees the old content
// or the new. Creates the folder (mode 0700) where it is missing. Fails with `io`; with `usage`
// where the file exists and Existing::refuse was said.
Status write_file(const Path& path, std::string_view content, mode_t mode, Existing existing);

class MappedFile;

// The same of several parts, one after the other. Where they lie in `source`, only a few MiB of it
// are in memory at a time.
Status write_parts(const Path& path, std::initializer_list<std::string_view> parts, mode_t mode,
                   Existing existing, const MappedFile* source = nullptr);

// Whether there is a file; not why not.
bool is_there(const Path& path);

// Creates the folder and those above it (mode 0700) where they are missing. Fails with `io`.
Status make_folder(const Path& folder);

// Files that only grow, of any size, and reading them in little memory.

enum class IfShorter { refuse, accept };

class AppendFile {
 public:
  // Opens the file, or makes it (mode 0600) with its folder (0700), and cuts off what lies behind
  // `size`. `io` where it can't, or the file is shorter and that is refused.
  static Result<AppendFile> open(const Path& path, std::uint64_t size, IfShorter shorter);

  Status append(ByteView bytes);
  // On return everything appended survives a power cut.
  Status sync();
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
  static Result<FileReader> open(const Path& path, std::uint64_t limit);

  // Before the first read: passes over so many bytes. `io`.
  Status begin_at(std::uint64_t offset);
  std::uint64_t left() const { return left_; }
  // The next bytes, valid until the next read. `io` where the file ends before.
  Result<ByteView> read(std::size_t size);
  // u32 length ‖ bytes. `malformed` above the limit.
  Result<ByteView> read_blob(std::size_t limit);
  // Beside read(), whose place it leaves as it is. `io` where the file ends before.
  Result<Bytes> read_at(std::uint64_t offset, std::size_t size) const;

 private:
  FileReader(OpenFile file, Path path, std::uint64_t limit)
      : file_(std::move(file)), path_(std::move(path)), left_(limit) {}
  Status fill();

  OpenFile file_;
  Path path_;
  std::uint64_t left_;
  Bytes buffer_;
  std::size_t used_ = 0;
};

// Makes the commands of one home take turns at a folder's files.

// Waits for FOLDER/.lock, and holds it until the file is closed. Creates both where they are
// missing. Held from reading a file to replacing it: else a slower process would put an older state
// back. Fails with `io`.
Result<OpenFile> lock_folder(const Path& folder);

// A file of any size as bytes, of which only those are read that are looked at.

class MappedFile {
 public:
  // `io` unless it is a regular file that can be read.
  static Result<MappedFile> open(const Path& path);
  ByteView bytes() const { return {static_cast<const std::uint8_t*>(start_.get()), size_}; }
  // Gives back the memory of what was looked at. The bytes stay as they are.
  void release_pages() const;

 private:
  std::shared_ptr<void> start_;
  std::size_t size_ = 0;
};

}  // namespace quorate::home
