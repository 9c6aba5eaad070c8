#include "node/custody/pkcs11/engine.h"

#include <sodium.h>

#include <algorithm>

#include "crypto/base/invariant.h"

namespace quorate::custody::pkcs11 {
namespace {

using std::chrono::milliseconds;

constexpr std::chrono::minutes complain_every{1};

// Randomizes `wait` by up to an eighth in either direction, so that nodes that share a network HSM
// do not all reconnect at the same moment.
milliseconds jittered(milliseconds wait) {
  const auto span = static_cast<std::uint32_t>(std::max<milliseconds::rep>(wait.count() / 4, 1));
  return wait - milliseconds(span / 2) + milliseconds(randombytes_uniform(span));
}

Unexpected<Error> refusal(const Health& health) {
  return fail(code_of(health.state), health.advice);
}

// The average latency above which a token is reported as slow. Devices typically take 1 to 100 ms
// per operation, and longer for a login.
constexpr std::chrono::milliseconds slow{500};

}  // namespace

Engine::Engine(const Config& config, std::shared_ptr<Module> module, void* functions)
    : connection_(config, std::move(module), functions), workers_(config.sessions) {
  QUORATE_INVARIANT(workers_ > 0);
}

void Engine::start() {
  std::unique_lock lock(mutex_);
  // Each thread shares ownership of the engine, because a hung token call may outlast the backend.
  threads_.emplace_back([self = shared_from_this()] { self->keep(); });
  for (std::size_t i = 0; i < workers_; ++i) {
    threads_.emplace_back([self = shared_from_this()] { self->work(); });
  }
  progress_.wait_for(lock, 2 * connection_.config().deadline, [&] { return connects_ > 0; });
}

void Engine::stop() {
  std::unique_lock lock(mutex_);
  run_state_ = RunState::stopping;
  work_.notify_all();
  monitor_wakeup_.notify_all();
  const bool all_ended = progress_.wait_for(lock, connection_.config().deadline,
                                            [&] { return ended_ == threads_.size(); });
  lock.unlock();
  for (std::thread& thread : threads_) {
    if (all_ended) {
      thread.join();
    } else {
      thread.detach();
    }
  }
  if (all_ended) connection_.disconnect();
}

bool Engine::has_late_call() const {
  const std::lock_guard lock(mutex_);
  return lost_ > 0;
}

Health Engine::health() const {
  const std::lock_guard lock(mutex_);
  Health current = health_;
  if (current.state != State::ready) return current;
  const Heartbeat::Span silence = pulse_.silence(Clock::now());
  if (silence > connection_.config().longest_silence) {
    return {State::suspect,
            "the token has not answered for " + format_seconds(silence) + "; check the device"};
  }
  const std::string slow = pulse_.note();
  if (!slow.empty()) current.note += (current.note.empty() ? "" : "; ") + slow;
  return current;
}

void Engine::retry_now() {
  const std::lock_guard lock(mutex_);
  if (health_.state == State::ready) return;
  reconnect_ = Reconnect::at_once;
  monitor_wakeup_.notify_all();
}

Status Engine::run(const std::shared_ptr<Job>& job) {
  const milliseconds deadline = connection_.config().deadline;
  std::unique_lock lock(mutex_);
  if (health_.state != State::ready) return refusal(health_);
  queue_.push_back(job);
  work_.notify_all();
  const auto is = [&](Job::Phase phase) { return job->phase_ == phase; };
  progress_.wait_for(lock, deadline, [&] { return !is(Job::Phase::waiting); });
  if (!is(Job::Phase::waiting)) {
    progress_.wait_for(lock, std::max(deadline, job->timeout()),
                       [&] { return is(Job::Phase::done); });
  }
  if (is(Job::Phase::done)) return std::move(job->status_);
  if (is(Job::Phase::waiting)) {
    queue_.erase(std::find(queue_.begin(), queue_.end(), job));
    return fail(Code::token_busy, "no session with the token became free within " +
                                      std::to_string(deadline.count()) + " ms");
  }
  give_up(job);
  return fail(Code::token_suspect,
              "the token has not answered within " + std::to_string(deadline.count()) + " ms");
}

// Abandons a running job that has timed out. The caller must hold `mutex_`.
void Engine::give_up(const std::shared_ptr<Job>& job) {
  job->phase_ = Job::Phase::abandoned;
  ++lost_;
  pulse_.give_up(job->began_);
  const bool is_silent = pulse_.heard() < job->began_;
  if (is_silent || active_workers() == 0) request_reconnect("calls to the token do not return");
}

void Engine::work() {
  std::optional<Session> session;
  // The value of `connects_` when the token last refused this worker a session. The worker takes no
  // jobs until that counter changes.
  std::uint64_t rests_during = 0;
  std::unique_lock lock(mutex_);
  for (;;) {
    work_.wait(lock, [&] {
      return run_state_ == RunState::stopping || (!queue_.empty() && rests_during != connects_);
    });
    if (run_state_ == RunState::stopping) break;
    const std::shared_ptr<Job> job = queue_.front();
    queue_.pop_front();
    job->phase_ = Job::Phase::running;
    job->began_ = Clock::now();
    const bool is_long = job->is_long();
    if (is_long) {
      ++long_jobs_;
    } else {
      pulse_.begin(job->began_);
    }
    progress_.notify_all();
    lock.unlock();
    Outcome outcome = perform(*job, session);
    lock.lock();
    if (is_long) --long_jobs_;
    settle(job, std::move(outcome), rests_during);
  }
  lock.unlock();
  discard(session);
  lock.lock();
  ++ended_;
  progress_.notify_all();
}

// Delivers a job's outcome to the waiting thread, or requeues the job if this worker got no
// session. The caller must hold `mutex_`.
void Engine::settle(const std::shared_ptr<Job>& job, Outcome outcome, std::uint64_t& rests_during) {
  if (job->phase_ == Job::Phase::abandoned) {
    --lost_;  // The job's caller has timed out, but the worker is available again.
    pulse_.hear(Clock::now());
    if (health_.state != State::ready) {
      reconnect_ = Reconnect::at_once;
      monitor_wakeup_.notify_all();
    }
    return;
  }
  if (job->is_long()) {
    pulse_.hear(Clock::now());
  } else {
    pulse_.end(job->began_, Clock::now());
  }
  if (outcome.crowded && health_.state == State::ready) {
    // The token is out of sessions. Leave the job to the other workers, if there are any.
    if (active_workers() > 1) {
      ++resting_;
      rests_during = connects_;
      job->phase_ = Job::Phase::waiting;
      queue_.push_front(job);
      work_.notify_all();
      return;
    }
    request_reconnect(outcome.status.error().message);
  }
  job->status_ = std::move(outcome.status);
  job->phase_ = Job::Phase::done;
  progress_.notify_all();
}

// Runs `job`. If a session or handle may be stale, retries once with new ones.
Engine::Outcome Engine::perform(Job& job, std::optional<Session>& session) {
  const Result<Module::Use> use = connection_.module().use(connection_.config().deadline);
  if (!use) {
    reconnect(use.error().message);
    return {Unexpected(use.error())};
  }
  std::optional<Problem> problem = attempt(job, session, *use);
  if (problem && (problem->remedy == Remedy::renew || problem->remedy == Remedy::missing)) {
    connection_.forget_handles();
    problem = attempt(job, session, *use);
  }
  if (!problem) return {Done{}};
  return classify_problem(job, *problem, *use);
}

std::optional<Problem> Engine::attempt(Job& job, std::optional<Session>& session,
                                       const Module::Use& use) {
  if (session && session->generation() != use.generation()) {
    session->abandon();
    session.reset();
  }
  if (!session) {
    Answer<Session> opened = connection_.open_session(use);
    if (!opened) return std::move(opened).error();
    session = *std::move(opened);
  }
  std::optional<Problem> problem = job.attempt(*session);
  // Some tokens leave a session stuck in the middle of an operation after an error.
  if (problem) session.reset();
  return problem;
}

// Turns a job's failure into an error code, and requests a reconnect if the token is at fault. In
// ambiguous cases the canary decides: if it opens, the failure is specific to this job.
Engine::Outcome Engine::classify_problem(Job& job, const Problem& problem, const Module::Use& use) {
  switch (problem.remedy) {
    case Remedy::wait:
      return {fail(Code::token_busy, "the token has no free session (" + problem.text +
                                         "): does another program hold them all?"),
              true};
    case Remedy::stop_login:
      reconnect(problem.text);
      return {fail(Code::pin_refused, problem.text)};
    case Remedy::renew: reconnect(problem.text); return {fail(Code::token_suspect, problem.text)};
    case Remedy::missing:
    case Remedy::report:
    case Remedy::suspect: break;
  }
  Answer<Session> fresh = connection_.open_session(use);
  bool is_healthy = fresh && connection_.check_canary(*fresh);
  if (is_healthy && problem.remedy == Remedy::suspect && !job.is_long()) {
    // A device error may be transient, so a blob counts as damaged only if a healthy token rejects
    // it a second time.
    const std::optional<Problem> retry_problem = job.attempt(*fresh);
    if (!retry_problem) return {Done{}};
    is_healthy = retry_problem->remedy == Remedy::suspect;
  }
  if (is_healthy && problem.remedy == Remedy::missing)
    return {fail(Code::key_missing, problem.text)};
  if (is_healthy && problem.remedy == Remedy::report) {
    complain(problem.text + ": this is a bug in quorate-node, or `quorate-node init` went wrong");
    return {fail(Code::internal, problem.text)};
  }
  if (is_healthy) {
    complain(problem.text + ", although the token can decrypt the node's test value");
    return {fail(job.declined(),
                 problem.text +
                     ", although the token can decrypt the node's test value; if a share is "
                     "damaged, run `quorate root repair`, and never restore a backup")};
  }
  reconnect(problem.text);
  return {fail(Code::token_suspect, problem.text)};
}

void Engine::discard(std::optional<Session>& session) {
  if (!session) return;
  const Result<Module::Use> use = connection_.module().use(connection_.config().deadline);
  if (!use || use->generation() != session->generation()) session->abandon();
  session.reset();
}

void Engine::reconnect(const std::string& reason) {
  const std::lock_guard lock(mutex_);
  request_reconnect(reason);
}

void Engine::complain(const std::string& message) {
  const auto& log = connection_.config().log;
  if (!log) return;
  const std::lock_guard lock(mutex_);
  const auto now = Clock::now();
  if (message == complaint_ && now - complained_ < complain_every) return;
  complaint_ = message;
  complained_ = now;
  log("custody: " + message);
}

void Engine::request_reconnect(const std::string& reason) {
  if (health_.state != State::ready) return;  // The keeper is already reconnecting.
  set_health({State::suspect, reason + "; the node is reconnecting"});
  reconnect_ = Reconnect::reconnect;
  monitor_wakeup_.notify_all();
}

void Engine::set_health(Health health) {
  if (health.state != health_.state || health.note != health_.note) {
    if (const auto& log = connection_.config().log) {
      log("custody: " + formatted(health) + (health.note.empty() ? "" : "; but " + health.note));
    }
  }
  health_ = std::move(health);
  if (health_.state == State::ready) return;
  // Fail the queued jobs now, so that their callers do not wait for an unavailable token.
  for (const std::shared_ptr<Job>& job : queue_) {
    job->status_ = refusal(health_);
    job->phase_ = Job::Phase::done;
  }
  queue_.clear();
  progress_.notify_all();
}

// A node may receive no request for hours. Polling lets it report an unplugged device during that
// time.
void Engine::watch(std::unique_lock<std::mutex>& lock) {
  const milliseconds interval = connection_.config().poll_every;
  const auto is_over = [&] {
    return run_state_ == RunState::stopping || reconnect_ != Reconnect::none;
  };
  while (!monitor_wakeup_.wait_for(lock, interval, is_over)) {
    const auto began = Clock::now();
    if (long_jobs_ > 0 || began - pulse_.heard() < interval) continue;
    pulse_.begin(began);
    lock.unlock();
    Health polled = connection_.poll_health();
    lock.lock();
    pulse_.give_up(began);  // A poll is not real work, so its latency is not recorded.
    if (polled.state != State::ready) {
      request_reconnect(polled.advice);
    } else if (health_.state == State::ready) {
      set_health(std::move(polled));
    }
  }
}

void Engine::keep() {
  const Config& config = connection_.config();
  milliseconds wait = config.first_wait;
  std::unique_lock lock(mutex_);
  while (run_state_ != RunState::stopping) {
    reconnect_ = Reconnect::none;
    lock.unlock();
    Health health = connection_.connect();
    lock.lock();
    set_health(std::move(health));
    ++connects_;
    resting_ = 0;
    work_.notify_all();
    progress_.notify_all();
    const auto attempted_at = Clock::now();
    if (health_.state == State::ready) {
      watch(lock);
      // Reset the backoff only if the connection lasted, so that a token that fails right after
      // each connection does not cause a tight loop.
      if (Clock::now() - attempted_at > config.first_wait) wait = config.first_wait;
    }
    if (health_.state != State::ready && Clock::now() - attempted_at < wait) {
      monitor_wakeup_.wait_until(lock, attempted_at + jittered(wait), [&] {
        return run_state_ == RunState::stopping || reconnect_ == Reconnect::at_once;
      });
      wait = std::min(2 * wait, config.longest_wait);
    }
  }
  ++ended_;
  progress_.notify_all();
}

void Heartbeat::end(Time began, Time now) {
  give_up(began);
  hear(now);
  pace_ = (pace_ + (now - began)) / 2;
}

void Heartbeat::give_up(Time began) {
  if (const auto found = out_.find(began); found != out_.end()) out_.erase(found);
}

Heartbeat::Span Heartbeat::silence(Time now) const {
  return out_.empty() ? Span{} : now - std::max(*out_.begin(), heard_);
}

std::string Heartbeat::note() const {
  if (pace_ <= slow) return {};
  return "slow: it takes " + format_seconds(pace_) + " for an operation";
}

std::string format_seconds(Heartbeat::Span span) {
  const auto tenths = std::chrono::duration_cast<std::chrono::milliseconds>(span).count() / 100;
  const std::string whole = std::to_string(tenths / 10);
  return (tenths < 100 ? whole + "." + std::to_string(tenths % 10) : whole) + " s";
}

}  // namespace quorate::custody::pkcs11
