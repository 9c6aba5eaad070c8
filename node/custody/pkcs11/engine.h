// The threads of a token: workers with one session each, because token calls block and cannot be
// cancelled, and a keeper that connects and reconnects.
//
// A caller waits for its job no longer than the deadline. A job that was not begun by then is
// withdrawn (token_busy); one that was begun is left behind, and the pool is one smaller until the
// call returns. When nobody is left, or no call came back meanwhile, the state is `suspect`, and
// callers are refused at once.
//
// The state is what the token answers to real work. One that refuses everything is not `ready`, and
// neither is one that gives nobody a session; one that refuses some work, and opens its canary, is,
// and the log says what it refused.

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

// How a token takes the work that it is given: whether it answers at all, and how long that takes.
// Reads no clock, and is used under the engine's lock.

class Pulse {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Span = std::chrono::steady_clock::duration;

  // A call goes out at `now`. It comes back, whatever the token said; or nobody waits for it any
  // more.
  void begin(Time now) { out_.insert(now); }
  void end(Time began, Time now);
  void give_up(Time began);
  // One that was given up comes back after all.
  void hear(Time now) { heard_ = now; }

  Time heard() const { return heard_; }  // when one came back last
  // For how long calls have been out, and none has come back.
  Span silence(Time now) const;
  // That its last calls took long; empty: they did not.
  std::string note() const;

 private:
  std::multiset<Time> out_;  // when the calls began that are waited for
  Time heard_{};
  Span pace_{};  // what a call takes, the last ones above all
};

// `0.5 s`, `12 s`.
std::string format_seconds(Pulse::Span span);

// What is to be done in one session. It owns all that it touches: a caller that gave up is gone
// when a slow token returns.
class Job {
 public:
  Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;
  virtual ~Job() = default;

  // On a worker's thread, three times at most. Nothing when it went well.
  virtual std::optional<Problem> attempt(Session& session) = 0;
  // What it means when the token is well (the canary opens) and still fails this job.
  virtual Code declined() const { return Code::token_suspect; }
  // How long it may run where that is longer than the deadline.
  virtual std::chrono::milliseconds timeout() const { return {}; }
  // Then it says nothing of how the token is, and some tokens do nothing else meanwhile.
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

  void start();  // and waits for the first attempt to connect
  // Ends the threads. One that hangs in the token keeps this object alive until it returns.
  void stop();

  Status run(const std::shared_ptr<Job>& job);
  Health health() const;
  bool has_late_call() const;  // one that was left behind, and has not returned
  void retry_now();
  Connection& connection() { return connection_; }

 private:
  using Clock = std::chrono::steady_clock;

  // A worker's last outcome: `crowded` says that the token gives it no session.
  struct Outcome {
    Status status;
    bool crowded = false;
  };

  void work();
  void keep();
  Outcome perform(Job& job, std::optional<Session>& session);
  Outcome judge(Job& job, const Problem& problem, const Module::Use& use);
  std::optional<Problem> attempt(Job& job, std::optional<Session>& session, const Module::Use& use);
  void discard(std::optional<Session>& session);
  void settle(const std::shared_ptr<Job>& job, Outcome outcome, std::uint64_t& rests_during);
  void give_up(const std::shared_ptr<Job>& job);
  void reconnect(const std::string& reason);
  // Once a minute, where it is the same each time.
  void complain(const std::string& message);
  // As long as the token is ready and nobody wishes to reconnect.
  void watch(std::unique_lock<std::mutex>& lock);

  // With mutex_ held.
  void set_health(Health health);
  void request_reconnect(const std::string& reason);
  std::size_t active_workers() const { return workers_ - lost_ - resting_; }

  Connection connection_;
  const std::size_t workers_;

  mutable std::mutex mutex_;
  std::condition_variable work_;      // jobs, or the end
  std::condition_variable progress_;  // of a job, of the first connection, of the end
  std::condition_variable keeper_;
  std::deque<std::shared_ptr<Job>> queue_;
  Health health_{State::absent, "not connected yet"};
  Pulse pulse_;
  std::string complaint_;  // the last, and when
  Clock::time_point complained_{};
  std::uint64_t connects_ = 0;  // attempts so far
  std::size_t long_jobs_ = 0;   // under way
  std::size_t lost_ = 0;        // workers in a call that was given up
  std::size_t resting_ = 0;     // workers without a session until the next connection
  std::size_t ended_ = 0;       // threads
  enum class Reconnect : unsigned char { none, reconnect, at_once } reconnect_ = Reconnect::none;
  enum class Life : unsigned char { running, stopping } life_ = Life::running;
  std::vector<std::thread> threads_;
};

}  // namespace quorate::custody::pkcs11
