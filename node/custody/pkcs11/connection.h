// Before a token can be used, the node must find it, log in without risking a PIN lockout, and
// confirm that its seal key opens the canary. `Connection` performs these steps, and owns the state
// that is valid only while the login lasts: the slot, an anchor session and the cached key handles.

#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"
#include "node/custody/backend.h"
#include "node/custody/pin.h"
#include "node/custody/pkcs11/backend.h"
#include "node/custody/pkcs11/module.h"
#include "node/custody/pkcs11/session.h"

namespace quorate::custody::pkcs11 {

// Remembers a PIN that the token rejected, so that not even a service in a restart loop tries it
// again. Real tokens lock permanently after three to ten wrong attempts. The marker file stores the
// PIN file's modification time and a slow hash (Argon2id) of the rejected PIN.
//
// The related messages for operators are in connection.cpp and, for `init`, in init.cpp.
class RefusedPin {
 public:
  explicit RefusedPin(std::optional<std::filesystem::path> marker);

  // Returns whether `pin` has both the value and the modification time of the rejected PIN.
  // Rewriting the PIN file therefore permits another attempt.
  bool is(const Pin& pin) const;
  // Records `pin` as rejected. Fails with `io` if the marker cannot be written, in which case the
  // PIN is still remembered until the process exits.
  Status remember(const Pin& pin);
  void forget();

 private:
  std::optional<std::filesystem::path> marker_;
  struct Refused {
    std::int64_t changed_ns;
    std::string hash;  // in the format of `crypto_pwhash_str()`
  };
  ByteArray<32> quick_hash(const Pin& pin) const;

  std::optional<Refused> refused_;
  // Every connection attempt calls `is()`, so `compared_` caches the result of the latest Argon2id
  // comparison. It identifies the PIN by a fast hash under `quick_key_`, a random key that never
  // leaves the process.
  SecretBytes<32> quick_key_;
  struct Compared {
    ByteArray<32> pin;
    bool is_refused;
  };
  mutable std::optional<Compared> compared_;
};

// Wraps data keys directly in one session, without the engine's retries and threads. It is used to
// seal and open the canary.
class SessionWrapper final : public DataKeyWrapper {
 public:
  SessionWrapper(const Session& session, ObjectHandle key, WrapVariant variant)
      : session_(session), key_(key), wrap_variant_(variant) {}
  WrapMode wrap_mode() const override { return mode_of(wrap_variant_); }
  Result<Bytes> wrap(const KeyId& key, const DataKey& data_key, ByteView aad,
                     Entropy& entropy) override;
  Result<DataKey> unwrap(const KeyId& key, ByteView wrapped, ByteView aad) override;

 private:
  const Session& session_;
  ObjectHandle key_;
  WrapVariant wrap_variant_;
};

class Connection {
 public:
  Connection(const Config& config, std::shared_ptr<Module> module, void* functions);

  // Restarts the module once no call is in progress, then logs in to the token and verifies it.
  // Only one thread may call this at a time.
  Health connect();

  // Polls whether the token is present and reads its PIN flags, without a cryptographic operation.
  Health poll_health() const;

  // Opens a logged-in session. Re-establishes the login first if necessary, for example because the
  // module was restarted on behalf of another token.
  Answer<Session> open_session(const Module::Use& use);

  // Returns the cached handle of `key`, or finds the key in the token and checks its attributes.
  Answer<ObjectHandle> handle(const Session& session, const KeyId& key);
  void remember_handle(const KeyId& key, ObjectHandle handle);
  void forget_handles();

  // Implements `Backend::share_with_replicas()`.
  void share() { is_shared_ = true; }
  bool is_shared() const { return is_shared_; }
  // Returns whether several token keys may legitimately have this name, because replicas can race
  // to create it. Replicas never create a seal key.
  bool may_have_namesakes(const KeyId& key) const;

  // Tests the token by finding the seal key, bypassing the handle cache, and opening the canary.
  Answer<Done> check_canary(const Session& session) const;

  const Config& config() const { return config_; }
  const Sealing& sealing() const { return *sealing_; }
  KeyId seal_key() const { return {KeyKind::seal, sealing_->seal_key}; }
  Module& module() { return *module_; }
  // Closes the anchor session, which ends the login. Call this at shutdown.
  void disconnect();

 private:
  // Finds the token, logs in, checks the seal key and the canary, and sets the anchor session. The
  // caller must hold `link_mutex_`.
  Health link(const Module::Use& use);
  std::optional<Health> log_in(const Session& session, PinState pin_state);
  Health refused(const Pin& pin, const Problem& problem);
  void drop_anchor(const Module::Use& use);
  void log(const std::string& message) const;

  const Config config_;
  const std::shared_ptr<const Sealing> sealing_;  // shared with the sessions
  const std::shared_ptr<Module> module_;
  void* const functions_;
  std::atomic<bool> is_shared_ = false;

  std::mutex link_mutex_;  // guards the fields from here to `refused_state_`
  std::uint64_t generation_ = 0;
  std::optional<SlotId> slot_;
  // The session that logged in. It stays open and runs no jobs, because a token ends the login when
  // the last session closes.
  std::optional<Session> anchor_;
  RefusedPin refused_pin_;
  State refused_state_ = State::pin_refused;

  std::mutex handles_mutex_;
  std::map<KeyId, ObjectHandle> handles_;
};

}  // namespace quorate::custody::pkcs11
