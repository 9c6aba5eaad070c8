#include "node/cli/change.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <thread>

#include "node/cli/node_process.h"
#include "node/policy/format.h"
#include "node/server/directory.h"
#include "platform/os/durable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/policy/sections.h"

namespace quorate::node {

namespace fs = std::filesystem;
using State = Reloaded::State;

namespace {

struct TriedChange {
  Plan plan;
  setup::Folder then;
  std::string screen;
};

std::optional<setup::ReloadReport> report_of(const fs::path& directory, const NodeProcess& node) {
  auto report = setup::read_reload_report(directory).value_or(std::nullopt);
  if (report && report->process.id != node.pid()) return std::nullopt;
  return report;
}

Result<TriedChange> try_change(const fs::path& directory, const Planner& planner) {
  QUORATE_TRY(const setup::Folder now, setup::load_folder(directory));
  QUORATE_TRY(Plan plan, planner(now));
  std::erase_if(plan.changes, [&](const auto& change) {
    const auto text = now.texts.find(change.first);
    return text != now.texts.end() && change.second == text->second;
  });
  Result<setup::Folder> then = setup::load_folder(directory, plan.changes);
  if (!then) {
    return fail(
        then.error().code,
        "nothing was changed, because the node could not load the result: " + then.error().message);
  }
  std::string screen = plan.describe_change(*then);
  const std::vector<std::string> known = all_warnings(now);
  for (const std::string& warning : all_warnings(*then)) {
    if (std::ranges::count(known, warning) == 0) screen += "warning: " + warning + "\n";
  }
  return TriedChange{std::move(plan), *std::move(then), std::move(screen)};
}

// A reload takes all files, so the operator should know if there is more in them.
void mention_other_edits(const fs::path& directory) {
  const auto report = setup::read_reload_report(directory).value_or(std::nullopt);
  if (!report || report->count == 0 || !setup::is_running(report->process)) return;
  const Result<setup::Folder> now = setup::load_folder(directory);
  if (now && now->digest != report->digest)
    std::cout
        << "note: the node's files have earlier changes, which come into force with this one\n";
}

// The first report after the signal, or that of a node which still waits to start. None: the node
// has ended, or says nothing.
Result<std::optional<setup::ReloadReport>> request_reload(const fs::path& directory,
                                                          const NodeProcess& node) {
  const std::optional<setup::ReloadReport> before = report_of(directory, node);
  QUORATE_CHECK(node.wake());
  const auto began = std::chrono::steady_clock::now();
  const auto has_waited = [&](int seconds) {
    return std::chrono::steady_clock::now() >= began + std::chrono::seconds(seconds);
  };
  // A smart card may keep a node busy for a minute. One without a report is not serving at all.
  while (!has_waited(before ? 90 : 30) && !node.has_ended()) {
    auto report = report_of(directory, node);
    // The signal also has it try its HSM again, which may be all that it needs.
    if (report && (report->count == 0 ? has_waited(3) : report != before)) return report;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return std::optional<setup::ReloadReport>();
}

Reloaded not_in_force(const fs::path& directory, const std::string& reason) {
  print_notice("the files are NOT in force: " + reason + ". Afterwards run `quorate-node reload " +
               directory.string() + "`");
  return {State::not_in_force};
}

Result<std::string> read_card_text(const std::string& file) {
  if (file == "-")
    return read_all(OpenFile(::dup(STDIN_FILENO)), "standard input", wire::card_file_limit);
  return read_text(file, Pipes::read, wire::card_file_limit);
}

}  // namespace

Result<OpenFile> lock_directory(const fs::path& directory) {
  OpenFile lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.number() < 0) return cannot("open", directory.string());
  if (!lock_file(lock, IfLocked::wait)) return cannot("lock", directory.string());
  return lock;
}

Result<Reloaded> reload_files(const fs::path& directory, const setup::Folder& wanted) {
  const std::string& name = wanted.config.name;
  std::string reason;
  // The first report may be of a reload that began before the files were written.
  for (int attempt = 0; attempt < 3; ++attempt) {
    const Result<std::optional<NodeProcess>> node = NodeProcess::find(directory);
    if (!node) return not_in_force(directory, node.error().message);
    if (!*node) {
      std::cout << name << " is stopped. It reads the files when it starts.\n";
      return Reloaded{State::stopped};
    }
    QUORATE_TRY(const auto report, request_reload(directory, **node));
    if (!report) {
      reason =
          "the node does not answer. Read its log: it may be of an older release, and need a "
          "restart";
      if ((*node)->has_ended()) continue;
      break;
    }
    const bool is_waiting = report->count == 0;
    if (report->error.empty() && report->digest == wanted.digest) {
      if (is_waiting) {
        std::cout << name << " serves nobody yet: it waits for " << what_start_needs(wanted)
                  << ", and its log says which. It reads the files when it starts.\n";
      } else {
        std::cout << "In force at " << name << ".\n";
      }
      if (!report->needs_restart.empty()) {
        std::cout << "Only a restart of the node applies these changes in node.toml: "
                  << utf8::printable(joined(report->needs_restart)) << ".\n";
      }
      return Reloaded{is_waiting ? State::stopped : State::in_force, report->needs_restart};
    }
    if (is_waiting) {
      reason = "the node is still starting, and has not looked at them. Read its log";
      continue;
    }
    reason = report->error.empty()
                 ? "somebody edited them meanwhile. Check their contents"
                 : "the node keeps the earlier ones, and says: " + utf8::printable(report->error);
  }
  return not_in_force(directory, reason);
}

Result<Reloaded> change_files(const Arguments& arguments, const Planner& planner) {
  const fs::path directory = arguments.directory;
  QUORATE_TRY(OpenFile lock, lock_directory(directory));
  QUORATE_TRY(TriedChange trial, try_change(directory, planner));
  std::cout << trial.screen;
  mention_other_edits(directory);
  std::cout << std::flush;
  if (arguments.is_dry_run) {
    std::cout << "This was a dry run: nothing was changed.\n";
    return Reloaded{State::not_tried};
  }
  if (!trial.plan.question.empty() && !trial.plan.changes.empty() && !arguments.is_answered) {
    lock.close_now();
    QUORATE_TRY(const bool agrees, is_confirmed(std::cout, trial.plan.question));
    if (!agrees) return Reloaded{State::not_tried};
    QUORATE_TRY(lock, lock_directory(directory));
    QUORATE_TRY(TriedChange again, try_change(directory, planner));
    if (again.plan.changes != trial.plan.changes ||
        again.plan.describe_change(again.then) != trial.plan.describe_change(trial.then)) {
      print_notice(
          "the node's files changed while you were reading, so nothing was written; run this "
          "again");
      return Reloaded{State::not_tried};
    }
    trial = std::move(again);
  }
  if (trial.plan.prepare) QUORATE_CHECK(trial.plan.prepare());
  if (!trial.plan.changes.empty()) QUORATE_CHECK(setup::write(directory, trial.plan.changes));
  for (const auto& [path, text] : trial.plan.changes)
    std::cout << (text ? "Wrote " : "Removed ") << (directory / path).string() << ".\n";
  QUORATE_TRY(const setup::Folder written, setup::load_folder(directory));
  if (written.config.database && !trial.plan.changes.empty()) {
    std::cout
        << "note: this changed one replica's files. If the node has others, do the same there: "
           "a replica refuses\nwhile its policy or its people are not those that were loaded "
           "last\n";
  }
  return reload_files(directory, written);
}

int exit_of(const Arguments& arguments, const Reloaded& reloaded) {
  return reloaded.is_settled() || arguments.is_dry_run ? 0 : exit_refused;
}

std::string what_start_needs(const setup::Folder& files) {
  return files.config.database ? "its database, its HSM or its clock" : "its HSM or its clock";
}

std::string policy_sections(const setup::Folder& files, std::string_view except_file) {
  std::string all;
  for (const auto& [path, text] : files.texts) {
    if (!path.starts_with("policy.") || !path.ends_with(".toml") || path == except_file) continue;
    const std::string plain = policy::with_line_feeds(text);
    for (const policy::SectionText& section : policy::split_sections(plain)) {
      if (!section.type.empty()) all.append(section.text).append("\n");
    }
  }
  return all;
}

std::vector<std::string> all_warnings(const setup::Folder& files) {
  std::vector<std::string> warnings = files.warnings;
  for (std::string& warning : policy::warnings(files.policy.policy))
    warnings.push_back(std::move(warning));
  for (std::string& warning :
       policy::erasure_warnings(files.policy.policy, files.config.keep_texts_s))
    warnings.push_back(std::move(warning));
  return warnings;
}

namespace fs = std::filesystem;

namespace {

bool can_run(const fs::path& program) {
  std::error_code ignored;
  return fs::is_regular_file(program, ignored) && ::access(program.c_str(), X_OK) == 0;
}

}  // namespace

Result<wire::PersonCard> read_person_card(const std::string& file,
                                          std::optional<policy::GatewayCard>* gateway) {
  QUORATE_TRY(const std::string text, read_card_text(file));
  if (gateway != nullptr && policy::is_gateway_card(text)) {
    Result<policy::GatewayCard> whole = policy::parse_gateway_card(text);
    if (!whole) return fail(Code::usage, utf8::printable(file) + ": " + whole.error().message);
    *gateway = *std::move(whole);
  }
  Result<wire::PersonCard> read = wire::parse_person_card(text);
  if (!read) return fail(Code::usage, utf8::printable(file) + ": " + read.error().message);
  return read;
}

Result<wire::NodeCard> read_node_card(const std::string& file) {
  QUORATE_TRY(const std::string text, read_card_text(file));
  const Result<wire::SignedNodeCard> read = wire::parse_node_card(text);
  if (!read) return fail(Code::usage, utf8::printable(file) + ": " + read.error().message);
  return read->card;
}

Result<std::string> find_program(const std::string& typed) {
  std::error_code ignored;
  if (typed.find('/') != std::string::npos)
    return fs::absolute(typed, ignored).lexically_normal().string();
  const char* const path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): one thread
  for (const std::string_view search_dir : split(path != nullptr ? path : "", ':')) {
    const fs::path program = fs::path(search_dir) / typed;
    if (program.is_absolute() && can_run(program)) return program.string();
  }
  return fail(Code::usage, "there is no program `" + utf8::printable(typed) +
                               "` in PATH; give its path, and pass each argument separately");
}

Status check_program(const fs::path& directory, const std::string& program) {
  if (program.find('/') == std::string::npos) {
    QUORATE_CHECK(find_program(program));
    return Done{};
  }
  if (can_run(directory / program)) return Done{};
  return fail(Code::configuration, "`on_waiting`: the node's user can't run " +
                                       utf8::printable((directory / program).string()) +
                                       "; is it there, and executable?");
}

Result<bool> is_confirmed(std::ostream& out, const std::string& action) {
  if (::isatty(STDIN_FILENO) != 1) {
    return fail(Code::usage,
                "there is no terminal to ask for confirmation; read what is above, then add --yes");
  }
  out << "Type yes to " << action << ": " << std::flush;
  if (read_line(std::cin, "the terminal", 1024).value_or(std::nullopt) == "yes") return true;
  print_notice("you did not type yes: nothing was signed or changed");
  return false;
}

void print_notice(const std::string& text) {
  std::cout << std::flush;
  std::cerr << "quorate-node: " << printable_lines(text) << "\n";
}

}  // namespace quorate::node
