// The roots that a client knows, and where each node says that it stands with them.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/home/nodes.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/root_life.h"

namespace quorate::nodes {

struct RootAtNode {
  ceremony::EpochRecord record;
  std::string state;  // as `Root` of proto/wire/quorate.proto has it
  std::vector<ceremony::PendingHandOver> handovers;
};

struct Surveyed {
  Node node;
  std::optional<Error> problem = {};  // why it said nothing
  bool has_revocation = false;        // the features of proto/encoding/protocol.h
  bool has_batches = false;
  std::vector<RootAtNode> roots = {};
  bool overlooks_addresses = false;  // it offers logins, and lacks the feature `addresses`

  // In whatever epoch. Null if it has none.
  const RootAtNode* root(const ByteArray<32>& root_id) const;
};

struct Survey {
  std::vector<ceremony::EpochRecord> roots;  // each in its newest proven epoch
  std::vector<Surveyed> nodes;               // those that were asked

  const Surveyed* find(const ed25519::Point& identity) const;
  // Whether a threshold of its members say so, and so an honest one, and the rest could not sign.
  bool is_retired(const ceremony::EpochRecord& record) const;
};

// Has every node describe itself, follows each root to its newest epoch, and brings its certificates
// to the nodes that are behind. Every description is younger than the call.
using TakeSurvey = std::function<Result<Survey>()>;

}  // namespace quorate::nodes
