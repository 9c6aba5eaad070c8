// How every command changes the files of a node: it tries the change in memory, shows it, asks,
// writes, has the running node reload, and waits until that says that the new files are in force.

#pragma once

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "node/cli/commands.h"
#include "node/setup/folder.h"
#include "platform/os/open_file.h"
#include "proto/policy/gateway_policy.h"
#include "proto/wire/cards.h"

namespace quorate::node {

struct Plan {
  setup::Changes changes;
  // What the change means, by the files as they will be: whole lines.
  std::function<std::string(const setup::Folder& then)> describe_change;
  std::string question{};  // "admit bob at alpha"; empty: the command does not ask
  // Runs under the lock, just before the files are written.
  std::function<Status()> prepare{};
};
using Planner = std::function<Result<Plan>(const setup::Folder& now)>;

struct Reloaded {
  enum class State { in_force, stopped, not_in_force, not_tried };
  State state;
  std::vector<std::string> needs_restart{};  // keys of node.toml

  // Whether the node obeys the files, or will when it starts.
  bool is_settled() const { return state == State::in_force || state == State::stopped; }
};

// Prints all of it, also why it is not in force. `not_tried`: a dry run, or the operator said no.
// Nobody waits for somebody else's answer to a question: the lock is taken after it, and the
// planner is then called again. If what was shown no longer holds, nothing is written.
// A change that changes nothing still reloads, which completes a command that was interrupted.
Result<Reloaded> change_files(const Arguments& arguments, const Planner& planner);
// 0 if it is settled or was a dry run; else exit_refused.
int exit_of(const Arguments& arguments, const Reloaded& reloaded);

// Keeps other commands from changing the files for as long as it is open. Waits for them.
Result<OpenFile> lock_directory(const std::filesystem::path& directory);
// Under that lock: signals the node, waits for its report, and prints the outcome.
Result<Reloaded> reload_files(const std::filesystem::path& directory, const setup::Folder& wanted);

// `its HSM or its clock`
std::string what_start_needs(const setup::Folder& files);

// The sections of policy.toml and policy.d, as one text.
std::string policy_sections(const setup::Folder& files, std::string_view except_file = {});
// Those of the folder and of its policy.
std::vector<std::string> all_warnings(const setup::Folder& files);

// What several commands take from the operator: cards, programs and a yes.

// `-` is standard input. Errors name the file.
// Of a gateway's card it also fills `gateway`, if that is given.
Result<wire::PersonCard> read_person_card(const std::string& file,
                                          std::optional<policy::GatewayCard>* gateway = nullptr);
Result<wire::NodeCard> read_node_card(const std::string& file);

// The absolute path of a program that was typed as in a shell. Fails with `usage`.
Result<std::string> find_program(const std::string& typed);
// Whether this user can run the program of `on_waiting`, which may be relative to `directory`.
Status check_program(const std::filesystem::path& directory, const std::string& program);

// Asks "Type yes to WHAT", and says so on standard error if the answer is another. Fails with
// `usage` where there is no terminal.
Result<bool> is_confirmed(std::ostream& out, const std::string& action);

// "quorate-node: TEXT" on standard error, after all that was printed before.
void print_notice(const std::string& text);

}  // namespace quorate::node
