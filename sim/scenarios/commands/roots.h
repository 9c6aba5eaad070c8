// `quorate root …` for the workloads' roots, with their hand-overs. Each function is one command,
// and returns whether it would end with 0. Operators learn the newest epoch, and a ceremony that is
// unfinished, from the cluster.

#pragma once

#include "sim/scenarios/commands/command.h"

namespace quorate::sim {

struct Members {
  Hosts hosts;
  std::size_t threshold;

  static Members majority_of(const Hosts& hosts) { return {hosts, hosts.size() / 2 + 1}; }
};

// An X.509 root is for corp.example and 10.0.0.0/8. Without `members`, the cluster's first ones.
bool create_root(Cluster& cluster, Home& home, const std::string& root, std::string_view purpose,
                 const std::optional<Members>& members = {}, Fate fate = {.is_at_once = true},
                 x509::Issuing issuing = x509::Issuing::none);

// These finish an unfinished ceremony in the place of a new one. Beside a leader that is at work,
// they compete with it. To the same members a reshare is a repair.
bool reshare(Cluster& cluster, Home& home, const std::string& root, const Members& members,
             Fate fate = {});
bool refresh(Cluster& cluster, Home& home, const std::string& root, Fate fate = {});
bool hand_over(Cluster& cluster, Home& home, const std::string& root, Fate fate = {});
// Returns the nodes that took it. The shares would be destroyed only long after the run. Given
// again, it brings the same retirement.
Hosts retire(Cluster& cluster, Home& home, const std::string& root, Fate fate = {});

// Brings every certificate and carries every hand-over. Returns which member still waits, in
// words; empty if none does.
std::string settle_root(Cluster& cluster, Home& home, const std::string& root);

// `quorate-node list trust` of each, as NodeHost::change_store().
Status trust_lists(NodeHost& node, const std::vector<ssh::PublicKey>& roots);

// None where it has not this root, or does not answer.
std::optional<node::RootLine> line_at(Cluster& cluster, const Home& home, Host host,
                                      const std::string& root);

}  // namespace quorate::sim
