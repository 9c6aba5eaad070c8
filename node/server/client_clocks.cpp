#include "node/server/client_clocks.h"

#include "proto/status/faults.h"

namespace quorate::node {

void ClientClocks::hear(const ed25519::Point& client, std::uint64_t time_s, const Now& now) {
  if (time_s != 0) heard_.insert_or_assign(client, Heard{time_s, ticks(now)});
}

std::optional<health::Fault> ClientClocks::fault(const Now& now) const {
  std::vector<std::uint64_t> times_s;
  for (const auto& [client, heard] : heard_) {
    const std::uint64_t since_ms = ticks(now) - heard.at_ms;
    if (since_ms <= remembered_ms) times_s.push_back(heard.time_s + since_ms / 1000);
  }
  // Its own clock has no vote, or it would always win against a single client.
  const std::uint64_t own_s = now.wall_ms / 1000;
  if (times_s.empty()) return std::nullopt;
  const std::string error = status::format_clock_error(own_s, status::median_time(times_s, own_s));
  if (error.empty()) return std::nullopt;
  return health::Fault{std::string(health::clock_off), "",
                       "its clock is " + error +
                           " that of its clients, so it may refuse their requests: check "
                           "`timedatectl` on its machine and theirs"};
}

}  // namespace quorate::node
