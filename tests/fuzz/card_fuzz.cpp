// The cards of people and nodes: one that is read, written and read again is the same card.

#include "proto/ssh/armour.h"
#include "proto/wire/cards.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

void try_person_card(std::string_view text) {
  const Result<wire::PersonCard> person = wire::parse_person_card(text);
  if (!person)
    return refused(person.error(), {Code::malformed, Code::too_large, Code::key_not_allowed});
  const Result<wire::PersonCard> again = wire::parse_person_card(wire::format_card(*person));
  QUORATE_INVARIANT(again && *again == *person);
  QUORATE_INVARIANT(wire::check_code(*again) == wire::check_code(*person));
}

void try_node_card(std::string_view text) {
  const Result<wire::SignedNodeCard> node = wire::parse_node_card(text);
  if (!node) return refused(node.error(), {Code::malformed, Code::too_large});
  QUORATE_INVARIANT(wire::is_node_card(text));
  const Result<wire::SignedNodeCard> again =
      wire::parse_node_card(wire::format_card(node->signed_card).value());
  QUORATE_INVARIANT(again && *again == *node);
}

}  // namespace

void card(ByteView input) {
  try_person_card(text_of(input));
  try_node_card(text_of(input));
  // As a body too: few changes to base64 lead to the fields inside.
  try_person_card(ssh::armour("QUORATE CARD", input));
  const Result<wire::NodeCard> forged = wire::verify_card({Bytes(input.begin(), input.end()), {}});
  QUORATE_INVARIANT(!forged);
  refused(forged.error(), {Code::malformed, Code::too_large});
}

}  // namespace quorate::fuzz
