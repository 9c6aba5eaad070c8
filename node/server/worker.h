// One thread on which a node's core runs, so that the thread of the sockets never waits for a disk
// or a token, and the core needs no lock.
//
//   Worker worker(handle, limits);
//   server = Server::open(…, worker);
//   worker.post([&] { core.reload(…); worker.retry_parked(); });     from any thread
//   …
//   server->stop(…);  worker.stop();
//
// What waits is handed over together: asks that came while the disk was busy with the last batch
// share the next sync, and none waits for a batch to fill. Clients take turns, an ask a turn, so
// that whoever asks a lot waits for himself. When the queue is full an ask is refused at once with
// `busy` and when to come again: an answer that comes after its client gave up is work for nothing.
//
// A batch has room for few costly asks: `histories`, and one search for a statement. A client whose
// next ask is one too many is passed over, and is first in the next batch. The others fill this
// one.
//
// A parked ask waits for somebody else, so it takes no place in the queue: invented key ids in
// tokens must not lock out those who need no provider. Parked asks have places of their own, and
// beyond them the ask is refused with `provider_unavailable` and the same wait.
//
// Guests have one queue together, and places of their own for parked asks. A batch ends with a few
// of their asks, so a client waits for no more than those, however many guests there are.

#pragma once

#include <boost/asio/thread_pool.hpp>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/server/service.h"
#include "proto/wire/refusal.h"

namespace quorate::server {

class Worker : public Service {
 public:
  struct IncomingCall {
    ed25519::Point client;
    wire::v1::Ask call;
    encoding::Protocol protocol = encoding::Protocol::v3;
    bool is_guest = false;
  };
  // Called on the worker's thread with what waits, the asks of one client in order of arrival;
  // gives one answer each. Nothing in an answer's place: the ask is parked until retry_parked(),
  // and then comes again.
  using Handle = std::function<std::vector<std::optional<wire::v1::Answer>>(
      std::span<const IncomingCall> calls)>;
  using Task = std::function<void()>;
  // Called on the worker's thread once the answers of a batch are on their way: for work that they
  // should not wait for. The next batch waits for it.
  using AfterCallback = std::function<void(std::size_t calls)>;
  struct Limits {
    std::size_t queue = 512;       // asks that wait, of all clients together
    std::size_t per_client = 128;  // of one
    std::size_t parked = 64;       // asks that are parked, of all clients together
    std::size_t parked_per_client = 8;
    std::size_t batch = 256;    // that are handed over together
    std::size_t histories = 1;  // in one batch, so that the client takes one while the next is read
    std::uint32_t wait_s = node::busy_wait_s;  // what a refused client is told to wait
    std::size_t guest_queue = 256;
    std::size_t guests_parked = 32;
    std::size_t guests_per_batch = 4;  // beside `batch`
  };

  Worker(Handle handle, Limits limits, AfterCallback afterwards = {});
  ~Worker() override;
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // From any thread.
  void call(const Caller& caller, wire::v1::Ask call, Reply reply) override;
  bool has_waiting_calls();

  // Has the task run on the worker's thread, before asks that wait. From any thread. Once the
  // worker is stopping it is dropped.
  void post(Task task);
  // The same for what comes again and again, on a timer: asks that wait get a batch between any two
  // chores. Else chores that each wait for a database could keep the thread among themselves.
  void post_chore(Task chore);

  // Hands over what is parked once more, before what else its clients ask, and whether or not the
  // queue is full. From a task.
  void retry_parked();

  // From within Handle: the caller answers the ask at this place itself, later and from any thread.
  // What Handle returns there is dropped.
  Reply take_reply(std::size_t index) { return std::exchange(in_hand_[index].reply, {}); }

  // Lets the asks in hand end, refuses those that wait, and all later ones, with `stopping`;
  // returns when the thread has ended. Not from within Handle.
  void stop();

 private:
  struct Waiting {
    IncomingCall incoming_call;
    Reply reply;
  };
  void run();
  bool has_capacity_for(const Caller& caller) const;
  bool can_park(const IncomingCall& incoming) const;
  std::deque<Waiting>& queue_of(const ed25519::Point& client);
  std::vector<Waiting> take_batch();
  void serve(std::vector<Waiting> batch);
  wire::v1::Answer come_again(Code code, const std::string& reason) const;

  const Handle handle_;
  const Limits limits_;
  const AfterCallback afterwards_;
  std::span<Waiting> in_hand_;  // while Handle runs
  std::mutex mutex_;            // guards what follows
  std::condition_variable changed_;
  std::deque<Task> tasks_;
  std::deque<Task> chores_;
  std::map<ed25519::Point, std::deque<Waiting>> queues_;  // per client, none of them empty
  std::deque<ed25519::Point> round_robin_;                // whose queue is next; each client once
  std::size_t waiting_ = 0;                               // in all queues together
  std::deque<Waiting> guests_;
  std::deque<Waiting> parked_;
  bool is_stopping_ = false;
  std::thread thread_;
};

// Threads that compute slices of a batch beside the worker's own.

class BatchThreads {
 public:
  // With the caller's. 0: one for each processor that this process may use but the sockets' one,
  // and at most 8.
  explicit BatchThreads(std::size_t threads);

  // Calls work(begin, end) for slices that make up [0, count), and returns when all have.
  void spread(std::size_t count, const std::function<void(std::size_t, std::size_t)>& work);

  std::size_t count() const { return threads_; }

 private:
  std::size_t threads_;
  std::optional<boost::asio::thread_pool> pool_;
};

}  // namespace quorate::server
