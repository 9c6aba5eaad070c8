// The file of a recording: what went into one core, entry by entry, so that it can be run again
// (docs/contributing/recordings.md). What the bodies hold is the recorded side's own:
// client/signing, node/core.
//
//   file    "QREC" ‖ u8 version ‖ u8 core ‖ entry ‖ entry ‖ ...
//   entry   u32 length of what follows ‖ u8 kind ‖ u64 time_ms ‖ body ‖ check (8)
//   check   the first 8 bytes of hash("recording", the check before ‖ entry without its check);
//           before the first entry the six bytes of the header
//
// The checks find a byte that was changed by accident or in an editor. They are no signature: who
// wants to can write another recording.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::recording {

enum class Core : std::uint8_t { coordinator = 1, node = 2 };

struct Entry {
  std::uint8_t kind;
  std::uint64_t time_ms;  // of the recorded side's clock
  Bytes body;

  friend bool operator==(const Entry&, const Entry&) = default;
};

inline constexpr std::uint8_t format_version = 1;
inline constexpr std::size_t largest_body = std::size_t{64} * 1024 * 1024;
inline constexpr std::size_t check_size = 8;

// Reads a recording, strictly.
//
//   QUORATE_TRY(Reader reader, Reader::open(bytes));
//   while (true) {
//     QUORATE_TRY(const std::optional<Entry> entry, reader.next());
//     if (!entry) break;      reader.is_cut(): the writer died in the middle of the next one
//     ...
//   }

class Reader {
 public:
  // The bytes outlive the reader. `malformed` where this is no recording, or of a later version.
  static Result<Reader> open(ByteView bytes);

  Core core() const { return core_; }

  // The next entry; nothing at the end, and where the file ends inside an entry. `malformed` where
  // an entry is not what was written, `too_large` where it claims more than any has; and then the
  // same for ever.
  Result<std::optional<Entry>> next();
  bool is_cut() const { return is_cut_; }
  // How many entries next() has given.
  std::size_t count() const { return count_; }

 private:
  Reader(Core core, ByteView rest, Bytes check)
      : core_(core), rest_(rest), check_(std::move(check)) {}

  Core core_;
  ByteView rest_;
  Bytes check_;
  std::size_t count_ = 0;
  bool is_cut_ = false;
};

// Writes a recording. Each entry is handed to the kernel before append() returns: what a killed
// process wrote is there, at worst without its last entry.
//
//   QUORATE_TRY(Writer writer, Writer::create("incident.rec", Core::node, Writer::usual_limit));
//   QUORATE_CHECK(writer.append({kind, now_ms, body}));
//
// The caller sees to it that nothing secret comes in. What comes in is personal data all the same,
// so the file is its owner's alone (mode 0600).

class Writer {
 public:
  static constexpr std::uint64_t usual_limit = std::uint64_t{1} << 30;

  // Refuses to write over a file: `io`, as for everything else that goes wrong.
  static Result<Writer> create(const std::filesystem::path& file, Core core,
                               std::uint64_t limit_bytes);
  Writer(Writer&& other) noexcept;
  Writer& operator=(Writer&& other) noexcept;
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;
  ~Writer();

  // Fails once, with `too_large` or `io`, and closes the file; from then on it does nothing, so
  // that recording never stands in the way of what is recorded.
  Status append(const Entry& entry);
  bool is_open() const { return file_ >= 0; }

 private:
  Writer(int file, std::uint64_t limit_bytes) : file_(file), left_(limit_bytes) {}
  Status write(ByteView bytes);
  void close();

  int file_;
  std::uint64_t left_;
  Bytes check_;
};

}  // namespace quorate::recording
