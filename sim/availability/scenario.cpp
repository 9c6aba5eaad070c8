#include "sim/availability/scenario.h"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "platform/text/duration.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::sim::availability {

// What really happened to a machine, from a list that somebody kept:
//
//   began,ended
//   2025-01-14T02:10Z,2025-01-14T06:45Z
//   2025-03-02T11:00Z,2025-03-02T11:20Z
//
// The lengths of the outages, and of the times between them, are drawn from these.

namespace {

using settings::Section;

constexpr std::string_view a_duration = "a duration like \"12ms\", \"4h\", \"30d\" or \"1y\"";

Result<Time> duration(Section& section, std::string_view key) {
  const Result<std::string> text = section.text(key);
  const std::optional<Time> value = text ? duration_of(*text) : std::nullopt;
  if (!value) return section.expected(key, a_duration);
  return *value;
}

Result<Time> positive(Section& section, std::string_view key) {
  QUORATE_TRY(const Time value, duration(section, key));
  if (value == 0) return section.expected(key, "a duration longer than nothing");
  return value;
}

Status optional_duration(Section& section, std::string_view key, Time& value) {
  if (!section.has(key)) return Done{};
  QUORATE_TRY(value, duration(section, key));
  return Done{};
}

Result<Spread::Shape> shape(Section& section, std::string_view key) {
  QUORATE_TRY(const std::string text, section.text_or(key, "exponential"));
  if (text == "exponential") return Spread::Shape::exponential;
  if (text == "fixed") return Spread::Shape::fixed;
  if (text == "log-normal") return Spread::Shape::log_normal;
  return section.expected(key, "\"exponential\", \"fixed\" or \"log-normal\"");
}

// mtbf and mttr, with how they are spread.
Result<Breaking> breaking(Section& section) {
  Breaking breaking;
  QUORATE_TRY(breaking.up.mean, positive(section, "mtbf"));
  QUORATE_TRY(breaking.down.mean, positive(section, "mttr"));
  QUORATE_TRY(breaking.up.shape, shape(section, "up"));
  QUORATE_TRY(breaking.down.shape, shape(section, "down"));
  return breaking;
}

// "Sun 03:00", "03:00": since Monday 00:00.
std::optional<Time> clock_of(std::string_view text, Time every) {
  static constexpr std::array<std::string_view, 7> weekdays = {"Mon", "Tue", "Wed", "Thu",
                                                               "Fri", "Sat", "Sun"};
  Time offset = 0;
  if (text.size() == 9) {
    const auto found = std::find(weekdays.begin(), weekdays.end(), text.substr(0, 3));
    if (found == weekdays.end() || text[3] != ' ' || every % week != 0) return std::nullopt;
    offset = static_cast<Time>(found - weekdays.begin()) * day;
    text.remove_prefix(4);
  }
  if (text.size() != 5 || text[2] != ':' || every % day != 0) return std::nullopt;
  for (const std::size_t index : {0U, 1U, 3U, 4U}) {
    if (text[index] < '0' || text[index] > '9') return std::nullopt;
  }
  const auto number = [&](std::size_t index) {
    return static_cast<Time>(text[index] - '0') * 10 + static_cast<Time>(text[index + 1] - '0');
  };
  if (number(0) > 23 || number(3) > 59) return std::nullopt;
  return offset + number(0) * hour + number(3) * minute;
}

Result<Maintenance> maintenance(Section section) {
  Maintenance maintenance{};
  QUORATE_TRY(maintenance.every, positive(section, "every"));
  QUORATE_TRY(maintenance.lasts, positive(section, "lasts"));
  if (maintenance.lasts >= maintenance.every) return section.expected("lasts", "less than `every`");
  QUORATE_TRY(const std::optional<std::string> at, section.text_if_present("at"));
  if (at) {
    maintenance.at = clock_of(*at, maintenance.every);
    if (!maintenance.at) {
      return section.expected(
          "at", "\"Sun 03:00\" where `every` is whole weeks, or \"03:00\" where it is whole days");
    }
  }
  QUORATE_TRY(maintenance.careful, section.truth_or("careful", false));
  QUORATE_CHECK(section.finish());
  return maintenance;
}

Result<Slowness> slowness(Section section) {
  Slowness slowness{};
  QUORATE_TRY(slowness.factor, section.integer<std::uint64_t>("factor", 2, 100'000));
  if (section.has("mtbf") || section.has("mttr")) {
    QUORATE_TRY(slowness.phases, breaking(section));
  }
  QUORATE_CHECK(section.finish());
  return slowness;
}

std::optional<std::int64_t> number(std::string_view text) {
  return text.starts_with('-') ? std::nullopt : whole_number<std::int64_t>(text);
}

// Days since 1970-01-01 of a date of the Gregorian calendar, from March on so that the leap day
// comes last.
std::int64_t days_of(std::int64_t year_number, std::int64_t month, std::int64_t day_of_month) {
  const std::int64_t y = month <= 2 ? year_number - 1 : year_number;
  const std::int64_t shifted = month <= 2 ? month + 9 : month - 3;
  return 365 * y + y / 4 - y / 100 + y / 400 + (153 * shifted + 2) / 5 + day_of_month - 1 - 719468;
}

// 2025-01-14T02:10Z, in minutes.
std::optional<std::int64_t> minutes_of(std::string_view text) {
  if (text.size() != 17 || text[4] != '-' || text[7] != '-' || text[10] != 'T' || text[13] != ':' ||
      text[16] != 'Z') {
    return std::nullopt;
  }
  const auto y = number(text.substr(0, 4));
  const auto month = number(text.substr(5, 2));
  const auto of_month = number(text.substr(8, 2));
  const auto hours = number(text.substr(11, 2));
  const auto minutes = number(text.substr(14, 2));
  if (!y || !month || !of_month || !hours || !minutes || *y < 1970 || *month < 1 || *month > 12 ||
      *of_month < 1 || *of_month > 31 || *hours > 23 || *minutes > 59) {
    return std::nullopt;
  }
  return (days_of(*y, *month, *of_month) * 24 + *hours) * 60 + *minutes;
}

Time mean(const std::vector<Time>& lengths) {
  Time sum = 0;
  for (const Time length : lengths) sum += length / lengths.size();
  return sum;
}

// A line's two values, as spreadsheets write them: with a comma, a semicolon or a tab between them,
// in quotes, with empty columns behind.
struct Row {
  explicit Row(std::string line) {
    std::erase(line, '"');
    constexpr std::string_view separators = ",; ";
    const std::size_t first = std::min(line.find_first_not_of(separators), line.size());
    const std::size_t end = std::min(line.find_first_of(separators, first), line.size());
    const std::size_t second = std::min(line.find_first_not_of(separators, end), line.size());
    began = line.substr(first, end - first);
    ended = line.substr(second, line.find_last_not_of(separators) + 1 - second);
  }
  std::string began;
  std::string ended;
};

// At least three incidents, in order and apart; at most 10,000. `configuration` says in which line.
Result<Breaking> incidents_of(std::string_view text, const std::string& file) {
  const auto wrong = [&](std::size_t line, const std::string& message) {
    return fail(Code::configuration, file + ":" + std::to_string(line) + ": expected " + message);
  };
  const Result<std::string> tidied = text::tidied(text);
  if (!tidied) return fail(Code::configuration, file + ": " + tidied.error().message);
  text = *tidied;
  Breaking breaking;
  breaking.up.shape = breaking.down.shape = Spread::Shape::incidents;
  std::optional<std::int64_t> last;
  std::size_t line_number = 0;
  while (!text.empty()) {
    ++line_number;
    const std::size_t end = std::min(text.find('\n'), text.size());
    const Row row{std::string(text.substr(0, end))};
    text.remove_prefix(std::min(end + 1, text.size()));
    const bool is_header = !last && row.began == "began" && row.ended == "ended";
    if (row.began.empty() || row.began.starts_with('#') || is_header) continue;
    const auto began = minutes_of(row.began);
    const auto ended = minutes_of(row.ended);
    if (!began || !ended) return wrong(line_number, "\"2025-01-14T02:10Z,2025-01-14T06:45Z\"");
    if (*ended <= *began || (last && *began <= *last)) {
      return wrong(line_number, "an incident that ends after it began, and begins after the last");
    }
    if (last) breaking.up.seen.push_back(static_cast<Time>(*began - *last) * minute);
    breaking.down.seen.push_back(static_cast<Time>(*ended - *began) * minute);
    if (breaking.down.seen.size() > 10'000) return wrong(line_number, "at most 10,000 incidents");
    last = ended;
  }
  if (breaking.down.seen.size() < 3) return wrong(line_number, "at least three incidents");
  breaking.up.mean = mean(breaking.up.seen);
  breaking.down.mean = mean(breaking.down.seen);
  return breaking;
}

Status read_host(Section& section, const Files& files, Node& node) {
  QUORATE_TRY(const std::optional<std::string> incidents, section.text_if_present("incidents"));
  if (incidents) {
    if (section.has("mtbf") || section.has("mttr")) {
      return section.expected("incidents", "either `incidents`, or `mtbf` and `mttr`");
    }
    if (!files) return section.expected("incidents", "no file: none can be read here");
    const Result<std::string> text = files(*incidents);
    if (!text) return section.expected("incidents", "a file to read; " + text.error().message);
    QUORATE_TRY(node.host, incidents_of(*text, *incidents));
  } else if (section.has("mtbf") || section.has("mttr") || section.has("up") ||
             section.has("down")) {
    QUORATE_TRY(node.host, breaking(section));
  }
  return Done{};
}

Status read_hsm(Section& section, Node& node) {
  if (!section.has("hsm_mtbf") && !section.has("hsm_mttr")) return Done{};
  Breaking hsm;
  QUORATE_TRY(hsm.up.mean, positive(section, "hsm_mtbf"));
  QUORATE_TRY(hsm.down.mean, positive(section, "hsm_mttr"));
  node.hsm = hsm;
  return Done{};
}

Status read_hsm_loss(Section& outer, Node& node) {
  if (!outer.has("hsm_loss")) return Done{};
  QUORATE_TRY(Section section, outer.section("hsm_loss"));
  Breaking loss;
  QUORATE_TRY(loss.up.mean, positive(section, "mtbf"));
  if (loss.up.mean < day) return section.expected("mtbf", "at least a day");
  QUORATE_TRY(loss.down.mean, positive(section, "mttr"));
  if (loss.down.mean > year) return section.expected("mttr", "at most a year");
  QUORATE_TRY(loss.down.shape, shape(section, "down"));
  node.hsm_loss = loss;
  return section.finish();
}

Status read_refresh_and_repair(Section& root, RefreshAndRepair& shares) {
  if (root.has("refresh_every")) {
    QUORATE_TRY(const Time every, duration(root, "refresh_every"));
    // Nodes take part in one refresh a day that no administrator signed.
    if (every < day || every > 10 * year)
      return root.expected("refresh_every", "a day to 10 years");
    shares.refresh_every = every;
  }
  QUORATE_CHECK(optional_duration(root, "repair_takes", shares.repair_takes));
  if (shares.repair_takes > year) return root.expected("repair_takes", "at most a year");
  return Done{};
}

// `node` is a default, or the one that this one is `like`.
Status read_node(Section& section, const Files& files, Node& node) {
  QUORATE_TRY(node.site, section.text_or("site", node.site));
  QUORATE_TRY(node.operator_name, section.text_or("operator", node.operator_name));
  QUORATE_CHECK(read_host(section, files, node));
  QUORATE_CHECK(read_hsm(section, node));
  QUORATE_CHECK(read_hsm_loss(section, node));
  if (section.has("maintenance")) {
    QUORATE_TRY(Section inner, section.section("maintenance"));
    QUORATE_TRY(node.maintenance, maintenance(std::move(inner)));
  }
  if (section.has("slow")) {
    QUORATE_TRY(Section inner, section.section("slow"));
    QUORATE_TRY(node.slow, slowness(std::move(inner)));
  }
  QUORATE_TRY(node.lies, section.truth_or("byzantine", node.lies));
  QUORATE_CHECK(optional_duration(section, "rtt", node.rtt));
  QUORATE_CHECK(optional_duration(section, "jitter", node.jitter));
  QUORATE_CHECK(optional_duration(section, "sign", node.sign));
  QUORATE_CHECK(optional_duration(section, "fsync", node.fsync));
  for (const std::string_view key : {"rtt", "jitter", "sign", "fsync"}) {
    if (section.has(key) && duration_of(section.text(key).value_or("0s")).value_or(0) > hour) {
      return section.expected(key, "at most an hour");
    }
  }
  return section.finish();
}

Status read_nodes(Section& file, const Files& files, Scenario& scenario) {
  QUORATE_TRY(std::vector<Section> sections, file.sections("node"));
  if (sections.empty()) return file.expected("node", "the nodes: [[node]], or node = [{ … }, …]");
  if (sections.size() > nodes_limit) {
    return file.expected("node", "at most " + std::to_string(nodes_limit) + " nodes");
  }
  for (Section& section : sections) {
    QUORATE_TRY(const std::string name, section.text("name"));
    const auto named = [&](const std::string& wanted) {
      return std::find_if(scenario.nodes.begin(), scenario.nodes.end(),
                          [&](const Node& node) { return node.name == wanted; });
    };
    if (name.empty() || name.size() > 32) return section.expected("name", "1 to 32 letters");
    if (named(name) != scenario.nodes.end()) {
      return section.expected("name", "a name that no other node has");
    }
    Node node;
    QUORATE_TRY(const std::optional<std::string> like, section.text_if_present("like"));
    if (like) {
      const auto model = named(*like);
      if (model == scenario.nodes.end()) {
        return section.expected("like", "the name of a node that stands above");
      }
      node = *model;
    }
    node.name = name;
    QUORATE_CHECK(read_node(section, files, node));
    scenario.nodes.push_back(std::move(node));
  }
  return Done{};
}

// Whom a shared cause takes down: `site`, `operator` or `nodes`; where none is given, the nodes
// whose site (or operator, by its kind) has its name.
Status find_nodes(Section& section, const Scenario& scenario, Shared& shared) {
  QUORATE_TRY(std::optional<std::string> site, section.text_if_present("site"));
  QUORATE_TRY(std::optional<std::string> operator_name, section.text_if_present("operator"));
  QUORATE_TRY(const std::vector<settings::Item> names, section.items("nodes"));
  if (!site && !operator_name && names.empty()) {
    (shared.kind == "operator" ? operator_name : site) = shared.name;
  }
  std::set<std::size_t> found;
  for (std::size_t i = 0; i < scenario.nodes.size(); ++i) {
    const Node& node = scenario.nodes[i];
    if ((site && node.site == *site) || (operator_name && node.operator_name == *operator_name)) {
      found.insert(i);
    }
  }
  for (const settings::Item& name : names) {
    const auto node = std::find_if(scenario.nodes.begin(), scenario.nodes.end(),
                                   [&](const Node& member) { return member.name == name.text; });
    if (node == scenario.nodes.end()) {
      return section.expected("nodes", name, "names of nodes; there is no " + name.text);
    }
    found.insert(static_cast<std::size_t>(node - scenario.nodes.begin()));
  }
  if (found.empty()) {
    return section.wrong(
        "no node has that site or operator: expected `site`, `operator` or `nodes` of nodes "
        "above");
  }
  shared.nodes.assign(found.begin(), found.end());
  return Done{};
}

Status read_shared(Section& file, Scenario& scenario) {
  QUORATE_TRY(std::vector<Section> sections, file.sections("shared"));
  if (sections.size() > shared_limit) {
    return file.expected("shared", "at most " + std::to_string(shared_limit) + " causes");
  }
  std::set<std::string> names;
  for (Section& section : sections) {
    Shared shared;
    QUORATE_TRY(shared.name, section.text("name"));
    if (!names.insert(shared.name).second) {
      return section.expected("name", "a name that no other shared cause has");
    }
    QUORATE_TRY(shared.kind, section.text_or("kind", "site"));
    QUORATE_CHECK(find_nodes(section, scenario, shared));
    QUORATE_TRY(shared.breaking, breaking(section));
    QUORATE_CHECK(section.finish());
    scenario.shared.push_back(std::move(shared));
  }
  return Done{};
}

Status read_upgrade(Section& file, Scenario& scenario) {
  if (!file.has("upgrade")) return Done{};
  QUORATE_TRY(Section section, file.section("upgrade"));
  Upgrade upgrade{};
  QUORATE_TRY(upgrade.every, positive(section, "every"));
  QUORATE_TRY(upgrade.step, duration(section, "step"));
  QUORATE_TRY(upgrade.lasts, positive(section, "lasts"));
  QUORATE_TRY(upgrade.noticed, positive(section, "noticed"));
  QUORATE_TRY(upgrade.botched_percent, section.integer<std::uint64_t>("botched_percent", 0, 100));
  const Time longest =
      upgrade.step * scenario.nodes.size() + std::max(upgrade.lasts, upgrade.noticed);
  if (upgrade.every < longest) {
    return section.expected("every", "longer than all nodes' steps together, and `noticed`");
  }
  QUORATE_CHECK(section.finish());
  scenario.upgrade = upgrade;
  return Done{};
}

// "5/s", "300/1h"
Status read_rate(Section& section, Load& load) {
  QUORATE_TRY(const std::string rate, section.text_or("rate", "1/s"));
  const std::size_t slash = rate.find('/');
  const std::string per = slash == std::string::npos ? "" : rate.substr(slash + 1);
  const auto count = duration_of(rate.substr(0, slash) + "ns");
  const bool has_number = !per.empty() && per[0] >= '0' && per[0] <= '9';
  const auto in = duration_of(has_number ? per : "1" + per);
  if (!count || rate.find_first_not_of("0123456789.") < slash || !in || *count == 0 ||
      *in / *count == 0 || *count > 100'000) {
    return section.expected("rate", "a rate like \"5/s\" or \"300/1h\"");
  }
  load.requests = *count;
  load.in = *in;
  return Done{};
}

Status read_load(Section& file, Load& load) {
  if (!file.has("load")) return Done{};
  QUORATE_TRY(Section section, file.section("load"));
  QUORATE_CHECK(read_rate(section, load));
  QUORATE_TRY(load.burst, section.integer_or("burst", 0, 1000, load.burst));
  QUORATE_CHECK(optional_duration(section, "deadline", load.deadline));
  if (load.deadline < 10 * millisecond || load.deadline > hour) {
    return section.expected("deadline", "10 ms to an hour");
  }
  QUORATE_TRY(const std::string client, section.text_or("client", "gateway"));
  if (client != "gateway" && client != "command") {
    return section.expected("client", "\"gateway\" or \"command\"");
  }
  load.client = client == "gateway" ? Client::gateway : Client::command;
  return section.finish();
}

Status read_run(Section& file, Scenario& scenario) {
  if (!file.has("run")) return Done{};
  QUORATE_TRY(Section section, file.section("run"));
  QUORATE_TRY(scenario.years, section.integer_or("years", 1, 500, scenario.years));
  QUORATE_TRY(scenario.seeds, section.integer_or("seeds", 1, 10'000, scenario.seeds));
  QUORATE_TRY(const std::vector<settings::Item> compare, section.items("compare"));
  for (const settings::Item& item : compare) {
    const std::optional<Threshold> choice = threshold_of(item.text);
    if (!choice) {
      return section.expected("compare", item, "choices like \"3of5\", of at most 16 nodes");
    }
    scenario.compare.push_back(*choice);
  }
  return section.finish();
}

std::optional<std::uint64_t> digits(std::string_view text) {
  constexpr std::size_t max_count = 9;
  if (text.empty() || text.size() > max_count) return std::nullopt;
  return whole_number(text);
}

// TOML takes JSON's strings.
std::string in_quotes(const std::string& text) { return nlohmann::json(text).dump(); }

}  // namespace

Result<Scenario> load(std::string_view text, const std::string& file_name, const Files& files) {
  QUORATE_TRY(Section file, Section::parse(text, file_name));
  Scenario scenario{};
  scenario.file = file_name;
  QUORATE_TRY(scenario.title, file.text_or("title", file_name));
  QUORATE_TRY(scenario.is_guessed, file.truth_or("guessed", false));
  QUORATE_TRY(Section root, file.section("root"));
  QUORATE_CHECK(read_nodes(file, files, scenario));
  const auto max_count = static_cast<std::int64_t>(scenario.nodes.size());
  if (max_count < 2) return file.expected("node", "at least two nodes");
  QUORATE_TRY(scenario.threshold, root.integer<std::uint16_t>("threshold", 2, max_count));
  QUORATE_TRY(const std::string algorithm, root.text_or("algorithm", "ed25519"));
  if (algorithm != "ed25519") {
    return root.expected("algorithm", "\"ed25519\", the only one there is");
  }
  QUORATE_CHECK(read_refresh_and_repair(root, scenario.shares));
  QUORATE_CHECK(root.finish());
  QUORATE_CHECK(read_shared(file, scenario));
  QUORATE_CHECK(read_upgrade(file, scenario));
  QUORATE_CHECK(read_load(file, scenario.load));
  QUORATE_CHECK(read_run(file, scenario));
  QUORATE_CHECK(file.finish());
  return scenario;
}

std::optional<Time> duration_of(std::string_view text) {
  const std::optional<ParsedDuration> parsed = parse_duration(text, year / second);
  if (!parsed || parsed->seconds > 500 * (year / second)) return std::nullopt;
  return parsed->seconds * second + parsed->nanoseconds;
}

std::vector<std::string> unrated_single_failures(const Scenario& scenario) {
  std::map<std::string, std::vector<std::size_t>> groups;
  for (std::size_t i = 0; i < scenario.nodes.size(); ++i) {
    const Node& node = scenario.nodes[i];
    if (!node.site.empty()) groups["site " + node.site].push_back(i);
    if (!node.operator_name.empty()) groups["operator " + node.operator_name].push_back(i);
  }
  std::vector<std::string> unrated;
  for (const auto& group : groups) {
    const std::vector<std::size_t>& nodes = group.second;
    const auto rates_it = [&](const Shared& cause) {
      return std::ranges::includes(cause.nodes, nodes);
    };
    if (nodes.size() > 1 && scenario.nodes.size() - nodes.size() < scenario.threshold &&
        std::ranges::none_of(scenario.shared, rates_it))
      unrated.push_back(group.first);
  }
  return unrated;
}

std::vector<std::string> warnings(const Scenario& scenario) {
  std::vector<std::string> out;
  for (const std::string& cause : unrated_single_failures(scenario)) {
    out.push_back("a failure of " + cause +
                  " would stop the quorum, but the figures leave it out: give it a rate in a "
                  "[[shared]] table");
  }
  const auto check = [&](const std::string& name, const std::optional<Breaking>& part) {
    if (!part || part->up.shape == Spread::Shape::incidents) return;
    const Time minutes = part->up.mean / minute;
    if (part->up.mean % minute != 0 || minutes > 120) return;
    out.push_back(name + " fails every " + std::to_string(minutes) +
                  " minutes: for months, write \"" + std::to_string(30 * minutes) + "d\"");
  };
  for (const Node& node : scenario.nodes) {
    check(node.name, node.host);
    check("the HSM of " + node.name, node.hsm);
  }
  for (const Shared& cause : scenario.shared) check(cause.name, cause.breaking);
  return out;
}

std::optional<Threshold> threshold_of(std::string_view text) {
  const std::size_t middle = text.find("of");
  if (middle == std::string_view::npos) return std::nullopt;
  const auto threshold = digits(text.substr(0, middle));
  const auto members = digits(text.substr(middle + 2));
  if (!threshold || !members || *threshold < 2 || *threshold > *members || *members > nodes_limit) {
    return std::nullopt;
  }
  return Threshold{static_cast<std::uint16_t>(*threshold), static_cast<std::uint16_t>(*members)};
}

std::string draft(const std::string& title, std::size_t threshold,
                  const std::vector<DraftMember>& members) {
  std::string toml = "title = " + in_quotes(title) + R"(
# The failure rates below are guesses. Put in your own, and then delete the next line.
guessed = true
root = { threshold = )" +
                     std::to_string(threshold) + R"( }
load = { rate = "1/s" }
)";
  bool is_first = true;
  for (const DraftMember& member : members) {
    const auto note = [&](const char* text) {
      return is_first ? std::string("  # ") + text + "\n" : "\n";
    };
    toml += "\n[[node]]\nname     = " + in_quotes(member.name) + "\n";
    if (!member.operator_name.empty())
      toml += "operator = " + in_quotes(member.operator_name) + "\n";
    toml += "site     = " + in_quotes("site-of-" + member.name) +
            note("give nodes in one place the same site, and rate it in [[shared]]") +
            "mtbf     = \"180d\"" + note("how long the machine stays up, on average") +
            "mttr     = \"4h\"" + note("how long it then stays down") + "hsm_mtbf = \"2y\"" +
            note("the same for its HSM") + "hsm_mttr = \"2d\"\njitter   = \"3ms\"\n" +
            "rtt      = \"20ms\"" + note("the round trip from your clients");
    is_first = false;
  }
  return toml + R"(
# A failure of all nodes that have this site or operator:
#
# [[shared]]
# name = )" +
         in_quotes("site-of-" + members.front().name) + R"(
# kind = "site"
# mtbf = "2y"
# mttr = "8h"
)";
}

}  // namespace quorate::sim::availability
