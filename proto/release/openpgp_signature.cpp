#include "proto/release/openpgp_signature.h"

#include <sodium.h>
#include <bit>

#include "proto/layout/reader.h"
#include "proto/layout/writer.h"

namespace quorate::openpgp {

namespace {

constexpr std::uint8_t sha512 = 10;

ByteArray<64> digest_of(Type type, ByteView data, ByteView hashed) {
  Bytes all;
  while (type == Type::text) {
    const std::size_t end = text_of(data).find('\n');
    if (end == std::string_view::npos) break;
    append(all, data.first(text_of(data.first(end)).find_last_not_of('\r') + 1));
    append(all, bytes_of("\r\n"));
    data = data.subspan(end + 1);
  }
  append(all, data);
  append(all, layout::Writer()
                  .raw(hashed)
                  .u8(4)
                  .u8(0xff)
                  .u32(static_cast<std::uint32_t>(hashed.size()))
                  .bytes());
  ByteArray<64> digest{};
  crypto_hash_sha512(digest.data(), all.data(), all.size());
  return digest;
}

void write_mpi(layout::Writer& out, ByteView number) {
  while (!number.empty() && number[0] == 0) number = number.subspan(1);
  const auto unused = static_cast<std::size_t>(number.empty() ? 0 : std::countl_zero(number[0]));
  out.u16(static_cast<std::uint16_t>(number.size() * 8 - unused)).raw(number);
}

Result<ed25519::Signature> read_mpis(layout::Reader& in) {
  ed25519::Signature signature{};
  for (const int end : {32, 64}) {
    QUORATE_TRY(const std::size_t bits, in.u16("a number's length"));
    QUORATE_TRY(ByteView number, in.raw((bits + 7) / 8, "a number"));
    while (!number.empty() && number[0] == 0) number = number.subspan(1);
    if (number.size() > 32) return fail(Code::malformed, "a number is too long for Ed25519");
    std::copy_backward(number.begin(), number.end(), signature.begin() + end);
  }
  return signature;
}

Status read_area(layout::Reader& in, ParsedSignature& out) {
  QUORATE_TRY(const std::size_t size, in.u16("the subpackets' length"));
  QUORATE_TRY(const ByteView area, in.raw(size, "the subpackets"));
  // What is broken there says nothing; the signature may hold all the same.
  const auto all = parse_subpackets(area);
  if (!all) return Done{};
  for (const auto& [type, body] : *all) {
    layout::Reader value(body);
    if (type == subpacket::time) out.time = value.u32("the time").value_or(0);
    if (type == subpacket::key_life) out.key_life_s = value.u32("the expiry").value_or(0);
    if (type == subpacket::reason) out.reason = value.u8("the reason").value_or(0);
    if ((type == subpacket::issuer || type == subpacket::issuer_fingerprint) && body.size() >= 8)
      out.issuer.assign(body.end() - 8, body.end());
  }
  return Done{};
}

}  // namespace

Draft draft_of(Type type, ByteView data, std::uint32_t time, ByteView more) {
  layout::Writer hashed;
  hashed.u8(4).u8(static_cast<std::uint8_t>(type)).u8(eddsa).u8(sha512).count(6 + more.size());
  hashed.u8(5).u8(subpacket::time).u32(time).raw(more);
  return {hashed.bytes(), digest_of(type, data, hashed.bytes())};
}

Packet signature_packet(const Draft& draft, const Key& key, const ed25519::Signature& signature) {
  const ByteArray<20> issuer = fingerprint(key.packet());
  layout::Writer hints;
  hints.u8(9).u8(subpacket::issuer).raw(ByteView(issuer).last(8));
  hints.u8(22).u8(subpacket::issuer_fingerprint).u8(4).raw(issuer);
  layout::Writer out;
  out.raw(draft.hashed)
      .count(hints.bytes().size())
      .raw(hints.bytes())
      .raw(ByteView(draft.digest).first(2));
  write_mpi(out, ByteView(signature).first(32));
  write_mpi(out, ByteView(signature).last(32));
  return {Tag::signature, std::move(out).bytes()};
}

ByteArray<64> ParsedSignature::digest(ByteView data) const { return digest_of(type, data, hashed); }

Result<ParsedSignature> parse_signature(const Packet& packet) {
  layout::Reader in(packet.body);
  QUORATE_TRY(const ByteView head, in.raw(4, "a signature"));
  if (packet.tag != Tag::signature || head[0] != 4)
    return fail(Code::malformed, "this is no OpenPGP signature of version 4");
  ParsedSignature out;
  out.type = static_cast<Type>(head[1]);
  QUORATE_CHECK(read_area(in, out));
  append(out.hashed, ByteView(packet.body).first(packet.body.size() - in.left()));
  ParsedSignature hints;
  QUORATE_CHECK(read_area(in, hints));
  if (out.issuer.empty()) out.issuer = hints.issuer;
  QUORATE_CHECK(in.raw(2, "the digest's start"));
  if (head[2] == eddsa) {
    QUORATE_TRY(out.ed25519, read_mpis(in));
  }
  return out;
}

}  // namespace quorate::openpgp
