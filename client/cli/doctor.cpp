// `quorate doctor`.
//
// quorate doctor: what is wrong with this home and its quorum, and who should type what.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/operations/doctor/examine.h"
#include "client/status/doctor_checks.h"

namespace quorate::cli {
namespace {

std::string format_checks(const std::vector<status::Check>& checks) {
  const std::string indent(9, ' ');
  std::string out;
  for (const status::Check& check : checks) {
    const bool is_problem = check.level == status::Level::problem;
    out += padded(is_problem ? "PROBLEM" : name(check.level), indent.size()) + check.what + "\n";
    if (!check.next.empty())
      out += indent + "next, " + check.who + ":\n" + indent + "  " + check.next + "\n";
  }
  const auto problems = std::ranges::count(checks, status::Level::problem, &status::Check::level);
  const bool has_notes = std::ranges::count(checks, status::Level::note, &status::Check::level) > 0;
  if (problems == 0)
    return out + (has_notes ? "apart from the notes, " : "") + "nothing is wrong\n";
  if (problems == 1) return out + "1 problem\n";
  return out + std::to_string(problems) +
         " problems: begin with the first, which may cause the others\n";
}

Json json_of_checks(const std::vector<status::Check>& checks) {
  Json all = Json::array();
  Json problems = Json::array();
  for (const status::Check& check : checks) {
    all.push_back({{"level", name(check.level)},
                   {"code", check.code.text()},
                   {"text", check.what},
                   {"next", check.next},
                   {"who", check.who}});
    if (check.level == status::Level::problem) problems.push_back(all.back());
  }
  return {{"healthy", problems.empty()}, {"problems", problems}, {"checks", all}};
}

CommandResult<Exit> run_doctor(const Common& common, const Console& console) {
  if (!common.nodes.empty()) {
    return usage("`quorate doctor` asks every node of the roster",
                 "leave --nodes out, or use `quorate status --nodes`");
  }
  const std::vector<status::Check> checks = status::diagnose(examine(common, console));
  console.result(format_checks(checks), json_of_checks(checks));
  return has_problem(checks) ? Exit::refused : Exit::done;
}

}  // namespace

void add_doctor(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "doctor", "Check this home and its quorum, and suggest how to fix problems",
      "  quorate doctor\n"
      "  checks the home, the nodes, clocks, your rights, policies, roots, timers and dates;\n"
      "  exits with 1 if anything is wrong");
  choose(command, chosen, add_common(command, Nodes::not_selectable, 5), run_doctor);
}

}  // namespace quorate::cli
