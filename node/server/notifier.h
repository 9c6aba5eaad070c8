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
#include <deque>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "node/server/event.h"
#include "node/server/run_program.h"

namespace quorate::notify {

class Notifier {
 public:
  struct Limits {
    std::size_t queue = 64;  // further events are dropped
    unsigned burst = 20;     // runs at once; after those, one for each `pause`
    std::chrono::milliseconds pause = std::chrono::seconds(3);
    std::chrono::milliseconds time_limit = std::chrono::seconds(30);
  };
  // After each run, on the notifier's thread; and from send(), for an event that is dropped.
  using Report = std::function<void(const Event&, const Outcome&)>;

  // The program runs in `directory`, so relative paths begin there.
  Notifier(std::filesystem::path directory, Limits limits, Report report);
  // Kills a program that still runs.
  ~Notifier();
  Notifier(const Notifier&) = delete;
  Notifier& operator=(const Notifier&) = delete;

  // The program and its arguments; empty: events are ignored. Forgets the last failure.
  void use(std::vector<std::string> words);
  void send(Event event);

  // The last Outcome::failure, until a run succeeds with no event left in the queue; else empty.
  std::string failure() const;

 private:
  void run();

  const std::filesystem::path directory_;
  const Limits limits_;
  const Report report_;
  std::atomic<bool> is_stopping_ = false;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::vector<std::string> words_;
  std::deque<Event> queue_;
  std::string failure_;
  std::thread thread_;  // from the first event on
};

}  // namespace quorate::notify
