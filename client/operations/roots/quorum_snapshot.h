// What the nodes report about themselves before a ceremony, and the checks that must pass before it
// begins.

#pragma once

#include <string>
#include <vector>

#include "client/ceremony/proposal.h"
#include "client/operations/base/client.h"
#include "client/status/report.h"
#include "platform/text/strings.h"
#include "proto/ceremony/transcript.h"

namespace quorate::operations {

using ceremony::EpochRecord;
using Identities = std::vector<ed25519::Point>;

struct QuorumSnapshot {
  std::vector<rpc::NodeDescription> answers;

  // Null if the node did not answer, or does not hold exactly this record.
  const rpc::Description* of(const ed25519::Point& node) const;
  const rpc::DescribedRoot* root_at(const ed25519::Point& node, const EpochRecord& record) const;
  bool has_share(const ed25519::Point& node, const EpochRecord& record) const;

  // The epoch and the time that a proposal must exceed for these nodes to take it.
  ceremony::ProposalBounds bounds(const std::string& root, const Identities& nodes) const;
};

CommandResult<QuorumSnapshot> take_snapshot(Client& client);

// The root in its current epoch. Nodes that are behind are sent its ceremony certificates first.
CommandResult<ceremony::Base> find_base(Client& client, QuorumSnapshot& snapshot,
                                        const std::string& name);

// Whether so many members say that they have destroyed their shares that the root can't sign again.
// Members that have left the roster count with them, if one says so.
bool is_retired(const home::Roster& roster, const QuorumSnapshot& snapshot,
                const EpochRecord& record);

Identities identities_of(const ceremony::MemberSet& member_set);
// Fails with `usage`, naming `flag`, for a name that is not in the roster.
CommandResult<Identities> identities_of(const home::Roster& roster,
                                        const std::vector<std::string>& names,
                                        const std::string& flag);
bool has_members(const ceremony::MemberSet& member_set, std::uint16_t threshold,
                 const Identities& members);
std::string names_of(const home::Roster& roster, const Identities& nodes);

// Why the node can't take part: it does not answer, or its release can only create roots.
std::optional<NodeOutcome> absence_reason(const home::Roster& roster,
                                          const QuorumSnapshot& snapshot,
                                          const ed25519::Point& node);
// Fails with `too_few_nodes` and the advice `next` if one of the nodes is absent.
CommandResult<Done> check_present(const home::Roster& roster, const QuorumSnapshot& snapshot,
                                  const Identities& nodes, const std::string& next);

// Fails with `too_few_nodes`, and names them, if members are of a release that can't hold such a
// root.
CommandResult<Done> check_releases(const home::Roster& roster, const QuorumSnapshot& snapshot,
                                   const ceremony::Proposal& proposal);

// Clients of an older release can't sign in a new epoch. Fails unless `left_behind` names them all.
CommandResult<Done> check_old_clients(const QuorumSnapshot& snapshot, const EpochRecord& record,
                                      const std::vector<std::string>& left_behind);

struct StepAnswer {
  std::string node;
  std::optional<Error> refusal{};  // also if the node can't be reached
  std::optional<ceremony::SignedTranscript> known{};
  OpenEnum<wire::CeremonyState> state{};
  std::vector<encoding::Signed> evidence{};
  std::optional<ed25519::Point> identity{};  // of a node that was asked; its name may change
};
// Sends one step of a ceremony to those of the nodes that this client is connected to.
CommandResult<std::vector<StepAnswer>> call_step(Client& client, const Identities& nodes,
                                                 const ceremony::Call& call);
// An error with the code of the first refusal, which lists all refusals. None if all nodes agreed.
std::optional<CommandError> refusals_of(const std::vector<StepAnswer>& answers,
                                        const std::string& message);

// Looks at the nodes and their roots.

// The roots that are pinned here, after pinning those on which their members agree. `snapshot`, if
// given, gets what the nodes said.
CommandResult<std::vector<EpochRecord>> list_roots(Client& client,
                                                   QuorumSnapshot* snapshot = nullptr);

// Which nodes answer, and how many more failures each root survives.
CommandResult<status::StatusReport> check_status(Client& client);

// One sentence for each OpenPGP key that expires within 90 days.
std::vector<std::string> expiring_keys(Client& client);

}  // namespace quorate::operations
