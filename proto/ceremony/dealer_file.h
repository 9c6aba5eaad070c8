// The two files that are carried to a dealer without a network, and back. Each is an armour around the
// layout of a certificate without confirms:
//
//   QUORATE TO DEALER   proposal, hellos, and of an RSA root the openings in the place of deals
//   QUORATE DEALT       proposal, and the one deal

#pragma once

#include <string>

#include "proto/ceremony/certificate.h"

namespace quorate::ceremony {

inline constexpr std::size_t dealer_file_limit = std::size_t{128} * 1024;  // inside the armour

struct ToDealer {
  Proposal proposal;
  std::vector<Signed> messages;  // all hellos, then all openings
};

struct FromDealer {
  Proposal proposal;
  Signed deal;
};

std::string armour(const ToDealer& file);
std::string armour(const FromDealer& file);

// The proposal is checked, and of a deal or an import; the deal is signed by its dealer, and for it.
// Fail with `malformed`, `too_large`, `signature_invalid`, and as check() does.
[[nodiscard]] Result<ToDealer> decode_to_dealer(std::string_view text);
[[nodiscard]] Result<FromDealer> decode_from_dealer(std::string_view text);

}  // namespace quorate::ceremony
