#include "proto/ledger/packed.h"

#include <gtest/gtest.h>

#include "crypto/base/hex.h"

namespace quorate::ledger {
namespace {

const std::vector<Bytes> three_leaves{{1, 2}, {}, Bytes(300, 7)};
const std::vector<Text> two_texts{{{9}, {'a'}}, {{}, {}}};

TEST(Packed, HasTheLayoutOfTheProtocol) {
  EXPECT_EQ(to_hex(PackedLeaves::of(std::span(three_leaves).first(2)).bytes()),
            "00000002" + std::string("0102") + "00000000");
  EXPECT_EQ(to_hex(PackedTexts::of(std::span(two_texts).first(1)).bytes()),
            "09" + std::string(30, '0') + "00000001" + "61");
}

TEST(Packed, GivesBackWhatWasAddedEvenIfItIsEmpty) {
  PackedLeaves leaves;
  ASSERT_TRUE(leaves.add_encoded(PackedLeaves::of(three_leaves).bytes()));
  EXPECT_EQ(leaves.size(), 3u);
  EXPECT_EQ(unpacked(leaves), three_leaves);
  PackedTexts texts = PackedTexts::of(std::span(two_texts).first(1));
  texts.add_all(PackedTexts::of(std::span(two_texts).last(1)));
  EXPECT_EQ(texts.size(), 2u);
  EXPECT_EQ(unpacked(texts), two_texts);
}

TEST(Packed, KeepsItsFirstItemsWhole) {
  for (std::size_t count = 0; count <= 4; ++count) {
    PackedLeaves leaves = PackedLeaves::of(three_leaves);
    leaves.keep_first(count);
    const std::size_t kept = std::min(count, three_leaves.size());
    EXPECT_EQ(leaves, PackedLeaves::of(std::span(three_leaves).first(kept))) << count;
  }
}

// The sizes at which a pack may be cut. At any other it must be refused, and add nothing.
template <typename Pack>
std::vector<std::size_t> accepted_cuts(const Pack& whole) {
  std::vector<std::size_t> cuts;
  for (std::size_t size = 0; size <= whole.bytes().size(); ++size) {
    Pack pack;
    const Status added = pack.add_encoded(ByteView(whole.bytes()).first(size));
    if (added) {
      cuts.push_back(size);
    } else {
      EXPECT_EQ(added.error().code, Code::malformed);
      EXPECT_EQ(pack, Pack());
    }
  }
  return cuts;
}

TEST(Packed, RefusesAnItemThatIsCutShort) {
  EXPECT_EQ(accepted_cuts(PackedLeaves::of(three_leaves)),
            (std::vector<std::size_t>{0, 6, 10, 314}));
  EXPECT_EQ(accepted_cuts(PackedTexts::of(two_texts)), (std::vector<std::size_t>{0, 21, 41}));
  EXPECT_FALSE(PackedLeaves().add_encoded(Bytes(8, 0xff)));
}

}  // namespace
}  // namespace quorate::ledger
