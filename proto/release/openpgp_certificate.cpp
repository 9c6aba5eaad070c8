#include "proto/release/openpgp_certificate.h"

#include "crypto/base/printable.h"
#include "proto/layout/writer.h"

namespace quorate::openpgp {

namespace {

Result<SelfSignature> self_signature_in(const ParsedSignature& parsed, const Key& key,
                                        const std::string& user_id) {
  SelfSignature self{parsed.time, static_cast<Revoked>(parsed.reason), key.created, 0, user_id};
  if (parsed.key_life_s != 0) self.expires = self.created + parsed.key_life_s;
  QUORATE_CHECK(check_form(self));
  return self;
}

}  // namespace

std::string_view name(Revoked reason) {
  switch (reason) {
    case Revoked::no: break;
    case Revoked::superseded: return "superseded";
    case Revoked::compromised: return "compromised";
    case Revoked::retired: return "retired";
  }
  return "no";
}

Status check_form(const SelfSignature& self) {
  if (self.revoked > Revoked::retired)
    return fail(Code::malformed, "there is no such reason for a revocation");
  if (self.revoked != Revoked::no) {
    if (self.expires == 0 && self.user_id.empty()) return Done{};
    return fail(Code::malformed, "a revocation has neither an end nor a user id");
  }
  if (!self.user_id.empty() && self.user_id.size() <= user_id_limit && is_printable(self.user_id))
    return Done{};
  return fail(Code::malformed,
              "a user id is 1 to 255 characters of printable ASCII, like \"Example Archive "
              "<archive@example.org>\"");
}

Status check_times(const SelfSignature& self, std::uint64_t asked_s) {
  if (self.created > self.time || self.time > asked_s) {
    return fail(Code::validity_not_allowed,
                "a self-signature's time lies between the key's creation and the request");
  }
  if (self.expires == 0 || (self.expires > asked_s && self.expires - self.created <= UINT32_MAX))
    return Done{};
  return fail(Code::validity_not_allowed,
              "a key expires after the request, and within 136 years of its creation");
}

Draft draft_of(const SelfSignature& self, const ByteArray<32>& point) {
  constexpr std::uint8_t certifies_and_signs = 3;
  const auto time = static_cast<std::uint32_t>(self.time);
  layout::Writer data;
  data.raw(hashed_key(Key{point, static_cast<std::uint32_t>(self.created)}.packet()));
  layout::Writer more;
  if (self.revoked != Revoked::no) {
    more.u8(2).u8(subpacket::reason).u8(static_cast<std::uint8_t>(self.revoked));
    return draft_of(Type::revocation, data.bytes(), time, more.bytes());
  }
  data.u8(0xb4).blob(bytes_of(self.user_id));
  more.u8(2).u8(subpacket::key_flags).u8(certifies_and_signs);
  if (self.expires != 0)
    more.u8(5).u8(subpacket::key_life).u32(static_cast<std::uint32_t>(self.expires - self.created));
  return draft_of(Type::certification, data.bytes(), time, more.bytes());
}

std::string Certificate::user_id() const {
  for (const auto& [self, signature] : signatures) {
    if (!self.user_id.empty()) return self.user_id;
  }
  return "";
}

Packets Certificate::packets() const {
  const std::string id = user_id();
  Packets all = {key.packet()};
  Packets certified = {{Tag::user_id, Bytes(id.begin(), id.end())}};
  for (const auto& [self, signature] : signatures) {
    (self.revoked == Revoked::no ? certified : all)
        .push_back(signature_packet(draft_of(self, key.point), key, signature));
  }
  if (!id.empty()) all.insert(all.end(), certified.begin(), certified.end());
  return all;
}

Status Certificate::check_fits(const SelfSignature& self) const {
  if (self.created != key.created)
    return fail(Code::field_not_allowed, "created: the root keeps its fingerprint " + key.name());
  const std::string id = user_id();
  if (id.empty() || self.user_id.empty() || self.user_id == id) return Done{};
  return fail(Code::field_not_allowed, "user id: the root keeps its first, " + id);
}

Status Certificate::merge(const Certificate& other) {
  QUORATE_CHECK(check_fits({.created = other.key.created, .user_id = other.user_id()}));
  signatures.insert(other.signatures.begin(), other.signatures.end());
  return Done{};
}

Result<Certificate> verify_certificate(ByteView bytes, const ed25519::Point& root) {
  if (bytes.size() > certificate_limit)
    return fail(Code::too_large, "a root's certificate has at most 64 KiB");
  const auto foreign = fail(
      Code::malformed, "this is no certificate as `quorate root certify` makes it for this root");
  QUORATE_TRY(const Packets packets, parse_packets(bytes));
  const std::optional<Key> key = packets.size() < 2 ? std::nullopt : key_in(packets.front());
  if (!key || key->point != root.bytes()) return foreign;
  Certificate out{*key};
  std::string user_id;
  for (const Packet& packet : std::span(packets).subspan(1)) {
    if (packet.tag == Tag::user_id) {
      user_id = text_of(packet.body);
      continue;
    }
    QUORATE_TRY(const ParsedSignature parsed, parse_signature(packet));
    QUORATE_TRY(const SelfSignature self, self_signature_in(parsed, *key, user_id));
    if (!parsed.ed25519 || !out.signatures.emplace(self, *parsed.ed25519).second) return foreign;
    if (!ed25519::verifies(root, draft_of(self, key->point).digest, *parsed.ed25519)) {
      return fail(Code::signature_invalid, "a self-signature of the certificate does not hold");
    }
  }
  if (text_of(encode(out.packets())) != text_of(bytes)) return foreign;
  return out;
}

}  // namespace quorate::openpgp
