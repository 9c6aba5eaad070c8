#include "sim/cli/format.h"

#include <algorithm>
#include <array>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <vector>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "sim/cli/run.h"
#include "sim/cli/run/mutants.h"
#include "sim/cli/run/probes.h"
#include "sim/scenarios/adversary/adversary.h"
#include "sim/scenarios/gateway/tricks.h"

namespace quorate::sim {
namespace {

struct Property {
  const char* id;
  const char* about;
};
constexpr std::array properties = {
    Property{"P1",
             "no forgery: a signature stands only for bytes that an honest node approved, and "
             "honest nodes approve only what their policy allows"},
    Property{"P1a",
             "secrecy (transparent group): no honest share, and no root's secret, follows "
             "from all the scalars that honest nodes gave away"},
    Property{"P2", "no blind signing: the bytes under a partial follow from the statement"},
    Property{"P3",
             "recorded first: when a partial signature leaves a node, its verdict is durable, "
             "and stays in the ledger through any crash"},
    Property{"P4", "no nonce reuse: a nonce pair answers once"},
    Property{"P5", "live: once t honest nodes are well again, every root signs"},
    Property{"P5a", "no pressure: nobody asks one node again and again for one request"},
    Property{"P6", "blame: evidence convicts nobody but liars"},
    Property{"P7",
             "old shares die: those of several epochs add up to nothing, and no honest token keeps "
             "the key of one"},
    Property{"P8",
             "nothing lost: all honest members of a root are in one epoch, each with its share"},
    Property{"P9", "one key: key, name and purpose are the same in all epochs of a root"},
    Property{"P10", "secrets stay in: no key in what is written to a disk or sent"},
    Property{"P11", "ledger: append-only, whole from the first leaf to the last"},
    Property{"P12", "verifier: a second evaluator lets in exactly those whom the gateway lets in"},
    Property{"P13", "bounded: batches, pairs, refusals and frames stay within their limits"},
    Property{"P14", "deterministic: one seed, one trace"},
    Property{
        "P15",
        "control is seen: through ACME a node signs only what the account asked for, for names "
        "whose proofs it saw itself; one order has one serial, and nobody revokes for another"},
    Property{"P16", "looks keep the rules: no probe outside them, and no content in a reason"},
    Property{"P17", "what is revoked, released or retired stays so, and the numbers of CRLs rise"},
    Property{"P18",
             "nothing invented: only what a key may add is revoked, and nobody's certificate for "
             "another"},
    Property{"P19",
             "lists live: once all is well, no member waits, and a keeper with an empty home "
             "renews, gets each CRL and revokes"},
    Property{"P20",
             "admitted and approved: no signature for somebody whom fewer than t operators admit, "
             "and none without its approvals"},
    Property{"P21",
             "no node's word alone: a client takes no forged card, letter or offer of a login"},
    Property{
        "P22",
        "letters last: what an inbox has acknowledged stays, after a crash and at every replica"},
    Property{"P23",
             "charged once: without --accept-clock no request is charged twice, and no serial "
             "serves two living certificates"},
    Property{
        "P24",
        "one node: replicas together exceed no rate limit, and change no row without the lock"},
    Property{"P25",
             "approved: every shared entry in force was approved by an honest operator, or is a "
             "claim under such an invitation"},
    Property{"P26",
             "one policy: nodes with the same changes have the same shared policy, in any order "
             "and after any crash"},
    Property{"P27",
             "stays removed: once a removal is confirmed, nothing is signed under that right, also "
             "after a reshare"},
    Property{"P28",
             "one claim: a claim gives only the group servers, and no honest node uses two for one "
             "invitation"},
    Property{"P29", "not alone: t - 1 operators get no bundle and no new list entry signed"},
    Property{
        "P30",
        "removable: t honest operators can dismiss another, and their timers keep the list fresh"},
    Property{"P31", "one fingerprint: honest operators who finish a set-up have the same one"},
    Property{"crash", "no run may end the process"},
};

const char* played_by(Stage stage) {
  switch (stage) {
    case Stage::signing: return "a node that signs";
    case Stage::ceremony: return "a member of a ceremony";
    case Stage::records: return "a node, with its ledger";
    case Stage::client: return "a client";
    case Stage::leader: return "who leads a ceremony";
    case Stage::epoch_member: return "a member, where epochs change";
    case Stage::epoch_client: return "a client, where epochs change";
    case Stage::rsa_member: return "a member of an RSA root";
    case Stage::rsa_client: return "a client of an RSA root";
  }
  return "";
}

std::string number(double value, int digits = 0) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(digits) << value;
  std::string text = out.str();
  const std::size_t point = text.find('.');
  for (std::size_t at = point == std::string::npos ? text.size() : point; at > 3;) {
    at -= 3;
    text.insert(at, ",");
  }
  return text;
}

std::string lines_of_changes(const std::map<std::string, std::uint64_t>& changes) {
  std::string text = changes.empty() ? "" : "  ceremonies finished\n";
  for (const auto& [kind, count] : changes)
    text += line("  " + kind, number(static_cast<double>(count)));
  return text;
}

std::string lines_of_counts(const std::map<std::string, std::uint64_t>& counts) {
  std::string text;
  for (const auto& [counter, count] : counts)
    text += line(counter, number(static_cast<double>(count)));
  return text;
}

std::string shape_of(const RunPlan& plan) {
  std::ostringstream out;
  out << plan.threshold << " of " << plan.nodes << " nodes, " << plan.liars
      << " of them the adversary's";
  for (std::size_t i = 0; i < plan.liars && i < plan.strategies.size(); ++i) {
    out << (i == 0 ? " (" : ", ") << plan.strategies[i];
  }
  out << (plan.liars > 0 ? ")" : "") << ", " << plan.clients << " clients, " << plan.faults.size()
      << " faults in " << duration(plan.length);
  if (plan.is_mixed()) out << "; with " << joined(plan.workloads);
  return out.str();
}

// Pruning and archiving are seen by probes, which a release lacks.
constexpr std::size_t seen_activities =
    QUORATE_PLANT != 0 ? activity_count : static_cast<std::size_t>(Activity::pruning);

std::string pair_name(std::size_t one, std::size_t other) {
  return std::string(activity_names.at(one)) + " + " + std::string(activity_names.at(other));
}

std::string table_of_overlaps(const SwarmReport& report) {
  std::ostringstream out;
  out << "  seeds in which two activities were under way at once; each row ends with all that had "
         "it\n";
  std::vector<std::string> never;
  for (std::size_t row = 0; row < seen_activities; ++row) {
    out << "    " << static_cast<char>('a' + row) << ' ' << std::left << std::setw(10)
        << activity_names.at(row) << std::right;
    for (std::size_t column = 0; column <= row; ++column) {
      const std::uint64_t seeds = report.overlaps.at(column * activity_count + row);
      out << ' ' << std::setw(5) << seeds;
      if (seeds == 0 && column < row) never.push_back(pair_name(column, row));
    }
    out << '\n';
  }
  out << std::string(16, ' ');
  for (std::size_t column = 0; column < seen_activities; ++column)
    out << std::setw(6) << static_cast<char>('a' + column);
  out << '\n';
  for (const std::string& pair : never) out << "    never met: " << pair << '\n';
  return out.str();
}

constexpr std::size_t most_lines = 24;   // of what it is about
constexpr std::size_t max_problems = 8;  // before it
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
std::string told(const std::vector<Line>& lines, std::size_t max_lines) {
  std::string out;
  constexpr std::size_t first = 4;
  const std::size_t left_out = lines.size() > max_lines ? lines.size() - max_lines : 0;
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
               !any([&](const Line& line) { return line.host == name; })) {
      const bool was_asked = any([&](const Line& line) { return is_about(name, "", line.text); });
      (was_asked ? silent : unasked).push_back(name);
    }
  }
  std::string out;
  if (!silent.empty()) out += "  asked, and said nothing: " + joined(silent) + "\n";
  if (!unasked.empty()) out += "  never asked: " + joined(unasked) + "\n";
  if (!liars.empty()) out += "  the adversary's: " + joined(liars) + "\n";
  return out;
}

