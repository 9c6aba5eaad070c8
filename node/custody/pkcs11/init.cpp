#include "node/custody/pkcs11/init.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/custody/pkcs11/connection.h"
#include "node/custody/sealed_blob.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

constexpr std::chrono::milliseconds module_timeout{5000};

// A logged-in token, with everything needed to open further sessions for trials.
struct Site {
  void* functions;
  SlotId slot;
  std::uint64_t generation;
  Session login;  // keeps the login alive
  Entropy* entropy;

  Answer<Session> session(const Sealing& sealing) const {
    return Session::open(functions, slot, generation, std::make_shared<const Sealing>(sealing));
  }
};

Unexpected<Error> refused(const Problem& problem, const TokenUri& token) {
  if (problem.code == CKR_PIN_LOCKED) return fail(Code::pin_locked, pin_is_locked);
  if (problem.code == CKR_USER_PIN_NOT_INITIALIZED) {
    return fail(Code::pin_missing, no_user_pin(token));
  }
  if (problem.remedy == Remedy::stop_login) {
    return fail(Code::pin_refused, "the token refused the PIN (" + problem.text + ")");
  }
  const Code code = problem.remedy == Remedy::report ? Code::configuration : Code::token_suspect;
  return fail(code, "the PKCS#11 token answers " + problem.text);
}

Result<Site> log_in(void* functions, const TokenUri& token, const Pin& pin, const Module::Use& use,
                    Entropy* entropy) {
  QUORATE_TRY(const Slot slot, find_token(functions, token));
  if (slot.pin == PinState::locked) return fail(Code::pin_locked, pin_is_locked);
  if (slot.pin == PinState::final_try) {
    return fail(Code::pin_refused,
                "the token has one try left before it locks the PIN, so no login was tried; reset "
                "its counter by logging in with the token's own tool and the right PIN");
  }
  Answer<Session> session =
      Session::open(functions, slot.id, use.generation(), std::make_shared<const Sealing>());
  if (!session) return refused(session.error(), token);
  if (const auto done = session->log_in(pin.bytes.expose()); !done) {
    Unexpected<Error> refusal = refused(done.error(), token);
    if (refusal.value().code == Code::pin_refused) {
      refusal.value().message += advice_on_marks(pin, PinText::plain);
    }
    return refusal;
  }
  return Site{functions, slot.id, use.generation(), *std::move(session), entropy};
}

// The result of a trial. The error is a clause for inclusion in a longer message.
template <typename T>
using Attempt = Expected<T, std::string>;

// Tests `sealing.wrap_variant` by sealing a canary under `key` and opening it again. Returns
// `sealing` completed with the canary and, for `rsa_oaep`, the MAC key.
Attempt<Sealing> try_wrap_variant(const Site& site, ObjectHandle key, Sealing sealing) {
  if (mode_of(sealing.wrap_variant) == WrapMode::rsa_oaep) {
    const Answer<Session> session = site.session(sealing);
    if (!session) return Unexpected(session.error().text);
    Answer<Bytes> mac_key = session->draw_mac_key(key, *site.entropy);
    if (!mac_key) return Unexpected(mac_key.error().text);
    sealing.mac_key = *std::move(mac_key);
  }
  const Answer<Session> session = site.session(sealing);
  if (!session) return Unexpected(session.error().text);
  SessionWrapper wrapper(*session, key, sealing.wrap_variant);
  const KeyId seal_key{KeyKind::seal, sealing.seal_key};
  Result<Bytes> canary = seal_canary(wrapper, seal_key, *site.entropy);
  if (!canary) return Unexpected(canary.error().message);
  if (const Status opened = open_canary(wrapper, seal_key, *canary); !opened) {
    return Unexpected("it can't decrypt what it encrypted: " + opened.error().message);
  }
  sealing.canary = *std::move(canary);
  return sealing;
}

// Returns the mechanisms that the token advertises, or nothing if the query fails.
std::optional<std::vector<CK_MECHANISM_TYPE>> mechanisms_of(const Site& site) {
  CK_ULONG count = 0;
  CK_FUNCTION_LIST& token = table(site.functions);
  if (token.C_GetMechanismList(site.slot, nullptr, &count) != CKR_OK) return std::nullopt;
  std::vector<CK_MECHANISM_TYPE> mechanisms(count);
  if (token.C_GetMechanismList(site.slot, mechanisms.data(), &count) != CKR_OK) return std::nullopt;
  mechanisms.resize(count);
  return mechanisms;
}

std::vector<WrapVariant> wrap_variants_of(WrapMode mode) {
  std::vector<WrapVariant> wrap_variants;
  std::copy_if(all_wrap_variants.begin(), all_wrap_variants.end(),
               std::back_inserter(wrap_variants),
               [&](WrapVariant variant) { return mode_of(variant) == mode; });
  return wrap_variants;
}

struct Chosen {
  Sealing sealing;
  std::string refused_attributes;
};

