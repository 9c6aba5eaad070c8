#include "node/custody/pin.h"

#include <cstdlib>
#include <cstring>

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "platform/os/open_file.h"
#include "platform/text/utf8.h"

namespace quorate::custody {
namespace {

constexpr std::size_t max_pin_length = 255;
// The buffer holds a byte-order mark, the PIN, CR and LF, and one more byte to detect excess input.
constexpr std::size_t max_text_length = 3 + max_pin_length + 2 + 1;

Unexpected<Error> missing(const std::string& origin, const std::string& reason) {
  return fail(Code::pin_missing, origin + " " + reason);
}

// Trims the `size` raw bytes in `pin.bytes` to the PIN, in place, and validates the result.
Result<Pin> finished(Pin pin, std::size_t size, PinText text) {
  std::string_view content = text_of(pin.bytes.expose().first(size));
  if (content.ends_with('\n')) content.remove_suffix(1);
  const Status encoding = text::check_encoding(content);
  if (!encoding && text == PinText::plain) {
    return missing(pin.origin, "holds no PIN: " + encoding.error().message);
  }
  const std::string_view unmarked = text::without_bom(content);
  if (!encoding) pin.marks = "the marks of UTF-16";
  if (unmarked.size() != content.size()) pin.marks = "a byte-order mark";
  if (content.ends_with('\r')) {
    pin.marks += (pin.marks.empty() ? "" : " and ") + std::string("a carriage return");
  }
  if (text == PinText::plain) {
    content = unmarked;
    if (content.ends_with('\r')) content.remove_suffix(1);
  }
  if (content.empty()) return missing(pin.origin, "is empty");
  if (content.size() > max_pin_length) return missing(pin.origin, "is longer than 255 bytes");
  std::memmove(pin.bytes.writable().data(), content.data(), content.size());
  pin.bytes.shrink(content.size());
  return pin;
}

// Returns whether the file belongs to root and may safely be readable by its group. Root can share
// a file that it owns only through a group. That group must be the node's own, and not, for
// example, one that all users of an HSM belong to. Kubernetes may assign any group, but mounts a
// Secret on a read-only tmpfs that only the pod can see.
bool is_handed_over_by_root(const OpenFile& file, const struct stat& status) {
  if (status.st_uid != 0 || ::geteuid() == 0) return false;
  struct statfs mount{};
  return status.st_gid == ::getegid() ||
         (::fstatfs(file.number(), &mount) == 0 && mount.f_type == TMPFS_MAGIC &&
          (mount.f_flags & ST_RDONLY) != 0);
}

// Reads a PIN file, and rejects it if its mode has any of `forbidden_bits`. The checks use the open
// descriptor, so the file cannot be swapped between checking and reading.
Result<Pin> read_file(const std::filesystem::path& path, mode_t forbidden_bits, PinText text) {
  const std::string origin = "the PIN file " + path.string();
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.number() < 0)
    return missing(origin, "can't be opened: does it exist, and can the node's user read it?");
  struct stat status{};
  if (::fstat(file.number(), &status) != 0 || !S_ISREG(status.st_mode)) {
    return missing(origin, "is not a regular file");
  }
  const bool is_handed_over = is_handed_over_by_root(file, status);
  if (is_handed_over && (status.st_mode & forbidden_bits & ~mode_t{S_IRGRP}) != 0) {
    return missing(origin,
                   "is owned by root, so only its group may also read it: chmod 440 it, or give "
                   "its Kubernetes volume `defaultMode: 0440`");
  }
  if (!is_handed_over && (status.st_mode & forbidden_bits) != 0) {
    if (status.st_uid != ::geteuid() && ::geteuid() != 0) {
      // Advising only chmod would lock the node out of a file that it does not own.
      return missing(
          origin, "may be read by others than its owner, who is not the node's user: chown it to " +
                      std::to_string(::geteuid()) +
                      " and chmod 600 it; or, if it is root's, chgrp it to " +
                      std::to_string(::getegid()) + " and chmod 440 it");
    }
    return missing(origin,
                   "may be read by others than its owner: chmod 600 it; if Kubernetes' fsGroup "
                   "changes the mode, move the PIN into a Secret");
  }
  Pin pin{GuardedMemory(max_text_length),
          status.st_mtim.tv_sec * std::int64_t{1'000'000'000} + status.st_mtim.tv_nsec, origin};
  std::size_t size = 0;
  while (size < pin.bytes.size()) {
    const ssize_t bytes_read =
        ::read(file.number(), pin.bytes.writable().data() + size, pin.bytes.size() - size);
    if (bytes_read < 0) return missing(origin, "can't be read");
    if (bytes_read == 0) break;
    size += static_cast<std::size_t>(bytes_read);
  }
  return finished(std::move(pin), size, text);
}

}  // namespace

std::string advice_on_marks(const Pin& pin, PinText text) {
  if (pin.marks.empty()) return {};
  if (text == PinText::plain) {
    return "; its text has " + pin.marks +
           ", left out here: if the token's PIN was set with them, change that PIN";
  }
  return "; its text has " + pin.marks +
         ", treated as part of the PIN here: if that is wrong, save it as UTF-8 without a "
         "byte-order mark, with Unix line endings";
}

std::filesystem::path pin_file_in(const std::filesystem::path& directory,
                                  const std::filesystem::path& name) {
  return name.is_absolute() ? name : directory / name;
}

Result<Pin> read_pin(const PinSource& source, PinText text) {
  if (source.file) return read_file(*source.file, S_IRWXG | S_IRWXO, text);
  // NOLINTBEGIN(concurrency-mt-unsafe): nobody in this program writes the environment
  const char* credentials = std::getenv("CREDENTIALS_DIRECTORY");
  const char* in_environment = std::getenv("QUORATE_PIN");
  // NOLINTEND(concurrency-mt-unsafe)
  if (credentials != nullptr) {
    const auto path = std::filesystem::path(credentials) / "pin";
    // systemd grants the service's user access through an ACL, whose mask appears as the group
    // bits. Those bits must therefore be allowed.
    if (::access(path.c_str(), F_OK) == 0) return read_file(path, S_IRWXO, text);
  }
  if (in_environment == nullptr) {
    return fail(Code::pin_missing,
                "no PIN: name a pin_file in the configuration, or give systemd's credential `pin`");
  }
  const std::size_t size = ::strnlen(in_environment, max_text_length);
  Pin pin{GuardedMemory(max_text_length), 0, "the environment variable QUORATE_PIN (unsafe)"};
  std::memcpy(pin.bytes.writable().data(), in_environment, size);
  return finished(std::move(pin), size, text);
}

}  // namespace quorate::custody
