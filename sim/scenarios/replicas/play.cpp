#include "sim/scenarios/replicas/play.h"

#include <array>

#include "client/ceremony/proposal.h"
#include "node/replication/replica.h"
#include "sim/scenarios/replicas/faults.h"

namespace quorate::sim::replicated {
namespace {

// Most faults do harm only in a particular order, so a run is a random sequence of short scenes.
// Before each, all replicas serve from one server.
class Play {
 public:
  Play(Seed seed, Site& site)
      : site_(site),
        clients_(site),
        faults_(seed, site, clients_),
        drawn_(seed, "replicas/scenes") {}

  void run() {
    using Scene = void (Play::*)();
    constexpr std::array<Scene, 16> scenes = {
        &Play::work,           &Play::work,         &Play::exhaust_limit,  &Play::reuse_nonce,
        &Play::revoke,         &Play::refresh,      &Play::restart_server, &Play::cancel_waits,
        &Play::lag_behind,     &Play::lag_behind,   &Play::restore_dump,   &Play::lose_replica,
        &Play::change_members, &Play::change_rules, &Play::set_clock,      &Play::restart_each};
    if (!site_.is_broken()) faults_.heal();
    dump_ = site_.primary().copy();
    for (auto wanted = drawn_.between(2, most_hosts);
         site_.hosts().size() < wanted && !site_.is_broken();)
      join();
    for (auto left = drawn_.between(8, 16); left > 0 && !site_.is_broken(); --left) {
      if (drawn_.chance(one_in(5))) dump_ = site_.primary().copy();
      (this->*scenes.at(drawn_.below(scenes.size())))();
      if (!site_.is_broken()) faults_.heal();
      check_signs(faults_.any_host());
      site_.pass_ms(drawn_.log_uniform(10, 200'000));
    }
    settle();
  }

 private:
  void check_signs(Host& host) {
    if (!site_.is_broken() && clients_.sign(host, {&clients_.new_wish(owner)}) == 0)
      site_.oracle.violate("P5", "all faults have ended, and " + host.name + " does not sign");
  }

  void settle() {
    if (site_.is_broken()) return;
    site_.say("world", "all faults end");
    faults_.heal();
    for (Host* const host : site_.hosts()) {
      if (!site_.is_broken() && !clients_.get_certificate(*host))
        site_.oracle.violate("P5", "all faults have ended, and " + host->name +
                                       " makes no signature with the other node");
    }
    if (!site_.is_broken()) clients_.audit(faults_.any_host());
  }

  void maybe_troubled(Host& host, const std::function<void()>& work) {
    drawn_.chance(one_in(2)) ? faults_.trouble(host, work) : work();
  }

  // A replica that is down may be started, and may meet a fault in its start.
  void work_for(std::uint64_t least, std::uint64_t most) {
    for (auto left = drawn_.between(least, most); left > 0; --left) {
      Host& host = faults_.any_host();
      if (host.is_up()) {
        maybe_troubled(host, [&] { faults_.work_at(host); });
      } else if (drawn_.chance(one_in(2))) {
        maybe_troubled(host, [&] { site_.start(host); });
      }
    }
  }

  // Twice, so that all who can give a proof have given it, and then serve if they think they may.
  void beat_and_sign() {
    for (int round = 0; round < 2; ++round) {
      for (Host* const host : site_.hosts()) site_.beat(*host);
    }
    if (Host* const host = faults_.any_idle_host())
      clients_.sign(*host, {&clients_.new_wish(owner)});
  }

  // --- work

  void work() { work_for(4, 10); }

  void exhaust_limit() {
    const char* const person = colleagues.at(limits_exhausted_++ % colleagues.size());
    const bool is_calm = drawn_.chance(one_in(2));
    for (std::size_t turn = 0; turn < limit_a_day + 3; ++turn) {
      Host& host = *site_.hosts().at(turn % site_.hosts().size());
      const auto ask = [&] { clients_.sign(host, {&clients_.new_wish(person, limited_profile)}); };
      is_calm ? ask() : maybe_troubled(host, ask);
      site_.start(host);
    }
  }

  // The client brings one commitment with several requests, to whichever replica.
  void reuse_nonce() {
    Host& first = faults_.any_host();
    const std::vector<Session> sessions = clients_.open_sessions(first, 1);
    const auto ask = [&](Host& host) {
      clients_.sign(host, {&clients_.new_wish(owner)}, sessions);
    };
    faults_.trouble(
        first, [&] { ask(first); }, ask);
    site_.start(first);
    for (Host* const host : site_.hosts()) ask(*host);
  }

  // A list adds no leaf, so only a row of `change` shows that a database has lost it.
  void revoke() {
    clients_.make_next_list();
    const Copy before = site_.primary().copy();
    Host& first = faults_.any_host();
    maybe_troubled(first, [&] { clients_.publish(first); });
    if (drawn_.chance(one_in(2))) lose_commits_since(before);
    ask_for_leavers();
    faults_.heal();
    if (!site_.is_broken() && !clients_.publish(faults_.any_host()))
      site_.oracle.violate("P5", "all faults have ended, and a revocation list is refused");
    site_.count("lists");
    ask_for_leavers();
  }

  void ask_for_leavers() {
    for (Host* const host : site_.hosts()) {
      std::vector<const Wish*> batch;
      for (const char* const leaver : leavers) batch.push_back(&clients_.new_wish(leaver));
      clients_.sign(*host, batch);
    }
  }

  void refresh() {
    site_.pass_ms(60'000);  // an epoch is a time
    site_.say("desk", "$ root refresh");
    std::vector<std::vector<Session>> of_old_epoch;
    for (Host* const host : site_.hosts()) of_old_epoch.push_back(clients_.open_sessions(*host, 1));
    const ceremony::Proposal proposal =
        ceremony_leader::propose_refresh({site_.root()}, site_.true_s(), site_.entropy).value();
    site_.lead(proposal, [&](const ceremony::Ask& step) { return carry(id(proposal), step); });
    if (site_.is_broken()) return;
    site_.count("refreshes");
    for (std::size_t i = 0; i < of_old_epoch.size(); ++i)
      clients_.sign(*site_.hosts().at(i), {&clients_.new_wish(owner)}, of_old_epoch[i]);
  }

  // Each step is sent at least twice. The leader gets the answer that comes when all is well again.
  std::optional<node::Answer> carry(const ceremony::Id& ceremony, const ceremony::Ask& step) {
    if (site_.is_broken()) return std::nullopt;
    const auto send = [&](Host& host) { clients_.send_step(host, ceremony, step); };
    Host& first = faults_.any_host();
    const auto send_first = [&] { send(first); };
    const Copy before = site_.primary().copy();
    const std::uint64_t what = drawn_.below(6);
    if (what < 2) {
      faults_.race(first, send_first, send);
    } else if (what < 4) {
      faults_.trouble(first, send_first, send);
    } else if (what == 4) {
      maybe_troubled(first, send_first);
      lose_commits_since(before);
      send(faults_.any_host());
    } else {
      site_.primary().lose_standby();
      send_first();
      send(faults_.any_host());
      faults_.fail_over();
    }
    faults_.heal();
    return clients_.send_step(faults_.any_host(), ceremony, step);
  }

  // --- servers

  void restart_server() {
    if (drawn_.chance(one_in(2))) site_.kill(faults_.any_host());
    site_.count("server outages");
    site_.say(site_.primary().name(), "stops");
    site_.primary().stop();
    work_for(1, 3);
    site_.pass_ms(drawn_.log_uniform(100, 60'000));
    for (Host* const host : site_.hosts()) site_.beat(*host);
    site_.say(site_.primary().name(), "starts");
    site_.primary().start();
    work_for(2, 6);
  }

  // One replica's verdict is visible, and not on the standby. Another replica is asked what it sees.
  void cancel_waits() {
    Host& first = faults_.any_host();
    const std::vector<Session> sessions = clients_.open_sessions(first, 1);
    const Wish& wish = clients_.new_wish(owner);
    site_.count("cancelled waits");
    site_.say(site_.primary().name(), "loses its standby, and each wait for it is cancelled");
    site_.primary().lose_standby();
    clients_.sign(first, {&wish}, sessions);
    if (drawn_.chance(one_in(2))) {
      site_.say(site_.primary().name(), "has its standby again");
      site_.primary().regain_standby();
    }
    for (Host* const host : site_.hosts()) {
      if (host == &first) continue;
      drawn_.chance(percent(75)) ? (void)clients_.describe(*host)
                                 : (void)clients_.sign(*host, {&wish});
    }
    if (drawn_.chance(percent(75))) faults_.fail_over();
    work_for(0, 4);
  }

  // The replica that knows the most may be the one that is down.
  void lose_commits_since(const Copy& copy) {
    if (drawn_.chance(one_in(3))) site_.kill(faults_.any_host());
    faults_.fail_over_to(copy);
    beat_and_sign();
  }

  // Now and then a replica finds the other of the two servers.
  void wander() {
    for (auto left = drawn_.between(0, 4); left > 0; --left) {
      Host& host = faults_.any_host();
      if (drawn_.chance(one_in(2))) {
        host.reaches_former = !host.reaches_former;
        site_.say(host.name,
                  host.reaches_former ? "reaches the former primary" : "reaches the primary");
        if (host.is_up()) host.connection->cut();
      }
      work_for(1, 3);
    }
  }

  void lag_behind() {
    const Copy lagging = site_.primary().copy();
    Host& witness = faults_.any_host();
    for (auto left = drawn_.between(0, 2); left > 0; --left)
      maybe_troubled(witness, [&] { faults_.work_at(witness); });
    if (drawn_.chance(one_in(2))) site_.kill(witness);
    lose_commits_since(lagging);
    wander();
  }

  void restore_dump() {
    site_.count("dumps restored");
    lose_commits_since(dump_);
    wander();
  }

  // --- replicas

  void join() {
    Host& host = site_.add_host();
    host.rules_on_disk = faults_.rules;
    site_.count("replicas added");
    site_.say(host.name, "is a new replica");
    const Copy before = site_.primary().copy();
    maybe_troubled(host, [&] { site_.start(host); });
    work_for(0, 4);
    if (drawn_.chance(one_in(4))) lose_commits_since(before);
    faults_.heal();
  }

  // The operator accepts the loss only at a server that has never lost a commit.
  void strike_off(const Host& dead) {
    site_.pass_ms(replicas::Replica::silent_ms + 1000);
    site_.primary().regain_standby();
    if (const Status struck = site_.strike_off(dead.name); !struck)
      return site_.oracle.violate("P5",
                                  "a dead replica is not struck off: " + struck.error().message);
    site_.count("replicas struck off");
    faults_.heal();
  }

  // It alone knows its last verdict.
  void lose_replica() {
    const Copy lagging = site_.primary().copy();
    Host& dead = faults_.any_host();
    clients_.sign(dead, {&clients_.new_wish(owner)});
    site_.say(dead.name, "is lost");
    site_.remove_host(dead);
    if (drawn_.chance(one_in(2))) {
      faults_.fail_over_to(lagging);
      beat_and_sign();
      site_.return_to_former();
      site_.drop_former();
    } else if (drawn_.chance(one_in(2))) {
      faults_.restart_server();
    }
    work_for(0, 3);
    strike_off(dead);
    if (site_.is_broken()) return;
    if (drawn_.chance(one_in(3))) {
      site_.count("replicas that came back");
      site_.say(dead.name, "is back after all");
      site_.take_back(dead);
    } else if (site_.hosts().size() < 2 || drawn_.chance(one_in(2))) {
      join();
    }
  }

  void change_members() { site_.hosts().size() < most_hosts ? join() : lose_replica(); }

  // As in an upgrade. The others go on after a stop record.
  void restart_each() {
    for (Host* const host : site_.hosts()) {
      maybe_troubled(*host, [&] { site_.stop(*host); });
      site_.count("stops");
      beat_and_sign();
      maybe_troubled(*host, [&] { site_.start(*host); });
    }
  }

  // One replica gets the new policy first. After its reload no other may sign by the old one.
  void change_rules() {
    const bool dismisses = faults_.rules == Rules::with_visitor;
    faults_.rules = dismisses ? Rules::without_visitor : Rules::with_visitor;
    site_.oracle.dismissed("");
    Host& first = faults_.any_host();
    first.rules_on_disk = faults_.rules;
    const std::uint64_t how = drawn_.below(4);
    if (how == 0) {
      site_.stop(first);
      site_.start(first);
    } else if (how == 1) {
      faults_.trouble(first, [&] { site_.reload(first); });
    } else {
      site_.reload(first);
      if (dismisses && first.rules_loaded == faults_.rules) site_.oracle.dismissed(visitor);
    }
    for (Host* const host : site_.hosts()) clients_.sign(*host, {&clients_.new_wish(visitor)});
    faults_.heal();
    if (dismisses) site_.oracle.dismissed(visitor);
  }

  // With a clock that is far off a replica must write nothing, or the auditor finds time going back.
  void set_clock() {
    Host& host = faults_.any_host();
    const auto off_s = static_cast<std::int64_t>(
        drawn_.chance(one_in(2)) ? drawn_.between(1, 50) : drawn_.log_uniform(600, 30 * day_s));
    host.clock_ahead_s = drawn_.chance(one_in(2)) ? off_s : -off_s;
    site_.count("wrong clocks");
    site_.say(host.name, "its clock is wrong by " + std::to_string(host.clock_ahead_s) + " s");
    clients_.sign(host, {&clients_.new_wish(owner)});
    work_for(2, 6);
    host.clock_ahead_s = 0;
    site_.say(host.name, "its clock is right again");
    site_.pass_ms(60'000);
  }

  Site& site_;
  Clients clients_;
  Faults faults_;
  Stream drawn_;
  Copy dump_;
  std::size_t limits_exhausted_ = 0;
};

}  // namespace

Played play(Seed seed, Trace& trace) {
  Site site(seed, trace);
  Play(seed, site).run();
  for (const Breach& one : site.oracle.breaches())
    site.say("oracle", "BROKEN " + one.property + ": " + one.what);
  return {site.tally, site.oracle.breaches(), site.true_time()};
}

}  // namespace quorate::sim::replicated
