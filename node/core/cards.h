// When the members of a root change, clients need the new nodes' addresses for their rosters. Each
// node therefore serves self-signed cards: its own, and those of its partner nodes that clients
// have delivered. A card grants no authority, because connections are pinned to identity keys.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "node/config/config.h"
#include "node/store/store.h"
#include "proto/wire/cards.h"

namespace quorate::node {

inline constexpr std::size_t max_cards = 256;  // including the node's own card
// How far in the future a card may be dated. The newest card wins, so a future-dated card blocks
// its node's updates until that time.
inline constexpr std::uint64_t card_ahead_s = 86'400;

// Builds this node's card from node.toml. Returns nothing if the node listens on a wildcard address
// and `address` is not set. The card has a web address only if the status page is public.
std::optional<wire::NodeCard> implied_card(const config::NodeConfig& config,
                                           const ed25519::Point& identity,
                                           const ed25519::Point& cosigner, std::uint64_t issued_s);

// Returns the stored cards of other nodes, skipping any that do not verify. Fails with `io`.
Result<std::vector<wire::NodeCard>> read_cards(store::Store& store);

class Cards {
 public:
  // All three arguments must outlive this object.
  Cards(store::Store& store, const ed25519::SigningKey& identity, const ed25519::Point& cosigner)
      : store_(store), identity_(identity), cosigner_(cosigner) {}

  // Reads the other nodes' cards from the database. Call it at startup, and again if another
  // replica may have written or a failed commit may have taken effect. This node's own card is
  // unaffected. Fails with `io`.
  Status load();

  // Supplies the last card that this node signed, so that a changed card gets a later timestamp
  // even within the same second. Call it before `describe_self()`. A card dated too far ahead for
  // anybody to accept is ignored.
  void continue_after(const wire::NodeCard& earlier, std::uint64_t now_s);

  // Signs a new card for this node, unless the current one has the same contents. The card is not
  // stored in the database, so restoring a backup cannot bring back an old address.
  void describe_self(const config::NodeConfig& config, std::uint64_t now_s);

  // Stores the newest card of each node in `partners`, and drops all other cards. If there are too
  // many, earlier entries of `partners` have priority. Cards of another quorum, or dated more than
  // `card_ahead_s` ahead, are ignored. Fails with `io` or an error of `wire::verify_card()`, and
  // then leaves the cards unchanged.
  Status take(std::span<const encoding::Signed> received, std::span<const ed25519::Point> partners,
              const std::string& quorum, std::uint64_t now_s);

  const std::optional<encoding::Signed>& own() const { return own_; }
  std::vector<wire::NodeCard> of_others() const;
  std::vector<encoding::Signed> all() const;  // this node's card comes first
  std::vector<encoding::Signed> own_and(const std::set<ed25519::Point>& nodes) const;

 private:
  store::Store& store_;
  const ed25519::SigningKey& identity_;
  const ed25519::Point& cosigner_;
  std::optional<wire::NodeCard> last_signed_;
  std::optional<encoding::Signed> own_;
  std::map<ed25519::Point, wire::SignedNodeCard> others_;
};

}  // namespace quorate::node
