#include "node/custody/pkcs11/connection.h"

#include <sodium.h>

#include <fstream>
#include <sstream>
#include <system_error>

#include "crypto/base/invariant.h"
#include "node/custody/pkcs11/engine.h"
#include "node/custody/sealed_blob.h"
#include "platform/os/open_file.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

constexpr std::size_t max_handles = 1024;

Health suspect(const Problem& problem) {
  return {State::suspect,
          "the token answers " + problem.text + "; the node keeps trying, check the device"};
}

// Returns the health of a logged-in token, with a warning if its PIN is locked or nearly so.
Health ready(PinState pin) {
  Health health{State::ready, "ready"};
  switch (pin) {
    case PinState::good: break;
    case PinState::count_low:
    case PinState::final_try: health.note = "it has seen wrong PINs, and few tries are left"; break;
    case PinState::locked:
      health.note =
          "it has locked its PIN: the node is logged in, and would not be after a restart";
      break;
  }
  return health;
}

Error error_of(const Problem& problem) { return {Code::token_suspect, problem.text}; }

State state_of(Code code) {
  if (code == Code::token_wrong) return State::wrong_token;
  return code == Code::token_absent ? State::absent : State::suspect;
}

const char* chars(const Pin& pin) {
  return reinterpret_cast<const char*>(pin.bytes.expose().data());
}

}  // namespace

Result<Bytes> SessionWrapper::wrap(const KeyId&, const DataKey& data_key, ByteView aad,
                                   Entropy& entropy) {
  Bytes iv(iv_size(wrap_variant_));
  entropy.fill(iv);
  Answer<Bytes> wrapped = session_.wrap(key_, iv, data_key, aad);
  if (!wrapped) return Unexpected(error_of(wrapped.error()));
  return *std::move(wrapped);
}

Result<DataKey> SessionWrapper::unwrap(const KeyId&, ByteView wrapped, ByteView aad) {
  if (!is_wrapped_size(wrap_variant_, wrapped.size()))
    return fail(
        Code::blob_damaged,
        "sealed data is damaged: the wrapped data key has a wrong length; never restore a node "
        "from a backup: run `quorate root repair` for a share, or replace a node that can't start");
  Answer<DataKey> data_key = session_.unwrap(key_, wrapped, aad);
  if (!data_key) return Unexpected(error_of(data_key.error()));
  return *std::move(data_key);
}

Connection::Connection(const Config& config, std::shared_ptr<Module> module, void* functions)
    : config_(config),
      sealing_(std::make_shared<const Sealing>(config.sealing)),
      module_(std::move(module)),
      functions_(functions),
      refused_pin_(config.refusal_marker) {}

void Connection::log(const std::string& message) const {
  if (config_.log) config_.log(message);
}

Health Connection::connect() {
  // Check the PIN first, because restarting the module is pointless without a usable one.
  const Result<Pin> pin = read_pin(config_.pin, config_.pin_text);
  if (!pin) return {State::pin_missing, pin.error().message};
  std::uint64_t seen_generation = 0;
  {
    const std::lock_guard lock(link_mutex_);
    if (refused_pin_.is(*pin)) {
      return {refused_state_, "the token refused " + pin->origin +
                                  ", and the node will not try it again: correct the PIN, or write "
                                  "it again if you fixed the token instead" +
                                  advice_on_marks(*pin, config_.pin_text)};
    }
    seen_generation = generation_;
  }
  if (const Status started = module_->restart(seen_generation, config_.deadline); !started) {
    return {state_of(started.error().code), started.error().message};
  }
  const Result<Module::Use> use = module_->use(config_.deadline);
  if (!use) return {state_of(use.error().code), use.error().message};
  const std::lock_guard lock(link_mutex_);
  return link(*use);
}

