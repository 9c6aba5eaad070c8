// Asks a root's members whether a key may ask at all, before they get the request.
//
// An approval that too few members share stays in a ledger, where an auditor can't tell it from a
// signature that a corrupt member completed. So a request that is known to end that way is not
// sent. If all members refuse, it is sent, and they record that.
//
// It costs no round trip while the members describe this client, their policies and their lists
// alike.

#pragma once

#include <list>

#include "client/home/nodes.h"
#include "client/operations/base/client.h"
#include "client/rpc/round.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

class Preflight {
 public:
  // The questions travel while the caller makes the evidence. `key` is the option --key.
  Preflight(const Client& client, rpc::NodeConnections& quorum, const ceremony::EpochRecord& root,
            statement::Kind kind, const std::optional<Path>& key);

  // Fails as the signature would. A member that is slow, or too old to answer, counts as willing.
  CommandResult<Done> finish();

 private:
  // Asks the described members that were not asked yet. Returns how many have passed in all.
  std::size_t try_key();
  signing::NodeReport report_of(const ceremony::Member& member) const;

  const Client& client_;
  rpc::NodeConnections& quorum_;
  const ceremony::EpochRecord& root_;
  bool is_own_key_;
  rpc::Milliseconds timeout_;
  home::Trial trial_;
  std::vector<rpc::NodeDescription> described_;  // so far
  std::size_t open_ = 0;                         // rounds
  std::list<rpc::Round> rounds_;
  std::map<ed25519::Point, Status> tried_;
};

}  // namespace quorate::operations
