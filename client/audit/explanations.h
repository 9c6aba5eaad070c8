// What an auditor has said about findings that are harmless. It counts in this home alone.
//
//   HOME/audit/explained/DIGEST    JSON: who, time, reason, and the finding's words for a reader
//
// The name is the finding's whole digest, so no node can make up a second finding that it covers.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/audit/finding.h"
#include "crypto/base/result.h"

namespace quorate::audit {

inline constexpr std::size_t explanation_text_limit = 1000;  // bytes of a name, and of a reason

struct Explanation {
  std::string who;
  std::uint64_t time_s;
  std::string reason;

  friend bool operator==(const Explanation&, const Explanation&) = default;
};

// A damaged copy is left out of the audit, and no explanation makes up for that.
constexpr bool can_be_explained(Kind kind) { return kind != Kind::file_damaged; }

class Explanations {
 public:
  explicit Explanations(const std::filesystem::path& audit_folder)
      : folder_(audit_folder / "explained") {}

  // Fails with `io`, `too_large`, and `malformed` for a damaged file.
  [[nodiscard]] Result<std::optional<Explanation>> find(const Finding& finding) const;
  // Replaces an earlier one. Its texts are valid UTF-8. Fails with `io`.
  [[nodiscard]] Status keep(const Finding& finding, const Explanation& explanation) const;

  // The digests, in hex, that have an explanation and begin with `id`.
  std::vector<std::string> beginning_with(std::string_view id) const;
  [[nodiscard]] Status remove(const std::string& digest) const;

 private:
  std::filesystem::path folder_;
};

}  // namespace quorate::audit
