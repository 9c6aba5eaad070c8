// JSON Web Signatures (RFC 7515), strictly by their form. Reading verifies nothing:
// PublicKey::verify() and verify_mac() do.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::jose {

// `protected.payload.signature`, taken apart. The caller limits the size.
struct Compact {
  std::string text;     // all of it, as it came
  std::string header;   // decoded, and not yet known to be JSON
  std::string payload;  // decoded; may be empty
  Bytes signature;

  // What the signature is over.
  std::string_view signed_text() const { return std::string_view(text).substr(0, text.rfind('.')); }

  // `malformed`: it does not have three parts of strict base64url.
  [[nodiscard]] static Result<Compact> split(std::string_view text);
};

// With the members of its header that ACME uses (RFC 8555 section 6.2).
struct Jws : Compact {
  std::string algorithm;  // `alg`, whatever it says
  std::optional<std::string> url;
  std::optional<std::string> nonce;
  std::optional<std::string> key_id;
  std::optional<std::string> jwk;  // a JSON object, as text

  // Header and payload may be in any form of base64.
  // `malformed`: as split(); the header is no object of strict_json.h, lacks `alg`, has `crit` or
  // `b64`, or one of the members above is of another type.
  [[nodiscard]] static Result<Jws> parse(std::string_view compact);
  // The same for a JSON object with `protected`, `payload` and `signature`, which has neither `header`
  // nor `signatures`. `text` is then these three as they were sent, with dots between them.
  [[nodiscard]] static Result<Jws> parse_flattened(std::string_view object);
};

// HS256, HS384 or HS512, compared in constant time. `key_not_allowed` for another `alg`, else
// `signature_invalid`.
[[nodiscard]] Status verify_mac(const Jws& jws, ByteView key);

}  // namespace quorate::jose
