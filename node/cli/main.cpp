// The command line of quorate-node, and the help texts of `run` and of the commands for a stopped
// node and for policies.

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <string>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "crypto/base/hash_table.h"
#include "crypto/base/plant.h"
#include "crypto/base/system_entropy.h"
#include "node/cli/commands.h"
#include "node/cli/init_command.h"
#include "node/cli/operator_options.h"
#include "node/cli/owner.h"
#include "node/custody/memory.h"
#include "node/server/run.h"
#include "platform/cli/command.h"
#include "platform/cli/parse.h"
#include "platform/text/strings.h"
#include "version.h"

namespace {

using quorate::Code;
using quorate::Error;
using quorate::node::as_owner;
using quorate::node::become_owner;
using quorate::node::Commands;
using quorate::node::exit_refused;
using quorate::node::InitArguments;
using quorate::node::RunOptions;

using quorate::cli::exit_internal;
using quorate::cli::exit_usage;

void complain(const std::string& message) { quorate::cli::complain("quorate-node", message); }

int report(const Error& error) {
  complain(error.message);
  if (error.code == Code::internal) return exit_internal;
  return error.code == Code::clock_behind ? exit_refused : exit_usage;
}

// Not in a release: there `run` knows no such option.
void add_plant([[maybe_unused]] CLI::App& run, [[maybe_unused]] RunOptions& options) {
#if QUORATE_PLANT
  run.add_option_function<std::string>(
      "--plant",
      [&options](const std::string& id) {
        const auto bug = quorate::plant::bug_named(id);
        if (!bug) throw CLI::ValidationError("--plant", "there is no planted bug " + id);
        options.planted = *bug;
      },
      "Run with this planted bug (docs/contributing/planted-bugs.md), on a loopback address only");
#endif
}

void add_run(CLI::App& app, RunOptions& options, bool& accept_clock) {
  CLI::App* run =
      app.add_subcommand("run", "Run the node in the foreground, logging to standard error");
  run->add_option("DIR", options.directory, "The node's directory")->required();
  run->add_flag("--accept-clock", accept_clock,
                "Trust the clock: start even though it is behind the last ledger record, and "
                "prune, erase and archive by it at once; for one start, never in a service file");
  run->add_option_function<std::string>(
         "--wait",
         [&options](const std::string& argument) {
           std::uint32_t seconds = 0;
           const char* const end = argument.data() + argument.size();
           const auto read = std::from_chars(argument.data(), end, seconds);
           if (argument == "forever") {
             options.wait.reset();
           } else if (read.ec == std::errc() && read.ptr == end) {
             options.wait = std::chrono::seconds(seconds);
           } else {
             throw CLI::ValidationError("--wait", "expected a number of seconds, or `forever`");
           }
         },
         "How long to wait for an address that is not up or a clock that is behind, or `forever` "
         "(default: 300)")
      ->type_name("SECONDS");
  run->add_option_function<std::string>(
      "--record",
      [&options](const std::string& file) {
        if (!options.record) options.record.emplace();
        options.record->file = file;
      },
      "Record the node's inputs in this new file, for `quorate-sim replay`; it will hold requests, "
      "ID tokens and people's names, but no keys or shares");
  run->add_option_function<std::uint64_t>(
         "--record-limit",
         [&options](const std::uint64_t mebibytes) {
           if (!options.record) options.record.emplace();
           options.record->limit_bytes = mebibytes << 20;
         },
         "The largest size of the recording, in MiB (default: 1024)")
      ->check(CLI::Range(1, 1 << 20));
  run->add_option_function<std::vector<std::uint64_t>>(
         "--rude",
         [&options](const std::vector<std::uint64_t>& values) {
           if (std::any_of(values.begin() + 1, values.end(),
                           [](auto value) { return value > 64; })) {
             throw CLI::ValidationError("--rude", "a quorum has at most 64 nodes");
           }
           options.rude = {values[0], static_cast<std::uint16_t>(values[1]),
                           static_cast<std::uint16_t>(values[2]),
                           static_cast<std::uint16_t>(values[3])};
         },
         "SEED SEAT NODES UNWELL: for tests, now and then answer late, refuse or go offline; on a "
         "loopback address only; see `quorate dev up --rude`")
      ->expected(4);
  add_plant(*run, options);
  run->add_flag("--small-segments", options.has_small_segments,
                "For tests: archive 16 records at a time; on a loopback address only")
      ->group("");
  run->footer(
      "SIGTERM stops the node cleanly. SIGHUP makes it reload its files and look for its HSM.\n"
      "Example:\n  quorate-node run /var/lib/quorate/alpha");
}

constexpr const char* of_stopped =
    "The directory of a stopped node, or of any replica of one on PostgreSQL";

CLI::App* add_group(CLI::App& app, const char* name, const char* help) {
  return app.add_subcommand(name, help)->require_subcommand(1);
}

void add_custody(CLI::App& app, Commands& all) {
  CLI::App* bench = all.add(add_group(app, "custody", "Measure the HSM of a stopped node"), "bench",
                            "Measure how fast the HSM is, to help you choose share_exposure",
                            of_stopped, as_owner<quorate::node::bench_custody>);
  all.add_json(bench);
  bench->footer(
      "Uses the HSM up to 200 times, for 5 seconds at most. Some devices record each use in an "
      "audit log.\n"
      "Example:\n  quorate-node custody bench /var/lib/quorate/alpha");
}

void add_ledger(CLI::App& app, Commands& all) {
  CLI::App* ledger =
      add_group(app, "ledger", "Verify a stopped node's ledger, or erase personal data from it");
  CLI::App* verify = all.add(ledger, "verify",
                             "Hash every record again, and compare with the last signed checkpoint",
                             of_stopped, as_owner<quorate::node::verify_ledger>);
  all.add_json(verify);
  verify->footer(
      "It reads the whole archive too. If the ledger was rewritten, this says what differs and "
      "exits with 1.\n"
      "Example:\n  quorate-node ledger verify /var/lib/quorate/alpha");
  CLI::App* erase = all.add(
      ledger, "erase", "Erase the names, ID tokens and reasons in old records; the records stay",
      of_stopped, as_owner<quorate::node::erase_ledger>);
  erase
      ->add_option("--before", all.arguments.before,
                   "Only in records older than this day: YYYY-MM-DD in UTC")
      ->required();
  all.add_json(erase);
  erase->footer(
      "The ledger still verifies. Requests that have not expired keep the data that they need.\n"
      "It erases in the archive too. If it fails halfway, remove the cause and run it again.\n"
      "Example:\n  quorate-node ledger erase /var/lib/quorate/alpha --before 2026-01-01");
}

void add_replicas(CLI::App* database, Commands& all) {
  CLI::App* move =
      all.add(database, "move", "Move a stopped node's data from node.db to PostgreSQL",
              "The directory of a stopped node", as_owner<quorate::node::move_database>);
  move->add_option("--to", all.arguments.url, "An empty database, as a URL without a password")
      ->type_name("URL")
      ->required();
  move->add_option("--password-file", all.arguments.password_file,
                   "The file with the password; the node will read it at each connection")
      ->type_name("FILE");
  move->add_option("--replica", all.arguments.replica,
                   "This folder's name among the node's replicas (default: the machine's name)")
      ->type_name("NAME");
  all.add_json(move);
  move->footer(
      "It copies and compares all tables, verifies the ledger in the copy, and writes the settings "
      "into\n"
      "node.toml. There is no way back: node.db is left without data, and no release runs on it.\n"
      "If it fails or is killed, run the same command again. It does not need the HSM.\n"
      "Example:\n  quorate-node database move /var/lib/quorate/alpha \\\n"
      "    --to 'postgresql://alpha@db.example/alpha?sslmode=verify-full' \\\n"
      "    --password-file /var/lib/quorate/alpha/database-password");
  const char* const of_any = "The directory of any of the node's replicas";
  CLI::App* status =
      all.add(database, "status", "Show where the node keeps its data, and its replicas", of_any,
              as_owner<quorate::node::show_database>);
  all.add_json(status);
  status->footer(
      "It asks the database, so no replica needs to run. Exits with 1 if none of them serves.\n"
      "Example:\n  quorate-node database status /var/lib/quorate/alpha");
  CLI::App* accept =
      all.add(database, "accept", "Remove a dead replica, so that the others stop waiting for it",
              of_any, as_owner<quorate::node::accept_loss_of_replica>);
  accept->add_option("NAME", all.arguments.replica, "The replica that is gone for good")
      ->required();
  accept->add_flag("--yes", all.arguments.is_answered, "Do not ask for confirmation");
  accept->footer(
      "After each start of the database's server, the node signs nothing until every replica has\n"
      "proved that no commit is missing. A dead replica may have been the only one to know of a "
      "lost\n"
      "commit: use this only if you know that the database has lost none.\n"
      "Example:\n  quorate-node database accept /var/lib/quorate/alpha host-b");
}

void add_database(CLI::App& app, Commands& all) {
  CLI::App* database =
      add_group(app, "database",
                "Move a node to PostgreSQL, manage its replicas, or go back to an older release");
  add_replicas(database, all);
  CLI::App* downgrade =
      all.add(database, "downgrade", "Write the database in the layout that older releases read",
              "The directory of a stopped node", as_owner<quorate::node::downgrade_database>);
  all.add_json(downgrade);
  downgrade->footer(
      "`run` migrates the database, and older releases refuse it from then on. This command is the "
      "only way back: never restore a copy of node.db.\n"
      "It needs the HSM. If it fails, nothing has changed. A node that has moved records to its "
      "archive can't go back, nor can one on PostgreSQL.\n"
      "Example:\n  quorate-node database downgrade /var/lib/quorate/alpha");
}

void add_trust(CLI::App& app, Commands& all) {
  CLI::App* bundle =
      add_group(app, "bundle", "Recover from a failed trust bundle, or choose the first one");
  CLI::App* free = all.add(
      bundle, "free", "Let the node sign a different bundle for a version that it already approved",
      of_stopped, as_owner<quorate::node::free_bundle>);
  free->add_option("VERSION", all.arguments.version, "The bundle's version")->required();
  free->footer(
      "A node signs only one bundle of each version, because two would stop every verifier. Use\n"
      "this when you know that the first bundle never got its signature. If two bundles of this\n"
      "version were published, the node forgets both and all later ones: then publish the right "
      "one.\n"
      "Example:\n  quorate-node bundle free /var/lib/quorate/alpha 4");
  CLI::App* trust =
      all.add(bundle, "trust", "Name the trust bundle that the node may accept as its first",
              of_stopped, as_owner<quorate::node::trust_bundle>);
  trust
      ->add_option("SHA256", all.arguments.sha256,
                   "The hash of the bundle's payload, in lower-case hex")
      ->required();
  trust->footer(
      "A node needs this if it holds no share of a bundle root: it can't verify a first bundle.\n"
      "Example:\n  quorate-node bundle trust /var/lib/quorate/alpha "
      "$(sha256sum <bundle.json | cut -c-64)");
}

void add_list(CLI::App& app, Commands& all) {
  CLI::App* group = add_group(app, "list", "Choose whose revocation lists the node enforces");
  const char* const root_help = "The name or the id of the root that signs the lists";
  CLI::App* trust = all.add(group, "trust", "Enforce the lists of a revocation root from now on",
                            of_stopped, quorate::node::trust_list);
  trust->add_option("KEYFILE", all.arguments.key, "The root's public key, as OpenSSH writes it")
      ->required();
  trust->footer(
      "A node needs this for a revocation root that it is not a member of, unless its trust "
      "bundle\n"
      "names that root or it received the root in a hand-over.\n"
      "Example:\n"
      "  quorate root show revocations --format ssh > revocations.pub\n"
      "  quorate-node list trust /var/lib/quorate/delta revocations.pub");
  CLI::App* forget =
      all.add(group, "forget", "Drop the lists of a revocation root, and never enforce them again",
              of_stopped, as_owner<quorate::node::forget_list>);
  forget->add_option("ROOT", all.arguments.root, root_help)->required();
  forget->footer(
      "The node signs again for everybody who is revoked only on that root's lists. You can't "
      "undo\n"
      "this. Use it when the root itself was misused, after you have revoked under another one.\n"
      "Example:\n"
      "  quorate-node list forget /var/lib/quorate/alpha revocations");
  CLI::App* free = all.add(group, "free", "Drop all of a root's lists but one of the newest",
                           of_stopped, as_owner<quorate::node::free_list>);
  free->add_option("ROOT", all.arguments.root, root_help)->required();
  free->footer(
      "The next list must have the entries of all lists that the node holds. If lists that were\n"
      "signed side by side do not fit into one, no list can be signed any more. Then run this on\n"
      "every node, and revoke again what the dropped lists had.\n"
      "Example:\n  quorate-node list free /var/lib/quorate/alpha revocations");
}

void add_policy(CLI::App& app, Commands& all) {
  const char* const source = "A node's directory, or a policy file";
  CLI::App* policy = add_group(app, "policy", "Review what a node signs, and for whom");
  CLI::App* check = all.add(policy, "check", "Check a policy for mistakes, and show what it allows",
                            source, quorate::node::check_policy);
  all.add_json(check);
  check->footer("Example:\n  quorate-node policy check /var/lib/quorate/alpha");
  CLI::App* explain =
      all.add(policy, "explain",
              "Show how a request would be decided and by which rule, without signing or recording",
              source, quorate::node::explain_policy);
  explain
      ->add_option("REQUEST", all.arguments.request,
                   "A request file, as `quorate … --save` writes it")
      ->required();
  explain->add_option("--at", all.arguments.at,
                      "Decide as if at this time: 2026-01-31T12:00:00Z, or seconds since 1970");
  all.add_json(explain);
  explain->footer(
      "Exits with 1 if the request would be refused or would have to wait for approvals.\n"
      "Example:\n  quorate-node policy explain /var/lib/quorate/alpha release.request");
  CLI::App* diff = all.add(policy, "diff", "Show how two policies differ in meaning", source,
                           quorate::node::diff_policies);
  diff->add_option("OTHER", all.arguments.other, "The directory or file to compare it with")
      ->required();
  all.add_json(diff);
  diff->footer(
      "Exits with 1 if they differ. It ignores comments, units and the order of sections.\n"
      "Example:\n  quorate-node policy diff /var/lib/quorate/alpha new-policy.toml");
}

void arrange_help(CLI::App& app) {
  const auto put = [&](const char* group, std::initializer_list<const char*> names) {
    for (const char* name : names) app.get_subcommand(name)->group(group);
  };
  put("Running the node", {"init", "run", "check", "reload", "move", "card"});
  put("People and policy",
      {"follow", "operator", "admit", "dismiss", "people", "allow-login", "notify", "policy"});
  put("Roots", {"accept", "reject", "replace-root"});
  put("Stored data", {"export", "ledger", "database"});
  quorate::cli::set_group(app, quorate::cli::rarely_needed,
                          {"bundle", "list", "custody", "--rude", "--record", "--record-limit"});
  app.footer(
      "Each command takes the node's directory first.\n"
      "Example:\n  quorate-node check /var/lib/quorate/alpha\n\n"
      "Exit codes:\n"
      "  0   the whole job was done\n"
      "  1   something is refused, does not verify, or is not in force\n"
      "  2   a mistake in the command line or a file, or a file that can't be read or written\n"
      "  70  an internal error");
}

// For two everyday mistakes, of which the parser knows too little.
quorate::cli::EarlyExit with_advice(const CLI::App& app, const std::filesystem::path& directory,
                                    quorate::cli::EarlyExit ended) {
  if (const auto left = app.remaining(); !left.empty() && left.front() == "status") {
    ended.next =
        "`quorate-node check DIR` checks this node, and `quorate status` shows the whole quorum";
  }
  using std::filesystem::file_type;
  std::error_code unseen;
  const file_type type = std::filesystem::status(directory, unseen).type();
  const bool lacks_argument = ended.mistake.ends_with(" is required") && ended.mistake[0] != '-';
  if (lacks_argument && !directory.empty() && directory.extension() != ".toml" &&
      (type == file_type::regular || type == file_type::not_found)) {
    ended.mistake = "DIR is missing: the node's directory comes first, and '" +
                    quorate::printable_lines(directory.string()) + "' is not a directory";
  }
  return ended;
}

// A command with --json prints its errors as JSON too.
int report_failure(const CLI::App& app, const Error& error, bool as_json) {
  const bool is_ledger = app.got_subcommand("ledger") || app.got_subcommand("database");
  const bool is_rewritten = is_ledger && error.code == Code::ledger_rewritten;
  if (as_json && !app.got_subcommand("custody")) {
    const nlohmann::json failure{{"result", is_rewritten ? "rewritten" : "failed"},
                                 {"code", name(error.code)},
                                 {"reason", error.message}};
    quorate::node::print_json_line(failure);
  } else {
    complain(error.message);
  }
  return is_rewritten ? exit_refused : exit_usage;
}

int run_command_line(int argc, char** argv) {
  CLI::App app(
      "A node of Quorate. It holds one share of each root, protected by its own HSM, and signs "
      "what its own policy allows.",
      "quorate-node");
  app.set_version_flag("--version", std::string(quorate::version_and_commit()));
  app.require_subcommand(1);
  InitArguments init;
  RunOptions run;
  bool accept_clock = false;
  add_init(app, init);
  add_run(app, run, accept_clock);
  Commands all;
  add_operator_commands(app, all);
  add_custody(app, all);
  add_ledger(app, all);
  add_database(app, all);
  add_trust(app, all);
  add_list(app, all);
  add_policy(app, all);
  arrange_help(app);
  if (const auto ended = quorate::cli::parse(app, argc, argv))
    return quorate::cli::print_mistake(app.get_name(),
                                       with_advice(app, all.arguments.directory, *ended));
  if (app.got_subcommand("notify")) {
    // As they were typed: CLI11 takes a word like "[quorate]" for a list, and drops its brackets.
    char** const end = argv + argc;
    char** const directory = std::find(argv + 2, end, all.arguments.directory);
    if (directory != end) all.arguments.operands.assign(directory + 1, end);
  }
  const auto printed = [&](int exit) {
    return quorate::cli::exit_after_output(app.get_name(), exit);
  };
  if (app.got_subcommand("init")) {
    const quorate::Result<int> exit = run_init(init);
    return printed(exit ? *exit : report(exit.error()));
  }
  for (const auto& [command, run_command] : all.runs) {
    if (!command->parsed()) continue;
    const quorate::Result<int> exit = run_command(all.arguments);
    return printed(exit ? *exit : report_failure(app, exit.error(), all.arguments.as_json));
  }
  if (accept_clock) run.accept_clock = quorate::node::AcceptClock::yes;
  if (const auto became = become_owner(run.directory); !became) return report(became.error());
  const auto done = quorate::node::run(run);
  return done ? 0 : report(done.error());
}

int quorate_node(int argc, char** argv) {
  quorate::SystemEntropy entropy;
  quorate::draw_key_of_hash_tables(entropy);
  // Before anything secret is read, and whatever the command is.
  if (const auto locked = quorate::custody::lock_down_process(); !locked) {
    complain(locked.error().message);
    return exit_internal;
  }
  return run_command_line(argc, argv);
}

}  // namespace

int main(int argc, char** argv) {
  return quorate::cli::run_program("quorate-node", quorate_node, argc, argv);
}
