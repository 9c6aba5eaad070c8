#include "sim/availability/analytic.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "platform/text/strings.h"

namespace quorate::sim::availability {
namespace {

// What is added to each of its absences.
double people_hours(const Quorum& quorum, const Cause& cause) {
  return cause.kind == OutageKind::loss ? in_hours(quorum.shares.repair_takes) : 0;
}

// The mean of max(0, length - x), in hours.
double excess(const Spread& spread, double x) {
  const double mean = in_hours(spread.mean);
  if (x <= 0) return mean - x;
  const auto normal = [](double z) { return std::erfc(-z / std::sqrt(2.0)) / 2; };
  switch (spread.shape) {
    case Spread::Shape::exponential: return mean * std::exp(-x / mean);
    case Spread::Shape::fixed: return std::max(0.0, mean - x);
    case Spread::Shape::log_normal:
      return mean * normal(std::log(mean / x) + 0.5) - x * normal(std::log(mean / x) - 0.5);
    case Spread::Shape::incidents: break;
  }
  double sum = 0;
  for (const Time seen : spread.seen) sum += std::max(0.0, in_hours(seen) - x);
  return sum / static_cast<double>(spread.seen.size());
}

// How likely none, one, ... all of these independent things are: the coefficients of the product of
// (1 - a) + a x.
std::vector<double> how_many(const std::vector<double>& chances) {
  std::vector<double> exactly(chances.size() + 1, 0);
  exactly[0] = 1;
  for (const double a : chances) {
    for (std::size_t k = exactly.size(); k-- > 0;) {
      exactly[k] = exactly[k] * (1 - a) + (k > 0 ? exactly[k - 1] * a : 0);
    }
  }
  return exactly;
}

// How often a cause comes, and for how much of the time it isn't there.
struct Rate {
  double per_hour;
  double away;
};
Rate rate_of(const Quorum& quorum, const Cause& cause) {
  if (cause.breaking) {
    const double up = in_hours(cause.breaking->up.mean);
    const double down = in_hours(cause.breaking->down.mean) + people_hours(quorum, cause);
    return {1 / (up + down), up / (up + down)};
  }
  if (cause.maintenance) {
    const double every = in_hours(cause.maintenance->every);
    return {1 / every, 1 - in_hours(cause.maintenance->lasts) / every};
  }
  const Upgrade& upgrade = *cause.upgrade;
  const double every = in_hours(upgrade.every);
  const double botched = static_cast<double>(upgrade.botched_percent) / 100;
  const Time turn = upgrade.step * cause.turn;
  const double while_broken = turn < upgrade.noticed ? in_hours(upgrade.noticed - turn) : 0;
  const double lost = (1 - botched) * in_hours(upgrade.lasts) + botched * while_broken;
  const double comes = while_broken > 0 ? 1 : 1 - botched;
  return {comes / every, 1 - lost / every};
}

class Formula {
 public:
  explicit Formula(const Quorum& quorum) : quorum_(&quorum) {
    for (const Cause& cause : quorum.causes) rates_.push_back(rate_of(quorum, cause));
  }
  void leave_out_shared() {
    for (std::size_t i = 0; i < rates_.size(); ++i) {
      if (quorum_->causes[i].kind == OutageKind::shared) rates_[i] = {0, 1};
    }
  }

  // Every cause is taken for absent with its own probability, but for `certain`, which is or isn't.
  double able(std::size_t certain, double certain_away) const {
    std::vector<std::size_t> shared;
    std::vector<double> alone(quorum_->nodes.size(), 1);
    for (std::size_t i = 0; i < alone.size(); ++i) alone[i] = quorum_->nodes[i].lies ? 0 : 1;
    for (std::size_t i = 0; i < rates_.size(); ++i) {
      const Cause& cause = quorum_->causes[i];
      if (cause.kind == OutageKind::slow) continue;  // it signs all the same
      if (cause.kind == OutageKind::shared) {
        shared.push_back(i);
      } else {
        alone[cause.nodes.front()] *= i == certain ? certain_away : rates_[i].away;
      }
    }
    double sum = 0;
    for (std::size_t there = 0; there < std::size_t{1} << shared.size(); ++there) {
      std::vector<double> nodes = alone;
      double probability = 1;
      for (std::size_t k = 0; k < shared.size(); ++k) {
        const double away = shared[k] == certain ? certain_away : rates_[shared[k]].away;
        const bool is_there = (there >> k & 1) != 0;
        probability *= is_there ? 1 - away : away;
        if (!is_there) continue;
        for (const std::size_t node : quorum_->causes[shared[k]].nodes) nodes[node] = 0;
      }
      if (probability > 0) sum += probability * at_least_threshold(nodes);
    }
    return sum;
  }

