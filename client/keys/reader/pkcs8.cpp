// RFC 5958 and RFC 8410, by OpenSSL's ASN.1 and ciphers. Not by its decoder of keys: that of 3.0
// refuses version 2, which has the public key in it, and pays whatever the passphrase is said to
// cost. RSA keys come in PKCS#1, too.

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>

#include "client/keys/exchange.h"
#include "client/keys/reader/formats.h"
#include "crypto/base/owned.h"
#include "proto/encoding/file_type.h"
#include "proto/x509/decoded.h"

namespace quorate::keys {
namespace {

constexpr std::uint64_t iterations_limit = 50'000'000;
constexpr std::uint64_t scrypt_lanes_limit = 64;
constexpr const char* encrypt_again = "openssl pkcs8 -topk8 -in FILE -out NEW";

ByteView content_of(const ASN1_STRING* string) {
  return {ASN1_STRING_get0_data(string), static_cast<std::size_t>(ASN1_STRING_length(string))};
}

// Empty where it has another type. Of a sequence or a tagged field, with its tag and length.
ByteView field_as(int type, const ASN1_TYPE* field) {
  if (field == nullptr || ASN1_TYPE_get(field) != type) return {};
  return content_of(field->value.asn1_string);
}

ByteView parameters_of(const X509_ALGOR& algorithm) {
  return field_as(V_ASN1_SEQUENCE, algorithm.parameter);
}

void wipe_fields(ASN1_SEQUENCE_ANY* fields) {
  sk_ASN1_TYPE_pop_free(fields, [](ASN1_TYPE* field) {
    const std::size_t size = field_as(V_ASN1_OCTET_STRING, field).size();
    if (size > 0) sodium_memzero(field->value.octet_string->data, size);
    ASN1_TYPE_free(field);
  });
}

std::uint64_t number_of(const ASN1_INTEGER* integer) {
  std::uint64_t value = 0;
  return ASN1_INTEGER_get_uint64(&value, integer) == 1 ? value : ~std::uint64_t{0};
}

bool is_affordable(const X509_ALGOR& scheme) {
  if (OBJ_obj2nid(scheme.algorithm) != NID_pbes2) {
    const auto old = x509::decoded<PBEPARAM, d2i_PBEPARAM, PBEPARAM_free>(parameters_of(scheme));
    return old && number_of(old->iter) <= iterations_limit;
  }
  const auto parts = x509::decoded<PBE2PARAM, d2i_PBE2PARAM, PBE2PARAM_free>(parameters_of(scheme));
  if (!parts) return false;
  const ByteView costs = parameters_of(*parts->keyfunc);
  if (OBJ_obj2nid(parts->keyfunc->algorithm) == NID_id_scrypt) {
    const auto scrypt = x509::decoded<SCRYPT_PARAMS, d2i_SCRYPT_PARAMS, SCRYPT_PARAMS_free>(costs);
    if (!scrypt) return false;
    const std::uint64_t lanes = number_of(scrypt->parallelizationParameter);
    return lanes <= scrypt_lanes_limit &&  // without a key to fill, OpenSSL only checks the memory
           EVP_PBE_scrypt(nullptr, 0, nullptr, 0, number_of(scrypt->costParameter),
                          number_of(scrypt->blockSize), lanes, 0, nullptr, 0) == 1;
  }
  const auto pbkdf2 = x509::decoded<PBKDF2PARAM, d2i_PBKDF2PARAM, PBKDF2PARAM_free>(costs);
  return pbkdf2 && number_of(pbkdf2->iter) <= iterations_limit;
}

Unexpected<Error> unknown_cipher() {
  return fail(Code::malformed, std::string("its cipher can't be read here: change it with `") +
                                   encrypt_again + " -provider legacy -provider default`");
}

Result<Wiped> decrypted(const X509_SIG& encrypted, const Passphrase& passphrase) {
  const X509_ALGOR* scheme = nullptr;
  const ASN1_OCTET_STRING* data = nullptr;
  X509_SIG_get0(&encrypted, &scheme, &data);
  if (!is_affordable(*scheme)) return too_costly(encrypt_again);
  if (!passphrase) return locked(passphrase);
  const Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> cipher(EVP_CIPHER_CTX_new());
  if (!cipher || EVP_PBE_CipherInit(scheme->algorithm, passphrase->expose_text().data(),
                                    static_cast<int>(passphrase->size()), scheme->parameter,
                                    cipher.get(), 0) != 1) {
    return unknown_cipher();
  }
  Wiped open(content_of(data).size() + EVP_MAX_BLOCK_LENGTH);
  int size = 0;
  int last = 0;
  if (EVP_CipherUpdate(cipher.get(), open.writable().data(), &size, data->data, data->length) !=
          1 ||
      EVP_CipherFinal_ex(cipher.get(), open.writable().data() + size, &last) != 1) {
    return locked(passphrase);
  }
  open.shorten(static_cast<std::size_t>(size) + static_cast<std::size_t>(last));
  // One wrong passphrase in 256 leaves a padding that looks right.
  if (!x509::decoded<ASN1_SEQUENCE_ANY, d2i_ASN1_SEQUENCE_ANY, wipe_fields>(open.expose()))
    return locked(passphrase);
  return open;
}

Unexpected<Error> other_algorithm(int nid) {
  if (nid == NID_rsaEncryption) return not_ed25519("RSA");
  if (nid == NID_X9_62_id_ecPublicKey) return not_ed25519("ECDSA");
  return not_ed25519(nid > NID_undef ? OBJ_nid2sn(nid) : "of an unknown algorithm");
}

Unexpected<Error> other_der(ByteView bytes) {
  if (auto other = encoding::wrong_file(text_of(bytes), encoding::FileType::private_key))
    return fail(Code::malformed, *std::move(other));
  if (const auto key = x509::decoded<EVP_PKEY, d2i_AutoPrivateKey, EVP_PKEY_free>(bytes)) {
    return other_algorithm(EVP_PKEY_get_base_id(key.get()));
  }
  return damaged("it is not one whole PKCS#8 structure");
}

Result<Key> key_in_der(ByteView bytes) {
  const auto fields = x509::decoded<ASN1_SEQUENCE_ANY, d2i_ASN1_SEQUENCE_ANY, wipe_fields>(bytes);
  const auto field = [&](int index, int type) {
    return field_as(type, sk_ASN1_TYPE_value(fields.get(), index));
  };
  const ByteView wrapped = field(2, V_ASN1_OCTET_STRING);
  const auto algorithm =
      x509::decoded<X509_ALGOR, d2i_X509_ALGOR, X509_ALGOR_free>(field(1, V_ASN1_SEQUENCE));
  if (wrapped.empty() || !algorithm) return other_der(bytes);
  const int nid = OBJ_obj2nid(algorithm->algorithm);
  if (nid != NID_ED25519) return other_algorithm(nid);
  if (!text_of(wrapped).starts_with("\x04\x20"))
    return damaged("the private key is not 32 bytes long");
  KeyParts halves{wrapped.subspan(2), std::nullopt};
  for (int index = 3; index < sk_ASN1_TYPE_num(fields.get()); ++index) {
    const ByteView tagged = field(index, V_ASN1_OTHER);
    if (index == 3 && text_of(tagged).starts_with('\xa0')) continue;  // attributes
    if (tagged.size() < 32 || halves.public_key) return damaged("it has an unknown field");
    halves.public_key = tagged.last(32);  // whether it is tagged implicitly or explicitly
  }
  return key_of(halves, "PKCS#8");
}

// RFC 1421, as `openssl genrsa -des3` wrote it until 3.0.
Result<Wiped> decrypted_pem(ByteView bytes, const std::string& dek_info,
                            const Passphrase& passphrase) {
  std::string headers = "Proc-Type: 4,ENCRYPTED\n" + dek_info + "\n";
  EVP_CIPHER_INFO cipher{};
  if (PEM_get_EVP_CIPHER_INFO(headers.data(), &cipher) != 1 ||
      !Owned<EVP_CIPHER, EVP_CIPHER_free>(
          EVP_CIPHER_fetch(nullptr, EVP_CIPHER_get0_name(cipher.cipher), nullptr)))
    return unknown_cipher();
  if (!passphrase) return locked(passphrase);
  Wiped open(text_of(bytes));
  Wiped phrase(passphrase->expose_text());
  long size = std::ssize(bytes);
  if (PEM_do_header(&cipher, open.writable().data(), &size, nullptr, phrase.writable().data()) != 1)
    return locked(passphrase);
  open.shorten(static_cast<std::size_t>(size));
  if (!x509::decoded<EVP_PKEY, d2i_AutoPrivateKey, EVP_PKEY_free>(open.expose()))
    return locked(passphrase);
  return open;
}

Result<Wiped> rsa_numbers_in(ByteView der) {
  const auto key = x509::decoded<EVP_PKEY, d2i_AutoPrivateKey, EVP_PKEY_free>(der);
  if (!key || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_RSA) {
    QUORATE_CHECK(key_in_der(der));
    return Wiped(std::size_t{0});
  }
  Wiped numbers(4 * rsa_number_size);
  std::uint8_t* out = numbers.writable().data();
  for (const char* name : {OSSL_PKEY_PARAM_RSA_N, OSSL_PKEY_PARAM_RSA_E,
                           OSSL_PKEY_PARAM_RSA_FACTOR1, OSSL_PKEY_PARAM_RSA_FACTOR2}) {
    BIGNUM* found = nullptr;
    EVP_PKEY_get_bn_param(key.get(), name, &found);
    const Owned<BIGNUM, BN_clear_free> number(found);
    if (!number || BN_bn2binpad(number.get(), out, rsa_number_size) < 0)
      return damaged("an RSA parameter is missing, or far too long");
    out += rsa_number_size;
  }
  return numbers;
}

}  // namespace

Result<Key> read_pkcs8(ByteView bytes, const Passphrase& passphrase) {
  const auto encrypted = x509::decoded<X509_SIG, d2i_X509_SIG, X509_SIG_free>(bytes);
  if (!encrypted) return key_in_der(bytes);
  QUORATE_TRY(const Wiped open, decrypted(*encrypted, passphrase));
  return key_in_der(open.expose());
}

Result<Wiped> read_rsa_der(ByteView bytes, const std::string& dek_info,
                           const Passphrase& passphrase) {
  const auto encrypted = x509::decoded<X509_SIG, d2i_X509_SIG, X509_SIG_free>(bytes);
  if (!encrypted && dek_info.empty()) return rsa_numbers_in(bytes);
  QUORATE_TRY(const Wiped open, encrypted ? decrypted(*encrypted, passphrase)
                                          : decrypted_pem(bytes, dek_info, passphrase));
  return rsa_numbers_in(open.expose());
}

}  // namespace quorate::keys
