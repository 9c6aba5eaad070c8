// What each operator runs to set up a quorum together, or to bring a new node to one.
// docs/protocol/changes.md has the steps. The home keeps how far they have come, so the same call
// goes on after any failure.

#pragma once

#include "client/operations/setup/machine.h"
#include "client/operations/setup/usual_roots.h"

namespace quorate::operations {

struct NewOperatorParams {
  std::string name;
  std::optional<Path> key;  // none: a new one in the home
  bool may_prompt_passphrase = false;
  bool is_confirmed = false;
  MachineParams machines;
};

struct NewQuorumParams : NewOperatorParams {
  std::string quorum;
  std::string domain;
  std::vector<std::string> hosts;          // as parse_host() reads them
  std::optional<std::uint16_t> threshold;  // none: a majority
  std::optional<Path> folder;              // for the public files; none: QUORUM-public
  // Shows the prompt, and returns the line that the operator types.
  std::function<CommandResult<std::string>(const std::string& prompt)> call;
};

struct NewQuorum {
  std::vector<std::string> operators;
  std::string fingerprint;
  std::string link;
  Path folder;
  std::string left_to_do;  // whole lines; empty if the timers run
};
CommandResult<NewQuorum> set_up_quorum(const ClientOptions& options, const Observer& observer,
                                       const NewQuorumParams& params);

struct NewNodeParams : NewOperatorParams {
  std::string host;
  std::string link;
};
// Writes the cards of node, operator and timer into the working directory, and waits until the
// other operators have admitted the last two. Returns what is left to do, in whole lines.
CommandResult<std::string> set_up_node(const ClientOptions& options, const Observer& observer,
                                       NewNodeParams params);

}  // namespace quorate::operations
