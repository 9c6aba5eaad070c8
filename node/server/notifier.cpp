#include "node/server/notifier.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "platform/os/process.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::server {

Notifier::Notifier(std::filesystem::path directory, Limits limits, Report report)
    : directory_(std::move(directory)), limits_(limits), report_(std::move(report)) {}

Notifier::~Notifier() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    changed_.notify_one();
  }
  if (thread_.joinable()) thread_.join();
}

void Notifier::use(std::vector<std::string> arguments) {
  const std::lock_guard lock(mutex_);
  command_line_ = std::move(arguments);
  failure_.clear();
  if (command_line_.empty()) queue_.clear();
}

void Notifier::send(Notification event) {
  std::unique_lock lock(mutex_);
  if (command_line_.empty()) return;
  if (queue_.size() >= limits_.queue) {
    const NotifyOutcome dropped{"was not run, because too many notifications wait"};
    failure_ = dropped.failure;
    lock.unlock();
    report_(event, dropped);
    return;
  }
  queue_.push_back(std::move(event));
  if (!thread_.joinable()) thread_ = std::thread([this] { run(); });
  changed_.notify_one();
}

std::string Notifier::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

void Notifier::run() {
  using Clock = std::chrono::steady_clock;
  const auto credit = limits_.pause * (limits_.burst - 1);
  Clock::time_point paid_until = Clock::now();
  while (true) {
    std::unique_lock lock(mutex_);
    if (const auto owed = paid_until - Clock::now() - credit; owed > Clock::duration::zero())
      changed_.wait_for(lock, owed, [this] { return is_stopping_.load(); });
    changed_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
    if (is_stopping_) return;
    paid_until = std::max(paid_until, Clock::now()) + limits_.pause;
    const Notification event = std::move(queue_.front());
    queue_.pop_front();
    NotifyProgram program{command_line_, directory_, variables_of(event), json_of(event),
                          limits_.time_limit};
    lock.unlock();
    const NotifyOutcome outcome = run_program(std::move(program), is_stopping_);
    lock.lock();
    if (!outcome.failure.empty() || queue_.empty()) failure_ = outcome.failure;
    lock.unlock();
    report_(event, outcome);
  }
}

namespace {

std::string as_text(std::string_view raw) {
  return utf8::printable(raw.substr(0, max_text_length)) +
         (raw.size() > max_text_length ? "..." : "");
}

struct Fact {
  const char* key;
  const char* variable;
  std::string text;
};

std::vector<Fact> facts_of(const Notification& event) {
  return {{"event", "QUORATE_EVENT",
           event.kind == Notification::Kind::approval ? "approval" : "ceremony"},
          {"quorum", "QUORATE_QUORUM", as_text(event.quorum)},
          {"node", "QUORATE_NODE", as_text(event.node)},
          {"id", "QUORATE_ID", as_text(event.id)},
          {"requester", "QUORATE_REQUESTER", as_text(event.requester)},
          {"what", "QUORATE_WHAT", as_text(event.what)},
          {"root", "QUORATE_ROOT", as_text(event.root)},
          {"until", "QUORATE_UNTIL", text::rfc3339(std::min(event.until_s, text::last_second))},
          {"command", "QUORATE_COMMAND", as_text(event.command)}};
}

std::vector<std::string> approvers_of(const Notification& event) {
  std::vector<std::string> names;
  for (const std::string& name : event.may_approve) {
    if (names.size() == max_approvers) break;
    names.push_back(as_text(name));
  }
  return names;
}

constexpr std::size_t max_output_size = 512;
constexpr int poll_interval_ms = 20;

// 0, or why it did not start.
int spawn(NotifyProgram& program, const OpenFile& input, const OpenFile& output, pid_t& child) {
  os::Spawning spawning;
  spawning.give(input, STDIN_FILENO);
  spawning.give(output, STDOUT_FILENO);
  spawning.give(output, STDERR_FILENO);
  spawning.isolate_in(program.directory.c_str());
  spawning.start_own_session();
  program.variables.emplace_back("PATH=/usr/local/bin:/usr/bin:/bin");
  program.variables.emplace_back("LANG=C.UTF-8");
  return spawning.run(program.command_line, program.variables, child);
}

// The rest is read too, and dropped, so that a program that prints much does not block.
void take_output(OpenFile& pipe, std::string& output, int wait_ms) {
  pollfd ready{pipe.number(), POLLIN, 0};  // a closed one is passed over: this only waits then
  if (::poll(&ready, 1, wait_ms) <= 0) return;
  std::array<char, 4096> chunk{};
  const ssize_t size = ::read(pipe.number(), chunk.data(), chunk.size());
  if (size == 0) pipe.close_now();
  if (size <= 0) return;
  output.append(chunk.data(),
                std::min(static_cast<std::size_t>(size), max_output_size - output.size()));
}

std::string failure_of(int status) {
  if (WIFSIGNALED(status)) return "was ended by signal " + std::to_string(WTERMSIG(status));
  return WEXITSTATUS(status) == 0 ? "" : "ended with status " + std::to_string(WEXITSTATUS(status));
}

NotifyOutcome not_started(int error) {
  return {"did not start: " + std::generic_category().message(error)};
}

}  // namespace

std::string json_of(const Notification& event) {
  nlohmann::json object;
  for (const Fact& fact : facts_of(event)) object[fact.key] = fact.text;
  object["may_approve"] = approvers_of(event);
  return object.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) + "\n";
}

std::vector<std::string> variables_of(const Notification& event) {
  std::vector<std::string> variables = {"QUORATE_MAY_APPROVE=" + joined(approvers_of(event))};
  for (const Fact& fact : facts_of(event)) variables.push_back(fact.variable + ("=" + fact.text));
  return variables;
}

NotifyOutcome run_program(NotifyProgram program, const std::atomic<bool>& is_stopping) {
  const Result<OpenFile> input = temporary_file(bytes_of(program.input));
  std::array<int, 2> ends{};
  if (!input || ::pipe2(ends.data(), O_CLOEXEC) != 0) return not_started(errno);
  OpenFile printed(ends[0]);
  pid_t child = 0;
  if (const int error = spawn(program, *input, OpenFile(ends[1]), child); error != 0)
    return not_started(error);

  const auto deadline = std::chrono::steady_clock::now() + program.time_limit;
  std::string output;
  std::string failure;
  int status = 0;
  pid_t ended = 0;
  while ((ended = ::waitpid(child, &status, WNOHANG)) == 0) {
    if (failure.empty() && (is_stopping || std::chrono::steady_clock::now() >= deadline)) {
      ::kill(-child, SIGKILL);
      failure = is_stopping ? "was killed, because the node is stopping"
                            : "took too long, and was killed";
    }
    take_output(printed, output, poll_interval_ms);
  }
  take_output(printed, output, 0);
  if (failure.empty())
    failure = ended == child ? failure_of(status) : "ended with an unknown status";
  while (output.ends_with('\n')) output.pop_back();
  return {failure, utf8::printable(output)};
}

}  // namespace quorate::server
