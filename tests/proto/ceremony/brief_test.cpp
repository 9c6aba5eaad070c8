#include "proto/ceremony/signing_session.h"

#include <gtest/gtest.h>

#include "proto/encoding/layout.h"
#include "proto/ledger/merkle_tree.h"

namespace quorate::ceremony {
namespace {

ed25519::SigningKey identity_of(std::uint8_t number) {
  SecretBytes<32> seed;
  seed.writable()[0] = number;
  return ed25519::SigningKey(seed);
}

std::vector<Bytes> some_bodies(std::uint8_t count) {
  std::vector<Bytes> bodies;
  for (std::uint8_t i = 0; i < count; ++i) bodies.emplace_back(66, i);
  return bodies;
}

TEST(Slice, IsTheTreeOfRfc6962UnderItsOwnLabel) {
  const ed25519::SigningKey node = identity_of(1);
  for (std::uint8_t size = 1; size <= 19; ++size) {
    const std::vector<Bytes> bodies = some_bodies(size);
    std::vector<encoding::Hash> leaves;
    for (const Bytes& body : bodies) leaves.push_back(ledger::leaf_hash(body));
    const encoding::Hash root = ledger::tree_root(leaves);
    const SignedSlice slice = sign_slice(node, bodies);
    EXPECT_EQ(slice.signature,
              encoding::sign(node, "partials", encoding::Writer().u32(size).raw(root).bytes()));
    ASSERT_EQ(slice.positions.size(), size);
    for (std::uint32_t i = 0; i < size; ++i) {
      EXPECT_EQ(slice.positions[i],
                (IndexInSlice{size, root, i, ledger::inclusion_path(leaves, i)}));
      EXPECT_TRUE(
          is_signed_by(node.public_key(), {bodies[i], slice.signature}, slice.positions[i]));
    }
  }
}

TEST(Slice, VouchesForNoOtherBodyPlaceSizeOrNode) {
  const ed25519::SigningKey node = identity_of(1);
  const std::vector<Bytes> bodies = some_bodies(7);
  const SignedSlice slice = sign_slice(node, bodies);
  const encoding::Signed partial{bodies[2], slice.signature};
  EXPECT_FALSE(is_signed_by(identity_of(2).public_key(), partial, slice.positions[2]));
  EXPECT_FALSE(is_signed_by(node.public_key(), {bodies[3], slice.signature}, slice.positions[2]));
  EXPECT_FALSE(is_signed_by(node.public_key(), partial, std::nullopt));

  std::vector<IndexInSlice> wrong(6, slice.positions[2]);
  wrong[0].size = 8;  // the path fits that tree, too
  wrong[1].size = 0;
  wrong[2].leaf_index = 3;
  wrong[3].root[0] ^= 1;
  wrong[4].path[1][0] ^= 1;
  wrong[5].path.pop_back();
  for (const IndexInSlice& place : wrong)
    EXPECT_FALSE(is_signed_by(node.public_key(), partial, place));

  const encoding::Signed alone{bodies[2], encoding::sign(node, partial_label, bodies[2])};
  EXPECT_TRUE(is_signed_by(node.public_key(), alone, std::nullopt));
  EXPECT_FALSE(is_signed_by(node.public_key(), alone, slice.positions[2]));
}

}  // namespace
}  // namespace quorate::ceremony
