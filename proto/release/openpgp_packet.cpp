#include "proto/release/openpgp_packet.h"

#include <openssl/sha.h>
#include <bit>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/lower_case.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"
#include "proto/ssh/key_fields.h"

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

ByteView significant_part(ByteView number) {
  while (!number.empty() && number[0] == 0) number = number.subspan(1);
  return number;
}

// The caller compares the whole packet.
Result<Key> claimed_key(layout::Reader in) {
  QUORATE_CHECK(in.u8("the version"));
  QUORATE_TRY(const std::uint32_t created, in.u32("the time"));
  QUORATE_TRY(const std::uint8_t algorithm, in.u8("the algorithm"));
  if (algorithm == rsa_suite.algorithm) {
    QUORATE_TRY(const ByteView modulus, read_mpi(in));
    if (modulus.empty() || modulus.size() > 512) return fail(Code::malformed, "no root's modulus");
    return Key{ssh::PublicKey::of_rsa_root(modulus), created};
  }
  QUORATE_CHECK(in.raw(before_point.size(), "the curve"));
  QUORATE_TRY(const ed25519::Point point, in.point("the key"));
  return Key{ssh::PublicKey::of(point), created};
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

Bytes mpi(ByteView number) {
  number = significant_part(number);
  const auto unused = static_cast<std::size_t>(number.empty() ? 0 : std::countl_zero(number[0]));
  return layout::Writer().count(number.size() * 8 - unused).raw(number).bytes();
}

Result<ByteView> read_mpi(layout::Reader& in) {
  QUORATE_TRY(const std::size_t bits, in.u16("a number's length"));
  QUORATE_TRY(const ByteView number, in.raw((bits + 7) / 8, "a number"));
  return significant_part(number);
}

Suite suite_of(const ssh::PublicKey& root) {
  return root.kind() == ssh::KeyKind::rsa ? rsa_suite : eddsa_suite;
}

Suite suite_of(const Packet& signature) {
  const bool is_rsa = signature.body.size() > 2 && signature.body[2] == rsa_suite.algorithm;
  return is_rsa ? rsa_suite : eddsa_suite;
}

Packet Key::packet() const {
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(root.blob());
  QUORATE_INVARIANT(fields.has_value());
  layout::Writer out;
  out.u8(4).u32(created).u8(suite_of(root).algorithm);
  if (suite_of(root) == rsa_suite) {
    out.raw(mpi(fields->modulus)).raw(mpi(fields->exponent));
  } else {
    out.raw(before_point).raw(fields->point);
  }
  return {Tag::key, std::move(out).bytes()};
}

std::string Key::name() const { return in_upper_case(to_hex(fingerprint(packet()))); }

std::optional<Key> key_in(const Packet& packet) {
  if (packet.tag != Tag::key && packet.tag != Tag::subkey) return std::nullopt;
  Result<Key> key = claimed_key(layout::Reader(packet.body));
  if (!key || key->packet().body != packet.body) return std::nullopt;
  return *std::move(key);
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
