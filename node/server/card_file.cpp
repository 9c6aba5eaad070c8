#include "node/server/card_file.h"

#include "node/core/cards.h"

namespace quorate::node {

Result<std::string> signed_card_text(const config::NodeConfig& config, const Keys& keys,
                                     std::uint64_t issued_s) {
  const std::optional<card::NodeCard> own =
      implied_card(config, keys.identity.public_key(), keys.cosigner.public_key(), issued_s);
  if (!own) return std::string();
  QUORATE_TRY(const layout::Signed signed_card, card::sign(*own, keys.identity));
  return card::format(signed_card);
}

}  // namespace quorate::node
