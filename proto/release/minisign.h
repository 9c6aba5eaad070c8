// minisign's files, which Tauri's updater reads in base64. A signature is two: one over the file's
// hash, and one over that signature and a comment. Errors are `malformed`.

#pragma once

#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::minisign {

inline constexpr std::size_t comment_limit = 1000;
inline constexpr std::size_t narrow_comment_limit = 255;

struct File {
  ByteArray<64> blake2b{};
  std::uint64_t size = 0;
  std::string comment;  // the trusted one

  friend bool operator==(const File&, const File&) = default;
};

// A comment is printable UTF-8, with tabs between its fields; beyond the limit it is `too_large`.
Status check_comment(std::string_view comment);
bool is_narrow(const File& file);  // see lines.h

// What the second signature signs.
Bytes commented(ByteView first, std::string_view comment);

struct PublicKey {
  ByteArray<8> id;
  ByteArray<32> key;
};
// With the id of a key that minisign did not make.
PublicKey derived_key(const ByteArray<32>& key);

struct Signature {
  ByteArray<8> key_id;
  ed25519::Signature first;
  std::string comment;
  ed25519::Signature second;
};

std::string file_text(const PublicKey& key);
std::string file_text(const Signature& signature);
std::string for_tauri(std::string_view file_text);

// These take Tauri's form too.
Result<PublicKey> parse_key(std::string_view text);
Result<Signature> parse_signature(std::string_view text);

}  // namespace quorate::minisign
