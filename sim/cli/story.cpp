#include "sim/cli/story.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <vector>

#include "platform/text/joined.h"
#include "sim/cli/format.h"
#include "sim/cli/telling.h"

namespace quorate::sim {
namespace {

constexpr std::size_t most_lines = 24;    // of what it is about
constexpr std::size_t most_problems = 8;  // before it
constexpr std::size_t widest = 100;

struct Line {
  Time time;
  std::string host;
  std::string text;
};

// Faults, crashes and starts: what nobody did.
bool is_problem(const Line& line) {
  const auto begins = [&](std::string_view with) { return line.text.starts_with(with); };
  return begins("!!") || begins("**") || begins("up again") || begins("does not start");
}

// The request whose verdict is this leaf of the ledger, if the sentence names one.
std::string request_of_leaf(const std::string& host, const std::string& what,
                            const std::vector<Line>& lines) {
  const std::size_t begin = what.find("leaf ");
  if (begin == std::string::npos) return {};
  const std::string leaf =
      what.substr(begin, what.find_first_not_of("0123456789", begin + 5) - begin);
  for (const Line& line : lines) {
    if (line.host == host && line.text.starts_with('#') && is_about(leaf, "", line.text)) {
      return line.text.substr(0, line.text.find(' '));
    }
  }
  return {};
}

// What to look for: the request, else the root that is named, else the host.
std::string subject_of(const Violation& violation, const std::vector<Line>& lines) {
  if (violation.request != 0) return "#" + std::to_string(violation.request);
  std::istringstream words(violation.what);
  std::string first;
  words >> first;
  for (std::string before = first, word; words >> word; before = word) {
    if (before == "root") return word;
  }
  first = first.substr(0, first.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789"));
  const std::string request = request_of_leaf(first, violation.what, lines);
  return request.empty() ? first : request;
}

// The first few and the last ones.
std::string told(const std::vector<Line>& lines, std::size_t most) {
  std::string out;
  constexpr std::size_t first = 4;
  const std::size_t left_out = lines.size() > most ? lines.size() - most : 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (left_out > 0 && i == first) {
      out += "                ... " + std::to_string(left_out) + " more ...\n";
      i += left_out;
    }
    const std::string& text = lines[i].text;
    out += trace_line(lines[i].time, lines[i].host,
                      text.size() > widest ? text.substr(0, widest) + "..." : text);
  }
  return out;
}

// Who is the adversary's, and which honest nodes said nothing to a request.
std::string told_of_nodes(const RunPlan& plan, const std::string& subject,
                          const std::vector<Line>& about) {
  std::vector<std::string> liars;
  std::vector<std::string> silent;
  std::vector<std::string> unasked;
  for (std::size_t i = 0; i < plan.machines(); ++i) {
    const std::string name = "node" + std::to_string(i + 1);
    const auto any = [&](const auto& condition) { return std::ranges::any_of(about, condition); };
    if (i < plan.liars) {
      liars.push_back(name);
    } else if (subject.starts_with('#') &&
               !any([&](const Line& one) { return one.host == name; })) {
      const bool was_asked = any([&](const Line& one) { return is_about(name, "", one.text); });
      (was_asked ? silent : unasked).push_back(name);
    }
  }
  std::string out;
  if (!silent.empty()) out += "  asked, and said nothing: " + joined(silent) + "\n";
  if (!unasked.empty()) out += "  never asked: " + joined(unasked) + "\n";
  if (!liars.empty()) out += "  the adversary's: " + joined(liars) + "\n";
  return out;
}

std::string told(const RunPlan& plan, const Violation& violation, const std::vector<Line>& lines) {
  const std::string subject = subject_of(violation, lines);
  std::vector<Line> about;
  std::set<std::string> hosts;
  for (const Line& line : lines) {
    if (is_problem(line) || !is_about(subject, line.host, line.text)) continue;
    about.push_back(line);
    hosts.insert(line.host);
  }
  std::vector<Line> problems;
  for (const Line& line : lines) {
    const bool is_near = hosts.contains(line.host) || line.host == "world" ||
                         violation.what.find(line.host) != std::string::npos;
    if (is_problem(line) && is_near) problems.push_back(line);
  }
  if (problems.size() > most_problems) {
    problems.erase(problems.begin(), problems.end() - std::ptrdiff_t{most_problems});
  }

  std::string out = "\n" + violation.property + ": " + about_property(violation.property) + "\n\n";
  if (!problems.empty()) out += "what had gone wrong\n" + told(problems, most_problems) + "\n";
  out += "what is known of " + subject + "\n" + told(about, most_lines);
  out += "=>" + told({{violation.time, "", violation.what}}, 1).substr(2);
  out += told_of_nodes(plan, subject, about);
  return out + "\n";
}

// A mixed run has a few dozen commands, and any may matter. Refusals and plain requests are left out.
std::string told_of_commands(const Violation& violation, const std::vector<Line>& lines) {
  std::vector<Line> about;
  for (const Line& line : lines) {
    if (line.text.starts_with("BROKEN")) break;
    if (!line.text.starts_with("refuses") && !line.text.starts_with('#')) about.push_back(line);
  }
  return "\n" + violation.property + ": " + about_property(violation.property) + "\n\n" +
         told(about, 4 * most_lines) + "=>" +
         told({{violation.time, "", violation.what}}, 1).substr(2) + "\n";
}

}  // namespace

std::string story(const RunPlan& plan, const RunResult& result) {
  if (result.violations.empty()) return {};
  const std::string& property = result.violations.front().property;
  if (property == "crash" || property == "P14") return {};
  std::vector<Line> lines;
  RunOptions options;
  options.reader = [&](Time time, std::string_view host, std::string_view text) {
    lines.push_back({time, std::string(host), std::string(text)});
  };
  const RunResult again = simulate(plan, options);
  if (again.violations.empty()) return {};
  if (plan.is_mixed() && again.violations.front().request == 0)
    return told_of_commands(again.violations.front(), lines);
  return told(plan, again.violations.front(), lines);
}

}  // namespace quorate::sim
