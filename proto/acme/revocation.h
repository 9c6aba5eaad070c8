// A subscriber's request to revoke a certificate. The front end keeps it, and whoever writes
// revocation lists checks it again, so the front end can revoke nothing by itself.
//
//   revocation request  u8 version=1 ‖ blob JWK ‖ blob JWS ‖ str profile
//                       version=2 goes on: list(blob JWK ‖ blob JWS)

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proto/acme/order.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::acme {

// A request to /key-change, and the old key that signed it.
struct KeyChange {
  std::string jwk;
  std::string jws;

  friend bool operator==(const KeyChange&, const KeyChange&) = default;
};

inline constexpr std::size_t key_changes_limit = 4;  // since a certificate was ordered
inline constexpr std::size_t key_change_limit = std::size_t{12} * 1024;  // of its JWS

struct RevocationRequest {
  std::string jwk;      // AccountKey::jwk()
  std::string jws;      // jose::Jws::text
  std::string profile;  // the nodes', of the order; empty where the certificate's key signed
  std::vector<KeyChange> changes = {};  // from `jwk` back to the key that ordered

  friend bool operator==(const RevocationRequest&, const RevocationRequest&) = default;
};
inline constexpr std::size_t revocation_request_limit =
    1 + 4 + jwk_limit + 4 + jws_limit + 64 + 2 +
    key_changes_limit * (8 + jwk_limit + key_change_limit);

// For a request that check_revocation() passed, or whose profile is a name or empty.
Bytes encode(const RevocationRequest& request);
// The layout alone. `malformed`, `too_large`. encode(decode_revocation(x)) = x.
Result<RevocationRequest> decode_revocation(ByteView bytes);

inline constexpr std::uint8_t key_compromise = 1;  // RFC 5280 section 5.3.1

// What the payload asks for.
struct Revocation {
  Bytes der;
  x509::Certificate certificate;
  std::uint8_t reason = 0;
};
// Verifies nothing: for finding the root and the profile that check_revocation() needs.
// `malformed`:
// the payload has other members than `certificate` and `reason`, or no certificate.
// `field_not_allowed`: the reason is none of 0, 1, 3, 4, 5 and 9.
Result<Revocation> read_revocation(std::string_view payload);

// The whole check, for the root of this name. `issuer` is x509::Issuer::of() its epoch record, also
// where the root stands under a parent: the chain plays no part. Fails with
//   malformed, too_large   the forms; `url` does not end in /revoke; as read_revocation()
//   signature_invalid      the JWS does not hold under the JWK
//   field_not_allowed      the reason
//   unknown_root           this root did not sign the certificate
//   expired                the certificate has ended
//   requester_not_allowed  it is no server's or client's; or the JWK is neither the certificate's
//                          key nor that of the account that ordered it under this profile, nor its
//                          successor
Result<Revocation> check_revocation(const RevocationRequest& request, const std::string& root,
                                    const x509::Issuer& issuer, std::uint64_t now_s);

}  // namespace quorate::acme
