#include "node/core/cards.h"

#include <algorithm>

#include "node/store/roots.h"

namespace quorate::node {
namespace {

using CardsByIdentity = std::map<ed25519::Point, card::SignedNodeCard>;

Result<CardsByIdentity> stored_cards(store::Store& store) {
  QUORATE_TRY(const std::vector<layout::Signed> rows, store::node_cards(store.database()));
  CardsByIdentity out;
  for (const layout::Signed& row : rows) {
    const Result<card::NodeCard> said = card::verify(row);
    if (said) out.emplace(said->identity, card::SignedNodeCard{*said, row});
  }
  return out;
}

std::vector<card::NodeCard> contents_of(const CardsByIdentity& cards) {
  std::vector<card::NodeCard> out;
  for (const auto& [identity, one] : cards) out.push_back(one.card);
  return out;
}

}  // namespace

std::optional<card::NodeCard> implied_card(const config::NodeConfig& config,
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
  return card::NodeCard{config.quorum, config.name, config.operator_name, address, web, identity,
                        cosigner,      issued_s};
}

Result<std::vector<card::NodeCard>> read_cards(store::Store& store) {
  QUORATE_TRY(const CardsByIdentity cards, stored_cards(store));
  return contents_of(cards);
}

Status Cards::load() {
  QUORATE_TRY(others_, stored_cards(store_));
  return Done{};
}

void Cards::continue_after(const card::NodeCard& earlier, std::uint64_t now_s) {
  if (earlier.issued_s < now_s + card_ahead_s) last_signed_ = earlier;
}

void Cards::describe_self(const config::NodeConfig& config, std::uint64_t now_s) {
  const std::uint64_t last_s = last_signed_ ? last_signed_->issued_s : 0;
  std::optional<card::NodeCard> due =
      implied_card(config, identity_.public_key(), cosigner_, last_s);
  if (own_ && due == last_signed_) return;
  own_.reset();
  if (!due) return;
  due->issued_s = std::max(now_s, due == last_signed_ ? last_s : last_s + 1);
  Result<layout::Signed> made = card::sign(*due, identity_);
  if (!made) return;  // node.toml may have names and hosts that no card can have
  own_ = *std::move(made);
  last_signed_ = std::move(due);
}

Status Cards::take(std::span<const layout::Signed> brought,
                   std::span<const ed25519::Point> partners, const std::string& quorum,
                   std::uint64_t now_s) {
  CardsByIdentity newest = others_;
  for (const layout::Signed& one : brought) {
    QUORATE_TRY(const card::NodeCard said, card::verify(one));
    if (said.quorum != quorum || said.issued_s > now_s + card_ahead_s) continue;
    const auto held = newest.find(said.identity);
    if (held == newest.end() || held->second.card.issued_s < said.issued_s)
      newest.insert_or_assign(said.identity, card::SignedNodeCard{said, one});
  }
  CardsByIdentity kept;
  for (const ed25519::Point& partner : partners) {
    const auto found = newest.find(partner);
    if (found != newest.end() && partner != identity_.public_key() && kept.size() + 1 < most_cards)
      kept.insert(*found);
  }
  if (kept == others_) return Done{};
  std::vector<layout::Signed> rows;
  for (const auto& [identity, one] : kept) rows.push_back(one.signed_card);
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(store::put_node_cards(store_.database(), rows));
  QUORATE_CHECK(transaction.commit());
  others_ = std::move(kept);
  return Done{};
}

std::vector<card::NodeCard> Cards::of_others() const { return contents_of(others_); }

std::vector<layout::Signed> Cards::own_and(const std::set<ed25519::Point>& nodes) const {
  std::vector<layout::Signed> out;
  if (own_) out.push_back(*own_);
  for (const auto& [identity, one] : others_) {
    if (nodes.contains(identity)) out.push_back(one.signed_card);
  }
  return out;
}

std::vector<layout::Signed> Cards::all() const {
  std::vector<layout::Signed> out;
  if (own_) out.push_back(*own_);
  for (const auto& [identity, one] : others_) out.push_back(one.signed_card);
  return out;
}

}  // namespace quorate::node
