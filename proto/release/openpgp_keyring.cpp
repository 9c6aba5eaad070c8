#include "proto/release/openpgp_keyring.h"

#include <algorithm>
#include <tuple>

#include "proto/release/openpgp_armour.h"

namespace quorate::openpgp {

namespace {

template <typename Iterator>
Iterator find_tag(Iterator from, Iterator to, Tag tag) {
  return std::find_if(from, to, [tag](const Packet& one) { return one.tag == tag; });
}

// 0 stands for never.
std::uint64_t earlier_end(std::uint64_t one, std::uint64_t other) {
  return one == 0 || (other != 0 && other < one) ? other : one;
}

}  // namespace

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
    std::erase_if(entry.packets_, [](const Packet& one) {
      return one.tag != Tag::key && one.tag != Tag::subkey && one.tag != Tag::user_id &&
             one.tag != Tag::signature && one.tag != Tag::photo;
    });
    return entry;
  }
  return fail(Code::malformed, "the root's public key is not in it");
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
    const Result<ParsedSignature> one = parse_signature(packet);
    if (!one || text_of(one->issuer) != text_of(ByteView(primary).last(8))) continue;
    Part& part = one->type == Type::revocation ? all.front() : all.back();
    if (one->type < Type::revocation) {
      if (!part.newest || one->time >= part.newest->time) part.newest = *one;
    } else if (one->type <= Type::user_id_revocation) {
      part.revoked_at = std::max(part.revoked_at.value_or(0), one->time);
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
  std::stable_sort(all.begin(), all.end(), [](const Part& one, const Part& other) {
    return std::tie(one.newest->is_primary, one.newest->time) >
           std::tie(other.newest->is_primary, other.newest->time);
  });
  std::vector<std::string> ids;
  for (const Part& part : all) {
    std::string id(text_of(part.packet->body));
    if (std::ranges::count(ids, id) == 0) ids.push_back(std::move(id));
  }
  return ids;
}

std::uint64_t KeyringEntry::earliest_end(Tag tag) const {
  layout::Reader primary(packets_.front().body);
  const std::uint64_t created = tag == Tag::subkey || !primary.u8("the version")
                                    ? key_.created
                                    : primary.u32("the time").value_or(0);
  std::uint64_t end = 0;
  for (const Part& part : parts()) {
    if (part.packet->tag == tag && part.newest && part.newest->key_life_s != 0)
      end = earlier_end(end, created + part.newest->key_life_s);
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
      const auto behind = std::find_if(at + 1, packets_.end(),
                                       [](const Packet& one) { return one.tag != Tag::signature; });
      at = packets_.insert(behind, packet);
    }
  }
}

}  // namespace quorate::openpgp