  Analytic result() const {
    const std::size_t none = rates_.size();
    Analytic result{able(none, 1), 0, 0, true};
    for (std::size_t i = 0; i < rates_.size(); ++i) {
      const OutageKind kind = quorum_->causes[i].kind;
      result.is_exact = result.is_exact && kind != OutageKind::maintenance &&
                        kind != OutageKind::upgrade && kind != OutageKind::loss;
      if (kind != OutageKind::slow) {
        result.outages_per_hour += rates_[i].per_hour * (able(i, 1) - able(i, 0));
      }
    }
    result.is_exact = result.is_exact && std::none_of(quorum_->nodes.begin(), quorum_->nodes.end(),
                                                      [](const Node& node) { return node.slow; });
    if (result.outages_per_hour > 0) {
      result.mean_outage_hours = (1 - result.availability) / result.outages_per_hour;
    }
    return result;
  }

 private:
  double at_least_threshold(const std::vector<double>& nodes) const {
    const std::vector<double> up = how_many(nodes);
    double sum = 0;
    for (std::size_t k = quorum_->threshold; k < up.size(); ++k) sum += up[k];
    return sum;
  }

  const Quorum* quorum_;
  std::vector<Rate> rates_;
};

double harmonic(unsigned n) {
  double sum = 0;
  for (unsigned k = 1; k <= n; ++k) sum += 1.0 / k;
  return sum;
}

constexpr std::size_t max_cuts = 2000;

std::uint32_t bit(std::size_t index) { return std::uint32_t{1} << index; }

}  // namespace

Analytic analytic(const Quorum& quorum) { return Formula(quorum).result(); }

Analytic without_shared(const Quorum& quorum) {
  Formula formula(quorum);
  formula.leave_out_shared();
  return formula.result();
}

double all_there(const Quorum& quorum) {
  double product = 1;
  for (const Cause& cause : quorum.causes) {
    if (cause.kind != OutageKind::slow) product *= rate_of(quorum, cause).away;
  }
  return product;
}

double older_per_year(const Quorum& quorum, unsigned times) {
  const double every = in_hours(*quorum.shares.refresh_every);
  double per_hour = 0;
  for (const Cause& cause : quorum.causes) {
    if (cause.kind == OutageKind::slow || cause.upgrade) continue;
    const Spread length = cause.breaking ? cause.breaking->down
                                         : Spread{Spread::Shape::fixed, cause.maintenance->lasts};
    const double surely = times * every - people_hours(quorum, cause);
    const double chance = (excess(length, surely - every) - excess(length, surely)) / every;
    per_hour += rate_of(quorum, cause).per_hour * chance;
  }
  return per_hour * hours_per_year;
}

AnalyticLosses analytic_losses(const Quorum& quorum) {
  std::vector<double> per_year(quorum.nodes.size(), 0);
  std::vector<double> lost(quorum.nodes.size(), 0);  // share of the time
  for (const Cause& cause : quorum.causes) {
    if (cause.kind != OutageKind::loss) continue;
    const Rate rate = rate_of(quorum, cause);
    per_year[cause.nodes.front()] = rate.per_hour * hours_per_year;
    lost[cause.nodes.front()] = 1 - rate.away;
  }
  AnalyticLosses losses;
  for (std::size_t node = 0; node < lost.size(); ++node) {
    std::vector<double> others = lost;
    others[node] = 0;
    losses.per_year += per_year[node];
    losses.mean_hours += lost[node] * hours_per_year;
    losses.roots_per_year += per_year[node] * how_many(others)[lost.size() - quorum.threshold];
  }
  losses.mean_hours /= losses.per_year;
  Quorum spared = quorum;
  std::erase_if(spared.causes, [](const Cause& cause) { return cause.kind == OutageKind::loss; });
  const double cost = analytic(spared).availability - analytic(quorum).availability;
  losses.minutes_down_per_year = std::max(0.0, cost) * hours_per_year * 60;
  return losses;
}

double all_asked(const Threshold& choice) {
  return harmonic(choice.members) -
         harmonic(static_cast<unsigned>(choice.members - choice.threshold));
}

double exactly_asked(const Threshold& choice) { return harmonic(choice.threshold); }

Cuts::Cuts(const Quorum& quorum) : quorum_(&quorum) {
  for (std::size_t node = 0; node < quorum.nodes.size(); ++node) {
    if (quorum.nodes[node].lies) continue;  // signs nothing anyway
    const std::string& name = quorum.nodes[node].name;
    Part part{name, name, bit(node), {}};
    for (std::size_t cause = 0; cause < quorum.causes.size(); ++cause) {
      const Cause& definition = quorum.causes[cause];
      const bool is_own =
          definition.kind != OutageKind::shared && definition.kind != OutageKind::slow;
      if (is_own && definition.nodes.front() == node) part.causes.push_back(cause);
    }
    if (!part.causes.empty()) parts_.push_back(std::move(part));
  }
  for (std::size_t cause = 0; cause < quorum.causes.size(); ++cause) {
    if (quorum.causes[cause].kind != OutageKind::shared) continue;
    Part part{quorum.causes[cause].cut_name, quorum.causes[cause].name, 0, {cause}};
    for (const std::size_t node : quorum.causes[cause].nodes) part.kills |= bit(node);
    parts_.push_back(std::move(part));
  }
  const std::size_t largest = quorum.nodes.size() - quorum.threshold + 1;
  for (std::size_t size = 1; size <= largest; ++size) find(size, 0, 0);
}

void Cuts::find(std::size_t size, std::size_t from, std::uint32_t parts) {
  if (found_.size() >= max_cuts) return;
  if (size == 0) {
    const bool is_minimal = std::ranges::none_of(
        found_, [&](const Found& smaller) { return (smaller.parts & parts) == smaller.parts; });
    if (is_minimal && stops(parts)) found_.push_back({parts, 0});
    return;
  }
  for (std::size_t part = from; part < parts_.size(); ++part) {
    find(size - 1, part + 1, parts | bit(part));
  }
}

bool Cuts::stops(std::uint32_t parts) const {
  std::uint32_t gone = 0;
  for (std::size_t part = 0; part < parts_.size(); ++part) {
    if ((parts & bit(part)) != 0) gone |= parts_[part].kills;
  }
  std::size_t able = 0;
  for (std::size_t node = 0; node < quorum_->nodes.size(); ++node) {
    if ((gone & bit(node)) == 0 && !quorum_->nodes[node].lies) ++able;
  }
  return able < quorum_->threshold;
}

void Cuts::blame(const Timeline& timeline, Time time) {
  std::uint32_t there = 0;
  for (std::size_t part = 0; part < parts_.size(); ++part) {
    const auto& causes = parts_[part].causes;
    if (std::ranges::any_of(causes, [&](std::size_t cause) { return timeline.is_there(cause); })) {
      there |= bit(part);
    }
  }
  std::vector<Found*> complete;
  for (Found& found : found_) {
    if ((found.parts & there) == found.parts) complete.push_back(&found);
  }
  for (Found* found : complete) {
    found->time += static_cast<double>(time) / static_cast<double>(complete.size());
  }
}

// "both nodes in ams" where they are all the nodes there.
std::string Cuts::text(const Found& found) const {
  std::vector<std::string> names;
  std::uint32_t kills = 0;
  bool is_nodes_only = true;
  for (std::size_t part = 0; part < parts_.size(); ++part) {
    if ((found.parts & bit(part)) == 0) continue;
    names.push_back(parts_[part].title);
    kills |= parts_[part].kills;
    is_nodes_only = is_nodes_only && std::popcount(parts_[part].kills) == 1;
  }
  if (!is_nodes_only || names.size() < 2) return enumerated(names, " and ");
  const std::string& site = quorum_->nodes[static_cast<std::size_t>(std::countr_zero(kills))].site;
  for (std::size_t node = 0; node < quorum_->nodes.size(); ++node) {
    const bool is_in = (kills & bit(node)) != 0;
    if (site.empty() || is_in != (quorum_->nodes[node].site == site))
      return enumerated(names, " and ");
  }
  const std::string all = names.size() == 2 ? "both" : "all " + std::to_string(names.size());
  return all + " nodes in " + site + " (" + enumerated(names, " and ") + ")";
}

std::vector<Cut> Cuts::ranked(double years) const {
  std::vector<Cut> cuts;
  for (const Found& found : found_) {
    Cut cut{{}, text(found), 0};
    for (std::size_t part = 0; part < parts_.size(); ++part) {
      if ((found.parts & bit(part)) != 0) cut.names.push_back(parts_[part].name);
    }
    cut.minutes_per_year = found.time / static_cast<double>(minute) / years;
    cuts.push_back(std::move(cut));
  }
  std::stable_sort(cuts.begin(), cuts.end(), [](const Cut& left, const Cut& other) {
    if (left.names.size() != other.names.size()) return left.names.size() < other.names.size();
    return left.minutes_per_year > other.minutes_per_year;
  });
  return cuts;
}

}  // namespace quorate::sim::availability
