// Which format a file has, by its content alone, and whatever editors, mail and chat made of it.

#pragma once

#include "client/keys/reader/formats.h"

namespace quorate::key_file {

// The one private key in it. Other text may stand around it, a second private key may not (but
// inside one OpenPGP export). No message quotes what might be a secret.
Result<Key> key_in_file(ByteView content, const Passphrase& passphrase, std::string_view choice);

// The same for an RSA key, whose numbers are as exchange.h says.
Result<Wiped> rsa_key_in_file(ByteView content, const Passphrase& passphrase,
                              std::string_view choice);

Result<OpenPgpNumbers> openpgp_rsa_in_file(ByteView content, const Passphrase& passphrase,
                                           std::string_view choice);

}  // namespace quorate::key_file
