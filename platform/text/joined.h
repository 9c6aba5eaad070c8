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

}  // namespace quorate
