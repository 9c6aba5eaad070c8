#include "proto/release/openpgp_packet.h"

#include <openssl/sha.h>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/lower_case.h"
#include "proto/layout/reader.h"
#include "proto/layout/writer.h"

namespace quorate::openpgp {

namespace {

// The curve's OID, and the start of a number of 263 bits.
constexpr ByteArray<13> before_point = {0x09, 0x2b, 0x06, 0x01, 0x04, 0x01, 0xda,
                                        0x47, 0x0f, 0x01, 0x01, 0x07, 0x40};

// Partial lengths are for streams of data, which neither keys nor signatures are.
Result<std::size_t> new_length(layout::Reader& in) {
  QUORATE_TRY(const std::size_t first, in.u8("a packet's length"));
  if (first < 192) return first;
  if (first == 255) return in.u32("a packet's length");
  QUORATE_TRY(const std::size_t second, in.u8("a packet's length"));
  return (first - 192) * 256 + second + 192;
}

Result<std::size_t> old_length(layout::Reader& in, int form) {
  if (form == 0) return in.u8("a packet's length");
  if (form == 1) return in.u16("a packet's length");
  if (form == 2) return in.u32("a packet's length");
  return in.left();
}

}  // namespace

Bytes encode(const Packets& packets) {
  layout::Writer out;
  for (const Packet& packet : packets) {
    const std::size_t size = packet.body.size();
    out.u8(static_cast<std::uint8_t>(0xc0 | static_cast<int>(packet.tag)));
    if (size < 192) {
      out.u8(static_cast<std::uint8_t>(size));
    } else if (size < 8384) {
      out.u16(static_cast<std::uint16_t>(size - 192 + 0xc000));
    } else {
      out.u8(255).u32(static_cast<std::uint32_t>(size));
    }
    out.raw(packet.body);
  }
  return std::move(out).bytes();
}

Result<Packets> parse_packets(ByteView bytes) {
  layout::Reader in(bytes);
  Packets packets;
  while (in.left() > 0) {
    QUORATE_TRY(const std::uint8_t head, in.u8("a packet"));
    if (head < 0x80) return fail(Code::malformed, "this is no OpenPGP data");
    const bool is_new = head >= 0xc0;
    QUORATE_TRY(const std::size_t size, is_new ? new_length(in) : old_length(in, head & 3));
    QUORATE_TRY(const ByteView body, in.raw(size, "an OpenPGP packet"));
    packets.push_back(
        {static_cast<Tag>(is_new ? head & 63 : head >> 2 & 15), Bytes(body.begin(), body.end())});
  }
  return packets;
}

Result<std::vector<std::pair<std::uint8_t, ByteView>>> parse_subpackets(ByteView bytes) {
  layout::Reader in(bytes);
  std::vector<std::pair<std::uint8_t, ByteView>> all;
  while (in.left() > 0) {
    QUORATE_TRY(const std::size_t size, new_length(in));
    QUORATE_TRY(const ByteView one, in.raw(size, "a subpacket"));
    if (one.empty()) return fail(Code::malformed, "a subpacket has no type");
    all.emplace_back(one[0] & 0x7f, one.subspan(1));
  }
  return all;
}

Packet Key::packet() const {
  return {Tag::key,
          layout::Writer().u8(4).u32(created).u8(eddsa).raw(before_point).raw(point).bytes()};
}

std::string Key::name() const { return in_upper_case(to_hex(fingerprint(packet()))); }

std::optional<Key> key_in(const Packet& packet) {
  const ByteView body = packet.body;
  if ((packet.tag != Tag::key && packet.tag != Tag::subkey) || body.size() != 51)
    return std::nullopt;
  const Key key{*layout::Reader(body.last(32)).array<32>("the key"),
                *layout::Reader(body.subspan(1)).u32("the time")};
  if (key.packet().body != packet.body) return std::nullopt;
  return key;
}

Bytes hashed_key(const Packet& key) {
  return layout::Writer()
      .u8(0x99)
      .u16(static_cast<std::uint16_t>(key.body.size()))
      .raw(key.body)
      .bytes();
}

ByteArray<20> fingerprint(const Packet& key) {
  const Bytes hashed = hashed_key(key);
  ByteArray<20> out{};
  QUORATE_INVARIANT(SHA1(hashed.data(), hashed.size(), out.data()) != nullptr);
  return out;
}

}  // namespace quorate::openpgp