// What a promise says, by its id.
std::string about_property(std::string_view id) {
  for (const Property& property : properties) {
    if (property.id == id) return property.about;
  }
  return "no promise of the list";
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
  if (problems.size() > max_problems) {
    problems.erase(problems.begin(), problems.end() - std::ptrdiff_t{max_problems});
  }

  std::string out = "\n" + violation.property + ": " + about_property(violation.property) + "\n\n";
  if (!problems.empty()) out += "what had gone wrong\n" + told(problems, max_problems) + "\n";
  out += "what is known of " + subject + "\n" + told(about, most_lines);
  out += "=>" + told({{violation.time, "", violation.what}}, 1).substr(2);
  out += told_of_nodes(plan, subject, about);
  return out + "\n";
}

// A mixed run has a few dozen commands, and any may matter. Refusals and plain requests are left
// out.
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

std::string duration(Time time) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(time < minute ? 3 : 1);
  if (time < minute) {
    out << static_cast<double>(time) / static_cast<double>(second) << " s";
  } else if (time < 2 * hour) {
    out << static_cast<double>(time) / static_cast<double>(minute) << " min";
  } else if (time < 2 * day) {
    out << static_cast<double>(time) / static_cast<double>(hour) << " h";
  } else {
    out << static_cast<double>(time) / static_cast<double>(day) << " days";
  }
  return out.str();
}

