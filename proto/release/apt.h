// The Release file of an apt repository. Only a form is taken that apt and gpgv read as this does:
// docs/reference/protocol-releases.md.

#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::release {

struct AptRelease {
  std::vector<std::pair<std::string, std::string>> fields;  // in their order, without the hashes
  std::vector<std::string> suites;                          // Suite and Codename, each once
  std::uint64_t date = 0;
  std::optional<std::uint64_t> valid_until;

  // In whatever letters, as apt looks for it.
  std::optional<std::string> field(std::string_view name) const;
};

// `malformed`, `too_large`.
[[nodiscard]] Result<AptRelease> parse_apt(std::string_view text);

}  // namespace quorate::release
