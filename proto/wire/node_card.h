// A node's own word on who it is and where it is reached, signed by its identity under the label
// "node-card". Others can pass it on, but can't change it.
//
// Anybody can make a key and sign a card with any name. A client takes a card only from its user, or
// if the card's identity stands in an epoch record that it has proven.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "platform/text/address.h"
#include "proto/encoding/labelled.h"
#include "proto/wire/person_card.h"

namespace quorate::card {

inline constexpr std::string_view node_card_label = "node-card";
inline constexpr std::size_t node_card_body_limit = 1024;

struct NodeCard {
  std::string quorum;  // these three as layout::is_name() wants them
  std::string name;
  std::string operator_name;
  settings::Address address;             // not 0.0.0.0 or ::
  std::optional<settings::Address> web;  // where its status page and metrics are reached
  ed25519::Point identity;
  ed25519::Point cosigner;  // another key than the identity
  std::uint64_t issued_s;   // of two cards of one identity, the later one counts

  friend bool operator==(const NodeCard&, const NodeCard&) = default;
};

// `malformed` unless the fields are as their comments say, hosts have only the characters of names
// and IP addresses, and `identity` is the card's.
[[nodiscard]] Result<layout::Signed> sign(const NodeCard& card,
                                          const ed25519::SigningKey& identity);
// The card, if the identity in it has signed it. Fails with `malformed` or `too_large`.
[[nodiscard]] Result<NodeCard> verify(const layout::Signed& signed_card);

// A card that verify() accepted, and the form in which it travels.
struct SignedNodeCard {
  NodeCard card;
  layout::Signed signed_card;

  friend bool operator==(const SignedNodeCard&, const SignedNodeCard&) = default;
};

// The file: a `[[node]]` entry that can be appended to roster.toml, and the signed card in comments
// below it. Fails as verify().
[[nodiscard]] Result<std::string> format(const layout::Signed& signed_card);
// Reads that file as chat, mail and editors leave it. Fails as verify(), and with `malformed` if the entry
// was edited so that it differs from what the node signed. The caller adds the file's name.
[[nodiscard]] Result<SignedNodeCard> parse_node_card(std::string_view text);
// Whether the text has a node's card, good or bad.
bool is_node_card(std::string_view text);

}  // namespace quorate::card
