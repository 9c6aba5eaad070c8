// OpenSSH's PROTOCOL.key. libssh takes the passphrase off; it has no call that gives the seed, and
// does not say why it fails, so the fields are read here.

#include <cstring>

#include <libssh/libssh.h>

#include "client/keys/reader/formats.h"
#include "crypto/base/owned.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::keys {
namespace {

constexpr std::string_view magic{"openssh-key-v1\0", 15};
constexpr std::uint32_t rounds_limit = 10'000;  // ssh-keygen writes 16 or 24

struct Container {
  std::string cipher;
  std::uint32_t rounds = 0;
  std::string type;
  ByteView public_key;  // its first field, which is all of an Ed25519 key
  ByteView secret;
  bool has_more = false;
};

Result<Container> container_of(ByteView bytes) {
  if (!text_of(bytes).starts_with(magic))
    return fail(Code::malformed, "it is not in the openssh-key-v1 format");
  ssh::Reader in(bytes.subspan(magic.size()));
  Container container;
  QUORATE_TRY(container.cipher, in.text(64, "the cipher"));
  QUORATE_CHECK(in.text(64, "the key derivation"));
  QUORATE_TRY(const ByteView options, in.string(ssh::no_limit, "the key derivation's options"));
  if (container.cipher != "none") {
    ssh::Reader costs(options);
    QUORATE_CHECK(costs.string(ssh::no_limit, "the salt"));
    QUORATE_TRY(container.rounds, costs.u32("the rounds"));
  }
  QUORATE_TRY(const std::uint32_t keys, in.u32("the number of keys"));
  if (keys != 1)
    return fail(Code::malformed,
                "the OpenSSH key file holds " + std::to_string(keys) + " keys instead of one");
  QUORATE_TRY(const ByteView blob, in.string(ssh::no_limit, "the public key"));
  ssh::Reader fields(blob);
  QUORATE_TRY(container.type, fields.text(64, "the type"));
  QUORATE_TRY(container.public_key, fields.string(ssh::no_limit, "the public key"));
  QUORATE_TRY(container.secret, in.string(ssh::no_limit, "the private key"));
  container.has_more = in.left() > 0;
  return container;
}

// Of a container without a cipher.
Result<ByteView> seed_in_container(ByteView bytes) {
  QUORATE_TRY(const Container container, container_of(bytes));
  ssh::Reader in(container.secret);
  QUORATE_CHECK(in.u64("the check numbers"));
  QUORATE_CHECK(in.text(64, "the type"));
  QUORATE_CHECK(in.string(32, "the public key"));
  QUORATE_TRY(const ByteView pair, in.string(64, "the private key"));
  return pair.first(pair.size() / 2);
}

void wipe_and_free(char* text) {
  sodium_memzero(text, std::strlen(text));
  ssh_string_free_char(text);
}

Result<Wiped> without_cipher(ByteView bytes, const Passphrase& passphrase) {
  ssh_key imported = nullptr;
  if (!passphrase || ssh_pki_import_privkey_base64(
                         ssh::armour("OPENSSH PRIVATE KEY", bytes).c_str(),
                         passphrase->expose_text().data(), nullptr, nullptr, &imported) != SSH_OK) {
    return locked(passphrase);
  }
  const Owned<ssh_key_struct, ssh_key_free> key(imported);
  char* exported = nullptr;
  if (ssh_pki_export_privkey_base64(key.get(), nullptr, nullptr, nullptr, &exported) != SSH_OK) {
    return damaged("libssh can't export it");
  }
  const Owned<char, wipe_and_free> owned(exported);
  std::string_view text(exported);
  text.remove_prefix(text.find('\n') + 1);
  std::optional<Wiped> open = secret_from_base64(text.substr(0, text.find('-')));
  if (!open) return damaged("libssh exports it in an unknown format");
  return *std::move(open);
}

Status check_readable(const Container& container) {
  const std::string& type = container.type;
  if (type.starts_with("sk-")) return in_hardware("the handle of a key in a FIDO token");
  if (type == "ssh-rsa") return not_ed25519("RSA");
  if (type.starts_with("ecdsa-")) return not_ed25519("ECDSA");
  if (type != "ssh-ed25519") return not_ed25519(type);
  const std::string& cipher = container.cipher;
  if (cipher != "none" && !cipher.ends_with("-ctr") && !cipher.ends_with("-cbc")) {
    return fail(Code::malformed, "its cipher " + cipher +
                                     " can't be read here: change it with `ssh-keygen -p -Z "
                                     "aes256-ctr -f FILE`");
  }
  if (container.has_more) return damaged("bytes follow the private key");
  if (container.rounds > rounds_limit) return too_costly("ssh-keygen -p -a 100 -f FILE");
  return Done{};
}

}  // namespace

Result<Key> read_openssh(ByteView bytes, const Passphrase& passphrase) {
  const Result<Container> container = container_of(bytes);
  if (!container) return damaged(container.error().message);
  QUORATE_CHECK(check_readable(*container));
  const auto key_in = [&](ByteView plain) -> Result<Key> {
    const Result<ByteView> seed = seed_in_container(plain);
    if (!seed) return damaged(seed.error().message);
    return key_of({*seed, container->public_key}, "OpenSSH");
  };
  if (container->cipher == "none") return key_in(bytes);
  QUORATE_TRY(const Wiped open, without_cipher(bytes, passphrase));
  return key_in(open.expose());
}

}  // namespace quorate::keys
