#include "sim/cli/run/shrink.h"

#include <algorithm>
#include <limits>
#include <set>
#include <sstream>

#include "crypto/base/hex.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "sim/cli/run/workloads.h"
#include "sim/scenarios/adversary/liar.h"
#include "version.h"

namespace quorate::sim {
namespace {

using settings::Section;
using std::chrono::milliseconds;

using Clock = std::chrono::steady_clock;

constexpr Time shortest_run = second;

std::set<std::string> as_set(const Names& names) { return {names.begin(), names.end()}; }

template <typename List>
Names ids_of(const List& list) {
  Names ids;
  for (const auto& item : list) ids.push_back(item.id);
  return ids;
}

// `plan` as overrides, everything said aloud: so that a file means the same when one day more is
// drawn for a seed.
Overrides spelled_out(const RunPlan& plan) {
  Overrides out = with_kinds_of(plan, {});
  if (plan.is_mixed()) out.keep_scenes = as_set(ids_of(plan.scenes));
  out.nodes = plan.nodes;
  out.threshold = plan.threshold;
  out.clients = plan.clients;
  out.liars = plan.liars;
  out.length = plan.length;
  out.strategies = plan.strategies;
  out.ceremonies = !plan.ceremonies.empty();
  out.interior_chaos = plan.is_interior_chaos;
  out.keep_faults = as_set(ids_of(plan.faults));
  out.keep_calls = as_set(ids_of(plan.calls));
  out.keep_attacks = as_set(ids_of(plan.attacks));
  out.epochs = plan.has_epochs;
  if (plan.has_epochs) out.keep_changes = as_set(ids_of(plan.changes));
  return out;
}

class Shrinker {
 public:
  Shrinker(const ShrinkOptions& options, const std::function<void(const ShrinkProgress&)>& progress)
      : options_(options),
        progress_(progress),
        until_(Clock::now() + options.most),
        property_(options.property) {}

  Result<Shrunk> run() {
    const Clock::time_point start_time = Clock::now();
    Shrunk out;
    out.before = draw_plan(options_.seed, options_.overrides);
    plan_ = out.before;
    QUORATE_CHECK(fail_first());
    // The interior's choices and the like are drawn when asked for, so the same plan spelled out
    // need not be the same run where a list is cut; then it begins with what was given.
    overrides_ = with_kinds_of(plan_, options_.overrides);
    overrides_.epochs = plan_.is_mixed() ? !plan_.changes.empty() : plan_.has_epochs;
    doing_ = "writing the plan down";
    (void)holds(spelled_out(plan_));
    while (!is_time_over() && leave_out()) {
    }
    out.after = plan_;
    out.runs = runs_;
    out.is_minimal = !is_time_over();
    out.seconds = std::chrono::duration<double>(Clock::now() - start_time).count();
    out.result.seed = options_.seed;
    out.result.release = std::string(version);
    out.result.bug = options_.bug;
    out.result.property = property_;
    out.result.overrides = overrides_;
    out.result.note = property_ + " failed";
    if (options_.bug != plant::Bug::none) {
      out.result.note += " with " + std::string(plant::name(options_.bug));
    }
    out.result.note += ": " + what_;
    return out;
  }

 private:
  bool is_time_over() const { return Clock::now() >= until_; }

  milliseconds left() const {
    return std::max(std::chrono::duration_cast<milliseconds>(until_ - Clock::now()),
                    milliseconds(1));
  }

  Status fail_first() {
    const Clock::time_point start_time = Clock::now();
    const std::optional<RunResult> result = judge(plan_, options_.bug, property_, left());
    ++runs_;
    if (!result) return fail(Code::usage, "the run does not end in the time that there is");
    if (result->violations.empty()) return fail(Code::usage, "all promises hold in this run");
    if (property_.empty()) property_ = result->violations.front().property;
    if (!breaks(*result, property_)) {
      return fail(Code::usage, "what this run breaks is " + result->violations.front().property +
                                   ", not " + property_);
    }
    note(*result);
    // A smaller run that takes much longer is stuck in something else.
    longest_ = std::chrono::duration_cast<milliseconds>(Clock::now() - start_time) * 10 +
               milliseconds(2000);
    return {};
  }

  void note(const RunResult& result) {
    for (const Violation& violation : result.violations) {
      if (violation.property == property_) what_ = violation.what;
    }
  }

