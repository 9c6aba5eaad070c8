// The names of all marks in the cores (crypto/base/probe.h), so that a swarm can say which it never
// reached. A test holds this list against the sources.

#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "crypto/base/probe.h"
#include "sim/world/queue.h"
#include "sim/world/stream.h"

namespace quorate::sim {

// QUORATE_REACHED: rare states.
inline constexpr std::array<std::string_view, 60> reached_probes = {
    "archive: a file is missing or damaged",
    "archive: leaves read",
    "archive: segment noted",
    "archive: texts written anew",
    "ceremonies: a confirm that is not remembered",
    "ceremonies: active without a share",
    "ceremonies: complained",
    "ceremonies: complaint judged",
    "ceremonies: confirmed and not active at a start",
    "ceremonies: deals came again",
    "ceremonies: expired",
    "ceremonies: left out",
    "ceremonies: other inputs after an answer",
    "ceremonies: retired",
    "ceremonies: rolled back",
    "ceremonies: superseded",
    "ceremonies: too many open",
    "ceremonies: two messages of one member",
    "ceremonies: waits for the operator",
    "coordinator: a wrong R was named",
    "coordinator: asked again over a new connection",
    "coordinator: deadline",
    "coordinator: last session opened",
    "coordinator: member convicted",
    "coordinator: node forgot too often",
    "coordinator: node was busy",
    "coordinator: nonce_unknown tolerated",
    "coordinator: partial for a dead session",
    "coordinator: partial of another session",
    "coordinator: partial verified by itself",
    "coordinator: refused a spoiled session",
    "coordinator: second session beside an open one",
    "coordinator: wrong partial is no evidence",
    "core: approval came out again under another policy or lists",
    "core: approval pending",
    "core: commit failed",
    "core: commitment spent on disk",
    "core: refusal only counted",
    "core: standing verdict used again",
    "core: token away when the verdict was written",
    "core: too many sessions",
    "core: too much evidence of strangers",
    "cosigner: contradiction",
    "cosigner: older than what was seen",
    "custody: wrong partial caught",
    "database: moved to a new generation",
    "database: poisoned",
    "database: transaction lost",
    "journal: clock behind",
    "journal: clock behind the horizon",
    "journal: judged by the latest record",
    "ledger: read again after a roll-back",
    "ledger: texts erased by their age",
    "pool: clock jumped",
    "pool: full",
    "pool: pair evicted",
    "serials: read again after a roll-back",
    "upkeep: a slice failed",
    "upkeep: horizon lowered",
    "upkeep: rows pruned",
};

// Rare states that no run of the simulator comes to, and why.
struct OutOfReach {
  std::string_view name;
  std::string_view why;
};
inline constexpr std::array<OutOfReach, 4> out_of_reach_probes = {{
    {"audit: checkpoints contradict each other", "nobody pulls whole ledgers here"},
    {"coordinator: commitments cancel each other", "whoever did that could invert a hash"},
    {"core: parked until a provider's keys are there", "there are no identity providers here"},
    {"custody: share rotten", "a share is sealed with its place: another does not even open"},
}};

// QUORATE_SOMETIMES: the unlikely side of a choice that is right either way.
inline constexpr std::array<std::string_view, 10> choice_probes = {
    "cache: dropped",       "coordinator: other order of equals", "coordinator: shortest hedge",
    "core: batch of one",   "core: people in small parts",        "core: busy",
    "core: no fresh pairs", "database: statement dropped",        "ledger: one leaf at a time",
    "pool: evicts early",
};

// QUORATE_SOMETIMES as well, and no choice: something breaks, and the node refuses what it was
// asked. Who lets one happen counts it among the faults of that node.
inline constexpr std::array<std::string_view, 1> fault_probes = {
    "fault: custody computes wrongly",
};

// Listens to the probes in the cores: notes what was reached, and chooses the unlikely side of
// interior choices: each is open for one seed of four, and then taken one time of four.

#if QUORATE_PLANT
class Interior final : public probe::Listener {
 public:
  Interior(Seed seed, bool is_on) : seed_(seed), is_on_(is_on) { probe::listen(this); }
  ~Interior() override { probe::listen(nullptr); }
  Interior(const Interior&) = delete;
  Interior& operator=(const Interior&) = delete;

  void reached(const char* name) override {
    if (!reached_.contains(std::string_view(name))) reached_.emplace(name);
    if (activities == nullptr) return;
    if (name == std::string_view("upkeep: rows pruned")) activities->note(Activity::pruning, slice);
    if (name == std::string_view("archive: segment noted"))
      activities->note(Activity::archiving, slice);
  }
  bool sometimes(const char* name) override {
    // Whoever is busy without cause, again and again, keeps clients waiting longer and longer.
    const bool hinders =
        std::string_view(name).starts_with("fault:") || std::string_view(name) == "core: busy";
    if (!is_on_ || (hinders && is_calm_)) return false;
    auto found = sites_.find(std::string_view(name));
    if (found == sites_.end()) {
      Site site{Stream(seed_, std::string("interior/") + name)};
      site.is_open = site.stream.chance(one_in(4));
      found = sites_.emplace(name, site).first;
    }
    Site& site = found->second;
    return site.is_open && site.stream.chance(one_in(4));
  }
  // No faults any more, nor anything that keeps clients waiting; choices go on.
  void calm(bool is_calm = true) { is_calm_ = is_calm; }
  std::set<std::string> reached_names() const { return {reached_.begin(), reached_.end()}; }

  Activities* activities = nullptr;

 private:
  static constexpr Time slice = 5 * millisecond;  // of a node's maintenance
  struct Site {
    Stream stream;
    bool is_open = false;
  };
  Seed seed_;
  bool is_on_;
  bool is_calm_ = false;
  std::set<std::string, std::less<>> reached_;
  std::map<std::string, Site, std::less<>> sites_;
};
#else
class Interior {
 public:
  Interior(Seed /*seed*/, bool /*is_on*/) {}
  void calm(bool /*is_calm*/ = true) {}
  std::set<std::string> reached_names() const { return {}; }

  Activities* activities = nullptr;
};
#endif

}  // namespace quorate::sim
