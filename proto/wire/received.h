// Finds a card's armour in what arrived by chat or mail. Inside proto/wire only.
//
// Beyond what ssh::from_armour() passes over, cards meet: UTF-16, BEGIN and END lines that were
// wrapped or given typographic dashes, `|` and `#` in front of lines, the `=3D` of a mail that was
// saved as it was sent, and a reply that quotes the same card again.

#pragma once

#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::card {

inline constexpr std::string_view person_armour = "QUORATE CARD";
inline constexpr std::string_view node_armour = "QUORATE NODE CARD";

// Whether the text has the beginning of such an armour.
bool has_card(std::string_view label, std::string_view text);
// The bytes inside: at least one, and at most `limit`. Fails with `too_large`, and with `malformed`,
// also if the text has two cards that differ.
[[nodiscard]] Result<Bytes> card_bytes(std::string_view label, std::string_view text,
                                       std::size_t limit);

}  // namespace quorate::card
