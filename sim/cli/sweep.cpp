// quorate-sim sweep.

#include <chrono>
#include <iomanip>
#include <iostream>

#include <nlohmann/json.hpp>

#include "sim/cli/commands.h"
#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"

namespace quorate::sim {
namespace {

std::vector<std::string> usual_cuts() { return {"drop", "keep", "subset", "torn"}; }

class SweepCommand {
 public:
  std::string name;
  std::vector<std::string> cuts;
  std::uint64_t most = 0;
  Seed seed = 1;
  std::string bug;
  Progress progress;
  bool json = false;

  int act() {
    prepare_process();
    if (!plant_named(bug)) return 2;
    if (!json)
      std::cout << "run               power cut    points   tried    lost  corrupt  points/s\n";
    for (const std::string& run : name.empty() ? sweep_names() : std::vector{name}) {
      for (const std::string& cut : cuts.empty() ? usual_cuts() : cuts) {
        if (!one(run, cut)) return 2;
      }
    }
    if (json) {
      std::cout << rows_.dump(2) << '\n';
    } else {
      for (const std::string& failure : failures_) std::cout << failure << '\n';
      std::cout << (failures_.empty() ? "nothing is lost\n" : "");
    }
    return failures_.empty() ? 0 : 1;
  }

 private:
  bool one(const std::string& run, const std::string& cut) {
    const auto start_time = std::chrono::steady_clock::now();
    const Result<SweepReport> report = sweep(
        run, *cut_named(cut), seed, most, [&](const SweepReport& interim, std::uint64_t runs) {
          progress.show(run + ", " + cut + ": " + std::to_string(interim.runs - 1) + " of " +
                        std::to_string(runs) + " crash points" +
                        (interim.is_clean() ? "" : ", SOMETHING IS LOST"));
        });
    const double took =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - start_time).count();
    progress.clear();
    if (!report) {
      std::cerr << "quorate-sim: " << report.error().message << '\n';
      return false;
    }
    const std::string where = run + ", " + cut + ": ";
    for (const std::string& failure : report->failures) failures_.push_back(where + failure);
    const std::uint64_t tried = report->runs - 1;  // the first is without a cut
    const double speed = took > 0 ? static_cast<double>(tried) / took : 0;
    if (json) {
      rows_.push_back({{"run", run},
                       {"cut", cut},
                       {"points", report->points},
                       {"tried", tried},
                       {"lost", report->lost},
                       {"corrupt", report->corrupt},
                       {"points_per_second", speed},
                       {"failures", report->failures}});
    } else {
      std::cout << std::left << std::setw(18) << run << std::setw(10) << cut << std::right
                << std::setw(9) << report->points << std::setw(8) << tried << std::setw(8)
                << report->lost << std::setw(9) << report->corrupt << std::setw(10) << std::fixed
                << std::setprecision(0) << speed << std::endl;
    }
    return true;
  }

  nlohmann::json rows_ = nlohmann::json::array();
  std::vector<std::string> failures_;
};

}  // namespace

void add_sweep(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand(
      "sweep",
      "Cut the power at every disk operation of a short run, and check that nothing is lost");
  auto arguments = std::make_shared<SweepCommand>();
  command->add_option("NAME", arguments->name, "which run (default: all)")
      ->check(CLI::IsMember(sweep_names()));
  command
      ->add_option("--cut", arguments->cuts,
                   "what becomes of unsynced bytes: drop, keep, subset, torn, sector (whole "
                   "sectors) (default: the first four)")
      ->delimiter(',')
      ->check(CLI::IsMember({"drop", "keep", "subset", "torn", "sector"}));
  command->add_option("--most", arguments->most,
                      "try at most this many evenly spread crash points in each run, fewer in long "
                      "runs; 0 means all");
  command->add_option("--seed", arguments->seed, "which run of that name")->capture_default_str();
  command->add_option("--plant", arguments->bug, "with this planted bug");
  arguments->progress.add_to(*command);
  command->add_flag("--json", arguments->json, "the table as JSON");
  command->footer("Example: quorate-sim sweep signing --cut torn");
  command->callback([&action, arguments] { action = [arguments] { return arguments->act(); }; });
}

}  // namespace quorate::sim
