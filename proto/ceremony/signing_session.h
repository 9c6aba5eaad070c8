// One signing session, named by a hash over all that its members must agree on, and the partial
// signature that a member signs with its identity key. The signature makes a wrong partial portable
// evidence: anyone recomputes the session and z·B = D + rho·E + (c·lambda)·Y, and sees the lie. It
// also vouches for (D, E), because an honest node signs only sessions that hold its own pair.
//
//   session      = hash("session", root id ‖ u64 epoch ‖ hash("tbs", signed bytes) ‖ u16 t ‖ C)
//   partial body = raw32 session ‖ u16 sender ‖ scalar z                       sign("partial")
//
// with C the concatenation of u16 j ‖ D_j ‖ E_j, ascending.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/frost/encoded.h"
#include "crypto/frost/package.h"
#include "crypto/frost/signer.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

inline constexpr std::string_view partial_label = "partial";

encoding::Hash session(const ByteArray<32>& root_id, const frost::Package& package);
// The same without decoding a point. `document` is encoding::document() of the signed bytes; the
// commitments are exactly t, ascending.
encoding::Hash session(const ByteArray<32>& root_id, frost::Epoch epoch,
                       const encoding::Hash& document,
                       std::span<const frost::EncodedCommitment> commitments);

struct PartialBody {
  encoding::Hash session;
  frost::Partial partial;

  friend bool operator==(const PartialBody&, const PartialBody&) = default;
};

Bytes encode(const PartialBody& body);
// Exactly 66 bytes, the scalar canonical: otherwise `malformed` or `unknown_participant`.
Result<PartialBody> decode_partial(ByteView bytes);

// What a brief answer has in place of a signature of its own: docs/protocol/signing.md, "Brief
// answers". A node signs once for a slice, the partials that it has computed and checked together:
//
//   slice body = u32 size ‖ raw32 root                                         sign("partials")
//
// where root is that of the RFC 6962 tree whose leaves are the partials' bodies.
//
// If a client would take brief answers from all members of a session, it sends their commitments on
// without decoding them. Nodes still test every point of the others. The client decodes a session's
// commitments before it judges any partial of that session, and when a node answers
// `commitments_malformed`:
//
// - a commitment that is no valid point: Its owner is left out. Every node that refuses this
//   session, now or later, is free for the next one. A node that signed in it is left out.
// - only valid points: The node that refused is left out.
//
// The client remembers a node that gave a bad point or named a wrong R for as long as it runs. It
// asks that node for full answers, and decodes the commitments of its sessions before it sends
// them.

inline constexpr std::string_view slice_label = "partials";
inline constexpr std::size_t slice_path_limit = 32;

// Where a partial stands in its slice. As it comes from a node, none of it need be true.
struct IndexInSlice {
  std::uint32_t size;
  encoding::Hash root;
  std::uint32_t leaf_index;          // from 0
  std::vector<encoding::Hash> path;  // from the leaf upwards

  friend bool operator==(const IndexInSlice&, const IndexInSlice&) = default;
};

struct Brief {
  IndexInSlice slice;
  // R, as the node says it is. Nothing signs it: it judges no partial, and convicts nobody.
  ByteArray<32> named_r;

  friend bool operator==(const Brief&, const Brief&) = default;
};

struct SignedSlice {
  ed25519::Signature signature;
  std::vector<IndexInSlice> positions;  // in the order of the bodies
};
// Of at least one body.
SignedSlice sign_slice(const ed25519::SigningKey& identity, std::span<const Bytes> bodies);

// Whether this node signed the body of a FROST partial: by itself where there is no slice, and else
// as one of that slice, which takes both of the checks below.
[[nodiscard]] bool is_signed_by(const ed25519::Point& identity, const encoding::Signed& partial,
                                const std::optional<IndexInSlice>& slice);
[[nodiscard]] bool is_slice_signed(const ed25519::Point& identity, const IndexInSlice& slice,
                                   const ed25519::Signature& signature);
[[nodiscard]] bool is_in_slice(ByteView body, const IndexInSlice& slice);

// What nodes and clients hold to alike about nonce commitments that are asked for ahead of time
// (docs/protocol/signing.md).

// How long a node keeps an unused pair.
inline constexpr std::uint64_t pair_lifetime_ms = std::uint64_t{10} * 60 * 1000;
// How old a client lets its commitments become: what is left is for the way to the node, and for
// waiting there.
inline constexpr std::uint64_t commitment_lifetime_ms =
    pair_lifetime_ms - std::uint64_t{2} * 60 * 1000;

// That one ask may want, and one answer hold.
inline constexpr std::size_t max_pairs = 64;

}  // namespace quorate::ceremony
