// What the nodes say before a ceremony, and what must be so for one to begin.

#pragma once

#include <string>
#include <vector>

#include "client/ceremony_leader/proposal.h"
#include "client/cli/base/arguments.h"
#include "proto/ceremony/ask.h"

namespace quorate::cli {

using Identities = std::vector<ed25519::Point>;

struct Survey {
  std::vector<driver::NodeDescription> answers;

  // Null where the node did not answer, or has not that very record.
  const driver::Description* of(const ed25519::Point& node) const;
  const driver::DescribedRoot* root_at(const ed25519::Point& node,
                                       const ceremony::EpochRecord& record) const;
  bool has_share(const ed25519::Point& node, const ceremony::EpochRecord& record) const;

  ceremony_leader::ProposalBounds beyond(const std::string& root,
                                         const Identities& receivers) const;
};

[[nodiscard]] CommandResult<Survey> take_survey(Client& client);

// The root as it is now, after nodes that were behind have been brought its certificates.
[[nodiscard]] CommandResult<ceremony_leader::Base> find_base(Client& client, Survey& survey,
                                                             const std::string& name);

Identities identities_of(const ceremony::Side& side);
Identities identities_of(const home::Roster& roster);
// `usage`, naming `flag`, for a name that the roster does not have.
[[nodiscard]] CommandResult<Identities> identities_of(const home::Roster& roster,
                                                      const std::vector<std::string>& names,
                                                      const std::string& flag);
bool has_members(const ceremony::Side& side, std::uint16_t threshold, const Identities& members);
// `alpha, bravo`
std::string names_of(const home::Roster& roster, const Identities& nodes);

// That it answers, and knows more than creating roots; else why not.
std::optional<NodeOutcome> why_absent(const Client& client, const Survey& survey,
                                      const ed25519::Point& node);
// Of all of them. `next`: what to do about one that is away.
[[nodiscard]] CommandResult<Done> check_present(const Client& client, const Survey& survey,
                                                const Identities& nodes, const std::string& next);

// Clients that pin the whole record stop signing with the next epoch: refuses, unless they are named.
void add_leave_behind(CLI::App& command, std::vector<std::string>& names);
[[nodiscard]] CommandResult<Done> check_old_clients(const Survey& survey,
                                                    const ceremony::EpochRecord& record,
                                                    const std::vector<std::string>& left_behind);

// One step of a ceremony, asked of those of the nodes that are in the roster.
struct StepAnswer {
  std::string node;
  std::optional<Error> refusal{};  // also where it is out of reach
  std::optional<ceremony::Certificate> known{};
  std::string state{};
  std::vector<layout::Signed> evidence{};
};
[[nodiscard]] CommandResult<std::vector<StepAnswer>> ask_step(Client& client,
                                                              const Identities& nodes,
                                                              const ceremony::Ask& ask);
// With the code of the first refusal, and every node's; none where all agreed.
std::optional<CommandError> refusals_of(const std::vector<StepAnswer>& answers,
                                        const std::string& what);

}  // namespace quorate::cli
