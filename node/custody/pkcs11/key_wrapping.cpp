// Implements the wrapping and unwrapping of data keys for each `WrapVariant`.

#include "node/custody/pkcs11/key_wrapping.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/base/owned.h"
#include "node/custody/pkcs11/session.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

constexpr std::size_t data_key_size = 32;
constexpr std::size_t gcm_tag_size = 16;
constexpr std::size_t gcm_iv_size = 12;
constexpr std::size_t cbc_iv_size = 16;
constexpr std::size_t appended_iv_size = 16;
constexpr std::size_t mac_size = 16;
constexpr std::size_t shortest_modulus = 256;

// Returns the size of the IV at the start of a wrapped data key, or 0 if `variant` uses no IV.
std::size_t stored_iv_size(WrapVariant variant) {
  switch (variant) {
    case WrapVariant::gcm:
    case WrapVariant::gcm_iv_in_buffer: return gcm_iv_size;
    case WrapVariant::gcm_iv_appended: return appended_iv_size;
    case WrapVariant::cbc: return cbc_iv_size;
    case WrapVariant::oaep_sha256:
    case WrapVariant::oaep_sha1:
    case WrapVariant::oaep_here: break;
  }
  return 0;
}

std::size_t ciphertext_size(WrapVariant variant) {
  return data_key_size + (variant == WrapVariant::cbc ? 0 : gcm_tag_size);
}

// Owns a `CK_MECHANISM` and its parameters. This object, `iv` and `aad` must outlive the operation,
// and the token may write to `iv`. Callers cannot supply their own parameter structures, because
// SoftHSM silently accepts unsafe ones, such as an empty IV or a 0-bit tag.
class Mechanism {
 public:
  Mechanism(WrapVariant variant, std::span<std::uint8_t> iv, ByteView aad) {
    mechanism_.mechanism = mechanism_of(variant);
    switch (variant) {
      case WrapVariant::gcm:
      case WrapVariant::gcm_iv_in_buffer:
      case WrapVariant::gcm_iv_appended:
        gcm_.pIv = iv.empty() ? nullptr : iv.data();
        gcm_.ulIvLen = static_cast<CK_ULONG>(iv.size());
        gcm_.ulIvBits = 8 * gcm_.ulIvLen;
        gcm_.pAAD = unconst(aad.data());
        gcm_.ulAADLen = static_cast<CK_ULONG>(aad.size());
        gcm_.ulTagBits = 8 * gcm_tag_size;
        set(&gcm_, sizeof(gcm_));
        break;
      case WrapVariant::cbc: set(iv.data(), iv.size()); break;
      case WrapVariant::oaep_sha256: set_oaep(CKM_SHA256, CKG_MGF1_SHA256); break;
      case WrapVariant::oaep_sha1: set_oaep(CKM_SHA_1, CKG_MGF1_SHA1); break;
      case WrapVariant::oaep_here: break;  // Raw RSA has no parameters.
    }
  }
  Mechanism(const Mechanism&) = delete;
  Mechanism& operator=(const Mechanism&) = delete;
  ~Mechanism() = default;

  CK_MECHANISM* pointer() { return &mechanism_; }

 private:
  void set(void* parameter, std::size_t size) {
    mechanism_.pParameter = parameter;
    mechanism_.ulParameterLen = static_cast<CK_ULONG>(size);
  }
  void set_oaep(CK_MECHANISM_TYPE hash, CK_RSA_PKCS_MGF_TYPE generator) {
    oaep_.hashAlg = hash;
    oaep_.mgf = generator;
    oaep_.source = CKZ_DATA_SPECIFIED;  // The label is empty, because SoftHSM accepts no other.
    set(&oaep_, sizeof(oaep_));
  }

  CK_GCM_PARAMS gcm_{};
  CK_RSA_PKCS_OAEP_PARAMS oaep_{};
  CK_MECHANISM mechanism_{};
};

