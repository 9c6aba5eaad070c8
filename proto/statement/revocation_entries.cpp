#include "proto/statement/revocation_entries.h"

#include <algorithm>

#include "proto/statement/access_payload.h"
#include "proto/statement/trust_bundle.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

std::uint64_t extend(EntryExpiry& ends, std::uint64_t until, Entries::Age age) {
  until = std::max<std::uint64_t>(until, 1);  // 0 means that it does not stand there
  if (age == Entries::Age::newest) ends.on_newest = std::max(ends.on_newest, until);
  if (until <= ends.until) return 0;
  ends.until = until;
  return until;
}

template <typename Map>
EntryExpiry ends_in(const Map& map, const typename Map::key_type& key) {
  const auto found = map.find(key);
  return found == map.end() ? EntryExpiry{} : found->second;
}

}  // namespace

std::uint64_t Entries::add(const RevocationEntry& entry, const statement::Batches& batches,
                           Age age) {
  if (const auto certificate = certificate_in(entry))
    return extend(certificates_[certificate->root_id][*PackedSerial::of(certificate->serial)],
                  entry.until, age);
  const auto name = batch_in(entry);
  const auto batch = name ? batches.find(name->hash) : batches.end();
  if (batch == batches.end()) return extend(named_[{entry.type, entry.value}], entry.until, age);
  if (!batches_.insert(name->hash).second) return 0;
  Certificates& all = certificates_[batch->second->root_id];
  std::uint64_t latest = 0;
  auto next = all.begin();
  for (const auto& [serial, until] : batch->second->certificates) {
    next = all.try_emplace(next, serial);
    latest = std::max(latest, extend(next++->second, until, age));
  }
  return latest;
}

std::uint64_t Entries::add(std::span<const RevocationEntry> list, const statement::Batches& batches,
                           Age age) {
  std::uint64_t latest = 0;
  for (const RevocationEntry& entry : list) latest = std::max(latest, add(entry, batches, age));
  return latest;
}

EntryExpiry Entries::find(RevocationType type, std::string_view value) const {
  const RevocationEntry entry{type, 0, std::string(value)};
  const auto certificate = certificate_in(entry);
  if (!certificate) return ends_in(named_, {type, entry.value});
  const auto root = certificates_.find(certificate->root_id);
  if (root == certificates_.end()) return {};
  return ends_in(root->second, *PackedSerial::of(certificate->serial));
}

std::vector<RevocationEntry> Entries::select(const Entries& other, const Wanted& is_wanted) const {
  std::vector<RevocationEntry> out;
  for (const auto& [key, ends] : named_) {
    if (is_wanted(ends, ends_in(other.named_, key)))
      out.push_back({key.first, ends.until, key.second});
  }
  const Certificates none;
  for (const auto& [root_id, all] : certificates_) {
    const auto other_root = other.certificates_.find(root_id);
    const Certificates& others =
        other_root == other.certificates_.end() ? none : other_root->second;
    // Side by side: a search for each of 200,000 would take ten times as long.
    auto next = others.begin();
    for (const auto& [serial, ends] : all) {
      while (next != others.end() && next->first != serial && next->first < serial) ++next;
      const EntryExpiry other_ends =
          next != others.end() && next->first == serial ? (next++)->second : EntryExpiry{};
      if (!is_wanted(ends, other_ends)) continue;
      out.push_back(
          {RevocationType::person, ends.until, entry_value({root_id, serial.unpacked()})});
    }
  }
  return out;
}

std::size_t Entries::count_certificates(const RootId& root_id, std::uint64_t after_s) const {
  const auto root = certificates_.find(root_id);
  if (root == certificates_.end()) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(
      root->second, [&](const auto& entry) { return entry.second.until > after_s; }));
}

std::uint64_t until_on_list(std::uint64_t until, std::uint64_t issued) {
  return std::min(until, issued + max_entry_lifetime_s);
}

bool is_certificate_entry(const RevocationEntry& entry) {
  return entry.type == RevocationType::serial || entry.type == RevocationType::request ||
         certificate_in(entry);
}

std::size_t size_on_list(const RevocationEntry& entry) {
  constexpr std::string_view around = R"({"type":"","until":,"value":""},)";
  const auto escaped =
      std::ranges::count_if(entry.value, [](char c) { return c == '"' || c == '\\'; });
  return around.size() + name(entry.type).size() + std::to_string(entry.until).size() +
         entry.value.size() + static_cast<std::size_t>(escaped);
}

std::optional<Author> find_author(const ListRoots& roots, ByteView payload,
                                  std::span<const Bytes> signatures) {
  const Bytes message = statement::pae(revocation_type, payload);
  for (const auto& [root_id, key] : roots) {
    TrustRoot root;
    root.key = key;
    if (key.kind() == ssh::KeyKind::rsa) root.type = TrustRoot::Type::rsa;
    for (const Bytes& signature : signatures) {
      if (root.check_signature(message, signature)) return Author{root_id, signature};
    }
  }
  return std::nullopt;
}

}  // namespace quorate::statement
