#include "proto/oidc/public_key.h"

#include <algorithm>
#include <array>
#include <bit>

#include <cjose/cjose.h>
#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/strict_json.h"
#include "proto/ssh/key_fields.h"
#include "proto/ssh/openssl_errors.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::jose {
namespace {

using nlohmann::json;

constexpr std::size_t smallest_modulus_bits = 2048;
constexpr std::size_t largest_modulus_bits = 8192;
constexpr std::uint64_t smallest_exponent = 65537;
constexpr std::size_t longest_id = 255;

using Jwk = Owned<cjose_jwk_t, cjose_jwk_release>;
using ImportedJws = Owned<cjose_jws_t, cjose_jws_release>;

struct Curve {
  std::string_view name;
  cjose_jwk_ec_curve id;
  std::size_t coordinate_size;
  Algorithm algorithm;
  ssh::KeyKind kind;
};
constexpr std::array<Curve, 3> curves = {
    {{"P-256", CJOSE_JWK_EC_P_256, 32, Algorithm::es256, ssh::KeyKind::ecdsa},
     {"P-384", CJOSE_JWK_EC_P_384, 48, Algorithm::es384, ssh::KeyKind::ecdsa_p384},
     {"P-521", CJOSE_JWK_EC_P_521, 66, Algorithm::es512, ssh::KeyKind::ecdsa_p521}}};

Unexpected<Error> wrong(const std::string& why) { return fail(Code::malformed, "the key " + why); }

Result<std::optional<std::string>> text_if_present(const json& jwk, const char* name) {
  const auto found = jwk.find(name);
  if (found == jwk.end()) return std::optional<std::string>{};
  if (!found->is_string()) return wrong("has a `" + std::string(name) + "` that is not text");
  return std::optional(found->get<std::string>());
}

Result<Bytes> number(const json& jwk, const char* name) {
  QUORATE_TRY(const auto text, text_if_present(jwk, name));
  if (!text) return wrong("lacks `" + std::string(name) + "`");
  return from_base64url(*text, "a key's `" + std::string(name) + "`");
}

// A key of cjose.
struct Numbers {
  Jwk key;
  std::size_t signature_size;
  Bytes ssh_blob;
};

Result<Numbers> parse_rsa(const json& jwk) {
  QUORATE_TRY(Bytes modulus, number(jwk, "n"));
  QUORATE_TRY(Bytes exponent, number(jwk, "e"));
  if (modulus.empty() || modulus.front() == 0 || exponent.empty() || exponent.front() == 0) {
    return wrong("has an RSA number with leading zeros");
  }
  const std::size_t bits =
      modulus.size() * 8 - static_cast<std::size_t>(std::countl_zero(modulus.front()));
  if (modulus.size() * 8 > largest_modulus_bits || bits < smallest_modulus_bits) {
    return wrong("is RSA of " + std::to_string(bits) + " bits; 2048 to 8192 are accepted");
  }
  if (exponent.size() > sizeof(std::uint64_t)) return wrong("has too large an RSA exponent");
  std::uint64_t value = 0;
  for (const std::uint8_t byte : exponent) value = value << 8 | byte;
  if (value < smallest_exponent || value % 2 == 0 || modulus.back() % 2 == 0) {
    return wrong("has an RSA exponent below 65537, or an even number");
  }
  const ErrorQueueEmptied emptied;
  cjose_jwk_rsa_keyspec spec{};
  spec.n = modulus.data();
  spec.nlen = modulus.size();
  spec.e = exponent.data();
  spec.elen = exponent.size();
  cjose_err error{};
  Jwk key(cjose_jwk_create_RSA_spec(&spec, &error));
  if (!key) return wrong("is not an RSA key");
  return Numbers{std::move(key), modulus.size(),
                 ssh::Writer().text("ssh-rsa").mpint(exponent).mpint(modulus).bytes()};
}

Result<Numbers> parse_point(const json& jwk, const Curve& curve) {
  QUORATE_TRY(Bytes x, number(jwk, "x"));
  QUORATE_TRY(Bytes y, number(jwk, "y"));
  if (x.size() != curve.coordinate_size || y.size() != curve.coordinate_size) {
    return wrong("has a coordinate of the wrong size for " + std::string(curve.name));
  }
  const ErrorQueueEmptied emptied;
  cjose_jwk_ec_keyspec spec{};
  spec.crv = curve.id;
  spec.x = x.data();
  spec.xlen = x.size();
  spec.y = y.data();
  spec.ylen = y.size();
  cjose_err error{};
  Jwk key(cjose_jwk_create_EC_spec(&spec, &error));
  if (!key) return wrong("is a point that is not on " + std::string(curve.name));
  Bytes point{0x04};
  append(point, x);
  append(point, y);
  ssh::Writer blob;
  blob.text(ssh::type_name(curve.kind)).text(ssh::curve_of(curve.kind).name).string(point);
  return Numbers{std::move(key), 2 * curve.coordinate_size, std::move(blob).bytes()};
}

Result<ed25519::Point> parse_ed25519(const json& jwk) {
  QUORATE_TRY(const Bytes x, number(jwk, "x"));
  auto point = ed25519::Point::parse(x);
  if (!point) return wrong("is not a point of Ed25519");
  return *point;
}

// RFC 7517 sections 4.2 and 4.3: does its owner mean this key to verify signatures?
Result<bool> is_for_signatures(const json& jwk) {
  QUORATE_TRY(const auto use, text_if_present(jwk, "use"));
  if (use && *use != "sig") return false;
  const auto operations = jwk.find("key_ops");
  if (operations == jwk.end()) return true;
  if (!operations->is_array()) return wrong("has `key_ops` that are not a list");
  return std::find(operations->begin(), operations->end(), json("verify")) != operations->end();
}

std::set<Algorithm> algorithms_of_rsa() {
  return {Algorithm::rs256, Algorithm::rs384, Algorithm::rs512,
          Algorithm::ps256, Algorithm::ps384, Algorithm::ps512};
}

// RFC 7638 section 3.2: the required members in their order, without blanks.
std::string jwk_of_blob(ByteView blob) {
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(blob);
  QUORATE_INVARIANT(fields && !ssh::is_fido(fields->kind));
  if (fields->kind == ssh::KeyKind::rsa) {
    return R"({"e":")" + to_base64url(fields->exponent) + R"(","kty":"RSA","n":")" +
           to_base64url(fields->modulus) + "\"}";
  }
  if (fields->kind == ssh::KeyKind::ed25519)
    return R"({"crv":"Ed25519","kty":"OKP","x":")" + to_base64url(fields->point) + "\"}";
  const Curve& curve = *std::ranges::find(curves, fields->kind, &Curve::kind);
  return R"({"crv":")" + std::string(curve.name) + R"(","kty":"EC","x":")" +
         to_base64url(fields->point.subspan(1, curve.coordinate_size)) + R"(","y":")" +
         to_base64url(fields->point.last(curve.coordinate_size)) + "\"}";
}

}  // namespace

