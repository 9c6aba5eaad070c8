// The public description of a shared RSA key. Numbers in a `Sharing` are big-endian, without
// leading zeros. Comments in this module use the symbols of docs/protocol/rsa.md:
//
//   N, e, d   modulus, public exponent (always 65537) and private exponent
//   t, n, D   threshold, number of members, and n!
//   s_i       member i's share: f(i), for an integer polynomial f with f(0) = K·d
//   v, v_i    a random square modulo N, and member i's verification key v^s_i

#pragma once

#include <cstdint>
#include <vector>

#include "crypto/base/bytes.h"

namespace quorate::rsa {

struct Sharing {
  Bytes modulus;                 // N
  Bytes scale;                   // K: the shared secret is K times the private exponent
  std::uint32_t share_bits = 0;  // B: max length of a share
  std::uint32_t refreshes = 0;
  std::uint16_t threshold = 0;
  Bytes base;                            // v
  std::vector<Bytes> verification_keys;  // v_1 .. v_n

  friend bool operator==(const Sharing& a, const Sharing& b);
};

// One dealer's contribution to a refresh or reshare (see resharing.h).
struct SubDeal {
  // v^c for each coefficient c except the constant term, lowest first, padded to the length of N.
  std::vector<Bytes> commitments;
  std::vector<Bytes> envelopes;  // for receivers 1..n
};

}  // namespace quorate::rsa
