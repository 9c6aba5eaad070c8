// Texts of gateway.toml. Inside client/gateway only.

#pragma once

#include <string>
#include <string_view>

#include "platform/text/settings.h"

namespace quorate::gateway {

[[nodiscard]] inline Result<std::string> some_text(settings::Section& section,
                                                   std::string_view key) {
  constexpr std::size_t longest = 1024;
  QUORATE_TRY(std::string text, section.text(key));
  if (text.empty() || text.size() > longest) return section.expected(key, "1 to 1,024 characters");
  return text;
}

// A complaint that stops nothing.
inline std::string remark(const settings::Section& section, std::string_view key,
                          std::string_view what) {
  return section.expected(key, what).value().message;
}

}  // namespace quorate::gateway
