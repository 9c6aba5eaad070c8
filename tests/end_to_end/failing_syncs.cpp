// Preloaded into a node, this is a disk that fails under its database: while the file exists that
// $QUORATE_TEST_SYNCS_FAIL names, no sync of node.db or of a copy of it goes well. Its log is
// spared. FILE.hits has a byte for each that failed.

#include <dlfcn.h>
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <string>
#include <string_view>

namespace {

bool fails(int descriptor) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody in a node writes the environment
  const char* const order = std::getenv("QUORATE_TEST_SYNCS_FAIL");
  if (order == nullptr || ::access(order, F_OK) != 0) return false;
  std::array<char, PATH_MAX> target{};
  const std::string link = "/proc/self/fd/" + std::to_string(descriptor);
  const ssize_t length = ::readlink(link.c_str(), target.data(), target.size());
  if (length <= 0) return false;
  const std::string_view path(target.data(), static_cast<std::size_t>(length));
  const std::string_view file = path.substr(path.rfind('/') + 1);
  if (!file.starts_with("node.db") || file.ends_with("-wal")) return false;
  const std::string hits = std::string(order) + ".hits";
  const int counted = ::open(hits.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (counted >= 0) {
    (void)!::write(counted, "x", 1);
    (void)::close(counted);
  }
  errno = EIO;
  return true;
}

using Sync = int (*)(int);

int pass_on(const char* name, int descriptor) {
  return fails(descriptor) ? -1 : reinterpret_cast<Sync>(::dlsym(RTLD_NEXT, name))(descriptor);
}

}  // namespace

extern "C" int fsync(int descriptor) { return pass_on("fsync", descriptor); }
extern "C" int fdatasync(int descriptor) { return pass_on("fdatasync", descriptor); }
