// Cards: what nodes and newcomers say of themselves, as files that people pass on.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "platform/text/address.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::wire {

// What a newcomer sends to the operators: `quorate join` writes it, `quorate-node admit` reads it.
//
// A card grants nothing by itself and is not signed: anybody can write one with any name. The
// operator compares its check code with the newcomer, on the telephone for instance, and decides.

inline constexpr std::size_t max_keys = 16;
// The most that a program reads of a file with a card of either type.
inline constexpr std::size_t card_file_limit = std::size_t{256} * 1024;

enum class CardKind { person, server, timer };
// "person", "server", "timer".
std::string_view name(CardKind kind);
std::optional<CardKind> card_kind(std::string_view kind_name);

using encoding::is_person_name;
inline constexpr const char* person_name_rule =
    "1 to 63 of a-z, 0-9 and ._-, beginning with a letter or digit";

struct PersonCard {
  std::string name;                  // is_person_name(); of others, encoding::is_name()
  ed25519::Point identity;           // of the client: it opens connections
  std::vector<ssh::PublicKey> keys;  // that sign requests and approvals: 1 to max_keys, distinct
  CardKind kind = CardKind::person;
  bool requests_admin_role = false;

  friend bool operator==(const PersonCard&, const PersonCard&) = default;
};

// `malformed` unless the fields are as their comments say.
Status check_card(const PersonCard& card);

// A sentence for people, and the armour "QUORATE CARD". The card must pass check_card().
std::string format_card(const PersonCard& card);
// Reads the armour as chat, mail and editors leave it, and nothing around it. Fails with
// `malformed`, `too_large` or `key_not_allowed`; a node's card and an SSH key are named as such.
// The caller adds the file's name.
Result<PersonCard> parse_person_card(std::string_view text);

// "3f2a-91c0-77de-0b41-c5e8": 80 bits of a hash over all fields. It is not in the card's text, so
// that nobody compares a code that came with the card.
std::string check_code(const PersonCard& card);
// The same form, of any hash.
std::string check_code(const encoding::Hash& hash);

// A node's own word on who it is and where it is reached, signed by its identity under the label
// "node-card". Others can pass it on, but can't change it.
//
// Anybody can make a key and sign a card with any name. A client takes a card only from its user,
// or if the card's identity stands in an epoch record that it has proven.

inline constexpr std::string_view node_card_label = "node-card";
inline constexpr std::size_t node_card_body_limit = 1024;

struct NodeCard {
  std::string quorum;  // these three as encoding::is_name() wants them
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
Result<encoding::Signed> sign_card(const NodeCard& card, const ed25519::SigningKey& identity);
// The card, if the identity in it has signed it. Fails with `malformed` or `too_large`.
Result<NodeCard> verify_card(const encoding::Signed& signed_card);

// A card that verify_card() accepted, and the form in which it travels.
struct SignedNodeCard {
  NodeCard card;
  encoding::Signed signed_card;

  friend bool operator==(const SignedNodeCard&, const SignedNodeCard&) = default;
};

// The file: a `[[node]]` entry that can be appended to roster.toml, and the signed card in comments
// below it. Fails as verify_card().
Result<std::string> format_card(const encoding::Signed& signed_card);
// Reads that file as chat, mail and editors leave it. Fails as verify_card(), and with `malformed`
// if the entry was edited so that it differs from what the node signed. The caller adds the file's
// name.
Result<SignedNodeCard> parse_node_card(std::string_view text);
// Whether the text has a node's card, good or bad.
bool is_node_card(std::string_view text);

}  // namespace quorate::wire
