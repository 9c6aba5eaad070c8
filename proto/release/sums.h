// A list of hashes, as `sha256sum` and `sha512sum` write and check it: docs/protocol/releases.md.

#pragma once

#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::release {

inline constexpr std::size_t max_sums = 1000;

enum class HashFunction { sha256, sha512 };

struct ListedFile {
  std::string name;  // as listed_name() spells it
  HashFunction function;
  std::string hash;  // in lower-case hex
};

struct Sums {
  std::vector<ListedFile> files;  // in their order; a name stands once for each function
  bool is_narrow = true;          // see lines.h
};

// The one spelling of a file's name: `./a//b` is `a/b`. `malformed` where the name leads out of the
// folder, or where a person or a program could take it for another.
Result<std::string> listed_name(std::string_view written);
// `malformed`, `too_large`.
Result<Sums> parse_sums(std::string_view text);
std::string sums_text(const std::vector<ListedFile>& files);

// Whether a text begins like a list of hashes by any function, also one that parse_sums() refuses.
bool looks_like_sums(std::string_view text);

// The name under which nodes remember a file's hash by this function.
std::string remembered_name(const std::string& name, HashFunction function);

}  // namespace quorate::release
