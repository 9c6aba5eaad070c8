// Gives a root new members or a new threshold, or repairs it after a member has lost its share.
// plan_reshare() makes the decisions, without I/O; reshare_root() carries them out.

#pragma once

#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/quorum_snapshot.h"

namespace quorate::operations {

struct ReshareParams {
  std::string name;
  std::uint16_t threshold = 0;
  std::vector<std::string> members;
  std::vector<std::string> lost;  // for a repair, in place of threshold and members
  std::vector<std::string> left_behind;
  Signers signers;
  bool is_without_handover = false;
  bool is_one_of_several = false;  // the caller pulls the ledgers of those who leave, once for all
};

struct Reshared {
  EpochRecord record;
  bool has_handover;
  std::vector<std::string> undone = {};  // what new members may lack; each was a warning too
};
// Leads the ceremony, and then hands over to every member that waits: it fails with exit code 3
// while one does. If members of the wanted epoch wait already, it only hands over.
CommandResult<Reshared> reshare_root(Client& client, const ReshareParams& params);

// Does what comes before the ceremony of a reshare, and changes no share: brings the nodes all
// lists, and checks that the hand-over would work. It may take `snapshot` again.
CommandResult<CeremonyParams> prepare_reshare(Client& client, const ReshareParams& params,
                                              QuorumSnapshot& snapshot, const ceremony::Base& base);
// For a root that has the wanted members: does what an interrupted reshare has left undone. Fails
// with exit code 3 unless every member answers and can sign afterwards.
CommandResult<Done> settle_reshare(Client& client, const QuorumSnapshot& snapshot,
                                   const EpochRecord& record);
// Brings the members all lists and the root's certificate. It warns of failures, and returns for
// each what they may lack.
std::vector<std::string> republish(Client& client, const EpochRecord& record);
// Copies the ledgers of nodes that have left. It warns of failures, and returns the nodes
// concerned.
std::vector<std::string> pull_ledgers_of(const Client& client,
                                         const std::vector<std::string>& leavers);

// The ceremony to lead, or why none may begin. `unfinished` are the home's unfinished proposals.
CommandResult<CeremonyParams> plan_reshare(const ReshareParams& params, const home::Roster& roster,
                                           const QuorumSnapshot& snapshot, ceremony::Base base,
                                           const std::vector<Bytes>& unfinished, std::uint64_t now,
                                           Entropy& entropy);

// What a command does about hand-overs, before a reshare and after it. client/ceremony has the
// rules.

// A new root has no hand-over. So this brings its members the lists, and fails with
// `too_few_holders` if those that lack one could sign by themselves. It does nothing for other
// ceremonies.
CommandResult<Done> check_founders_know_lists(Client& client, const QuorumSnapshot& snapshot,
                                              const ceremony::Proposal& proposal);

struct HandedOver {
  EpochRecord record;
  std::vector<std::string> finished;  // the nodes that waited, and wait no more
};
// Hands over to every member that waits. Fails with exit code 3 unless every member answers and
// none waits afterwards.
CommandResult<HandedOver> hand_over(Client& client, const std::string& name);

}  // namespace quorate::operations
