#include "node/server/notifier.h"

#include <algorithm>
#include <utility>

namespace quorate::notify {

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

void Notifier::use(std::vector<std::string> words) {
  const std::lock_guard lock(mutex_);
  words_ = std::move(words);
  failure_.clear();
  if (words_.empty()) queue_.clear();
}

void Notifier::send(Event event) {
  std::unique_lock lock(mutex_);
  if (words_.empty()) return;
  if (queue_.size() >= limits_.queue) {
    const Outcome dropped{"was not run, because too many notifications wait"};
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
    const Event event = std::move(queue_.front());
    queue_.pop_front();
    Program program{words_, directory_, variables_of(event), json_of(event), limits_.time_limit};
    lock.unlock();
    const Outcome outcome = run_program(std::move(program), is_stopping_);
    lock.lock();
    if (!outcome.failure.empty() || queue_.empty()) failure_ = outcome.failure;
    lock.unlock();
    report_(event, outcome);
  }
}

}  // namespace quorate::notify
