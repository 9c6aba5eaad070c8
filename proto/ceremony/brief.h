// What a brief answer has in place of a signature of its own: docs/protocol/signing.md, "Brief answers".
// A node signs once for a slice, the partials that it has computed and checked together:
//
//   slice body = u32 size ‖ raw32 root                                         sign("partials")
//
// where root is that of the RFC 6962 tree whose leaves are the partials' bodies (session.h).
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

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "proto/encoding/labelled.h"

namespace quorate::signing {

inline constexpr std::string_view slice_label = "partials";
inline constexpr std::size_t slice_path_limit = 32;

// Where a partial stands in its slice. As it comes from a node, none of it need be true.
struct PlaceInSlice {
  std::uint32_t size;
  layout::Hash root;
  std::uint32_t place;             // from 0
  std::vector<layout::Hash> path;  // from the leaf upwards

  friend bool operator==(const PlaceInSlice&, const PlaceInSlice&) = default;
};

struct Brief {
  PlaceInSlice slice;
  // R, as the node says it is. Nothing signs it: it judges no partial, and convicts nobody.
  ByteArray<32> named_r;

  friend bool operator==(const Brief&, const Brief&) = default;
};

struct SignedSlice {
  ed25519::Signature signature;
  std::vector<PlaceInSlice> places;  // in the order of the bodies
};
// Of at least one body.
SignedSlice sign_slice(const ed25519::SigningKey& identity, std::span<const Bytes> bodies);

// Whether this node signed the body of a FROST partial: by itself where there is no slice, and else as
// one of that slice, which takes both of the checks below.
[[nodiscard]] bool is_signed_by(const ed25519::Point& identity, const layout::Signed& partial,
                                const std::optional<PlaceInSlice>& slice);
[[nodiscard]] bool is_slice_signed(const ed25519::Point& identity, const PlaceInSlice& slice,
                                   const ed25519::Signature& signature);
[[nodiscard]] bool is_in_slice(ByteView body, const PlaceInSlice& slice);

}  // namespace quorate::signing