  // Takes the overrides over where the property still fails with them.
  bool holds(const Overrides& overrides) {
    if (is_time_over()) return false;
    RunPlan plan = draw_plan(options_.seed, overrides);
    const std::optional<RunResult> result =
        judge(plan, options_.bug, property_, std::min(left(), longest_));
    ++runs_;
    const bool still = result && breaks(*result, property_);
    if (still) {
      note(*result);
      overrides_ = overrides;
      plan_ = std::move(plan);
    }
    if (progress_) progress_({doing_, runs_, plan_});
    return still;
  }

  bool holds_with(const std::function<void(Overrides&)>& change) {
    Overrides changed = overrides_;
    change(changed);
    return holds(changed);
  }

  // One pass over everything. True: something could be left out, so another pass may find more.
  bool leave_out() {
    const std::size_t before = weight();
    leave_out_workloads();
    leave_out_adversary();
    leave_out_kinds();
    doing_ = "ceremonies and interior choices";
    if (!plan_.ceremonies.empty()) (void)holds_with([](Overrides& o) { o.ceremonies = false; });
    if (plan_.is_interior_chaos) (void)holds_with([](Overrides& o) { o.interior_chaos = false; });
    (void)smallest_part(ids_of(plan_.changes), [this](const Names& subset) {
      return holds_with([&](Overrides& o) { o.keep_changes = as_set(subset); });
    });
    shorten();
    have_fewer();
    doing_ = "single faults";
    (void)smallest_part(ids_of(plan_.faults), [this](const Names& subset) {
      return holds_with([&](Overrides& o) { o.keep_faults = as_set(subset); });
    });
    doing_ = "single requests";
    (void)smallest_part(ids_of(plan_.calls), [this](const Names& subset) {
      return holds_with([&](Overrides& o) { o.keep_calls = as_set(subset); });
    });
    return weight() < before;
  }

  std::size_t weight() const {
    return plan_.nodes + plan_.threshold + plan_.clients + plan_.liars + plan_.attacks.size() +
           plan_.calls.size() + plan_.ceremonies.size() + plan_.faults.size() +
           plan_.workloads.size() + plan_.scenes.size() + plan_.changes.size() +
           static_cast<std::size_t>(plan_.length / second) + (plan_.is_interior_chaos ? 1 : 0);
  }

  void leave_out_workloads() {
    doing_ = "workloads and scenes";
    (void)smallest_part({plan_.workloads.begin(), plan_.workloads.end()},
                        [this](const Names& subset) {
                          return holds_with([&](Overrides& o) { o.workloads = as_set(subset); });
                        });
    (void)smallest_part(ids_of(plan_.scenes), [this](const Names& subset) {
      return holds_with([&](Overrides& o) { o.keep_scenes = as_set(subset); });
    });
  }

  void leave_out_adversary() {
    doing_ = "strategies";
    if (plan_.liars > 0 && !holds_with([](Overrides& o) { o.liars = 0; })) {
      for (std::size_t fewer = 1; fewer < plan_.liars; ++fewer) {
        if (holds_with([&](Overrides& o) { o.liars = fewer; })) break;
      }
    }
    if (plan_.strategies.size() > plan_.liars) {
      (void)holds_with([this](Overrides& o) {
        o.strategies = plan_.strategies;
        o.strategies->resize(plan_.liars);
      });
    }
    doing_ = "attacks";
    (void)smallest_part(ids_of(plan_.attacks), [this](const Names& subset) {
      return holds_with([&](Overrides& o) { o.keep_attacks = as_set(subset); });
    });
  }

  void leave_out_kinds() {
    doing_ = "kinds of faults";
    Names kinds;
    for (const Fault& fault : plan_.faults) {
      if (kinds.empty() || kinds.back() != fault.kind) kinds.push_back(fault.kind);
    }
    const std::vector<Fault> faults = plan_.faults;
    (void)smallest_part(std::move(kinds), [&](const Names& subset) {
      std::set<std::string> ids;
      for (const Fault& fault : faults) {
        if (std::find(subset.begin(), subset.end(), fault.kind) != subset.end())
          ids.insert(fault.id);
      }
      return holds_with([&](Overrides& o) { o.keep_faults = ids; });
    });
  }

  // Times are fractions of the length, so they move closer together. A mixed run loses its end.
  void shorten() {
    doing_ = "time";
    const auto is_at = [this](Time length) {
      return length >= shortest_run && holds_with([length](Overrides& o) { o.length = length; });
    };
    while (is_at(plan_.length / 2)) {
    }
    while (is_at(plan_.length / 4 * 3)) {
    }
  }