std::string line(const std::string& label, const std::string& value) {
  std::ostringstream out;
  out << "  " << std::left << std::setw(25) << label << ' ' << value << '\n';
  return out.str();
}

std::string trace_line(Time time, std::string_view host, std::string_view text) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(3) << std::setw(12)
      << static_cast<double>(time) / static_cast<double>(second) << " s  " << std::left
      << std::setw(9) << host << text << '\n';
  return out.str();
}

std::string text_of(const RunPlan& plan, const RunResult& result) {
  std::ostringstream out;
  out << "seed " << result.seed << ": " << shape_of(plan) << '\n';
  out << line("events", number(static_cast<double>(result.events)))
      << line("virtual time", duration(result.virtual_time))
      << line("signatures", number(static_cast<double>(result.signatures)))
      << line("requests without one", number(static_cast<double>(result.failures)))
      << line("with a second session", number(static_cast<double>(result.second_sessions)))
      << line("crashes", number(static_cast<double>(result.crashes)))
      << line("liars convicted", number(static_cast<double>(result.convictions)))
      << lines_of_changes(result.changes) << lines_of_counts(result.counts)
      << line("trace", to_hex(result.hash));
  for (const Violation& violation : result.violations) {
    out << "BROKEN " << violation.property << " at " << duration(violation.time) << ": "
        << violation.what << '\n';
  }
  if (result.violations.empty()) out << "all promises hold\n";
  return out.str();
}

std::string json_of(const RunResult& result, Layout layout) {
  nlohmann::json out = {{"seed", result.seed},
                        {"events", result.events},
                        {"virtual_seconds", static_cast<double>(result.virtual_time) / 1e9},
                        {"signatures", result.signatures},
                        {"without_signature", result.failures},
                        {"crashes", result.crashes},
                        {"hash", to_hex(result.hash)},
                        {"ceremonies", result.changes},
                        {"probes", result.probes},
                        {"violations", nlohmann::json::array()}};
  if (!result.counts.empty()) out["counts"] = result.counts;
  for (const Violation& violation : result.violations) {
    out["violations"].push_back({{"property", violation.property},
                                 {"seconds", static_cast<double>(violation.time) / 1e9},
                                 {"what", violation.what}});
  }
  return out.dump(layout == Layout::one_line ? -1 : 2) + "\n";
}

std::string progress_line(const SwarmReport& report, const SwarmOptions& options) {
  std::string out = number(static_cast<double>(report.seeds));
  if (options.max_seeds != 0) out += " of " + number(static_cast<double>(options.max_seeds));
  out += " seeds";
  out += ", " + number(static_cast<double>(report.signatures)) + " signatures, ";
  if (report.failures.empty()) {
    out += "all well";
    return options.minutes > 0 ? out + "; ends after " + number(options.minutes, 1) + " min" : out;
  }
  const SwarmFailure& last = report.failures.back();
  return out + std::to_string(report.failures.size()) + " FAILED, the last: " + last.property +
         ", seed " + std::to_string(last.seed);
}

