#include "platform/os/this_process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#ifdef __APPLE__
#include <mach-o/dyld.h>
// libSystem has it, but the headers of a build without Apple's SDK don't.
extern "C" int ptrace(int request, pid_t process, char* address, int data);
#else
#include <sys/prctl.h>
#endif

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>

#include "platform/text/strings.h"

namespace quorate::os {
namespace {

// For the signal handler, which has no other way to get them.
std::atomic<int> stop_pipe = -1;
std::atomic<pid_t> stop_pipe_owner = 0;

void on_stop_signal(int signal) {
  if (::getpid() != stop_pipe_owner) ::_exit(128 + signal);
  const int saved_errno = errno;
  [[maybe_unused]] const ssize_t written = ::write(stop_pipe, "!", 1);  // a full pipe is readable
  errno = saved_errno;
}

// No open file has a higher number. The limit is only the fallback, since it can be a billion.
int highest_file_number() {
  std::error_code failed;
  std::uint64_t highest = 0;
  for (std::filesystem::directory_iterator entry("/dev/fd", failed), end; !failed && entry != end;
       entry.increment(failed))
    highest = std::max(highest, whole_number(entry->path().filename().native()).value_or(0));
  if (!failed) return static_cast<int>(highest);
  return static_cast<int>(std::clamp(::sysconf(_SC_OPEN_MAX), 1L << 10, 1L << 20));
}

}  // namespace

std::filesystem::path own_program() {
  std::error_code ignored;
#ifdef __APPLE__
  std::array<char, PATH_MAX> path{};
  std::uint32_t size = path.size();
  if (::_NSGetExecutablePath(path.data(), &size) != 0) return {};
  return std::filesystem::canonical(path.data(), ignored);
#else
  return std::filesystem::read_symlink("/proc/self/exe", ignored);
#endif
}

std::vector<int> open_files_from(int first) {
  std::vector<int> numbers;
  for (int number = first, last = highest_file_number(); number <= last; ++number) {
    if (::fcntl(number, F_GETFD) >= 0) numbers.push_back(number);
  }
  return numbers;
}

bool hide_memory() {
  const rlimit none{0, 0};
  if (::setrlimit(RLIMIT_CORE, &none) != 0) return false;
#ifdef __APPLE__
  constexpr int deny_attach = 31;  // PT_DENY_ATTACH
  return ::ptrace(deny_attach, 0, nullptr, 0) == 0;
#else
  return ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) == 0;
#endif
}

bool has_swap() {
#ifdef __APPLE__
  return true;  // macOS adds swap whenever it needs some
#else
  const std::string table = read_path("/proc/swaps", 65'536, Pipes::refused).value_or("");
  return std::ranges::count(table, '\n') > 1;  // the first line is a heading
#endif
}

Result<OpenFile> catch_stop_signals() {
  // Never closed, so that a late signal neither raises SIGPIPE nor writes into another file.
  static const auto* const pipe = new Result<Pipe>(open_pipe());
  if (!*pipe) return Unexpected(pipe->error());
  stop_pipe = (*pipe)->writing.number();
  stop_pipe_owner = ::getpid();
  OpenFile readable = closed_on_exec(::dup((*pipe)->reading.number()));
  if (readable.number() < 0 || ::fcntl(stop_pipe, F_SETFL, O_NONBLOCK) != 0)
    return cannot("wait for", "signals");
  for (const int signal : {SIGTERM, SIGINT, SIGHUP}) {
    struct sigaction action{};
    ::sigaction(signal, nullptr, &action);
    if (action.sa_handler == SIG_IGN) continue;
    action.sa_handler = on_stop_signal;
    action.sa_flags = SA_RESTART;
    sigemptyset(&action.sa_mask);
    sigaddset(&action.sa_mask, signal);
    ::sigaction(signal, &action, nullptr);
    ::pthread_sigmask(SIG_UNBLOCK, &action.sa_mask, nullptr);
  }
  return readable;
}

}  // namespace quorate::os
