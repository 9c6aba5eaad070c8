// Where two nodes call themselves alike, a roster tells them apart: `charlie-3f2a91c0`, with the
// beginning of the identity. Verdicts and checkpoints have the name that the node gives itself.

#pragma once

#include <string_view>

#include "crypto/base/hex.h"
#include "crypto/ed25519/point.h"

namespace quorate::coordinator {

// For record::origin_of(): the roster's name without what home::told_apart() has added.
inline std::string_view own_name(std::string_view in_roster, const ed25519::Point& identity) {
  constexpr std::size_t fewest_digits = 8;
  const std::size_t dash = in_roster.rfind('-');
  if (dash == std::string_view::npos) return in_roster;
  const std::string_view digits = in_roster.substr(dash + 1);
  const bool is_added =
      digits.size() >= fewest_digits && to_hex(identity.bytes()).starts_with(digits);
  return is_added ? in_roster.substr(0, dash) : in_roster;
}

}  // namespace quorate::coordinator
