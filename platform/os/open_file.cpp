#include "platform/os/open_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <istream>
#include <system_error>

#include "platform/text/utf8.h"

namespace quorate {
namespace {

std::string format_size(std::size_t bytes) {
  if (bytes >= 1024 && bytes % 1024 == 0) {
    const std::size_t kib = bytes / 1024;
    return kib % 1024 == 0 ? std::to_string(kib / 1024) + " MiB" : std::to_string(kib) + " KiB";
  }
  return std::to_string(bytes) + " bytes";
}

Unexpected<Error> over_limit(const std::string& name, std::size_t limit) {
  return fail(Code::too_large, utf8::printable(name) + " has more than " + format_size(limit) +
                                   ", which is the limit for it");
}

// 0 where nobody knows before reading: pipes, devices, /proc.
std::size_t bytes_left(const OpenFile& file) {
  struct stat about{};
  if (::fstat(file.number(), &about) != 0 || !S_ISREG(about.st_mode)) return 0;
  const off_t at = ::lseek(file.number(), 0, SEEK_CUR);
  return at < 0 || at > about.st_size ? 0 : static_cast<std::size_t>(about.st_size - at);
}

OpenFile open_without_waiting(const std::string& path) {
  return OpenFile(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK));
}

}  // namespace

void OpenFile::close_now() {
  if (number_ >= 0) ::close(std::exchange(number_, -1));
}

Unexpected<Error> cannot(std::string_view verb, const std::string& file) {
  const int cause = errno;
  Unexpected<Error> failure =
      fail(Code::io, "can't " + std::string(verb) + " " + utf8::printable(file) + ": " +
                         std::generic_category().message(cause));
  errno = cause;  // callers tell causes apart by it
  return failure;
}

Result<std::string> read_all(const OpenFile& file, const std::string& name, std::size_t limit) {
  if (file.number() < 0) return cannot("read", name);
  const std::size_t expected = bytes_left(file);
  if (expected > limit) return over_limit(name, limit);
  std::string content;
  content.reserve(expected);
  char buffer[4096];
  while (true) {
    const ssize_t bytes_read = ::read(file.number(), buffer, sizeof buffer);
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return cannot("read", name);
    if (bytes_read == 0) return content;
    content.append(buffer, static_cast<std::size_t>(bytes_read));
    if (content.size() > limit) return over_limit(name, limit);
  }
}

Result<std::string> read_path(const std::string& path, std::size_t limit, Pipes pipes) {
  if (pipes == Pipes::read)
    return read_all(OpenFile(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY)), path, limit);
  const OpenFile file = open_without_waiting(path);
  struct stat about{};
  if (file.number() < 0 || ::fstat(file.number(), &about) != 0) return cannot("read", path);
  if (!S_ISREG(about.st_mode))
    return fail(Code::io, "can't read " + path + ": it is not a regular file");
  return read_all(file, path, limit);
}

Status check_file_size(const std::string& path, std::size_t limit) {
  struct stat about{};
  if (::stat(path.c_str(), &about) != 0) return Done{};
  if (S_ISREG(about.st_mode) && static_cast<std::size_t>(about.st_size) > limit)
    return over_limit(path, limit);
  if (!S_ISCHR(about.st_mode) && !S_ISBLK(about.st_mode)) return Done{};
  // Only reading tells /dev/null from /dev/zero. What was typed at a terminal must stay there.
  const OpenFile device = open_without_waiting(path);
  if (::isatty(device.number()) == 1) return Done{};
  const Result<std::string> content = read_all(device, path, limit);
  if (!content && content.error().code == Code::too_large) return over_limit(path, limit);
  return Done{};
}

Result<std::optional<std::string>> read_line(std::istream& in, const std::string& name,
                                             std::size_t limit) {
  std::string line;
  for (char c = 0; in.get(c);) {
    if (c == '\n') return std::optional(std::move(line));
    if (line.size() == limit) return over_limit("a line of " + name, limit);
    line += c;
  }
  return line.empty() ? std::optional<std::string>() : std::optional(std::move(line));
}

OpenFile nameless_file(const std::string& folder) {
  std::string name = folder + "/.scratch-XXXXXX";
  OpenFile file(::mkostemp(name.data(), O_CLOEXEC));
  if (file.number() >= 0) ::unlink(name.c_str());
  return file;
}

Result<OpenFile> temporary_file(ByteView content) {
  const char* const chosen = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe): never set
  // Where /dev/shm exists, it also works with a full disk or a read-only root.
  for (const char* folder : std::array<const char*, 3>{"/dev/shm", chosen, "/tmp"}) {
    if (folder == nullptr || *folder == '\0') continue;
    OpenFile file = nameless_file(folder);
    // A file for a program's output is empty, so one byte has to show that the folder is not full.
    if (file.number() >= 0 && write_all(file.number(), content.empty() ? bytes_of(" ") : content) &&
        ::ftruncate(file.number(), static_cast<off_t>(content.size())) == 0 &&
        ::lseek(file.number(), 0, SEEK_SET) == 0)
      return file;
  }
  return cannot("make", "a temporary file in /dev/shm, $TMPDIR or /tmp");
}

OpenFile closed_on_exec(int number) {
  if (number >= 0) ::fcntl(number, F_SETFD, FD_CLOEXEC);
  return OpenFile(number);
}

Result<Pipe> open_pipe() {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return cannot("make", "a pipe (see `ulimit -n`)");
  return Pipe{closed_on_exec(ends[0]), closed_on_exec(ends[1])};
}

bool write_all(int file, ByteView bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
  return true;
}

}  // namespace quorate
