#include "proto/status/overview.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "platform/text/joined.h"

namespace quorate::status {
namespace {

constexpr std::uint64_t minute_s = 60;
constexpr std::uint64_t hour_s = 60 * minute_s;
constexpr std::uint64_t soon_s = 12 * hour_s;  // time for a person to do something

std::string counted(std::uint64_t number, const char* one, const char* many) {
  return std::to_string(number) + " " + (number == 1 ? one : many);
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
    if (root.life.is_in_use() && root.usable && root.spare() <= 0 && is_meant(root))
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
                                   ? node.name + " has no keys at hand: " + node.custody_state
                                   : node.name + " does not answer: " + node.problem};
  const char* joint = ". So ";
  for (const Problem& effect :
       shortages_of(roots, [&](const Root& root) { return lacks(root, node); })) {
    outage.weight = std::min(outage.weight, effect.weight);
    outage.words += std::exchange(joint, "; ") + effect.words;
  }
  return outage;
}

Weight weight_of(const health::Fault& fault) {
  const bool locks_out =
      fault.code == "list_overdue" || fault.code == "list_ahead" || fault.code == "bundle_expired";
  return fault.refuses || locks_out ? Weight::broken : Weight::worn;
}

void judge(const std::vector<Root>& roots, const std::vector<Node>& nodes,
           std::vector<Problem>& found) {
  std::vector<Problem> said;
  std::vector<std::vector<std::string>> names;  // for each of `said`
  const auto say = [&](const Root& root, Weight weight, const std::string& words) {
    const auto place =
        static_cast<std::size_t>(std::ranges::find(said, words, &Problem::words) - said.begin());
    if (place == said.size()) {
      said.push_back({weight, words});
      names.emplace_back();
    }
    names[place].push_back(root.name);
  };
  for (const Root& root : roots) {
    for (const Notice& notice : root.life.notices) {
      if (notice.weight != Weight::note) say(root, notice.weight, notice.words);
    }
    if (!root.life.is_in_use() || root.usable) continue;
    for (const Missing& missing : root.missing) {
      if (std::ranges::count(root.life.notices, missing.why, &Notice::code) > 0) continue;
      if (!is_said_of_node(missing, nodes)) say(root, Weight::broken, missing.why);
    }
  }
  for (std::size_t i = 0; i < said.size(); ++i)
    found.push_back({said[i].weight, format_roots(names[i]) + ": " + said[i].words});
  const auto is_unexplained = [&](const Root& root) {
    return std::ranges::none_of(
        nodes, [&](const Node& node) { return is_out_of_service(node) && lacks(root, node); });
  };
  for (Problem& one : shortages_of(roots, is_unexplained)) found.push_back(std::move(one));
}

void judge(const Node& node, std::vector<Problem>& found) {
  if (node.is_rewritten) {
    found.push_back({Weight::broken, "the ledger of " + node.name +
                                         " was cut or rewritten: believe nothing it says until its"
                                         " operator explains"});
  }
  if (!is_out_of_service(node) && !node.problem.empty() && !node.is_rewritten) {
    found.push_back({Weight::worn, node.name + ": " + node.problem});
  }
}

void judge(const Document& document, std::uint64_t now_s, std::vector<Problem>& found) {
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

}  // namespace

std::string name(Life::State state) {
  switch (state) {
    case Life::State::active: break;
    case Life::State::drill: return "drill";
    case Life::State::retiring: return "retiring";
    case Life::State::retired: return "retired";
    case Life::State::removed: return "removed";
  }
  return "active";
}

std::string formatted(Life::State state) {
  if (state == Life::State::drill) return "turned off for a drill";
  return state == Life::State::removed ? "this node is no member any more" : name(state);
}

std::string format_shares(const Life& life, std::uint64_t now_s) {
  std::string out = "epoch " + std::to_string(life.epoch);
  if (life.shares_since_s != 0) {
    out += ", shares " + format_span(now_s - std::min(now_s, life.shares_since_s)) + " old";
    if (life.refresh_every_s != 0) out += ", due every " + format_span(life.refresh_every_s);
  }
  if (life.reshares_left.value_or(0) > 0)
    out += ", at least " + counted(*life.reshares_left, "reshare", "reshares") + " left";
  return out;
}

std::string formatted(const Unaccepted& unaccepted, std::uint64_t now_s) {
  return "root " + unaccepted.root + ": " + unaccepted.what + " waits for the operator of " +
         unaccepted.node + ", " +
         format_span(unaccepted.until_s - std::min(now_s, unaccepted.until_s)) + " left: `" +
         unaccepted.command() + "`";
}

bool is_said_of_node(const Missing& missing, const std::vector<Node>& nodes) {
  return std::ranges::any_of(nodes, [&](const Node& node) {
    return node.name == missing.node &&
           (!node.is_reachable || node.custody_state == missing.why ||
            std::ranges::count(node.faults, missing.why, &health::Fault::code) > 0);
  });
}

std::vector<Problem> problems_of(const std::vector<Node>& nodes) {
  std::vector<Problem> found;
  std::vector<std::vector<std::string>> names;  // for each of `found`
  for (const Node& node : nodes) {
    for (const health::Fault& fault : node.faults) {
      const auto place = static_cast<std::size_t>(
          std::ranges::find(found, fault.words, &Problem::words) - found.begin());
      if (place == found.size()) {
        found.push_back({weight_of(fault), fault.words});
        names.emplace_back();
      }
      names[place].push_back(node.name);
    }
  }
  for (std::size_t i = 0; i < found.size(); ++i) {
    std::ranges::sort(names[i]);
    found[i].words = joined(names[i]) + ": " + found[i].words;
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
  judge(overview.roots, overview.nodes, found);
  found.insert(found.end(), extras.problems.begin(), extras.problems.end());
  for (const Document& document : overview.documents) {
    judge(document, overview.now_ms / 1000, found);
  }
  for (const Node& node : overview.nodes) {
    judge(node, found);
    for (const Unaccepted& one : node.unaccepted)
      found.push_back({Weight::worn, formatted(one, overview.now_ms / 1000)});
  }
  std::ranges::stable_sort(found, {}, &Problem::weight);
  return found;
}

}  // namespace quorate::status
