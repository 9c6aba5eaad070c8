// The planted bugs, and whether the swarm finds each of them by the promise that it breaks.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/base/plant.h"
#include "sim/cli/run/swarm.h"

namespace quorate::sim {

// Which runs a bug takes, where its properties don't say.
enum class Runs { usual, years, replicas };

struct Mutant {
  plant::Bug bug;
  std::set<std::string> properties;  // any of which is a catch
  std::string where;                 // empty: the swarm finds it; otherwise who does
  Runs runs = Runs::usual;
  // The strategy of the one liar that its runs have, where few seeds would draw what it takes. Empty:
  // liars and strategies are as the seed draws them.
  std::string liar{};

  // Only the runs of sim/scenarios/revocation check these.
  bool is_of_revocation() const {
    return properties.contains("P17") || properties.contains("P18") || properties.contains("P19");
  }
  // And only those of sim/scenarios/acme these.
  bool is_of_acme() const { return properties.contains("P15") || properties.contains("P16"); }
};

const std::vector<Mutant>& mutants();

struct MutantResult {
  const Mutant* mutant;
  std::uint64_t seeds = 0;        // until it was caught; or all that were tried
  std::optional<Seed> caught_by;  // nothing: it got away
  std::string property;
  std::string what;
};

struct MutantOptions {
  std::uint64_t most_seeds = 1000;
  unsigned jobs = 1;
  std::set<std::string> without_kinds;  // of faults: what gets away then is seen by them alone
  // About once a second.
  std::function<void(const Mutant& mutant, const SwarmReport& so_far)> watch{};
};

// One after the other. `progress` is told of each result.
std::vector<MutantResult> try_mutants(const std::vector<Mutant>& which,
                                      const MutantOptions& options,
                                      const std::function<void(const MutantResult&)>& progress);

}  // namespace quorate::sim
