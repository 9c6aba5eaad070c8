#include "proto/ceremony/signing_session.h"

#include <bit>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/merkle_tree.h"

namespace quorate::ceremony {

encoding::Hash session(const ByteArray<32>& root_id, const frost::Package& package) {
  return session(root_id, package.epoch(), encoding::document(package.message()),
                 frost::encoded(package.commitments()));
}

encoding::Hash session(const ByteArray<32>& root_id, frost::Epoch epoch,
                       const encoding::Hash& document,
                       std::span<const frost::EncodedCommitment> commitments) {
  encoding::Writer writer;
  writer.raw(root_id)
      .u64(static_cast<std::uint64_t>(epoch))
      .raw(document)
      .count(commitments.size());
  for (const frost::EncodedCommitment& commitment : commitments)
    writer.u16(commitment.signer.number()).raw(commitment.hiding).raw(commitment.binding);
  return encoding::hash("session", writer.bytes());
}

Bytes encode(const PartialBody& body) {
  return encoding::Writer()
      .raw(body.session)
      .u16(body.partial.signer.number())
      .raw(body.partial.value.bytes())
      .bytes();
}

Result<PartialBody> decode_partial(ByteView bytes) {
  encoding::Reader reader(bytes);
  QUORATE_TRY(const encoding::Hash session, reader.array<32>("session"));
  QUORATE_TRY(const std::uint16_t number, reader.u16("sender"));
  QUORATE_TRY(const ByteView z, reader.raw(32, "z"));
  QUORATE_CHECK(reader.finish("the partial"));
  QUORATE_TRY(const frost::Identifier sender, frost::Identifier::make(number));
  QUORATE_TRY(const ed25519::Scalar value, ed25519::Scalar::parse(z));
  return PartialBody{session, {sender, value}};
}

namespace {

Bytes slice_body(std::uint32_t size, const encoding::Hash& root) {
  encoding::Writer out;
  out.u32(size).raw(root);
  return std::move(out).bytes();
}

}  // namespace

SignedSlice sign_slice(const ed25519::SigningKey& identity, std::span<const Bytes> bodies) {
  QUORATE_INVARIANT(!bodies.empty());
  const auto size = static_cast<std::uint32_t>(bodies.size());
  std::vector<encoding::Hash> row;
  row.reserve(size);
  std::vector<IndexInSlice> positions(size);
  for (std::uint32_t index = 0; index < size; ++index) {
    row.push_back(ledger::leaf_hash(bodies[index]));
    positions[index].size = size;
    positions[index].leaf_index = index;
    positions[index].path.reserve(static_cast<unsigned>(std::bit_width(size - 1)));
  }
  // Row by row, so that each hash is computed once. A last one without a sibling moves up as it is.
  for (unsigned level = 0; row.size() > 1; ++level) {
    for (IndexInSlice& position : positions) {
      const std::size_t sibling = (position.leaf_index >> level) ^ 1U;
      if (sibling < row.size()) position.path.push_back(row[sibling]);
    }
    for (std::size_t i = 0; i < row.size(); i += 2)
      row[i / 2] = i + 1 < row.size() ? ledger::node_hash(row[i], row[i + 1]) : row[i];
    row.resize((row.size() + 1) / 2);
  }
  for (IndexInSlice& position : positions) position.root = row.front();
  return {encoding::sign(identity, slice_label, slice_body(size, row.front())),
          std::move(positions)};
}

bool is_signed_by(const ed25519::Point& identity, const encoding::Signed& partial,
                  const std::optional<IndexInSlice>& slice) {
  if (!slice) return encoding::verifies(identity, partial_label, partial.body, partial.signature);
  return is_in_slice(partial.body, *slice) && is_slice_signed(identity, *slice, partial.signature);
}

bool is_slice_signed(const ed25519::Point& identity, const IndexInSlice& slice,
                     const ed25519::Signature& signature) {
  return encoding::verifies(identity, slice_label, slice_body(slice.size, slice.root), signature);
}

bool is_in_slice(ByteView body, const IndexInSlice& slice) {
  return ledger::includes({slice.size, slice.root}, slice.leaf_index, ledger::leaf_hash(body),
                          slice.path);
}

}  // namespace quorate::ceremony
