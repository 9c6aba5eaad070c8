#include "proto/changes/change_set.h"

#include <gtest/gtest.h>

#include "crypto/base/hex.h"
#include "tests/support/changes.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

using namespace changes;

// The hashes were computed with Python's hashlib from docs/protocol/changes.md.
TEST(ChangeSets, HaveTheDocumentedBytesAndHashes) {
  const VerifiedChange one =
      signed_change(numbered_person(0), {{EntryType::person, "bob", {{Field::group, "ops"}}, 1}});
  EXPECT_EQ(to_hex(one.change.payload),
            "0001010003626f620000000000000001" + std::string(64, '0') + "000105000000036f7073");
  EXPECT_EQ(to_hex(one.id), "e1243b8bf9613d2ea486ed0742e08014222684bf5efc4beeb21e0ee5da230925");
  ChangeSet set({});
  set.add(one);
  EXPECT_EQ(to_hex(set.heads().of("bob").hash()),
            "7707fe191ae1a1d64d7cad347c6cc438f589edf1a86c9df55c39fa28763f8cbe");
  EXPECT_EQ(to_hex(set.digest()),
            "d5fe9887193728bcfd90a4854c4370271574c3aaf066cb2e10941995ab11a56c");
}

TEST(ChangeSets, TakeOnlyWhatTheirRootHasSignedAsAChange) {
  const Person root = numbered_person(0);
  ChangeSet set(root.key.public_key().bytes());
  const Entries entries = set.heads().next({dismissal("bob")});
  const SignedChange good = signed_change(root, entries).change;
  const SignedChange as_bundle{good.payload,
                               root.key.sign(statement::pae(statement::bundle_type, good.payload))};
  for (const SignedChange& bad : {as_bundle, signed_change(numbered_person(1), entries).change})
    EXPECT_THAT(set.verify({set.root(), {bad}}), FailsWith(Code::signature_invalid));
  EXPECT_THAT(set.verify({{}, {good}}), FailsWith(Code::unknown_root));

  const std::vector<VerifiedChange> verified = set.verify({set.root(), {good, good}}).value();
  ASSERT_EQ(verified.size(), 1U);
  set.add(verified[0]);
  EXPECT_TRUE(set.verify({set.root(), {good}}).value().empty());
}

TEST(ChangeSets, TravelInPacksThatFitIntoMessages) {
  const Person root = numbered_person(0);
  ChangeSet from(root.key.public_key().bytes());
  for (int i = 0; i < 5; ++i)
    from.add(signed_change(root, from.heads().next({shared_policy(std::string(300'000, '#'))})));
  const std::vector<Bytes> packs = from.packs(from.ids());
  EXPECT_EQ(packs.size(), 3U);
  ChangeSet to(from.root());
  for (const Bytes& pack : packs) {
    EXPECT_NE(to.digest(), from.digest());
    const auto verified = to.verify(decode_pack(pack).value());
    for (const VerifiedChange& one : verified.value()) to.add(one);
  }
  EXPECT_EQ(to.digest(), from.digest());
}

}  // namespace
}  // namespace quorate::testing
