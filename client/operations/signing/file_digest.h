// Hashes a file that is to be signed.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::operations {

enum class Hashed { sha512, sha256, blake2b };

struct FileDigest {
  ByteArray<64> hash;  // SHA-256 fills the first half
  std::uint64_t size;
};

// Reads the file ("-": standard input) once, of whatever size, in little memory. `progress` gets
// the bytes that are done, now and then. Fails with `io`.
Result<FileDigest> digest_file(const std::filesystem::path& path,
                               const std::function<void(std::uint64_t)>& progress,
                               Hashed by = Hashed::sha512);

}  // namespace quorate::operations
