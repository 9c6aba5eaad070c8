// A store path as Nix's binary caches sign it, and the .narinfo that describes it. Errors are
// `malformed`.

#pragma once

#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::nix {

inline constexpr std::size_t path_limit = 255;

struct PathInfo {
  std::string path;  // /nix/store/HASH-NAME
  ByteArray<32> nar_hash{};
  std::uint64_t nar_size = 0;
  std::vector<std::string> references;  // whole paths, ascending

  // Of a path that check_form() accepts.
  std::string hash_part() const;
  std::string name() const;

  friend bool operator==(const PathInfo&, const PathInfo&) = default;
};

Status check_form(const PathInfo& info);
// Whether no name begins with a dot: see lines.h.
bool is_narrow(const PathInfo& info);
// What a cache's key signs.
std::string fingerprint(const PathInfo& info);

// `NAME:base64`, of a public key or a signature.
struct Named {
  std::string name;
  Bytes bytes;
};
Status check_key_name(std::string_view name);
std::string named_text(std::string_view name, ByteView bytes);
Result<Named> parse_named(std::string_view text);

struct NarInfo {
  PathInfo info;
  std::vector<Named> signatures;
};
Result<NarInfo> parse_narinfo(std::string_view text);

}  // namespace quorate::nix
