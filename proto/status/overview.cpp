#include "proto/status/overview.h"

#include <algorithm>

namespace quorate::status {
namespace {

constexpr std::uint64_t minute_s = 60;
constexpr std::uint64_t hour_s = 60 * minute_s;
constexpr std::uint64_t day_s = 24 * hour_s;
constexpr std::uint64_t soon_s = 12 * hour_s;  // time for a person to do something

std::string counted(std::uint64_t number, const char* one, const char* many) {
  return std::to_string(number) + " " + (number == 1 ? one : many);
}

void judge(const Root& root, std::vector<Problem>& found) {
  for (const Notice& notice : root.life.notices) {
    if (notice.weight == Weight::note) continue;
    found.push_back({notice.weight, "root " + root.name + ": " + notice.words});
  }
  if (!root.life.is_in_use()) return;
  if (!root.usable) {
    for (const Missing& missing : root.missing) {
      if (std::ranges::count(root.life.notices, missing.why, &Notice::code) > 0) continue;
      found.push_back({Weight::broken, "root " + root.name + ": " + missing.why});
    }
    return;
  }
  if (root.spare() < 0) {
    const auto missing = static_cast<std::uint64_t>(-root.spare());
    found.push_back({Weight::broken, "root " + root.name + " can't sign: " +
                                         counted(missing, "more node is", "more nodes are") +
                                         " needed"});
  } else if (root.spare() == 0) {
    found.push_back({Weight::worn, "root " + root.name + " signs, and survives no failure"});
  }
}

void judge(const Node& node, std::vector<Problem>& found) {
  if (node.is_rewritten) {
    found.push_back({Weight::broken, "the ledger of " + node.name +
                                         " was cut or rewritten: believe nothing it says until its"
                                         " operator explains"});
  }
  if (!node.is_reachable) {
    found.push_back({Weight::worn, node.name + " does not answer: " + node.problem});
  } else if (!node.has_custody()) {
    found.push_back({Weight::worn, node.name + " has no keys at hand: " + node.custody_state});
  } else if (!node.problem.empty() && !node.is_rewritten) {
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

std::string format_span(std::uint64_t seconds) {
  if (seconds < minute_s) return std::to_string(seconds) + " s";
  if (seconds < hour_s) return std::to_string(seconds / minute_s) + " min";
  if (seconds < 2 * day_s) {
    const std::uint64_t minutes = seconds % hour_s / minute_s;
    return std::to_string(seconds / hour_s) + " h" +
           (minutes == 0 ? "" : " " + std::to_string(minutes) + " min");
  }
  return std::to_string(seconds / day_s) + " days";
}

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
  if (life.shares_since_s == 0) return out;
  out += ", shares " + format_span(now_s - std::min(now_s, life.shares_since_s)) + " old";
  if (life.refresh_every_s != 0) out += ", due every " + format_span(life.refresh_every_s);
  return out;
}

std::string formatted(const Unaccepted& unaccepted, std::uint64_t now_s) {
  return "root " + unaccepted.root + ": " + unaccepted.what + " waits for the operator of " +
         unaccepted.node + ", " +
         format_span(unaccepted.until_s - std::min(now_s, unaccepted.until_s)) + " left: `" +
         unaccepted.command() + "`";
}

std::vector<Problem> problems_of(const Overview& overview) {
  std::vector<Problem> found;
  if (!overview.disk_problem.empty()) found.push_back({Weight::broken, overview.disk_problem});
  for (const Root& root : overview.roots) judge(root, found);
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
