// When what fails, for years on end: changes in the order of time, drawn from a seed.
//
//   Timeline timeline(quorum, seed);
//   while (timeline.now() < end) { ... timeline.conditions() ...; timeline.advance(); }
//
// Every cause has a stream of its own, so the same node fails at the same times in every choice.
//
// A lost share comes back by a repair: when the token is replaced, people have had their time, its
// node is up, and so are t others with their shares. With fewer than t shares left the root is
// lost; so that the years go on, replaced tokens then get shares without dealers, as of a new root.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/availability/scenario.h"
#include "sim/world/stream.h"

namespace quorate::sim::availability {

// One choice of t and n, made of a scenario's nodes; what can fail in it; and whom its formula
// counts.

// Why a node is not there, or not as it should be.
enum class OutageKind { host, hsm, loss, maintenance, upgrade, shared, slow };

// Something that comes and goes by itself.
struct Cause {
  OutageKind kind;
  std::string name;                  // `a`, `a's HSM`, `ams (site)`: for people
  std::string cut_name;              // of the failure in a cut set: the node's, or the cause's
  std::string label;                 // of its stream
  std::vector<std::size_t> nodes;    // whom it takes down
  std::optional<Breaking> breaking;  // none: by the calendar, below
  std::optional<Maintenance> maintenance = {};
  std::optional<Upgrade> upgrade = {};
  std::size_t turn = 0;  // of its node, for what goes from node to node
};

struct Quorum {
  std::uint16_t threshold;
  std::vector<Node> nodes;
  std::vector<Cause> causes;
  Load load;
  RefreshAndRepair shares = {};

  Threshold choice() const { return {threshold, static_cast<std::uint16_t>(nodes.size())}; }
};

// The first n nodes of the scenario. Where it has fewer, copies of them in their order, called
// `a-2`, each at a site and with an operator of its own, so that no shared cause takes them.
Quorum quorum_of(const Scenario& scenario, const Threshold& choice);

inline constexpr Time warm_up = year;  // all nodes begin well: not a typical day

// How a node meets a client.
enum class Reach : std::uint8_t {
  up,
  silent,    // its machine or its site is gone: nobody says so
  closed,    // stopped in order: connections are closed and refused
  no_token,  // answers, and refuses to sign
};

struct Condition {
  Reach reach = Reach::up;
  bool is_slow = false;

  friend bool operator==(const Condition&, const Condition&) = default;
};
using Conditions = std::vector<Condition>;  // in the order of the quorum's nodes

class Timeline {
 public:
  Timeline(const Quorum& quorum, Seed seed);

  Time now() const { return now_; }
  Time next() const { return next_; }  // when the next change comes
  void advance();                      // to the next change

  const Conditions& conditions() const { return conditions_; }
  // By place in quorum.causes: those that are there now.
  bool is_there(std::size_t cause) const { return running_[cause].is_there; }
  std::size_t latest() const { return latest_; }     // which cause came or went last
  bool was_put_off() const { return was_put_off_; }  // maintenance or a repair was due, and waits
  bool is_root_lost() const { return quorum_->nodes.size() - lost_shares_ < quorum_->threshold; }
  bool is_up_but_for_loss(std::size_t node) const;

 private:
  struct Running {
    Stream stream;
    bool is_there = false;
    Time next = 0;            // when it comes, or goes
    std::uint64_t round = 0;  // of the calendar
  };
  void plan(std::size_t cause);
  void plan_upgrade(const Cause& cause, Running& running);
  void plan_loss(const Cause& cause, Running& running);
  bool can_repair(const Cause& cause) const;
  void resume_repairs();
  bool must_wait(const Cause& cause) const;
  Condition condition_of(std::size_t node) const;
  void find_next();

  const Quorum* quorum_;
  std::vector<Running> running_;
  std::vector<std::vector<std::size_t>> causes_of_;  // by node
  Conditions conditions_;
  Time now_ = 0;
  Time next_ = 0;
  std::size_t latest_ = 0;
  std::size_t upcoming_ = 0;
  std::size_t lost_shares_ = 0;
  bool was_put_off_ = false;
};

// How long something lasts this time; at least a microsecond.
Time draw(const Spread& spread, Stream& stream);

}  // namespace quorate::sim::availability
