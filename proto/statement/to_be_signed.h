// The exact bytes that a root's key signs for a statement. Every node builds them by itself, and
// all must get the same: nothing here looks at anything but its arguments.
//
//   1, 2, 18, 19         SSH certificate up to its signature
//   3                    SSHSIG over the file's hash
//   4 to 6               DSSE PAE of the payload
//   7                    SSHSIG, namespace `krl`, over the KRL
//   8, 20, 21, 30 to 32  TBSCertificate
//   9, 22                TBSCertList
//   11 to 15, 44         OpenPGP's message: openpgp::Draft::message
//   16                   BLAKE2b of the file, for the first signature of minisign
//   17                   Nix's fingerprint of the store path
//   34                   CertificationRequestInfo
//   35                   the chain, behind a label

#pragma once

#include <string>
#include <string_view>

#include "proto/statement/statement.h"

namespace quorate::statement {

// Every kind but 7 and 9, for a statement that parse() accepted and the key that its root id names. Fails
// as check_fields() does, so that no bytes exist for what must not be signed. `terms`: of the root's epoch record, for kinds 8, 20 and 21.
[[nodiscard]] Result<Bytes> to_be_signed(const Statement& statement, const ssh::PublicKey& root,
                                         ByteView terms = {});

// What a token's `nonce` claim must be to serve as evidence for this statement: base64url without
// padding of the request id; for kind 4 of the document, since a gateway sees only the payload.
std::string token_nonce(const Statement& statement);

// Jobs of CI systems get tokens without a `nonce`, and choose the `aud`: there the same text binds
// the token, behind this label.
inline constexpr std::string_view token_audience_label = "quorate:";
std::string token_audience(std::string_view nonce);

}  // namespace quorate::statement
