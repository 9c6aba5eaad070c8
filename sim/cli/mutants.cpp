// quorate-sim mutants: whether the simulator sees.

#include <algorithm>
#include <iomanip>
#include <iostream>

#include <nlohmann/json.hpp>

#include "sim/cli/commands.h"
#include "sim/cli/run/mutants.h"

namespace quorate::sim {
namespace {

struct MutantsCommand {
  MutantOptions options{.max_seeds = 2000, .jobs = 0, .without_kinds = {}, .watch = {}};
  Progress progress;
  std::vector<std::string> only;
  std::vector<std::string> without;
  bool json = false;

  int act() {
#if QUORATE_PLANT
    options.jobs = jobs_or_all(options.jobs);
    options.without_kinds = {without.begin(), without.end()};
    for (const std::string& kind : without) {
      const bool is_known =
          std::any_of(fault_kinds().begin(), fault_kinds().end(),
                      [&](const FaultKind& candidate) { return candidate.name == kind; });
      if (is_known) continue;
      std::cerr << "quorate-sim: there is no fault called " << kind << '\n';
      return 2;
    }
    std::set<plant::Bug> named;
    for (const std::string& name : only) {
      if (!plant_named(name)) return 2;
      named.insert(*plant::bug_named(name));
    }
    plant::plant(plant::Bug::none);
    std::vector<Mutant> which;
    for (const Mutant& mutant : mutants()) {
      if (only.empty() || named.contains(mutant.bug)) which.push_back(mutant);
    }
    options.watch = [&](const Mutant& mutant, const SwarmReport& interim) {
      progress.show(std::string(plant::name(mutant.bug)) + ": " + std::to_string(interim.seeds) +
                    " of " + std::to_string(options.max_seeds) + " seeds, not caught yet");
    };
    nlohmann::json rows = nlohmann::json::array();
    bool all_caught = true;
    if (!json) std::cout << "bug                          seeds  caught by  what was seen\n";
    try_mutants(which, options, [&](const MutantResult& result) {
      progress.clear();
      const std::string id(plant::name(result.mutant->bug));
      const bool is_elsewhere = !result.mutant->where.empty();
      if (!is_elsewhere && !result.caught_by) all_caught = false;
      if (json) {
        rows.push_back({{"bug", id},
                        {"seeds", result.seeds},
                        {"property", result.property},
                        {"caught", result.caught_by.has_value()},
                        {"elsewhere", result.mutant->where}});
        return;
      }
      std::cout << std::left << std::setw(29) << id << std::setw(7);
      if (is_elsewhere) {
        std::cout << "-" << std::setw(11) << "-"
                  << "not the swarm's: " << result.mutant->where;
      } else if (result.caught_by) {
        std::cout << result.seeds << std::setw(11) << result.property << result.what.substr(0, 90);
      } else {
        std::cout << result.seeds << std::setw(11) << "NOT CAUGHT";
      }
      std::cout << std::endl;
    });
    if (json) std::cout << rows.dump(2) << '\n';
    return all_caught ? 0 : 1;
#else
    std::cerr << "quorate-sim: this build holds no planted bugs; in a checkout, `script/build sim` "
                 "makes one that does\n";
    return 2;
#endif
  }
};

}  // namespace

void add_mutants(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand(
      "mutants", "Check that each planted bug is caught by the promise that it breaks");
  auto arguments = std::make_shared<MutantsCommand>();
  command->add_option("--seeds", arguments->options.max_seeds, "the most seeds to try for one bug")
      ->capture_default_str();
  command
      ->add_option("--jobs", arguments->options.jobs,
                   "how many processes; 0 means one for each processor")
      ->capture_default_str();
  command->add_option("--only", arguments->only, "these bugs")->delimiter(',');
  command
      ->add_option("--without", arguments->without,
                   "leave out these kinds of faults, to see which bugs only they catch")
      ->delimiter(',');
  arguments->progress.add_to(*command);
  command->add_flag("--json", arguments->json, "the table as JSON");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

}  // namespace quorate::sim
