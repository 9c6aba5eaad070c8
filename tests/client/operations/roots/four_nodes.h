// A roster of alpha, bravo, charlie and delta, all of which answer, and roots that the first three
// hold.

#pragma once

#include <gtest/gtest.h>

#include "client/operations/roots/quorum_snapshot.h"
#include "tests/support/dealer.h"

namespace quorate::operations {

class FourNodes : public ::testing::Test {
 protected:
  FourNodes() {
    roster_.quorum = "acme";
    const dkg::Commitments keys = testing::deal(4, 4, entropy_).commitments;
    for (const char* name : {"alpha", "bravo", "charlie", "delta"}) {
      const ed25519::Point& key = keys[roster_.nodes.size()];
      roster_.nodes.push_back({name, "ops", {"127.0.0.1", 1}, key, key});
      rpc::Description said{};
      said.details = wire::Details{};
      snapshot_.answers.push_back({roster_.nodes.back(), said});
    }
  }

  const ed25519::Point& node(std::size_t index) const { return roster_.nodes[index].identity; }

  // Any two of `members` sign.
  EpochRecord root(const std::string& name, const std::string& purpose,
                   const std::vector<std::size_t>& members = {0, 1, 2}) {
    EpochRecord record{name, purpose, {1, 2, {}}, testing::deal(2, 3, entropy_).commitments, {}};
    std::uint16_t participant = 0;
    for (const std::size_t index : members)
      record.members.members.push_back({testing::identifier(++participant), node(index)});
    return record;
  }

  void stop(std::size_t index) {
    snapshot_.answers[index].description = fail(Code::unreachable, "no route");
  }

  void retire(const EpochRecord& record) {
    for (rpc::NodeDescription& answer : snapshot_.answers) {
      if (answer.description && record.members.find(answer.node.identity) != nullptr)
        answer.description->roots.push_back({{}, record, wire::RootState::retired});
    }
  }

  testing::SeededEntropy entropy_{1};
  home::Roster roster_;
  QuorumSnapshot snapshot_;
};

}  // namespace quorate::operations
