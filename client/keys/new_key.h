// The key of a server or a person who brings none.

#pragma once

#include "client/keys/passphrase.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::x509 {

struct NewKey {
  ssh::PublicKey public_key;
  key_file::Wiped pem;  // PKCS#8
};

// Also in the spellings of other tools: `P-256`, `rsa:4096`, `rsa`. Empty: the default. From OpenSSL's
// generator: no protocol rests on it, and nothing replays it. `usage`, `tool_failed`.
Result<NewKey> make_key(std::string_view type);

}  // namespace quorate::x509