// Computes the tag for `rsa_oaep` mode: keyed BLAKE2b over the u16 length of `aad`, `aad` and
// `ciphertext`.
ByteArray<mac_size> mac(const DataKey& key, ByteView aad, ByteView ciphertext) {
  ByteArray<mac_size> out;
  crypto_generichash_state state;
  crypto_generichash_init(&state, key.expose().data(), key.expose().size(), out.size());
  const std::uint8_t aad_size[] = {static_cast<std::uint8_t>(aad.size() >> 8),
                                   static_cast<std::uint8_t>(aad.size() & 0xff)};
  crypto_generichash_update(&state, aad_size, sizeof(aad_size));
  crypto_generichash_update(&state, aad.data(), aad.size());
  crypto_generichash_update(&state, ciphertext.data(), ciphertext.size());
  crypto_generichash_final(&state, out.data(), out.size());
  return out;
}

using Number = Owned<BIGNUM, BN_free>;

using PublicKey = Owned<EVP_PKEY, EVP_PKEY_free>;

using Context = Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free>;

Number number(ByteView magnitude) {
  return Number(BN_bin2bn(magnitude.data(), static_cast<int>(magnitude.size()), nullptr));
}

PublicKey public_key(const RsaPublicKey& key) {
  const Number modulus = number(key.modulus);
  const Number exponent = number(key.exponent);
  const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  QUORATE_INVARIANT(
      modulus && exponent && builder &&
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) == 1 &&
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) == 1);
  const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(builder.get()));
  const Context context(EVP_PKEY_CTX_new_from_name(nullptr, "RSA", nullptr));
  QUORATE_INVARIANT(parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1);
  EVP_PKEY* pkey = nullptr;
  (void)EVP_PKEY_fromdata(context.get(), &pkey, EVP_PKEY_PUBLIC_KEY, parameters.get());
  return PublicKey(pkey);
}

// Returns a ciphertext with the length of the modulus, or nothing if OpenSSL rejects the key.
std::optional<Bytes> oaep_encrypt(const RsaPublicKey& key, OaepHash hash, const DataKey& data_key) {
  const EVP_MD* digest = hash == OaepHash::sha1 ? EVP_sha1() : EVP_sha256();
  const PublicKey openssl = public_key(key);
  const Context context(openssl ? EVP_PKEY_CTX_new(openssl.get(), nullptr) : nullptr);
  Bytes out(longest_modulus);
  std::size_t size = out.size();
  const bool is_encrypted =
      context && EVP_PKEY_encrypt_init(context.get()) == 1 &&
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_OAEP_PADDING) == 1 &&
      EVP_PKEY_CTX_set_rsa_oaep_md(context.get(), digest) == 1 &&
      EVP_PKEY_CTX_set_rsa_mgf1_md(context.get(), digest) == 1 &&
      EVP_PKEY_encrypt(context.get(), out.data(), &size, data_key.expose().data(),
                       data_key.expose().size()) == 1;
  ERR_clear_error();
  if (!is_encrypted) return std::nullopt;
  out.resize(size);
  return out;
}

Answer<Bytes> encrypt_to(const RsaPublicKey& key, WrapVariant variant, const DataKey& data_key) {
  if (key.modulus.size() < shortest_modulus) {
    return problem(Remedy::report, "the RSA key has less than 2048 bits");
  }
  std::optional<Bytes> encrypted = oaep_encrypt(
      key, variant == WrapVariant::oaep_sha1 ? OaepHash::sha1 : OaepHash::sha256, data_key);
  if (!encrypted) {
    return problem(Remedy::report, "nothing can be encrypted to the public half of the key pair");
  }
  return *std::move(encrypted);
}

// Removes OAEP padding (SHA-256) from the result of a raw RSA decryption. Returns nothing if the
// padding is invalid or the content does not have the size of a data key.
std::optional<DataKey> oaep_remove(ByteView block, std::size_t modulus_size) {
  DataKey data_key;
// Only this deprecated function of OpenSSL 3 can unpad a block that was decrypted elsewhere.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  const int size = RSA_padding_check_PKCS1_OAEP_mgf1(
      data_key.writable().data(), static_cast<int>(data_key.writable().size()), block.data(),
      static_cast<int>(block.size()), static_cast<int>(modulus_size), nullptr, 0, EVP_sha256(),
      EVP_sha256());
#pragma GCC diagnostic pop
  ERR_clear_error();
  if (size != static_cast<int>(data_key.expose().size())) return std::nullopt;
  return data_key;
}

}  // namespace

