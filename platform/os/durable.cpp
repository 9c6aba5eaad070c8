#include "platform/os/durable.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace quorate {

bool sync_file(const OpenFile& file) {
#ifdef __APPLE__
  // On macOS, fsync() leaves the data in the drive's cache. Network drives offer nothing better.
  if (::fcntl(file.number(), F_FULLFSYNC) == 0) return true;
  if (errno != ENOTSUP && errno != ENOTTY && errno != EINVAL) return false;
#endif
  return ::fsync(file.number()) == 0;
}

void begin_sync([[maybe_unused]] const OpenFile& file) {
#ifdef SYNC_FILE_RANGE_WRITE
  (void)::sync_file_range(file.number(), 0, 0, SYNC_FILE_RANGE_WRITE);
#endif
}

Status sync_folder(const std::filesystem::path& folder) {
  const std::string name = folder.empty() ? "." : folder.string();
  const OpenFile opened(::open(name.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened.number() < 0 || !sync_file(opened)) return cannot("sync", name);
  return Done{};
}

Status write_new(const std::filesystem::path& file, ByteView content, mode_t mode, Umask umask) {
  const OpenFile out(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (out.number() < 0) return cannot("create", file);
  if (!write_all(out.number(), content) ||
      (umask == Umask::ignored && ::fchmod(out.number(), mode) != 0) || !sync_file(out))
    return cannot("write", file);
  return Done{};
}

Status write_replacing(const std::filesystem::path& file, ByteView content, mode_t mode,
                       Umask umask, std::filesystem::path beside) {
  if (beside.empty()) beside = file.string() + ".new";
  ::unlink(beside.c_str());
  if (write_new(beside, content, mode, umask) && ::rename(beside.c_str(), file.c_str()) == 0)
    return sync_folder(file.parent_path());
  const Unexpected<Error> failure = cannot("write", file);
  ::unlink(beside.c_str());
  return failure;
}

bool lock_file(const OpenFile& file, IfLocked if_locked) {
  while (::flock(file.number(), if_locked == IfLocked::wait ? LOCK_EX : LOCK_EX | LOCK_NB) != 0) {
    if (errno != EINTR) return false;
  }
  return true;
}

}  // namespace quorate
