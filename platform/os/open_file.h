// An open file of the operating system, closed once, and the ways to read one. Each takes a limit:
// docs/reference/limits.md lists most, and script/lint-modules refuses readers that have none.

#pragma once

#include <iosfwd>
#include <optional>
#include <string>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate {

class OpenFile {
 public:
  // What open() and its like returned: below 0 there is none.
  explicit OpenFile(int number = -1) : number_(number) {}
  OpenFile(OpenFile&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  OpenFile& operator=(OpenFile&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() { close_now(); }

  int number() const { return number_; }
  void close_now();

 private:
  int number_;
};

// `io`, with errno in words: "can't read FILE: Permission denied".
Unexpected<Error> cannot(std::string_view verb, const std::string& file);

// To its end, which may be a pipe's. Fails with `io`, also where the file did not open, and with
// `too_large` as soon as more than `limit` bytes have come. The message has `name`.
Result<std::string> read_all(const OpenFile& file, const std::string& name, std::size_t limit);

// A pipe has whoever opens it wait for a writer, which a running service can't afford.
enum class Pipes { read, refused };

// read_all() of the file with this name. Pipes::refused: `io` unless it is a regular file.
Result<std::string> read_path(const std::string& path, std::size_t limit, Pipes pipes);

// For a file that a library or another program will read whole. Fails with `too_large` only: it
// passes what is absent, and a pipe, whose content can be had only once.
Status check_file_size(const std::string& path, std::size_t limit);

// The next line without its line feed; none at the end. `too_large` above `limit` bytes.
Result<std::optional<std::string>> read_line(std::istream& in, const std::string& name,
                                             std::size_t limit);

// A new file in `folder` that has no name, and so disappears when it is closed. A kill at the wrong
// moment leaves an empty file. If it can't be made, errno says why.
OpenFile nameless_file(const std::string& folder);

// A nameless file with this content, open at its start. Unlike a pipe, it lets neither a program
// nor its caller wait for the other to read. It may reach a disk, so it is not for secrets. Fails
// with `io`; errno then says why.
Result<OpenFile> temporary_file(ByteView content = {});

// Takes over a new pipe or socket, and keeps it from the programs that we start from now on.
OpenFile closed_on_exec(int number);

struct Pipe {
  OpenFile reading;
  OpenFile writing;
};

// Both ends are closed_on_exec(). Fails with `io`; errno then says why.
Result<Pipe> open_pipe();

// Goes on after signals and short writes. Where it fails, errno says why.
[[nodiscard]] bool write_all(int file, ByteView bytes);

}  // namespace quorate
