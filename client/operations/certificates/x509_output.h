// Writes a holder's certificate in the format that the file's ending promises, and explains refusals.

#pragma once

#include "client/keys/new_key.h"
#include "client/operations/signing/artifact.h"

namespace quorate::operations {

enum class X509Format { pem, der, pkcs7, pkcs12 };
// PEM unless the ending promises another. Fails with `usage` if it promises one that is not written.
[[nodiscard]] CommandResult<X509Format> x509_format_of(const Path& target);
// The same where the private key is not at hand, which rules PKCS#12 out.
[[nodiscard]] CommandResult<X509Format> x509_format_without_key(const Path& target);
// The command that makes PKCS#12 of a certificate in PEM and its key.
std::string pkcs12_command(const Path& target, const std::string& key);

// With the chain, where the format has room for it. Not for PKCS#12.
[[nodiscard]] CommandResult<Signed> write_x509(Client& client, Signed made, Overwrite overwrite);
// With mode 600, and never over another file.
[[nodiscard]] CommandResult<Signed> write_pkcs12(Client& client, Signed made,
                                                 const x509::NewKey& key,
                                                 const key_file::Wiped& passphrase);

// Whether a node's reason has these words.
bool is_refused_with(const CommandError& error, std::string_view words);
// Adds the flag of `x509-cert` that asks for less, where the nodes have refused a part of this leaf.
CommandError with_x509_advice(CommandError error, const statement::Statement& asked);

}  // namespace quorate::operations