unsigned long mechanism_of(WrapVariant variant) {
  switch (variant) {
    case WrapVariant::gcm:
    case WrapVariant::gcm_iv_in_buffer:
    case WrapVariant::gcm_iv_appended: return CKM_AES_GCM;
    case WrapVariant::cbc: return CKM_AES_CBC;
    case WrapVariant::oaep_sha256:
    case WrapVariant::oaep_sha1: return CKM_RSA_PKCS_OAEP;
    case WrapVariant::oaep_here: return CKM_RSA_X_509;
  }
  QUORATE_INVARIANT(false);
}

std::size_t iv_size(WrapVariant variant) {
  return variant == WrapVariant::gcm || variant == WrapVariant::cbc ? stored_iv_size(variant) : 0;
}

bool is_wrapped_size(WrapVariant variant, std::size_t size) {
  if (mode_of(variant) == WrapMode::rsa_oaep) {
    return size > mac_size && size <= longest_modulus + mac_size;
  }
  return size == stored_iv_size(variant) + ciphertext_size(variant);
}

Answer<Bytes> Session::wrap(ObjectHandle key, ByteView iv, const DataKey& data_key,
                            ByteView aad) const {
  QUORATE_INVARIANT(iv.size() == iv_size(sealing_->wrap_variant));
  if (wrap_mode() != WrapMode::rsa_oaep) return encrypt(key, iv, data_key, aad);
  const Answer<const DataKey*> secret = mac_key();
  if (!secret) return Unexpected(secret.error());
  const Answer<RsaPublicKey> public_key = public_key_of(key);
  if (!public_key) return Unexpected(public_key.error());
  Answer<Bytes> wrapped = encrypt_to(*public_key, sealing_->wrap_variant, data_key);
  if (wrapped) append(*wrapped, mac(**secret, aad, *wrapped));
  return wrapped;
}

Answer<DataKey> Session::unwrap(ObjectHandle key, ByteView wrapped, ByteView aad) const {
  QUORATE_INVARIANT(is_wrapped_size(sealing_->wrap_variant, wrapped.size()));
  if (wrap_mode() != WrapMode::rsa_oaep) {
    const std::size_t iv = stored_iv_size(sealing_->wrap_variant);
    return decrypt(key, wrapped.first(iv), wrapped.subspan(iv), aad);
  }
  const Answer<const DataKey*> secret = mac_key();
  if (!secret) return Unexpected(secret.error());
  const ByteView ciphertext = wrapped.first(wrapped.size() - mac_size);
  // The MAC is verified first, so that the token does not decrypt a modified ciphertext.
  if (sodium_memcmp(mac(**secret, aad, ciphertext).data(), wrapped.last(mac_size).data(),
                    mac_size) != 0) {
    return problem(Remedy::suspect, "the wrapped data key was not made by this node");
  }
  Answer<DataKey> data_key = decrypt_oaep(key, ciphertext);
  // The valid MAC shows that the ciphertext is intact, so a failure is the token's fault. `renew`
  // prevents the engine from reporting the blob as damaged.
  if (!data_key && data_key.error().remedy == Remedy::suspect) {
    data_key.error().remedy = Remedy::renew;
  }
  return data_key;
}

Answer<Bytes> Session::encrypt(ObjectHandle key, ByteView iv, const DataKey& data_key,
                               ByteView aad) const {
  const WrapVariant variant = sealing_->wrap_variant;
  // The blob must store the IV that the token actually used. The token may overwrite the supplied
  // IV, or append its own to the ciphertext.
  Bytes used_iv(iv.begin(), iv.end());
  if (variant == WrapVariant::gcm_iv_in_buffer) used_iv.resize(gcm_iv_size);
  Mechanism mechanism(variant, used_iv, aad);
  CK_RV code = table(functions_).C_EncryptInit(handle_, mechanism.pointer(), key);
  if (code != CKR_OK) return problem("C_EncryptInit", code);
  Bytes out(data_key_size + gcm_tag_size + appended_iv_size);
  CK_ULONG size = out.size();
  code =
      table(functions_)
          .C_Encrypt(handle_, unconst(data_key.expose().data()), data_key_size, out.data(), &size);
  if (code != CKR_OK) return problem("C_Encrypt", code);
  const std::size_t appended = variant == WrapVariant::gcm_iv_appended ? appended_iv_size : 0;
  if (size != ciphertext_size(variant) + appended) {
    return problem(Remedy::report, "C_Encrypt gave " + std::to_string(size) + " bytes");
  }
  const ByteView ciphertext = ByteView(out).first(ciphertext_size(variant));
  if (appended > 0) {
    const ByteView appended_iv = ByteView(out).subspan(ciphertext.size(), appended);
    used_iv.assign(appended_iv.begin(), appended_iv.end());
  }
  // An all-zero IV means that the token did not generate one. Reusing an IV breaks GCM.
  if (mode_of(variant) == WrapMode::gcm_device_iv &&
      sodium_is_zero(used_iv.data(), used_iv.size())) {
    return problem(Remedy::report, "the token did not generate an IV");
  }
  append(used_iv, ciphertext);
  return used_iv;
}

