// Proofs that whoever shows an attestation holds the key that its `cnf` names. DPoP is in dpop.h.

#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/verify.h"

namespace quorate::attestation {

// What `cnf` holds of a key: base64url of a SHA-256 hash, without padding.

// Of the bytes themselves.
std::string thumbprint(ByteView bytes);

// RFC 7638, of a public key that could verify signatures: `cnf.jkt`. Only the members that make the
// key count, so that `kid` or `alg` change nothing. `malformed`.
Result<std::string> jwk_thumbprint(const nlohmann::json& jwk);

// The client certificate of a TLS connection, as the proxy that ended it forwards it in a header.
// TLS has proved that the client holds its key, so whoever may set that header may name any key:
// the proxy must overwrite what a client sends.
//
//   nginx    $ssl_client_escaped_cert           PEM with %20 and %0A
//   Envoy    x-forwarded-client-cert            Cert="…" or Chain="…", among others
//   Caddy    {tls_client_certificate_der_base64}
//   Traefik  X-Forwarded-Tls-Client-Cert        base64 of the DER, without the lines around it
//   others   Client-Cert (RFC 9440)             the same between two colons
//
// A client may send more certificates than its own, and those may be anybody's. In Envoy's `Chain`
// its own comes first; whatever else has several is refused. So are Traefik's lists: whoever knows
// that a header is Traefik's hands over what stands before the first comma.

inline constexpr std::size_t forwarded_certificate_limit = std::size_t{32} * 1024;

// The certificate in DER. `malformed`, `too_large`.
Result<Bytes> forwarded_certificate(std::string_view forwarded);

// `cnf.x5t#S256` (RFC 8705) of the client's certificate in any of these forms. Nothing else in it
// counts: no name, no date, no issuer. `malformed`, `too_large`.
Result<PossessedKey> key_of_certificate(std::string_view forwarded);

// Whoever holds the SSH key of `cnf.ssh` signs a challenge of the gateway with it, by ssh-agent or
//
//   printf '%s\n%s\n' AUDIENCE CHALLENGE | ssh-keygen -Y sign -n quorate-possession -f KEY
//
// The gateway's own name is signed along: a gateway that hands on the challenge of another one gets
// a signature that the other one refuses.

inline constexpr std::string_view possession_namespace = "quorate-possession";

struct SshChallenge {
  std::string audience;   // what this gateway is called
  std::string challenge;  // random, given out once, and taken back when it was answered

  // Two lines.
  std::string message() const;
};

// The signature in its armour, as ssh-keygen writes it, or as a blob. Fails as ssh::verify() does:
// `evidence_malformed`, `signature_invalid`, `namespace_wrong`, `touch_required`.
Result<PossessedKey> verify_ssh(ByteView signature, const SshChallenge& challenge);

}  // namespace quorate::attestation
