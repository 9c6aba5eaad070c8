#include "sim/cli/run/swarm.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <optional>

#include <poll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/cli/run/child.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

using Clock = std::chrono::steady_clock;

double cpu_seconds_of_children() {
  rusage usage{};
  (void)getrusage(RUSAGE_CHILDREN, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

// A run's memory is many small pieces, and looking up their pages takes a twentieth of its time.
// tcmalloc makes the heap of this block from now on; other allocators just give it back.
void request_huge_pages() {
  constexpr std::size_t huge_page = std::size_t{2} << 20;
  constexpr std::size_t size = 64 * huge_page;
  void* block = std::aligned_alloc(huge_page, size);
  if (block != nullptr) (void)::madvise(block, size, MADV_HUGEPAGE);
  std::free(block);
}

// The child's side: a line when a seed begins, and a line with what came of it.
void work(const SwarmOptions& options, std::size_t workers, Seed next, const Say& say) {
  request_huge_pages();
  // A terminal tells the whole group that somebody pressed Ctrl-C, and a seed that it ended would
  // look like one that crashed. Whoever began this process ends it.
  (void)std::signal(SIGINT, SIG_IGN);
  (void)std::signal(SIGTERM, SIG_IGN);
  for (Seed seed = next;; seed += workers) {
    const bool is_over = options.max_seeds != 0 && seed >= options.first + options.max_seeds;
    if (is_over) break;
    say("begin " + std::to_string(seed) + "\n");
    RunResult result = simulate(draw_plan(seed, options.overrides), {});
    if (options.runs_twice && result.violations.empty()) {
      // Memory lies elsewhere the second time, and the machine's clock has gone on.
      if (simulate(draw_plan(seed, options.overrides), {}).hash != result.hash) {
        result.violations.push_back({"P14", result.virtual_time, "two runs of one seed differ"});
      }
    }
    say(line_of(result));
  }
}

struct Worker : Child {
  std::string buffer{};
  std::optional<Seed> running{};
};

class Swarm {
 public:
  Swarm(const SwarmOptions& options, const std::function<void(const SwarmReport&)>& progress)
      : options_(options), progress_(progress), begun_(Clock::now()) {}

  SwarmReport run() {
    workers_.resize(std::max(1U, options_.jobs));
    for (unsigned i = 0; i < workers_.size(); ++i) start(i, options_.first + i);
    while (is_anybody_working() && !is_time_over() && !has_what_was_sought()) {
      wait_a_second();
      report_.wall_seconds = std::chrono::duration<double>(Clock::now() - begun_).count();
      if (progress_) progress_(report_);
    }
    for (Worker& worker : workers_) stop(worker);
    report_.wall_seconds = std::chrono::duration<double>(Clock::now() - begun_).count();
    report_.cpu_seconds = cpu_seconds_of_children() - cpu_before_;
    std::sort(report_.failures.begin(), report_.failures.end(),
              [](const SwarmFailure& a, const SwarmFailure& b) { return a.seed < b.seed; });
    return report_;
  }

 private:
  bool has_what_was_sought() const {
    if (options_.is_stopped && options_.is_stopped()) return true;
    if (options_.stops_at_first && !report_.failures.empty()) return true;
    return std::ranges::any_of(report_.failures, [this](const SwarmFailure& failure) {
      return options_.stops_at.contains(failure.property);
    });
  }
  bool is_anybody_working() const {
    return std::ranges::any_of(workers_, [](const Worker& worker) { return worker.pipe >= 0; });
  }
  bool is_time_over() const {
    return options_.minutes > 0 &&
           Clock::now() - begun_ > std::chrono::duration<double>(options_.minutes * 60);
  }

  void start(unsigned index, Seed next) {
    workers_[index] = {start_child(
        options_.bug, [&](const Say& say) { work(options_, workers_.size(), next, say); })};
  }

  static void stop(Worker& worker) {
    if (worker.pipe < 0) return;
    (void)::kill(worker.process, SIGKILL);
    (void)worker.wait();
  }

  void wait_a_second() {
    std::vector<pollfd> waiting;
    for (const Worker& worker : workers_) waiting.push_back({worker.pipe, POLLIN, 0});
    if (::poll(waiting.data(), waiting.size(), 1000) <= 0) return;
    for (unsigned i = 0; i < workers_.size(); ++i) {
      if (waiting[i].revents != 0) read(i);
    }
  }

  void read(unsigned index) {
    Worker& worker = workers_[index];
    char bytes[65536];
    const ssize_t n = ::read(worker.pipe, bytes, sizeof bytes);
    if (n < 0 && errno == EINTR) return;
    if (n <= 0) {
      bury(index);
      return;
    }
    worker.buffer.append(bytes, static_cast<std::size_t>(n));
    std::size_t end = 0;
    while ((end = worker.buffer.find('\n')) != std::string::npos) {
      const std::string line = worker.buffer.substr(0, end);
      worker.buffer.erase(0, end + 1);
      if (line.starts_with("begin ")) {
        worker.running = std::stoull(line.substr(6));
      } else {
        worker.running.reset();
        add(result_of(line));
      }
    }
  }

  // A process that ended: well, when its seeds were done; otherwise the seed it was at killed it.
  void bury(unsigned index) {
    Worker& worker = workers_[index];
    const Violation died = worker.wait();
    if (!worker.running) return;
    report_.failures.push_back({*worker.running, died.property, died.what});
    ++report_.seeds;
    const Seed next = *worker.running + workers_.size();
    if (!options_.stops_at_first) start(index, next);
  }

  void add(const RunResult& result) {
    ++report_.seeds;
    report_.events += result.events;
    const double hours = static_cast<double>(result.virtual_time) / static_cast<double>(hour);
    report_.virtual_hours += hours;
    report_.node_hours += hours * static_cast<double>(result.nodes);
    report_.signatures += result.signatures;
    report_.partials += result.partials;
    report_.refused += result.failures;
    report_.second_sessions += result.second_sessions;
    report_.convictions += result.convictions;
    report_.crashes += result.crashes;
    report_.roots += result.roots;
    for (const auto& [kind, count] : result.changes) report_.changes[kind] += count;
    for (const auto& [counter, count] : result.counts) report_.counts[counter] += count;
    for (const std::string& probe : result.probes) ++report_.probes[probe];
    for (std::size_t bit = 0; bit < result.overlaps.size(); ++bit)
      report_.overlaps.at(bit) += result.overlaps[bit] ? 1U : 0U;
    if (!result.violations.empty()) {
      const Violation& first = result.violations.front();
      report_.failures.push_back({result.seed, first.property, first.what});
    }
  }

  const SwarmOptions& options_;
  const std::function<void(const SwarmReport&)>& progress_;
  const Clock::time_point begun_;
  const double cpu_before_ = cpu_seconds_of_children();
  std::vector<Worker> workers_;
  SwarmReport report_;
};

}  // namespace

SwarmReport swarm(const SwarmOptions& options,
                  const std::function<void(const SwarmReport&)>& progress) {
  return Swarm(options, progress).run();
}

}  // namespace quorate::sim
