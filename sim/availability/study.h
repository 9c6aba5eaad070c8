// One choice, looked at for years: see availability.h.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/availability/analytic.h"
#include "sim/availability/availability.h"
#include "sim/availability/requests.h"
#include "sim/availability/timeline.h"
#include "sim/world/queue.h"

namespace quorate::sim::availability {

// Figures from samples: latencies that stand for more or less of the time, and years that differ.

// Times of requests, each with the weight of the time that it stands for.
class Latency {
 public:
  void add(Time took, double weight) { samples_.emplace_back(took, weight); }

  LatencyFigures figures() const;
  // Of the whole, in at most `points` steps that lie closer where it matters, at the slow end.
  std::vector<Share> shares(std::size_t points) const;

 private:
  std::vector<std::pair<Time, double>> sorted() const;
  std::vector<std::pair<Time, double>> samples_;
};

// The mean of equal stretches of time, and its standard error.
struct Mean {
  double value = 0;
  double standard_error = 0;
};
Mean mean_of(const std::vector<double>& stretches);

class Study {
 public:
  struct Extent {
    std::uint64_t years;
    std::uint64_t seeds;
    Seed first_seed;
    std::uint64_t requests;
    std::optional<std::uint64_t> every_request_days;  // none: a sample
    std::function<void(const std::string& doing)> progress;
  };
  Study(const Quorum& quorum, const Extent& extent, Requests requests);

  Result<ChoiceReport> run();
  // Things that the reader must know: where the protocol did otherwise than the count of nodes.
  const std::vector<std::string>& surprises() const { return surprises_; }

 private:
  using Key = std::uint64_t;  // of conditions
  struct State {
    Conditions conditions;
    bool is_able;
    double seconds = 0;  // spent in it, all years together
    std::vector<Answered> tried;
  };
  struct YearRef {
    Seed seed = 0;
    std::uint64_t number = 0;
    Time down = 0;
  };

  Result<State*> state_of(const Conditions& conditions);
  Result<std::vector<Answered>> quiet(const Conditions& conditions, std::size_t count);
  Status live_through(Seed seed);
  void tell(const std::string& doing) const {
    if (extent_.progress) extent_.progress(doing);
  }
  void stretch(Time from, Time to, bool is_able, const Timeline& timeline);
  Status inspect_closely(const Conditions& before, const Timeline& timeline);
  Status inspect_states();
  Status inspect_all();
  Status inspect_bursts(ChoiceReport& report);
  void take(const Answered& answered, double weight, bool could_sign);
  unsigned able_nodes(const Conditions& conditions) const;
  std::vector<Step> worst_year() const;
  void finish(ChoiceReport& report) const;
  void compare(ChoiceReport& report) const;

  const Quorum& quorum_;
  Extent extent_;
  Requests requests_;
  Cuts cuts_;
  std::map<Key, State> states_;
  std::vector<double> down_shares_;  // of each stretch of time
  std::vector<Time> stretch_down_;   // of the seed at hand
  Time stretch_length_;
  std::uint64_t outages_ = 0;
  Time outage_ = 0;  // the one at hand, so far
  Time longest_ = 0;
  Time down_ = 0;
  YearRef worst_{};
  std::vector<Time> year_down_;  // of the seed at hand
  std::uint64_t changes_ = 0;
  std::uint64_t inspect_every_;  // so many changes
  Latency latency_;
  double weight_ = 0;
  double second_sessions_ = 0;
  double failed_while_able_ = 0;
  double able_weight_ = 0;
  double signed_weight_ = 0;
  std::vector<std::string> surprises_;
};

}  // namespace quorate::sim::availability
