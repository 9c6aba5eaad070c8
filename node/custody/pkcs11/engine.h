// PKCS#11 calls block and cannot be cancelled, so a hung token could hang the node. `Engine` runs
// the calls on worker threads, each with its own session. A further thread, the keeper, connects to
// the token and reconnects after failures.
//
// A caller waits up to one deadline for a worker to start its job, and up to another for the job to
// finish. A job that does not start in time is withdrawn (`token_busy`). A job that does not finish
// in time is abandoned (`token_suspect`), and its worker is lost until the call returns. If no
// worker remains, or no other call has returned in the meantime, the state becomes `suspect` and
// further jobs fail immediately.
//
// The state reflects how the token handles real work. A token that rejects every operation, or
// grants no session at all, is not `ready`. A token that rejects some operations but still opens
// the canary stays `ready`, and the rejections are logged.

#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "node/custody/pkcs11/connection.h"

namespace quorate::custody::pkcs11 {

// Tracks whether the token responds and how long its calls take. The caller supplies the time and
// must hold the engine's mutex.
class Heartbeat {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Span = std::chrono::steady_clock::duration;

  // `begin()` records the start of a call. It is followed by `end()` when the call returns,
  // successfully or not, or by `give_up()` when the caller stops waiting.
  void begin(Time now) { out_.insert(now); }
  void end(Time began, Time now);
  void give_up(Time began);
  // Records a response without measuring its latency, as for an abandoned call that finally
  // returns.
  void hear(Time now) { heard_ = now; }

  Time heard() const { return heard_; }  // the time of the latest response
  // Returns how long calls have been outstanding without any response, or zero if none is
  // outstanding.
  Span silence(Time now) const;
  // Returns a warning if recent calls were slow, and an empty string otherwise.
  std::string note() const;

 private:
  std::multiset<Time> out_;  // the start times of the outstanding calls
  Time heard_{};
  Span pace_{};  // the exponential moving average of the latency
};

// Formats a duration as, for example, "0.5 s" or "12 s".
std::string format_seconds(Heartbeat::Span span);

// An operation that runs in one session. A job must own all the data that it accesses, because it
// keeps running after its caller has timed out and returned.
class Job {
 public:
  Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;
  virtual ~Job() = default;

  // Runs the operation on a worker thread, and returns nothing on success. A worker makes up to
  // three attempts, so the operation must be safe to repeat.
  virtual std::optional<Problem> attempt(Session& session) = 0;
  // Returns the error code to report if the token opens the canary but still rejects this job.
  virtual Code declined() const { return Code::token_suspect; }
  // Returns the job's time limit if it needs more than the configured deadline, and zero otherwise.
  virtual std::chrono::milliseconds timeout() const { return {}; }
  // A long job is excluded from the latency and silence measurements. Polling pauses while it runs,
  // because some tokens do nothing else in the meantime.
  bool is_long() const { return timeout() > std::chrono::milliseconds{}; }

 private:
  friend class Engine;
  enum class Phase : unsigned char { waiting, running, done, abandoned };
  Phase phase_ = Phase::waiting;
  std::chrono::steady_clock::time_point began_{};
  Status status_;
};

class Engine : public std::enable_shared_from_this<Engine> {
 public:
  Engine(const Config& config, std::shared_ptr<Module> module, void* functions);
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;
  ~Engine() = default;

  // Starts the threads, and waits up to twice the deadline for the first connection attempt.
  void start();
  // Stops the threads. A thread that is stuck in the token is detached, and keeps this object alive
  // until its call returns.
  void stop();

  // Queues `job` and blocks until it finishes or times out.
  Status run(const std::shared_ptr<Job>& job);
  Health health() const;
  bool has_late_call() const;  // Returns whether an abandoned job is still running in the token.
  void retry_now();
  Connection& connection() { return connection_; }

 private:
  using Clock = std::chrono::steady_clock;

  // The result of a job. `crowded` means that the token refused the worker a session.
  struct Outcome {
    Status status;
    bool crowded = false;
  };

  // These are the main loops of a worker and of the keeper.
  void work();
  void keep();
  Outcome perform(Job& job, std::optional<Session>& session);
  Outcome classify_problem(Job& job, const Problem& problem, const Module::Use& use);
  std::optional<Problem> attempt(Job& job, std::optional<Session>& session, const Module::Use& use);
  void discard(std::optional<Session>& session);
  void settle(const std::shared_ptr<Job>& job, Outcome outcome, std::uint64_t& rests_during);
  void give_up(const std::shared_ptr<Job>& job);
  void reconnect(const std::string& reason);
  // Logs `message`. Consecutive identical messages are logged at most once a minute.
  void complain(const std::string& message);
  // Polls an idle token, and returns when a reconnect is requested or the engine stops.
  void watch(std::unique_lock<std::mutex>& lock);

  // The caller of these three methods must hold `mutex_`.
  void set_health(Health health);
  void request_reconnect(const std::string& reason);
  std::size_t active_workers() const { return workers_ - lost_ - resting_; }

  Connection connection_;
  const std::size_t workers_;

  mutable std::mutex mutex_;
  std::condition_variable work_;      // wakes workers for a job or for shutdown
  std::condition_variable progress_;  // signals job progress, connection attempts, thread exits
  std::condition_variable monitor_wakeup_;
  std::deque<std::shared_ptr<Job>> queue_;
  Health health_{State::absent, "not connected yet"};
  Heartbeat pulse_;
  std::string complaint_;  // the message that `complain()` logged last
  Clock::time_point complained_{};
  std::uint64_t connects_ = 0;  // completed connection attempts
  std::size_t long_jobs_ = 0;   // long jobs that are running
  std::size_t lost_ = 0;        // workers that are stuck in an abandoned job
  std::size_t resting_ = 0;     // workers that have no session until the next connection
  std::size_t ended_ = 0;       // threads that have exited
  enum class Reconnect : unsigned char { none, reconnect, at_once } reconnect_ = Reconnect::none;
  enum class RunState : unsigned char { running, stopping } run_state_ = RunState::running;
  std::vector<std::thread> threads_;
};

}  // namespace quorate::custody::pkcs11