Health Connection::link(const Module::Use& use) {
  drop_anchor(use);
  forget_handles();
  generation_ = use.generation();
  const Result<Slot> slot = find_token(functions_, config_.token);
  if (!slot) return {state_of(slot.error().code), slot.error().message};
  slot_ = slot->id;

  Answer<Session> session = Session::open(functions_, slot->id, generation_, sealing_);
  if (!session) return suspect(session.error());
  if (const auto failure = log_in(*session, slot->pin)) return *failure;
  const Answer<ObjectHandle> key = session->find_one(seal_key());
  if (!key && key.error().remedy == Remedy::missing) {
    return {State::key_missing,
            "the token is present, but " + key.error().text +
                ": was the token initialised again? The node never creates a replacement"};
  }
  if (!key) return suspect(key.error());
  const auto began = std::chrono::steady_clock::now();
  if (const Answer<Done> opened = check_canary(*session); !opened) return suspect(opened.error());
  const auto elapsed = std::chrono::steady_clock::now() - began;
  if (elapsed > config_.deadline) {
    return {State::suspect, "the token takes " + format_seconds(elapsed) +
                                " for an operation, which is longer than the node waits"};
  }
  // Jobs do not run in the anchor session, so the token must grant at least one more.
  const Answer<Session> another = Session::open(functions_, slot->id, generation_, sealing_);
  if (!another) return suspect(another.error());
  anchor_ = *std::move(session);
  return ready(slot->pin);
}

Health Connection::poll_health() const {
  const Result<Module::Use> use = module_->use(config_.deadline);
  if (!use) return {state_of(use.error().code), use.error().message};
  const Result<Slot> slot = find_token(functions_, config_.token);
  if (!slot) return {state_of(slot.error().code), slot.error().message};
  return ready(slot->pin);
}

// Logs in if necessary. Returns nothing on success, and otherwise the resulting health. To avoid a
// lockout, this never submits the PIN that was last rejected, and uses the token's final attempt
// only if the operator allows it.
std::optional<Health> Connection::log_in(const Session& session, PinState pin_state) {
  const Answer<bool> logged_in = session.is_logged_in();
  if (!logged_in) return suspect(logged_in.error());
  if (*logged_in) return std::nullopt;
  if (pin_state == PinState::locked) {
    return Health{State::pin_locked, pin_is_locked};
  }
  if (pin_state == PinState::final_try && config_.last_try == LastTry::refuse) {
    return Health{State::pin_refused,
                  "the token has one try left before it locks the PIN, so it is not tried: start "
                  "with --last-try when you are sure of the PIN"};
  }
  const Result<Pin> pin = read_pin(config_.pin, config_.pin_text);
  if (!pin) return Health{State::pin_missing, pin.error().message};
  if (refused_pin_.is(*pin)) return Health{refused_state_, "the PIN was refused before"};
  const Answer<Done> login = session.log_in(pin->bytes.expose());
  if (login) {
    refused_pin_.forget();
    return std::nullopt;
  }
  if (login.error().code == CKR_USER_PIN_NOT_INITIALIZED) {
    return Health{State::pin_missing, no_user_pin(config_.token)};
  }
  if (login.error().remedy != Remedy::stop_login) return suspect(login.error());
  return refused(*pin, login.error());
}

Health Connection::refused(const Pin& pin, const Problem& problem) {
  if (const Status remembered = refused_pin_.remember(pin); !remembered) {
    log(remembered.error().message);
  }
  refused_state_ = problem.code == CKR_PIN_LOCKED ? State::pin_locked : State::pin_refused;
  return {refused_state_, refused_state_ == State::pin_locked
                              ? std::string(pin_is_locked) + ", then write " + pin.origin + " again"
                              : "the token refused " + pin.origin + " (" + problem.text +
                                    "); it is not tried again until it changes" +
                                    advice_on_marks(pin, config_.pin_text)};
}

Answer<Session> Connection::open_session(const Module::Use& use) {
  const std::lock_guard lock(link_mutex_);
  if (generation_ != use.generation() || !anchor_) {
    if (const Health health = link(use); health.state != State::ready) {
      return problem(Remedy::suspect, health.advice);
    }
  }
  Answer<Session> session = Session::open(functions_, *slot_, generation_, sealing_);
  if (!session) return session;
  // The login may have been ended by a `C_Logout` elsewhere, or by the token itself. Logging in
  // again goes through `log_in()`, so that the lockout precautions apply.
  const Answer<bool> logged_in = session->is_logged_in();
  if (!logged_in) return Unexpected(logged_in.error());
  if (!*logged_in) {
    forget_handles();  // The handles became invalid when the login ended.
    const Result<Slot> slot = find_token(functions_, config_.token);
    if (!slot) return problem(Remedy::suspect, slot.error().message);
    if (const auto failure = log_in(*session, slot->pin)) {
      return problem(Remedy::suspect, failure->advice);
    }
  }
  return session;
}

