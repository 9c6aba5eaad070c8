// Keeps RSA out of the way of everything else. A partial takes as long as a hundred of Ed25519's,
// so it is computed on threads of low priority, and only so many asks for one are in the node at a
// time. The rest is refused here with `busy`, before it costs the core a judgement or a place in
// its queue.
//
//   RsaQueue rsa(worker, {threads});
//   server = Server::open(…, rsa);
//   rsa.post([reply = worker.take_reply(place)] { reply(…); });     from the worker's Handle
//   worker.stop();  rsa.stop();

#pragma once

#include <algorithm>
#include <boost/asio/thread_pool.hpp>
#include <deque>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "node/core/core.h"
#include "node/server/service.h"
#include "node/server/worker.h"

namespace quorate::server {

class RsaQueue : public Service {
 public:
  struct Limits {
    std::size_t threads = 1;
    std::size_t calls = 128;  // that have no answer yet, of all clients together
    std::size_t per_client = 32;
    std::size_t guests = 8;    // beside `calls`, of all guests together
    std::size_t waiting = 64;  // for a background job, of all clients together
    std::size_t waiting_per_client = 8;
  };

  // `behind` gives no answer after this has gone.
  RsaQueue(Service& behind, Limits limits) : behind_(behind), limits_(limits) {}

  // An RSA root is asked to sign without commitments. Everything else passes uncounted.
  void call(const Caller& caller, wire::v1::Ask call, Reply reply) override;

  // From one thread at a time. A node without an RSA root starts no thread for it.
  void post(std::function<void()> work);

  // The same for the arithmetic of a ceremony, or a long CRL: in the order of the calls, on one
  // thread of usual priority, so that a flood of partials holds up no refresh and no revocation.
  // Afterwards the ask goes to `behind` anew. Where too many wait it gets `busy` at once, and the
  // work is done all the same: others may need it.
  void post_job(std::function<void()> work, const Caller& caller, wire::v1::Ask call, Reply reply);

  // Lets the work in hand end, and drops the rest.
  void stop() {
    pool_.reset();
    jobs_.reset();
  }

 private:
  bool admit(const Caller& caller);
  void release(const Caller& caller);
  bool begin_waiting(const Caller& caller);
  void end_waiting(const Caller& caller);

  Service& behind_;
  const Limits limits_;
  std::mutex mutex_;
  std::multiset<ed25519::Point> admitted_;  // a client once for each of its asks
  std::multiset<ed25519::Point> waiting_;   // the same
  std::size_t guests_ = 0;
  std::optional<boost::asio::thread_pool> pool_;
  std::optional<boost::asio::thread_pool> jobs_;
};

// Work that waits for a few threads, and is cheaper in company. A thread takes the oldest piece and
// others that go with it, but leaves their share to threads that are idle. Nothing waits for
// company to come.
//
//   backlog.add(pieces);                    from any thread
//   backlog.work_off(do_together);          on one of the threads, once for each piece added

// `Piece` has `bool goes_with(const Piece&) const`.
template <typename Piece>
class Backlog {
 public:
  struct Limits {
    std::size_t threads;
    std::size_t together;
  };
  explicit Backlog(Limits limits) : limits_(limits) {}

  void add(std::vector<Piece> pieces) {
    const std::lock_guard lock(mutex_);
    for (Piece& piece : pieces) waiting_.push_back(std::move(piece));
  }

  // Does nothing where earlier calls have taken all.
  template <typename Do>
  void work_off(const Do& do_together) {
    std::unique_lock lock(mutex_);
    if (waiting_.empty()) return;
    const std::vector<Piece> pieces = take();
    ++busy_;
    lock.unlock();
    do_together(pieces);
    lock.lock();
    --busy_;
  }

 private:
  std::vector<Piece> take() {
    const std::size_t idle = limits_.threads > busy_ ? limits_.threads - busy_ : 1;
    const std::size_t max_pieces = std::min((waiting_.size() + idle - 1) / idle, limits_.together);
    std::vector<Piece> pieces;
    std::deque<Piece> left;
    for (Piece& piece : waiting_) {
      if (pieces.empty() || (pieces.size() < max_pieces && pieces.front().goes_with(piece))) {
        pieces.push_back(std::move(piece));
      } else {
        left.push_back(std::move(piece));
      }
    }
    waiting_ = std::move(left);
    return pieces;
  }

  const Limits limits_;
  std::mutex mutex_;  // guards what follows
  std::deque<Piece> waiting_;
  std::size_t busy_ = 0;
};

}  // namespace quorate::server

namespace quorate::node {

// What the program does for RSA roots and long lists beside the core's thread.

// On as many threads as the node has, but so that one session with the token stays free for others.
server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads);

// At the start: each share must give its known answer. The log and `status` name one that does not.
void check_rsa_shares(server::RsaQueue& queue, const Core& core, custody::Custody& custody);

struct PendingPartial {
  RsaWork work;
  server::Service::Reply reply;

  bool goes_with(const PendingPartial& other) const { return work.goes_with(other.work); }
};
using PendingPartials = server::Backlog<PendingPartial>;

// `backlog` outlives the queue's threads.
void answer_later(server::RsaQueue& queue, PendingPartials& backlog,
                  std::vector<PendingPartial> owed);

// Runs the background job, and then hands the ask to the worker anew.
void retry_after_job(server::RsaQueue& queue, server::Worker& worker, containers::BackgroundJob job,
                     const server::Worker::IncomingCall& incoming, server::Service::Reply reply);

}  // namespace quorate::node
