// quorate-sim describe, availability and scenario: the operator's questions.

#include <algorithm>
#include <filesystem>
#include <iostream>

#include <CLI/CLI.hpp>

#include "client/home/files.h"
#include "client/home/known_roots.h"
#include "client/home/roster_updates.h"
#include "platform/text/utf8.h"
#include "sim/availability/availability.h"
#include "sim/availability/report.h"
#include "sim/availability/scenario.h"
#include "sim/cli/commands.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

constexpr std::size_t file_limit = std::size_t{1} << 20;

// What a scenario names stands beside it.
Result<availability::Scenario> read_scenario(const std::string& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, file_limit));
  const std::filesystem::path folder = std::filesystem::path(file).parent_path();
  auto scenario =
      availability::load(text, file, [folder](const std::string& name) -> Result<std::string> {
        return home::read_file((folder / name).string(), file_limit);
      });
  if (!scenario) return scenario;
  for (const std::string& warning : availability::warnings(*scenario))
    std::cerr << "quorate-sim: warning: " << utf8::printable(warning) << '\n';
  return scenario;
}

struct DescribeCommand {
  std::optional<std::string> folder;
  std::string root;
  std::string file;

  // Without a name, one that survives the fewest failures of nodes.
  Result<ceremony::EpochRecord> choose_root(const home::Home& home) const {
    const home::KnownRoots known(home);
    if (!root.empty()) return known.find(root);
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> all, known.list());
    if (all.empty()) {
      return fail(Code::unknown_root, "the home " + home.folder().string() +
                                          " has no root yet; `quorate root show NAME` fetches one");
    }
    return std::ranges::min(all, {}, [](const ceremony::EpochRecord& record) {
      return record.members.members.size() - record.members.threshold;
    });
  }

  Status describe() const {
    QUORATE_TRY(const home::Home home, home::Home::locate(folder, home::Environment::of_process()));
    QUORATE_TRY(const home::Roster roster, home::load_roster(home));
    QUORATE_TRY(const ceremony::EpochRecord record, choose_root(home));
    std::vector<availability::DraftMember> members;
    for (const ceremony::Member& member : record.members.members) {
      const home::RosterNode* const listed = roster.find(member.identity);
      members.push_back(
          {listed != nullptr ? listed->name : "member-" + std::to_string(member.index.number()),
           listed != nullptr ? listed->operator_name : ""});
    }
    std::ranges::sort(members, {}, &availability::DraftMember::name);
    const std::string text = availability::draft("Root " + record.root + " of " + roster.quorum,
                                                 record.members.threshold, members);
    QUORATE_CHECK(
        availability::load(text, file));  // it may have more members than can be simulated
    QUORATE_CHECK(home::write_file(file, text, 0644, home::Existing::refuse));
    std::cout << file << ": root " << record.root << ", " << record.members.threshold << " of "
              << members.size()
              << ", with guessed failure rates. Put in your own rates and places, then run:\n"
              << "  quorate-sim availability " << file << " --report report.html\n";
    return Done{};
  }

  int act() const {
    // The keys in a home are real, so the transparent group can't read them.
    if (is_group_transparent()) {
      std::vector<std::string> args{"describe", "--root", root};
      if (folder) args.insert(args.end(), {"--home", *folder});
      args.insert(args.end(), {"--", file});
      return run_real(args);
    }
    const Status described = describe();
    return described ? 0 : complain(described.error());
  }
};

struct AvailabilityCommand {
  std::string file;
  std::string report_file;
  std::vector<std::string> compare;
  availability::AvailabilityOptions options;
  Progress progress;
  bool json = false;

