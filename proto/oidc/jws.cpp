#include "proto/oidc/jws.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "platform/text/read_json.h"
#include "proto/ssh/openssl_errors.h"

namespace quorate::jose {
namespace {

using nlohmann::json;

Result<std::optional<std::string>> header_text(const nlohmann::json& header, const char* member) {
  const auto found = header.find(member);
  if (found == header.end()) return std::optional<std::string>{};
  if (!found->is_string())
    return fail(Code::malformed, "the JWS's `" + std::string(member) + "` is not text");
  return std::optional(found->get<std::string>());
}

const EVP_MD* hash_of_mac(std::string_view algorithm) {
  if (algorithm == "HS256") return EVP_sha256();
  if (algorithm == "HS384") return EVP_sha384();
  return algorithm == "HS512" ? EVP_sha512() : nullptr;
}

// `decode` reads the two parts that the signature covers.
Result<Compact> split_parts(std::string_view text,
                            Result<Bytes> (*decode)(std::string_view, std::string_view)) {
  const std::size_t first = text.find('.');
  const std::size_t second = first == text.npos ? text.npos : text.find('.', first + 1);
  if (second == text.npos || text.find('.', second + 1) != text.npos)
    return fail(Code::malformed, "it does not have three parts separated by dots");
  QUORATE_TRY(const Bytes head, decode(text.substr(0, first), "its header"));
  QUORATE_TRY(const Bytes body, decode(text.substr(first + 1, second - first - 1), "its payload"));
  QUORATE_TRY(Bytes last, from_base64url(text.substr(second + 1), "its signature"));
  return Compact{std::string(text), std::string(text_of(head)), std::string(text_of(body)),
                 std::move(last)};
}

struct Named {
  Algorithm algorithm;
  std::string_view name;
};
constexpr std::array<Named, 10> names = {{{Algorithm::rs256, "RS256"},
                                          {Algorithm::rs384, "RS384"},
                                          {Algorithm::rs512, "RS512"},
                                          {Algorithm::ps256, "PS256"},
                                          {Algorithm::ps384, "PS384"},
                                          {Algorithm::ps512, "PS512"},
                                          {Algorithm::es256, "ES256"},
                                          {Algorithm::es384, "ES384"},
                                          {Algorithm::es512, "ES512"},
                                          {Algorithm::eddsa, "EdDSA"}}};

Unexpected<Error> wrong(std::string_view subject, const std::string& complaint) {
  return fail(Code::malformed, std::string(subject) + " " + complaint);
}

}  // namespace

Result<Compact> Compact::split(std::string_view text) { return split_parts(text, from_base64url); }

Result<Jws> Jws::parse(std::string_view compact) {
  Result<Compact> parts = split_parts(compact, from_any_base64);
  if (!parts) return fail(Code::malformed, "the JWS is damaged: " + parts.error().message);
  Jws out;
  static_cast<Compact&>(out) = *std::move(parts);
  QUORATE_TRY(const nlohmann::json members, parse_object(out.header, "the JWS's header"));
  // Both would make the signed bytes mean something else than we read in them.
  for (const char* member : {"crit", "b64"}) {
    if (members.contains(member))
      return fail(Code::malformed, "the JWS's header has `" + std::string(member) + "`");
  }
  QUORATE_TRY(const auto named, header_text(members, "alg"));
  if (!named) return fail(Code::malformed, "the JWS's header has no `alg`");
  out.algorithm = *named;
  QUORATE_TRY(out.url, header_text(members, "url"));
  QUORATE_TRY(out.nonce, header_text(members, "nonce"));
  QUORATE_TRY(out.key_id, header_text(members, "kid"));
  if (const auto key = members.find("jwk"); key != members.end()) {
    if (!key->is_object()) return fail(Code::malformed, "the JWS's `jwk` is not an object");
    out.jwk = key->dump();
  }
  return out;
}

Result<Jws> Jws::parse_flattened(std::string_view object) {
  QUORATE_TRY(const nlohmann::json members, parse_object(object, "the JWS"));
  if (members.contains("header") || members.contains("signatures")) {
    return fail(Code::malformed,
                "the JWS has `header` or `signatures`: it must have one signature, and a "
                "protected header alone");
  }
  std::string compact;
  for (const char* member : {"protected", "payload", "signature"}) {
    QUORATE_TRY(const auto part, header_text(members, member));
    if (!part) return fail(Code::malformed, "the JWS has no `" + std::string(member) + "`");
    compact += *part + ".";
  }
  compact.pop_back();
  // Nothing covers the signature's form, so it is stored in the usual one.
  const std::size_t last = compact.rfind('.') + 1;
  if (const Result<Bytes> signature = from_any_base64(compact.substr(last), "the signature"))
    compact = compact.substr(0, last) + to_base64url(*signature);
  return parse(compact);
}

Status verify_mac(const Jws& jws, ByteView key) {
  const EVP_MD* const hash = hash_of_mac(jws.algorithm);
  if (hash == nullptr)
    return fail(Code::key_not_allowed, "the JWS's `alg` is none of HS256, HS384 and HS512");
  const ErrorQueueEmptied emptied;
  const ByteView message = bytes_of(jws.signed_text());
  std::array<std::uint8_t, EVP_MAX_MD_SIZE> mac{};
  unsigned size = 0;
  // Anybody could make a MAC under an empty key, such as one that has been erased.
  const bool holds = !key.empty() &&
                     HMAC(hash, key.data(), static_cast<int>(key.size()), message.data(),
                          message.size(), mac.data(), &size) != nullptr &&
                     size == jws.signature.size() &&
                     CRYPTO_memcmp(mac.data(), jws.signature.data(), size) == 0;
  OPENSSL_cleanse(mac.data(), mac.size());
  if (!holds) return fail(Code::signature_invalid, "the JWS's MAC does not verify");
  return Done{};
}

std::string_view name(Algorithm algorithm) {
  return names.at(static_cast<std::size_t>(algorithm)).name;
}

std::optional<Algorithm> algorithm_of(std::string_view name) {
  if (name == "Ed25519") return Algorithm::eddsa;  // RFC 9864: the one curve that we have for it
  for (const Named& entry : names) {
    if (entry.name == name) return entry.algorithm;
  }
  return std::nullopt;
}

Result<json> parse_object(std::string_view text, std::string_view subject) {
  // This also refuses a byte order mark, which `read_json()` would skip.
  if (text.find_first_not_of(" \t\r\n") != text.find('{') || text.empty()) {
    return wrong(subject, "is not a JSON object");
  }
  // A NUL in a string is refused because C libraries would end the string there.
  Result<json> value = read_json(
      text, subject,
      {.max_depth = json_depth_limit, .max_values = json_value_limit, .allows_nul = false});
  if (!value) return fail(Code::malformed, value.error().message);
  return value;
}

Result<Bytes> from_base64url(std::string_view text, std::string_view subject) {
  Result<Bytes> bytes = quorate::from_base64url(text);
  if (!bytes) return wrong(subject, "is " + bytes.error().message);
  return bytes;
}

Result<Bytes> from_any_base64(std::string_view text, std::string_view subject) {
  std::string plain(text);
  std::erase_if(plain, [](char c) { return c == '\r' || c == '\n'; });
  for (int padding = 0; padding < 2 && plain.ends_with('='); ++padding) plain.pop_back();
  std::ranges::replace(plain, '+', '-');
  std::ranges::replace(plain, '/', '_');
  return from_base64url(plain, subject);
}

}  // namespace quorate::jose
