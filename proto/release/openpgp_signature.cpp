#include "proto/release/openpgp_signature.h"

#include <sodium.h>

#include "proto/encoding/reader.h"
#include "proto/encoding/sha256.h"
#include "proto/encoding/writer.h"
#include "proto/ssh/key_fields.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::openpgp {

namespace {

Bytes message_of(Type type, ByteView data, ByteView hashed) {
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
  if (hashed[2] == rsa_suite.algorithm) return all;
  Bytes digest(crypto_hash_sha512_BYTES);
  crypto_hash_sha512(digest.data(), all.data(), all.size());
  return digest;
}

Bytes with_leading_zeros(ByteView number, std::size_t size) {
  Bytes out(size - std::min(size, number.size()));
  append(out, number);
  return out;
}

Status read_value(layout::Reader& in, std::uint8_t algorithm, Bytes& value) {
  if (algorithm == rsa_suite.algorithm) {
    QUORATE_TRY(const ByteView number, read_mpi(in));
    append(value, number);
  }
  while (algorithm == eddsa_suite.algorithm && value.size() < sizeof(ed25519::Signature)) {
    QUORATE_TRY(const ByteView half, read_mpi(in));
    if (half.size() > 32) return fail(Code::malformed, "a number is too long for Ed25519");
    append(value, with_leading_zeros(half, 32));
  }
  return Done{};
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
    if (type == subpacket::primary) out.is_primary = value.u8("the flag").value_or(0) != 0;
    if ((type == subpacket::issuer || type == subpacket::issuer_fingerprint) && body.size() >= 8)
      out.issuer.assign(body.end() - 8, body.end());
  }
  return Done{};
}

}  // namespace

Draft draft_of(const ssh::PublicKey& root, Type type, ByteView data, std::uint32_t time,
               ByteView more) {
  const Suite suite = suite_of(root);
  layout::Writer hashed;
  hashed.u8(4).u8(static_cast<std::uint8_t>(type)).u8(suite.algorithm).u8(suite.hash);
  hashed.count(6 + more.size()).u8(5).u8(subpacket::time).u32(time).raw(more);
  return {hashed.bytes(), message_of(type, data, hashed.bytes())};
}

Packet signature_packet(const Draft& draft, const Key& key, ByteView signature) {
  const ByteArray<20> issuer = fingerprint(key.packet());
  layout::Writer hints;
  hints.u8(9).u8(subpacket::issuer).raw(ByteView(issuer).last(8));
  hints.u8(22).u8(subpacket::issuer_fingerprint).u8(4).raw(issuer);
  layout::Writer out;
  out.raw(draft.hashed).count(hints.bytes().size()).raw(hints.bytes());
  if (suite_of(key.root) == rsa_suite) {
    const ByteArray<32> digest = layout::sha256({draft.message});
    out.raw(ByteView(digest).first(2)).raw(mpi(signature));
  } else {
    out.raw(ByteView(draft.message).first(2));
    out.raw(mpi(signature.first(32))).raw(mpi(signature.last(32)));
  }
  return {Tag::signature, std::move(out).bytes()};
}

Bytes ParsedSignature::message(ByteView data) const { return message_of(type, data, hashed); }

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
  QUORATE_CHECK(read_value(in, head[2], out.value));
  return out;
}

bool is_signed_by(const ssh::PublicKey& root, ByteView message, ByteView signature) {
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(root.blob());
  if (!fields) return false;
  if (suite_of(root) == rsa_suite) {
    const Bytes whole = with_leading_zeros(signature, fields->modulus.size());
    return ssh::verify(root, ssh::Writer().text("rsa-sha2-256").string(whole).bytes(), message)
        .has_value();
  }
  const Result<ed25519::Point> point = ed25519::Point::parse(fields->point);
  return point && signature.size() == sizeof(ed25519::Signature) &&
         ed25519::verifies(*point, message, signature);
}

}  // namespace quorate::openpgp
