// SHA-2 behind libsodium's names, by OpenSSL's code, which uses the processor's own instructions:
// several times as fast for the short inputs that cores hash all the time. Same digests, so that a
// trace does not depend on it.

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

#include <sodium.h>

// Only the functions without allocations serve here, and OpenSSL 3 calls them deprecated.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

namespace {

// Libsodium's states are used as it has them, but for the count, which is of bytes here.
struct Sha256 {
  using State = crypto_hash_sha256_state;
  static constexpr std::size_t block = 64;
  static constexpr std::size_t size_of_length = 8;

  static std::uint64_t& count(State& state) { return state.count; }
  static void begin(State& state) {
    SHA256_CTX context;
    (void)SHA256_Init(&context);
    std::copy(std::begin(context.h), std::end(context.h), state.state);
    state.count = 0;
  }
  static void blocks(State& state, const std::uint8_t* in, std::size_t size) {
    SHA256_CTX context{};
    std::copy(std::begin(state.state), std::end(state.state), context.h);
    (void)SHA256_Update(&context, in, size);
    std::copy(std::begin(context.h), std::end(context.h), state.state);
  }
};

struct Sha512 {
  using State = crypto_hash_sha512_state;
  static constexpr std::size_t block = 128;
  static constexpr std::size_t size_of_length = 16;

  static std::uint64_t& count(State& state) { return state.count[0]; }
  static void begin(State& state) {
    SHA512_CTX context;
    (void)SHA512_Init(&context);
    std::copy(std::begin(context.h), std::end(context.h), state.state);
    state.count[0] = 0;
  }
  static void blocks(State& state, const std::uint8_t* in, std::size_t size) {
    SHA512_CTX context{};
    std::copy(std::begin(state.state), std::end(state.state), context.h);
    (void)SHA512_Update(&context, in, size);
    std::copy(std::begin(context.h), std::end(context.h), state.state);
  }
};

template <typename Hash>
int update(typename Hash::State& state, const std::uint8_t* in, std::size_t size) {
  if (size == 0) return 0;
  const std::size_t buffered = Hash::count(state) % Hash::block;
  Hash::count(state) += size;
  if (buffered + size < Hash::block) {
    std::memcpy(state.buf + buffered, in, size);
    return 0;
  }
  if (buffered > 0) {
    const std::size_t missing = Hash::block - buffered;
    std::memcpy(state.buf + buffered, in, missing);
    Hash::blocks(state, state.buf, Hash::block);
    in += missing;
    size -= missing;
  }
  const std::size_t whole = size / Hash::block * Hash::block;
  if (whole > 0) Hash::blocks(state, in, whole);
  std::memcpy(state.buf, in + whole, size - whole);
  return 0;
}

// FIPS 180-4 section 5.1: a one, zeros, and the length in bits fill the last block.
template <typename Hash>
int finish(typename Hash::State& state, std::uint8_t* out) {
  const std::size_t buffered = Hash::count(state) % Hash::block;
  const std::uint64_t bits = 8 * Hash::count(state);
  std::array<std::uint8_t, 2 * Hash::block> last{};
  std::memcpy(last.data(), state.buf, buffered);
  last.at(buffered) = 0x80;
  const std::size_t size =
      buffered + 1 + Hash::size_of_length <= Hash::block ? Hash::block : 2 * Hash::block;
  for (std::size_t i = 0; i < 8; ++i) {
    last.at(size - 1 - i) = static_cast<std::uint8_t>(bits >> (8 * i));
  }
  Hash::blocks(state, last.data(), size);
  for (const auto word : state.state) {
    for (std::size_t i = sizeof word; i-- > 0;) *out++ = static_cast<std::uint8_t>(word >> (8 * i));
  }
  return 0;
}

template <typename Hash>
int hash(std::uint8_t* out, const std::uint8_t* in, std::size_t size) {
  typename Hash::State state;
  Hash::begin(state);
  (void)update<Hash>(state, in, size);
  return finish<Hash>(state, out);
}

}  // namespace

// The linker's names for what stands in place of a function.
// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
extern "C" {

using Size = unsigned long long;

int __wrap_crypto_hash_sha256(std::uint8_t* out, const std::uint8_t* in, Size size) {
  return hash<Sha256>(out, in, size);
}
int __wrap_crypto_hash_sha256_init(crypto_hash_sha256_state* state) {
  Sha256::begin(*state);
  return 0;
}
int __wrap_crypto_hash_sha256_update(crypto_hash_sha256_state* state, const std::uint8_t* in,
                                     Size size) {
  return update<Sha256>(*state, in, size);
}
int __wrap_crypto_hash_sha256_final(crypto_hash_sha256_state* state, std::uint8_t* out) {
  return finish<Sha256>(*state, out);
}

int __wrap_crypto_hash_sha512(std::uint8_t* out, const std::uint8_t* in, Size size) {
  return hash<Sha512>(out, in, size);
}
int __wrap_crypto_hash_sha512_init(crypto_hash_sha512_state* state) {
  Sha512::begin(*state);
  return 0;
}
int __wrap_crypto_hash_sha512_update(crypto_hash_sha512_state* state, const std::uint8_t* in,
                                     Size size) {
  return update<Sha512>(*state, in, size);
}
int __wrap_crypto_hash_sha512_final(crypto_hash_sha512_state* state, std::uint8_t* out) {
  return finish<Sha512>(*state, out);
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
