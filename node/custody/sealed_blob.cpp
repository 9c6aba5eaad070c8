#include "node/custody/sealed_blob.h"

#include <algorithm>

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"

namespace quorate::custody {
namespace {

using encoding::Writer;

constexpr std::size_t tag_size = crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t nonce_size = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t key_part_size = 4 + 1 + 3 + 16;  // the header through the key id
constexpr std::size_t max_wrapped_size = 544;          // enough for a 4096-bit RSA key
static_assert(crypto_aead_xchacha20poly1305_ietf_KEYBYTES == 32 && nonce_size == 24);

// A constant nonce is safe, because each data key is used for only one encryption.
constexpr ByteArray<nonce_size> zero_nonce{};

constexpr std::string_view canary_text = "quorate/canary/v1: the token opens what it sealed";

Bytes key_part(WrapMode mode, const KeyId& key) {
  return Writer()
      .raw(bytes_of("QSB1"))
      .u8(static_cast<std::uint8_t>(mode))
      .raw(ByteArray<3>{})
      .raw(key.id)
      .bytes();
}

Bytes associated_data(ByteView header, const BlobContext& binding) {
  QUORATE_INVARIANT(binding.context.size() <= 1024);
  const std::string_view purpose = name(binding.purpose);
  Writer data;
  data.raw(bytes_of("quorate/seal/v1")).u8(0).raw(header);
  data.u16(static_cast<std::uint16_t>(purpose.size())).raw(bytes_of(purpose));
  data.u16(static_cast<std::uint16_t>(binding.context.size())).raw(binding.context);
  return std::move(data).bytes();
}

Unexpected<Error> damaged(const BlobContext& binding, const std::string& reason) {
  return fail(Code::blob_damaged,
              "the sealed " + std::string(name(binding.purpose)) + " blob " + reason +
                  "; check that the token or key folder is this node's, then run `quorate root "
                  "repair` for a share, or replace the node; never restore a backup");
}

// Parses, authenticates and decrypts `blob`. `make` receives the size of the plaintext and returns
// a buffer for it, or an error. The wrap mode and key come from the caller; the blob's header is
// only compared with them.
template <typename Secret, typename Make>
Result<Secret> open_blob_as(DataKeyWrapper& wrapper, const BlobContext& binding, ByteView blob,
                            Make make) {
  const Bytes expected = key_part(wrapper.wrap_mode(), binding.key);
  if (blob.size() < key_part_size + 2 || blob.size() > max_blob_size ||
      !std::equal(expected.begin(), expected.end(), blob.begin())) {
    return damaged(binding, "was made for another key or in another wrap mode, or has changed");
  }
  const std::size_t wrapped_size = blob[key_part_size] * 256u + blob[key_part_size + 1];
  const std::size_t header_size = key_part_size + 2 + wrapped_size;
  const std::size_t start = header_size + nonce_size;
  if (wrapped_size > max_wrapped_size || blob.size() <= start + tag_size) {
    return damaged(binding, "is truncated");
  }
  const ByteView nonce = blob.subspan(header_size, nonce_size);
  if (!std::equal(zero_nonce.begin(), zero_nonce.end(), nonce.begin())) {
    return damaged(binding, "has changed");
  }

  const ByteView wrapped = blob.subspan(key_part_size + 2, wrapped_size);
  const Bytes aad = associated_data(blob.first(header_size), binding);
  const ByteView sealed = blob.subspan(start);
  QUORATE_TRY(const DataKey data_key,
              wrapper.unwrap_for(binding.key, wrapped, expected, {sealed, aad}));
  QUORATE_TRY(Secret secret, make(sealed.size() - tag_size));
  if (crypto_aead_xchacha20poly1305_ietf_decrypt(
          secret.writable().data(), nullptr, nullptr, sealed.data(), sealed.size(), aad.data(),
          aad.size(), zero_nonce.data(), data_key.expose().data()) != 0) {
    return damaged(binding, "has changed, or was sealed for something else");
  }
  return secret;
}

}  // namespace

std::string_view name(Purpose purpose) {
  switch (purpose) {
    case Purpose::frost_share: return "frost-share";
    case Purpose::ceremony: return "ceremony";
    case Purpose::identity: return "identity";
    case Purpose::cosigner: return "cosigner";
    case Purpose::canary: return "canary";
    case Purpose::rsa_share: return "rsa-share";
  }
  QUORATE_INVARIANT(false);
}

Result<Bytes> seal_blob(DataKeyWrapper& wrapper, const BlobContext& binding, ByteView secret,
                        Entropy& entropy) {
  QUORATE_INVARIANT(!secret.empty() && secret.size() <= max_secret_size);
  DataKey data_key;
  entropy.fill(data_key.writable());

  Bytes blob = key_part(wrapper.wrap_mode(), binding.key);
  QUORATE_TRY(const Bytes wrapped, wrapper.wrap(binding.key, data_key, blob, entropy));
  QUORATE_INVARIANT(wrapped.size() <= max_wrapped_size);
  append(blob, Writer().u16(static_cast<std::uint16_t>(wrapped.size())).raw(wrapped).bytes());
  const Bytes aad = associated_data(blob, binding);

  append(blob, zero_nonce);
  const std::size_t start = blob.size();
  blob.resize(start + secret.size() + tag_size);
  QUORATE_INVARIANT(crypto_aead_xchacha20poly1305_ietf_encrypt(
                        blob.data() + start, nullptr, secret.data(), secret.size(), aad.data(),
                        aad.size(), nullptr, zero_nonce.data(), data_key.expose().data()) == 0);
  return blob;
}

Result<GuardedMemory> open_blob(DataKeyWrapper& wrapper, const BlobContext& binding,
                                ByteView blob) {
  return open_blob_as<GuardedMemory>(
      wrapper, binding, blob,
      [](std::size_t size) -> Result<GuardedMemory> { return GuardedMemory(size); });
}

Result<SecretBytes<32>> open_key_blob(DataKeyWrapper& wrapper, const BlobContext& binding,
                                      ByteView blob) {
  return open_blob_as<SecretBytes<32>>(
      wrapper, binding, blob, [&](std::size_t size) -> Result<SecretBytes<32>> {
        if (size != 32) return damaged(binding, "has changed, or holds no key of 32 bytes");
        return SecretBytes<32>();
      });
}

bool is_opened_by(const Payload& payload, const DataKey& data_key) {
  QUORATE_INVARIANT(payload.ciphertext.size() > tag_size);
  const std::size_t size = payload.ciphertext.size() - tag_size;
  // Given a null output buffer, libsodium only verifies the tag.
  return crypto_aead_xchacha20poly1305_ietf_decrypt_detached(
             nullptr, nullptr, payload.ciphertext.data(), size,
             payload.ciphertext.subspan(size).data(), payload.aad.data(), payload.aad.size(),
             zero_nonce.data(), data_key.expose().data()) == 0;
}

Result<Bytes> seal_canary(DataKeyWrapper& wrapper, const KeyId& seal_key, Entropy& entropy) {
  return seal_blob(wrapper, {seal_key, Purpose::canary, {}}, bytes_of(canary_text), entropy);
}

Status open_canary(DataKeyWrapper& wrapper, const KeyId& seal_key, ByteView canary) {
  const BlobContext binding{seal_key, Purpose::canary, {}};
  QUORATE_TRY(const GuardedMemory opened, open_blob(wrapper, binding, canary));
  if (text_of(opened.expose()) != canary_text) return damaged(binding, "has unexpected content");
  return Done{};
}

}  // namespace quorate::custody
