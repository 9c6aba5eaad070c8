#include "sim/cli/run/child.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"

namespace quorate::sim {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Violation, property, time, what, request)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RunResult, seed, events, virtual_time, nodes, signatures,
                                   partials, failures, second_sessions, convictions, crashes, roots,
                                   changes, counts, probes, hash, violations)

namespace {

using Clock = std::chrono::steady_clock;

// Everything up to the pipe's end. False: it was not over in time.
bool read_all(int pipe, Clock::time_point until, std::string& into) {
  while (true) {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(until - Clock::now()).count();
    if (left <= 0) return false;
    pollfd waiting{pipe, POLLIN, 0};
    const int ready = ::poll(&waiting, 1, static_cast<int>(std::min<long>(left, 60'000)));
    if (ready < 0 && errno != EINTR) return false;
    if (ready <= 0) continue;
    char bytes[16384];
    const ssize_t n = ::read(pipe, bytes, sizeof bytes);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return true;
    into.append(bytes, static_cast<std::size_t>(n));
  }
}

}  // namespace

Child start_child([[maybe_unused]] plant::Bug bug, const std::function<void(const Say&)>& work) {
  (void)std::fflush(nullptr);  // or the child would write it once more
  int ends[2];
  QUORATE_INVARIANT(::pipe2(ends, O_CLOEXEC) == 0);
  const pid_t process = ::fork();
  QUORATE_INVARIANT(process >= 0);
  if (process != 0) {
    ::close(ends[1]);
    return {process, ends[0]};
  }
  ::close(ends[0]);  // so that its next write ends it, if the parent is killed
  prepare_process();
#if QUORATE_PLANT
  plant::plant(bug);
#endif
  work([pipe = ends[1]](std::string_view line) {
    while (!line.empty()) {
      const ssize_t n = ::write(pipe, line.data(), line.size());
      if (n <= 0) ::_exit(3);
      line.remove_prefix(static_cast<std::size_t>(n));
    }
  });
  (void)std::fflush(nullptr);
  ::_exit(0);
}

Violation Child::wait() {
  int status = 0;
  (void)::waitpid(process, &status, 0);
  ::close(std::exchange(pipe, -1));
  if (!WIFSIGNALED(status)) return {"crash", 0, "the process ended in the middle of a run"};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the simulator has one thread
  return {"crash", 0, "the process died: " + std::string(::strsignal(WTERMSIG(status)))};
}

std::optional<RunResult> run_in_child(const RunPlan& plan, plant::Bug bug,
                                      std::chrono::milliseconds timeout,
                                      const RunOptions& options) {
  Child child = start_child(bug, [&](const Say& say) { say(line_of(simulate(plan, options))); });
  std::string line;
  const bool is_over = read_all(child.pipe, Clock::now() + timeout, line);
  if (!is_over) (void)::kill(child.process, SIGKILL);
  const Violation death = child.wait();
  if (!is_over) return std::nullopt;
  if (line.ends_with('\n')) return result_of(line);
  RunResult died;
  died.seed = plan.seed;
  died.nodes = plan.nodes;
  died.violations.push_back(death);
  return died;
}

std::string line_of(const RunResult& result) {
  nlohmann::json out = result;
  out["overlaps"] = result.overlaps.to_string();
  // What a liar wrote may stand in a violation, and need not be UTF-8.
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

RunResult result_of(const std::string& line) {
  const nlohmann::json from = nlohmann::json::parse(line);
  auto out = from.get<RunResult>();
  out.overlaps = Overlaps(from["overlaps"].get<std::string>());
  return out;
}

}  // namespace quorate::sim
