// The form of the texts in a file statement.

#pragma once

#include <string_view>

namespace quorate::statement {

inline constexpr std::size_t namespace_limit = 64;
inline constexpr std::size_t label_limit = 255;

bool is_namespace(std::string_view text);
// A signature in such a namespace would pass for one of Quorate's own.
bool is_reserved_namespace(std::string_view text);

}  // namespace quorate::statement
