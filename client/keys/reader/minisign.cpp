// minisign's secret key: "Ed", "Sc" or two zeros, "B2", salt, operations, memory; then, masked by
// scrypt: id, seed, public key, checksum. minisign has no library.

#include <algorithm>
#include <cctype>

#include <sodium.h>

#include "client/keys/reader/formats.h"
#include "crypto/base/hex.h"
#include "proto/release/minisign.h"

namespace quorate::keys {
namespace {

constexpr std::size_t head_size = 54;
constexpr std::size_t summed_size = 72;
constexpr std::size_t masked_size = summed_size + 32;
// Four and two times what minisign writes.
constexpr std::uint64_t operations_limit = std::uint64_t{1} << 27;
constexpr std::uint64_t memory_limit = std::uint64_t{1} << 31;

std::uint64_t little_endian(ByteView bytes) {
  std::uint64_t value = 0;
  for (std::size_t i = bytes.size(); i-- > 0;) value = value << 8 | bytes[i];
  return value;
}

bool has_right_checksum(ByteView body) {
  SecretBytes<2 + summed_size> summed;
  std::copy_n(body.begin(), summed_size, std::copy_n("Ed", 2, summed.writable().begin()));
  ByteArray<32> sum{};
  crypto_generichash(sum.data(), sum.size(), summed.expose().data(), summed.expose().size(),
                     nullptr, 0);
  return sodium_memcmp(sum.data(), &body[summed_size], sum.size()) == 0;
}

Result<Key> key_in_body(ByteView body) {
  const ByteView id = body.first(8);
  std::string name = to_hex(Bytes(id.rbegin(), id.rend()));
  for (char& digit : name) digit = static_cast<char>(std::toupper(digit));
  QUORATE_TRY(Key key, key_of({body.subspan(8, 32), body.subspan(40, 32)}, "minisign", name));
  minisign::PublicKey half{{}, key.public_key.bytes()};
  std::copy(id.begin(), id.end(), half.id.begin());
  key.public_file = file_text(half);
  return key;
}

}  // namespace

Result<Key> read_minisign(ByteView bytes, const Passphrase& passphrase) {
  if (bytes.size() != head_size + masked_size) return damaged("its line has the wrong length");
  const ByteView body = bytes.subspan(head_size);
  if (bytes[2] == 0) {
    // `minisign -G -W` leaves the checksum empty.
    const bool is_whole = sodium_is_zero(&body[summed_size], 32) == 1 || has_right_checksum(body);
    if (!is_whole) return damaged("its checksum is wrong");
    return key_in_body(body);
  }
  const std::uint64_t operations = little_endian(bytes.subspan(38, 8));
  const std::uint64_t memory = little_endian(bytes.subspan(46, 8));
  if (operations > operations_limit || memory > memory_limit) return too_costly("minisign -C");
  if (!passphrase) return locked(passphrase);
  SecretBytes<masked_size> open;
  if (crypto_pwhash_scryptsalsa208sha256(open.writable().data(), masked_size,
                                         passphrase->expose_text().data(), passphrase->size(),
                                         &bytes[6], operations, memory) != 0) {
    return fail(Code::too_large, "unlocking it takes " + std::to_string(memory >> 20) +
                                     " MiB of memory: use a machine that has so much free");
  }
  for (std::size_t i = 0; i < masked_size; ++i) open.writable()[i] ^= body[i];
  if (!has_right_checksum(open.expose())) return locked(passphrase);
  return key_in_body(open.expose());
}

}  // namespace quorate::keys
