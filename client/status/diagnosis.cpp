#include "client/status/diagnosis.h"

#include <algorithm>

#include "client/status/checks.h"
#include "platform/text/strings.h"

namespace quorate::doctor {

std::string_view name(Level level) {
  switch (level) {
    case Level::problem: return "problem";
    case Level::note: return "note";
    case Level::ok: break;
  }
  return "ok";
}

bool is_of_dates(const health::Fault& fault) {
  return fault.code.starts_with("list_") || fault.code == "bundle_ends" ||
         fault.code == "bundle_expired";
}

std::string operators_of(const std::vector<std::string>& nodes) {
  return (nodes.size() == 1 ? "the operator of " : "the operators of ") +
         enumerated(nodes, " and ");
}

std::string folder_of(const std::vector<std::string>& nodes) {
  return nodes.size() == 1 ? "/var/lib/quorate/" + nodes.front() : "DIR";
}

std::string shell_word(std::string_view text) {
  if (!text.empty() && is_made_of(text, Letters::any_case, "-_./@:+=,")) return std::string(text);
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

std::string own_name(const Facts& facts) {
  return facts.name.empty() ? "NAME" : shell_word(facts.name);
}

std::vector<Check> diagnose(const Facts& facts) {
  Checks checks;
  check_home(facts, checks);
  check_units(facts, checks);
  if (facts.quorum) {
    check_clocks(facts, checks);
    check_nodes(facts, checks);
  }
  if (facts.quorum && std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::is_reachable)) {
    check_rights(facts, checks);
    check_policies(facts, checks);
    // To a home that was once admitted, what nodes hide from a guest would seem to be lost.
    if (facts.name.empty() || !facts.quorum->is_view_of_guest()) {
      check_roots(facts, checks);
      check_lists(facts, checks);
    }
  }
  check_own_certificate(facts, checks);
  std::ranges::stable_sort(checks, {}, &Check::level);
  return checks;
}

bool has_problem(const std::vector<Check>& checks) {
  return std::ranges::count(checks, Level::problem, &Check::level) > 0;
}

}  // namespace quorate::doctor
