// JSON Web Signatures (RFC 7515), strictly by their form. Reading verifies nothing:
// PublicKey::verify() and verify_mac() do.

#pragma once

#include <nlohmann/json_fwd.hpp>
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
  static Result<Compact> split(std::string_view text);
};

// With the members of its header that ACME uses (RFC 8555 section 6.2).
struct Jws : Compact {
  std::string algorithm;  // `alg`, whatever it says
  std::optional<std::string> url;
  std::optional<std::string> nonce;
  std::optional<std::string> key_id;
  std::optional<std::string> jwk;  // a JSON object, as text

  // Header and payload may be in any form of base64.
  // `malformed`: as split(); the header is no strict JSON object, lacks `alg`, has `crit` or
  // `b64`, or one of the members above is of another type.
  static Result<Jws> parse(std::string_view compact);
  // The same for a JSON object with `protected`, `payload` and `signature`, which has neither
  // `header` nor `signatures`. `text` is then these three as they were sent, with dots between
  // them.
  static Result<Jws> parse_flattened(std::string_view object);
};

// HS256, HS384 or HS512, compared in constant time. `key_not_allowed` for another `alg`, else
// `signature_invalid`.
Status verify_mac(const Jws& jws, ByteView key);

// What a JWS may be signed with. A key has one of them, or a few (jwk.h).

// RFC 7518 and RFC 8037. What is missing here can't be configured: `none`, HS256 and its kin.
enum class Algorithm { rs256, rs384, rs512, ps256, ps384, ps512, es256, es384, es512, eddsa };

// `RS256`, `EdDSA`, ...: as JOSE writes them.
std::string_view name(Algorithm algorithm);
std::optional<Algorithm> algorithm_of(std::string_view name);

// The JSON in keys and signed messages is read strictly, so that two readers can't disagree about
// it. It must be one object in UTF-8, with nothing before or after it and no member twice.

inline constexpr std::size_t json_depth_limit = 8;     // objects and arrays within each other
inline constexpr std::size_t json_value_limit = 4096;  // members and elements, all together

// `subject` is what messages call it: "the token's header". `malformed`.
Result<nlohmann::json> parse_object(std::string_view text, std::string_view subject);

// RFC 7515, appendix C: no padding, no blanks, and unused bits are zero, so that bytes have one
// form. `malformed`.
Result<Bytes> from_base64url(std::string_view text, std::string_view subject);

// For what a signature covers, and others write in many forms: either alphabet, padding, line ends.
Result<Bytes> from_any_base64(std::string_view text, std::string_view subject);

}  // namespace quorate::jose
