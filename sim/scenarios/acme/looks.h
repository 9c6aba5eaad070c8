// Carries a node's validation of a challenge, probe by probe, to the internet as that node sees it. It
// does what node/server does with `quorate-prober`. The oracle hears of each probe and reason.

#pragma once

#include "sim/scenarios/acme/oracle.h"

namespace quorate::sim::orders {

class Looks {
 public:
  Looks(Cluster& cluster, Internet& internet, Oracle& oracle)
      : cluster_(cluster),
        internet_(internet),
        oracle_(oracle),
        delays_(cluster.seed, "acme/delays") {}

  // `ended` is called once, by the queue. Nothing: the node was not reached, or went down.
  void look(Host host, const char* client, const node::Look& what, NodeHost::Answered ended);
  // What one message takes.
  Time delay() { return delays_.between(1, 25) * millisecond; }

 private:
  struct OpenLook {
    Looking looking;
    acme::Terms terms;
    NodeHost::Answered ended;
    ProcessId process = no_process;
  };

  // Calls the core, and does what it wants then.
  void carry_on(std::uint64_t tag,
                const std::function<Cluster::Reply(node::Core&, const node::Now&)>& call);
  void end(std::uint64_t tag, const Cluster::Reply& answer);

  Cluster& cluster_;
  Internet& internet_;
  Oracle& oracle_;
  Stream delays_;
  std::map<std::uint64_t, OpenLook> looks_;  // by their tags
  std::uint64_t last_tag_ = 0;
};

}  // namespace quorate::sim::orders
