// Keys in certificates: Ed25519 (RFC 8410), RSA (RFC 3279), ECDSA over P-256, P-384 and P-521 (RFC
// 5480).

#pragma once

#include "proto/ssh/ssh_key.h"

namespace quorate::x509 {

// As ssh::PublicKey::parse(), and `key_not_allowed` for FIDO keys, which can't sign a TLS
// handshake.
Result<ssh::PublicKey> certifiable_key(ByteView blob);

// From a SubjectPublicKeyInfo. Fails as certifiable_key() does.
Result<ssh::PublicKey> key_of(ByteView spki);

// These two are for certifiable keys.
Bytes spki_of(const ssh::PublicKey& key);
// RFC 7093 section 2, method 1.
Bytes key_id_of(const ssh::PublicKey& key);

// The AlgorithmIdentifier of what a root with this key signs: Ed25519, or PKCS#1 v1.5 with SHA-256.
Bytes signature_algorithm(const ssh::PublicKey& root);

}  // namespace quorate::x509
