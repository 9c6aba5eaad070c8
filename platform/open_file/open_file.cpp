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

bool write_all(int file, ByteView bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
  return true;
}

}  // namespace quorate
