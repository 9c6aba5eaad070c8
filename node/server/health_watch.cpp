#include "node/server/health_watch.h"

#include <spdlog/spdlog.h>
#include <boost/asio/post.hpp>

#include "crypto/base/printable.h"
#include "node/server/clocks.h"
#include "platform/text/joined.h"
#include "proto/status/faults.h"

namespace quorate::node {

// The next look is due only after this one, so that looks do not pile up behind a token that hangs.
void HealthWatch::keep_looking(server::Worker& worker, Core& core, store::Database& database,
                               const Afterwards& afterwards) {
  const auto again = [this, &worker, &core, &database,
                      afterwards](const boost::system::error_code& cancelled) {
    if (!cancelled) keep_looking(worker, core, database, afterwards);
  };
  worker.post_chore([this, &core, &database, afterwards, again] {
    afterwards(look(core, database, read_clocks()));
    boost::asio::post(io_, [this, again] {
      timer_.expires_after(std::chrono::seconds(1));
      timer_.async_wait(again);
    });
  });
}

void HealthWatch::before(std::span<const server::Worker::Asked> asks, store::Database& database,
                         const Now& now) {
  bool has_describe = false;
  for (const server::Worker::Asked& asked : asks) {
    if (!asked.ask.has_describe() || asked.is_guest) continue;
    has_describe = true;
    clocks_.hear(asked.client, asked.ask.describe().time_s(), now);
  }
  if (has_describe) database.look_at_disk();
}

void HealthWatch::add_clock(health::Health& own, const Now& now) const {
  if (auto fault = clocks_.fault(now)) own.faults.insert(own.faults.begin(), *std::move(fault));
}

void HealthWatch::add_warnings(health::Health& own) const {
  if (!needs_restart_.empty()) {
    own.faults.push_back({std::string(health::restart_needed), "",
                          "node.toml changes " + joined(needs_restart_) +
                              ", which takes a restart: `systemctl restart quorate-node@NAME`"});
  }
  if (const std::string failure = notifier_.failure(); !failure.empty()) {
    own.faults.push_back({std::string(health::on_waiting_failed), "",
                          "its on_waiting program " + failure +
                              ", so approvers may not have been told: see the node's log and "
                              "`quorate request list`; a reload clears this warning"});
  }
}

bool HealthWatch::look(Core& core, store::Database& database, const Now& now) {
  database.look_at_disk();
  health::Health own = core.report_health(now);
  readiness_.note(own.faults, std::chrono::steady_clock::now());
  const bool serves = health::refusing(own.faults, "") == nullptr;
  add_clock(own, now);
  add_warnings(own);
  for (health::Fault& fault : core.faults_of_shares()) own.faults.push_back(std::move(fault));
  const FaultLog::News news = log_.update(status::faults_of(own, now.wall_ms / 1000));
  for (const health::Fault& fault : news.begun) {
    spdlog::log(fault.refuses ? spdlog::level::err : spdlog::level::warn, "{}: {}", fault.code,
                printable(fault.words));
  }
  for (const std::string& line : news.over) spdlog::info("{}", line);
  return serves;
}

}  // namespace quorate::node
