#include "proto/release/openpgp_certificate.h"

#include <algorithm>
#include <tuple>

#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"

namespace quorate::openpgp {
namespace {

Result<SelfSignature> self_signature_in(const ParsedSignature& parsed, const Key& key,
                                        const std::string& user_id) {
  SelfSignature self{parsed.time, static_cast<Revoked>(parsed.reason), key.created, 0, user_id};
  self.is_primary = parsed.is_primary;
  if (parsed.key_lifetime_s != 0) self.expires = self.created + parsed.key_lifetime_s;
  QUORATE_CHECK(check_form(self));
  return self;
}

template <typename Iterator>
Iterator find_tag(Iterator from, Iterator to, Tag tag) {
  return std::find_if(from, to, [tag](const Packet& packet) { return packet.tag == tag; });
}

// 0 stands for never.
std::uint64_t earlier_end(std::uint64_t left, std::uint64_t right) {
  return left == 0 || (right != 0 && right < left) ? right : left;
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

bool SelfSignature::is_plain() const {
  return revoked != Revoked::no || (!is_primary && !user_id.empty() &&
                                    user_id.size() <= plain_user_id_limit && is_printable(user_id));
}

Status check_form(const SelfSignature& self) {
  if (self.is_primary && self.user_id.empty())
    return fail(Code::malformed,
                "invalid OpenPGP self-signature: it is marked as primary, but has no user id; the "
                "client that built this signing request is faulty or malicious");
  if (self.revoked > Revoked::retired)
    return fail(Code::malformed,
                "invalid OpenPGP self-signature: there is no such reason for a revocation; the "
                "client is faulty, or from a newer release");
  if (self.revoked != Revoked::no) {
    if (self.expires == 0 && self.user_id.empty()) return Done{};
    return fail(Code::malformed,
                "invalid OpenPGP self-signature: a revocation must have no expiry and no user id");
  }
  if (self.user_id.size() <= user_id_limit) return Done{};
  return fail(Code::malformed, "an OpenPGP user id may have at most 2,048 bytes");
}

Status check_times(const SelfSignature& self, std::uint64_t requested_s) {
  if (self.created > self.time || self.time > requested_s) {
    return fail(Code::validity_not_allowed,
                "an OpenPGP self-signature's time must lie between the key's creation and the "
                "request; check the client's clock");
  }
  if (self.expires == 0 ||
      (self.expires > requested_s && self.expires - self.created <= UINT32_MAX))
    return Done{};
  return fail(Code::validity_not_allowed,
              "an OpenPGP key must expire after the request, and within 136 years of its creation; "
              "correct --valid");
}

Draft draft_of(const SelfSignature& self, const ssh::PublicKey& root) {
  constexpr std::uint8_t certifies_and_signs = 3;
  const auto time = static_cast<std::uint32_t>(self.time);
  encoding::Writer data;
  data.raw(hashed_key(Key{root, static_cast<std::uint32_t>(self.created)}.packet()));
  encoding::Writer more;
  if (self.revoked != Revoked::no) {
    more.u8(2).u8(subpacket::reason).u8(static_cast<std::uint8_t>(self.revoked));
    return draft_of(root, Type::revocation, data.bytes(), time, more.bytes());
  }

  more.u8(2).u8(subpacket::key_flags).u8(certifies_and_signs);
  if (self.expires != 0)
    more.u8(5)
        .u8(subpacket::key_lifetime)
        .u32(static_cast<std::uint32_t>(self.expires - self.created));
  if (self.user_id.empty()) return draft_of(root, Type::direct, data.bytes(), time, more.bytes());
  if (self.is_primary) more.u8(2).u8(subpacket::primary).u8(1);
  data.u8(0xb4).blob(bytes_of(self.user_id));
  return draft_of(root, Type::certification, data.bytes(), time, more.bytes());
}

std::string Certificate::user_id() const {
  for (const auto& [self, signature] : signatures) {
    if (!self.user_id.empty()) return self.user_id;
  }
  return "";
}

Packets Certificate::packets() const {
  Packets all = {key.packet()};
  std::map<std::string, Packets> certified;  // under "", and so first, the direct-key signatures
  for (const auto& [self, signature] : signatures) {
    (self.revoked == Revoked::no ? certified[self.user_id] : all)
        .push_back(signature_packet(draft_of(self, key.root), key, signature));
  }
  for (const auto& [id, its] : certified) {
    if (!id.empty()) all.push_back({Tag::user_id, Bytes(id.begin(), id.end())});
    all.insert(all.end(), its.begin(), its.end());
  }
  return all;
}

Status Certificate::check_created(std::uint64_t created) const {
  if (created == key.created) return Done{};
  return fail(
      Code::field_not_allowed,
      "created: another creation time would change the OpenPGP key, and the root keeps its "
      "fingerprint " +
          key.name() +
          "; the time comes from an imported root's public key file, so use the original file");
}

Status Certificate::check_fits(const SelfSignature& self) const {
  QUORATE_CHECK(check_created(self.created));
  const std::string id = user_id();
  const auto has_it = [&](const auto& entry) { return entry.first.user_id == self.user_id; };
  if (id.empty() || self.user_id.empty() || std::ranges::any_of(signatures, has_it)) return Done{};
  return fail(Code::field_not_allowed,
              "user id: a new one can't be added; the root keeps its first user id, " +
                  printable(id.substr(0, plain_user_id_limit)));
}

Status Certificate::merge(const Certificate& other) {
  QUORATE_CHECK(check_created(other.key.created));
  signatures.insert(other.signatures.begin(), other.signatures.end());
  return Done{};
}

Result<Certificate> verify_certificate(ByteView bytes, const ssh::PublicKey& root) {
  if (bytes.size() > certificate_limit)
    return fail(Code::too_large,
                "a root's OpenPGP certificate may have at most 64 KiB; nodes accept no larger one, "
                "so the node that sent or stored this copy is faulty or malicious");
  const auto foreign = fail(
      Code::malformed,
      "the stored or received OpenPGP certificate is not one that `quorate root certify` made for "
      "this root; that copy is damaged or forged, so check the node or client that it came from");
  QUORATE_TRY(const Packets packets, parse_packets(bytes));
  const std::optional<Key> key = packets.size() < 2 ? std::nullopt : key_in(packets.front());
  if (!key || key->root != root) return foreign;
  Certificate out{*key};
  std::string user_id;
  for (const Packet& packet : std::span(packets).subspan(1)) {
    if (packet.tag == Tag::user_id) {
      user_id = text_of(packet.body);
      continue;
    }
    QUORATE_TRY(const ParsedSignature parsed, parse_signature(packet));
    QUORATE_TRY(const SelfSignature self, self_signature_in(parsed, *key, user_id));
    if (parsed.value.empty() || !out.signatures.emplace(self, parsed.value).second) return foreign;
    if (!is_signed_by(root, draft_of(self, root).message, parsed.value)) {
      return fail(Code::signature_invalid,
                  "a self-signature of the root's OpenPGP certificate does not verify");
    }
  }
  if (text_of(encode(out.packets())) != text_of(bytes)) return foreign;
  return out;
}

Result<KeyringEntry> KeyringEntry::find(std::string_view file, const ssh::PublicKey& root) {
  QUORATE_TRY(const Packets all, read_packets(key_label, file));
  auto primary = find_tag(all.begin(), all.end(), Tag::key);
  for (auto at = primary; at != all.end(); ++at) {
    if (at->tag == Tag::key) primary = at;
    const std::optional<Key> key = key_in(*at);
    if (!key || key->root != root) continue;
    KeyringEntry entry(*key);
    entry.packets_.assign(primary, find_tag(at + 1, all.end(), Tag::key));
    // Nothing else is given out: a secret key may stand behind it in the same file.
    std::erase_if(entry.packets_, [](const Packet& packet) {
      return packet.tag != Tag::key && packet.tag != Tag::subkey && packet.tag != Tag::user_id &&
             packet.tag != Tag::signature && packet.tag != Tag::photo;
    });
    return entry;
  }
  return fail(Code::malformed,
              "the root's public key is not in it: this OpenPGP file holds other keys, or none");
}

std::string KeyringEntry::user_id() const {
  const auto found = find_tag(packets_.begin(), packets_.end(), Tag::user_id);
  return found == packets_.end() ? "" : std::string(text_of(found->body));
}

std::vector<KeyringEntry::Part> KeyringEntry::parts() const {
  const ByteArray<20> primary = fingerprint(packets_.front());
  std::vector<Part> all;
  for (const Packet& packet : packets_) {
    if (packet.tag != Tag::signature) {
      all.push_back({&packet});
      continue;
    }
    const Result<ParsedSignature> parsed = parse_signature(packet);
    if (!parsed || text_of(parsed->issuer) != text_of(ByteView(primary).last(8))) continue;
    Part& part = parsed->type == Type::revocation ? all.front() : all.back();
    if (parsed->type < Type::revocation) {
      if (!part.newest || parsed->time >= part.newest->time) part.newest = *parsed;
    } else if (parsed->type <= Type::user_id_revocation) {
      part.revoked_at = std::max(part.revoked_at.value_or(0), parsed->time);
    }
  }
  std::erase_if(all, [&](const Part& part) {
    if (part.packet->tag == Tag::key) return false;
    if (part.packet->tag == Tag::subkey) return key_in(*part.packet) != key_;
    return !part.newest || (part.revoked_at && *part.revoked_at >= part.newest->time);
  });
  return all;
}

std::vector<std::string> KeyringEntry::live_user_ids() const {
  std::vector<Part> all = parts();
  std::erase_if(all, [](const Part& part) {
    return part.packet->tag != Tag::user_id || part.packet->body.empty();
  });
  std::stable_sort(all.begin(), all.end(), [](const Part& left, const Part& right) {
    return std::tie(left.newest->is_primary, left.newest->time) >
           std::tie(right.newest->is_primary, right.newest->time);
  });
  std::vector<std::string> ids;
  for (const Part& part : all) {
    std::string id(text_of(part.packet->body));
    if (std::ranges::count(ids, id) == 0) ids.push_back(std::move(id));
  }
  return ids;
}

std::uint64_t KeyringEntry::earliest_end(Tag tag) const {
  encoding::Reader primary(packets_.front().body);
  const std::uint64_t created = tag == Tag::subkey || !primary.u8("the version")
                                    ? key_.created
                                    : primary.u32("the time").value_or(0);
  std::uint64_t end = 0;
  for (const Part& part : parts()) {
    if (part.packet->tag == tag && part.newest && part.newest->key_lifetime_s != 0)
      end = earlier_end(end, created + part.newest->key_lifetime_s);
  }
  return end;
}

std::uint64_t KeyringEntry::expires() const {
  const std::uint64_t of_user_ids = earliest_end(Tag::user_id);
  return earlier_end(earlier_end(earliest_end(Tag::key), earliest_end(Tag::subkey)),
                     of_user_ids != 0 ? of_user_ids : earliest_end(Tag::photo));
}

bool KeyringEntry::has_direct_end() const { return earliest_end(Tag::key) != 0; }
bool KeyringEntry::has_photo_end() const { return earliest_end(Tag::photo) != 0; }

bool KeyringEntry::is_revoked() const {
  return std::ranges::any_of(parts(), [](const Part& part) {
    return part.revoked_at && (part.packet->tag == Tag::key || part.packet->tag == Tag::subkey);
  });
}

std::uint64_t KeyringEntry::certified_at() const {
  std::uint32_t time = 0;
  for (const Part& part : parts()) {
    if (part.newest) time = std::max(time, part.newest->time);
  }
  return time;
}

std::string KeyringEntry::text() const { return armour(key_label, packets_); }

void KeyringEntry::add(const Certificate& certificate) {
  auto at = packets_.begin();
  for (const Packet& packet : certificate.packets()) {
    const auto found = std::find(packets_.begin(), packets_.end(), packet);
    if (found != packets_.end()) {
      at = found;
    } else if (packet.tag == Tag::user_id) {
      at = packets_.insert(find_tag(packets_.begin(), packets_.end(), Tag::subkey), packet);
    } else {
      const auto behind = std::find_if(at + 1, packets_.end(), [](const Packet& candidate) {
        return candidate.tag != Tag::signature;
      });
      at = packets_.insert(behind, packet);
    }
  }
}

}  // namespace quorate::openpgp
