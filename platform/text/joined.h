// Lists in messages.

#pragma once

#include <string>
#include <string_view>

namespace quorate {

// `alpha, bravo, charlie`
template <typename Texts>
std::string joined(const Texts& texts, std::string_view separator = ", ") {
  std::string out;
  for (const auto& text : texts) out.append(out.empty() ? "" : separator).append(text);
  return out;
}

// The same, and `none` where that would be empty.
template <typename Texts>
std::string joined_or(const Texts& texts, const char* none) {
  const std::string out = joined(texts);
  return out.empty() ? none : out;
}

// `alpha, bravo or charlie`, where `last` is " or ".
template <typename Texts>
std::string enumerated(const Texts& texts, std::string_view last) {
  std::string out;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) out += i + 1 == texts.size() ? last : ", ";
    out += texts[i];
  }
  return out;
}

}  // namespace quorate
