#include "client/keys/reader/formats.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::key_file {
namespace {

constexpr const char* new_root =
    "make a new root with `quorate root create`, and let verifiers trust both keys for a while";

}  // namespace

Result<Key> key_of(const KeyParts& halves, std::string format, std::string name) {
  SecretBytes<32> seed;
  if (halves.seed.size() != 32) return damaged("the private key is not 32 bytes long");
  std::copy(halves.seed.begin(), halves.seed.end(), seed.writable().begin());
  const ed25519::Point public_key = ed25519::SigningKey(seed).public_key();
  if (halves.public_key && text_of(*halves.public_key) != text_of(public_key.bytes())) {
    return damaged("the private key does not match the public key in the same file");
  }
  return Key{std::move(seed), public_key, std::move(format), std::move(name)};
}

std::optional<Wiped> secret_from_base64(std::string_view text) {
  Wiped bytes(text.size());
  std::size_t size = 0;
  if (text.empty() ||
      sodium_base642bin(bytes.writable().data(), bytes.size(), text.data(), text.size(), "\n >",
                        &size, nullptr, sodium_base64_VARIANT_ORIGINAL) != 0) {
    return std::nullopt;
  }
  bytes.shorten(size);
  return bytes;
}

Unexpected<Error> damaged(std::string_view how) {
  return fail(Code::malformed,
              "the key is damaged (" + std::string(how) + "): copy or export it again");
}

Unexpected<Error> not_ed25519(std::string_view algorithm) {
  return fail(Code::malformed, "the key is " + printable(algorithm) +
                                   ", and only Ed25519 can be imported, or RSA from a CA (add "
                                   "--certificate) or from gpg (use `quorate root import --from`, "
                                   "with the purpose apt, git, sums or rpm). For any other key, " +
                                   new_root);
}

Unexpected<Error> not_private(std::string_view what) {
  return fail(Code::malformed,
              "this is " + std::string(what) +
                  ": give the private key, which is the file that you sign with (OpenSSH's has no "
                  ".pub; GnuPG writes it with `gpg --export-secret-keys`)");
}

Unexpected<Error> in_hardware(std::string_view what) {
  return fail(Code::malformed, "this is only " + std::string(what) +
                                   ", which never gives it away: unless there is a backup of the "
                                   "key itself, " +
                                   new_root);
}

Unexpected<Error> too_costly(std::string_view command) {
  return fail(Code::too_large,
              "trying a passphrase on this key would take absurd time or memory: if the file is "
              "not damaged, save it with the usual costs by `" +
                  std::string(command) + "`");
}

Unexpected<Error> locked(const Passphrase& tried) {
  return tried ? fail(Code::pin_refused, "wrong passphrase")
               : fail(Code::pin_missing, "the key has a passphrase");
}

}  // namespace quorate::key_file
