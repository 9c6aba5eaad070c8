#include "proto/ceremony/brief.h"

#include <bit>

#include "crypto/base/invariant.h"
#include "proto/ceremony/session.h"
#include "proto/encoding/writer.h"
#include "proto/ledger/merkle.h"

namespace quorate::signing {
namespace {

Bytes slice_body(std::uint32_t size, const layout::Hash& root) {
  layout::Writer out;
  out.u32(size).raw(root);
  return std::move(out).bytes();
}

}  // namespace

SignedSlice sign_slice(const ed25519::SigningKey& identity, std::span<const Bytes> bodies) {
  QUORATE_INVARIANT(!bodies.empty());
  const auto size = static_cast<std::uint32_t>(bodies.size());
  std::vector<layout::Hash> row;
  row.reserve(size);
  std::vector<PlaceInSlice> places(size);
  for (std::uint32_t place = 0; place < size; ++place) {
    row.push_back(record::leaf_hash(bodies[place]));
    places[place].size = size;
    places[place].place = place;
    places[place].path.reserve(std::bit_width(size - 1));
  }
  // Row by row, so that each hash is computed once. A last one without a sibling moves up as it is.
  for (unsigned level = 0; row.size() > 1; ++level) {
    for (PlaceInSlice& one : places) {
      const std::size_t sibling = (one.place >> level) ^ 1U;
      if (sibling < row.size()) one.path.push_back(row[sibling]);
    }
    for (std::size_t i = 0; i < row.size(); i += 2)
      row[i / 2] = i + 1 < row.size() ? record::node_hash(row[i], row[i + 1]) : row[i];
    row.resize((row.size() + 1) / 2);
  }
  for (PlaceInSlice& one : places) one.root = row.front();
  return {layout::sign(identity, slice_label, slice_body(size, row.front())), std::move(places)};
}

bool is_signed_by(const ed25519::Point& identity, const layout::Signed& partial,
                  const std::optional<PlaceInSlice>& slice) {
  if (!slice) return layout::verifies(identity, partial_label, partial.body, partial.signature);
  return is_in_slice(partial.body, *slice) && is_slice_signed(identity, *slice, partial.signature);
}

bool is_slice_signed(const ed25519::Point& identity, const PlaceInSlice& slice,
                     const ed25519::Signature& signature) {
  return layout::verifies(identity, slice_label, slice_body(slice.size, slice.root), signature);
}

bool is_in_slice(ByteView body, const PlaceInSlice& slice) {
  return record::includes({slice.size, slice.root}, slice.place, record::leaf_hash(body),
                          slice.path);
}

}  // namespace quorate::signing