// One of the two.
struct PublicKey::Material {
  Jwk jose;
  std::optional<ed25519::Point> ed25519;
  std::size_t signature_size = 64;
};

Result<std::optional<PublicKey>> PublicKey::parse(const json& jwk) {
  if (!jwk.is_object()) return wrong("is not a JSON object");
  QUORATE_TRY(const auto type, text_if_present(jwk, "kty"));
  if (!type) return wrong("has no `kty`");
  QUORATE_TRY(const auto curve_name, text_if_present(jwk, "crv"));
  const auto curve = std::find_if(curves.begin(), curves.end(),
                                  [&](const Curve& one) { return one.name == curve_name; });
  const bool is_rsa = *type == "RSA";
  const bool is_ec = *type == "EC" && curve != curves.end();
  const bool is_ed25519 = *type == "OKP" && curve_name == "Ed25519";
  if (!is_rsa && !is_ec && !is_ed25519) return std::optional<PublicKey>{};
  QUORATE_TRY(const bool is_meant, is_for_signatures(jwk));
  if (!is_meant) return std::optional<PublicKey>{};
  if (jwk.contains("d")) return wrong("is a private key, published");

  PublicKey key;
  QUORATE_TRY(key.id_, text_if_present(jwk, "kid"));
  if (key.id_ && (key.id_->empty() || key.id_->size() > longest_id)) {
    return wrong("has a `kid` that is empty or longer than 255 characters");
  }
  auto material = std::make_shared<Material>();
  if (is_ed25519) {
    QUORATE_TRY(material->ed25519, parse_ed25519(jwk));
    key.algorithms_ = {Algorithm::eddsa};
    key.ssh_blob_ = ssh::ed25519_blob(material->ed25519->bytes());
  } else {
    QUORATE_TRY(Numbers numbers, is_rsa ? parse_rsa(jwk) : parse_point(jwk, *curve));
    key.algorithms_ = is_rsa ? algorithms_of_rsa() : std::set{curve->algorithm};
    key.ssh_blob_ = std::move(numbers.ssh_blob);
    material->jose = std::move(numbers.key);
    material->signature_size = numbers.signature_size;
  }
  key.text_ = jwk_of_blob(key.ssh_blob_);
  QUORATE_TRY(const auto named, text_if_present(jwk, "alg"));
  if (named) {
    const auto algorithm = algorithm_of(*named);
    if (!algorithm) return std::optional<PublicKey>{};
    if (!key.algorithms_.contains(*algorithm))
      return wrong("is of type " + *type + " with `alg` " + *named);
    key.algorithms_ = {*algorithm};
  }
  key.material_ = std::move(material);
  return std::optional(std::move(key));
}

Status PublicKey::verify(const Compact& jws, Algorithm algorithm) const {
  const auto invalid = [](const char* why) { return fail(Code::signature_invalid, why); };
  if (!algorithms_.contains(algorithm)) {
    return invalid("`alg` is not its key's");
  }
  if (jws.signature.size() != material_->signature_size) {
    return invalid("signature has not its key's size");
  }
  if (material_->ed25519) {
    if (!ed25519::verifies(*material_->ed25519, bytes_of(jws.signed_text()), jws.signature)) {
      return invalid("signature does not verify");
    }
    return Done{};
  }
  const ErrorQueueEmptied emptied;
  cjose_err error{};
  const ImportedJws imported(cjose_jws_import(jws.text.data(), jws.text.size(), &error));
  // It is no answer where a key or a JWS is at fault that passed our own checks.
  if (!imported || !cjose_jws_verify(imported.get(), material_->jose.get(), &error)) {
    return invalid("signature does not verify");
  }
  return Done{};
}

std::string PublicKey::thumbprint() const { return thumbprint_of(text_); }

std::string jwk_of(const ssh::PublicKey& key) { return jwk_of_blob(key.blob()); }

std::string thumbprint_of(std::string_view jwk) {
  return to_base64url(layout::sha256({bytes_of(jwk)}));
}

}  // namespace quorate::jose
