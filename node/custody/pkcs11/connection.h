// The way from nothing to a logged-in token whose seal key opens the canary, and everything that is
// true only as long as that login lasts.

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

// Remembers a PIN that the token refused, so that nothing, not even a restart loop of the service,
// tries it again: real tokens lock for good after three to ten tries. What people
// are told of it is in connection.cpp, and at `init` in init.cpp.

// The marker file holds the PIN file's time and a slow hash (Argon2id) of the refused PIN.
class RefusedPin {
 public:
  explicit RefusedPin(std::optional<std::filesystem::path> marker);

  // Whether this is the refused PIN from an unchanged source.
  bool is(const Pin& pin) const;
  // Fails with `io` when it can't be written down; it is remembered in this process all the same.
  Status remember(const Pin& pin);
  void forget();

 private:
  std::optional<std::filesystem::path> marker_;
  struct Refused {
    std::int64_t changed_ns;
    std::string hash;  // crypto_pwhash_str's own form
  };
  ByteArray<32> quick_hash(const Pin& pin) const;

  std::optional<Refused> refused_;
  // The last PIN that was compared at the slow hash's price, and what came out: this is asked at
  // every attempt to connect. Under a key of this process.
  SecretBytes<32> quick_key_;
  struct Compared {
    ByteArray<32> pin;
    bool is_refused;
  };
  mutable std::optional<Compared> compared_;
};

// Wraps data keys in one session, for the canary: no retries, no threads.
class SessionWrapper final : public DataKeyWrapper {
 public:
  SessionWrapper(const Session& session, ObjectHandle key, Way way)
      : session_(session), key_(key), way_(way) {}
  WrapMode wrap_mode() const override { return mode_of(way_); }
  Result<Bytes> wrap(const KeyId& key, const DataKey& data_key, ByteView aad,
                     Entropy& entropy) override;
  Result<DataKey> unwrap(const KeyId& key, ByteView wrapped, ByteView aad) override;

 private:
  const Session& session_;
  ObjectHandle key_;
  Way way_;
};

class Connection {
 public:
  Connection(const Config& config, std::shared_ptr<Module> module, void* functions);

  // Restarts the module, with all calls out, and links to the token. By one thread at a time.
  Health connect();

  // Whether the token is still there, and what it says of its PIN: without an operation in it.
  Health look() const;

  // A session that is logged in. Links first where the module was restarted for another token.
  Answer<Session> open_session(const Module::Use& use);

  // From memory, or found in the token and checked.
  Answer<ObjectHandle> handle(const Session& session, const KeyId& key);
  void remember_handle(const KeyId& key, ObjectHandle handle);
  void forget_handles();

  // Backend::share_with_replicas().
  void share() { is_shared_ = true; }
  bool is_shared() const { return is_shared_; }
  // Whether several keys of this name are no fault. Replicas never make a seal key.
  bool may_have_namesakes(const KeyId& key) const;

  // Whether the token is well: finds the seal key anew and opens the canary with it.
  Answer<Done> check_canary(const Session& session) const;

  const Config& config() const { return config_; }
  const Sealing& sealing() const { return *sealing_; }
  KeyId seal_key() const { return {KeyKind::seal, sealing_->seal_key}; }
  Module& module() { return *module_; }
  // Gives up the anchor session, and with it the login. Before the end.
  void disconnect();

 private:
  Health link(const Module::Use& use);
  std::optional<Health> log_in(const Session& session, PinState pin_state);
  Health refused(const Pin& pin, const Problem& problem);
  void drop_anchor(const Module::Use& use);
  void log(const std::string& message) const;

  const Config config_;
  const std::shared_ptr<const Sealing> sealing_;  // for the sessions, too
  const std::shared_ptr<Module> module_;
  void* const functions_;
  std::atomic<bool> is_shared_ = false;

  std::mutex link_mutex_;  // held while linking; what follows belongs to it
  std::uint64_t generation_ = 0;
  std::optional<SlotId> slot_;
  // Opened first and never used: when the last session closes, the token logs everybody out.
  std::optional<Session> anchor_;
  RefusedPin refused_pin_;
  State refused_state_ = State::pin_refused;

  std::mutex handles_mutex_;
  std::map<KeyId, ObjectHandle> handles_;
};

}  // namespace quorate::custody::pkcs11
