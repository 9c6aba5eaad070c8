#include "sim/availability/timeline.h"

#include <algorithm>
#include <array>

#include "crypto/base/invariant.h"

namespace quorate::sim::availability {
namespace {

__extension__ using Wide = unsigned __int128;

constexpr Time unplanned = ~Time{0};

// mean * 2^(x / 2^16), by the binary digits of x: no library's exp(), which differ.
Time scaled(Time mean, std::int64_t x) {
  static constexpr std::array<std::uint64_t, 16> roots = {
      // 2^(2^-k), of 2^32
      6074001000, 5107605667, 4683695048, 4485121744, 4389014833, 4341736423,
      4318288544, 4306612134, 4300785774, 4297875550, 4296421177, 4295694175,
      4295330720, 4295149004, 4295058149, 4295012722};
  const std::int64_t whole = x >> 16;
  Wide value = mean;
  for (std::size_t k = 0; k < roots.size(); ++k) {
    if ((x >> (15 - k) & 1) != 0) value = value * roots[k] >> 32;
  }
  return static_cast<Time>(whole >= 0 ? value << whole : value >> -whole);
}

// Log-normal with sigma 1. The normal deviate is a sum of twelve uniform ones, which has no tail
// beyond six: enough for machines that are repaired by people.
Time log_normal(Time mean, Stream& stream) {
  constexpr std::int64_t one = 1 << 16;
  constexpr std::int64_t log2_e = 94548;
  std::int64_t deviate = -6 * one;
  for (int i = 0; i < 12; ++i) deviate += static_cast<std::int64_t>(stream.below(one));
  return scaled(mean, (deviate - one / 2) * log2_e / one);
}

void add_own_causes(const Node& node, std::size_t index, const Scenario& scenario, Quorum& quorum) {
  const std::string label = "availability/" + node.name;
  const auto add = [&](OutageKind kind, const std::string& name, const std::string& what) {
    quorum.causes.push_back(
        {kind, name, node.name, label + "/" + what, {index}, {}, {}, {}, index});
    return &quorum.causes.back();
  };
  if (node.host) add(OutageKind::host, node.name, "host")->breaking = node.host;
  if (node.hsm) add(OutageKind::hsm, node.name + "'s HSM", "hsm")->breaking = node.hsm;
  if (node.hsm_loss)
    add(OutageKind::loss, node.name + "'s share", "loss")->breaking = node.hsm_loss;
  if (node.maintenance) {
    add(OutageKind::maintenance, node.name + "'s maintenance", "maintenance")->maintenance =
        node.maintenance;
  }
  if (node.slow && node.slow->phases) {
    add(OutageKind::slow, node.name + " is slow", "slow")->breaking = node.slow->phases;
  }
  if (scenario.upgrade) {
    add(OutageKind::upgrade, node.name + "'s upgrade", "upgrade")->upgrade = scenario.upgrade;
    quorum.causes.back().label = "availability/upgrade";  // a release is broken for all of them
  }
}

}  // namespace

Time draw(const Spread& spread, Stream& stream) {
  Time length = spread.mean;
  switch (spread.shape) {
    case Spread::Shape::exponential: length = stream.exponential(spread.mean); break;
    case Spread::Shape::fixed: break;
    case Spread::Shape::log_normal: length = log_normal(spread.mean, stream); break;
    case Spread::Shape::incidents: length = spread.seen[stream.below(spread.seen.size())]; break;
  }
  return std::max(length, microsecond);
}

Timeline::Timeline(const Quorum& quorum, Seed seed)
    : quorum_(&quorum), causes_of_(quorum.nodes.size()) {
  for (std::size_t cause = 0; cause < quorum.causes.size(); ++cause) {
    const Cause& definition = quorum.causes[cause];
    for (const std::size_t node : definition.nodes) causes_of_[node].push_back(cause);
    running_.push_back({Stream(seed, definition.label)});
    Running& running = running_.back();
    if (definition.breaking && definition.breaking->up.shape == Spread::Shape::fixed) {
      running.next = running.stream.below(definition.breaking->up.mean) + 1;  // not all in step
    } else {
      plan(cause);
    }
  }
  for (std::size_t node = 0; node < quorum.nodes.size(); ++node) {
    conditions_.push_back(condition_of(node));
  }
  find_next();
}

// When it comes or goes next; `is_there` says which.
void Timeline::plan(std::size_t cause) {
  const Cause& definition = quorum_->causes[cause];
  Running& running = running_[cause];
  if (definition.kind == OutageKind::loss) {
    plan_loss(definition, running);
  } else if (definition.breaking) {
    const Breaking& breaking = *definition.breaking;
    running.next = now_ + draw(running.is_there ? breaking.down : breaking.up, running.stream);
  } else if (definition.maintenance) {
    const Maintenance& maintenance = *definition.maintenance;
    if (running.is_there) {
      running.next = now_ + maintenance.lasts;
    } else {
      const Time first =
          maintenance.at.value_or(maintenance.every / quorum_->nodes.size() * definition.turn);
      running.next = first + running.round++ * maintenance.every;
    }
  } else {
    plan_upgrade(definition, running);
  }
}

void Timeline::plan_upgrade(const Cause& cause, Running& running) {
  const Upgrade& upgrade = *cause.upgrade;
  const auto is_botched = [&](std::uint64_t round) {
    return running.stream.output(round) % 100 < upgrade.botched_percent;
  };
  if (running.is_there) {
    const Time release = running.round * upgrade.every;
    running.next = is_botched(running.round) ? release + upgrade.noticed : now_ + upgrade.lasts;
    return;
  }
  // A broken release that is noticed in time never reaches the last nodes.
  const bool is_spared = cause.turn * upgrade.step >= upgrade.noticed;
  if (is_spared && upgrade.botched_percent == 100) {
    running.next = unplanned;
    return;
  }
  do {
    ++running.round;
  } while (is_spared && is_botched(running.round));
  running.next = running.round * upgrade.every + cause.turn * upgrade.step;
}

void Timeline::plan_loss(const Cause& cause, Running& running) {
  if (was_put_off_) {
    running.next = unplanned;  // until resume_repairs()
    return;
  }
  // A token's life is drawn in seconds: it may outlast the 584 years that the clock holds.
  const Wide length =
      running.is_there
          ? Wide{draw(cause.breaking->down, running.stream)} + quorum_->shares.repair_takes
          : Wide{running.stream.exponential(cause.breaking->up.mean / second) + 1} * second;
  running.next = static_cast<Time>(std::min<Wide>(now_ + length, unplanned - 1));
}

bool Timeline::is_up_but_for_loss(std::size_t node) const {
  return std::none_of(causes_of_[node].begin(), causes_of_[node].end(), [&](std::size_t cause) {
    const OutageKind kind = quorum_->causes[cause].kind;
    return is_there(cause) && kind != OutageKind::loss && kind != OutageKind::slow;
  });
}

bool Timeline::can_repair(const Cause& cause) const {
  const auto dealers =
      std::count_if(conditions_.begin(), conditions_.end(),
                    [](const Condition& condition) { return condition.reach == Reach::up; });
  return is_up_but_for_loss(cause.nodes.front()) &&
         (dealers >= quorum_->threshold || is_root_lost());
}

void Timeline::resume_repairs() {
  for (std::size_t cause = 0; cause < running_.size(); ++cause) {
    const Cause& definition = quorum_->causes[cause];
    if (definition.kind == OutageKind::loss && running_[cause].next == unplanned &&
        can_repair(definition)) {
      running_[cause].next =
          now_ + minute;  // not at once: an outage of no length would count twice
    }
  }
}

bool Timeline::must_wait(const Cause& cause) const {
  if (!cause.maintenance || !cause.maintenance->careful) return false;
  for (std::size_t node = 0; node < conditions_.size(); ++node) {
    if (node != cause.nodes.front() && conditions_[node].reach != Reach::up) return true;
  }
  return false;
}

void Timeline::advance() {
  QUORATE_INVARIANT(!running_.empty());
  now_ = next_;
  latest_ = upcoming_;
  Running& running = running_[latest_];
  const Cause& cause = quorum_->causes[latest_];
  const bool is_loss = cause.kind == OutageKind::loss;
  was_put_off_ = running.is_there ? is_loss && !can_repair(cause) : must_wait(cause);
  if (!was_put_off_) running.is_there = !running.is_there;
  if (is_loss && !was_put_off_)
    lost_shares_ = running.is_there ? lost_shares_ + 1 : lost_shares_ - 1;
  plan(latest_);
  for (const std::size_t node : cause.nodes) conditions_[node] = condition_of(node);
  if (lost_shares_ > 0) resume_repairs();
  find_next();
}

Condition Timeline::condition_of(std::size_t node) const {
  const std::optional<Slowness>& slow = quorum_->nodes[node].slow;
  Condition condition{Reach::up, slow && !slow->phases};
  for (const std::size_t cause : causes_of_[node]) {
    if (!running_[cause].is_there) continue;
    const auto worse = [&](Reach reach) {
      // A machine that is gone hides that its token is, too.
      const bool hidden = condition.reach == Reach::silent ||
                          (condition.reach == Reach::closed && reach == Reach::no_token);
      if (!hidden) condition.reach = reach;
    };
    switch (quorum_->causes[cause].kind) {
      case OutageKind::host:
      case OutageKind::shared: worse(Reach::silent); break;
      case OutageKind::maintenance:
      case OutageKind::upgrade: worse(Reach::closed); break;
      case OutageKind::hsm:
      case OutageKind::loss: worse(Reach::no_token); break;
      case OutageKind::slow: condition.is_slow = true; break;
    }
  }
  return condition;
}

void Timeline::find_next() {
  next_ = unplanned;
  for (std::size_t cause = 0; cause < running_.size(); ++cause) {
    if (running_[cause].next < next_) {
      next_ = running_[cause].next;
      upcoming_ = cause;
    }
  }
}

Quorum quorum_of(const Scenario& scenario, const Threshold& choice) {
  Quorum quorum{choice.threshold, {}, {}, scenario.load, scenario.shares};
  const std::size_t listed = scenario.nodes.size();
  for (std::size_t i = 0; i < choice.members; ++i) {
    Node node = scenario.nodes[i % listed];
    if (i >= listed) {
      node.name += "-" + std::to_string(i / listed + 1);
      node.site = node.name;
      node.operator_name = node.name;
      node.lies = false;                                   // nobody buys a liar
      if (node.maintenance) node.maintenance->at.reset();  // in its turn, not with its model
      if (node.slow && !node.slow->phases) node.slow.reset();
    }
    quorum.nodes.push_back(std::move(node));
  }
  for (std::size_t i = 0; i < quorum.nodes.size(); ++i) {
    add_own_causes(quorum.nodes[i], i, scenario, quorum);
  }
  for (const Shared& shared : scenario.shared) {
    std::vector<std::size_t> nodes;
    std::copy_if(shared.nodes.begin(), shared.nodes.end(), std::back_inserter(nodes),
                 [&](std::size_t node) { return node < quorum.nodes.size(); });
    if (nodes.empty()) continue;
    const std::string name = shared.name + " (" + shared.kind + ")";
    quorum.causes.push_back({OutageKind::shared, name, shared.name,
                             "availability/shared/" + shared.name, nodes, shared.breaking});
  }
  return quorum;
}

}  // namespace quorate::sim::availability
