#include "sim/scenarios/people/play.h"

#include <algorithm>
#include <deque>

#include "sim/scenarios/people/clients.h"

namespace quorate::sim::staff {
namespace {

// It is honest and stays where it is. A client that can reach no node can't learn of the others.
constexpr Host anchor = 0;

Shape draw_shape(Stream& stream) {
  constexpr std::array<std::pair<std::size_t, std::uint16_t>, 5> sizes = {
      {{3, 2}, {3, 2}, {4, 2}, {4, 3}, {5, 3}}};
  const auto [members, threshold] = sizes.at(stream.below(sizes.size()));
  Shape shape{members, threshold, members + stream.below(3), {}};
  for (std::size_t left = threshold - 1U; left > 0; --left) {
    if (stream.chance(percent(85)))
      shape.hostile.insert(stream.between(anchor + 1, shape.machines - 1));
  }
  return shape;
}

Decided draw_decided(Stream& stream) {
  Decided decided{{}, stream.chance(percent(70))};
  for (const char* who : colleagues) {
    if (stream.chance(percent(75))) decided.admitted.insert(who);
  }
  return decided;
}

class Play {
 public:
  Play(Quorum& quorum, Oracle& oracle)
      : quorum_(quorum),
        oracle_(oracle),
        steps_(quorum.seed, "people/steps"),
        faults_(quorum.seed, "people/faults"),
        clients_(quorum, oracle, [this] { interrupt(); }),
        next_spare_(quorum.shape.members) {}

  void run() {
    for (auto left = steps_.between(15, 40); left > 0 && oracle_.breaches().empty(); --left) step();
    if (oracle_.breaches().empty()) settle();
  }

 private:
  // What one operator has yet to do.
  struct Chore {
    Host host;
    std::string who;  // empty: guests
    bool admits;
  };

  std::string anybody() {
    return steps_.chance(one_in(8)) ? intruder : colleagues.at(steps_.below(colleagues.size()));
  }
  std::string mostly(const char* one, const char* other) {
    if (steps_.chance(one_in(4))) return anybody();
    return steps_.chance(one_in(2)) ? one : other;
  }
  letters::Id recent_request() {
    if (requests_.empty()) requests_.push_back(clients_.request_file("bob"));
    return steps_.chance(percent(70)) ? requests_.back()
                                      : requests_.at(steps_.below(requests_.size()));
  }

  void step() {
    const std::uint64_t drawn = steps_.below(100);
    if (drawn < 12) {
      clients_.get_certificate(mostly("alice", "bob"));
    } else if (drawn < 22) {
      clients_.log_in(steps_.chance(percent(60)) ? rightful_guest : "gus");
    } else if (drawn < 30) {
      requests_.push_back(clients_.request_file(mostly("alice", "bob")));
    } else if (drawn < 46) {
      const letters::Id id = recent_request();
      const std::string who = mostly("carol", "dave");
      clients_.answer(who, id, steps_.chance(percent(70)));
    } else if (drawn < 60) {
      const letters::Id id = recent_request();
      clients_.sign_waiting(id, steps_.chance(one_in(4)));
    } else if (drawn < 72) {
      plan_chores();
    } else if (drawn < 78) {
      cut_power();
    } else if (drawn < 92) {
      for (Host host = 0; host < quorum_.shape.machines; ++host) quorum_.start(host);
    } else {
      change_a_machine();
    }
  }

  // Each operator in their own time, and some never.
  void plan_chores() {
    const std::string who =
        steps_.chance(one_in(5)) ? "" : colleagues.at(steps_.below(colleagues.size()));
    const bool admits = steps_.chance(percent(55));
    std::vector<Host> hosts;
    for (Host host = 0; host < quorum_.shape.machines; ++host) {
      if (!quorum_.shape.hostile.contains(host) && steps_.chance(percent(80)))
        hosts.push_back(host);
    }
    steps_.shuffle(hosts);
    for (const Host host : hosts) chores_.push_back({host, who, admits});
  }

  void do_chore() {
    const Chore chore = std::move(chores_.front());
    chores_.pop_front();
    Decided now = quorum_.decided(chore.host);
    if (chore.who.empty()) {
      now.takes_guests = chore.admits;
    } else if (chore.admits) {
      now.admitted.insert(chore.who);
    } else {
      now.admitted.erase(chore.who);
    }
    quorum_.decide(chore.host, std::move(now));
  }

  void cut_power() {
    const Host host = faults_.below(quorum_.shape.machines);
    const std::uint64_t n = faults_.chance(percent(60)) ? faults_.log_uniform(1, 30) : 0;
    quorum_.cut_power(
        host, n, std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(faults_.below(4)));
  }

  // Between two asks of a command.
  void interrupt() {
    if (is_calm_) return;
    if (!chores_.empty() && faults_.chance(one_in(6))) do_chore();
    if (faults_.chance(one_in(150))) cut_power();
    if (faults_.chance(one_in(10))) quorum_.start(faults_.below(quorum_.shape.machines));
  }

  void change_a_machine() {
    const Host host = quorum_.members().at(steps_.between(anchor + 1, quorum_.shape.members - 1));
    if (next_spare_ < quorum_.shape.machines && steps_.chance(one_in(2))) {
      quorum_.replace(host, next_spare_++);
    } else {
      quorum_.move(host);
    }
    if (steps_.chance(percent(70))) clients_.carry_cards();
  }

  void settle() {
    quorum_.say("world", "all faults end");
    is_calm_ = true;
    quorum_.calm();
    Hosts honest;
    for (const Host host : quorum_.members()) {
      if (quorum_.shape.hostile.contains(host)) continue;
      honest.insert(host);
      quorum_.cut_power(host, 0, Cut::drop);
      quorum_.decide(host, {{colleagues.begin(), colleagues.end()}, true});
      quorum_.start(host);
    }
    clients_.carry_cards();
    const letters::Id id = clients_.request_file("bob");
    clients_.answer("carol", id, true);
    const bool is_served = clients_.sign_waiting(id, false) && clients_.get_certificate("alice") &&
                           clients_.log_in(rightful_guest);
    if (!is_served && honest.size() >= quorum_.shape.threshold)
      oracle_.violate("P5", "all faults have ended, and somebody who is admitted is not served");
    if (!std::ranges::includes(clients_.reached_by("bob"), honest))
      oracle_.violate("P5", "a roster has not learned where an honest member is");
  }

  Quorum& quorum_;
  Oracle& oracle_;
  Stream steps_;
  Stream faults_;
  Clients clients_;
  Host next_spare_;
  std::deque<Chore> chores_;
  std::vector<letters::Id> requests_;
  bool is_calm_ = false;
};

}  // namespace

Played play(Seed seed, Trace& trace) {
  Stream stream(seed, "people/shape");
  const Shape shape = draw_shape(stream);
  Oracle oracle(shape.threshold, shape.hostile);
  Quorum quorum(seed, shape, draw_decided(stream), trace, oracle);
  std::string words = std::to_string(shape.threshold) + " of " + std::to_string(shape.members);
  for (const Host host : shape.hostile) words += ", " + Quorum::name_of(host) + " is hostile";
  quorum.say("world", words);
  if (oracle.breaches().empty()) Play(quorum, oracle).run();
  for (const Breach& one : oracle.breaches())
    quorum.say("oracle", "BROKEN " + one.property + ": " + one.what);
  return {quorum.tally, oracle.breaches(), quorum.true_time(), shape.members};
}

}  // namespace quorate::sim::staff
