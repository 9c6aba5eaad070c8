#include "proto/release/openpgp.h"

#include <openssl/sha.h>
#include <sodium.h>

#include <bit>
#include <boost/crc.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/sha256.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::openpgp {
namespace {

// The curve's OID, and the start of a number of 263 bits.
constexpr ByteArray<13> before_point = {0x09, 0x2b, 0x06, 0x01, 0x04, 0x01, 0xda,
                                        0x47, 0x0f, 0x01, 0x01, 0x07, 0x40};

// Partial lengths are for streams of data, which neither keys nor signatures are.
Result<std::size_t> new_length(encoding::Reader& in) {
  QUORATE_TRY(const std::size_t first, in.u8("a packet's length"));
  if (first < 192) return first;
  if (first == 255) return in.u32("a packet's length");
  QUORATE_TRY(const std::size_t second, in.u8("a packet's length"));
  return (first - 192) * 256 + second + 192;
}

Result<std::size_t> old_length(encoding::Reader& in, int form) {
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
Result<Key> claimed_key(encoding::Reader in) {
  QUORATE_CHECK(in.u8("the version"));
  QUORATE_TRY(const std::uint32_t created, in.u32("the time"));
  QUORATE_TRY(const std::uint8_t algorithm, in.u8("the algorithm"));
  if (algorithm == rsa_suite.algorithm) {
    QUORATE_TRY(const ByteView modulus, read_mpi(in));
    if (modulus.empty() || modulus.size() > 512)
      return fail(Code::malformed,
                  "the OpenPGP key's RSA modulus is empty or longer than 4096 bits, so it is not a "
                  "root's key");
    return Key{ssh::PublicKey::of_rsa_root(modulus), created};
  }
  QUORATE_CHECK(in.raw(before_point.size(), "the curve"));
  QUORATE_TRY(const ed25519::Point point, in.point("the key"));
  return Key{ssh::PublicKey::of(point), created};
}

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
  append(all, encoding::Writer()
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

Status read_value(encoding::Reader& in, std::uint8_t algorithm, Bytes& value) {
  if (algorithm == rsa_suite.algorithm) {
    QUORATE_TRY(const ByteView number, read_mpi(in));
    append(value, number);
  }
  while (algorithm == eddsa_suite.algorithm && value.size() < sizeof(ed25519::Signature)) {
    QUORATE_TRY(const ByteView half, read_mpi(in));
    if (half.size() > 32)
      return fail(Code::malformed, "malformed OpenPGP signature: a number is too long for Ed25519");
    append(value, with_leading_zeros(half, 32));
  }
  return Done{};
}

// Those inside a signature: type and body.
Result<std::vector<std::pair<std::uint8_t, ByteView>>> parse_subpackets(ByteView bytes) {
  encoding::Reader in(bytes);
  std::vector<std::pair<std::uint8_t, ByteView>> all;
  while (in.left() > 0) {
    QUORATE_TRY(const std::size_t size, new_length(in));
    QUORATE_TRY(const ByteView subpacket, in.raw(size, "a subpacket"));
    if (subpacket.empty())
      return fail(Code::malformed, "malformed OpenPGP signature: a subpacket has no type");
    all.emplace_back(subpacket[0] & 0x7f, subpacket.subspan(1));
  }
  return all;
}

Status read_area(encoding::Reader& in, ParsedSignature& out) {
  QUORATE_TRY(const std::size_t size, in.u16("the subpackets' length"));
  QUORATE_TRY(const ByteView area, in.raw(size, "the subpackets"));
  // What is broken there says nothing; the signature may hold all the same.
  const auto all = parse_subpackets(area);
  if (!all) return Done{};
  for (const auto& [type, body] : *all) {
    encoding::Reader value(body);
    if (type == subpacket::time) out.time = value.u32("the time").value_or(0);
    if (type == subpacket::key_lifetime) out.key_lifetime_s = value.u32("the expiry").value_or(0);
    if (type == subpacket::reason) out.reason = value.u8("the reason").value_or(0);
    if (type == subpacket::primary) out.is_primary = value.u8("the flag").value_or(0) != 0;
    if ((type == subpacket::issuer || type == subpacket::issuer_fingerprint) && body.size() >= 8)
      out.issuer.assign(body.end() - 8, body.end());
  }
  return Done{};
}

constexpr std::string_view message_label = "SIGNED MESSAGE";

std::string begin_line(std::string_view label) {
  return "-----BEGIN PGP " + std::string(label) + "-----";
}
std::string end_line(std::string_view label) {
  return "-----END PGP " + std::string(label) + "-----";
}

std::string_view trimmed(std::string_view line) {
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

// From the first line of a clear-signed file up to its signature.
std::string clear_text(std::string_view framed) {
  std::vector<std::string_view> lines = split(framed, '\n');
  lines.pop_back();
  std::string text;
  bool is_header = true;
  for (std::string_view line : lines) {
    release::skip(line, "- ");
    if (!is_header) text.append(trimmed(line)).append("\n");
    if (trimmed(line).empty()) is_header = false;
  }
  if (!text.empty()) text.pop_back();
  return text;
}

}  // namespace

Bytes encode(const Packets& packets) {
  encoding::Writer out;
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
  encoding::Reader in(bytes);
  Packets packets;
  while (in.left() > 0) {
    QUORATE_TRY(const std::uint8_t head, in.u8("a packet"));
    if (head < 0x80) return fail(Code::malformed, "this is not OpenPGP data");
    const bool is_new = head >= 0xc0;
    QUORATE_TRY(const std::size_t size, is_new ? new_length(in) : old_length(in, head & 3));
    QUORATE_TRY(const ByteView body, in.raw(size, "an OpenPGP packet"));
    packets.push_back(
        {static_cast<Tag>(is_new ? head & 63 : head >> 2 & 15), Bytes(body.begin(), body.end())});
  }
  return packets;
}

Bytes mpi(ByteView number) {
  number = significant_part(number);
  const auto unused = static_cast<std::size_t>(number.empty() ? 0 : std::countl_zero(number[0]));
  return encoding::Writer().count(number.size() * 8 - unused).raw(number).bytes();
}

Result<ByteView> read_mpi(encoding::Reader& in) {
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
  encoding::Writer out;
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
  Result<Key> key = claimed_key(encoding::Reader(packet.body));
  if (!key || key->packet().body != packet.body) return std::nullopt;
  return *std::move(key);
}

Bytes hashed_key(const Packet& key) {
  return encoding::Writer()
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

Draft draft_of(const ssh::PublicKey& root, Type type, ByteView data, std::uint32_t time,
               ByteView more) {
  const Suite suite = suite_of(root);
  encoding::Writer hashed;
  hashed.u8(4).u8(static_cast<std::uint8_t>(type)).u8(suite.algorithm).u8(suite.hash);
  hashed.count(6 + more.size()).u8(5).u8(subpacket::time).u32(time).raw(more);
  return {hashed.bytes(), message_of(type, data, hashed.bytes())};
}

Packet signature_packet(const Draft& draft, const Key& key, ByteView signature) {
  const ByteArray<20> issuer = fingerprint(key.packet());
  encoding::Writer hints;
  hints.u8(9).u8(subpacket::issuer).raw(ByteView(issuer).last(8));
  hints.u8(22).u8(subpacket::issuer_fingerprint).u8(4).raw(issuer);
  encoding::Writer out;
  out.raw(draft.hashed).count(hints.bytes().size()).raw(hints.bytes());
  if (suite_of(key.root) == rsa_suite) {
    const ByteArray<32> digest = encoding::sha256({draft.message});
    out.raw(ByteView(digest).first(2)).raw(mpi(signature));
  } else {
    out.raw(ByteView(draft.message).first(2));
    out.raw(mpi(signature.first(32))).raw(mpi(signature.last(32)));
  }
  return {Tag::signature, std::move(out).bytes()};
}

Bytes ParsedSignature::message(ByteView data) const { return message_of(type, data, hashed); }

Result<ParsedSignature> parse_signature(const Packet& packet) {
  encoding::Reader in(packet.body);
  QUORATE_TRY(const ByteView head, in.raw(4, "a signature"));
  if (packet.tag != Tag::signature || head[0] != 4)
    return fail(Code::malformed, "this is not an OpenPGP signature of version 4");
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

std::string armour(std::string_view label, const Packets& packets) {
  const Bytes bytes = encode(packets);
  const std::string digits = ssh::to_base64(bytes);
  std::string text = begin_line(label) + "\n\n";
  for (std::size_t at = 0; at < digits.size(); at += 64) text += digits.substr(at, 64) + "\n";
  boost::crc_basic<24> crc(0x864cfb, 0xb704ce);
  crc.process_bytes(bytes.data(), bytes.size());
  const Bytes sum = encoding::Writer().u32(crc.checksum()).bytes();
  return text + "=" + ssh::to_base64(ByteView(sum).last(3)) + "\n" + end_line(label) + "\n";
}

Result<Packets> read_packets(std::string_view label, std::string_view file) {
  const std::string begin = begin_line(label);
  const std::string end = end_line(label);
  if (file.find(begin) == std::string_view::npos) return parse_packets(bytes_of(file));
  Bytes bytes;
  std::string digits;
  bool is_inside = false;
  for (std::string_view line : split(text::without_bom(file), '\n')) {
    line = trimmed(line);
    if (!is_inside) {
      is_inside = line.ends_with(begin);
    } else if (line.ends_with(end)) {
      std::erase_if(digits, [](char c) { return c == ' ' || c == '\t'; });
      QUORATE_TRY(const Bytes inside, ssh::from_base64(std::exchange(digits, {})));
      append(bytes, inside);
      is_inside = false;
    } else {
      const bool is_checksum = line.size() >= 5 && line[line.size() - 5] == '=';
      if (!is_checksum && line.find(':') == std::string_view::npos) digits += line;
    }
  }
  if (is_inside)
    return fail(Code::malformed,
                "the OpenPGP armour is truncated: the line " + end + " is missing");
  return parse_packets(bytes);
}

std::string clear_signed(std::string_view text, const Packets& signatures) {
  const Suite suite = signatures.empty() ? eddsa_suite : suite_of(signatures.back());
  return begin_line(message_label) + "\nHash: " + std::string(suite.hash_name) + "\n\n" +
         std::string(text) + "\n" + armour(signature_label, signatures);
}

Result<SignedFile> read_signed(std::string_view file) {
  SignedFile out;
  const std::string begin = "\n" + begin_line(signature_label);

  std::size_t at = 0;
  if (file.starts_with("object ")) {
    at = file.rfind(begin) + 1;
    out.text = file.substr(0, at);
  } else if (file.starts_with(begin_line(message_label))) {
    at = file.find(begin) + 1;
    out.text = clear_text(file.substr(0, at));
  }
  if (out.text && file.find("-----BEGIN", at + 1) != std::string_view::npos)
    return fail(
        Code::malformed,
        "the file has more than one signed part, and OpenPGP tools differ in which they read");
  QUORATE_TRY(out.signatures, read_packets(signature_label, file.substr(at)));
  if (out.signatures.empty())
    return fail(Code::malformed, "there is no OpenPGP signature in the file");
  return out;
}

}  // namespace quorate::openpgp
