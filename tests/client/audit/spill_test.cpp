// platform/containers, of which auditors are the first users.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/support/spilled.h"
#include "tests/support/temporary_folder.h"

namespace quorate::containers {
namespace {

TEST(Sorted, KeepsTheOrderOfEqualKeysInAnyRoomAndLeavesNoFile) {
  const testing::TemporaryFolder folder;
  const auto key_of = [](const std::string& text) { return std::uint64_t{text.size() % 7} << 7U; };
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < 300; ++i) texts.emplace_back(i * 37 % 211, static_cast<char>(i));
  std::vector<std::string> expected = texts;
  std::ranges::stable_sort(expected, {}, key_of);
  for (const std::size_t memory : {1UL, 150UL, 5000UL, 1UL << 20}) {
    Sorted<std::string> sorted(Capacity{folder.path().string(), memory});
    for (const std::string& text : texts) sorted.add(text, key_of(text));
    EXPECT_EQ(testing::all_of(sorted), expected) << memory;
    EXPECT_EQ(testing::all_of(sorted), expected) << "read again";
    EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
  }
}

TEST(Sorted, SortsByTheFirstBytesOfValuesAndGivesThemWhole) {
  Sorted<std::uint16_t> sorted;
  for (const int one : {0x0209, 0x0105, 0x0201, 0x0107})
    sorted.add_by_first(static_cast<std::uint16_t>(one), static_cast<std::uint8_t>(one >> 8));
  EXPECT_EQ(testing::all_of(sorted), (std::vector<std::uint16_t>{0x0105, 0x0107, 0x0209, 0x0201}));
}

TEST(SortedDeathTest, TakesNoKeyThatIsNotTheBeginningOfItsValue) {
  Sorted<std::uint16_t> sorted;
  EXPECT_DEATH(sorted.add_by_first(0x0209, std::uint8_t{0x09}), "invariant broken");
}

TEST(Sorted, FailsWhereThereIsNoRoomAndGivesNothing) {
  const testing::TemporaryFolder folder;
  Sorted<std::string> sorted(Capacity{(folder / "gone").string(), 100});
  for (int i = 0; i < 10; ++i) sorted.add(std::string(60, 'x'));
  EXPECT_EQ(sorted.status().error().code, Code::io);
  const Status read = sorted.each([](const std::string&) { ADD_FAILURE(); });
  EXPECT_THAT(read.error().message, ::testing::HasSubstr("gone"));
}

}  // namespace
}  // namespace quorate::containers
