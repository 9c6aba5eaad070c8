#include "node/custody/pkcs11/backend.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "node/custody/guarded.h"
#include "node/custody/pkcs11/engine.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/custody/sealed_blob.h"

namespace quorate::custody::pkcs11 {
namespace {

// The timeout for generating an RSA key pair. Smart cards and TPMs can take long to find primes.
constexpr std::chrono::milliseconds pair_timeout{60'000};

// Adapts a function that returns a `T` to the `Job` interface.
template <typename T>
class JobFor final : public Job {
 public:
  using Step = std::function<Answer<T>(Session&)>;
  JobFor(Step step, Code declined, std::chrono::milliseconds timeout)
      : step_(std::move(step)), declined_(declined), timeout_(timeout) {}

  std::optional<Problem> attempt(Session& session) override {
    Answer<T> answer = step_(session);
    if (!answer) return std::move(answer).error();
    result_ = *std::move(answer);
    return std::nullopt;
  }
  Code declined() const override { return declined_; }
  std::chrono::milliseconds timeout() const override { return timeout_; }
  T take() { return *std::move(result_); }

 private:
  Step step_;
  Code declined_;
  std::chrono::milliseconds timeout_;
  std::optional<T> result_;
};

// Unwraps a data key when several token keys may have the same name. It owns copies of its inputs,
// because a job may outlive its caller.
struct Unwrapping {
  KeyId key;
  Bytes wrapped;
  Bytes aad;
  Bytes payload;
  Bytes payload_aad;

  // Tries each key until one yields a data key that authenticates the payload, and caches that
  // key's handle. If none does, returns the result from the first key.
  Answer<DataKey> in(Connection& connection, Session& session) const {
    QUORATE_TRY(const ObjectHandle first, connection.handle(session, key));
    Answer<DataKey> first_result = session.unwrap(first, wrapped, aad);
    if (fits(first_result)) return first_result;
    renew(session);
    const Answer<std::vector<ObjectHandle>> all = session.find_usable(key);
    if (!all) return first_result;
    for (const ObjectHandle other : *all) {
      if (other == first) continue;
      Answer<DataKey> other_result = session.unwrap(other, wrapped, aad);
      if (fits(other_result)) {
        connection.remember_handle(key, other);
        return other_result;
      }
      renew(session);
    }
    return first_result;
  }

  bool fits(const Answer<DataKey>& data_key) const {
    return data_key && is_opened_by({payload, payload_aad}, *data_key);
  }

  // Replaces the session, because a wrong key may leave it stuck in the middle of an operation.
  static void renew(Session& session) {
    if (Answer<Session> another = session.open_another()) session = *std::move(another);
  }
};

class TokenBackend final : public Backend, private ResidentShares {
 public:
  explicit TokenBackend(std::shared_ptr<Engine> engine) : engine_(std::move(engine)) {}
  TokenBackend(const TokenBackend&) = delete;
  TokenBackend& operator=(const TokenBackend&) = delete;
  ~TokenBackend() override { engine_->stop(); }

  WrapMode wrap_mode() const override { return mode_of(sealing().wrap_variant); }
  KeyId seal_key() const override { return engine_->connection().seal_key(); }
  Health health() const override { return engine_->health(); }
  std::string description() const override { return "pkcs11"; }
  ResidentShares* resident_shares() override { return this; }
  void retry_now() override { engine_->retry_now(); }
  void share_with_replicas() override { engine_->connection().share(); }

  Result<Bytes> wrap(const KeyId& key, const DataKey& data_key, ByteView aad,
                     Entropy& entropy) override {
    Bytes iv(iv_size(sealing().wrap_variant));
    entropy.fill(iv);
    // The job gets its own copy of the key, which is wiped with the job, because the caller may
    // time out before a slow token returns.
    auto secret = std::make_shared<DataKey>();
    std::copy(data_key.expose().begin(), data_key.expose().end(), secret->writable().begin());
    return run<Bytes>([this_engine = engine_.get(), key, iv = std::move(iv), secret,
                       aad = Bytes(aad.begin(), aad.end())](Session& session) -> Answer<Bytes> {
      QUORATE_TRY(const ObjectHandle handle, this_engine->connection().handle(session, key));
      return session.wrap(handle, iv, *secret, aad);
    });
  }

  Result<DataKey> unwrap(const KeyId& key, ByteView wrapped, ByteView aad) override {
    if (!is_wrapped_size(sealing().wrap_variant, wrapped.size())) {
      return fail(Code::blob_damaged,
                  "sealed data is damaged: the wrapped data key has a wrong length; never restore "
                  "a node from a backup: run `quorate root repair` for a share, or replace a node "
                  "that can't start");
    }
    return run<DataKey>(
        [this_engine = engine_.get(), key, wrapped = Bytes(wrapped.begin(), wrapped.end()),
         aad = Bytes(aad.begin(), aad.end())](Session& session) -> Answer<DataKey> {
          QUORATE_TRY(const ObjectHandle handle, this_engine->connection().handle(session, key));
          return session.unwrap(handle, wrapped, aad);
        },
        Code::blob_damaged);
  }

  Result<DataKey> unwrap_for(const KeyId& key, ByteView wrapped, ByteView aad,
                             const Payload& payload) override {
    if (!engine_->connection().may_have_namesakes(key) ||
        !is_wrapped_size(sealing().wrap_variant, wrapped.size())) {
      return unwrap(key, wrapped, aad);
    }
    const auto copy = [](ByteView bytes) { return Bytes(bytes.begin(), bytes.end()); };
    Unwrapping unwrapping{key, copy(wrapped), copy(aad), copy(payload.ciphertext),
                          copy(payload.aad)};
    return run<DataKey>(
        [this_engine = engine_.get(), unwrapping = std::move(unwrapping)](Session& session) {
          return unwrapping.in(this_engine->connection(), session);
        },
        Code::blob_damaged);
  }

  Status create_key(const KeyId& key, Entropy&) override {
    if (sealing().shares == Sealing::Shares::seal_key) return is_well();
    const bool is_pair = wrap_mode() == WrapMode::rsa_oaep;
    const auto create = [this_engine = engine_.get(), key,
                         one_at_a_time = creating_](Session& session) -> Answer<Done> {
      const std::lock_guard lock(*one_at_a_time);
      auto existing = find_surely(*this_engine, session, key);
      // Ignore incomplete keys, so that a replica that is suspended while creating a key does not
      // block the others.
      if (existing && !existing->empty() && this_engine->connection().is_shared())
        existing = session.find_usable(key);
      if (!existing) return Unexpected(existing.error());
      if (existing->empty()) QUORATE_CHECK(session.generate(key));
      return Done{};
    };
    const auto timeout = is_pair ? pair_timeout : std::chrono::milliseconds{};
    QUORATE_CHECK(run<Done>(create, Code::token_suspect, timeout));
    // The node is about to rely on this key in a ceremony, so the key must survive a power failure.
    return sync_token(engine_->connection().config().token_folder);
  }

  Status destroy_key(const KeyId& key) override {
    QUORATE_INVARIANT(key.kind != KeyKind::seal);
    // A call that missed its deadline keeps running, and might create this key after it has been
    // destroyed. Success is therefore not reported if such a call was outstanding.
    const bool was_call_late = engine_->has_late_call();
    if (key.kind == KeyKind::share) QUORATE_CHECK(destroy_resident(key));
    QUORATE_CHECK(sealing().shares == Sealing::Shares::seal_key ? is_well() : destroy_own(key));
    if (was_call_late)
      return fail(Code::token_busy, "the PKCS#11 token has not finished an earlier call");
    return Done{};
  }

  Result<bool> has_key(const KeyId& key) override {
    if (sealing().shares == Sealing::Shares::seal_key) {
      QUORATE_CHECK(is_well());
      return true;
    }
    return run<bool>([this_engine = engine_.get(), key](Session& session) -> Answer<bool> {
      QUORATE_TRY(const auto found, find_surely(*this_engine, session, key));
      return !found.empty();
    });
  }

 private:
  const Sealing& sealing() const { return engine_->connection().sealing(); }

  bool is_chosen() const override { return engine_->connection().config().keeps_rsa_shares; }

  Status check_size(std::size_t modulus_bits) override {
    QUORATE_TRY(const std::size_t max_bits,
                run<std::size_t>([](Session& session) { return session.largest_resident_bits(); }));
    if (max_bits > modulus_bits) return Done{};
    return fail(Code::key_not_allowed, "this node's token takes Diffie-Hellman keys of at most " +
                                           std::to_string(max_bits) +
                                           " bits, and a share has more than " +
                                           std::to_string(modulus_bits) +
                                           "; it needs rsa_shares = \"sealed\" in node.toml");
  }

  Status store(const Name& name, ByteView modulus, ByteView share) override {
    // As in `wrap()`, the job needs its own copy of the secret.
    const auto secret = std::make_shared<GuardedMemory>(share.size());
    std::ranges::copy(share, secret->writable().begin());
    const Status stored = run<Done>([name, modulus = Bytes(modulus.begin(), modulus.end()), secret,
                                     is_shared = engine_->connection().is_shared(),
                                     one_at_a_time = creating_](Session& session) -> Answer<Done> {
      const std::lock_guard lock(*one_at_a_time);
      if (!is_shared) {
        QUORATE_CHECK(remove_resident(session, name.key));
        return session.create_resident(name.key, {}, modulus, secret->expose());
      }
      QUORATE_TRY(const auto existing, session.find_resident(name.key, name.fingerprint));
      if (!existing.empty()) return Done{};
      return session.create_resident(name.key, name.fingerprint, modulus, secret->expose());
    });
    if (!stored)
      return fail(
          stored.error().code,
          "the token did not take the RSA share (" + stored.error().message +
              "); without Diffie-Hellman keys it needs rsa_shares = \"sealed\" in node.toml");
    return sync_token(engine_->connection().config().token_folder);
  }

  Result<Bytes> raise(const Name& name, ByteView base) override {
    return run<Bytes>(
        [name, base = Bytes(base.begin(), base.end()),
         is_shared = engine_->connection().is_shared()](Session& session) -> Answer<Bytes> {
          std::vector<ObjectHandle> found;
          if (is_shared) {
            QUORATE_TRY(found, session.find_resident(name.key, name.fingerprint));
          }
          // A share that was stored before the node had replicas has no fingerprint.
          if (found.empty()) {
            QUORATE_TRY(found, session.find_resident(name.key, {}));
          }
          if (found.empty())
            return problem(Remedy::missing, "the token has lost this root's RSA share");
          return session.raise(found.front(), base);
        });
  }

  // Destroys the resident shares under `key` and verifies that they are gone. Returns whether there
  // were any.
  static Answer<bool> remove_resident(Session& session, const KeyId& key) {
    QUORATE_TRY(const auto found, session.find_resident(key, {}));
    for (const ObjectHandle handle : found) QUORATE_CHECK(session.destroy(handle));
    QUORATE_TRY(const auto remaining, session.find_resident(key, {}));
    if (!remaining.empty())
      return problem(Remedy::report, "a destroyed RSA share is still in the token");
    return !found.empty();
  }

  // Destroys the token keys named `key` and verifies that they are gone.
  Status destroy_own(const KeyId& key) {
    const auto destroy = [this_engine = engine_.get(), key](Session& session) -> Answer<Done> {
      QUORATE_TRY(const auto found, find_surely(*this_engine, session, key));
      for (const ObjectHandle handle : found) QUORATE_CHECK(session.destroy(handle));
      this_engine->connection().forget_handles();
      QUORATE_TRY(const auto remaining, session.find_all(key));
      if (!remaining.empty())
        return problem(Remedy::report, "a destroyed key is still in the token");
      return Done{};
    };
    QUORATE_CHECK(run<Done>(destroy));
    // The caller will not repeat a successful destruction, so a power failure must not undo it.
    return sync_token(engine_->connection().config().token_folder);
  }

  // Destroys any resident share under `key`. This ignores `is_chosen()`, because the setting may
  // have been different when the share was dealt.
  Status destroy_resident(const KeyId& key) {
    const auto remove = [this_engine = engine_.get(), key](Session& session) -> Answer<bool> {
      QUORATE_TRY(const bool is_removed, remove_resident(session, key));
      if (!is_removed) QUORATE_CHECK(check_presence(*this_engine, session));
      return is_removed;
    };
    QUORATE_TRY(const bool was_there, run<bool>(remove));
    return was_there ? sync_token(engine_->connection().config().token_folder) : Done{};
  }

  // Fails unless the token is ready. This replaces creating, finding and destroying keys when
  // everything is sealed under the seal key, whose presence was checked on connecting.
  Status is_well() {
    const Health current = health();
    if (current.state != State::ready) return fail(code_of(current.state), current.advice);
    return Done{};
  }

  // Confirms an empty search result by opening the canary. A search also finds nothing when the
  // token is unavailable, for example if SoftHSM's folder is missing or the process is out of file
  // descriptors. Without this check, a key could be reported as destroyed while it still exists.
  static Answer<Done> check_presence(Engine& engine, Session& session) {
    const auto canary_check = engine.connection().check_canary(session);
    if (!canary_check) return problem(Remedy::suspect, canary_check.error().text);
    return Done{};
  }

  static Answer<std::vector<ObjectHandle>> find_surely(Engine& engine, Session& session,
                                                       const KeyId& key) {
    auto found = session.find_all(key);
    if (found && found->empty()) QUORATE_CHECK(check_presence(engine, session));
    return found;
  }

  // Runs `step` on a worker and returns its result. `step` may capture a raw pointer to the engine,
  // because the worker thread keeps the engine alive.
  template <typename T>
  Result<T> run(typename JobFor<T>::Step step, Code declined = Code::token_suspect,
                std::chrono::milliseconds timeout = {}) {
    const auto job = std::make_shared<JobFor<T>>(std::move(step), declined, timeout);
    QUORATE_CHECK(engine_->run(job));
    return job->take();
  }

  std::shared_ptr<Engine> engine_;
  std::shared_ptr<std::mutex> creating_ = std::make_shared<std::mutex>();
};

}  // namespace

Result<std::unique_ptr<Backend>> open(const Config& config) {
  if (config.sessions == 0 || config.sessions > 64) {
    return fail(Code::configuration,
                "the number of PKCS#11 sessions must be 1 to 64; this is a bug, please report it");
  }
  QUORATE_TRY(std::shared_ptr<Module> module, Module::load(config.token.module_path));
  void* functions = config.shim ? config.shim(module->functions()) : module->functions();
  const auto engine = std::make_shared<Engine>(config, std::move(module), functions);
  engine->start();
  return std::make_unique<TokenBackend>(engine);
}

}  // namespace quorate::custody::pkcs11
