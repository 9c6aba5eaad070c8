#include "proto/release/openpgp_keyring.h"

#include <algorithm>

#include "proto/release/openpgp_armour.h"

namespace quorate::openpgp {

namespace {

template <typename Iterator>
Iterator find_tag(Iterator from, Iterator to, Tag tag) {
  return std::find_if(from, to, [tag](const Packet& one) { return one.tag == tag; });
}

}  // namespace

Result<KeyringEntry> KeyringEntry::find(std::string_view file, const ByteArray<32>& point) {
  QUORATE_TRY(const Packets all, read_packets(key_label, file));
  auto primary = find_tag(all.begin(), all.end(), Tag::key);
  for (auto at = primary; at != all.end(); ++at) {
    if (at->tag == Tag::key) primary = at;
    const std::optional<Key> key = key_in(*at);
    if (!key || key->point != point) continue;
    KeyringEntry entry(*key);
    entry.packets_.assign(primary, find_tag(at + 1, all.end(), Tag::key));
    // Nothing else is given out: a secret key may stand behind it in the same file.
    constexpr auto photo = static_cast<Tag>(17);
    std::erase_if(entry.packets_, [](const Packet& one) {
      return one.tag != Tag::key && one.tag != Tag::subkey && one.tag != Tag::user_id &&
             one.tag != Tag::signature && one.tag != photo;
    });
    return entry;
  }
  return fail(Code::malformed, "the root's public key is not in it");
}

std::string KeyringEntry::user_id() const {
  const auto found = find_tag(packets_.begin(), packets_.end(), Tag::user_id);
  return found == packets_.end() ? "" : std::string(text_of(found->body));
}

ParsedSignature KeyringEntry::newest_self_signature() const {
  const ByteArray<20> primary = fingerprint(packets_.front());
  ParsedSignature newest;
  bool is_about_key = false;
  for (const Packet& packet : packets_) {
    if (packet.tag == Tag::key || packet.tag == Tag::subkey) is_about_key = key_in(packet) == key_;
    const Result<ParsedSignature> one = parse_signature(packet);
    if (!is_about_key || !one || text_of(one->issuer) != text_of(ByteView(primary).last(8)))
      continue;
    if (one->type < Type::revocation && one->time >= newest.time) newest = *one;
  }
  return newest;
}

std::uint64_t KeyringEntry::expires() const {
  const ParsedSignature newest = newest_self_signature();
  return newest.key_life_s == 0 ? 0 : std::uint64_t{key_.created} + newest.key_life_s;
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
