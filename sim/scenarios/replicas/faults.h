// What goes wrong with replicas and servers, and what the operator does about it.

#pragma once

#include <functional>

#include "sim/scenarios/replicas/clients.h"

namespace quorate::sim::replicated {

class Faults {
 public:
  // Both outlive it.
  Faults(Seed seed, Site& site, Clients& clients)
      : site_(site), clients_(clients), drawn_(seed, "replicas/faults") {}

  // Whether it is up or not.
  Host& any_host();
  // Null: all are down, or in a call.
  Host* any_idle_host();

  // One request or a few, a description or a heartbeat, at this replica.
  void work_at(Host& host);
  // One fault may strike this replica during `work`. If others get to work meanwhile, one of them may
  // be given to `rival`.
  using Rival = std::function<void(Host& other)>;
  void trouble(Host& host, const std::function<void()>& work, const Rival& rival = {});
  // Another replica is given to `rival` just before this one asks for the lock.
  void race(Host& host, const std::function<void()>& work, const Rival& rival);

  void restart_server();
  // To the synchronous standby. The old primary is gone for good.
  void fail_over();
  // To a copy that may lack commits. The old primary stays, and some replicas may still reach it.
  void fail_over_to(const Copy& copy);

  // All faults end, and all machines get `rules`. If the replicas don't serve from the primary, the
  // operator returns to the former one. They must serve from one of the two (P5).
  void heal();
  Rules rules = Rules::with_visitor;

 private:
  const Wish& any_wish();
  void arm(Host& host, const Rival& rival);
  void set_trap(Host& host, std::function<void()> action);
  void freeze(Host& host, const Rival& rival);
  void meanwhile(const Rival& rival);
  // Empty: all serve.
  std::string bring_up();

  Site& site_;
  Clients& clients_;
  Stream drawn_;
};

}  // namespace quorate::sim::replicated
