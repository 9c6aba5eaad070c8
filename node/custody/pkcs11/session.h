// One PKCS#11 session, used by one thread at a time: two threads in one session crash some tokens.
// Every method is one or a few C_ calls; after any trouble the session is to be thrown away, since
// some tokens leave it stuck in the middle of an operation.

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
using ObjectHandle = unsigned long;  // CK_OBJECT_HANDLE, good in all sessions of a login

enum class PinState : unsigned char { good, count_low, final_try, locked };

struct Slot {
  SlotId id;
  PinState pin;
};

// The slot of the token with this label and serial. Fails with token_absent, or token_wrong when
// the label is there under another serial.
Result<Slot> find_token(void* functions, const TokenUri& token);

// Whether the token is a key ring of Google Cloud KMS.
bool is_of_google(void* functions, SlotId slot);

// What an operator does about a token that nobody has given a user PIN.
std::string no_user_pin(const TokenUri& token);
inline constexpr const char* pin_is_locked =
    "the token has locked its PIN: unlock it with the security officer's PIN";

class Session {
 public:
  // Read-write: some tokens refuse others. All its keys are used as `sealing` says.
  static Answer<Session> open(void* functions, SlotId slot, std::uint64_t generation,
                              std::shared_ptr<const Sealing> sealing);
  Session(Session&& other) noexcept;
  Session& operator=(Session&& other) noexcept;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  // Closes it. Only while its generation lasts: its number may be another session's in the next.
  ~Session();

  std::uint64_t generation() const { return generation_; }
  WrapMode wrap_mode() const { return mode_of(sealing_->way); }
  // Forgets the session without closing it: its generation is over.
  void abandon() { open_ = false; }

  // Another one, in the same login.
  Answer<Session> open_another() const { return open(functions_, slot_, generation_, sealing_); }

  Answer<bool> is_logged_in() const;
  // Being logged in already is success.
  Answer<Done> log_in(ByteView pin) const;

  // The keys with this label and id; more than one is trouble for the caller. Of a pair the private
  // half counts.
  Answer<std::vector<ObjectHandle>> find_all(const KeyId& requested) const;
  // Exactly one, with the attributes we demand as far as the token tells them: sensitive from
  // birth, never extractable, made here.
  Answer<ObjectHandle> find_one(const KeyId& requested) const;
  // All that have those attributes. A key that another process is still making may lack them.
  Answer<std::vector<ObjectHandle>> find_usable(const KeyId& key) const;

  struct Generated {
    ObjectHandle handle;
    std::string refused_attributes;  // those that the token did not take, of the ones it may refuse
  };
  // An AES key, or for rsa_oaep a pair. Checked like find_one; a key that fails is destroyed again.
  Answer<Generated> generate(const KeyId& key) const;
  Answer<Done> destroy(ObjectHandle key) const;

  // For Sealing::mac_key: a new one, encrypted to the seal key.
  Answer<Bytes> draw_mac_key(ObjectHandle seal_key, Entropy& entropy) const;

  // The data key is wrapped in one call; `iv` has iv_size() bytes.
  Answer<Bytes> wrap(ObjectHandle key, ByteView iv, const DataKey& data_key, ByteView aad) const;
  Answer<DataKey> unwrap(ObjectHandle key, ByteView wrapped, ByteView aad) const;

  // A resident RSA share is a Diffie-Hellman private key whose "prime" is the modulus. As an RSA key it
  // would give wrong numbers: tokens blind, which needs the public exponent that fits.
  // `fingerprint` tells several of one key apart. Empty: any is found, and a new one gets none.
  Answer<std::vector<ObjectHandle>> find_resident(const KeyId& key, ByteView fingerprint) const;
  Answer<Done> create_resident(const KeyId& key, ByteView fingerprint, ByteView modulus,
                               ByteView share) const;
  // 0 without Diffie-Hellman.
  Answer<std::size_t> largest_resident_bits() const;
  // As long as `base`.
  Answer<Bytes> raise(ObjectHandle share, ByteView base) const;

 private:
  Session(void* functions, SlotId slot, unsigned long handle, std::uint64_t generation,
          std::shared_ptr<const Sealing> sealing)
      : functions_(functions),
        slot_(slot),
        handle_(handle),
        generation_(generation),
        sealing_(std::move(sealing)) {}

  // keys.cpp
  KeyId meant_by(const KeyId& key) const;
  bool is_existing(const KeyId& key) const;
  Answer<Done> check_attributes(ObjectHandle key) const;
  Answer<std::vector<ObjectHandle>> public_halves_of(ObjectHandle key) const;
  Answer<RsaPublicKey> public_key_of(ObjectHandle key) const;

  // key_wrapping.cpp
  Answer<Bytes> encrypt(ObjectHandle key, ByteView iv, const DataKey& data_key, ByteView aad) const;
  Answer<DataKey> decrypt(ObjectHandle key, ByteView iv, ByteView ciphertext, ByteView aad) const;
  Answer<DataKey> decrypt_oaep(ObjectHandle key, ByteView ciphertext) const;
  Answer<const DataKey*> mac_key() const;

  void* functions_;
  SlotId slot_;
  unsigned long handle_;  // CK_SESSION_HANDLE
  std::uint64_t generation_;
  std::shared_ptr<const Sealing> sealing_;
  mutable std::unique_ptr<const DataKey> mac_key_;  // opened when first needed
  bool open_ = true;
};

std::size_t iv_size(Way way);  // of the IV that the caller draws
// Whether wrap() makes something of this size.
bool is_wrapped_size(Way way, std::size_t size);
unsigned long mechanism_of(Way way);  // CK_MECHANISM_TYPE

}  // namespace quorate::custody::pkcs11
