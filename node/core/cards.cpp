#include "node/core/cards.h"

#include <algorithm>

#include "node/store/roots.h"

namespace quorate::node {
namespace {

using CardsByIdentity = std::map<ed25519::Point, wire::SignedNodeCard>;

Result<CardsByIdentity> stored_cards(store::Store& store) {
  QUORATE_TRY(const std::vector<encoding::Signed> rows, store::node_cards(store.database()));
  CardsByIdentity out;
  for (const encoding::Signed& row : rows) {
    const Result<wire::NodeCard> verified = wire::verify_card(row);
    if (verified) out.emplace(verified->identity, wire::SignedNodeCard{*verified, row});
  }
  return out;
}

std::vector<wire::NodeCard> contents_of(const CardsByIdentity& cards) {
  std::vector<wire::NodeCard> out;
  for (const auto& [identity, entry] : cards) out.push_back(entry.card);
  return out;
}

}  // namespace

std::optional<wire::NodeCard> implied_card(const config::NodeConfig& config,
                                           const ed25519::Point& identity,
                                           const ed25519::Point& cosigner, std::uint64_t issued_s) {
  const settings::Address address =
      config.address.value_or(settings::Address{config.listen_host, config.listen_port});
  if (address.is_every_address()) return std::nullopt;
  std::optional<settings::Address> web;
  if (config.web && config.web->is_public) {
    web = config.web->listen;
    if (web->is_every_address()) web->host = address.host;
  }
  return wire::NodeCard{config.quorum, config.name, config.operator_name, address, web, identity,
                        cosigner,      issued_s};
}

Result<std::vector<wire::NodeCard>> read_cards(store::Store& store) {
  QUORATE_TRY(const CardsByIdentity cards, stored_cards(store));
  return contents_of(cards);
}

Status Cards::load() {
  QUORATE_TRY(others_, stored_cards(store_));
  return Done{};
}

void Cards::continue_after(const wire::NodeCard& earlier, std::uint64_t now_s) {
  if (earlier.issued_s < now_s + card_ahead_s) last_signed_ = earlier;
}

void Cards::describe_self(const config::NodeConfig& config, std::uint64_t now_s) {
  const std::uint64_t last_s = last_signed_ ? last_signed_->issued_s : 0;
  std::optional<wire::NodeCard> next =
      implied_card(config, identity_.public_key(), cosigner_, last_s);
  if (own_ && next == last_signed_) return;
  own_.reset();
  if (!next) return;
  next->issued_s = std::max(now_s, next == last_signed_ ? last_s : last_s + 1);
  Result<encoding::Signed> signed_card = wire::sign_card(*next, identity_);
  if (!signed_card) return;  // node.toml allows names and hosts that a card does not
  own_ = *std::move(signed_card);
  last_signed_ = std::move(next);
}

Status Cards::take(std::span<const encoding::Signed> received,
                   std::span<const ed25519::Point> partners, const std::string& quorum,
                   std::uint64_t now_s) {
  CardsByIdentity newest = others_;
  for (const encoding::Signed& signed_card : received) {
    QUORATE_TRY(const wire::NodeCard verified, wire::verify_card(signed_card));
    if (verified.quorum != quorum || verified.issued_s > now_s + card_ahead_s) continue;
    const auto stored = newest.find(verified.identity);
    if (stored == newest.end() || stored->second.card.issued_s < verified.issued_s)
      newest.insert_or_assign(verified.identity, wire::SignedNodeCard{verified, signed_card});
  }
  CardsByIdentity retained;
  for (const ed25519::Point& partner : partners) {
    const auto found = newest.find(partner);
    if (found != newest.end() && partner != identity_.public_key() &&
        retained.size() + 1 < max_cards)
      retained.insert(*found);
  }
  if (retained == others_) return Done{};
  std::vector<encoding::Signed> rows;
  for (const auto& [identity, entry] : retained) rows.push_back(entry.signed_card);
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(store::put_node_cards(store_.database(), rows));
  QUORATE_CHECK(transaction.commit());
  others_ = std::move(retained);
  return Done{};
}

std::vector<wire::NodeCard> Cards::of_others() const { return contents_of(others_); }

std::vector<encoding::Signed> Cards::own_and(const std::set<ed25519::Point>& nodes) const {
  std::vector<encoding::Signed> out;
  if (own_) out.push_back(*own_);
  for (const auto& [identity, entry] : others_) {
    if (nodes.contains(identity)) out.push_back(entry.signed_card);
  }
  return out;
}

std::vector<encoding::Signed> Cards::all() const {
  std::vector<encoding::Signed> out;
  if (own_) out.push_back(*own_);
  for (const auto& [identity, entry] : others_) out.push_back(entry.signed_card);
  return out;
}

}  // namespace quorate::node
