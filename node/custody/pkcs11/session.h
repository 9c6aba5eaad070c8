// `Session` wraps a PKCS#11 session in the operations that custody needs. Each method makes one or
// a few blocking `C_` calls.
//
// Only one thread may use a session at a time, because concurrent use crashes some tokens. Discard
// a session after any error, because some tokens leave it stuck in the middle of an operation.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "node/custody/backend.h"
#include "node/custody/pkcs11/config.h"
#include "node/custody/pkcs11/fault.h"
#include "node/custody/pkcs11/key_wrapping.h"

namespace quorate::custody::pkcs11 {

using SlotId = unsigned long;        // CK_SLOT_ID
using ObjectHandle = unsigned long;  // CK_OBJECT_HANDLE, valid in all sessions of one login

enum class PinState : unsigned char { good, count_low, final_try, locked };

struct Slot {
  SlotId id;
  PinState pin;
};

// Finds the slot whose token has the given label and serial. Fails with `token_wrong` if the label
// exists only with a different serial, and otherwise with `token_absent`.
Result<Slot> find_token(void* functions, const TokenUri& token);

// Returns whether the token is a Google Cloud KMS key ring.
bool is_of_google(void* functions, SlotId slot);

// Returns instructions for the operator of a token whose user PIN has not been set.
std::string no_user_pin(const TokenUri& token);
inline constexpr const char* pin_is_locked =
    "the token has locked its PIN: unlock it with the security officer's PIN";

class Session {
 public:
  // Opens a read-write session, since some tokens refuse read-only ones. `sealing` determines how
  // the session finds and uses keys.
  static Answer<Session> open(void* functions, SlotId slot, std::uint64_t generation,
                              std::shared_ptr<const Sealing> sealing);
  Session(Session&& other) noexcept;
  Session& operator=(Session&& other) noexcept;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  // Closes the session. If the module has been restarted, call `abandon()` first, because the
  // handle may now refer to a different session.
  ~Session();

  std::uint64_t generation() const { return generation_; }
  WrapMode wrap_mode() const { return mode_of(sealing_->wrap_variant); }
  // Prevents the destructor from closing a session whose module generation has ended.
  void abandon() { open_ = false; }

  // Opens another session under the same login.
  Answer<Session> open_another() const { return open(functions_, slot_, generation_, sealing_); }

  Answer<bool> is_logged_in() const;
  // Logs in as the user. Also succeeds if the user is already logged in.
  Answer<Done> log_in(ByteView pin) const;

  // Returns up to eight keys with the requested label and id, without checking their attributes.
  // The caller must handle duplicates. For a key pair, the private key is returned.
  Answer<std::vector<ObjectHandle>> find_all(const KeyId& requested) const;
  // Returns the requested key, and fails unless exactly one exists. The key must have been
  // generated in the token, and must always have been sensitive and non-extractable. An attribute
  // that the token does not report is not enforced.
  Answer<ObjectHandle> find_one(const KeyId& requested) const;
  // Returns the matching keys that pass the attribute check of `find_one()`. A key that another
  // process is still creating may not pass yet.
  Answer<std::vector<ObjectHandle>> find_usable(const KeyId& key) const;

  struct Generated {
    ObjectHandle handle;
    std::string refused_attributes;  // the optional attributes that were left out of the template
  };
  // Generates an AES-256 key, or an RSA key pair in `rsa_oaep` mode. The new key's attributes are
  // checked as in `find_one()`, and a key that fails the check is destroyed.
  Answer<Generated> generate(const KeyId& key) const;
  // Destroys `key`. In `rsa_oaep` mode, also destroys the public keys that have the same `CKA_ID`.
  Answer<Done> destroy(ObjectHandle key) const;

  // Generates a random MAC key and returns it encrypted to the seal key, for `Sealing::mac_key`.
  Answer<Bytes> draw_mac_key(ObjectHandle seal_key, Entropy& entropy) const;

  // Wraps `data_key` in a single-part operation. `iv` must have `iv_size()` bytes.
  Answer<Bytes> wrap(ObjectHandle key, ByteView iv, const DataKey& data_key, ByteView aad) const;
  // Reverses `wrap()`. The caller must first check the length with `is_wrapped_size()`.
  Answer<DataKey> unwrap(ObjectHandle key, ByteView wrapped, ByteView aad) const;

  // A resident RSA share is stored as a Diffie-Hellman private key whose "prime" is the RSA
  // modulus, so that key derivation computes base^share mod N. An RSA key object would give wrong
  // results, because tokens apply blinding, which requires a matching public exponent.
  //
  // `fingerprint` distinguishes several shares under one `key`. If it is empty, a search matches
  // all of them, and a new share is stored without a fingerprint.
  Answer<std::vector<ObjectHandle>> find_resident(const KeyId& key, ByteView fingerprint) const;
  Answer<Done> create_resident(const KeyId& key, ByteView fingerprint, ByteView modulus,
                               ByteView share) const;
  // Returns the token's maximum Diffie-Hellman key size, or 0 if it lacks that mechanism.
  Answer<std::size_t> largest_resident_bits() const;
  // Raises `base` to the resident share. The result is left-padded with zeros to the length of
  // `base`.
  Answer<Bytes> raise(ObjectHandle share, ByteView base) const;

 private:
  Session(void* functions, SlotId slot, unsigned long handle, std::uint64_t generation,
          std::shared_ptr<const Sealing> sealing)
      : functions_(functions),
        slot_(slot),
        handle_(handle),
        generation_(generation),
        sealing_(std::move(sealing)) {}

  // These methods are defined in keys.cpp.
  KeyId meant_by(const KeyId& key) const;
  bool is_existing(const KeyId& key) const;
  Answer<Done> check_attributes(ObjectHandle key) const;
  Answer<std::vector<ObjectHandle>> public_halves_of(ObjectHandle key) const;
  Answer<RsaPublicKey> public_key_of(ObjectHandle key) const;

  // These methods are defined in key_wrapping.cpp.
  Answer<Bytes> encrypt(ObjectHandle key, ByteView iv, const DataKey& data_key, ByteView aad) const;
  Answer<DataKey> decrypt(ObjectHandle key, ByteView iv, ByteView ciphertext, ByteView aad) const;
  Answer<DataKey> decrypt_oaep(ObjectHandle key, ByteView ciphertext) const;
  Answer<const DataKey*> mac_key() const;

  void* functions_;
  SlotId slot_;
  unsigned long handle_;  // CK_SESSION_HANDLE
  std::uint64_t generation_;
  std::shared_ptr<const Sealing> sealing_;
  mutable std::unique_ptr<const DataKey> mac_key_;  // decrypted on first use
  bool open_ = true;
};

// Returns the size of the random IV that the caller of `wrap()` must supply, which may be 0.
std::size_t iv_size(WrapVariant variant);
// Returns whether `size` is an acceptable length for a wrapped data key.
bool is_wrapped_size(WrapVariant variant, std::size_t size);
unsigned long mechanism_of(WrapVariant variant);  // CK_MECHANISM_TYPE

}  // namespace quorate::custody::pkcs11
