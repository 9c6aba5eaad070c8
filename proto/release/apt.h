// The Release file of an apt repository. Only a form is taken that apt and gpgv read as this does:
// docs/protocol/releases.md.

#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::release {

struct AptRelease {
  std::vector<std::pair<std::string, std::string>> fields;  // in their order, without the hashes
  std::vector<std::string>
      suites;  // Suite and Codename, each once; a flat repository needs neither
  std::uint64_t date = 0;
  std::optional<std::uint64_t> valid_until;
  bool is_narrow = true;  // see lines.h

  // In whatever letters, as apt looks for it.
  std::optional<std::string> field(std::string_view name) const;
};

// `malformed`, `too_large`.
Result<AptRelease> parse_apt(std::string_view text);

// Without blanks and tabs at the ends of lines. OpenPGP leaves those out of a clear-signed text,
// but not out of a file with a detached signature: only such a text has one signature for both.
std::string without_trailing_blanks(std::string_view text);

}  // namespace quorate::release
