// The public key in a file in which another program keeps a key.

#pragma once

#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::jose {

inline constexpr std::size_t key_file_limit = std::size_t{64} * 1024;

// Takes a JWK, or PEM in the forms of PKCS#8, PKCS#1, SEC 1 and SubjectPublicKeyInfo, of a public or a
// private key. Returns the public key's text as jwk_of() writes it. It never asks for a passphrase.
// `malformed`, `too_large` and `key_not_allowed` say what to give instead, and repeat nothing of the file.
[[nodiscard]] Result<std::string> jwk_in_file(ByteView file);

}  // namespace quorate::jose
