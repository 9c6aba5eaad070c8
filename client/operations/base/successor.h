// Which root replaces which. Each operator says that for his own node, so a client acts only on
// what a threshold of the old root's members say alike.

#pragma once

#include <optional>
#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

struct AgreedSuccessor {
  std::string by;  // the new root's name
  ByteArray<32> id;
  // From when a threshold of the members want requests to move over. 0: too few have decided.
  std::uint64_t renewals_from;

  bool is_due(std::uint64_t now_s) const { return renewals_from != 0 && renewals_from <= now_s; }
  friend bool operator==(const AgreedSuccessor&, const AgreedSuccessor&) = default;
};

// The root that a threshold of `root`'s members name by the same name and id, whether its time has
// come or not. None where two different roots have a threshold each. Asks nothing.
std::optional<AgreedSuccessor> named_successor(const ceremony::EpochRecord& root,
                                               const std::vector<rpc::NodeDescription>& answers);

// The root that requests for `root` move to now: its named successor whose time has come, or that
// one's. It is pinned as any new root is, and has the id that was named and the purpose of `root`.
// None where there is no such root. The first form asks the nodes, in one round trip.
CommandResult<std::optional<ceremony::EpochRecord>> agreed_successor(
    Client& client, const ceremony::EpochRecord& root);
CommandResult<std::optional<ceremony::EpochRecord>> agreed_successor(
    Client& client, const ceremony::EpochRecord& root, std::vector<rpc::NodeDescription>& answers);

}  // namespace quorate::operations
