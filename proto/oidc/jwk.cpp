#include "proto/oidc/jwk.h"

#include <openssl/core_names.h>
#include <openssl/pem.h>

#include <algorithm>
#include <array>
#include <bit>
#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "crypto/ed25519/foreign_key.h"
#include "platform/text/utf8.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"

namespace quorate::jose {
namespace {

using nlohmann::json;

constexpr std::size_t min_modulus_bits = 2048;
constexpr std::size_t max_modulus_bits = 8192;
constexpr std::uint64_t smallest_exponent = 65537;
constexpr std::size_t max_id_length = 255;

struct Curve {
  std::string_view name;
  std::size_t coordinate_size;
  Algorithm algorithm;
  ssh::KeyKind kind;
};
constexpr std::array<Curve, 3> curves = {
    {{"P-256", 32, Algorithm::es256, ssh::KeyKind::ecdsa},
     {"P-384", 48, Algorithm::es384, ssh::KeyKind::ecdsa_p384},
     {"P-521", 66, Algorithm::es512, ssh::KeyKind::ecdsa_p521}}};

Unexpected<Error> wrong(const std::string& reason) {
  return fail(Code::malformed, "the key " + reason);
}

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

// These three return the key as an SSH blob.
Result<Bytes> parse_rsa(const json& jwk) {
  QUORATE_TRY(Bytes modulus, number(jwk, "n"));
  QUORATE_TRY(Bytes exponent, number(jwk, "e"));
  if (modulus.empty() || modulus.front() == 0 || exponent.empty() || exponent.front() == 0) {
    return wrong("has an RSA number with leading zeros");
  }
  const std::size_t bits =
      modulus.size() * 8 - static_cast<std::size_t>(std::countl_zero(modulus.front()));
  if (modulus.size() * 8 > max_modulus_bits || bits < min_modulus_bits) {
    return wrong("is RSA of " + std::to_string(bits) + " bits; 2048 to 8192 are accepted");
  }
  if (exponent.size() > sizeof(std::uint64_t)) return wrong("has too large an RSA exponent");
  std::uint64_t value = 0;
  for (const std::uint8_t byte : exponent) value = value << 8 | byte;
  if (value < smallest_exponent || value % 2 == 0 || modulus.back() % 2 == 0) {
    return wrong("has an RSA exponent below 65537, or an even number");
  }
  return ssh::Writer().text("ssh-rsa").mpint(exponent).mpint(modulus).bytes();
}

Result<Bytes> parse_point(const json& jwk, const Curve& curve) {
  QUORATE_TRY(Bytes x, number(jwk, "x"));
  QUORATE_TRY(Bytes y, number(jwk, "y"));
  if (x.size() != curve.coordinate_size || y.size() != curve.coordinate_size) {
    return wrong("has a coordinate of the wrong size for " + std::string(curve.name));
  }
  Bytes point{0x04};
  append(point, x);
  append(point, y);
  ssh::Writer blob;
  blob.text(ssh::type_name(curve.kind)).text(ssh::curve_of(curve.kind).name).string(point);
  if (!ssh::PublicKey::parse(blob.bytes()))
    return wrong("is a point that is not on " + std::string(curve.name));
  return std::move(blob).bytes();
}

Result<Bytes> parse_ed25519(const json& jwk) {
  QUORATE_TRY(const Bytes x, number(jwk, "x"));
  auto point = ed25519::Point::parse(x);
  if (!point) return wrong("is not a point of Ed25519");
  return ssh::ed25519_blob(point->bytes());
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

std::size_t signature_size_of(const ssh::KeyFields& key) {
  if (key.kind == ssh::KeyKind::rsa) return key.modulus.size();
  return key.kind == ssh::KeyKind::ed25519 ? 64 : 2 * ssh::curve_of(key.kind).coordinate;
}

bool is_signature_by(const ssh::KeyFields& key, Algorithm algorithm, ByteView signature,
                     ByteView message) {
  if (key.kind == ssh::KeyKind::ed25519)
    return ed25519::verifies_for(key.point, message, signature);
  if (key.kind == ssh::KeyKind::rsa) {
    const std::string named(name(algorithm));  // RS256, PS512
    const auto padding = named.starts_with('P') ? ssh::RsaPadding::pss : ssh::RsaPadding::pkcs1;
    return ssh::verify_rsa(key, "SHA" + named.substr(2), padding, signature, message).has_value();
  }
  const std::size_t half = signature.size() / 2;
  return ssh::verify_ecdsa(key, signature.first(half), signature.last(half), message).has_value();
}

void wipe_text(std::string& text) { OPENSSL_cleanse(text.data(), text.size()); }

Result<std::string> public_part_of_jwk(std::string_view text) {
  QUORATE_TRY(nlohmann::json jwk, parse_object(text, "it"));
  // `key_ops` of a private key says `sign`, and not `verify`.
  for (const char* member : {"d", "p", "q", "dp", "dq", "qi", "key_ops"}) {
    const auto found = jwk.find(member);
    if (found == jwk.end()) continue;
    if (found->is_string()) wipe_text(found->get_ref<std::string&>());
    jwk.erase(found);
  }
  QUORATE_TRY(const auto key, PublicKey::parse(jwk));
  if (key) return key->text();
  return fail(Code::key_not_allowed,
              "it is not an RSA, P-256, P-384, P-521 or Ed25519 signing key");
}

int note_passphrase(char* /*buffer*/, int /*size*/, int /*is_writing*/, void* is_encrypted) {
  *static_cast<bool*>(is_encrypted) = true;
  return -1;
}

Result<std::string> public_part_of_pem(std::string_view text) {
  const ErrorQueueEmptied emptied;
  const Owned<BIO, BIO_free_all> input(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  bool is_encrypted = false;
  const auto read = text.find("PRIVATE KEY-----") == std::string_view::npos
                        ? PEM_read_bio_PUBKEY
                        : PEM_read_bio_PrivateKey;
  const Owned<EVP_PKEY, EVP_PKEY_free> key(
      input ? read(input.get(), nullptr, note_passphrase, &is_encrypted) : nullptr);
  if (!key && is_encrypted) {
    return fail(Code::malformed,
                "it has a passphrase: `openssl pkey -in FILE -pubout` writes its public key, which "
                "is enough");
  }
  if (!key) return fail(Code::malformed, "it is neither a JWK nor a public or private key in PEM");
  if (EVP_PKEY_is_a(key.get(), "EC") == 1) {
    EVP_PKEY_set_utf8_string_param(key.get(), OSSL_PKEY_PARAM_EC_POINT_CONVERSION_FORMAT,
                                   OSSL_PKEY_EC_POINT_CONVERSION_FORMAT_UNCOMPRESSED);
  }
  QUORATE_TRY(const ssh::PublicKey public_key, x509::key_of(x509::encoded<i2d_PUBKEY>(key.get())));
  return jwk_of(public_key);
}

}  // namespace

Result<std::optional<PublicKey>> PublicKey::parse(const json& jwk) {
  if (!jwk.is_object()) return wrong("is not a JSON object");
  QUORATE_TRY(const auto type, text_if_present(jwk, "kty"));
  if (!type) return wrong("has no `kty`");
  QUORATE_TRY(const auto curve_name, text_if_present(jwk, "crv"));
  const auto curve = std::find_if(curves.begin(), curves.end(), [&](const Curve& candidate) {
    return candidate.name == curve_name;
  });
  const bool is_rsa = *type == "RSA";
  const bool is_ec = *type == "EC" && curve != curves.end();
  const bool is_ed25519 = *type == "OKP" && curve_name == "Ed25519";
  if (!is_rsa && !is_ec && !is_ed25519) return std::optional<PublicKey>{};
  QUORATE_TRY(const bool is_meant, is_for_signatures(jwk));
  if (!is_meant) return std::optional<PublicKey>{};
  if (jwk.contains("d")) return wrong("is a private key, which must not be published");

  PublicKey key;
  QUORATE_TRY(key.id_, text_if_present(jwk, "kid"));
  if (key.id_ && (key.id_->empty() || key.id_->size() > max_id_length)) {
    return wrong("has a `kid` that is empty or longer than 255 characters");
  }
  if (is_ed25519) {
    QUORATE_TRY(key.ssh_blob_, parse_ed25519(jwk));
    key.algorithms_ = {Algorithm::eddsa};
  } else {
    QUORATE_TRY(key.ssh_blob_, is_rsa ? parse_rsa(jwk) : parse_point(jwk, *curve));
    key.algorithms_ = is_rsa ? algorithms_of_rsa() : std::set{curve->algorithm};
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
  return std::optional(std::move(key));
}

Status PublicKey::verify(const Compact& jws, Algorithm algorithm) const {
  const auto invalid = [](const char* reason) { return fail(Code::signature_invalid, reason); };
  if (!algorithms_.contains(algorithm)) {
    return invalid("`alg` does not match its key");
  }
  QUORATE_TRY(const ssh::KeyFields key, ssh::read_key_fields(ssh_blob_));
  if (jws.signature.size() != signature_size_of(key))
    return invalid("signature has the wrong size for its key");
  if (!is_signature_by(key, algorithm, jws.signature, bytes_of(jws.signed_text())))
    return invalid("signature does not verify");
  return Done{};
}

std::string PublicKey::thumbprint() const { return thumbprint_of(text_); }

std::string jwk_of(const ssh::PublicKey& key) { return jwk_of_blob(key.blob()); }

std::string thumbprint_of(std::string_view jwk) {
  return to_base64url(encoding::sha256({bytes_of(jwk)}));
}

Result<std::string> jwk_in_file(ByteView file) {
  if (file.size() > key_file_limit)
    return fail(Code::too_large, "it has more than 64 KiB, which no key needs");
  std::string text = text::narrowed(text_of(file));
  const std::string_view content = text::without_bom(text);
  const std::size_t first = content.find_first_not_of(" \t\r\n");
  const bool is_json = first != std::string_view::npos && content[first] == '{';
  Result<std::string> jwk = is_json ? public_part_of_jwk(content) : public_part_of_pem(content);
  wipe_text(text);
  return jwk;
}

}  // namespace quorate::jose
