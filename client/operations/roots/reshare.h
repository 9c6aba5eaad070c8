// Gives a root new members or a new threshold, or repairs it after a member has lost its share.
// plan_reshare() and HandOver make the decisions, without I/O; reshare_root() carries them out.

#pragma once

#include "client/driver/holdings.h"
#include "client/operations/roots/lead_ceremony.h"

namespace quorate::operations {

struct ReshareParams {
  std::string name;
  std::uint16_t threshold = 0;
  std::vector<std::string> members;
  std::vector<std::string> lost;  // for a repair, in place of threshold and members
  std::vector<std::string> left_behind;
  Signers signers;
};

// Leads the ceremony, then hands new members the revocation lists and the root's own certificate.
// If the hand-over fails, the observer is warned and the reshare still succeeds.
[[nodiscard]] CommandResult<EpochRecord> reshare_root(Client& client, const ReshareParams& params);

// The ceremony to lead, or why none may begin. `begun` are the home's unfinished proposals.
[[nodiscard]] CommandResult<CeremonyParams> plan_reshare(const ReshareParams& params,
                                                         const home::Roster& roster,
                                                         const Survey& survey,
                                                         ceremony_leader::Base base,
                                                         const std::vector<Bytes>& begun,
                                                         std::uint64_t now, Entropy& entropy);

// The hand-over of one revocation root's list to the new members. Every different list that a node
// shows is offered to them, because only its signature tells which node is honest.
class HandOver {
 public:
  bool should_offer(const Bytes& list) const { return !taken_.contains(list); }
  void on_answer(const Bytes& list, const driver::NodeTaken& answer);
  // Whether the node was offered a list and has taken none.
  bool is_uninformed(const std::string& node) const {
    return has_offered_ && !informed_.contains(node);
  }

 private:
  bool has_offered_ = false;
  std::set<Bytes> taken_;
  std::set<std::string> informed_;
};

}  // namespace quorate::operations
