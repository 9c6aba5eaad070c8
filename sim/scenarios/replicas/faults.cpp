#include "sim/scenarios/replicas/faults.h"

#include <array>

namespace quorate::sim::replicated {
namespace {

// A new replica, after a failover, needs the most: all begin a round, prove in it, and note the
// others.
constexpr int max_rounds_to_serve = 6;

}  // namespace

void Faults::disarm(Replica& replica) {
  replica.trap.reset();
  replica.disk.crash_at(0);
  replica.disk.fail_syncs(0);
}

Replica& Faults::any_replica() {
  return *site_.replicas().at(drawn_.below(site_.replicas().size()));
}

Replica* Faults::any_idle_replica() {
  std::vector<Replica*> idle;
  for (Replica* const replica : site_.replicas()) {
    if (replica->is_idle()) idle.push_back(replica);
  }
  return idle.empty() ? nullptr : idle[drawn_.below(idle.size())];
}

// Chosen serials are so few that they meet.
const SampleRequest& Faults::any_sample() {
  const std::deque<SampleRequest>& earlier = clients_.samples();
  switch (drawn_.below(8)) {
    case 0:
      if (earlier.empty()) break;
      return earlier[earlier.size() - drawn_.log_uniform(1, earlier.size())];
    case 1:
    case 2: return clients_.new_sample(owner, open_profile, drawn_.between(1, 12));
    case 3: return clients_.new_sample(colleagues.front(), limited_profile);
    case 4: return clients_.new_sample(leavers.at(drawn_.below(leavers.size())));
    case 5: return clients_.new_sample(visitor);
    default: break;
  }
  return clients_.new_sample(owner);
}

void Faults::work_at(Replica& replica) {
  if (!replica.is_idle()) return;
  const std::uint64_t choice = drawn_.below(6);
  if (choice == 0) return site_.beat(replica);
  if (choice == 1) return (void)clients_.describe(replica);
  std::vector<const SampleRequest*> batch;
  for (auto left = choice == 2 ? drawn_.between(2, 4) : 1; left > 0; --left)
    batch.push_back(&any_sample());
  clients_.sign(replica, batch);
}

// --- replicas

void Faults::set_trap(Replica& replica, std::function<void()> action) {
  constexpr std::array points = {Point::statement, Point::statement, Point::commit,
                                 Point::committed, Point::confirmed, Point::token};
  const Point point = points.at(drawn_.below(points.size()));
  const std::uint64_t n = point == Point::statement ? drawn_.between(1, 30) : drawn_.between(1, 2);
  replica.trap = Trap{point, n, std::move(action)};
}

void Faults::arm(Replica& replica, const Rival& rival) {
  replica.next_cut = std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(drawn_.below(4));
  switch (drawn_.below(8)) {
    case 0:
    case 1:
      return set_trap(replica, [this, &replica] {
        cluster_.count("kills within a turn");
        site_.kill(replica);
      });
    case 2:
      return set_trap(replica, [this, &replica] {
        cluster_.count("connections lost");
        cluster_.say(replica.name, "loses its connection");
        replica.connection->cut();
      });
    case 3: return replica.disk.crash_at(replica.disk.operations() + drawn_.between(1, 6));
    case 4:
      cluster_.say(replica.name, "its disk will fail a sync");
      return replica.disk.fail_syncs(drawn_.between(1, 2));
    default: return set_trap(replica, [this, &replica, &rival] { freeze(replica, rival); });
  }
}

void Faults::ambush(Replica& replica) {
  set_trap(replica, [this, &replica, fails_over = drawn_.chance(percent(70))] {
    cluster_.count("faults in others' turns");
    fails_over && !site_.has_former() ? fail_over() : site_.kill(replica);
  });
  replica.trap->is_for_anybody = true;
}

void Faults::trouble(Replica& replica, const std::function<void()>& work, const Rival& rival) {
  arm(replica, rival);
  work();
  disarm(replica);
}

// A turn asks for the lock once. The second time is there to find out if it does not.
void Faults::race(Replica& replica, const std::function<void()>& work, const Rival& rival) {
  replica.trap = Trap{Point::lock, drawn_.between(1, 2), [&] {
                        if (Replica* const other = any_idle_replica()) rival(*other);
                      }};
  work();
  disarm(replica);
}

void Faults::freeze(Replica& replica, const Rival& rival) {
  cluster_.count("freezes");
  cluster_.say(replica.name, "is frozen");
  cluster_.pass(2000 * millisecond);
  if (Replica* const other = any_idle_replica()) work_at(*other);
  if (drawn_.chance(percent(80))) {
    if (const std::optional<std::uint64_t> idle_ms = replica.connection->idle_ms()) {
      cluster_.pass(*idle_ms * millisecond);
      cluster_.count("locks taken away");
      cluster_.say("server", "takes the lock from " + replica.name);
      replica.connection->cut();
    }
    meanwhile(rival);
  }
  cluster_.say(replica.name, "wakes up");
}

void Faults::meanwhile(const Rival& rival) {
  if (Replica* const other = any_idle_replica(); other != nullptr && rival) rival(*other);
  for (auto left = drawn_.between(1, 3); left > 0; --left) {
    const std::uint64_t choice = drawn_.below(10);
    Replica* const other = any_idle_replica();
    if (choice == 0) {
      restart_server();
    } else if (choice == 1 && !site_.has_former()) {
      fail_over();
    } else if (choice == 2 && other != nullptr) {
      site_.kill(*other);
      site_.start(*other);
    } else if (other != nullptr) {
      work_at(*other);
    }
  }
}

// --- servers

void Faults::restart_server() {
  cluster_.count("server restarts");
  cluster_.say(site_.primary().name(), "restarts");
  site_.primary().stop();
  site_.primary().start();
}

void Faults::fail_over() {
  cluster_.count("failovers to the standby");
  failover_ = cluster_.world.activities.begin(Activity::failover);
  site_.promote(site_.primary().standby());
  site_.drop_former();
}

void Faults::fail_over_to(const Copy& copy) {
  cluster_.count("failovers to an older copy");
  failover_ = cluster_.world.activities.begin(Activity::failover);
  site_.promote(copy);
  const bool is_fenced = drawn_.chance(percent(60));
  for (Replica* const replica : site_.replicas()) {
    replica->reaches_former = !is_fenced && drawn_.chance(one_in(2));
    if (replica->is_up() && !replica->reaches_former) replica->connection->cut();
  }
}

// --- the operator

std::string Faults::bring_up() {
  for (Replica* const replica : site_.replicas()) {
    replica->reaches_former = false;
    if (replica->is_up() && site_.has_former()) replica->connection->cut();
  }
  std::string problem;
  for (int round = 0; round < max_rounds_to_serve && !cluster_.is_over(); ++round) {
    problem.clear();
    if (!cluster_.is_well_since(site_.host, cluster_.now(), "replicas") || round > 0)
      cluster_.node(site_.host).mend();
    const node::PolicyFiles* const files = &cluster_.node(site_.host).policy();
    for (Replica* const replica : site_.replicas()) {
      site_.start(*replica);
      if (replica->loaded != files) site_.reload(*replica);
      const std::optional<wire::HealthFault> fault = clients_.describe(*replica);
      if (fault) problem = replica->name + " does not serve: " + fault->message;
      if (fault && fault->code == wire::FaultCode::settings_differ) site_.reload(*replica);
      if (!fault && replica->loaded != files) problem = replica->name + " does not reload";
    }
    if (problem.empty()) break;
    cluster_.pass(1000 * millisecond);
  }
  return problem;
}

void Faults::heal() {
  site_.primary().start();
  site_.primary().regain_standby();
  const bool was_hurried = std::exchange(site_.is_hurried, true);
  std::string problem = bring_up();
  if (!problem.empty() && site_.has_former() && !cluster_.is_over()) {
    cluster_.count("returns to the former primary");
    site_.return_to_former();
    site_.primary().regain_standby();
    problem = bring_up();
  }
  site_.drop_former();
  site_.is_hurried = was_hurried;
  failover_.reset();
  if (!problem.empty()) site_.oracle.violate("P5", "all faults have ended, and " + problem);
}

}  // namespace quorate::sim::replicated