// Generates or finds a seal key, and tries each variant of one mode with it. A generated key is
// destroyed if no variant works.
Attempt<Chosen> try_mode(const Site& site, const std::vector<WrapVariant>& wrap_variants,
                         const Params& params) {
  Sealing sealing;
  sealing.wrap_variant = wrap_variants.front();
  sealing.existing_key = params.existing_key;
  site.entropy->fill(sealing.seal_key);
  const KeyId seal_key{KeyKind::seal, sealing.seal_key};
  const Answer<Session> session = site.session(sealing);
  if (!session) return Unexpected(session.error().text);
  Session::Generated key{};
  if (params.existing_key.empty()) {
    Answer<Session::Generated> generated = session->generate(seal_key);
    if (!generated) return Unexpected(generated.error().text);
    key = *std::move(generated);
  } else {
    const Answer<ObjectHandle> found = session->find_one(seal_key);
    if (!found) return Unexpected(found.error().text);
    key.handle = *found;
  }
  std::string reason;
  for (const WrapVariant variant : wrap_variants) {
    sealing.wrap_variant = variant;
    Attempt<Sealing> trial = try_wrap_variant(site, key.handle, sealing);
    if (trial) return Chosen{*std::move(trial), key.refused_attributes};
    reason = trial.error();
  }
  if (params.existing_key.empty()) {
    if (const auto destroyed = session->destroy(key.handle); !destroyed) {
      reason += ", and the test key stays in the token (" + destroyed.error().text + ")";
    }
  }
  return Unexpected(reason);
}

// Detects the tpm2-pkcs11 module, which is unsuitable for per-share keys. It stores keys in files
// sealed by the TPM, so an old copy of a file restores a destroyed key. The kernel also lets a
// process have only three keys loaded at a time.
bool is_tpm(const Site& site) {
  CK_INFO info{};
  constexpr std::string_view maker = "tpm2-software";
  return table(site.functions).C_GetInfo(&info) == CKR_OK &&
         std::string_view(reinterpret_cast<const char*>(info.manufacturerID), maker.size()) ==
             maker;
}

// Returns the reason why shares cannot have their own keys, or nothing if they can. If the operator
// supplied the seal key, this finds out by creating and destroying a trial key.
std::optional<std::string> no_share_keys_reason(const Site& site, const Sealing& sealing) {
  if (is_tpm(site)) return "a TPM's keys are files, so none would be destroyed for good";
  // If the token generated the seal key, it has already shown that it can create keys.
  if (sealing.existing_key.empty()) return std::nullopt;
  KeyId key{KeyKind::share, {}};
  site.entropy->fill(key.id);
  const Answer<Session> session = site.session(sealing);
  if (!session) return session.error().text;
  const Answer<Session::Generated> generated = session->generate(key);
  if (!generated) return generated.error().text;
  if (const auto destroyed = session->destroy(generated->handle); !destroyed)
    return destroyed.error().text;
  return std::nullopt;
}

// Returns a warning if the service is known to be able to restore a key after `C_DestroyObject`.
std::optional<std::string> how_keys_come_back(const Site& site, const TokenUri& token,
                                              WrapVariant variant) {
  if (is_of_google(site.functions, site.slot)) {
    return "Google Cloud KMS can restore a destroyed key, by default for 30 days";
  }
  // AWS CloudHSM is recognised by its handling of IVs or by the module's path.
  if (variant == WrapVariant::gcm_iv_in_buffer ||
      token.module_path.string().find("libcloudhsm") != std::string::npos) {
    return "AWS CloudHSM keeps a destroyed key in the cluster's backups, for 7 to 379 days";
  }
  return std::nullopt;
}

// Selects the first wrap mode that works. If the operator named a mode, only that mode is tried.
Result<TokenKeys> choose(const Site& site, const Params& params) {
  constexpr WrapMode modes[] = {WrapMode::gcm, WrapMode::gcm_device_iv, WrapMode::cbc,
                                WrapMode::rsa_oaep};
  const auto mechanisms = mechanisms_of(site);
  const auto is_advertised = [&](WrapVariant variant) {
    return !mechanisms ||
           std::count(mechanisms->begin(), mechanisms->end(), mechanism_of(variant)) > 0;
  };
  TokenKeys keys;
  for (const WrapMode mode : modes) {
    if (params.mode && mode != *params.mode) continue;
    const std::vector<WrapVariant> wrap_variants = wrap_variants_of(mode);
    Attempt<Chosen> trial = Unexpected<std::string>("the token does not offer it");
    if (params.mode || std::any_of(wrap_variants.begin(), wrap_variants.end(), is_advertised)) {
      trial = try_mode(site, wrap_variants, params);
    }
    if (trial) {
      keys.sealing = std::move(trial->sealing);
      if (!trial->refused_attributes.empty()) {
        keys.note = "the token did not take " + trial->refused_attributes + " for the seal key";
      }
      return keys;
    }
    keys.passed_over += keys.passed_over.empty() ? "" : "; ";
    keys.passed_over += std::string(name(mode)) + ": " + trial.error();
  }
  return fail(Code::configuration,
              (params.existing_key.empty()
                   ? "this token can't seal the node's secrets ("
                   : "the key \"" + params.existing_key + "\" can't be the node's seal key (") +
                  keys.passed_over + ")");
}