  void have_fewer() {
    doing_ = "clients and nodes";
    for (std::size_t clients = 1; clients < plan_.clients; ++clients) {
      if (holds_with([=](Overrides& o) { o.clients = clients; })) break;
    }
    const std::size_t max_nodes = plan_.nodes;
    for (std::size_t nodes = 2; nodes < max_nodes; ++nodes) {
      if (holds_with([=, this](Overrides& o) {
            o.nodes = nodes;
            o.threshold = std::min(plan_.threshold, nodes);
          })) {
        break;
      }
    }
    for (std::size_t threshold = 2; threshold < plan_.threshold; ++threshold) {
      if (holds_with([=](Overrides& o) { o.threshold = threshold; })) break;
    }
  }

  const ShrinkOptions& options_;
  const std::function<void(const ShrinkProgress&)>& progress_;
  const Clock::time_point until_;
  std::string property_;
  std::string what_;
  std::string doing_;
  Overrides overrides_;
  RunPlan plan_;
  milliseconds longest_{0};
  std::size_t runs_ = 0;
};

// Without those from `begin` to `end`.
Names without(const Names& all, std::size_t begin, std::size_t end) {
  Names rest(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(begin));
  rest.insert(rest.end(), all.begin() + static_cast<std::ptrdiff_t>(end), all.end());
  return rest;
}

constexpr std::int64_t max_nodes = 64;
constexpr std::int64_t max_items = 100'000;
constexpr std::int64_t min_length = 1 << 20;  // times are drawn in fractions of 2^-20

std::optional<std::uint64_t> parse_number(std::string_view text) { return whole_number(text); }

bool is_fault_kind(std::string_view name) {
  return std::any_of(fault_kinds().begin(), fault_kinds().end(),
                     [&](const FaultKind& kind) { return kind.name == name; });
}

// `power-cut#3`: a misspelt one would silently keep nothing.
bool is_id(std::string_view id, const std::function<bool(std::string_view)>& is_kind) {
  const std::size_t hash = id.find('#');
  return hash != std::string_view::npos && is_kind(id.substr(0, hash)) &&
         parse_number(id.substr(hash + 1));
}

bool is_strategy(std::string_view name) {
  std::vector<Strategy> all = node_strategies();
  for (const Strategy& more : epoch_member_strategies()) all.push_back(more);
  for (const Strategy& more : rsa_member_strategies()) all.push_back(more);
  return std::ranges::any_of(all, [&](const Strategy& strategy) { return strategy.name == name; });
}

template <typename T>
Status read_number(Section& from, std::string_view key, std::int64_t min_value,
                   std::int64_t max_value, std::optional<T>& into) {
  if (!from.has(key)) return {};
  QUORATE_TRY(into, from.integer<T>(key, min_value, max_value));
  return {};
}

// Nothing where the key is absent: an empty list keeps nothing, none keeps all.
Result<std::optional<Names>> read_names(Section& from, std::string_view key,
                                        const std::function<bool(std::string_view)>& is_one,
                                        std::string_view expected) {
  if (!from.has(key)) return std::optional<Names>();
  QUORATE_TRY(const std::vector<settings::Item> items, from.items(key));
  Names names;
  for (const settings::Item& item : items) {
    if (!is_one(item.text)) return from.expected(key, item, expected);
    names.push_back(item.text);
  }
  return std::optional<Names>(std::move(names));
}

Status read_ids(Section& from, std::string_view key,
                const std::function<bool(std::string_view)>& is_kind, std::string_view expected,
                std::optional<std::set<std::string>>& into) {
  const auto is_one = [&](std::string_view id) { return is_id(id, is_kind); };
  QUORATE_TRY(const std::optional<Names> names, read_names(from, key, is_one, expected));
  if (names) into = std::set<std::string>(names->begin(), names->end());
  return {};
}

std::function<bool(std::string_view)> only(std::string_view wanted) {
  return [wanted](std::string_view kind) { return kind == wanted; };
}

Result<Overrides> read_overrides(Section& from) {
  Overrides out;
  QUORATE_CHECK(read_number(from, "nodes", 2, max_nodes, out.nodes));
  QUORATE_CHECK(read_number(from, "threshold", 2, max_nodes, out.threshold));
  if (out.nodes && out.threshold && *out.threshold > *out.nodes) {
    return from.expected("threshold", "no more than there are nodes");
  }
  QUORATE_CHECK(read_number(from, "clients", 1, max_nodes, out.clients));
  QUORATE_CHECK(read_number(from, "liars", 0, max_nodes, out.liars));
  QUORATE_CHECK(read_number(from, "requests", 0, max_items, out.requests));
  QUORATE_CHECK(read_number(from, "length_ns", min_length, std::numeric_limits<std::int64_t>::max(),
                            out.length));
  QUORATE_TRY(out.ceremonies, from.truth_if_present("ceremonies"));
  QUORATE_TRY(out.interior_chaos, from.truth_if_present("interior_chaos"));
  QUORATE_TRY(out.epochs, from.truth_if_present("epochs"));
  QUORATE_TRY(out.rsa, from.truth_if_present("rsa"));
  out.workloads.emplace();
  for (const WorkloadKind& kind : workload_kinds()) {
    QUORATE_TRY(const std::optional<bool> has_it, from.truth_if_present(kind.name));
    if (has_it.value_or(false)) out.workloads->insert(kind.name);
  }
  QUORATE_CHECK(
      read_ids(from, "keep_scenes", is_workload, "a scene's id like \"acme#2\"", out.keep_scenes));
  QUORATE_TRY(out.strategies, read_names(from, "strategies", is_strategy,
                                         "a strategy of quorate-sim list strategies"));
  QUORATE_TRY(const std::optional<Names> kinds, read_names(from, "without_kinds", is_fault_kind,
                                                           "a fault of quorate-sim list faults"));
  if (kinds) out.without_kinds = std::set<std::string>(kinds->begin(), kinds->end());
  QUORATE_CHECK(read_ids(from, "keep_faults", is_fault_kind, "a fault's id like \"power-cut#3\"",
                         out.keep_faults));
  QUORATE_CHECK(read_ids(from, "keep_asks", only("request"), "a request's id like \"request#17\"",
                         out.keep_calls));
  QUORATE_CHECK(read_ids(from, "keep_attacks", only("attack"), "an attack's id like \"attack#2\"",
                         out.keep_attacks));
  QUORATE_CHECK(read_ids(from, "keep_changes", only("change"), "a change's id like \"change#2\"",
                         out.keep_changes));
  QUORATE_CHECK(from.finish());
  return out;
}

// In TOML's basic strings; ours hold no control characters.
std::string quoted(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return out + '"';
}

template <typename Container>
void write_list(std::ostream& out, const char* key, const Container& names) {
  out << key << " = [";
  const char* separator = names.size() > 4 ? "\n  " : "";
  for (const std::string& name : names) {
    out << separator << quoted(name);
    separator = names.size() > 4 ? ",\n  " : ", ";
  }
  out << (names.size() > 4 ? ",\n]\n" : "]\n");
}

template <typename T>
void write_number(std::ostream& out, const char* key, const std::optional<T>& number) {
  if (number) out << key << " = " << *number << '\n';
}

void write_truth(std::ostream& out, const char* key, const std::optional<bool>& truth) {
  if (truth) out << key << " = " << (*truth ? "true" : "false") << '\n';
}

// As many lines of a comment as the note has; a line is at most a hundred characters long. What a
// liar wrote may stand in it: whatever is not ASCII, TOML might not take.
void write_note(std::ostream& out, const std::string& note) {
  std::istringstream lines(note);
  for (std::string line; std::getline(lines, line);) {
    std::replace_if(line.begin(), line.end(), [](char c) { return c < 0x20 || c > 0x7e; }, '?');
    while (line.size() > 98) {
      std::size_t end = line.rfind(' ', 98);
      if (end == std::string::npos || end == 0) end = 98;
      out << "# " << line.substr(0, end) << '\n';
      line.erase(0, line[end] == ' ' ? end + 1 : end);
    }
    out << "# " << line << '\n';
  }
}

}  // namespace

Result<Shrunk> shrink(const ShrinkOptions& options,
                      const std::function<void(const ShrinkProgress&)>& progress) {
  return Shrinker(options, progress).run();
}

std::optional<RunResult> judge(const RunPlan& plan, plant::Bug bug, const std::string& property,
                               milliseconds timeout, const RunOptions& options) {
  std::optional<RunResult> result = run_in_child(plan, bug, timeout, options);
  if (!result || property != "P14") return result;
  const std::optional<RunResult> again = run_in_child(plan, bug, timeout);
  if (!again) return std::nullopt;
  if (again->hash != result->hash) {
    result->violations.push_back({"P14", result->virtual_time,
                                  "two runs of one plan have the traces " + to_hex(result->hash) +
                                      " and " + to_hex(again->hash)});
  }
  return result;
}

bool breaks(const RunResult& result, const std::string& property) {
  return std::any_of(result.violations.begin(), result.violations.end(),
                     [&](const Violation& violation) { return violation.property == property; });
}

Names smallest_part(Names all, const std::function<bool(const Names&)>& still) {
  if (all.empty() || still({})) return {};
  // Chunks of a half, then of a quarter, ...: whichever can go, goes. At last of one each, again
  // until none of them can.
  std::size_t chunk = (all.size() + 1) / 2;
  while (true) {
    bool is_smaller = false;
    for (std::size_t begin = 0; begin < all.size();) {
      const std::size_t end = std::min(begin + chunk, all.size());
      Names rest = without(all, begin, end);
      if (!rest.empty() && still(rest)) {
        all = std::move(rest);
        is_smaller = true;
      } else {
        begin = end;
      }
    }
    if (chunk > 1) {
      chunk = (chunk + 1) / 2;
    } else if (!is_smaller) {
      return all;
    }
  }
}

Result<Case> read_case(std::string_view text, const std::string& file) {
  QUORATE_TRY(Section top, Section::parse(text, file));
  Case found;
  found.overrides.workloads.emplace();
  QUORATE_TRY(const std::string seed, top.text("seed"));
  const std::optional<std::uint64_t> number = parse_number(seed);
  if (!number) return top.expected("seed", "a number of at most 64 bits, as text: \"17\"");
  found.seed = *number;
  QUORATE_TRY(found.release, top.text("release"));
  QUORATE_TRY(const std::optional<std::string> bug, top.text_if_present("bug"));
  if (bug) {
    const std::optional<plant::Bug> planted = plant::bug_named(*bug);
    if (!planted) return top.expected("bug", "the name of a planted bug: quorate-sim list bugs");
    found.bug = *planted;
  }
  QUORATE_TRY(found.property, top.text("property"));
  if (found.property.empty()) return top.expected("property", "a property's id, or \"none\"");
  if (top.has("overrides")) {
    QUORATE_TRY(Section overrides, top.section("overrides"));
    QUORATE_TRY(found.overrides, read_overrides(overrides));
  }
  QUORATE_CHECK(top.finish());
  return found;
}

std::string write_case(const Case& found) {
  std::ostringstream out;
  write_note(out, found.note);
  out << "seed = " << quoted(std::to_string(found.seed)) << '\n'
      << "release = " << quoted(found.release) << '\n';
  if (found.bug != plant::Bug::none) out << "bug = " << quoted(plant::name(found.bug)) << '\n';
  out << "property = " << quoted(found.property) << '\n';
  const Overrides& overrides = found.overrides;
  if (overrides == with_kinds_of({}, {}) || overrides == Overrides{}) return out.str();
  out << "\n[overrides]\n";
  write_number(out, "nodes", overrides.nodes);
  write_number(out, "threshold", overrides.threshold);
  write_number(out, "clients", overrides.clients);
  write_number(out, "liars", overrides.liars);
  write_number(out, "requests", overrides.requests);
  write_number(out, "length_ns", overrides.length);
  write_truth(out, "ceremonies", overrides.ceremonies);
  write_truth(out, "interior_chaos", overrides.interior_chaos);
  write_truth(out, "epochs", overrides.epochs);
  write_truth(out, "rsa", overrides.rsa);
  for (const std::string& name : overrides.workloads.value_or(std::set<std::string>()))
    write_truth(out, name.c_str(), true);
  if (overrides.keep_scenes) write_list(out, "keep_scenes", *overrides.keep_scenes);
  if (overrides.strategies) write_list(out, "strategies", *overrides.strategies);
  if (!overrides.without_kinds.empty()) write_list(out, "without_kinds", overrides.without_kinds);
  if (overrides.keep_faults) write_list(out, "keep_faults", *overrides.keep_faults);
  if (overrides.keep_calls) write_list(out, "keep_asks", *overrides.keep_calls);
  if (overrides.keep_attacks) write_list(out, "keep_attacks", *overrides.keep_attacks);
  if (overrides.keep_changes) write_list(out, "keep_changes", *overrides.keep_changes);
  return out.str();
}

}  // namespace quorate::sim
