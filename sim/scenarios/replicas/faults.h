// What goes wrong with replicas and servers, and what the operator does about it.

#pragma once

#include <functional>

#include "sim/scenarios/replicas/clients.h"

namespace quorate::sim::replicated {

class Faults {
 public:
  // All outlive it.
  Faults(Site& site, Clients& clients, Stream& drawn)
      : site_(site), cluster_(site.cluster), clients_(clients), drawn_(drawn) {}

  // Whether it is up or not.
  Replica& any_replica();
  // Null: all are down, or in a call.
  Replica* any_idle_replica();

  // One request or a few, a description or a heartbeat, at this replica.
  void work_at(Replica& replica);
  // One fault may strike this replica during `work`. If others get to work meanwhile, one of them
  // may be given to `rival`.
  using Rival = std::function<void(Replica& other)>;
  void trouble(Replica& replica, const std::function<void()>& work, const Rival& rival = {});
  // Another replica is given to `rival` just before this one asks for the lock.
  void race(Replica& replica, const std::function<void()>& work, const Rival& rival);

  // In this replica's next turns, whoever has asked for them, it may die, or the server may fail
  // over.
  void ambush(Replica& replica);
  static void disarm(Replica& replica);

  void restart_server();
  // To the synchronous standby. The old primary is gone for good.
  void fail_over();
  // To a copy that may lack commits. The old primary stays, and some replicas may still reach it.
  void fail_over_to(const Copy& copy);

  // All faults end, and all machines get the node's files. If the replicas don't serve from the
  // primary, the operator returns to the former one. They must serve from one of the two (P5).
  void heal();

 private:
  const SampleRequest& any_sample();
  void arm(Replica& replica, const Rival& rival);
  void set_trap(Replica& replica, std::function<void()> action);
  void freeze(Replica& replica, const Rival& rival);
  void meanwhile(const Rival& rival);
  // Empty: all serve.
  std::string bring_up();

  Site& site_;
  Cluster& cluster_;
  Clients& clients_;
  Stream& drawn_;
  Activities::Span failover_;  // until all serve again
};

}  // namespace quorate::sim::replicated
