#include "node/program/rsa_signer.h"

#include <spdlog/spdlog.h>
#include <algorithm>

#include "node/codec/codec.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::node {

server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads) {
  if (config.custody.kind == config::CustodySettings::Kind::file) return {threads};
  return {std::min(threads, custody::pkcs11::usual_sessions - 1)};
}

void check_rsa_shares(server::RsaQueue& queue, const Core& core, custody::Custody& custody) {
  for (custody::RsaShareRef& share : core.rsa_shares()) {
    queue.post([&custody, share = std::move(share)] {
      if (const Status sound = custody.rsa_check(share); !sound)
        spdlog::error("{}", sound.error().message);
    });
  }
}

void answer_later(server::RsaQueue& queue, RsaWork work, server::Service::Reply reply) {
  queue.post([work = std::move(work), reply = std::move(reply)] {
    const Answer answer = work.compute();
    if (const auto* refused = std::get_if<Refused>(&answer))
      spdlog::warn("approved, but not signed: {}", refused->refusal.error.message);
    reply(encode(answer));
  });
}

}  // namespace quorate::node
