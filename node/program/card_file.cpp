#include "node/program/card_file.h"

namespace quorate::node {

std::optional<card::NodeCard> card_for(const config::NodeConfig& config, const PublicKeys& keys,
                                       std::uint64_t issued_s) {
  const settings::Address address =
      config.address.value_or(settings::Address{config.listen_host, config.listen_port});
  if (address.is_every_address()) return std::nullopt;
  std::optional<settings::Address> web;
  if (config.web && config.web->is_public) {
    web = settings::Address{config.web->host, config.web->port};
    if (web->is_every_address()) web->host = address.host;
  }
  return card::NodeCard{config.quorum, config.name,   config.operator_name, address,
                        web,           keys.identity, keys.cosigner,        issued_s};
}

Result<std::string> signed_card_text(const config::NodeConfig& config, const Keys& keys,
                                     std::uint64_t issued_s) {
  const std::optional<card::NodeCard> own =
      card_for(config, {keys.identity.public_key(), keys.cosigner.public_key()}, issued_s);
  if (!own) return std::string();
  QUORATE_TRY(const layout::Signed signed_card, card::sign(*own, keys.identity));
  return card::format(signed_card);
}

}  // namespace quorate::node
