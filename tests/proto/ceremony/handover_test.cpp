// Notes and parts, and which notes count. tests/hostile has those that are refused.

#include "proto/ceremony/handover.h"

#include <gmock/gmock.h>

#include "tests/support/result.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::ceremony {
namespace {

using ::testing::ElementsAre;

class HandOverNotes : public ::testing::Test {
 protected:
  testing::SeededEntropy entropy_{1};
  const ed25519::SigningKey giver_ = ed25519::SigningKey::draw(entropy_);
  const ed25519::SigningKey stranger_ = ed25519::SigningKey::draw(entropy_);
  const ssh::PublicKey list_root_ = ssh::PublicKey::of(stranger_.public_key());
};

TEST_F(HandOverNotes, EveryByteIsSignedByTheGiverThatItNames) {
  const HandoverNote note{{1}, {2},      giver_.public_key().bytes(), true, {list_root_}, {},
                          {3}, {Hash{4}}};
  const encoding::Signed good = sign(giver_, note);
  EXPECT_EQ(sign(giver_, open_note(good).value()).body, good.body);
  EXPECT_THAT(open_note(sign(stranger_, note)), FailsWith(Code::signature_invalid));
  for (std::size_t i = 0; i < good.body.size(); ++i) {
    encoding::Signed changed = good;
    changed.body[i] ^= 1;
    EXPECT_FALSE(open_note(changed)) << i;
  }
}

TEST_F(HandOverNotes, OneGiverAloneBringsNoRevocationRootAndNoRetirement) {
  HandoverNote with_root;
  with_root.list_roots.insert(list_root_);
  HandoverNote with_retirement;
  with_retirement.retirements.insert(Bytes{1});
  const HandoverState known{with_root.list_roots, with_retirement.retirements};
  const HandoverNote plain;
  const HandoverNote other_plain;
  for (const HandoverNote& claim : {with_root, with_retirement}) {
    const std::vector<const HandoverNote*> alone = {&claim, &plain, &other_plain};
    const HandoverChoice choice = choose_handover(alone, 2, {});
    EXPECT_THAT(choice.taken, ElementsAre(&plain, &other_plain));
    EXPECT_EQ(choice.passed_over, &claim);
    EXPECT_THAT(choose_handover(alone, 2, known).taken, ElementsAre(&claim, &plain));
    const HandoverNote same =
        claim;  // NOLINT(performance-unnecessary-copy-initialization): of another giver
    const std::vector<const HandoverNote*> vouched = {&claim, &plain, &same};
    EXPECT_THAT(choose_handover(vouched, 2, {}).taken, ElementsAre(&claim, &plain));
  }
}

TEST(HandOverParts, NamesAreSplitIntoPartsThatCanBeReadAndNoneIsLost) {
  EXPECT_TRUE(parts_of({}).empty());
  HandoverNames names;
  for (int i = 1000; i < 2000; ++i)
    names.push_back({std::to_string(i) + std::string(1000, 'n'), std::string(128, 'x'), 1});
  const std::vector<Bytes> parts = parts_of(names);
  ASSERT_EQ(parts.size(), 2U);
  HandoverNames read;
  for (const Bytes& part : parts) {
    EXPECT_TRUE(is_part_of_names(part));
    const HandoverNames some = std::get<HandoverNames>(decode_part(part).value());
    read.insert(read.end(), some.begin(), some.end());
  }
  EXPECT_EQ(encode(read), encode(names));
}

TEST(HandOverParts, NoNameIsSoLongThatMergingCouldMakeItUnreadable) {
  EXPECT_THAT(decode_part(encode(HandoverNames{{std::string(1025, 'n'), "", 1}})),
              FailsWith(Code::too_large));
  EXPECT_THAT(decode_part(encode(HandoverNames{{"n", std::string(129, 'x'), 1}})),
              FailsWith(Code::too_large));
}

}  // namespace
}  // namespace quorate::ceremony
