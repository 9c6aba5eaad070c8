#include "proto/oidc/key_file.h"

#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <nlohmann/json.hpp>

#include "platform/text/saved.h"
#include "proto/oidc/public_key.h"
#include "proto/oidc/strict_json.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"

namespace quorate::jose {
namespace {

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
              "it is no signing key of the types RSA, P-256, P-384, P-521 and Ed25519");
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
  QUORATE_TRY(const ssh::PublicKey ours, x509::key_of(x509::encoded<i2d_PUBKEY>(key.get())));
  return jwk_of(ours);
}

}  // namespace

Result<std::string> jwk_in_file(ByteView file) {
  if (file.size() > key_file_limit)
    return fail(Code::too_large, "it has more than 64 KiB, which no key needs");
  std::string text = saved::narrowed(text_of(file));
  const std::string_view content = saved::without_mark(text);
  const std::size_t first = content.find_first_not_of(" \t\r\n");
  const bool is_json = first != std::string_view::npos && content[first] == '{';
  Result<std::string> jwk = is_json ? public_part_of_jwk(content) : public_part_of_pem(content);
  wipe_text(text);
  return jwk;
}

}  // namespace quorate::jose
