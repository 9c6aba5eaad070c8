// Preloaded into a node or a leader, this kills it at the crash point whose number is in
// $QUORATE_TEST_CRASH_AT, counted from 1. There is one before and one after each durable write of a
// ceremony: a node's transaction, a key that its SoftHSM makes or destroys, a sync of the leader's.
// What signing writes meanwhile is not counted, so the numbers are the same under any load. A
// migration and a downgrade have one before and one after their transaction, too.
//
// With $QUORATE_TEST_CRASH_WIDELY there are more: around a node's transaction that takes a
// revocation list or ends a hand-over, and before all that the leader sends, since it writes
// nothing of either. In an ACME front end there is one before and one after each transaction that
// stores something. With $QUORATE_TEST_CRASH_MOVING, for `database move`, there is one before each
// sync, renaming and removal of a file, and one after each commit that PostgreSQL reports in the
// clear.
//
// The file $QUORATE_TEST_CRASH_LOG gets a byte for each point that is passed: `c` for such a
// commit. With $QUORATE_TEST_CRASH_FREEZES the process is stopped at its point, and not killed.

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/socket.h>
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

// NOLINTNEXTLINE(concurrency-mt-unsafe): nobody writes the environment by now
bool is_set(const char* variable) { return std::getenv(variable) != nullptr; }

void pass_point(char kind = '.') {
  static std::atomic<long> passed = 0;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): as above
  if (const char* const log = std::getenv("QUORATE_TEST_CRASH_LOG")) {
    const int file = ::openat(AT_FDCWD, log, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (::write(file, &kind, 1) != 1) std::abort();
    (void)::close(file);
  }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): as above
  const char* const order = std::getenv("QUORATE_TEST_CRASH_AT");
  if (order != nullptr && ++passed == std::strtol(order, nullptr, 10))
    (void)::raise(is_set("QUORATE_TEST_CRASH_FREEZES") ? SIGSTOP : SIGKILL);
}

bool crashes_widely() { return is_set("QUORATE_TEST_CRASH_WIDELY"); }

bool is_moving() { return is_set("QUORATE_TEST_CRASH_MOVING"); }

bool is_leader() { return std::string_view(program_invocation_short_name) == "quorate"; }

bool is_front_end() { return std::string_view(program_invocation_short_name) == "quorate-acme"; }

bool is_counted_write(std::string_view sql) {
  if (is_front_end()) return sql.starts_with("INSERT");
  if (sql.starts_with("INSERT INTO ceremony") || sql.starts_with("PRAGMA user_version = "))
    return true;
  return crashes_widely() &&
         (sql.starts_with("INSERT INTO holding_list ") || sql.starts_with("UPDATE handover"));
}

bool is_token_object(std::string_view path) { return path.ends_with(".object"); }

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,cert-dcl50-cpp): libc's own forms
extern "C" int sqlite3_step(void* statement) {
  static const auto step = real<int(void*)>("sqlite3_step");
  static const auto text = real<const char*(void*)>("sqlite3_sql");
  static bool is_counted = false;
  const std::string_view sql = text(statement) != nullptr ? text(statement) : "";
  is_counted = is_counted || is_counted_write(sql);
  if (!is_counted || !sql.starts_with("COMMIT")) return step(statement);
  is_counted = false;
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
  if (is_token_object(path) || is_moving()) pass_point();
  return real<int(const char*)>("remove")(path);
}

extern "C" int unlink(const char* path) noexcept {
  if (is_moving() && ::access(path, F_OK) == 0) pass_point();
  return ::unlinkat(AT_FDCWD, path, 0);
}

extern "C" int rename(const char* from, const char* to) noexcept {
  if (is_moving()) pass_point();
  return real<int(const char*, const char*)>("rename")(from, to);
}

extern "C" int fdatasync(int descriptor) {
  static const auto sync = real<int(int)>("fdatasync");
  if (is_moving()) pass_point();
  return sync(descriptor);
}

extern "C" ssize_t recv(int socket, void* bytes, size_t size, int flags) {
  static const auto receive = real<ssize_t(int, void*, size_t, int)>("recv");
  constexpr std::string_view committed("C\0\0\0\13COMMIT", 11);  // PostgreSQL's CommandComplete
  const ssize_t length = receive(socket, bytes, size, flags);
  if (length > 0 && is_moving()) {
    const std::string_view said(static_cast<const char*>(bytes), static_cast<size_t>(length));
    if (said.find(committed) != std::string_view::npos) pass_point('c');
  }
  return length;
}

extern "C" int fsync(int descriptor) {
  if (is_leader() || is_moving()) pass_point();
  const int result = real<int(int)>("fsync")(descriptor);
  std::error_code ignored;
  const auto file =
      std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
  if (is_leader() || file.filename() == "token") pass_point();
  return result;
}

extern "C" ssize_t send(int socket, const void* bytes, size_t size, int flags) {
  if (is_leader() && crashes_widely()) pass_point();
  return real<ssize_t(int, const void*, size_t, int)>("send")(socket, bytes, size, flags);
}

extern "C" ssize_t sendmsg(int socket, const msghdr* message, int flags) {
  if (is_leader() && crashes_widely()) pass_point();
  return real<ssize_t(int, const msghdr*, int)>("sendmsg")(socket, message, flags);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name,cert-dcl50-cpp)
