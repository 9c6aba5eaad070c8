// A FIDO authenticator in software, for SSH_SK_PROVIDER: Ed25519, always touched, and its key
// handle is the secret key. The interface is that of OpenSSH's PROTOCOL.u2f, from 9.1 on.

#include <sodium.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <cstring>

namespace {

struct Buffer {
  std::uint8_t* data;
  std::size_t size;
};
struct Enrolled {
  std::uint8_t flags;
  Buffer public_key, handle, signature, attestation, authenticator_data;
};
struct Signed {
  std::uint8_t flags;
  std::uint32_t counter;
  Buffer r, s;
};

template <typename T>
T* for_openssh(std::size_t count = 1) {
  return static_cast<T*>(std::calloc(count, sizeof(T)));  // it calls free()
}

Buffer buffer(std::size_t size) { return {for_openssh<std::uint8_t>(size), size}; }

}  // namespace

extern "C" {

std::uint32_t sk_api_version() { return 0x000a0000; }

int sk_enroll(std::uint32_t /*algorithm*/, const std::uint8_t* /*challenge*/, std::size_t /*size*/,
              const char* /*application*/, std::uint8_t flags, const char* /*pin*/,
              void* /*options*/, void** out) {
  auto* const made = for_openssh<Enrolled>();
  *out = made;
  *made = {flags, buffer(32), buffer(64), buffer(1), {}, {}};
  return crypto_sign_keypair(made->public_key.data, made->handle.data);
}

int sk_sign(std::uint32_t /*algorithm*/, const std::uint8_t* data, std::size_t size,
            const char* application, const std::uint8_t* handle, std::size_t /*handle_size*/,
            std::uint8_t flags, const char* /*pin*/, void* /*options*/, void** out) {
  std::array<std::uint8_t, 32 + 1 + 4 + 32> message{};
  crypto_hash_sha256(message.data(), reinterpret_cast<const std::uint8_t*>(application),
                     std::strlen(application));
  message[32] = flags;
  crypto_hash_sha256(&message[37], data, size);
  auto* const made = for_openssh<Signed>();
  *out = made;
  *made = {flags, 0, buffer(64), {}};
  return crypto_sign_detached(made->r.data, nullptr, message.data(), message.size(), handle);
}

int sk_load_resident_keys() { return -1; }
}
