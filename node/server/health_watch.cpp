#include "node/server/health_watch.h"

#include <spdlog/spdlog.h>

#include <boost/asio/post.hpp>
#include <chrono>
#include <utility>

#include "crypto/base/printable.h"
#include "node/server/clocks.h"
#include "platform/text/strings.h"
#include "proto/status/overview.h"

namespace quorate::node {

// The next look is due only after this one, so that looks do not pile up behind a token that hangs.
void HealthWatch::keep_looking(server::Worker& worker, Core& core, sql::Database& database,
                               const AfterCallback& afterwards) {
  const auto again = [this, &worker, &core, &database,
                      afterwards](const boost::system::error_code& cancelled) {
    if (!cancelled) keep_looking(worker, core, database, afterwards);
  };
  worker.post_chore([this, &core, &database, afterwards, again] {
    afterwards(poll_faults(core, database, read_clocks()));
    boost::asio::post(io_, [this, again] {
      timer_.expires_after(std::chrono::seconds(1));
      timer_.async_wait(again);
    });
  });
}

void HealthWatch::before(std::span<const server::Worker::IncomingCall> calls,
                         sql::Database& database, const Now& now) {
  bool has_describe = false;
  for (const server::Worker::IncomingCall& incoming : calls) {
    if (!incoming.call.has_describe() || incoming.is_guest) continue;
    has_describe = true;
    clocks_.hear(incoming.client, incoming.call.describe().time_s(), now);
  }
  if (has_describe) database.inspect_disk();
}

void HealthWatch::add_clock(wire::Health& own, const Now& now) const {
  if (auto fault = clocks_.fault(now)) own.faults.insert(own.faults.begin(), *std::move(fault));
}

void HealthWatch::add_warnings(wire::Health& own) const {
  if (!needs_restart_.empty()) {
    own.faults.push_back({wire::FaultCode::restart_needed, "",
                          "node.toml changes " + joined(needs_restart_) +
                              ", which needs a restart: `systemctl restart quorate-node@NAME`"});
  }
  if (const std::string failure = notifier_.failure(); !failure.empty()) {
    own.faults.push_back({wire::FaultCode::on_waiting_failed, "",
                          "its on_waiting program " + failure +
                              ", so approvers may not have been told: see the node's log and "
                              "`quorate request list`; a reload clears this warning"});
  }
}

bool HealthWatch::poll_faults(Core& core, sql::Database& database, const Now& now) {
  database.inspect_disk();
  wire::Health own = core.report_health(now);
  readiness_.note(own.faults, std::chrono::steady_clock::now());
  const bool serves = wire::refusing(own.faults, "") == nullptr;
  add_clock(own, now);
  add_warnings(own);
  for (wire::HealthFault& fault : core.faults_of_shares()) own.faults.push_back(std::move(fault));
  const FaultLog::FaultChanges changes = log_.update(status::faults_of(own, now.wall_ms / 1000));
  for (const wire::HealthFault& fault : changes.begun) {
    spdlog::log(fault.refuses ? spdlog::level::err : spdlog::level::warn, "{}: {}",
                fault.code.text(), printable(fault.message));
  }
  for (const std::string& line : changes.over) spdlog::info("{}", line);
  return serves;
}

}  // namespace quorate::node

namespace quorate::server {
namespace {

constexpr std::chrono::milliseconds between_glances(500);

}  // namespace

// One `describe`, which is answered by whoever is first.
struct FallbackService::PendingDescribe {
  PendingDescribe(boost::asio::io_context& io, Reply to) : timer(io), reply(std::move(to)) {}

  void answer(wire::v1::Answer answer) {
    if (!reply) return;
    timer.cancel();
    std::exchange(reply, {})(std::move(answer));
  }

  boost::asio::steady_timer timer;
  Reply reply;  // none: it is answered
};

FallbackService::FallbackService(boost::asio::io_context& io, Service& behind, PollKeys poll)
    : io_(io),
      behind_(behind),
      poll_keys_(std::move(poll)),
      alive_(std::make_shared<FallbackService*>(this)) {}

void FallbackService::call(const Caller& caller, wire::v1::Ask call, Reply reply) {
  if (!call.has_describe() || caller.is_guest) {
    behind_.call(caller, std::move(call), std::move(reply));
    return;
  }
  const auto incoming = std::make_shared<PendingDescribe>(io_, std::move(reply));
  behind_.call(caller, std::move(call),
               [incoming, executor = io_.get_executor(),
                weak = std::weak_ptr<FallbackService*>(alive_)](wire::v1::Answer answer) {
                 boost::asio::post(executor,
                                   [incoming, weak, answer = std::move(answer)]() mutable {
                                     if (const auto self = weak.lock()) (*self)->remember(answer);
                                     incoming->answer(std::move(answer));
                                   });
               });
  wait(incoming);
}

void FallbackService::remember(const wire::v1::Answer& answer) {
  if (!answer.has_description()) return;
  last_ = answer;
  // They were for the client that asked then, and an older client can't read them.
  last_->mutable_description()->clear_details();
  last_->mutable_description()->clear_cards();
  if (last_->description().has_health())
    last_->mutable_description()->mutable_health()->clear_replicas();
}

void FallbackService::wait(const std::shared_ptr<PendingDescribe>& incoming) {
  incoming->timer.expires_after(between_glances);
  incoming->timer.async_wait([incoming, weak = std::weak_ptr<FallbackService*>(alive_)](
                                 const boost::system::error_code& cancelled) {
    const auto self = weak.lock();
    if (!cancelled && self && incoming->reply) (*self)->poll_and_reply(incoming);
  });
}

void FallbackService::poll_and_reply(const std::shared_ptr<PendingDescribe>& incoming) {
  Keys keys = poll_keys_();
  if (keys.are_well || !last_) {
    wait(incoming);
    return;
  }
  wire::v1::Answer answer = *last_;
  wire::v1::Description& description = *answer.mutable_description();
  description.set_custody(std::move(keys.custody));
  description.set_custody_state(std::move(keys.state));
  description.clear_checkpoint();
  if (description.has_health()) description.mutable_health()->clear_time_s();
  incoming->answer(std::move(answer));
}

}  // namespace quorate::server