Answer<ObjectHandle> Connection::handle(const Session& session, const KeyId& key) {
  {
    const std::lock_guard lock(handles_mutex_);
    if (const auto known = handles_.find(key); known != handles_.end()) return known->second;
  }
  std::vector<ObjectHandle> usable;
  if (may_have_namesakes(key)) {
    QUORATE_TRY(usable, session.find_usable(key));
  }
  // If no key is usable, `find_one()` supplies the specific error.
  Answer<ObjectHandle> found = usable.empty() ? session.find_one(key) : usable.front();
  if (found) remember_handle(key, *found);
  return found;
}

void Connection::remember_handle(const KeyId& key, ObjectHandle handle) {
  const std::lock_guard lock(handles_mutex_);
  if (handles_.size() >= max_handles) handles_.clear();
  handles_[key] = handle;
}

bool Connection::may_have_namesakes(const KeyId& key) const {
  return is_shared_ && key.kind != KeyKind::seal && sealing_->shares == Sealing::Shares::own_keys;
}

void Connection::forget_handles() {
  const std::lock_guard lock(handles_mutex_);
  handles_.clear();
}

Answer<Done> Connection::check_canary(const Session& session) const {
  const Answer<ObjectHandle> key = session.find_one(seal_key());
  if (!key) return Unexpected(key.error());
  SessionWrapper wrapper(session, *key, sealing_->wrap_variant);
  if (const Status opened = open_canary(wrapper, seal_key(), sealing_->canary); !opened) {
    return problem(Remedy::suspect,
                   "the token can't decrypt the node's test value: " + opened.error().message);
  }
  return Done{};
}

void Connection::drop_anchor(const Module::Use& use) {
  if (anchor_ && anchor_->generation() != use.generation()) anchor_->abandon();
  anchor_.reset();
}

void Connection::disconnect() {
  const Result<Module::Use> use = module_->use(config_.deadline);
  const std::lock_guard lock(link_mutex_);
  if (use) {
    drop_anchor(*use);
  } else if (anchor_) {
    anchor_->abandon();
    anchor_.reset();
  }
}

RefusedPin::RefusedPin(std::optional<std::filesystem::path> marker) : marker_(std::move(marker)) {
  randombytes_buf(quick_key_.writable().data(), 32);
  if (!marker_) return;
  std::istringstream file(read_path(*marker_, 1024, Pipes::refused).value_or(""));
  Refused found{};
  if (file >> found.changed_ns >> found.hash) refused_ = std::move(found);
}

ByteArray<32> RefusedPin::quick_hash(const Pin& pin) const {
  ByteArray<32> hash;
  crypto_generichash(hash.data(), hash.size(), pin.bytes.expose().data(), pin.bytes.size(),
                     quick_key_.expose().data(), 32);
  return hash;
}

bool RefusedPin::is(const Pin& pin) const {
  if (!refused_ || refused_->changed_ns != pin.changed_ns) return false;
  const ByteArray<32> quick = quick_hash(pin);
  if (!compared_ || compared_->pin != quick) {
    compared_ = Compared{quick, refused_->hash.size() < crypto_pwhash_STRBYTES &&
                                    crypto_pwhash_str_verify(refused_->hash.c_str(), chars(pin),
                                                             pin.bytes.size()) == 0};
  }
  return compared_->is_refused;
}

Status RefusedPin::remember(const Pin& pin) {
  char hash[crypto_pwhash_STRBYTES];
  // Hashing fails only if 64 MiB cannot be allocated. The rejection cannot be recorded in that
  // case, and the process aborts.
  QUORATE_INVARIANT(crypto_pwhash_str(hash, chars(pin), pin.bytes.size(),
                                      crypto_pwhash_OPSLIMIT_INTERACTIVE,
                                      crypto_pwhash_MEMLIMIT_INTERACTIVE) == 0);
  refused_ = Refused{pin.changed_ns, hash};
  compared_.reset();
  if (!marker_) return Done{};
  std::ofstream file(*marker_, std::ios::trunc);
  file << refused_->changed_ns << ' ' << refused_->hash << '\n' << std::flush;
  std::error_code error;
  std::filesystem::permissions(
      *marker_, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write, error);
  if (!file || error) {
    return fail(Code::io, "can't write " + marker_->string() +
                              ": after a restart the refused PIN would be tried once more");
  }
  return Done{};
}

void RefusedPin::forget() {
  refused_.reset();
  std::error_code ignored;  // The marker usually does not exist.
  if (marker_) std::filesystem::remove(*marker_, ignored);
}

}  // namespace quorate::custody::pkcs11
