// Preloaded into a program, this puts its wall clock ahead by as many seconds as the file says that
// $QUORATE_TEST_CLOCK names. The file is read each time, so a test can set the clock of a running
// node.

#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <ctime>

namespace {

long seconds_ahead() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody writes the environment by now
  const char* const file = std::getenv("QUORATE_TEST_CLOCK");
  const int descriptor = file == nullptr ? -1 : ::open(file, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return 0;
  std::array<char, 32> text{};
  const ssize_t length = ::read(descriptor, text.data(), text.size() - 1);
  (void)::close(descriptor);
  return length > 0 ? std::strtol(text.data(), nullptr, 10) : 0;
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): libc's own forms
extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  if (::syscall(SYS_clock_gettime, clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME) now->tv_sec += seconds_ahead();
  return 0;
}

extern "C" std::time_t time(std::time_t* out) noexcept {
  timespec now{};
  (void)clock_gettime(CLOCK_REALTIME, &now);
  if (out != nullptr) *out = now.tv_sec;
  return now.tv_sec;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
