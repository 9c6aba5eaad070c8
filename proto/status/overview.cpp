#include "proto/status/overview.h"

#include <algorithm>
#include <functional>

#include "platform/text/strings.h"
#include "proto/ceremony/format.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"

namespace quorate::status {
namespace {

constexpr std::uint64_t minute_s = 60;
constexpr std::uint64_t hour_s = 60 * minute_s;
constexpr std::uint64_t soon_s = 12 * hour_s;  // time for a person to do something

std::string counted(std::uint64_t number, const char* singular, const char* plural) {
  return std::to_string(number) + " " + (number == 1 ? singular : plural);
}

bool is_out_of_service(const Node& node) { return !node.is_reachable || !node.has_custody(); }

bool lacks(const Root& root, const Node& node) {
  return std::ranges::count(root.missing, node.name, &Missing::node) > 0;
}

// `root files`, `roots files, tls`
std::string format_roots(const std::vector<std::string>& names) {
  return (names.size() == 1 ? "root " : "roots ") + joined(names);
}

// A line for each state that is not well, the worst first.
std::vector<Problem> shortages_of(const std::vector<Root>& roots,
                                  const std::function<bool(const Root&)>& is_meant) {
  std::map<std::int64_t, std::vector<std::string>> by_spare;
  for (const Root& root : roots) {
    if (root.lifecycle.is_in_use() && root.usable && root.spare() <= 0 && is_meant(root))
      by_spare[root.spare()].push_back(root.name);
  }
  std::vector<Problem> found;
  for (const auto& [spare, names] : by_spare) {
    if (spare == 0) {
      found.push_back({Weight::worn, format_roots(names) + (names.size() == 1 ? " has" : " have") +
                                         " no spare node"});
    } else {
      found.push_back({Weight::broken, format_roots(names) + " can't sign: " +
                                           counted(static_cast<std::uint64_t>(-spare),
                                                   "more node is", "more nodes are") +
                                           " needed"});
    }
  }
  return found;
}

Problem outage_of(const Node& node, const std::vector<Root>& roots) {
  Problem outage{Weight::worn, node.is_reachable
                                   ? node.name + " has no keys available: " + node.custody_state
                                   : node.name + " does not answer: " + node.problem};
  const char* joint = ". So ";
  for (const Problem& effect :
       shortages_of(roots, [&](const Root& root) { return lacks(root, node); })) {
    outage.weight = std::min(outage.weight, effect.weight);
    outage.message += std::exchange(joint, "; ") + effect.message;
  }
  return outage;
}

Weight weight_of(const wire::HealthFault& fault) {
  const bool locks_out = fault.code == wire::FaultCode::list_overdue ||
                         fault.code == wire::FaultCode::list_ahead ||
                         fault.code == wire::FaultCode::bundle_expired;
  return fault.refuses || locks_out ? Weight::broken : Weight::worn;
}

void find_problems(const std::vector<Root>& roots, const std::vector<Node>& nodes,
                   std::vector<Problem>& found) {
  std::vector<Problem> problems;
  std::vector<std::vector<std::string>> names;  // for each of `problems`
  const auto add_problem = [&](const Root& root, Weight weight, const std::string& message) {
    const auto index = static_cast<std::size_t>(
        std::ranges::find(problems, message, &Problem::message) - problems.begin());
    if (index == problems.size()) {
      problems.push_back({weight, message});
      names.emplace_back();
    }
    names[index].push_back(root.name);
  };
  for (const Root& root : roots) {
    for (const Notice& notice : root.lifecycle.notices) {
      if (notice.weight != Weight::note) add_problem(root, notice.weight, notice.message);
    }
    if (!root.lifecycle.is_in_use() || root.usable) continue;
    for (const Missing& missing : root.missing) {
      if (std::ranges::count(root.lifecycle.notices, Notice::AnyCode::from_text(missing.why),
                             &Notice::code) > 0)
        continue;
      if (!is_reported_for_node(missing, nodes)) add_problem(root, Weight::broken, missing.why);
    }
  }
  for (std::size_t i = 0; i < problems.size(); ++i)
    found.push_back({problems[i].weight, format_roots(names[i]) + ": " + problems[i].message});
  const auto is_unexplained = [&](const Root& root) {
    return std::ranges::none_of(
        nodes, [&](const Node& node) { return is_out_of_service(node) && lacks(root, node); });
  };
  for (Problem& problem : shortages_of(roots, is_unexplained)) found.push_back(std::move(problem));
}

void find_problems(const Node& node, std::vector<Problem>& found) {
  if (node.is_rewritten) {
    found.push_back(
        {Weight::broken,
         "the ledger of " + node.name +
             " was cut or rewritten: do not trust the node until its operator explains"});
  }
  if (!is_out_of_service(node) && !node.problem.empty() && !node.is_rewritten) {
    found.push_back({Weight::worn, node.name + ": " + node.problem});
  }
}

void find_problems(const Document& document, std::uint64_t now_s, std::vector<Problem>& found) {
  const std::string name =
      (document.kind == Document::Kind::bundle ? "trust bundle " : "revocation list ") +
      std::to_string(document.number);
  if (document.until_s <= now_s) {
    found.push_back({Weight::broken, name + " is out of date, so nobody is let in"});
  } else if (document.until_s - now_s < soon_s) {
    found.push_back({Weight::worn, name + " is out of date in " +
                                       format_span(document.until_s - now_s) +
                                       "; then nobody is let in"});
  }
}

constexpr std::uint64_t bundle_warning_s = std::uint64_t{14} * 86'400;
constexpr std::uint64_t large_list_bytes = std::uint64_t{512} * 1024;

void warn_of_list(const wire::ListHealth& list, std::uint64_t now_s,
                  std::vector<wire::HealthFault>& out) {
  const auto warn = [&](wire::FaultCode code, const std::string& message) {
    out.push_back({code, list.root,
                   "revocation list " + std::to_string(list.number) + " of root " + list.root +
                       " " + message});
  };
  const std::string renew = ": run `quorate revoke --renew`, and check quorate-renew.timer";
  const std::string end = ceremony::format_minute(list.next_update);
  if (list.issued > now_s + statement::ahead_s) {
    warn(wire::FaultCode::list_ahead,
         "is dated ahead, " + ceremony::format_minute(list.issued) +
             ", so its CRLs are not valid yet: correct the clocks, and run `quorate "
             "revoke --renew`");
  } else if (list.next_update <= now_s) {
    warn(wire::FaultCode::list_overdue,
         "is overdue since " + end + ", so gateways and CRL checks refuse everybody" + renew);
  } else if (list.next_update > list.issued &&
             list.next_update - now_s <= (list.next_update - list.issued) / 4) {
    warn(wire::FaultCode::list_ends, "was not renewed, and ends with its CRLs on " + end + renew);
  }
  if (list.bytes <= large_list_bytes) return;
  warn(wire::FaultCode::list_large,
       "has " + std::to_string(list.bytes / 1024) + " KiB, and above " +
           std::to_string(statement::Limits{}.bytes_with_certificates / 1024) +
           " KiB takes no more certificates: `quorate revoke --renew --batch` moves "
           "those of X.509 out of it");
}

void warn_of_bundle(const wire::Health& reported, std::uint64_t now_s,
                    std::vector<wire::HealthFault>& out) {
  if (reported.bundle_version == 0 || reported.bundle_expires > now_s + bundle_warning_s) return;
  const bool has_ended = reported.bundle_expires <= now_s;
  const std::string end = ceremony::format_minute(reported.bundle_expires);
  out.push_back({has_ended ? wire::FaultCode::bundle_expired : wire::FaultCode::bundle_ends, "",
                 "trust bundle " + std::to_string(reported.bundle_version) +
                     (has_ended ? " expired on " + end + ", so gateways let nobody in"
                                : " expires on " + end) +
                     ": run `quorate trust renew`"});
}

std::uint64_t seconds_apart(std::uint64_t left, std::uint64_t right) {
  return std::max(left, right) - std::min(left, right);
}

constexpr std::uint64_t minute_ms = 60'000;

}  // namespace

std::string name(Lifecycle::State state) {
  switch (state) {
    case Lifecycle::State::active: break;
    case Lifecycle::State::drill: return "drill";
    case Lifecycle::State::retiring: return "retiring";
    case Lifecycle::State::retired: return "retired";
    case Lifecycle::State::removed: return "removed";
  }
  return "active";
}

std::string formatted(Lifecycle::State state) {
  if (state == Lifecycle::State::drill) return "turned off for a drill";
  return state == Lifecycle::State::removed ? "this node is no longer a member" : name(state);
}

std::string format_shares(const Lifecycle& lifecycle, std::uint64_t now_s) {
  std::string out = "epoch " + std::to_string(lifecycle.epoch);
  if (lifecycle.shares_since_s != 0) {
    out += ", shares " + format_span(now_s - std::min(now_s, lifecycle.shares_since_s)) + " old";
    if (lifecycle.refresh_every_s != 0)
      out += ", due every " + format_span(lifecycle.refresh_every_s);
  }
  if (lifecycle.reshares_left.value_or(0) > 0)
    out += ", at least " + counted(*lifecycle.reshares_left, "reshare", "reshares") + " left";
  return out;
}

std::string formatted(const Unaccepted& unaccepted, std::uint64_t now_s) {
  return "root " + unaccepted.root + ": " + unaccepted.what + " waits for the operator of " +
         unaccepted.node + ", " +
         format_span(unaccepted.until_s - std::min(now_s, unaccepted.until_s)) + " left: `" +
         unaccepted.command() + "`";
}

bool is_reported_for_node(const Missing& missing, const std::vector<Node>& nodes) {
  return std::ranges::any_of(nodes, [&](const Node& node) {
    return node.name == missing.node &&
           (!node.is_reachable || node.custody_state == missing.why ||
            std::ranges::count(node.faults, wire::HealthCode::from_text(missing.why),
                               &wire::HealthFault::code) > 0);
  });
}

std::vector<Problem> problems_of(const std::vector<Node>& nodes) {
  std::vector<Problem> found;
  std::vector<std::vector<std::string>> names;  // for each of `found`
  for (const Node& node : nodes) {
    for (const wire::HealthFault& fault : node.faults) {
      const auto index = static_cast<std::size_t>(
          std::ranges::find(found, fault.message, &Problem::message) - found.begin());
      if (index == found.size()) {
        found.push_back({weight_of(fault), fault.message});
        names.emplace_back();
      }
      names[index].push_back(node.name);
    }
  }
  for (std::size_t i = 0; i < found.size(); ++i) {
    std::ranges::sort(names[i]);
    found[i].message = joined(names[i]) + ": " + found[i].message;
  }
  std::ranges::stable_sort(found, {}, &Problem::weight);
  return found;
}

std::vector<Problem> problems_of(const Overview& overview) {
  std::vector<Problem> found;  // causes before what follows from them
  for (const Node& node : overview.nodes) {
    if (is_out_of_service(node)) found.push_back(outage_of(node, overview.roots));
  }
  for (Problem& fault : problems_of(overview.nodes)) found.push_back(std::move(fault));
  if (!overview.disk_problem.empty()) found.push_back({Weight::broken, overview.disk_problem});
  const Extras& extras = overview.extras;
  found.insert(found.end(), extras.causes.begin(), extras.causes.end());
  find_problems(overview.roots, overview.nodes, found);
  found.insert(found.end(), extras.problems.begin(), extras.problems.end());
  for (const Document& document : overview.documents) {
    find_problems(document, overview.now_ms / 1000, found);
  }
  for (const Node& node : overview.nodes) {
    find_problems(node, found);
    for (const Unaccepted& unaccepted : node.unaccepted)
      found.push_back({Weight::worn, formatted(unaccepted, overview.now_ms / 1000)});
  }
  std::ranges::stable_sort(found, {}, &Problem::weight);
  return found;
}

std::vector<wire::HealthFault> faults_of(const wire::Health& reported, std::uint64_t now_s) {
  std::vector<wire::HealthFault> out = reported.faults;
  for (const wire::ListHealth& list : reported.lists) warn_of_list(list, now_s, out);
  warn_of_bundle(reported, now_s, out);
  return out;
}

std::uint64_t median_time(std::vector<std::uint64_t> times_s, std::uint64_t own_s) {
  std::ranges::sort(times_s);
  const std::uint64_t lower = times_s[(times_s.size() - 1) / 2];
  const std::uint64_t upper = times_s[times_s.size() / 2];
  return seconds_apart(lower, own_s) <= seconds_apart(upper, own_s) ? lower : upper;
}

std::string format_clock_error(std::uint64_t time_s, std::uint64_t agreed_s) {
  const std::uint64_t apart_s = seconds_apart(time_s, agreed_s);
  if (apart_s <= statement::clock_skew_s) return "";
  // Rounded, because the clocks were not read in the same second.
  return format_span((apart_s / 30 + 1) / 2 * 60) + (time_s > agreed_s ? " ahead of" : " behind");
}

std::vector<wire::ReplicaHealth> replicas_of(const wire::Health& reported) {
  std::vector<wire::ReplicaHealth> replicas = reported.replicas;
  if (std::ranges::count(reported.faults, wire::FaultCode::database_unavailable,
                         &wire::HealthFault::code) > 0) {
    for (wire::ReplicaHealth& replica : replicas) replica.state = wire::ReplicaState::unknown;
  }
  return replicas;
}

bool is_serving(const wire::ReplicaHealth& replica) {
  return replica.state == wire::ReplicaState::serving;
}

std::string format_state(const wire::ReplicaHealth& replica, std::uint64_t server_s) {
  const OpenEnum<wire::ReplicaState>& state = replica.state;
  if (state == wire::ReplicaState::silent && replica.heard_s != 0 && replica.heard_s < server_s)
    return "silent for " + format_span(server_s - replica.heard_s);
  if (state == wire::ReplicaState::waiting) return "waiting for proofs";
  if (state == wire::ReplicaState::halted) return "halted by lost commits";
  if (state == wire::ReplicaState::other_settings) return "refusing with other settings";
  if (state == wire::ReplicaState::clock_off) return "refusing with a wrong clock";
  return state.text();
}

std::string format_replicas(const std::vector<wire::ReplicaHealth>& replicas) {
  if (replicas.empty()) return {};
  // The one that answers has just had its turn, and no other clock is the server's.
  const std::uint64_t server_s =
      std::ranges::max(replicas, {}, &wire::ReplicaHealth::heard_s).heard_s;
  const bool are_alike = std::ranges::all_of(replicas, [&](const wire::ReplicaHealth& replica) {
    return replica.release == replicas[0].release;
  });
  std::vector<std::string> parts;
  parts.reserve(replicas.size());
  for (const wire::ReplicaHealth& replica : replicas) {
    parts.push_back(replica.name +
                    (are_alike || replica.release.empty() ? " " : " (" + replica.release + ") ") +
                    format_state(replica, server_s));
  }
  return joined(parts);
}

std::string_view name(Outcome outcome) {
  switch (outcome) {
    case Outcome::allowed: return "allowed";
    case Outcome::refused: return "refused";
    case Outcome::waiting: return "waiting";
  }
  return "refused";
}

void Tally::count(Decision decision, std::optional<std::uint64_t> took_us) {
  const std::uint64_t minute = decision.time_ms / minute_ms;
  Slot& slot = slots_[minute % minutes_shown];
  if (slot.minute != minute) slot = {minute, {}};
  ++(decision.outcome == Outcome::allowed ? slot.count.allowed : slot.count.refused);

  const Key key{decision.outcome, decision.code};
  if (const auto found = totals_.find(key); found != totals_.end()) {
    ++found->second;
  } else if (totals_.size() < codes_limit) {
    totals_.emplace(key, 1);
  } else {
    ++totals_[{decision.outcome, "other"}];
  }

  if (took_us) {
    const auto* const bound = std::ranges::lower_bound(bounds_us, *took_us);
    ++durations_.counts[static_cast<std::size_t>(bound - bounds_us.begin())];
    durations_.sum_us += *took_us;
  }

  recent_.push_front(std::move(decision));
  if (recent_.size() > recent_limit) recent_.pop_back();
}

std::array<Tally::Minute, Tally::minutes_shown> Tally::minutes(std::uint64_t now_ms) const {
  std::array<Minute, minutes_shown> recent{};
  const std::uint64_t last = now_ms / minute_ms;
  for (std::size_t i = 0; i < minutes_shown; ++i) {
    const std::uint64_t minute = last + 1 + i - minutes_shown;
    const Slot& slot = slots_[minute % minutes_shown];
    if (slot.minute == minute) recent[i] = slot.count;
  }
  return recent;
}

std::uint64_t Tally::total(Outcome outcome) const {
  std::uint64_t sum = 0;
  for (const auto& [key, count] : totals_) {
    if (key.first == outcome) sum += count;
  }
  return sum;
}

}  // namespace quorate::status
