#include "client/operations/signing/file_digest.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <unistd.h>
#include <cerrno>
#include <vector>

#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"
#include "platform/os/open_file.h"

namespace quorate::operations {
namespace {

constexpr std::size_t chunk_size = 1 << 18;

const EVP_MD* algorithm_of(Hashed by) {
  switch (by) {
    case Hashed::sha256: return EVP_sha256();
    case Hashed::blake2b: return EVP_blake2b512();
    case Hashed::sha512: break;
  }
  return EVP_sha512();
}

}  // namespace

// OpenSSL's SHA-512 rather than libsodium's: twice as quick, which is felt with images of disks.
Result<FileDigest> digest_file(const std::filesystem::path& path,
                               const std::function<void(std::uint64_t)>& progress, Hashed by) {
  const std::string name = path == "-" ? "standard input" : path.string();
  const OpenFile file(path == "-" ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                                  : open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return cannot("read", name);
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> hash(EVP_MD_CTX_new());
  QUORATE_INVARIANT(hash && EVP_DigestInit_ex(hash.get(), algorithm_of(by), nullptr) == 1);

  FileDigest digest{};
  std::vector<unsigned char> chunk(chunk_size);
  while (true) {
    const ssize_t count = read(file.number(), chunk.data(), chunk.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return cannot("read", name);
    if (count == 0) break;
    const auto size = static_cast<std::size_t>(count);
    QUORATE_INVARIANT(EVP_DigestUpdate(hash.get(), chunk.data(), size) == 1);
    digest.size += size;
    if (progress) progress(digest.size);
  }

  QUORATE_INVARIANT(EVP_DigestFinal_ex(hash.get(), digest.hash.data(), nullptr) == 1);

  return digest;
}

}  // namespace quorate::operations
