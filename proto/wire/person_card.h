// What a newcomer sends to the operators: `quorate join` writes it, `quorate-node admit` reads it.
//
// A card grants nothing by itself and is not signed: anybody can write one with any name. The
// operator compares its check code with the newcomer, on the telephone for instance, and decides.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::card {

inline constexpr std::size_t most_keys = 16;
// The most that a program reads of a file with a card of either type.
inline constexpr std::size_t file_limit = std::size_t{256} * 1024;

enum class Kind { person, server, timer };
// "person", "server", "timer".
std::string_view name(Kind kind);
std::optional<Kind> kind_of(std::string_view word);

// As other names, and with the dots and underscores that accounts have. Also for a person's clients.
bool is_person_name(std::string_view text);
inline constexpr const char* person_name_rule =
    "1 to 63 of a-z, 0-9 and ._-, beginning with a letter or digit";

struct PersonCard {
  std::string name;                  // is_person_name(); of others, layout::is_name()
  ed25519::Point identity;           // of the client: it opens connections
  std::vector<ssh::PublicKey> keys;  // that sign requests and approvals: 1 to most_keys, distinct
  Kind kind = Kind::person;
  bool asks_to_administer = false;

  friend bool operator==(const PersonCard&, const PersonCard&) = default;
};

// `malformed` unless the fields are as their comments say.
[[nodiscard]] Status check(const PersonCard& card);

// A sentence for people, and the armour "QUORATE CARD". The card must pass check().
std::string format(const PersonCard& card);
// Reads the armour as chat, mail and editors leave it, and nothing around it. Fails with `malformed`,
// `too_large` or `key_not_allowed`; a node's card and an SSH key are named as such. The caller adds
// the file's name.
[[nodiscard]] Result<PersonCard> parse_person_card(std::string_view text);

// "3f2a-91c0-77de-0b41-c5e8": 80 bits of a hash over all fields. It is not in the card's text, so
// that nobody compares a code that came with the card.
std::string check_code(const PersonCard& card);

}  // namespace quorate::card
