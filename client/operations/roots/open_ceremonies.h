// Several ceremonies that are proposed together, so that the administrator types a passphrase once
// and each operator accepts all of them with one command.
//
//   QUORATE_TRY(auto opened, open_ceremonies(client, survey, plans, signers));
//   wait_for_operators(client, survey, signers, opened, timeout, lead);
//
// `lead` calls lead_ceremony() with those `signers`, which resumes the ceremony and asks nobody to
// sign.

#pragma once

#include <functional>

#include "client/operations/roots/lead_ceremony.h"

namespace quorate::operations {

struct OpenCeremony {
  ceremony::Proposal proposal;
  std::set<ed25519::Point> without_share{};  // members that can't deal
  // As the nodes answered last:
  Identities waits_for{};                 // the nodes whose operators are still needed
  std::vector<NodeOutcome> reasons{};     // what those said
  std::optional<CommandError> failure{};  // waiting does not help
  bool is_led = false;

  bool waits() const { return !is_led && !failure && !waits_for.empty(); }
};

// One for each plan, in their order. Unfinished ceremonies are taken in the place of equivalent new
// ones, unless a node has ended them. All are signed and kept in the home, and those that need
// operators are sent to the nodes.
CommandResult<std::vector<OpenCeremony>> open_ceremonies(Client& client,
                                                         const QuorumSnapshot& snapshot,
                                                         const std::vector<CeremonyParams>& plans,
                                                         Signers& signers);

// Fills in `waits_for`, `reasons` and `failure` from the nodes' answers to `open`. A node that
// leaves is waited for only if too few of the others can deal.
void evaluate_openings(const std::vector<StepAnswer>& answers, OpenCeremony& ceremony);

enum class WaitPolicy {
  timeout,        // the client's
  until_expired,  // as long as the proposals are good
};

// Tells the observer what the operators have to type, and calls `lead` with the index of each
// ceremony once it has their consent: in the order of `opened`, and none while that of a revocation
// root waits. When the time is over, it leads those that were held back. Those that still wait get
// a `failure`.
void wait_for_operators(Client& client, const QuorumSnapshot& snapshot, const Signers& signers,
                        std::vector<OpenCeremony>& opened, WaitPolicy wait_policy,
                        const std::function<CommandResult<Done>(std::size_t)>& lead);

// Both for one ceremony: returns when the operators have accepted it, with the signers that resume
// it.
CommandResult<Signers> await_consent(Client& client, const QuorumSnapshot& snapshot,
                                     const CeremonyParams& plan, Signers signers);

// What to report for all of them; none if none has failed. A failure that waiting does not mend
// comes first.
std::optional<CommandError> failure_of(const Client& client,
                                       const std::vector<OpenCeremony>& opened);

}  // namespace quorate::operations
