#include "crypto/base/expected.h"

#include <memory>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

#include <gtest/gtest.h>

namespace quorate {
namespace {

// Each copy that lives is counted by the pointer.
using Counted = std::shared_ptr<int>;
struct CountedError {
  Counted count;
};
using EitherCoordinator = Expected<Counted, CountedError>;

static_assert(!std::is_copy_constructible_v<Expected<std::unique_ptr<int>, std::string>>);
static_assert(!std::is_copy_assignable_v<Expected<std::unique_ptr<int>, std::string>>);
static_assert(std::is_nothrow_move_constructible_v<Expected<std::unique_ptr<int>, std::string>>);
static_assert(!std::is_convertible_v<std::string, Expected<int, std::string>>);

TEST(Expected, DestroysWhatItHeldOnceWhateverIsAssignedToIt) {
  const Counted value = std::make_shared<int>(1);
  const Counted error = std::make_shared<int>(2);
  const auto make = [&](bool goes_well) -> EitherCoordinator {
    if (goes_well) return value;
    return Unexpected(CountedError{error});
  };
  for (const bool before : {false, true}) {
    for (const bool after : {false, true}) {
      EitherCoordinator one = make(before);
      const EitherCoordinator other = make(after);
      one = other;
      EXPECT_EQ(one.has_value(), after);
      EXPECT_EQ(value.use_count(), after ? 3 : 1);
      EXPECT_EQ(error.use_count(), after ? 1 : 3);
      one = make(before);
      EXPECT_EQ(*(before ? *one : one.error().count), before ? 1 : 2);
    }
  }
  EXPECT_EQ(value.use_count(), 1);
  EXPECT_EQ(error.use_count(), 1);
}

TEST(Expected, TakesAPartOfItself) {
  const std::string text(100, 'x');
  Expected<std::string, std::string> result = text;
  result = Unexpected(*result);
  EXPECT_EQ(result.error(), text);
  result = result.error();
  EXPECT_EQ(*result, text);
}

TEST(Expected, ConvertsItsValueAndKeepsItsError) {
  using Number = Expected<int, std::string>;
  using Truth = Expected<bool, std::string>;
  const Truth of_zero = Number(0);
  EXPECT_TRUE(of_zero == false);  // and not whether it went well
  const Truth of_error = Number(Unexpected(std::string("why")));
  EXPECT_EQ(of_error.error(), "why");
}

TEST(Expected, GivesAnotherValueInPlaceOfAnError) {
  const Expected<int, int> good = 1;
  const Expected<int, int> bad = Unexpected(1);
  EXPECT_EQ(good.value_or(7), 1);
  EXPECT_EQ(bad.value_or(7), 7);
  EXPECT_TRUE(good == 1);
  EXPECT_FALSE(bad == 1);
  EXPECT_THROW(static_cast<void>(bad.value()), std::logic_error);
}

TEST(ExpectedDeathTest, NeverReadsAnErrorAsAValue) {
  const Expected<std::vector<int>, int> bad = Unexpected(1);
  EXPECT_DEATH(static_cast<void>(bad->size()), "invariant broken");
  const Expected<int, std::string> good = 1;
  EXPECT_DEATH(static_cast<void>(good.error()), "invariant broken");
}

}  // namespace
}  // namespace quorate
