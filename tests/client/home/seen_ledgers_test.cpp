#include "client/home/seen_ledgers.h"

#include <gtest/gtest.h>

#include <fstream>

#include "crypto/base/secret_bytes.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::home {
namespace {

class SeenLedgersTest : public ::testing::Test {
 protected:
  SeenLedgers ledgers() const { return SeenLedgers(Home(folder.path())); }
  std::string note(std::uint64_t size, std::uint8_t root) const {
    return ledger::sign_note({owner.origin, {size, {root}}}, key);
  }
  Result<ledger::Checkpoint> see(std::uint64_t size, std::uint8_t root) const {
    return ledgers().see(owner, note(size, root), ledgers().notes());
  }

  testing::TemporaryFolder folder;
  const ed25519::SigningKey key = [] {
    testing::SeededEntropy entropy(1);
    SecretBytes<32> seed;
    entropy.fill(seed.writable());
    return ed25519::SigningKey(seed);
  }();
  const LedgerOwner owner{"alpha", "test/alpha", key.public_key()};
};

TEST_F(SeenLedgersTest, AcceptALedgerThatGrowsOrStays) {
  EXPECT_EQ(see(5, 1)->tree.size, 5u);
  EXPECT_TRUE(see(5, 1).has_value());
  EXPECT_TRUE(see(9, 2).has_value());
}

TEST_F(SeenLedgersTest, NoticeALedgerThatShrankOrIsAnother) {
  ASSERT_TRUE(see(9, 2).has_value());
  EXPECT_EQ(see(8, 1).error().code, Code::ledger_rewritten);
  EXPECT_EQ(see(9, 3).error().code, Code::ledger_rewritten);
  // And again the next time: what was seen before stays.
  EXPECT_EQ(see(8, 1).error().code, Code::ledger_rewritten);
  EXPECT_EQ(see(10, 4).error().code, Code::ledger_rewritten) << "growing does not help it";
  EXPECT_EQ(SeenLedgers(Home(folder.path())).seen(owner).value(),
            ledger::sign_note({owner.origin, {9, {2}}}, key));
  EXPECT_TRUE(ledgers().clear(owner.node, owner.identity).value());
  EXPECT_TRUE(see(8, 1).has_value());
}

TEST_F(SeenLedgersTest, AccuseNobodyOfALargerCheckpointThatWasSeenAfterAsking) {
  const SeenNotes none = ledgers().notes();
  ASSERT_TRUE(see(5, 1).has_value());
  const SeenNotes five = ledgers().notes();
  ASSERT_TRUE(see(9, 2).has_value());
  EXPECT_TRUE(ledgers().see(owner, note(3, 3), none).has_value());
  EXPECT_TRUE(ledgers().see(owner, note(5, 1), five).has_value());
  EXPECT_TRUE(ledgers().see(owner, note(7, 3), five).has_value());
  EXPECT_EQ(ledgers().seen(owner).value(), note(9, 2));
}

TEST_F(SeenLedgersTest, NoticeAContradictionThoughALargerCheckpointWasSeenAfterAsking) {
  ASSERT_TRUE(see(5, 1).has_value());
  const SeenNotes five = ledgers().notes();
  ASSERT_TRUE(see(9, 2).has_value());
  const auto contradicted = [&](const std::string& answer, const SeenNotes& before) {
    std::string other;
    const auto seen = ledgers().see(owner, answer, before, &other);
    EXPECT_TRUE(!seen && seen.error().code == Code::ledger_rewritten);
    EXPECT_TRUE(ledgers().clear(owner.node, owner.identity).value() && see(9, 2));
    return other;
  };
  EXPECT_EQ(contradicted(note(4, 3), five), note(5, 1));
  EXPECT_EQ(contradicted(note(5, 3), five), note(5, 1));
  EXPECT_EQ(contradicted(note(9, 3), five), note(9, 2));
  EXPECT_EQ(contradicted(note(7, 3), SeenNotes{}), note(9, 2)) << "the notes could not be read";
}

TEST_F(SeenLedgersTest, CompareAlsoWhereNoLockCanBeHad) {
  std::filesystem::create_directories(folder / "ledgers" / ".lock");
  ASSERT_TRUE(see(9, 2).has_value());
  EXPECT_EQ(see(8, 1).error().code, Code::ledger_rewritten);
}

TEST_F(SeenLedgersTest, TakeNothingThatTheNodeDidNotSign) {
  const SeenLedgers seen{Home(folder.path())};
  const std::string others = ledger::sign_note({"test/bravo", {9, {2}}}, key);
  EXPECT_FALSE(seen.see(owner, others, seen.notes()).has_value());
  EXPECT_TRUE(see(3, 1).has_value());
}

TEST_F(SeenLedgersTest, SayThatTheirFileIsDamaged) {
  ASSERT_TRUE(see(9, 2).has_value());
  std::ofstream(folder / "ledgers" / "alpha") << "nonsense";
  EXPECT_EQ(see(10, 2).error().code, Code::configuration);
}

}  // namespace
}  // namespace quorate::home
