#include "node/server/run_program.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "platform/os/spawning.h"
#include "platform/text/utf8.h"

namespace quorate::notify {
namespace {

constexpr std::size_t output_kept = 512;
constexpr int between_looks_ms = 20;

// 0, or why it did not start.
int spawn(Program& program, const OpenFile& input, const OpenFile& output, pid_t& child) {
  process::Spawning spawning;
  spawning.give(input, STDIN_FILENO);
  spawning.give(output, STDOUT_FILENO);
  spawning.give(output, STDERR_FILENO);
  spawning.close_other_files();
  spawning.start_in(program.directory.c_str());
  spawning.start_own_session();
  program.variables.emplace_back("PATH=/usr/local/bin:/usr/bin:/bin");
  program.variables.emplace_back("LANG=C.UTF-8");
  return spawning.run(program.words, program.variables, child);
}

// The rest is read too, and dropped, so that a program that prints much does not block.
void take_output(OpenFile& pipe, std::string& kept, int wait_ms) {
  pollfd ready{pipe.number(), POLLIN, 0};  // a closed one is passed over: this only waits then
  if (::poll(&ready, 1, wait_ms) <= 0) return;
  std::array<char, 4096> chunk{};
  const ssize_t size = ::read(pipe.number(), chunk.data(), chunk.size());
  if (size == 0) pipe.close_now();
  if (size <= 0) return;
  kept.append(chunk.data(), std::min(static_cast<std::size_t>(size), output_kept - kept.size()));
}

std::string failure_of(int status) {
  if (WIFSIGNALED(status)) return "was ended by signal " + std::to_string(WTERMSIG(status));
  return WEXITSTATUS(status) == 0 ? "" : "ended with status " + std::to_string(WEXITSTATUS(status));
}

Outcome not_started(int error) {
  return {"did not start: " + std::generic_category().message(error)};
}

}  // namespace

Outcome run_program(Program program, const std::atomic<bool>& is_stopping) {
  // A file, unlike a pipe, does not care whether the program reads it.
  const OpenFile input(::memfd_create("event", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (input.number() < 0 || !write_all(input.number(), bytes_of(program.input)) ||
      ::lseek(input.number(), 0, SEEK_SET) != 0 || ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return not_started(errno);
  }
  OpenFile printed(ends[0]);
  pid_t child = 0;
  if (const int error = spawn(program, input, OpenFile(ends[1]), child); error != 0)
    return not_started(error);

  const auto deadline = std::chrono::steady_clock::now() + program.time_limit;
  std::string output;
  std::string failure;
  int status = 0;
  pid_t ended = 0;
  while ((ended = ::waitpid(child, &status, WNOHANG)) == 0) {
    if (failure.empty() && (is_stopping || std::chrono::steady_clock::now() >= deadline)) {
      ::kill(-child, SIGKILL);
      failure =
          is_stopping ? "was killed, because the node stops" : "took too long, and was killed";
    }
    take_output(printed, output, between_looks_ms);
  }
  take_output(printed, output, 0);
  if (failure.empty()) failure = ended == child ? failure_of(status) : "ended unnoticed";
  while (output.ends_with('\n')) output.pop_back();
  return {failure, utf8::printable(output)};
}

}  // namespace quorate::notify
