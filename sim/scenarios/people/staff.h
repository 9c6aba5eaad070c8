// The people of the workload `people`, and the files that each operator writes about them.

#pragma once

#include <array>

#include "sim/scenarios/people/oracle.h"

namespace quorate::sim::staff {

inline constexpr std::array colleagues = {"alice", "bob", "cleo", "dan", "erin"};
inline constexpr const char* intruder = "mia";
inline constexpr const char* desk = "personnel";  // the administrator's client

inline constexpr const char* quorum_name = "sim";
inline constexpr const char* users_root = "staff-ssh";
inline constexpr const char* files_root = "staff-files";

class Staff {
 public:
  // Draws who is hostile, and what the others decide at first.
  explicit Staff(Cluster& its_cluster);

  // It is honest and stays where it is. A client that can reach no node can't learn of the others.
  Host anchor() const { return cluster.shape.members - 1; }
  home::RosterNode entry(Host host) const;  // with its address of now
  const Decided& decided(Host host) const { return decided_.at(host); }

  // The operator writes the files and reloads. A node that is down reads them when it starts.
  void decide(Host host, Decided now);
  void move(Host host);

  Cluster& cluster;
  const Hosts hostile;  // fewer than the threshold
  Oracle oracle;

 private:
  void write(Host host);

  std::map<Host, Decided> decided_;
  std::map<Host, std::uint16_t> moves_;
};

}  // namespace quorate::sim::staff
