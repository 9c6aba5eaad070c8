#include "client/keys/destroy.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "client/keys/exchange.h"
#include "platform/os/open_file.h"

namespace quorate::key_file {
namespace {

bool may_be_key_file(const struct stat& about) {
  return S_ISREG(about.st_mode) && static_cast<std::uint64_t>(about.st_size) <= size_limit;
}

// Returns how many names the file has. Not truncated: that would free the blocks as they are.
Result<std::uint64_t> overwrite(const std::filesystem::path& path) {
  struct stat about {};
  if (::lstat(path.c_str(), &about) != 0) return fail(Code::io, system_words());
  if (!may_be_key_file(about)) return fail(Code::io, "it is no regular file of a key's size");
  constexpr int flags = O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY;
  OpenFile file(::open(path.c_str(), flags));
  if (file.number() < 0 && errno == EACCES &&
      ::fchmodat(AT_FDCWD, path.c_str(), S_IRUSR | S_IWUSR, AT_SYMLINK_NOFOLLOW) == 0) {
    file = OpenFile(::open(path.c_str(), flags));
  }
  struct stat opened {};
  if (file.number() < 0 || ::fstat(file.number(), &opened) != 0) {
    return fail(Code::io, system_words());
  }
  if (opened.st_dev != about.st_dev || opened.st_ino != about.st_ino || !may_be_key_file(opened)) {
    return fail(Code::io, "another file has just taken its place");
  }
  QUORATE_CHECK(write_whole(file.number(), Bytes(static_cast<std::size_t>(opened.st_size))));
  if (::fsync(file.number()) != 0) return fail(Code::io, system_words());
  return opened.st_nlink;
}

Status remove_durably(const std::filesystem::path& path) {
  const std::filesystem::path parent = path.has_parent_path() ? path.parent_path() : ".";
  const OpenFile folder(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.number() < 0 || ::unlink(path.c_str()) != 0 || ::fsync(folder.number()) != 0) {
    const std::string why = system_words();
    return fail(Code::io, path.string() + " is overwritten with zeros, but removing it failed (" +
                              why + "): remove it yourself");
  }
  return Done{};
}

}  // namespace

Result<Destroyed> destroy(const std::filesystem::path& path) {
  std::error_code failed;
  const std::filesystem::path target = std::filesystem::canonical(path, failed);
  if (failed) return fail(Code::io, path.string() + " is not destroyed: " + failed.message());
  const Result<std::uint64_t> names = overwrite(target);
  if (!names) {
    return fail(Code::io, target.string() + " is not destroyed (" + names.error().message +
                              "): if it holds the key, have its owner run `shred -u` on it");
  }
  QUORATE_CHECK(remove_durably(target));
  if (std::filesystem::is_symlink(path, failed)) QUORATE_CHECK(remove_durably(path));
  return Destroyed{target, *names - 1};
}

bool is_overwritten(const std::filesystem::path& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0 || !may_be_key_file(about)) return false;
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  // One byte first, so that a key that is still there does not come into this process.
  const Result<Wiped> first = read_up_to(file.number(), 1);
  if (!first || first->size() != 1 || first->expose().front() != 0) return false;
  const Result<Wiped> rest = read_up_to(file.number(), static_cast<std::size_t>(about.st_size));
  return rest && sodium_is_zero(rest->expose().data(), rest->size()) == 1;
}

}  // namespace quorate::key_file
