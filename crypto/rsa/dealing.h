// Dealing an RSA key: Shoup's "Practical Threshold Signatures", with shares over the integers, so that
// any modulus can be shared (docs/protocol/rsa.md).
//
//   the dealer   deal(), then seal() of envelope.h for each member
//   everybody    fresh_sharing() of the numbers that travelled, then check_sharing()
//   a member     open() of envelope.h, then check_share()

#pragma once

#include <vector>

#include "crypto/base/result.h"
#include "crypto/rsa/private_key.h"
#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

inline constexpr std::size_t most_members = 32;

struct Share {
  std::uint16_t holder;  // 1..n
  SecretInteger secret;
};

// All that the sizes of a deal depend on.
struct Shape {
  std::size_t modulus_bits;
  std::size_t threshold;
  std::size_t members;
};
Shape shape_of(const Sharing& sharing);

struct Bounds {
  std::size_t coefficient_bits;  // R
  std::size_t dealt_bits;        // W: of what a dealer hands to a member
  std::size_t share_bits;        // B: of a share, however often it is refreshed
};
Bounds bounds_of(const Shape& shape, const Integer& scale);
Bounds fresh_bounds(const Shape& shape);  // with the scale of a new deal

// Of members 1..n. `coefficients`: the highest first.
std::vector<Share> evaluate(const std::vector<SecretInteger>& coefficients, std::size_t members);

struct Dealt {
  Sharing sharing;
  std::vector<Share> shares;  // of members 1..n
};
// Fails with `threshold_invalid` unless 2 <= threshold <= members <= 32.
Result<Dealt> deal(const PrivateKey& key, std::uint16_t threshold, std::size_t members,
                   Entropy& entropy);

// With the K and B of a new deal. Drops leading zeros, and checks nothing.
Sharing fresh_sharing(ByteView modulus, std::uint16_t threshold, ByteView base,
                      const std::vector<Bytes>& verification_keys);

// Sizes and ranges, in microseconds: for whoever decodes a sharing. Everything else in this module that
// takes a sharing relies on it. Fails with `deal_invalid`.
Status check_form(const Sharing& sharing);

// The form; that N has no small factor; that the verification keys lie on one polynomial, of which t
// give the inverse of e and t - 1 do not. Fails with `deal_invalid`.
Status check_sharing(const Sharing& sharing);

// A share that was just dealt: its size, and v^s = v_i. Fails with `deal_invalid`.
Status check_share(const Sharing& sharing, const Share& share);

// The same of a share of any epoch.
Status check_kept_share(const Sharing& sharing, const Share& share);

}  // namespace quorate::rsa
