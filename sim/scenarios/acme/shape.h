// What all who take part in the workload `acme` share: its names, and whose keys the thief has.

#pragma once

#include "sim/scenarios/cluster.h"

namespace quorate::sim::orders {

inline constexpr const char* root_name = "acme-ca";
inline constexpr const char* nodes_profile = "acme";
inline constexpr const char* zone = "corp.example";  // the root's scope, beside 10.0.0.0/8
inline constexpr const char* ca_identity = "ca.corp.example";
inline constexpr const char* front_end_url = "https://acme.corp.example";
inline constexpr std::uint64_t certificate_life_s = std::uint64_t{30} * 86'400;

// The two clients with the role `acme`. Each has a key of its own, so that neither meets the other's limits.
inline constexpr const char* front_name = "front";
inline constexpr const char* thief_name = "thief";

struct Shape {
  // How the thief's nodes treat the real front end.
  enum class Conduct { correct, silent, lying };

  explicit Shape(const Cluster& cluster);

  std::size_t views = 0;
  Hosts corrupt;               // t - 1, which the thief holds whole. The adversary's node is one
  std::optional<Host> robbed;  // an honest one whose identity key he has too
  Conduct conduct = Conduct::correct;
  bool reaches_everywhere = false;  // otherwise 10.0.0.0/8 and fd10::/16

  bool is_key_stolen(Host host) const { return corrupt.contains(host) || robbed == host; }
};

// The profile, the two clients, and where nodes may look.
void write_files(Cluster& cluster, const Shape& shape);

}  // namespace quorate::sim::orders
