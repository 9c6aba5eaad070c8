#include "proto/ssh/ssh_key.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/obj_mac.h>
#include <openssl/objects.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <sodium.h>

#include <algorithm>
#include <array>

#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"
#include "crypto/ed25519/foreign_key.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/openssl_errors.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::ssh {
namespace {

constexpr std::size_t rsa_bits_min = 2048;
constexpr std::size_t rsa_bits_max = 8192;
// What the widespread programs can hold, none of which makes another exponent than 65537.
constexpr std::size_t rsa_exponent_bits_max = 32;

constexpr std::array kinds = {KeyKind::ed25519,    KeyKind::rsa,        KeyKind::ecdsa,
                              KeyKind::ecdsa_p384, KeyKind::ecdsa_p521, KeyKind::fido_ed25519,
                              KeyKind::fido_ecdsa};
constexpr Curve p256{"nistp256", NID_X9_62_prime256v1, 32};
constexpr Curve p384{"nistp384", NID_secp384r1, 48};
constexpr Curve p521{"nistp521", NID_secp521r1, 66};

Result<ByteView> read_ed25519_point(Reader& reader) {
  QUORATE_TRY(const ByteView point, reader.string(no_limit, "the Ed25519 point"));
  if (point.size() != crypto_sign_PUBLICKEYBYTES) {
    return fail(Code::malformed, "malformed public key: an Ed25519 point must have 32 bytes");
  }
  return point;
}

Result<ByteView> read_ecdsa_point(Reader& reader, const Curve& curve) {
  QUORATE_TRY(const ByteView named, reader.string(no_limit, "the curve's name"));
  if (text_of(named) != curve.name)
    return fail(Code::malformed, "malformed public key: the curve does not match the key type");
  QUORATE_TRY(const ByteView point, reader.string(no_limit, "the ECDSA point"));
  if (point.size() != 1 + 2 * curve.coordinate || point.front() != 0x04) {
    return fail(Code::malformed,
                "malformed public key: an ECDSA point must be 04 and two coordinates of " +
                    std::to_string(curve.coordinate) + " bytes");
  }
  return point;
}

std::size_t bits(ByteView magnitude) {
  if (magnitude.empty()) return 0;
  std::size_t of_first = 0;
  for (std::uint8_t byte = magnitude.front(); byte != 0; byte >>= 1) ++of_first;
  return 8 * (magnitude.size() - 1) + of_first;
}

Status check_rsa(ByteView exponent, ByteView modulus) {
  // The upper limits keep a verification below a millisecond, whoever chose the key.
  if (bits(modulus) < rsa_bits_min || bits(modulus) > rsa_bits_max) {
    return fail(Code::key_not_allowed, "the RSA key has " + std::to_string(bits(modulus)) +
                                           " bits, 2048 to 8192 are accepted");
  }
  // Odd and of 17 bits or more is 65537 or more: 2^16 itself is even.
  if (bits(exponent) < 17 || bits(exponent) > rsa_exponent_bits_max || (exponent.back() & 1) == 0) {
    return fail(Code::key_not_allowed,
                "the RSA exponent must be odd, at least 65537 and below 2^32; generate a new key");
  }
  return Done{};
}

Status check_ed25519(ByteView point) {
  if (!ed25519::is_usable_key(point)) {
    return fail(Code::key_not_allowed,
                "the public key is damaged or unsafe: the Ed25519 point is not canonical, not on "
                "the curve, or of small order");
  }
  return Done{};
}

Status check_ecdsa(ByteView point, const Curve& curve) {
  const ErrorQueueEmptied emptied;
  const Owned<EC_GROUP, EC_GROUP_free> group(EC_GROUP_new_by_curve_name(curve.openssl));
  QUORATE_INVARIANT(group != nullptr);
  const Owned<EC_POINT, EC_POINT_free> parsed(EC_POINT_new(group.get()));
  QUORATE_INVARIANT(parsed != nullptr);
  // Refuses coordinates above p, and points off the curve.
  const int valid =
      EC_POINT_oct2point(group.get(), parsed.get(), point.data(), point.size(), nullptr);
  if (valid != 1)
    return fail(Code::key_not_allowed,
                "the public key is damaged: the ECDSA point is not on the curve");
  return Done{};
}

Status check_numbers(const KeyFields& fields) {
  switch (fields.kind) {
    case KeyKind::ed25519:
    case KeyKind::fido_ed25519: return check_ed25519(fields.point);
    case KeyKind::rsa: return check_rsa(fields.exponent, fields.modulus);
    case KeyKind::ecdsa:
    case KeyKind::ecdsa_p384:
    case KeyKind::ecdsa_p521:
    case KeyKind::fido_ecdsa: return check_ecdsa(fields.point, curve_of(fields.kind));
  }
  QUORATE_INVARIANT(false);
}

Result<KeyKind> kind_named(std::string_view type) {
  for (const KeyKind kind : kinds) {
    if (type_name(kind) == type) return kind;
  }
  return fail(
      Code::key_not_allowed,
      "the key's type is not among ssh-ed25519, ssh-rsa, ecdsa-sha2-nistp256, -nistp384, -nistp521 "
      "and the FIDO forms (a certificate is not a key)");
}

Bytes pair(std::string_view type, ByteView value) {
  Writer out(4 + type.size() + 4 + value.size());
  return std::move(out.text(type).string(value)).bytes();
}

using Number = Owned<BIGNUM, BN_free>;
using Key = Owned<EVP_PKEY, EVP_PKEY_free>;

// What OpenSSL can't allocate or does not know is our own trouble, not the signer's.
template <auto release, typename T>
Owned<T, release> owned(T* pointer) {
  QUORATE_INVARIANT(pointer != nullptr);
  return Owned<T, release>(pointer);
}

Number number(ByteView magnitude) {
  return owned<BN_free>(BN_bin2bn(magnitude.data(), static_cast<int>(magnitude.size()), nullptr));
}

// Null where OpenSSL refuses the key.
Key openssl_key(const char* type, OSSL_PARAM_BLD* builder) {
  const auto parameters = owned<OSSL_PARAM_free>(OSSL_PARAM_BLD_to_param(builder));
  const auto context = owned<EVP_PKEY_CTX_free>(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  QUORATE_INVARIANT(EVP_PKEY_fromdata_init(context.get()) == 1);
  EVP_PKEY* key = nullptr;
  if (EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    return nullptr;
  }
  return Key(key);
}

bool openssl_verifies(EVP_PKEY* key, const EVP_MD* hash, ByteView signature, ByteView message,
                      RsaPadding padding = RsaPadding::pkcs1) {
  const auto context = owned<EVP_MD_CTX_free>(EVP_MD_CTX_new());
  EVP_PKEY_CTX* of_key = nullptr;
  if (EVP_DigestVerifyInit(context.get(), &of_key, hash, nullptr, key) != 1) return false;
  if (padding == RsaPadding::pss &&
      (EVP_PKEY_CTX_set_rsa_padding(of_key, RSA_PKCS1_PSS_PADDING) != 1 ||
       EVP_PKEY_CTX_set_rsa_pss_saltlen(of_key, RSA_PSS_SALTLEN_DIGEST) != 1))
    return false;
  return EVP_DigestVerify(context.get(), signature.data(), signature.size(), message.data(),
                          message.size()) == 1;
}

constexpr std::size_t ed25519_signature_size = 64;

Unexpected<Error> invalid(std::string message) {
  return fail(Code::signature_invalid, std::move(message));
}

Status check_ed25519(const KeyFields& key, ByteView signature, ByteView message) {
  if (signature.size() != ed25519_signature_size) {
    return fail(Code::malformed, "the Ed25519 signature is damaged: it does not have 64 bytes");
  }
  if (!ed25519::verifies_for(key.point, message, signature)) {
    return invalid("the Ed25519 signature does not verify");
  }
  return Done{};
}

using Group = Owned<EC_GROUP, EC_GROUP_free>;

// 0 < magnitude < n, the group's order. (0, 0) once passed for a signature by anybody, in a library
// that had lost this check (CVE-2022-21449).
bool is_in_range(ByteView magnitude, const Group& group) {
  const Number value = number(magnitude);
  return BN_is_zero(value.get()) == 0 && BN_cmp(value.get(), EC_GROUP_get0_order(group.get())) < 0;
}

// RFC 5656 section 6.2.1: the larger the curve, the larger the hash.
const EVP_MD* hash_for(const Curve& curve) {
  if (curve.coordinate <= 32) return EVP_sha256();
  return curve.coordinate <= 48 ? EVP_sha384() : EVP_sha512();
}

Bytes der(ByteView r, ByteView s) {
  const auto signature = owned<ECDSA_SIG_free>(ECDSA_SIG_new());
  QUORATE_INVARIANT(ECDSA_SIG_set0(signature.get(), number(r).release(), number(s).release()) == 1);
  const int size = i2d_ECDSA_SIG(signature.get(), nullptr);
  QUORATE_INVARIANT(size > 0);
  Bytes encoded(static_cast<std::size_t>(size));
  std::uint8_t* out = encoded.data();
  QUORATE_INVARIANT(i2d_ECDSA_SIG(signature.get(), &out) == size);
  return encoded;
}

Status check_ecdsa(const KeyFields& key, ByteView signature, ByteView message) {
  Reader reader(signature);
  QUORATE_TRY(const ByteView r, reader.mpint(no_limit, "r"));
  QUORATE_TRY(const ByteView s, reader.mpint(no_limit, "s"));
  QUORATE_CHECK(reader.finish("the ECDSA signature"));
  return verify_ecdsa(key, r, s, message);
}

// PROTOCOL.u2f, "SSH U2F signatures": the authenticator never sees the message, only its hash.
Bytes signed_by_authenticator(std::string_view application, const Fido& fido, ByteView message) {
  return Writer()
      .raw(encoding::sha256({bytes_of(application)}))
      .u8(fido.flags)
      .u32(fido.counter)
      .raw(encoding::sha256({message}))
      .bytes();
}

bool may_be_named(KeyKind kind, std::string_view name) {
  if (kind == KeyKind::rsa) return name == "rsa-sha2-256" || name == "rsa-sha2-512";
  return name == type_name(kind);
}

Status check_signature(const KeyFields& key, std::string_view name, ByteView signature,
                       ByteView message) {
  switch (key.kind) {
    case KeyKind::ed25519:
    case KeyKind::fido_ed25519: return check_ed25519(key, signature, message);
    case KeyKind::rsa:
      return verify_rsa(key, name == "rsa-sha2-512" ? "SHA512" : "SHA256", RsaPadding::pkcs1,
                        signature, message);
    case KeyKind::ecdsa:
    case KeyKind::ecdsa_p384:
    case KeyKind::ecdsa_p521:
    case KeyKind::fido_ecdsa: return check_ecdsa(key, signature, message);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace

std::string_view type_name(KeyKind kind) {
  switch (kind) {
    case KeyKind::ed25519: return "ssh-ed25519";
    case KeyKind::rsa: return "ssh-rsa";
    case KeyKind::ecdsa: return "ecdsa-sha2-nistp256";
    case KeyKind::ecdsa_p384: return "ecdsa-sha2-nistp384";
    case KeyKind::ecdsa_p521: return "ecdsa-sha2-nistp521";
    case KeyKind::fido_ed25519: return "sk-ssh-ed25519@openssh.com";
    case KeyKind::fido_ecdsa: return "sk-ecdsa-sha2-nistp256@openssh.com";
  }
  QUORATE_INVARIANT(false);
}

const Curve& curve_of(KeyKind kind) {
  switch (kind) {
    case KeyKind::ecdsa:
    case KeyKind::fido_ecdsa: return p256;
    case KeyKind::ecdsa_p384: return p384;
    case KeyKind::ecdsa_p521: return p521;
    case KeyKind::ed25519:
    case KeyKind::rsa:
    case KeyKind::fido_ed25519: break;
  }
  QUORATE_INVARIANT(false);
}

Result<KeyFields> read_key_fields(ByteView blob) {
  if (blob.size() > public_blob_limit) {
    return fail(Code::too_large, "the public key has " + std::to_string(blob.size()) +
                                     " bytes, but may have at most " +
                                     std::to_string(public_blob_limit));
  }
  Reader reader(blob);
  QUORATE_TRY(const ByteView type, reader.string(no_limit, "the key's type"));
  QUORATE_TRY(const KeyKind kind, kind_named(text_of(type)));
  KeyFields fields{kind, {}, {}, {}, {}};
  switch (kind) {
    case KeyKind::ed25519:
    case KeyKind::fido_ed25519: {
      QUORATE_TRY(fields.point, read_ed25519_point(reader));
      break;
    }
    case KeyKind::rsa: {
      QUORATE_TRY(fields.exponent, reader.mpint(no_limit, "the RSA exponent"));
      QUORATE_TRY(fields.modulus, reader.mpint(no_limit, "the RSA modulus"));
      break;
    }
    case KeyKind::ecdsa:
    case KeyKind::ecdsa_p384:
    case KeyKind::ecdsa_p521:
    case KeyKind::fido_ecdsa: {
      QUORATE_TRY(fields.point, read_ecdsa_point(reader, curve_of(kind)));
      break;
    }
  }
  if (is_fido(kind)) {
    QUORATE_TRY(fields.application, reader.text(no_limit, "the FIDO application"));
  }
  QUORATE_CHECK(reader.finish("the public key"));
  return fields;
}

Result<PublicKey> PublicKey::parse(ByteView blob) {
  QUORATE_TRY(KeyFields fields, read_key_fields(blob));
  QUORATE_CHECK(check_numbers(fields));
  return PublicKey(fields.kind, Bytes(blob.begin(), blob.end()), std::move(fields.application));
}

Result<PublicKey> PublicKey::parse_line(std::string_view line) {
  QUORATE_TRY(const Line parts, from_line(line, public_blob_limit));
  return parse(parts.blob);
}

PublicKey PublicKey::of(const ed25519::Point& point) {
  return {KeyKind::ed25519, ed25519_blob(point.bytes()), {}};
}

PublicKey PublicKey::of_rsa_root(ByteView modulus) {
  return {KeyKind::rsa,
          Writer().text("ssh-rsa").mpint(ByteArray<3>{1, 0, 1}).mpint(modulus).bytes(),
          {}};
}

std::string PublicKey::line(std::string_view comment) const { return to_line(blob_, comment); }

std::string PublicKey::fingerprint() const { return fingerprint_of_blob(blob_); }

std::string PublicKey::fingerprint_of_blob(ByteView blob) {
  return "SHA256:" + to_base64_unpadded(encoding::sha256({blob}));
}

std::optional<ByteArray<32>> PublicKey::ed25519_point() const {
  if (kind_ != KeyKind::ed25519) return std::nullopt;
  const auto fields = read_key_fields(blob_);
  QUORATE_INVARIANT(fields.has_value());
  ByteArray<32> point;
  std::copy(fields->point.begin(), fields->point.end(), point.begin());
  return point;
}

Bytes ed25519_blob(const ByteArray<32>& point) { return pair("ssh-ed25519", point); }

Bytes ed25519_signature_blob(const ByteArray<64>& signature) {
  return pair("ssh-ed25519", signature);
}

Status verify_rsa(const KeyFields& key, const std::string& hash_name, RsaPadding padding,
                  ByteView signature, ByteView message) {
  // sshd fills a shortened signature up again; other readers do not, so there is one form.
  if (signature.size() != key.modulus.size()) {
    return invalid("the RSA signature has " + std::to_string(signature.size()) +
                   " bytes, its key has " + std::to_string(key.modulus.size()));
  }
  const ErrorQueueEmptied emptied;
  const auto modulus = number(key.modulus);
  const auto exponent = number(key.exponent);
  const auto builder = owned<OSSL_PARAM_BLD_free>(OSSL_PARAM_BLD_new());
  QUORATE_INVARIANT(
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) == 1 &&
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) == 1);
  const Key openssl = openssl_key("RSA", builder.get());
  const EVP_MD* hash = EVP_get_digestbyname(hash_name.c_str());
  QUORATE_INVARIANT(hash != nullptr);
  if (openssl == nullptr || !openssl_verifies(openssl.get(), hash, signature, message, padding)) {
    return invalid("the RSA signature does not verify");
  }
  return Done{};
}

Status verify_ecdsa(const KeyFields& key, ByteView r, ByteView s, ByteView message) {
  const Curve& curve = curve_of(key.kind);
  const auto group = owned<EC_GROUP_free>(EC_GROUP_new_by_curve_name(curve.openssl));
  if (!is_in_range(r, group) || !is_in_range(s, group)) {
    return invalid("r and s of an ECDSA signature must be above 0 and below the group's order");
  }
  const ErrorQueueEmptied emptied;
  const auto builder = owned<OSSL_PARAM_BLD_free>(OSSL_PARAM_BLD_new());
  QUORATE_INVARIANT(OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                                    OBJ_nid2sn(curve.openssl), 0) == 1 &&
                    OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY,
                                                     key.point.data(), key.point.size()) == 1);
  const Key openssl = openssl_key("EC", builder.get());
  if (openssl == nullptr || !openssl_verifies(openssl.get(), hash_for(curve), der(r, s), message)) {
    return invalid("the ECDSA signature does not verify");
  }
  return Done{};
}