std::string text_of(const SwarmReport& report) {
  const double cpu = std::max(report.cpu_seconds, 0.001);
  const auto rate = [&](double count) { return number(count / cpu); };
  std::ostringstream out;
  out << line("seeds", number(static_cast<double>(report.seeds)) + " (" +
                           rate(static_cast<double>(report.seeds) * 60) + " a CPU-minute)")
      << line("events", number(static_cast<double>(report.events)) + " (" +
                            rate(static_cast<double>(report.events)) + " a CPU-second)")
      << line("signatures", number(static_cast<double>(report.signatures)) + " (" +
                                rate(static_cast<double>(report.signatures)) + " a CPU-second)")
      << line("virtual time", number(report.virtual_hours) + " h (" + rate(report.node_hours) +
                                  " node-hours a CPU-second)")
      << line("requests refused or lost", number(static_cast<double>(report.refused)))
      << line("second sessions", number(static_cast<double>(report.second_sessions)))
      << line("crashes", number(static_cast<double>(report.crashes)))
      << line("roots made", number(static_cast<double>(report.roots)))
      << line("liars convicted", number(static_cast<double>(report.convictions)))
      << lines_of_changes(report.changes) << lines_of_counts(report.counts)
      << line("CPU time", number(report.cpu_seconds / 60, 1) + " min") << table_of_overlaps(report);
  std::vector<std::string_view> never;
  for (const std::string_view probe : reached_probes) {
    if (!report.probes.contains(std::string(probe))) never.push_back(probe);
  }
  if (QUORATE_PLANT != 0) {
    out << line("rare states reached", std::to_string(reached_probes.size() - never.size()) +
                                           " of " + std::to_string(reached_probes.size()));
    for (const std::string_view probe : never) out << "    never: " << probe << '\n';
  }
  for (const SwarmFailure& failure : report.failures) {
    out << "BROKEN " << failure.property << ", seed " << failure.seed << ": " << failure.what
        << '\n';
  }
  if (report.failures.empty()) out << "all promises hold\n";
  return out.str();
}

std::string json_of(const SwarmReport& report) {
  nlohmann::json out = {{"seeds", report.seeds},
                        {"events", report.events},
                        {"signatures", report.signatures},
                        {"virtual_hours", report.virtual_hours},
                        {"node_hours", report.node_hours},
                        {"cpu_seconds", report.cpu_seconds},
                        {"crashes", report.crashes},
                        {"convictions", report.convictions},
                        {"ceremonies", report.changes},
                        {"probes", report.probes},
                        {"failures", nlohmann::json::array()}};
  if (!report.counts.empty()) out["counts"] = report.counts;
  out["without_signature"] = report.refused;
  for (std::size_t row = 0; row < seen_activities; ++row) {
    for (std::size_t column = 0; column < row; ++column)
      out["overlaps"][pair_name(column, row)] = report.overlaps.at(column * activity_count + row);
  }
  for (const SwarmFailure& failure : report.failures) {
    out["failures"].push_back(
        {{"seed", failure.seed}, {"property", failure.property}, {"what", failure.what}});
  }
  return out.dump(2) + "\n";
}

std::string list_of(std::string_view topic) {
  std::ostringstream out;
  const auto entry = [&](std::string_view name, std::string_view about) {
    out << std::left << std::setw(16) << name << about << '\n';
  };
  if (topic == "faults") {
    for (const FaultKind& kind : fault_kinds()) entry(kind.name, kind.about);
  } else if (topic == "properties") {
    for (const Property& property : properties) entry(property.id, property.about);
  } else if (topic == "probes") {
    for (const std::string_view probe : reached_probes) out << probe << '\n';
    out << "out of the simulator's reach:\n";
    for (const OutOfReach& probe : out_of_reach_probes) {
      out << "  " << probe.name << " (" << probe.why << ")\n";
    }
  } else if (topic == "strategies") {
    std::string_view actor;
    for (const Strategy& strategy : strategies()) {
      if (const std::string_view stage = played_by(strategy.stage); stage != actor) {
        out << stage << ":\n";
        actor = stage;
      }
      out << "  " << std::left << std::setw(42) << strategy.name << strategy.what << '\n';
    }
    out << "who comes to a gateway:\n";
    for (const Trick& trick : tricks()) {
      out << "  " << std::left << std::setw(42) << trick.name << trick.what << '\n';
    }
  } else if (topic == "bugs") {
    for (const Mutant& mutant : mutants()) {
      std::string by = joined(mutant.properties);
      if (!mutant.where.empty()) by = mutant.where;
      out << std::left << std::setw(29) << plant::name(mutant.bug) << "caught by " << by << '\n';
    }
    out << "docs/contributing/planted-bugs.md says what each is, and where it stands\n";
  }
  return out.str();
}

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
