// Five nodes with keys and cards, of which a roster has the first three.

#pragma once

#include <gtest/gtest.h>

#include <array>

#include "client/home/roster_updates.h"
#include "tests/support/dealer.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::home {

class FiveNodes {
 protected:
  enum Who : std::size_t { alpha, bravo, charlie, delta, echo };
  static constexpr std::uint64_t now = 1'800'000'000;

  FiveNodes() {
    for (const char* const one : {"alpha", "bravo", "charlie", "delta", "echo"}) {
      keys.push_back(ed25519::SigningKey::draw(entropy));
      cards.push_back({"demo",
                       one,
                       "ops",
                       {std::string(one) + ".invalid", 7201},
                       std::nullopt,
                       keys.back().public_key(),
                       ed25519::SigningKey::draw(entropy).public_key(),
                       now - 1000});
    }
    for (const Who who : {alpha, bravo, charlie}) written.nodes.push_back(node_of(cards[who]));
  }

  const ed25519::Point& key(Who who) const { return keys[who].public_key(); }
  wire::SignedNodeCard card_of(Who who) const {
    return {cards[who], wire::sign_card(cards[who], keys[who]).value()};
  }
  // All records are of one root, with a threshold of two.
  ceremony::EpochRecord record(std::uint64_t epoch, const std::vector<Who>& members) const {
    ceremony::EpochRecord made{"files", "file", {epoch, 2, {}}, commitments, {}};
    for (const Who who : members) {
      const auto index = static_cast<std::uint32_t>(made.members.members.size() + 1);
      made.members.members.push_back({testing::identifier(index), key(who)});
    }
    return made;
  }

  testing::SeededEntropy entropy{1};
  dkg::Commitments commitments = testing::deal(2, 3, entropy).commitments;
  std::vector<ed25519::SigningKey> keys;
  std::vector<wire::NodeCard> cards;
  Roster written{"demo", {}};
};

}  // namespace quorate::home