  int act() {
    const Result<availability::Scenario> scenario = read_scenario(file);
    if (!scenario) return complain(scenario.error());
    if (!compare.empty()) {
      options.compare.emplace();
      for (const std::string& choice : compare) {
        const auto threshold = availability::threshold_of(choice);
        if (!threshold) {
          return complain({Code::usage, "--compare: '" + choice +
                                            "' is not a choice; write it like 3of5, and several "
                                            "like 2of3,3of5"});
        }
        options.compare->push_back(*threshold);
      }
    }
    options.progress = [this](const std::string& doing) { progress.show(doing); };
    const auto report = availability::availability(*scenario, options);
    progress.clear();
    if (!report) return complain(report.error());
    std::cout << (json ? availability::report::json(*report) + "\n"
                       : availability::report::text(*report));
    if (!report_file.empty()) {
      const Status written = home::write_file(report_file, availability::report::html(*report),
                                              0644, home::Existing::replace);
      if (!written) return complain(written.error());
      std::cerr << "the page is " << report_file << '\n';
    }
    return report->holds() ? 0 : 1;
  }
};

struct ScenarioCommand {
  std::string file;
  availability::StoryOptions options;
  std::uint64_t days = 365;

  int act() {
    const Result<availability::Scenario> scenario = read_scenario(file);
    if (!scenario) return complain(scenario.error());
    options.length = static_cast<Time>(days) * day;
    const Result<std::string> text = availability::story(*scenario, options);
    if (!text) return complain(text.error());
    std::cout << *text;
    return 0;
  }
};

}  // namespace

void add_describe(CLI::App& app, Action& action) {
  CLI::App* command =
      app.add_subcommand("describe", "Write a scenario file for a root of your quorum");
  auto arguments = std::make_shared<DescribeCommand>();
  command->add_option("FILE", arguments->file, "the file to write; it must not exist")->required();
  command->add_option("--root", arguments->root,
                      "which root (default: one that has the fewest spare nodes)");
  command->add_option(
      "--home", arguments->folder,
      "the home of `quorate`, whose roster and roots it reads (default: $QUORATE_HOME)");
  command->footer(
      "It asks no node, so run `quorate status` first if the root may have changed.\nExample: "
      "quorate-sim describe quorum.toml");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

void add_availability(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand(
      "availability", "Show what a quorum survives, how fast it is, and which failures stop it");
  auto arguments = std::make_shared<AvailabilityCommand>();
  command
      ->add_option("FILE", arguments->file,
                   "the scenario file: write one with `describe`, or copy an example")
      ->required();
  command
      ->add_option("--years", arguments->options.years,
                   "the length of each run (default: from the file)")
      ->check(CLI::Range(1, 10'000));
  command->add_option("--seeds", arguments->options.seeds, "how many runs (default: from the file)")
      ->check(CLI::Range(1, 10'000));
  command->add_option("--seed", arguments->options.first_seed, "the first one")
      ->capture_default_str();
  command->add_option("--compare", arguments->compare, "with other choices: 2of3,3of5")
      ->delimiter(',');
  command->add_option("--report", arguments->report_file, "write an HTML page with plots");
  arguments->progress.add_to(*command);
  command->add_flag("--json", arguments->json, "the figures as JSON");
  command->add_flag("--every-request", arguments->options.every_request,
                    "simulate every request for a month, to confirm the sampled figures");
  command->footer(
      "Exits with 1 if the simulation contradicts a formula that should hold.\nExample: "
      "quorate-sim availability quorum.toml --compare 2of3,3of5 --report report.html");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

void add_scenario(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand("scenario", "Run a scenario once, and print what happens");
  auto arguments = std::make_shared<ScenarioCommand>();
  command
      ->add_option("FILE", arguments->file,
                   "the scenario file: write one with `describe`, or copy an example")
      ->required();
  command->add_option("--seed", arguments->options.seed, "another run")->capture_default_str();
  command->add_option("--days", arguments->days, "how long it lasts")
      ->check(CLI::Range(1, 36'500))
      ->capture_default_str();
  command->add_option("--lines", arguments->options.lines, "print at most this many lines")
      ->capture_default_str();
  command->footer("Example: quorate-sim scenario quorum.toml --days 90");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

}  // namespace quorate::sim
