// A node's operator accepts or rejects what administrators have proposed.

#pragma once

#include "client/operations/roots/quorum_snapshot.h"
#include "proto/ceremony/waiting_file.h"

namespace quorate::operations {

struct AcceptParams {
  std::string ceremony;     // its id, or the beginning of it; may be empty if `file` is given
  std::optional<Path> key;  // the default is the home's administrator key
  std::optional<ceremony::WaitingFile> file{};  // the proposal, if it was saved earlier
  bool sends_nothing = false;                   // return it as a file instead
  bool is_confirmed = false;                    // these two are as in Question
  bool is_input_read = false;
  bool is_without_handover = false;  // agrees to a reshare that could have one, and has none
  // For accept_all_ceremonies() at a node where any operator can leave a proposal: it then asks
  // about each proposer's change of members by itself.
  std::optional<EpochRecord> followed_root{};
  std::function<void(const CommandError&)> on_failure{};  // if set, it goes on with the others
};

// Exactly one of the last three is filled.
struct OperatorResult {
  ceremony::Id id;
  std::vector<StepAnswer> answers{};
  std::optional<ceremony::WaitingFile> file{};  // with `sends_nothing`
  Identities open_at{};                         // if no node waits for its operator
};

// One node that agrees is enough, since the others have their own operators. If the client is
// limited to some nodes, all of them must agree.
CommandResult<OperatorResult> accept_ceremony(Client& client, const AcceptParams& params);
// Accepts every reshare, dealing and import that waits at the nodes that the client is limited to,
// after one question. Retirements are only named: each is accepted by its id. Fails unless all of
// those nodes take everything.
CommandResult<std::vector<OperatorResult>> accept_all_ceremonies(Client& client,
                                                                 const AcceptParams& params);
CommandResult<OperatorResult> reject_ceremony(Client& client, const std::string& typed_id,
                                              const std::optional<Path>& key);

}  // namespace quorate::operations
