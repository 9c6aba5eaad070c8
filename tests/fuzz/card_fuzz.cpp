// The cards of people and nodes: one that is read, written and read again is the same card.

#include "proto/ssh/armour.h"
#include "proto/wire/cards.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

void try_person_card(std::string_view text) {
  const Result<card::PersonCard> person = card::parse_person_card(text);
  if (!person)
    return refused(person.error(), {Code::malformed, Code::too_large, Code::key_not_allowed});
  const Result<card::PersonCard> again = card::parse_person_card(card::format(*person));
  QUORATE_INVARIANT(again && *again == *person);
  QUORATE_INVARIANT(card::check_code(*again) == card::check_code(*person));
}

void try_node_card(std::string_view text) {
  const Result<card::SignedNodeCard> node = card::parse_node_card(text);
  if (!node) return refused(node.error(), {Code::malformed, Code::too_large});
  QUORATE_INVARIANT(card::is_node_card(text));
  const Result<card::SignedNodeCard> again =
      card::parse_node_card(card::format(node->signed_card).value());
  QUORATE_INVARIANT(again && *again == *node);
}

}  // namespace

void card(ByteView input) {
  try_person_card(text_of(input));
  try_node_card(text_of(input));
  // As a body too: few changes to base64 lead to the fields inside.
  try_person_card(ssh::armour("QUORATE CARD", input));
  const Result<card::NodeCard> forged = card::verify({Bytes(input.begin(), input.end()), {}});
  QUORATE_INVARIANT(!forged);
  refused(forged.error(), {Code::malformed, Code::too_large});
}

}  // namespace quorate::fuzz
