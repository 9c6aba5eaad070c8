#include "client/home/folder_lock.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>

namespace quorate::home {

Result<OpenFile> lock_folder(const Path& folder) {
  QUORATE_CHECK(make_folder(folder));
  const Path path = folder / ".lock";
  OpenFile file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  while (file.number() >= 0) {
    if (::flock(file.number(), LOCK_EX) == 0) return file;
    if (errno != EINTR) break;
  }
  return cannot("lock", path);
}

}  // namespace quorate::home
