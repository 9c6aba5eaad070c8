#include "proto/oidc/cache_control.h"

#include <algorithm>
#include <string>

#include "platform/text/characters.h"
#include "platform/text/lower_case.h"
#include "platform/text/split.h"

namespace quorate::oidc {
namespace {

constexpr std::size_t longest_number = 9;  // thirty years

}  // namespace

std::optional<std::uint64_t> max_age_of(std::string_view cache_control) {
  constexpr std::string_view name = "max-age=";
  std::optional<std::uint64_t> found;
  std::string_view rest = cache_control;
  while (!rest.empty()) {
    std::string directive = in_lower_case(take_until(rest, ','));
    std::erase_if(directive, [](char c) { return c == ' ' || c == '\t'; });
    if (directive == "no-store" || directive == "no-cache") return 0;
    if (!directive.starts_with(name)) continue;
    const std::string digits = directive.substr(name.size());
    if (digits.empty() || !std::ranges::all_of(digits, is_digit)) continue;
    const std::uint64_t seconds =
        std::stoull(digits.size() > longest_number ? std::string(longest_number, '9') : digits);
    found = std::min(found.value_or(seconds), seconds);
  }
  return found;
}

}  // namespace quorate::oidc
