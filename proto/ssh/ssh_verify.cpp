
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/objects.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"
#include "crypto/ed25519/foreign_key.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/key_fields.h"
#include "proto/ssh/openssl_errors.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ssh {
namespace {

using Number = Owned<BIGNUM, BN_free>;
using Key = Owned<EVP_PKEY, EVP_PKEY_free>;

// What OpenSSL can't allocate or does not know is our own trouble, not the signer's.
template <auto release, typename T>
Owned<T, release> owned(T* made) {
  QUORATE_INVARIANT(made != nullptr);
  return Owned<T, release>(made);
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
    return fail(Code::malformed, "an Ed25519 signature has 64 bytes");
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
      .raw(layout::sha256({bytes_of(application)}))
      .u8(fido.flags)
      .u32(fido.counter)
      .raw(layout::sha256({message}))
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
                   " does not sign under the signature's name (ssh-rsa would be SHA-1, and FIDO's "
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
