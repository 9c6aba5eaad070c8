#include "proto/changes/messages.h"

#include <algorithm>
#include "proto/changes/heads.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/armour.h"

namespace quorate::changes {

Hash change_id(ByteView payload) { return encoding::hash("change", payload); }

std::vector<Bytes> encode_packs(const RootId& root, std::span<const SignedChange* const> changes) {
  constexpr std::size_t overhead = 4 + sizeof(ed25519::Signature);
  std::vector<Bytes> packs;
  while (!changes.empty()) {
    std::size_t count = 0;
    for (std::size_t size = 0; count < changes.size(); ++count) {
      size += overhead + changes[count]->payload.size();
      if (size > max_payload_size && count > 0) break;
    }
    encoding::Writer out;
    out.text(pack_type).raw(root).count(count);
    for (const SignedChange* change : changes.first(count))
      out.blob(change->payload).raw(change->signature);
    packs.push_back(std::move(out).bytes());
    changes = changes.subspan(count);
  }
  return packs;
}

bool is_pack(ByteView bytes) {
  return encoding::Reader(bytes).text(pack_type.size(), "the type").value_or("") == pack_type;
}

Result<Pack> decode_pack(ByteView bytes) {
  if (!is_pack(bytes))
    return fail(Code::malformed,
                "the data is not a pack of changes to people and policy: its header is missing");
  encoding::Reader in(bytes.subspan(2 + pack_type.size()));
  Pack pack{};
  QUORATE_TRY(pack.root, in.array<32>("the root id"));
  QUORATE_TRY(const std::uint16_t count, in.count(UINT16_MAX, "changes"));
  if (count == 0)
    return fail(Code::malformed, "malformed pack of changes: a pack needs at least one change");
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView payload, in.blob(max_payload_size, "a change"));
    QUORATE_TRY(const ed25519::Signature signature, in.array<64>("a signature"));
    pack.changes.push_back({Bytes(payload.begin(), payload.end()), signature});
  }
  QUORATE_CHECK(in.finish("the pack"));
  return pack;
}

Bytes encode(const BucketHashes& hashes) {
  encoding::Writer out;
  out.count(hashes.size());
  for (const auto& [bucket, hash] : hashes) out.u8(bucket).raw(hash);
  return std::move(out).bytes();
}

Result<BucketHashes> decode_bucket_hashes(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint16_t count, in.count(256, "buckets"));
  BucketHashes hashes;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint8_t bucket, in.u8("a bucket"));
    if (i > 0 && bucket <= hashes.rbegin()->first)
      return fail(Code::malformed,
                  "malformed summary of changes: buckets must be sorted, without duplicates");
    QUORATE_TRY(hashes[bucket], in.array<32>("a bucket's hash"));
  }
  QUORATE_CHECK(in.finish("the buckets"));
  return hashes;
}

std::vector<Entries> split_into_changes(Entries entries) {
  std::vector<Entries> parts;
  std::size_t size = 0;
  for (Entry& entry : entries) {
    std::size_t own_size = 128;  // more than an entry has beside its attributes
    for (const Attribute& attribute : entry.attributes) own_size += 5 + attribute.value.size();
    size += own_size;
    if (parts.empty() || parts.back().size() == max_entries || size > max_payload_size) {
      parts.emplace_back();
      size = own_size;
    }
    parts.back().push_back(std::move(entry));
  }
  return parts;
}

constexpr std::string_view drafts_label = "QUORATE PEOPLE AND POLICY";

Result<std::string> format_drafts(Entries drafts) {
  const std::vector<Entries> parts = split_into_changes(Heads().next(std::move(drafts)));
  encoding::Writer out;
  out.count(parts.size());
  for (const Entries& part : parts) {
    QUORATE_CHECK(check(part));
    out.blob(encode(part));
  }
  return ssh::armour(drafts_label, out.bytes());
}

Result<Entries> parse_drafts(std::string_view text) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(drafts_label, text, max_drafts_size));
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint16_t count, in.count(UINT8_MAX, "changes"));
  Entries drafts;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView payload, in.blob(max_payload_size, "a change"));
    QUORATE_TRY(const Entries part, decode(payload));
    QUORATE_CHECK(check(part));
    drafts.insert(drafts.end(), part.begin(), part.end());
  }
  QUORATE_CHECK(in.finish("the export"));
  return drafts;
}

wire::TrustDocumentQuery encode(const Query& query) {
  encoding::Writer out;
  out.raw(query.root);
  switch (query.type) {
    case Query::Type::bucket_hashes: break;
    case Query::Type::buckets: out.raw(Bytes(query.buckets.begin(), query.buckets.end())); break;
    case Query::Type::in_force: out.raw(query.id); [[fallthrough]];
    case Query::Type::heads:
      out.count(query.names.size());
      for (const std::string& name : query.names) out.text(name);
  }
  return {std::string(pack_type), std::move(out).bytes(), static_cast<std::uint64_t>(query.type),
          query.page};
}

Result<Query> decode_query(const wire::TrustDocumentQuery& message) {
  if (message.number > static_cast<std::uint64_t>(Query::Type::in_force))
    return fail(Code::malformed,
                "malformed request: a query about changes must have a type from 0 to 3");
  encoding::Reader in(message.root);
  Query query{
      .type = static_cast<Query::Type>(message.number), .root = {}, .page = message.document_index};
  QUORATE_TRY(query.root, in.array<32>("the root id"));
  if (query.type == Query::Type::buckets) {
    QUORATE_TRY(const ByteView buckets, in.raw(in.left(), "the buckets"));
    if (std::ranges::adjacent_find(buckets, std::greater_equal{}) != buckets.end())
      return fail(Code::malformed,
                  "malformed query about changes: buckets must be sorted, without duplicates");
    query.buckets = {buckets.begin(), buckets.end()};
  } else if (query.type == Query::Type::in_force) {
    QUORATE_TRY(query.id, in.array<32>("the change's id"));
  }
  if (query.type == Query::Type::heads || query.type == Query::Type::in_force) {
    QUORATE_TRY(const std::uint16_t count, in.count(max_entries, "names"));
    query.names.resize(count);
    for (std::string& name : query.names) {
      QUORATE_TRY(name, in.text(UINT8_MAX, "a name"));
    }
  }
  QUORATE_CHECK(in.finish("the query"));
  return query;
}

}  // namespace quorate::changes
