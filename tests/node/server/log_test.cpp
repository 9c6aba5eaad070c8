// What the node's log says of strangers and of reloads.

#include <gmock/gmock.h>

#include "crypto/ed25519/signing_key.h"
#include "node/server/log_messages.h"

namespace quorate::node {
namespace {

ed25519::Point stranger(std::uint8_t number) {
  SecretBytes<32> seed;
  seed.writable()[0] = number;
  return ed25519::SigningKey(seed).public_key();
}

TEST(UnknownClientLog, HasEachKeyOnceInTenMinutes) {
  UnknownClientLog log;
  EXPECT_EQ(log.filter(stranger(1), "line", 0), "line");
  EXPECT_EQ(log.filter(stranger(1), "line", 599'999), std::nullopt);
  EXPECT_EQ(log.filter(stranger(2), "line", 599'999), "line");
  EXPECT_EQ(log.filter(stranger(1), "line", 600'000), "line");
}

TEST(UnknownClientLog, HasTenLinesAMinuteAndCountsTheRest) {
  UnknownClientLog log;
  for (std::uint8_t i = 0; i < 25; ++i)
    EXPECT_EQ(log.filter(stranger(i), "line", i).has_value(), i < 10);
  EXPECT_EQ(log.filter(stranger(24), "line", 61'000), "line (15 such lines were left out)");
}

TEST(ReloadChanges, AreNamedAsAddedRemovedOrChanged) {
  const Inventory before = {{"client bob", "1"}, {"client eve", "2"}, {"group engineers", "3"}};
  const Inventory after = {{"client bob", "1"}, {"client dan", "4"}, {"group engineers", "5"}};
  EXPECT_THAT(format_changes(before, after),
              ::testing::ElementsAre("added: client dan", "removed: client eve",
                                     "changed: group engineers"));
  EXPECT_THAT(format_changes(after, after), ::testing::IsEmpty());
}

}  // namespace
}  // namespace quorate::node
