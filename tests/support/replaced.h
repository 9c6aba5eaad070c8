// Makes the input of a test from a good one.

#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace quorate::testing {

// The text with its first `from` replaced. The test fails if there is none.
inline std::string replaced(std::string text, std::string_view from, std::string_view to) {
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return at == std::string::npos ? text : text.replace(at, from.size(), to);
}

}  // namespace quorate::testing
