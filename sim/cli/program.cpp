#include "sim/cli/program.h"

#include <cstring>
#include <filesystem>
#include <iostream>
#include <optional>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include <unistd.h>

#include "crypto/base/plant.h"
#include "platform/cli/parse.h"
#include "platform/os/this_process.h"
#include "sim/cli/commands.h"
#include "version.h"

namespace quorate::sim {
namespace {

constexpr const char* about =
    R"(Shows what a quorum survives, by running the code of its nodes and clients in a simulated world.

  quorate-sim describe quorum.toml              write your quorum down, with guessed failure rates
  quorate-sim availability quorum.toml          what it survives, and how fast it is
  quorate-sim swarm --minutes 5                 search for an order of faults that breaks a promise)";

// The other program, in this process. It lies beside this one, or where it is installed.
int run_sibling(const char* name, char** argv) {
  std::error_code error;
  const auto self = os::own_program();
  std::string other = (self.parent_path() / name).string();
  if (!std::filesystem::exists(other, error))
    other = self.parent_path() / "../libexec/quorate" / name;
  ::execv(other.c_str(), argv);
  std::cerr << "quorate-sim: can't run " << other << ": " << std::generic_category().message(errno)
            << '\n';
  return 2;
}

// --mode real runs the program that is linked with the real group; and the other way. Nothing: this
// is the right one; otherwise the exit code of one that can't be run.
std::optional<int> change_program(int argc, char** argv, Mode mode) {
  bool wants_real = mode == Mode::real;
  for (int i = 1; i < argc; ++i) {
    if (std::strcmp(argv[i], "--mode") == 0 && i + 1 < argc) {
      wants_real = std::strcmp(argv[i + 1], "real") == 0;
      if (!wants_real && std::strcmp(argv[i + 1], "fast") != 0)
        return std::nullopt;  // CLI11 complains
    } else if (std::strcmp(argv[i], "--mode=real") == 0) {
      wants_real = true;
    } else if (std::strcmp(argv[i], "--mode=fast") == 0) {
      wants_real = false;
    }
  }
  if (wants_real == (mode == Mode::real)) return std::nullopt;
  return run_sibling(wants_real ? "quorate-sim-real" : "quorate-sim", argv);
}

}  // namespace

int run_real(const std::vector<std::string>& args) {
  std::vector<std::string> all = {"quorate-sim", "--mode", "real"};
  all.insert(all.end(), args.begin(), args.end());
  std::vector<char*> arguments;
  arguments.reserve(all.size() + 1);
  for (std::string& arg : all) arguments.push_back(arg.data());
  arguments.push_back(nullptr);
  return run_sibling("quorate-sim-real", arguments.data());
}

bool plant_named(const std::string& id) {
  if (id.empty()) return true;
#if QUORATE_PLANT
  if (const auto bug = plant::bug_named(id)) {
    plant::plant(*bug);
    return true;
  }
  std::cerr << "quorate-sim: there is no planted bug '" << id << "'; see quorate-sim list bugs\n";
#else
  std::cerr << "quorate-sim: this build holds no planted bugs; in a checkout, `script/build sim` "
               "makes one that does\n";
#endif
  return false;
}

int complain(const Error& error) {
  std::cerr << "quorate-sim: " << error.message << '\n';
  return 2;
}

unsigned jobs_or_all(unsigned jobs) {
  return jobs != 0 ? jobs : std::max(1U, std::thread::hardware_concurrency());
}

int run_program(int argc, char** argv, Mode mode) {
  if (const auto failed = change_program(argc, argv, mode)) return *failed;
  CLI::App app(about, "quorate-sim");
  app.set_version_flag("--version", std::string(version_and_commit()));
  app.require_subcommand(1);
  app.fallthrough();
  std::string ignored = mode == Mode::fast ? "fast" : "real";
  app.add_option("--mode", ignored,
                 "the group to compute in: fast (transparent) or real (Ed25519, much slower)")
      ->check(CLI::IsMember({"fast", "real"}))
      ->capture_default_str();
  Action action;
  add_describe(app, action);
  add_availability(app, action);
  add_scenario(app, action);
  add_run(app, action);
  add_swarm(app, action);
  add_sweep(app, action);
  add_mutants(app, action);
  add_shrink(app, action);
  add_replay(app, action);
  add_hashes(app, action);
  add_list(app, action);
  if (const auto exit = cli::parse_or_explain(app, argc, argv)) return *exit;
  return cli::exit_after_output("quorate-sim", action());
}

}  // namespace quorate::sim