// Checks, after a restart of the module, that the seal key still exists and opens the canary.
Status recheck_sealing(const Site& site, const Sealing& sealing) {
  const KeyId seal_key{KeyKind::seal, sealing.seal_key};
  const auto unusable = [](const std::string& reason) {
    return fail(Code::configuration,
                "the token's new key is unusable when it is read back: " + reason);
  };
  const Answer<Session> session = site.session(sealing);
  if (!session) return unusable(session.error().text);
  const Answer<ObjectHandle> found = session->find_one(seal_key);
  if (!found) return unusable(found.error().text);
  SessionWrapper wrapper(*session, *found, sealing.wrap_variant);
  if (const Status opened = open_canary(wrapper, seal_key, sealing.canary); !opened) {
    return unusable(opened.error().message);
  }
  return Done{};
}

Status remove_key(const Site& site, const Sealing& sealing) {
  const auto failed = [](const Problem& problem) {
    return fail(Code::token_suspect, problem.text);
  };
  const Answer<Session> session = site.session(sealing);
  if (!session) return failed(session.error());
  const auto keys = session->find_all({KeyKind::seal, sealing.seal_key});
  if (!keys) return failed(keys.error());
  for (const ObjectHandle key : *keys) {
    if (const auto destroyed = session->destroy(key); !destroyed) return failed(destroyed.error());
  }
  return Done{};
}

}  // namespace

Result<TokenKeys> init_token_keys(const TokenUri& token, const PinSource& pin_source,
                                  Entropy& entropy, const Shim& shim, const Params& params) {
  QUORATE_TRY(const Pin pin, read_pin(pin_source));
  QUORATE_TRY(const std::shared_ptr<Module> module, Module::load(token.module_path));
  void* functions = shim ? shim(module->functions()) : module->functions();

  // Restart the module even if it is running, because it does not see tokens that were created
  // after its initialization.
  QUORATE_CHECK(module->restart(module->generation(), module_timeout));
  TokenKeys keys;
  std::uint64_t generation = 0;
  {
    QUORATE_TRY(const Module::Use use, module->use(module_timeout));
    generation = use.generation();
    QUORATE_TRY(const Site site, log_in(functions, token, pin, use, &entropy));
    QUORATE_TRY(keys, choose(site, params));
    if (const auto reason = no_share_keys_reason(site, keys.sealing)) {
      keys.sealing.shares = Sealing::Shares::seal_key;
      keys.note = "all shares are sealed under one key (" + *reason +
                  "): an old copy of node.db stays readable with this token";
    } else if (const auto warning = how_keys_come_back(site, token, keys.sealing.wrap_variant)) {
      keys.note += (keys.note.empty() ? "" : "; ") + *warning +
                   ": until then the account's owner can open old shares in a copy of node.db";
    }
  }
  // Check the token as the node will find it at its next start. A key that existed only in the
  // module's memory would be lost when this process exits.
  const auto verify_after_restart = [&]() -> Status {
    QUORATE_CHECK(module->restart(generation, module_timeout));
    QUORATE_TRY(const Module::Use use, module->use(module_timeout));
    QUORATE_TRY(const Site site, log_in(functions, token, pin, use, &entropy));
    return recheck_sealing(site, keys.sealing);
  };
  if (const Status verified = verify_after_restart(); !verified) {
    const Status removed = remove_token_keys(token, pin_source, keys.sealing, shim);
    return fail(verified.error().code,
                verified.error().message + (removed ? "" : "; " + removed.error().message));
  }
  return keys;
}

Status remove_token_keys(const TokenUri& token, const PinSource& pin_source, const Sealing& sealing,
                         const Shim& shim) {
  if (!sealing.existing_key.empty()) return Done{};
  const auto remove = [&]() -> Status {
    QUORATE_TRY(const Pin pin, read_pin(pin_source));
    QUORATE_TRY(const std::shared_ptr<Module> module, Module::load(token.module_path));
    void* functions = shim ? shim(module->functions()) : module->functions();
    QUORATE_TRY(const Module::Use use, module->use(module_timeout));
    QUORATE_TRY(const Site site, log_in(functions, token, pin, use, nullptr));
    return remove_key(site, sealing);
  };
  const Status removed = remove();
  if (removed) return Done{};
  return fail(removed.error().code, "the seal key with the id " + to_hex(sealing.seal_key) +
                                        " stays in the token, unused (" + removed.error().message +
                                        ")");
}

}  // namespace quorate::custody::pkcs11
