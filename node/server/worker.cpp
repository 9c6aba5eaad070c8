#include "node/server/worker.h"

#include <sched.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <future>

#include "crypto/base/invariant.h"
#include "proto/statement/release.h"
#include "proto/wire/spare_messages.h"

namespace quorate::server {
namespace {

// For a statement that it does not have, a node searches its newest texts and every segment.
bool is_search_for_statement(const wire::v1::Ask& call) {
  return call.has_held() && call.held().type() == statement::stored_statement_type;
}

// Waking a thread costs as much as one or two of them.
constexpr std::size_t smallest_slice = 4;

std::size_t default_threads() {
  cpu_set_t usable;
  if (::sched_getaffinity(0, sizeof usable, &usable) != 0) return 1;
  return static_cast<std::size_t>(std::clamp(CPU_COUNT(&usable) - 1, 1, 8));
}

}  // namespace

Worker::Worker(Handle handle, Limits limits, AfterCallback afterwards)
    : handle_(std::move(handle)), limits_(limits), afterwards_(std::move(afterwards)) {
  thread_ = std::thread([this] { run(); });  // last: it sees all members
}

Worker::~Worker() { stop(); }

void Worker::call(const Caller& caller, wire::v1::Ask call, Reply reply) {
  {
    std::unique_lock lock(mutex_);
    if (!is_stopping_ && has_capacity_for(caller)) {
      (caller.is_guest ? guests_ : queue_of(caller.identity))
          .push_back({{caller.identity, std::move(call), caller.protocol, caller.is_guest},
                      std::move(reply)});
      if (!caller.is_guest) ++waiting_;
      lock.unlock();  // else the worker would wake only to wait for the lock
      changed_.notify_one();
      return;
    }
    if (!is_stopping_) {
      reply(come_again(Code::busy, "too many requests are queued"));
      return;
    }
  }
  reply(refusal({Code::stopping, "this node is stopping"}));
}

void Worker::post(Task task) {
  const std::lock_guard lock(mutex_);
  if (is_stopping_) return;
  tasks_.push_back(std::move(task));
  changed_.notify_one();
}

void Worker::post_chore(Task chore) {
  const std::lock_guard lock(mutex_);
  if (is_stopping_) return;
  chores_.push_back(std::move(chore));
  changed_.notify_one();
}

void Worker::retry_parked() {
  const std::lock_guard lock(mutex_);
  for (; !parked_.empty(); parked_.pop_back()) {  // the last first, so that the first ends in front
    Waiting& last = parked_.back();
    if (!last.incoming_call.is_guest) ++waiting_;
    (last.incoming_call.is_guest ? guests_ : queue_of(last.incoming_call.client))
        .push_front(std::move(last));
  }
}

void Worker::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    changed_.notify_one();
  }
  if (thread_.joinable()) thread_.join();
}

void Worker::run() {
  const auto has_asks = [this] { return waiting_ > 0 || !guests_.empty(); };
  bool is_batch_next = false;  // a chore has run since the last
  while (true) {
    std::unique_lock lock(mutex_);
    changed_.wait(
        lock, [&] { return is_stopping_ || !tasks_.empty() || !chores_.empty() || has_asks(); });
    if (is_stopping_) break;
    const bool takes_chore = tasks_.empty() && !chores_.empty() && !(is_batch_next && has_asks());
    if (takes_chore || !tasks_.empty()) {
      std::deque<Task>& from = takes_chore ? chores_ : tasks_;
      const Task task = std::move(from.front());
      from.pop_front();
      lock.unlock();
      task();
      is_batch_next = is_batch_next || takes_chore;
      continue;
    }
    is_batch_next = false;
    std::vector<Waiting> batch = take_batch();
    lock.unlock();
    const std::size_t calls = batch.size();
    serve(std::move(batch));
    if (afterwards_) afterwards_(calls);
  }
  // Nobody adds to the queues any more.
  const auto refuse = [](const std::deque<Waiting>& calls) {
    for (const Waiting& waiting : calls) {
      waiting.reply(refusal({Code::stopping, "this node is stopping"}));
    }
  };
  for (const auto& [client, calls] : queues_) refuse(calls);
  refuse(guests_);
  refuse(parked_);
  guests_.clear();
  queues_.clear();
  round_robin_.clear();
  waiting_ = 0;
  parked_.clear();
}

bool Worker::has_waiting_calls() {
  const std::lock_guard lock(mutex_);
  return waiting_ > 0 || !guests_.empty();
}

