// Preloaded into a node or a leader, this kills it at the crash point whose number is in
// $QUORATE_TEST_CRASH_AT, counted from 1. There is one before and one after each durable write of a
// ceremony: a node's transaction, a key that its SoftHSM makes or destroys, a sync of the leader's.
// What signing writes meanwhile is not counted, so the numbers are the same under any load.

#include <dlfcn.h>
#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>

namespace {

template <typename Function>
Function* real(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

void pass_point() {
  static std::atomic<long> passed = 0;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody writes the environment by now
  const char* const order = std::getenv("QUORATE_TEST_CRASH_AT");
  if (order != nullptr && ++passed == std::strtol(order, nullptr, 10)) (void)::raise(SIGKILL);
}

bool is_token_object(std::string_view path) { return path.ends_with(".object"); }

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,cert-dcl50-cpp): libc's own forms
extern "C" int sqlite3_step(void* statement) {
  static const auto step = real<int(void*)>("sqlite3_step");
  static const auto text = real<const char*(void*)>("sqlite3_sql");
  static bool is_of_ceremony = false;
  const std::string_view sql = text(statement) != nullptr ? text(statement) : "";
  is_of_ceremony = is_of_ceremony || sql.starts_with("INSERT INTO ceremony");
  if (!is_of_ceremony || !sql.starts_with("COMMIT")) return step(statement);
  is_of_ceremony = false;
  pass_point();
  const int result = step(statement);
  pass_point();
  return result;
}

extern "C" int open(const char* path, int flags, ...) {
  mode_t mode = 0;
  if ((flags & O_CREAT) != 0) {
    std::va_list rest;
    va_start(rest, flags);
    mode = va_arg(rest, mode_t);  // NOLINT(clang-analyzer-valist.Uninitialized): started above
    va_end(rest);
    if (is_token_object(path) && ::access(path, F_OK) != 0) pass_point();
  }
  return ::openat(AT_FDCWD, path, flags, mode);
}

extern "C" int remove(const char* path) noexcept {
  if (is_token_object(path)) pass_point();
  return real<int(const char*)>("remove")(path);
}

extern "C" int fsync(int descriptor) {
  const bool is_leader = std::string_view(program_invocation_short_name) == "quorate";
  if (is_leader) pass_point();
  const int result = real<int(int)>("fsync")(descriptor);
  std::error_code ignored;
  const auto file =
      std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
  if (is_leader || file.filename() == "token") pass_point();
  return result;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name,cert-dcl50-cpp)
