// One reader for each format, of the bytes inside its armour or base64, and what they all say
// alike. Errors are those of key_file.h and exchange.h, without the file's name.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/keys/exchange.h"
#include "client/keys/key_file.h"
#include "client/keys/passphrase.h"

namespace quorate::keys {

using Passphrase = std::optional<Wiped>;

// Each refuses what it can before it wants a passphrase.
Result<Key> read_openssh(ByteView bytes, const Passphrase& passphrase);
Result<Key> read_pkcs8(ByteView bytes, const Passphrase& passphrase);
Result<Key> read_minisign(ByteView bytes, const Passphrase& passphrase);
Result<Key> read_openpgp(ByteView bytes, const Passphrase& passphrase, std::string_view choice);

// Without numbers where the chosen key is not RSA.
Result<OpenPgpNumbers> read_openpgp_numbers(ByteView bytes, const Passphrase& passphrase,
                                            std::string_view choice);

// PKCS#1 or PKCS#8, as the numbers of exchange.h. `dek_info`: that line of a PEM file, or empty.
Result<Wiped> read_rsa_der(ByteView bytes, const std::string& dek_info,
                           const Passphrase& passphrase);

struct KeyParts {
  ByteView seed;
  std::optional<ByteView> public_key;  // none where the format has none
};
// The one way to a Key: refuses halves that do not belong together.
Result<Key> key_of(const KeyParts& halves, std::string format, std::string name = "");

// Passes over line ends, blanks, and the > of a quoted mail.
std::optional<Wiped> secret_from_base64(std::string_view text);

Unexpected<Error> damaged(std::string_view how);
Unexpected<Error> not_ed25519(std::string_view algorithm);
Unexpected<Error> not_private(std::string_view description);
Unexpected<Error> in_hardware(std::string_view description);
Unexpected<Error> too_costly(std::string_view command);
Unexpected<Error> locked(const Passphrase& tried);

// Which format a file has, by its content alone, and whatever editors, mail and chat made of it.

// The one private key in it. Other text may stand around it, a second private key may not (but
// inside one OpenPGP export). No message quotes what might be a secret.
Result<Key> key_in_file(ByteView content, const Passphrase& passphrase, std::string_view choice);

// The same for an RSA key, whose numbers are as exchange.h says.
Result<Wiped> rsa_key_in_file(ByteView content, const Passphrase& passphrase,
                              std::string_view choice);

Result<OpenPgpNumbers> openpgp_rsa_in_file(ByteView content, const Passphrase& passphrase,
                                           std::string_view choice);

}  // namespace quorate::keys