bool Worker::has_capacity_for(const Caller& caller) const {
  if (caller.is_guest) return guests_.size() < limits_.guest_queue;
  const auto queue = queues_.find(caller.identity);
  return waiting_ < limits_.queue &&
         (queue == queues_.end() || queue->second.size() < limits_.per_client);
}

bool Worker::can_park(const IncomingCall& incoming) const {
  std::size_t alike = 0;
  std::size_t of_client = 0;
  for (const Waiting& waiting : parked_) {
    if (waiting.incoming_call.is_guest == incoming.is_guest) ++alike;
    if (waiting.incoming_call.client == incoming.client) ++of_client;
  }
  return alike < (incoming.is_guest ? limits_.guests_parked : limits_.parked) &&
         of_client < limits_.parked_per_client;
}

// For somebody who adds to it at once: a client without asks gets a turn here.
std::deque<Worker::Waiting>& Worker::queue_of(const ed25519::Point& client) {
  const auto [queue, is_new] = queues_.try_emplace(client);
  if (is_new) round_robin_.push_back(client);
  return queue->second;
}

std::vector<Worker::Waiting> Worker::take_batch() {
  std::vector<Waiting> batch;
  batch.reserve(std::min(waiting_, limits_.batch));
  std::size_t histories = 0;
  std::size_t searches = 0;
  std::vector<ed25519::Point> passed_over;  // they are the first of the next batch
  while (!round_robin_.empty() && batch.size() < limits_.batch) {
    const auto queue = queues_.find(round_robin_.front());
    QUORATE_INVARIANT(queue != queues_.end() && !queue->second.empty());
    Waiting& next = queue->second.front();
    const wire::v1::Ask& call = next.incoming_call.call;
    const bool is_one_too_many = (call.has_history() && histories++ >= limits_.histories) ||
                                 (is_search_for_statement(call) && searches++ > 0);
    if (is_one_too_many) {  // with all that its client has asked since
      passed_over.push_back(queue->first);
      round_robin_.pop_front();
      continue;
    }
    batch.push_back(std::move(next));
    queue->second.pop_front();
    --waiting_;
    round_robin_.pop_front();
    if (queue->second.empty()) {
      queues_.erase(queue);
    } else {
      round_robin_.push_back(queue->first);
    }
  }
  round_robin_.insert(round_robin_.begin(), passed_over.begin(), passed_over.end());
  for (std::size_t i = 0; i < limits_.guests_per_batch && !guests_.empty(); ++i) {
    batch.push_back(std::move(guests_.front()));
    guests_.pop_front();
  }
  return batch;
}

void Worker::serve(std::vector<Waiting> batch) {
  std::vector<IncomingCall> calls;
  calls.reserve(batch.size());
  for (Waiting& waiting : batch) calls.push_back(std::move(waiting.incoming_call));
  in_hand_ = batch;
  auto answers = handle_(calls);
  in_hand_ = {};
  QUORATE_INVARIANT(answers.size() == calls.size());
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (!batch[i].reply) continue;
    if (answers[i]) {
      batch[i].reply(*std::move(answers[i]));
      wire::recycle(std::move(calls[i].call));
      continue;
    }
    const std::lock_guard lock(mutex_);
    if (can_park(calls[i])) {
      parked_.push_back({std::move(calls[i]), std::move(batch[i].reply)});
    } else {
      batch[i].reply(come_again(Code::provider_unavailable,
                                "too many requests wait for this provider's keys"));
    }
  }
}

wire::v1::Answer Worker::come_again(Code code, const std::string& reason) const {
  wire::v1::Answer answer =
      refusal({code, reason + "; ask again in " + std::to_string(limits_.wait_s) + " s"});
  answer.mutable_refused()->set_wait_s(limits_.wait_s);
  return answer;
}

BatchThreads::BatchThreads(std::size_t threads)
    : threads_(threads == 0 ? default_threads() : threads) {}

void BatchThreads::spread(std::size_t count,
                          const std::function<void(std::size_t, std::size_t)>& work) {
  const std::size_t slices = std::clamp<std::size_t>(count / smallest_slice, 1, threads_);
  if (slices > 1 && !pool_) pool_.emplace(threads_ - 1);
  std::vector<std::future<void>> others;
  for (std::size_t i = 1; i < slices; ++i) {
    std::packaged_task<void()> task([&, i] { work(count * i / slices, count * (i + 1) / slices); });
    others.push_back(task.get_future());
    boost::asio::post(*pool_, [task = std::move(task)]() mutable { task(); });
  }
  work(0, count / slices);
  for (std::future<void>& other : others) other.get();
}

}  // namespace quorate::server
