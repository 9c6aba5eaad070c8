// Splits an RSA key into shares, and verifies the result. The scheme is that of Shoup's "Practical
// Threshold Signatures", but with shares over the integers, so that an existing key without safe
// primes can be shared too. The dealer knows the whole key, and is trusted to erase it. sharing.h
// defines the symbols, and docs/protocol/rsa.md is the specification.
//
//   the dealer    `deal()`, then `seal()` (envelope.h) for each member
//   everyone      `fresh_sharing()` on the received public values, then `check_sharing()`
//   each member   `open()` (envelope.h), then `check_share()`

#pragma once

#include <vector>

#include "crypto/base/result.h"
#include "crypto/rsa/private_key.h"
#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

inline constexpr std::size_t max_members = 32;

struct Share {
  std::uint16_t holder;  // 1..n
  SecretInteger secret;
};

// The parameters that determine the sizes of all numbers in a new deal.
struct Shape {
  std::size_t modulus_bits;
  std::size_t threshold;
  std::size_t members;
};
Shape shape_of(const Sharing& sharing);

struct Bounds {
  std::size_t coefficient_bits;  // R: length of a random coefficient
  std::size_t dealt_bits;        // W: max length of a newly dealt share
  std::size_t share_bits;        // B: max length of a share after all allowed refreshes
};
Bounds bounds_of(const Shape& shape, const Integer& scale);
Bounds fresh_bounds(const Shape& shape);  // for a new deal, whose scale is n!

// Evaluates a polynomial over the integers at 1..`members`. The highest coefficient comes first.
std::vector<Share> evaluate(const std::vector<SecretInteger>& coefficients, std::size_t members);

struct Dealt {
  Sharing sharing;
  std::vector<Share> shares;  // of members 1..n
};
// Splits `key` into shares. Fails with `threshold_invalid` unless 2 <= threshold <= members <= 32.
Result<Dealt> deal(const PrivateKey& key, std::uint16_t threshold, std::size_t members,
                   Entropy& entropy);

// Builds the `Sharing` of a new deal from its public values, deriving K and B. It strips leading
// zeros, but validates nothing.
Sharing fresh_sharing(ByteView modulus, std::uint16_t threshold, ByteView base,
                      const std::vector<Bytes>& verification_keys);

// Checks sizes and ranges only, which takes microseconds. Code that decodes a `Sharing` must call
// this, because the rest of this module assumes that it has passed. Fails with `deal_invalid`.
Status check_form(const Sharing& sharing);

// Validates the public part of a deal. Fails with `deal_invalid` unless:
// - `check_form()` passes, and N has no factor below 2^16.
// - The verification keys are distinct, invertible, and lie on one polynomial in the exponent.
// - The first t shares yield the inverse of e, and the first t - 1 do not.
Status check_sharing(const Sharing& sharing);

// Checks that a newly dealt share is nonzero, has at most W bits and satisfies v^s_i = v_i. Fails
// with `deal_invalid`.
Status check_share(const Sharing& sharing, const Share& share);

// Like `check_share()`, but for a stored share of any epoch, which may have up to B bits.
Status check_stored_share(const Sharing& sharing, const Share& share);

}  // namespace quorate::rsa
