// What the program does for RSA roots and long lists beside the core's thread.

#pragma once

#include "node/core/core.h"
#include "node/server/backlog.h"
#include "node/server/rsa_queue.h"
#include "node/server/worker.h"

namespace quorate::node {

// On as many threads as the node has, but so that one session with the token stays free for others.
server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads);

// At the start: each share must give its known answer. The log and `status` name one that does not.
void check_rsa_shares(server::RsaQueue& queue, const Core& core, custody::Custody& custody);

struct OwedPartial {
  RsaWork work;
  server::Service::Reply reply;

  bool goes_with(const OwedPartial& other) const { return work.goes_with(other.work); }
};
using OwedPartials = server::Backlog<OwedPartial>;

// `backlog` outlives the queue's threads.
void answer_later(server::RsaQueue& queue, OwedPartials& backlog, std::vector<OwedPartial> owed);

// Runs the errand, and then hands the ask to the worker anew.
void ask_again_after(server::RsaQueue& queue, server::Worker& worker, Errand errand,
                     const server::Worker::Asked& asked, server::Service::Reply reply);

}  // namespace quorate::node
