// DIR/known.json: what a node's database has that the operator's commands mention. They can't open
// the database while the node runs, so the node writes this. It is for advice, and decides nothing.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "crypto/base/result.h"

namespace quorate::setup {

struct Known {
  std::set<std::string> roots;
  std::map<std::string, std::uint64_t>
      revoked;                         // people and key fingerprints, with the entry's end
  std::set<std::string> records = {};  // in hex, of the roots of which it has a share

  bool is_revoked(const std::string& name, std::uint64_t now_s) const;
  friend bool operator==(const Known&, const Known&) = default;
};

inline constexpr const char* known_file = "known.json";

// Fails with `io`.
Status write_known(const std::filesystem::path& directory, const Known& known);
// Empty if the file is missing or damaged.
Known read_known(const std::filesystem::path& directory);

}  // namespace quorate::setup
