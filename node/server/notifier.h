// Runs the operator's program for each event, one after the other, on a thread of its own. Nothing
// here waits for that program, and nothing that it does changes what the node signs.
//
//   Notifier notifier(directory, {}, log);
//   notifier.use(config.on_waiting);       // and after each reload
//   notifier.send(event);
//
// From any thread. An event is tried once, and is lost when the node stops: `quorate request list`
// has all that waits.

#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace quorate::server {

// What the operator's program is told: docs/reference/files.md.
//
// Requesters choose some of these texts. So each is cut at `max_text_length` bytes, and control
// characters, invisible ones and bytes that are not UTF-8 are written as \x1b. What is left may
// still be markup to a chat or syntax to a shell: the program must treat it as data.

inline constexpr std::size_t max_text_length = 512;
inline constexpr std::size_t max_approvers = 32;  // that are named

struct Notification {
  enum class Kind {
    approval,  // a request waits for approvers
    ceremony   // a ceremony or a retirement waits for this node's operator
  };
  Kind kind = Kind::approval;
  std::string quorum{};
  std::string node{};
  std::string id{};
  std::string requester{};  // empty for a ceremony
  std::string what{};
  std::string root{};
  std::vector<std::string> may_approve{};
  std::uint64_t until_s = 0;  // unix time
  std::string command{};      // for one of `may_approve` to type
};

// One object on one line, with its line feed.
std::string json_of(const Notification& event);
// The same facts as `QUORATE_WHAT=...`.
std::vector<std::string> variables_of(const Notification& event);

// Runs one program of the operator's and waits for it. No shell reads its arguments. It has a
// session of its own, the usual signals, and nothing of the node's environment or descriptors.

struct NotifyProgram {
  // A program's name without a slash is looked up in the node's PATH.
  std::vector<std::string> command_line;
  std::filesystem::path directory;
  std::vector<std::string> variables;  // beside PATH and LANG
  std::string input;
  std::chrono::milliseconds time_limit;
};

struct NotifyOutcome {
  std::string failure;   // "ended with status 1"; empty: it ended with 0
  std::string output{};  // the beginning of what it printed, as one printable line
};

// When the time is over, or `is_stopping` becomes true, it is killed with all that it started.
NotifyOutcome run_program(NotifyProgram program, const std::atomic<bool>& is_stopping);

class Notifier {
 public:
  struct Limits {
    std::size_t queue = 64;  // further events are dropped
    unsigned burst = 20;     // runs at once; after those, one for each `pause`
    std::chrono::milliseconds pause = std::chrono::seconds(3);
    std::chrono::milliseconds time_limit = std::chrono::seconds(30);
  };
  // After each run, on the notifier's thread; and from send(), for an event that is dropped.
  using Report = std::function<void(const Notification&, const NotifyOutcome&)>;

  // The program runs in `directory`, so relative paths begin there.
  Notifier(std::filesystem::path directory, Limits limits, Report report);
  // Kills a program that still runs.
  ~Notifier();
  Notifier(const Notifier&) = delete;
  Notifier& operator=(const Notifier&) = delete;

  // The program and its arguments; empty: events are ignored. Forgets the last failure.
  void use(std::vector<std::string> arguments);
  void send(Notification event);

  // The last NotifyOutcome::failure, until a run succeeds with no event left in the queue; else
  // empty.
  std::string failure() const;

 private:
  void run();

  const std::filesystem::path directory_;
  const Limits limits_;
  const Report report_;
  std::atomic<bool> is_stopping_ = false;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::vector<std::string> command_line_;
  std::deque<Notification> queue_;
  std::string failure_;
  std::thread thread_;  // from the first event on
};

}  // namespace quorate::server
