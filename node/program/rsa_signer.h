// What the program does for RSA roots beside the core's thread.

#pragma once

#include "node/core/core.h"
#include "node/server/rsa_queue.h"

namespace quorate::node {

// On as many threads as the node has, but so that one session with the token stays free for others.
server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads);

// At the start: each share must give its known answer. The log and `status` name one that does not.
void check_rsa_shares(server::RsaQueue& queue, const Core& core, custody::Custody& custody);

void answer_later(server::RsaQueue& queue, RsaWork work, server::Service::Reply reply);

}  // namespace quorate::node
