// quorate-sim hashes: whether builds, or commits, do the same.

#include <algorithm>
#include <charconv>
#include <iostream>
#include <sstream>
#include <vector>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "proto/encoding/labelled.h"
#include "sim/cli/commands.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

constexpr std::size_t largest_list = std::size_t{1} << 16;

struct Known {
  Seed seed;
  std::string hash;
};

// `SEED HASH` on each line; comments begin with #.
Result<std::vector<Known>> read_list(const std::string& file) {
  QUORATE_TRY(const std::string text, home::read_file(file, largest_list));
  std::vector<Known> all;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line.front() == '#') continue;
    Known known{0, {}};
    const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), known.seed);
    const auto digits = static_cast<std::size_t>(end - line.data());
    known.hash = line.substr(std::min(line.size(), digits + 1));
    if (error != std::errc{} || known.hash.size() != 64) {
      return fail(Code::configuration, file + ": not a seed and a hash: " + line);
    }
    all.push_back(known);
  }
  return all;
}

struct HashesCommand {
  Seed first = 1;
  std::uint64_t seeds = 64;
  bool without_marks = false;
  std::string golden;
  bool writes = false;

  int act() const {
    prepare_process();
    if (!golden.empty()) return writes ? write_golden() : compare_with_golden();
    Overrides overrides;
    if (without_marks) overrides.interior_chaos = false;
    bool is_well = true;
    Bytes hashes;
    for (Seed seed = first; seed < first + seeds; ++seed) {
      const RunResult result = simulate(draw_plan(seed, overrides), {});
      std::cout << seed << ' ' << to_hex(result.hash) << '\n';
      append(hashes, result.hash);
      is_well = is_well && result.violations.empty();
    }
    // One for all, to compare by eye.
    std::cout << "all " << to_hex(encoding::hash("traces", {hashes})) << '\n';
    return is_well ? 0 : 1;
  }

 private:
  // Short runs, the same in every build.
  static std::string short_run(Seed seed) {
    Overrides overrides;
    overrides.interior_chaos = false;
    overrides.requests = 10;
    overrides.length = 10 * minute;
    overrides.workloads.emplace();
    return to_hex(simulate(draw_plan(seed, overrides), {}).hash);
  }
  std::string how_to_write() const { return "quorate-sim hashes --golden " + golden + " --write"; }

  int compare_with_golden() const {
    const auto known = read_list(golden);
    if (!known) return complain(known.error());
    std::size_t others = 0;
    for (const Known& entry : *known) {
      if (short_run(entry.seed) == entry.hash) continue;
      std::cout << "seed " << entry.seed << " has another trace than in " << golden << '\n';
      ++others;
    }
    if (others == 0) {
      std::cout << known->size() << " traces are as they were\n";
      return 0;
    }
    std::cout << others << " of " << known->size()
              << " traces changed: nodes or clients do something else than before. If that was "
                 "meant:\n  "
              << how_to_write() << '\n';
    return 1;
  }

  int write_golden() const {
    std::string text =
        "# Traces of short runs. A change here is a change of what nodes or clients do. If it was "
        "meant:\n#   " +
        how_to_write() + "\n";
    for (Seed seed = first; seed < first + seeds; ++seed) {
      text += std::to_string(seed) + ' ' + short_run(seed) + '\n';
    }
    const Status written = home::write_file(golden, text, 0644, home::Existing::replace);
    return written ? 0 : complain(written.error());
  }
};

}  // namespace

void add_hashes(CLI::App& app, Action& action) {
  CLI::App* command = app.add_subcommand(
      "hashes", "Print the trace hashes of some seeds; every build must give the same");
  auto arguments = std::make_shared<HashesCommand>();
  command->add_option("--first", arguments->first, "the first seed")->capture_default_str();
  auto* seeds = command->add_option("--seeds", arguments->seeds, "how many; 20 of them for --write")
                    ->capture_default_str();
  command->add_flag("--without-marks", arguments->without_marks,
                    "without the random choices inside the cores, which a release build lacks");
  auto* golden = command->add_option("--golden", arguments->golden,
                                     "compare short runs with the list in this file");
  command->add_flag("--write", arguments->writes, "write that list anew")->needs(golden);
  command->footer("Example: quorate-sim hashes --golden tests/sim/regressions/traces --write");
  command->callback([&action, arguments, seeds] {
    if (arguments->writes && seeds->count() == 0) arguments->seeds = 20;
    action = [arguments] { return arguments->act(); };
  });
}

}  // namespace quorate::sim
