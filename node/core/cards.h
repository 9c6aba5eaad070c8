// The cards that a node passes on, so that clients' rosters can follow a change of members: its own,
// and those of its partners that clients brought. A card grants nothing, since channels are pinned.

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

inline constexpr std::size_t most_cards = 256;  // with the node's own
// A card from further in the future would keep out all that its node signs until then.
inline constexpr std::uint64_t card_ahead_s = 86'400;

// The card that node.toml implies. None: the node listens on every address, and `address` is not set.
// It has a web address only if the status page is public.
std::optional<card::NodeCard> implied_card(const config::NodeConfig& config,
                                           const ed25519::Point& identity,
                                           const ed25519::Point& cosigner, std::uint64_t issued_s);

// The stored cards of other nodes. One that does not verify is passed over. Fails with `io`.
Result<std::vector<card::NodeCard>> read_cards(store::Store& store);

class Cards {
 public:
  // All three outlive the object.
  Cards(store::Store& store, const ed25519::SigningKey& identity, const ed25519::Point& cosigner)
      : store_(store), identity_(identity), cosigner_(cosigner) {}

  // First, and again where another replica may have written, or a failed commit may stand. The own
  // card stays. Fails with `io`.
  Status load();

  // Before describe_self(): a new address gets a later time than this card has, even within the same
  // second. A card that is too far ahead for anybody to take is passed over.
  void continue_after(const card::NodeCard& earlier, std::uint64_t now_s);

  // Signs a card, unless the last one says the same. The own card is not in the database, so a
  // restored one leaves no old address in force.
  void describe_self(const config::NodeConfig& config, std::uint64_t now_s);

  // Keeps the newest card of each of `partners`, the earlier ones first if they are too many, and
  // forgets all others. Cards of strangers, of another quorum or from the future are passed over.
  // Fails as card::verify() and with `io`; then nothing has changed.
  Status take(std::span<const layout::Signed> received, std::span<const ed25519::Point> partners,
              const std::string& quorum, std::uint64_t now_s);

  const std::optional<layout::Signed>& own() const { return own_; }
  std::vector<card::NodeCard> of_others() const;
  std::vector<layout::Signed> all() const;  // the own first
  std::vector<layout::Signed> own_and(const std::set<ed25519::Point>& nodes) const;

 private:
  store::Store& store_;
  const ed25519::SigningKey& identity_;
  const ed25519::Point& cosigner_;
  std::optional<card::NodeCard> last_signed_;
  std::optional<layout::Signed> own_;
  std::map<ed25519::Point, card::SignedNodeCard> others_;
};

}  // namespace quorate::node