Answer<DataKey> Session::decrypt(ObjectHandle key, ByteView iv, ByteView ciphertext,
                                 ByteView aad) const {
  Bytes own_iv(iv.begin(), iv.end());
  Mechanism mechanism(sealing_->wrap_variant, own_iv, aad);
  CK_RV code = table(functions_).C_DecryptInit(handle_, mechanism.pointer(), key);
  if (code != CKR_OK) return problem("C_DecryptInit", code);
  // The buffer has space for the whole input, because some tokens write that much before they check
  // the tag.
  SecretBytes<data_key_size + gcm_tag_size> opened;
  CK_ULONG size = data_key_size + gcm_tag_size;
  code = table(functions_)
             .C_Decrypt(handle_, unconst(ciphertext.data()),
                        static_cast<CK_ULONG>(ciphertext.size()), opened.writable().data(), &size);
  if (code != CKR_OK) return problem("C_Decrypt", code);
  if (size != data_key_size) {
    return problem(Remedy::suspect, "C_Decrypt gave " + std::to_string(size) + " bytes");
  }
  return DataKey(opened.writable().first<data_key_size>());
}

Answer<DataKey> Session::decrypt_oaep(ObjectHandle key, ByteView ciphertext) const {
  Mechanism mechanism(sealing_->wrap_variant, {}, {});
  CK_RV code = table(functions_).C_DecryptInit(handle_, mechanism.pointer(), key);
  if (code != CKR_OK) return problem("C_DecryptInit", code);
  SecretBytes<longest_modulus> opened;
  CK_ULONG size = longest_modulus;
  code = table(functions_)
             .C_Decrypt(handle_, unconst(ciphertext.data()),
                        static_cast<CK_ULONG>(ciphertext.size()), opened.writable().data(), &size);
  if (code != CKR_OK) return problem("C_Decrypt", code);
  if (sealing_->wrap_variant == WrapVariant::oaep_here && size <= longest_modulus) {
    std::optional<DataKey> data_key =
        oaep_remove(ByteView(opened.expose()).first(size), ciphertext.size());
    if (!data_key) return problem(Remedy::suspect, "C_Decrypt did not return a padded data key");
    return *std::move(data_key);
  }
  if (size != data_key_size) {
    return problem(Remedy::suspect, "C_Decrypt gave " + std::to_string(size) + " bytes");
  }
  return DataKey(opened.writable().first<data_key_size>());
}

Answer<Bytes> Session::draw_mac_key(ObjectHandle seal_key, Entropy& entropy) const {
  const Answer<RsaPublicKey> public_key = public_key_of(seal_key);
  if (!public_key) return Unexpected(public_key.error());
  DataKey secret;
  entropy.fill(secret.writable());
  return encrypt_to(*public_key, sealing_->wrap_variant, secret);
}

Answer<const DataKey*> Session::mac_key() const {
  if (!mac_key_) {
    const Answer<ObjectHandle> seal_key = find_one({KeyKind::seal, sealing_->seal_key});
    if (!seal_key) return Unexpected(seal_key.error());
    Answer<DataKey> opened = decrypt_oaep(*seal_key, sealing_->mac_key);
    if (!opened) return Unexpected(std::move(opened).error());
    mac_key_ = std::make_unique<const DataKey>(*std::move(opened));
  }
  return mac_key_.get();
}

}  // namespace quorate::custody::pkcs11
