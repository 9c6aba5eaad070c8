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
// A client may send more certificates than its own, and those may be anybody's. In Envoy's `Chain` its
// own comes first; whatever else has several is refused. So are Traefik's lists: whoever knows that a
// header is Traefik's hands over what stands before the first comma.

#pragma once

#include <string_view>

#include "crypto/base/result.h"
#include "proto/attestation/verify.h"

namespace quorate::attestation {

inline constexpr std::size_t forwarded_certificate_limit = std::size_t{32} * 1024;

// The certificate in DER. `malformed`, `too_large`.
[[nodiscard]] Result<Bytes> forwarded_certificate(std::string_view forwarded);

// `cnf.x5t#S256` (RFC 8705) of the client's certificate in any of these forms. Nothing else in it
// counts: no name, no date, no issuer. `malformed`, `too_large`.
[[nodiscard]] Result<HeldKey> key_of_certificate(std::string_view forwarded);

}  // namespace quorate::attestation
