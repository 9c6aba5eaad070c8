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

// A change's *bucket* is the first byte of its id. Nodes are compared by the hashes of their buckets
// that are not empty, so a client fetches only those that differ.
//
//   list(u8 bucket ‖ raw32 hash)
using BucketHashes = std::map<std::uint8_t, Hash>;
Bytes encode(const BucketHashes& hashes);
Result<BucketHashes> decode_bucket_hashes(ByteView bytes);

// What `held` asks about changes.
struct Query {
  enum class Type : std::uint8_t {
    bucket_hashes,
    bucket,    // the packs with the changes of `bucket`
    heads,     // the packs with the heads of `names`
    in_force,  // whether the change `id` is fully applied; a refusal says why not
  };
  Type type;
  RootId root;
  std::uint8_t bucket = 0;
  std::vector<std::string> names = {};  // at most max_entries, printable
  Hash id = {};
  std::uint32_t page = 0;  // which of the packs
};
wire::WantedHolding encode(const Query& query);
Result<Query> decode_query(const wire::WantedHolding& message);

}  // namespace quorate::changes
