#include "crypto/base/open_enum.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

QUORATE_NAMED_ENUM(Fruit, apple,  // A comment is not part of a name.
                   blood_orange, lime);
QUORATE_NAMED_ENUM(Colour, lime, red);

template <typename Left, typename Right>
concept Comparable = requires(Left left, Right right) { left == right; };

static_assert(Comparable<OpenEnum<Fruit>, Fruit>);
static_assert(!Comparable<OpenEnum<Fruit>, const char*>);
static_assert(!Comparable<OpenEnum<Fruit>, std::string>);
static_assert(!Comparable<OpenEnum<Fruit>, Colour>);

TEST(OpenEnums, NameEachEnumeratorByItsIdentifier) {
  EXPECT_EQ(name(Fruit::apple), "apple");
  EXPECT_EQ(name(Fruit::blood_orange), "blood_orange");
  EXPECT_EQ(name(Fruit::lime), "lime");
}

TEST(OpenEnums, KeepANameThatThisReleaseDoesNotKnow) {
  EXPECT_EQ(OpenEnum<Fruit>::from_text("apple"), Fruit::apple);
  const auto unknown = OpenEnum<Fruit>::from_text("apples");
  EXPECT_NE(unknown, Fruit::apple);
  EXPECT_EQ(unknown.text(), "apples");
  EXPECT_NE(OpenEnum<Fruit>(), Fruit::apple);
}

TEST(OpenEnums, CompareEnumeratorsOfDifferentEnumsByName) {
  const OpenEnum<Fruit, Colour> widened = OpenEnum<Fruit>(Fruit::lime);
  EXPECT_EQ(widened, Colour::lime);
  EXPECT_NE(widened, Colour::red);
}

}  // namespace
}  // namespace quorate
