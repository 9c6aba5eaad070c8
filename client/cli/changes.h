// The flags and the output that all commands share which propose a change.

#pragma once

#include "client/cli/arguments.h"
#include "client/operations/changes/change_session.h"

namespace quorate::cli {

// --key and --yes.
void add_proposal_options(CLI::App& command, ProposalParams& params);
inline constexpr const char* proposal_notes =
    "Your proposal is also your approval. The exit code is 1 while it waits for other operators, "
    "and 0 once it is in force.";

CommandResult<Exit> with_session(const Common& common, const Console& console,
                                 const std::function<CommandResult<Exit>(ChangeSession&)>& run);
Exit print_changes(const Console& console, const ChangeResults& results);

// A whole command, for bind_command().
template <typename Params, CommandResult<ChangeResults> (*propose)(ChangeSession&, const Params&)>
CommandResult<Exit> run_proposal(const Params& params, const Common& common,
                                 const Console& console) {
  return with_session(common, console, [&](ChangeSession& session) -> CommandResult<Exit> {
    QUORATE_TRY(const ChangeResults results, propose(session, params));
    return print_changes(console, results);
  });
}

}  // namespace quorate::cli
