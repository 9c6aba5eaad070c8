// Encodings from the Zcash Foundation's implementation of FROST.

#include <gtest/gtest.h>

#include "tests/support/foreign_vectors.h"
#include "tests/support/known_answers.h"

namespace quorate::ed25519 {
namespace {

class ZfEncodings : public testing::ForeignVectorTest {};

TEST_F(ZfEncodings, PointsParseAndTheInvalidElementDoesNot) {
  const auto samples = foreign_json("frost-ed25519/zf-samples.json");
  for (const char* field : {"element1", "element2"}) {
    EXPECT_EQ(testing::hex_of(testing::point(samples.at(field))), samples.at(field));
  }
  const auto elements = foreign_json("frost-ed25519/zf-elements.json").at("elements");
  EXPECT_FALSE(Point::parse(testing::bytes(elements.at("invalid_element"))).has_value());
}

TEST_F(ZfEncodings, ScalarsParse) {
  const auto samples = foreign_json("frost-ed25519/zf-samples.json");
  for (const char* field : {"identifier", "scalar1"}) {
    EXPECT_EQ(testing::hex_of(testing::scalar(samples.at(field))), samples.at(field));
  }
}

}  // namespace
}  // namespace quorate::ed25519
