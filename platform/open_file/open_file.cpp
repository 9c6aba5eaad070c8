#include "platform/open_file/open_file.h"

#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace quorate {

void OpenFile::close_now() {
  if (number_ >= 0) ::close(std::exchange(number_, -1));
}

tl::unexpected<Error> cannot(std::string_view verb, const std::string& file) {
  const std::string why = std::generic_category().message(errno);
  return fail(Code::io, "can't " + std::string(verb) + " " + file + ": " + why);
}

Result<std::string> read_all(const OpenFile& file, const std::string& name, std::size_t limit) {
  if (file.number() < 0) return cannot("read", name);
  std::string content;
  char buffer[4096];
  while (true) {
    const ssize_t got = ::read(file.number(), buffer, sizeof buffer);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return cannot("read", name);
    if (got == 0) return content;
    content.append(buffer, static_cast<std::size_t>(got));
    if (content.size() > limit)
      return fail(Code::too_large, name + " has more than " + std::to_string(limit) + " bytes");
  }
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
