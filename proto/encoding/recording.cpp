#include "proto/encoding/recording.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::recording {

// The bytes of header and entries, for both sides of the file.

inline constexpr std::string_view magic = "QREC";
inline constexpr std::size_t header_size = 6;
inline constexpr std::size_t length_size = 4;
inline constexpr std::size_t fixed_size = 1 + 8 + check_size;  // of an entry behind its length

inline Bytes check_of(ByteView before, ByteView entry) {
  const encoding::Hash hash = encoding::hash("recording", {before, entry});
  return {hash.begin(), hash.begin() + check_size};
}

Result<Reader> Reader::open(ByteView bytes) {
  const bool has_header =
      bytes.size() >= header_size && text_of(bytes.first(magic.size())) == magic;
  if (!has_header) return fail(Code::malformed, "this file is not a recording");
  if (bytes[4] != format_version) {
    return fail(Code::malformed, "a recording of version " + std::to_string(bytes[4]) +
                                     "; this release reads version " +
                                     std::to_string(format_version));
  }
  if (bytes[5] != static_cast<std::uint8_t>(Core::coordinator) &&
      bytes[5] != static_cast<std::uint8_t>(Core::node)) {
    return fail(Code::malformed, "a recording of something that this release does not know");
  }
  const ByteView header = bytes.first(header_size);
  return Reader(static_cast<Core>(bytes[5]), bytes.subspan(header_size),
                Bytes(header.begin(), header.end()));
}

Result<std::optional<Entry>> Reader::next() {
  if (rest_.empty()) return std::optional<Entry>();
  const std::string location = "entry " + std::to_string(count_ + 1);
  if (rest_.size() < length_size) {
    is_cut_ = true;
    return std::optional<Entry>();
  }
  encoding::Reader reader(rest_);
  QUORATE_TRY(const std::uint32_t length, reader.u32("length"));
  if (length < fixed_size) return fail(Code::malformed, location + " is too short");
  if (length > largest_body + fixed_size) {
    return fail(Code::too_large, location + " has a length above the limit");
  }
  if (reader.left() < length) {
    is_cut_ = true;
    return std::optional<Entry>();
  }
  const ByteView covered = rest_.first(length_size + length - check_size);
  Bytes check = check_of(check_, covered);
  if (!std::ranges::equal(check, rest_.subspan(covered.size(), check_size))) {
    return fail(Code::malformed, location + " was changed after it was written");
  }
  QUORATE_TRY(const std::uint8_t kind, reader.u8("kind"));
  QUORATE_TRY(const std::uint64_t time_ms, reader.u64("time"));
  QUORATE_TRY(const ByteView body, reader.raw(length - fixed_size, "body"));
  check_ = std::move(check);
  rest_ = rest_.subspan(length_size + length);
  ++count_;
  return std::optional<Entry>(Entry{kind, time_ms, Bytes(body.begin(), body.end())});
}

namespace {

constexpr mode_t owner_only = 0600;

std::string last_error() { return std::generic_category().message(errno); }

}  // namespace

Result<Writer> Writer::create(const std::filesystem::path& file, Core core,
                              std::uint64_t limit_bytes) {
  const int descriptor =
      ::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, owner_only);
  if (descriptor < 0) {
    return fail(Code::io, "can't record to " + file.string() + ": " + last_error());
  }
  Writer writer(descriptor, limit_bytes);
  quorate::append(writer.check_, bytes_of(magic));
  writer.check_.push_back(format_version);
  writer.check_.push_back(static_cast<std::uint8_t>(core));
  QUORATE_CHECK(writer.write(writer.check_));
  return writer;
}

Writer::Writer(Writer&& other) noexcept
    : file_(std::exchange(other.file_, -1)), left_(other.left_), check_(std::move(other.check_)) {}

Writer& Writer::operator=(Writer&& other) noexcept {
  std::swap(file_, other.file_);
  std::swap(left_, other.left_);
  std::swap(check_, other.check_);
  return *this;
}

Writer::~Writer() { close(); }

void Writer::close() {
  if (file_ >= 0) ::close(std::exchange(file_, -1));
}

Status Writer::append(const Entry& entry) {
  if (!is_open()) return Done{};
  if (entry.body.size() > largest_body) {
    close();
    return fail(Code::too_large, "the recording ends here: an entry is too long");
  }
  encoding::Writer out;
  out.u32(static_cast<std::uint32_t>(entry.body.size() + fixed_size))
      .u8(entry.kind)
      .u64(entry.time_ms)
      .raw(entry.body);
  Bytes bytes = std::move(out).bytes();
  check_ = check_of(check_, bytes);
  quorate::append(bytes, check_);
  return write(bytes);
}

Status Writer::write(ByteView bytes) {
  if (bytes.size() > left_) {
    close();
    return fail(Code::too_large, "the recording ends here: it has reached its size limit");
  }
  left_ -= bytes.size();
  while (!bytes.empty()) {
    const ssize_t written = ::write(file_, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) {
      const std::string reason = last_error();
      close();
      return fail(Code::io, "the recording ends here: " + reason);
    }
    bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
  return Done{};
}

}  // namespace quorate::recording
