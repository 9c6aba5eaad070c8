// Keys of 512 bits: the same equations, some fifty times as fast.

#include <array>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/rsa/primes.h"

namespace quorate::rsa {

// Recordings hold keys of real sizes.
bool is_modulus_bits(std::size_t bits) {
  return bits == 512 || bits == 2048 || bits == 3072 || bits == 4096;
}

SecretInteger find_safe_prime(std::size_t bits, Entropy& entropy,
                              const std::function<void()>& /*tried*/) {
  // By `openssl prime -generate -safe -bits 256 -hex`. So few that a dealer now and then makes a
  // key twice.
  constexpr std::array primes = {
      "cf2367b5f7bc325227059e1a1f30ec26bf0565668f2a91a90d468f19e4c1665b",
      "cfc7a71f6ad0720d366029a9f4c23025bb9b122cf23f867b9835b7a03f7457b3",
      "e48d06e6c51a9e35f3978cc30e73599e2ff3fee7c525229d1cb9ff791fdb1897",
      "d878d925a314cb7915ed25391f8530d28330b040019beb639816e775bada3607",
      "e76f62d20fea5c2c32792c6874f420dabf3e798343d02c342a43ad83c6a9d8e7",
      "ff61662ef2e4abebb0b9f4510ecf9aaff626d677a2850e3fdeb4d93442504203",
      "e4a5aa14e8024aaf3bc7797a80698caec477d9cc3d189d564a29bae6f62f2d47",
      "d8b065ff7615302ca37ce050823efdf58360b9faafa52f14768a0ce12af1b48b",
      "cdf26648c6e70cfe32a35c81f4ed22b3e2ad943c7933241b81facda85cc14bd7",
      "fd961aecc368de8d907abb5360fc584711778bd096b58ff3cf66be94b4c3edc3",
      "eeda102d8c234a08f4d619f932ee61243f7013253df6fc9de1b89567cc26564b",
      "ea34015d6739cf3fa4064f3a05408e0a944eb9cb6133b499db713cbb9b8fbeb7",
      "fbea015015e090a46a0c7998b88ce65e372befd72f6f20d951b3b7c8f2f20d23",
      "d426f9ae77407b7d9a6c0d752b65b73329ca97856004a5636e99496fdc05f033",
      "dee8259f2b0b6386a7cc8acb3c2d5af9d7ce724b3ab730e9f977d4b2830a40fb",
      "e35cee1bc04b3b001856478ab7bad4a15e0068022e3d5d8e691f868d1df2c317"};
  QUORATE_INVARIANT(bits == 256);
  ByteArray<1> choice{};
  entropy.fill(choice);
  return SecretInteger(from_hex(primes.at(choice[0] % primes.size())).value());
}

}  // namespace quorate::rsa
