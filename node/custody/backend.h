// The keys that protect a node's secrets may live in a PKCS#11 token, in files under a passphrase,
// or in the simulator's token. `Backend` hides the difference from `Custody`. A backend wraps
// (encrypts) the data keys of sealed blobs, and does not see the secrets inside the blobs. The
// exception is `ResidentShares`, which imports RSA shares into a token.
//
// Every method may be called from any thread, and may block until the backend times out. After an
// error the backend reconnects by itself, and `health()` reports its progress. It never falls back
// to another token, and never creates a key unless it is told to.

#pragma once

#include <cstdint>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::custody {

// The role of a backend key.
// - `seal`: the single key that lasts for the node's lifetime.
// - `share`: one key per root and epoch. It is destroyed when the epoch ends, which makes the share
//   undecryptable in old copies of the database.
// - `ceremony`: one key per open ceremony.
enum class KeyKind : std::uint8_t { seal, share, ceremony };

// Names a backend key. For share keys and ceremony keys, `id` is the first 16 bytes of the ceremony
// id.
struct KeyId {
  KeyKind kind;
  ByteArray<16> id;

  friend auto operator<=>(const KeyId&, const KeyId&) = default;
};

// Derives a key's name from a ceremony id. `kind` is `share` for the key of the resulting share, or
// `ceremony` for the key of the secrets that are needed only while the ceremony is open.
KeyId key_of_ceremony(KeyKind kind, const ByteArray<32>& ceremony);

enum class State : std::uint8_t {
  ready,
  absent,       // no module, slot or token; for the file backend, no `keys` directory
  wrong_token,  // a token with the configured label but a different serial
  pin_missing,
  pin_refused,  // a rejected PIN, which is not retried until its source changes
  pin_locked,
  key_missing,  // a token that accepts the login but lacks the seal key
  suspect,      // errors or missed deadlines, after which the backend reconnects
};

std::string_view name(State state);
// Returns the error code with which a backend in `state` fails. `state` must not be `ready`.
Code code_of(State state);

struct Health {
  State state;
  std::string advice;     // one sentence with the problem and what the operator should do
  std::string note = {};  // a warning about a backend that is still `ready`, or empty
};

// Formats `health` for the node's status: "ready", or the state followed by the advice.
std::string formatted(const Health& health);

// The algorithm that wraps a blob's data key. The numeric value is stored in the blob. The mode is
// fixed at `init` and never renegotiated, and blobs that name another mode are rejected.
enum class WrapMode : std::uint8_t {
  passphrase = 0,     // the file backend: XChaCha20-Poly1305 under a key file
  gcm = 1,            // AES-GCM in the token: IV (12) ‖ ciphertext (32) ‖ tag (16)
  gcm_device_iv = 2,  // like `gcm`, but with a token-generated IV of 12 or 16 bytes
  cbc = 3,            // AES-CBC in the token without padding: IV (16) ‖ ciphertext (32)
  // RSA-OAEP to the public key of a key pair in the token: ciphertext ‖ tag (16). Anyone can
  // encrypt to a public key, so the tag is a MAC whose key is stored encrypted to the seal key.
  rsa_oaep = 4,
};

// Returns the name that `quorate-node init --mode` uses: gcm, gcm-device-iv, cbc or rsa-oaep.
std::string_view name(WrapMode mode);

// A random key that encrypts exactly one blob.
using DataKey = SecretBytes<32>;

// A blob's encrypted secret, including its tag, and the associated data that the tag covers.
struct Payload {
  ByteView ciphertext;
  ByteView aad;
};

// Encrypts and decrypts data keys under a backend key. Every mode except `cbc` authenticates `aad`
// together with the wrapped key.
class DataKeyWrapper {
 public:
  virtual ~DataKeyWrapper() = default;

  virtual WrapMode wrap_mode() const = 0;
  virtual Result<Bytes> wrap(const KeyId& key, const DataKey& data_key, ByteView aad,
                             Entropy& entropy) = 0;
  // Fails with `blob_damaged` if a healthy token rejects these bytes. If the token is at fault, the
  // code describes its state (`token_absent`, `key_missing`, `token_busy`, ...).
  virtual Result<DataKey> unwrap(const KeyId& key, ByteView wrapped, ByteView aad) = 0;
  // Works like `unwrap()`, but allows for several keys with the same name, which replicas can
  // create. Not every mode detects a wrong key, so the right key is identified by whether the
  // resulting data key authenticates `payload`.
  virtual Result<DataKey> unwrap_for(const KeyId& key, ByteView wrapped, ByteView aad,
                                     const Payload& /*payload*/) {
    return unwrap(key, wrapped, aad);
  }
};

// Resident custody: a token stores RSA shares and exponentiates with them itself, so that a share
// never leaves the token after import. A resident share is named by the id of its share key, and
// `Backend::destroy_key()` destroys the two together.
class ResidentShares {
 public:
  virtual ~ResidentShares() = default;

  // Returns whether the operator wants new shares to be resident. The setting does not move
  // existing shares.
  virtual bool is_chosen() const = 0;
  // Checks `modulus_bits` against the maximum key size that the device advertises. Some devices
  // crash on a larger key, and take the node's process down with them.
  virtual Status check_size(std::size_t modulus_bits) = 0;

  struct Name {
    KeyId key;
    // A hash of the share's verification key. `key` alone is ambiguous, because two attempts at one
    // ceremony may yield different shares.
    ByteArray<16> fingerprint;
  };
  // Imports `share`, replacing any share stored under `name.key`. In a token that replicas share,
  // existing shares are left in place.
  virtual Status store(const Name& name, ByteView modulus, ByteView share) = 0;
  // Returns `base` raised to the share, modulo the RSA modulus. `base` and the result have the
  // length of the modulus.
  virtual Result<Bytes> raise(const Name& name, ByteView base) = 0;
};

class Backend : public DataKeyWrapper {
 public:
  // Creates `key` unless it already exists. A ceremony that resumes after a crash calls this a
  // second time.
  virtual Status create_key(const KeyId& key, Entropy& entropy) = 0;
  // Destroys `key` durably, and also succeeds if the key does not exist. If the token seals
  // everything under the seal key (as a TPM does), there is no separate key to destroy, and old
  // blobs remain decryptable. Some cloud HSMs can restore a destroyed key for a while; `init` warns
  // about both cases.
  virtual Status destroy_key(const KeyId& key) = 0;
  // Returns whether `key` exists. A token that seals everything under one key reports every key as
  // present.
  virtual Result<bool> has_key(const KeyId& key) = 0;

  // Declares that other processes also create and destroy keys in this backend. No lock can exclude
  // them, because a replica that was suspended resumes wherever it stopped. From now on, creating a
  // key never replaces or destroys an existing key, which may be in use. If a race leaves two keys
  // with the same name, blobs sealed under either can be opened, and `destroy_key()` destroys both.
  virtual void share_with_replicas() {}

  // Returns the id of the seal key, which is set up at `init` and protects the identity key, the
  // cosigner key and the canary (sealed_blob.h).
  virtual KeyId seal_key() const = 0;

  // Returns null unless the backend is a PKCS#11 token.
  virtual ResidentShares* resident_shares() { return nullptr; }

  virtual Health health() const = 0;
  // Returns "pkcs11" or "file (not an HSM)".
  virtual std::string description() const = 0;
  // Skips the backoff and reconnects immediately. The node calls this on SIGHUP. A rejected PIN is
  // still not retried until its source changes.
  virtual void retry_now() = 0;
};

}  // namespace quorate::custody
