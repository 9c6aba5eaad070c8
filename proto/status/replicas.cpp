#include "proto/status/replicas.h"

#include <algorithm>

#include "platform/text/joined.h"
#include "proto/status/overview.h"

namespace quorate::status {

std::vector<health::Replica> replicas_of(const health::Health& reported) {
  std::vector<health::Replica> replicas = reported.replicas;
  if (std::ranges::count(reported.faults, health::database_unavailable, &health::Fault::code) > 0) {
    for (health::Replica& one : replicas) one.state = "unknown";
  }
  return replicas;
}

bool is_serving(const health::Replica& replica) { return replica.state == "serving"; }

std::string format_state(const health::Replica& replica, std::uint64_t server_s) {
  const std::string& state = replica.state;
  if (state == "silent" && replica.heard_s != 0 && replica.heard_s < server_s)
    return "silent for " + format_span(server_s - replica.heard_s);
  if (state == "waiting") return "waiting for proofs";
  if (state == "halted") return "halted by lost commits";
  if (state == "other_settings") return "refusing with other settings";
  if (state == health::clock_off) return "refusing with a wrong clock";
  return state;
}

std::string format_replicas(const std::vector<health::Replica>& replicas) {
  if (replicas.empty()) return {};
  // The one that answers has just had its turn, and no other clock is the server's.
  const std::uint64_t server_s = std::ranges::max(replicas, {}, &health::Replica::heard_s).heard_s;
  const bool are_alike = std::ranges::all_of(
      replicas, [&](const health::Replica& one) { return one.release == replicas[0].release; });
  std::vector<std::string> parts;
  parts.reserve(replicas.size());
  for (const health::Replica& one : replicas) {
    parts.push_back(one.name +
                    (are_alike || one.release.empty() ? " " : " (" + one.release + ") ") +
                    format_state(one, server_s));
  }
  return joined(parts);
}

}  // namespace quorate::status