Result<Verification> verify(const PublicKey& key, ByteView signature_blob, ByteView message,
                            Touch touch) {
  const auto fields = read_key_fields(key.blob());
  QUORATE_INVARIANT(fields.has_value());  // it was, when the PublicKey was made

  Reader reader(signature_blob);
  QUORATE_TRY(const ByteView name, reader.string(no_limit, "the signature's name"));
  if (!may_be_named(key.kind(), text_of(name))) {
    return invalid("a key of type " + std::string(type_name(key.kind())) +
                   " can't use this signature algorithm (ssh-rsa would be SHA-1, and FIDO's "
                   "browser form is not accepted)");
  }
  QUORATE_TRY(const ByteView signature, reader.string(no_limit, "the signature"));
  if (!is_fido(key.kind())) {
    QUORATE_CHECK(reader.finish("the signature"));
    QUORATE_CHECK(check_signature(*fields, text_of(name), signature, message));
    return Verification{};
  }

  QUORATE_TRY(const std::uint8_t flags, reader.u8("the FIDO flags"));
  QUORATE_TRY(const std::uint32_t counter, reader.u32("the FIDO counter"));
  QUORATE_CHECK(reader.finish("the signature"));
  if (!key.application().starts_with("ssh:")) {
    return fail(Code::malformed, "the FIDO key was not made for SSH: its application is " +
                                     std::string(key.application()));
  }
  const Fido fido{flags, counter};
  QUORATE_CHECK(check_signature(*fields, text_of(name), signature,
                                signed_by_authenticator(key.application(), fido, message)));
  if (touch == Touch::demanded && !fido.touched()) {
    return fail(Code::touch_required, "the FIDO key was not touched for this signature");
  }
  return Verification{fido};
}

}  // namespace quorate::ssh
