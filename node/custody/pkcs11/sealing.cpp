#include "node/custody/pkcs11/sealing.h"

#include <algorithm>

#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::custody::pkcs11 {
namespace {

using layout::Reader;

// In front of what has more to say than a way, the seal key's id and the canary; no way's number.
constexpr std::uint8_t longer_form = 0;
constexpr std::size_t longest_mac_key = 512;

Result<Way> way_of(std::uint8_t number) {
  const Way way{number};
  if (std::find(every_way.begin(), every_way.end(), way) == every_way.end()) {
    return fail(Code::io, "the token seals in a way that this release does not know");
  }
  return way;
}

Result<Sealing> read_sealing(Reader reader) {
  Sealing sealing;
  QUORATE_TRY(std::uint8_t number, reader.u8("way"));
  const bool is_longer = number == longer_form;
  if (is_longer) {
    QUORATE_TRY(number, reader.u8("way"));
  }
  QUORATE_TRY(sealing.way, way_of(number));
  QUORATE_TRY(sealing.seal_key, reader.array<16>("seal key"));
  if (is_longer) {
    QUORATE_TRY(const std::uint8_t shares, reader.u8("shares"));
    if (shares > 1)
      return fail(Code::io, "shares are sealed in a way that this release does not know");
    sealing.shares = shares == 0 ? Sealing::Shares::own_keys : Sealing::Shares::seal_key;
    QUORATE_TRY(const std::uint8_t length, reader.u8("label"));
    QUORATE_TRY(const ByteView label, reader.raw(length, "label"));
    sealing.existing_key = text_of(label);
    QUORATE_TRY(const ByteView mac_key, reader.blob(longest_mac_key, "MAC key"));
    sealing.mac_key.assign(mac_key.begin(), mac_key.end());
  }
  QUORATE_TRY(const ByteView canary, reader.raw(reader.left(), "canary"));
  sealing.canary.assign(canary.begin(), canary.end());
  return sealing;
}

}  // namespace

Bytes encode(const Sealing& sealing) {
  const auto way = static_cast<std::uint8_t>(sealing.way);
  const bool is_short = sealing.existing_key.empty() && sealing.mac_key.empty() &&
                        sealing.shares == Sealing::Shares::own_keys;
  layout::Writer out;
  if (!is_short) out.u8(longer_form);
  out.u8(way).raw(sealing.seal_key);
  if (!is_short) {
    out.u8(static_cast<std::uint8_t>(sealing.shares));
    out.str(sealing.existing_key).blob(sealing.mac_key);
  }
  return std::move(out.raw(sealing.canary)).bytes();
}

Result<Sealing> decode_sealing(ByteView bytes) {
  Result<Sealing> sealing = read_sealing(Reader(bytes));
  if (!sealing) return fail(Code::io, "node.db, the token's facts: " + sealing.error().message);
  return sealing;
}

}  // namespace quorate::custody::pkcs11
