#include "node/server/rsa_queue.h"

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "node/core/codec.h"
#include "proto/wire/refusal.h"

namespace quorate::server {
namespace {

// Where processors are short, a tenth of another thread's share: logins go first, and certificates
// still come.
constexpr int rsa_niceness = 10;

// On Linux, of the calling thread alone. Where it is forbidden, the thread works as any other.
void give_way() {
  thread_local bool has_given_way = false;
  if (!std::exchange(has_given_way, true))
    (void)::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + rsa_niceness);
}

wire::v1::Answer busy_answer(std::string reason) {
  wire::v1::Answer answer = refusal({Code::busy, std::move(reason)});
  answer.mutable_refused()->set_wait_s(node::busy_wait_s);
  return answer;
}

}  // namespace

void RsaQueue::call(const Caller& caller, wire::v1::Ask call, Reply reply) {
  if (!call.has_sign() || call.sign().commitments_size() > 0) {
    behind_.call(caller, std::move(call), std::move(reply));
  } else if (admit(caller)) {
    behind_.call(caller, std::move(call),
                 [this, caller, reply = std::move(reply)](wire::v1::Answer answer) {
                   release(caller);
                   reply(std::move(answer));
                 });
  } else {
    reply(busy_answer("too many RSA signatures are queued"));
  }
}

void RsaQueue::post(std::function<void()> work) {
  if (!pool_) pool_.emplace(limits_.threads);
  boost::asio::post(*pool_, [work = std::move(work)] {
    give_way();
    work();
  });
}

void RsaQueue::post_job(std::function<void()> work, const Caller& caller, wire::v1::Ask call,
                        Reply reply) {
  if (!jobs_) jobs_.emplace(std::size_t{1});
  const bool may_wait = begin_waiting(caller);
  boost::asio::post(*jobs_, std::move(work));
  if (!may_wait) {
    reply(busy_answer("too many requests are queued for a long computation"));
    return;
  }
  boost::asio::post(*jobs_,
                    [this, caller, call = std::move(call), reply = std::move(reply)]() mutable {
                      end_waiting(caller);
                      behind_.call(caller, std::move(call), std::move(reply));
                    });
}

bool RsaQueue::begin_waiting(const Caller& caller) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= limits_.waiting ||
      waiting_.count(caller.identity) >= limits_.waiting_per_client)
    return false;
  waiting_.insert(caller.identity);
  return true;
}

void RsaQueue::end_waiting(const Caller& caller) {
  const std::lock_guard lock(mutex_);
  waiting_.erase(waiting_.find(caller.identity));
}

bool RsaQueue::admit(const Caller& caller) {
  const std::lock_guard lock(mutex_);
  if (caller.is_guest) {
    if (guests_ >= limits_.guests) return false;
    ++guests_;
    return true;
  }
  if (admitted_.size() >= limits_.calls || admitted_.count(caller.identity) >= limits_.per_client)
    return false;
  admitted_.insert(caller.identity);
  return true;
}

void RsaQueue::release(const Caller& caller) {
  const std::lock_guard lock(mutex_);
  if (caller.is_guest) {
    --guests_;
  } else {
    admitted_.erase(admitted_.find(caller.identity));
  }
}

}  // namespace quorate::server

namespace quorate::node {
namespace {

void pay_partials(const std::vector<PendingPartial>& owed) {
  std::vector<const RsaWork*> together;
  together.reserve(owed.size());
  for (const PendingPartial& partial : owed) together.push_back(&partial.work);
  const std::vector<Answer> answers = compute_partials(together);
  if (const auto* refused = std::get_if<Refused>(&answers.front()))
    spdlog::warn(
        "a request was approved, but not signed, since this node can't compute its partial RSA "
        "signature: {}",
        refused->refusal.error.message);
  for (std::size_t i = 0; i < owed.size(); ++i) owed[i].reply(encode(answers[i]));
}

}  // namespace

server::RsaQueue::Limits rsa_limits(const config::NodeConfig& config, std::size_t threads) {
  const bool has_token = config.custody.kind == config::CustodySettings::Kind::pkcs11;
  return {.threads = has_token ? std::min(threads, config.limits.token_sessions - 1) : threads,
          .calls = config.limits.rsa_queue,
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

void answer_later(server::RsaQueue& queue, PendingPartials& backlog,
                  std::vector<PendingPartial> owed) {
  const std::size_t count = owed.size();
  backlog.add(std::move(owed));
  for (std::size_t i = 0; i < count; ++i)
    queue.post([&backlog] { backlog.work_off(pay_partials); });
}

void retry_after_job(server::RsaQueue& queue, server::Worker& worker, containers::BackgroundJob job,
                     const server::Worker::IncomingCall& incoming, server::Service::Reply reply) {
  // The worker runs tasks before asks, so the ask finds the result.
  queue.post_job([&worker, job = std::move(job)] { worker.post(job()); },
                 {incoming.client, incoming.protocol, incoming.is_guest}, incoming.call,
                 std::move(reply));
}

}  // namespace quorate::node
