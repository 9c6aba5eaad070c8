#include "sim/scenarios/replicas/faults.h"

#include <array>

namespace quorate::sim::replicated {
namespace {

// A new replica, after a failover, needs the most: all begin a round, prove in it, and note the others.
constexpr int most_rounds_to_serve = 6;

void disarm(Host& host) {
  host.trap.reset();
  host.disk.crash_at(0);
  host.disk.fail_syncs(0);
}

}  // namespace

Host& Faults::any_host() { return *site_.hosts().at(drawn_.below(site_.hosts().size())); }

Host* Faults::any_idle_host() {
  std::vector<Host*> idle;
  for (Host* const host : site_.hosts()) {
    if (host->is_idle()) idle.push_back(host);
  }
  return idle.empty() ? nullptr : idle[drawn_.below(idle.size())];
}

// Chosen serials are so few that they meet.
const Wish& Faults::any_wish() {
  const std::deque<Wish>& earlier = clients_.wishes();
  switch (drawn_.below(8)) {
    case 0:
      if (earlier.empty()) break;
      return earlier[earlier.size() - drawn_.log_uniform(1, earlier.size())];
    case 1:
    case 2: return clients_.new_wish(owner, open_profile, drawn_.between(1, 12));
    case 3: return clients_.new_wish(colleagues.front(), limited_profile);
    case 4: return clients_.new_wish(leavers.at(drawn_.below(leavers.size())));
    case 5: return clients_.new_wish(visitor);
    default: break;
  }
  return clients_.new_wish(owner);
}

void Faults::work_at(Host& host) {
  if (!host.is_idle()) return;
  const std::uint64_t what = drawn_.below(6);
  if (what == 0) return site_.beat(host);
  if (what == 1) return (void)clients_.describe(host);
  std::vector<const Wish*> batch;
  for (auto left = what == 2 ? drawn_.between(2, 4) : 1; left > 0; --left)
    batch.push_back(&any_wish());
  clients_.sign(host, batch);
}

// --- replicas

void Faults::set_trap(Host& host, std::function<void()> action) {
  constexpr std::array points = {Point::statement, Point::statement, Point::commit,
                                 Point::committed, Point::confirmed, Point::token};
  const Point point = points.at(drawn_.below(points.size()));
  const std::uint64_t n = point == Point::statement ? drawn_.between(1, 30) : drawn_.between(1, 2);
  host.trap = Trap{point, n, std::move(action)};
}

void Faults::arm(Host& host, const Rival& rival) {
  host.next_cut = std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(drawn_.below(4));
  switch (drawn_.below(8)) {
    case 0:
    case 1:
      return set_trap(host, [this, &host] {
        site_.count("kills within a turn");
        site_.kill(host);
      });
    case 2:
      return set_trap(host, [this, &host] {
        site_.count("connections lost");
        site_.say(host.name, "loses its connection");
        host.connection->cut();
      });
    case 3: return host.disk.crash_at(host.disk.operations() + drawn_.between(1, 6));
    case 4:
      site_.say(host.name, "its disk will fail a sync");
      return host.disk.fail_syncs(drawn_.between(1, 2));
    default: return set_trap(host, [this, &host, &rival] { freeze(host, rival); });
  }
}

void Faults::trouble(Host& host, const std::function<void()>& work, const Rival& rival) {
  arm(host, rival);
  work();
  disarm(host);
}

// A turn asks for the lock once. The second time is there to find out if it does not.
void Faults::race(Host& host, const std::function<void()>& work, const Rival& rival) {
  host.trap = Trap{Point::lock, drawn_.between(1, 2), [&] {
                     if (Host* const other = any_idle_host()) rival(*other);
                   }};
  work();
  disarm(host);
}

void Faults::freeze(Host& host, const Rival& rival) {
  site_.count("freezes");
  site_.say(host.name, "is frozen");
  site_.pass_ms(2000);
  if (Host* const other = any_idle_host()) work_at(*other);
  if (drawn_.chance(percent(80))) {
    if (const std::optional<std::uint64_t> idle_ms = host.connection->idle_ms()) {
      site_.pass_ms(*idle_ms);
      site_.count("locks taken away");
      site_.say("server", "takes the lock from " + host.name);
      host.connection->cut();
    }
    meanwhile(rival);
  }
  site_.say(host.name, "wakes up");
}

void Faults::meanwhile(const Rival& rival) {
  if (Host* const other = any_idle_host(); other != nullptr && rival) rival(*other);
  for (auto left = drawn_.between(1, 3); left > 0; --left) {
    const std::uint64_t what = drawn_.below(10);
    Host* const other = any_idle_host();
    if (what == 0) {
      restart_server();
    } else if (what == 1 && !site_.has_former()) {
      fail_over();
    } else if (what == 2 && other != nullptr) {
      site_.kill(*other);
      site_.start(*other);
    } else if (other != nullptr) {
      work_at(*other);
    }
  }
}

// --- servers

void Faults::restart_server() {
  site_.count("server restarts");
  site_.say(site_.primary().name(), "restarts");
  site_.primary().stop();
  site_.primary().start();
}

void Faults::fail_over() {
  site_.count("failovers to the standby");
  site_.promote(site_.primary().standby());
  site_.drop_former();
}

void Faults::fail_over_to(const Copy& copy) {
  site_.count("failovers to an older copy");
  site_.promote(copy);
  const bool is_fenced = drawn_.chance(percent(60));
  for (Host* const host : site_.hosts()) {
    host->reaches_former = !is_fenced && drawn_.chance(one_in(2));
    if (host->is_up() && !host->reaches_former) host->connection->cut();
  }
}

// --- the operator

std::string Faults::bring_up() {
  for (Host* const host : site_.hosts()) {
    host->reaches_former = false;
    if (host->is_up() && site_.has_former()) host->connection->cut();
  }
  std::string problem;
  for (int round = 0; round < most_rounds_to_serve && !site_.is_broken(); ++round) {
    problem.clear();
    for (Host* const host : site_.hosts()) {
      site_.start(*host);
      if (host->rules_loaded != rules) site_.reload(*host);
      const std::optional<health::Fault> fault = clients_.describe(*host);
      if (fault) problem = host->name + " does not serve: " + fault->words;
      if (fault && fault->code == health::settings_differ) site_.reload(*host);
      if (!fault && host->rules_loaded != rules) problem = host->name + " does not reload";
    }
    if (problem.empty()) break;
    site_.pass_ms(1000);
  }
  return problem;
}

void Faults::heal() {
  site_.primary().start();
  site_.primary().regain_standby();
  for (Host* const host : site_.hosts()) host->rules_on_disk = rules;
  std::string problem = bring_up();
  if (!problem.empty() && site_.has_former() && !site_.is_broken()) {
    site_.count("returns to the former primary");
    site_.return_to_former();
    site_.primary().regain_standby();
    problem = bring_up();
  }
  site_.drop_former();
  if (!problem.empty() && !site_.is_broken())
    site_.oracle.violate("P5", "all faults have ended, and " + problem);
}

}  // namespace quorate::sim::replicated
