// How signed changes travel in `publish`, `held` and hand-overs: docs/protocol/changes.md.
// All decoders fail with `malformed` or `too_large`, and verify no signature.

#pragma once

#include <map>

#include "proto/statement/change.h"
#include "proto/wire/messages.h"

namespace quorate::changes {

using RootId = ByteArray<32>;

inline constexpr std::string_view pack_type = "application/vnd.quorate.changes.v1";

struct SignedChange {
  Bytes payload;
  ed25519::Signature signature;
};
Hash change_id(ByteView payload);

//   pack  text pack_type ‖ raw32 root id ‖ list(blob payload ‖ raw64 signature)
struct Pack {
  RootId root;
  std::vector<SignedChange> changes;
};
// As many packs as the changes need, each of which fits into a message.
std::vector<Bytes> encode_packs(const RootId& root, std::span<const SignedChange* const> changes);
Result<Pack> decode_pack(ByteView bytes);
bool is_pack(ByteView bytes);

// Splits any number of entries into changes that keep the limits.
std::vector<Entries> split_into_changes(Entries entries);

// Entries that nobody has signed, as `quorate-node export --shared` writes them: the armour
// "QUORATE PEOPLE AND POLICY" around list(blob payload).
inline constexpr std::size_t max_drafts_size = std::size_t{16} << 20;
Result<std::string> format_drafts(Entries drafts);
Result<Entries> parse_drafts(std::string_view text);

// A change's *bucket* is the first byte of its id. Nodes are compared by the hashes of their
// buckets that are not empty, so a client fetches only those that differ.
//
//   list(u8 bucket ‖ raw32 hash)
using BucketHashes = std::map<std::uint8_t, Hash>;
Bytes encode(const BucketHashes& hashes);
Result<BucketHashes> decode_bucket_hashes(ByteView bytes);

// What `held` asks about changes.
struct Query {
  enum class Type : std::uint8_t {
    bucket_hashes,
    buckets,   // the packs with the changes of `buckets`
    heads,     // the packs with the heads of `names`, and of those who have them as accounts
    in_force,  // whether the change `id` is applied, for `names` or else fully; or a refusal
  };
  Type type;
  RootId root;
  std::set<std::uint8_t> buckets = {};
  std::vector<std::string> names = {};  // at most max_entries, printable
  Hash id = {};
  std::uint32_t page = 0;  // which of the packs
};
wire::TrustDocumentQuery encode(const Query& query);
Result<Query> decode_query(const wire::TrustDocumentQuery& message);

}  // namespace quorate::changes
