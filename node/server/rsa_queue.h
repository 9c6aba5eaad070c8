// Keeps RSA out of the way of everything else. A partial takes as long as a hundred of Ed25519's, so
// it is computed on threads of low priority, and only so many asks for one are in the node at a time. The
// rest is refused here with `busy`, before it costs the core a judgement or a place in its queue.
//
//   RsaQueue rsa(worker, {threads});
//   server = Server::open(…, rsa);
//   rsa.post([reply = worker.take_reply(place)] { reply(…); });     from the worker's Handle
//   worker.stop();  rsa.stop();

#pragma once

#include <boost/asio/thread_pool.hpp>
#include <mutex>
#include <optional>
#include <set>

#include "node/server/service.h"

namespace quorate::server {

class RsaQueue : public Service {
 public:
  struct Limits {
    std::size_t threads = 1;
    std::size_t asks = 128;  // that have no answer yet, of all clients together
    std::size_t per_client = 32;
    std::size_t guests = 8;    // beside `asks`, of all guests together
    std::size_t waiting = 64;  // for an errand, of all clients together
    std::size_t waiting_per_client = 8;
  };

  // `behind` gives no answer after this has gone.
  RsaQueue(Service& behind, Limits limits) : behind_(behind), limits_(limits) {}

  // An RSA root is asked to sign without commitments. Everything else passes uncounted.
  void ask(const Caller& caller, wire::v1::Ask ask, Reply reply) override;

  // From one thread at a time. A node without an RSA root starts no thread for it.
  void post(std::function<void()> work);

  // The same for the arithmetic of a ceremony, or a long CRL: in the order of the calls, on one thread
  // of usual priority, so that a flood of partials holds up no refresh and no revocation.
  // Afterwards the ask goes to `behind` anew. Where too many wait it gets `busy` at once, and the work
  // is done all the same: others may need it.
  void post_errand(std::function<void()> work, const Caller& caller, wire::v1::Ask ask,
                   Reply reply);

  // Lets the work in hand end, and drops the rest.
  void stop() {
    pool_.reset();
    errands_.reset();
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
  std::optional<boost::asio::thread_pool> errands_;
};

}  // namespace quorate::server
