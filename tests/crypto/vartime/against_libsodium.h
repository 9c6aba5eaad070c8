// Any bytes as a case in which both builds of the curve must say what libsodium says: for the tests
// and the fuzzer.

#pragma once

#include <sodium.h>
#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/ed25519/foreign_key.h"
#include "crypto/vartime/curve.h"

namespace quorate::testing {

using Bytes32 = ByteArray<32>;

// None where one is off the curve.
inline std::optional<Bytes32> sodium_sum(const Bytes32& a, const Bytes32& b) {
  Bytes32 sum;
  if (crypto_core_ed25519_add(sum.data(), a.data(), b.data()) != 0) return std::nullopt;
  return sum;
}

inline Bytes32 sodium_reduced(ByteView bytes) {
  ByteArray<64> wide{};
  std::ranges::copy(bytes, wide.begin());
  Bytes32 scalar;
  crypto_core_ed25519_scalar_reduce(scalar.data(), wide.data());
  return scalar;
}

// scalar·B + torsion·(a point of order 8)
inline Bytes32 sodium_point(const Bytes32& scalar, unsigned torsion) {
  static const auto small = [] {
    const auto eighth =
        *from_hex_exactly<32>("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a");
    std::array<Bytes32, 8> all{{{1}}};
    for (std::size_t i = 1; i < all.size(); ++i) all[i] = *sodium_sum(all[i - 1], eighth);
    return all;
  }();
  Bytes32 point;
  if (crypto_scalarmult_ed25519_base_noclamp(point.data(), scalar.data()) != 0) point = {1};
  return torsion % 8 == 0 ? point : *sodium_sum(point, small[torsion % 8]);
}

inline Bytes32 sodium_multiply_add(const Bytes32& a, const Bytes32& b, const Bytes32& c) {
  Bytes32 out;
  crypto_core_ed25519_scalar_mul(out.data(), a.data(), b.data());
  crypto_core_ed25519_scalar_add(out.data(), out.data(), c.data());
  return out;
}

inline bool decodes_alike(const vartime::Curve& curve, const Bytes32& encoding) {
  const auto decoded = curve.decode(encoding);
  vartime::Decoded strict{encoding, {}};
  const bool is_taken = curve.decode_prime_order({&strict, 1});
  return decoded.has_value() == (sodium_sum(encoding, {1}) == encoding) &&
         is_taken == (crypto_core_ed25519_is_valid_point(encoding.data()) == 1) &&
         (!is_taken || strict.x == decoded->x);
}

// 65 bytes a term: the point's logarithm, the scalar, and its torsion and whether it has a table.
inline bool sums_alike(const vartime::Curve& curve, ByteView input) {
  std::vector<vartime::Term> terms;
  std::vector<vartime::Decoded> points;
  std::vector<std::shared_ptr<const vartime::Table>> tables;
  Bytes32 total{};
  unsigned total_torsion = 0;
  bool are_of_prime_order = true;
  for (; input.size() >= 65; input = input.subspan(65)) {
    const Bytes32 logarithm = sodium_reduced(input.first(32));
    const Bytes32 scalar = sodium_reduced(input.subspan(32, 32));
    const unsigned torsion = input[64] < 64 ? input[64] % 8 : 0;
    const auto point = curve.decode(sodium_point(logarithm, torsion));
    if (!point || curve.has_small_order(*point) != (logarithm == Bytes32{})) return false;
    const auto size = input[64] % 2 == 0 ? vartime::TableSize::small : vartime::TableSize::large;
    terms.push_back(
        {scalar, *point,
         input[64] % 7 == 1 ? tables.emplace_back(curve.table_of(*point, size)).get() : nullptr});
    points.push_back({point->encoding, {}});
    total = sodium_multiply_add(scalar, logarithm, total);
    total_torsion += torsion * scalar[0];
    are_of_prime_order &= torsion == 0 && logarithm != Bytes32{};
  }
  std::vector<vartime::Decoded> trusted = points;
  if (curve.decode_prime_order(points) != are_of_prime_order) return false;
  if (are_of_prime_order &&
      (!curve.find_each_x(trusted) ||
       !std::ranges::equal(trusted, points, {}, &vartime::Decoded::x, &vartime::Decoded::x)))
    return false;
  for (std::size_t i = 0; are_of_prime_order && i < terms.size(); ++i) terms[i].point = points[i];
  const vartime::Decoded sum = curve.sum(terms);
  return sum.encoding == sodium_point(total, total_torsion) &&
         sum.x == curve.decode(sum.encoding)->x;
}

// 67 bytes: a signature by key and nonce with any torsion, where verifiers with and without the
// cofactor differ; and the same with a bit flipped. Often enough that the key gets its table. None
// where the verdicts differ; else libsodium's of the first.
inline std::optional<bool> verifies_alike(ByteView input) {
  const Bytes32 secret = sodium_reduced(input.first(32));
  const Bytes32 nonce = sodium_reduced(input.subspan(32, 32));
  const Bytes32 key = sodium_point(secret, input[64]);
  Bytes signature;
  append(signature, sodium_point(nonce, input[65]));
  Bytes hashed = signature;
  append(hashed, key);
  append(hashed, input);
  ByteArray<64> challenge;
  crypto_hash_sha512(challenge.data(), hashed.data(), hashed.size());
  append(signature, sodium_multiply_add(sodium_reduced(challenge), secret, nonce));
  const auto by_sodium = [&] {
    return crypto_sign_verify_detached(signature.data(), input.data(), input.size(), key.data()) ==
           0;
  };
  const bool holds = by_sodium();
  for (int again = 0; again < 5; ++again) {
    if (ed25519::verifies_for(key, input, signature) != holds) return std::nullopt;
  }
  signature[input[66] % 64] ^= static_cast<std::uint8_t>(1 << input[65] / 32);
  if (ed25519::verifies_for(key, input, signature) != by_sodium()) return std::nullopt;
  return holds;
}

}  // namespace quorate::testing
