// Preloaded into a program, this imitates a disk for the folder in $QUORATE_TEST_DISK. While the
// file FOLDER.full exists, no file in the folder can grow. Locks behave as on NFS: an exclusive one
// needs a file that is open for writing.

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>

namespace {

template <typename Function>
Function* real(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

bool lacks_room(int descriptor, off64_t offset, size_t size) {
  struct stat status = {};
  if (::fstat(descriptor, &status) != 0 || !S_ISREG(status.st_mode)) return false;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody writes the environment by now
  const char* const folder = std::getenv("QUORATE_TEST_DISK");
  if (folder == nullptr || ::access((std::string(folder) + ".full").c_str(), F_OK) != 0)
    return false;
  std::error_code ignored;
  const std::string file =
      std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
  errno = ENOSPC;
  return file.starts_with(std::string(folder) + "/") &&
         (offset < 0 || offset + static_cast<off64_t>(size) > status.st_size);
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): libc's own forms
extern "C" ssize_t write(int descriptor, const void* bytes, size_t size) {
  static const auto next = real<ssize_t(int, const void*, size_t)>("write");
  return lacks_room(descriptor, -1, size) ? -1 : next(descriptor, bytes, size);
}

extern "C" ssize_t pwrite64(int descriptor, const void* bytes, size_t size, off64_t offset) {
  static const auto next = real<ssize_t(int, const void*, size_t, off64_t)>("pwrite64");
  return lacks_room(descriptor, offset, size) ? -1 : next(descriptor, bytes, size, offset);
}

extern "C" ssize_t pwrite(int descriptor, const void* bytes, size_t size, off_t offset) {
  return pwrite64(descriptor, bytes, size, offset);
}

extern "C" int flock(int descriptor, int operation) noexcept {
  struct stat status = {};
  if ((operation & LOCK_EX) != 0 && ::fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode) &&
      (::fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY) {
    errno = EBADF;
    return -1;
  }
  return real<int(int, int)>("flock")(descriptor, operation);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
