#include "sim/availability/shares.h"

#include <algorithm>

#include "sim/availability/analytic.h"

namespace quorate::sim::availability {
namespace {

// Of all seeds. Times are hours: so many years have more nanoseconds than 64 bits hold.
struct Tally {
  double refreshes = 0;
  double alerts = 0;
  double reshares = 0;
  double age_integral = 0;
  double oldest = 0;
  double all_there = 0;
  double losses = 0;
  double without_share = 0;
  double longest_without = 0;
  double down_by_losses = 0;
  std::uint64_t roots_lost = 0;
};

// One seed. Its shares are new when the warm-up ends.
class ShareWatch {
 public:
  ShareWatch(const Quorum& quorum, Seed seed, Tally& tally)
      : quorum_(quorum),
        timeline_(quorum, seed),
        timer_(seed, "availability/refresh"),
        tally_(tally),
        lost_at_(quorum.causes.size(), warm_up) {}

  void watch(Time length) {
    const Time end = warm_up + length;
    while (timeline_.next() < warm_up) timeline_.advance();
    for (Time from = warm_up;; from = timeline_.now()) {
      pass(from, std::min(timeline_.next(), end));
      if (timeline_.next() >= end) break;
      change();
    }
    end_epoch(end);
    for (std::size_t cause = 0; cause < quorum_.causes.size(); ++cause) {
      if (is_loss(cause) && timeline_.is_there(cause)) end_loss(cause, end);
    }
  }

 private:
  bool is_loss(std::size_t cause) const { return quorum_.causes[cause].kind == OutageKind::loss; }

  Time timer_from(Time time) const {
    const auto in_hour = [&](Time number) { return number * hour + timer_.output(number) % hour; };
    const Time first = in_hour(time / hour);
    return first >= time ? first : in_hour(time / hour + 1);
  }

  // A time in which nothing comes or goes.
  void pass(Time from, Time to) {
    std::size_t there = 0;
    std::size_t able = 0;
    std::size_t able_with_shares = 0;
    for (std::size_t node = 0; node < quorum_.nodes.size(); ++node) {
      const bool is_up = timeline_.conditions()[node].reach == Reach::up;
      if (is_up) ++there;
      if (quorum_.nodes[node].lies) continue;
      if (is_up) ++able;
      if (timeline_.is_up_but_for_loss(node)) ++able_with_shares;
    }
    if (able < quorum_.threshold && able_with_shares >= quorum_.threshold) {
      tally_.down_by_losses += in_hours(to - from);
    }
    if (there < quorum_.nodes.size()) return;
    tally_.all_there += in_hours(to - from);
    while (quorum_.shares.refresh_every) {
      const Time refresh = timer_from(std::max(from, born_ + *quorum_.shares.refresh_every));
      if (refresh >= to) break;
      ++tally_.refreshes;
      end_epoch(refresh);
    }
  }

  void change() {
    const bool was_lost = timeline_.is_root_lost();
    timeline_.advance();
    const std::size_t cause = timeline_.latest();
    if (!is_loss(cause) || timeline_.was_put_off()) return;
    if (timeline_.is_there(cause)) {
      lost_at_[cause] = timeline_.now();
      if (!was_lost && timeline_.is_root_lost()) ++tally_.roots_lost;
    } else {
      end_loss(cause, timeline_.now());
      end_epoch(timeline_.now());
    }
  }

  void end_loss(std::size_t cause, Time now) {
    const double lasted = in_hours(now - lost_at_[cause]);
    ++tally_.losses;
    tally_.without_share += lasted;
    tally_.longest_without = std::max(tally_.longest_without, lasted);
  }

  void end_epoch(Time now) {
    if (!quorum_.shares.refresh_every) return;
    const Time age = now - born_;
    born_ = now;
    tally_.age_integral += in_hours(age) * in_hours(age) / 2;
    tally_.oldest = std::max(tally_.oldest, in_hours(age));
    if (age > alert_age * *quorum_.shares.refresh_every) ++tally_.alerts;
    if (age > reshare_age * *quorum_.shares.refresh_every) ++tally_.reshares;
  }

  const Quorum& quorum_;
  Timeline timeline_;
  Stream timer_;
  Tally& tally_;
  std::vector<Time> lost_at_;  // by cause
  Time born_ = warm_up;
};

RefreshFigures refresh_figures(const Quorum& quorum, const Tally& tally, double years) {
  const Time every = *quorum.shares.refresh_every;
  return {
      .every_hours = in_hours(every),
      // It may go just before a refresh that the timer had not yet come to, and come back just
      // after the timer ran; two runs are less than two hours apart.
      .may_be_away_hours = in_hours((alert_age - 1) * every - 4 * hour),
      .refreshes_per_year = tally.refreshes / years,
      .mean_age_hours = tally.age_integral / (years * hours_per_year),
      .oldest_hours = tally.oldest,
      .all_there = {tally.all_there / (years * hours_per_year), all_there(quorum)},
      .alerts_per_year = {tally.alerts / years, older_per_year(quorum, alert_age)},
      .reshares_advised_per_year = {tally.reshares / years, older_per_year(quorum, reshare_age)},
  };
}

LossFigures loss_figures(const Quorum& quorum, const Tally& tally, double years) {
  const AnalyticLosses formula = analytic_losses(quorum);
  return {
      .losses_per_year = {tally.losses / years, formula.per_year},
      .mean_hours_without_share = {tally.without_share / std::max(tally.losses, 1.0),
                                   formula.mean_hours},
      .longest_hours_without_share = tally.longest_without,
      .minutes_down_per_year = {tally.down_by_losses * 60 / years, formula.minutes_down_per_year},
      .roots_lost = tally.roots_lost,
      .roots_lost_per_year = {static_cast<double>(tally.roots_lost) / years,
                              formula.roots_per_year},
  };
}

}  // namespace

ShareFigures share_figures(const Quorum& quorum, const Years& years) {
  const bool loses = std::any_of(quorum.nodes.begin(), quorum.nodes.end(),
                                 [](const Node& node) { return node.hsm_loss.has_value(); });
  ShareFigures figures;
  if (!loses && !quorum.shares.refresh_every) return figures;
  Tally tally;
  for (std::uint64_t i = 0; i < years.seeds; ++i) {
    ShareWatch(quorum, years.first_seed + i, tally).watch(years.each * year);
  }
  const auto all = static_cast<double>(years.each * years.seeds);
  if (quorum.shares.refresh_every) figures.refresh = refresh_figures(quorum, tally, all);
  if (loses) figures.loss = loss_figures(quorum, tally, all);
  return figures;
}

}  // namespace quorate::sim::availability
