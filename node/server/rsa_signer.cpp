#include "node/server/rsa_signer.h"

#include <spdlog/spdlog.h>
#include <algorithm>

#include "node/core/codec.h"

namespace quorate::node {

namespace {

void pay_partials(const std::vector<OwedPartial>& owed) {
  std::vector<const RsaWork*> together;
  together.reserve(owed.size());
  for (const OwedPartial& one : owed) together.push_back(&one.work);
  const std::vector<Answer> answers = compute_partials(together);
  if (const auto* refused = std::get_if<Refused>(&answers.front()))
    spdlog::warn("approved, but not signed: {}", refused->refusal.error.message);
  for (std::size_t i = 0; i < owed.size(); ++i) owed[i].reply(encode(answers[i]));
}

}  // namespace

server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads) {
  const bool has_token = config.custody.kind == config::CustodySettings::Kind::pkcs11;
  return {.threads = has_token ? std::min(threads, config.limits.token_sessions - 1) : threads,
          .asks = config.limits.rsa_queue,
          .per_client = config.limits.rsa_queue_of_a_client};
}

void check_rsa_shares(server::RsaQueue& queue, const Core& core, custody::Custody& custody) {
  for (custody::RsaShareRef& share : core.rsa_shares()) {
    queue.post([&custody, share = std::move(share)] {
      if (const Status sound = custody.rsa_check(share); !sound)
        spdlog::error("{}", sound.error().message);
    });
  }
}

void answer_later(server::RsaQueue& queue, OwedPartials& backlog, std::vector<OwedPartial> owed) {
  const std::size_t count = owed.size();
  backlog.add(std::move(owed));
  for (std::size_t i = 0; i < count; ++i)
    queue.post([&backlog] { backlog.work_off(pay_partials); });
}

void ask_again_after(server::RsaQueue& queue, server::Worker& worker, Errand errand,
                     const server::Worker::Asked& asked, server::Service::Reply reply) {
  // The worker runs tasks before asks, so the ask finds the result.
  queue.post_errand([&worker, errand = std::move(errand)] { worker.post(errand()); },
                    {asked.client, asked.protocol, asked.is_guest}, asked.ask, std::move(reply));
}

}  // namespace quorate::node
