// Tokens differ in the mechanisms and key attributes that they support. `quorate-node init` uses
// these functions, once per node, to find a wrap mode that works and to create the seal key and the
// canary: a sealed test value that the node later decrypts to check that the key still works.

#pragma once

#include <optional>

#include "node/custody/pin.h"
#include "node/custody/pkcs11/backend.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::custody::pkcs11 {

// The operator's optional choices. By default, the mode is found by trial and a new seal key is
// generated.
struct Params {
  std::optional<WrapMode> mode;
  // The label of an existing AES or RSA key, created with the vendor's tool, to use as the seal
  // key.
  std::string existing_key;
};

// The result of initialization. The caller must store `sealing` and pass it to `open()` at every
// start.
struct TokenKeys {
  Sealing sealing;
  std::string passed_over;  // the modes that failed, each with its reason, or empty
  std::string note;         // a warning for the operator about these keys, or empty
};

// Logs in and tries each wrap mode in turn, by creating a seal key and then sealing and opening a
// canary. The token's list of mechanisms is used only to skip trials. Once a mode works, the
// function restarts the module and opens the canary again, to confirm that the key is persistent.
// On failure it tries to remove the keys that it created.
//
// Fails with `configuration` (the module is unusable, no mode works, or a key has weaker attributes
// than required), `token_absent`, `token_wrong`, `pin_missing`, `pin_refused`, `pin_locked` or
// `token_suspect`. A wrong PIN is submitted only once.
Result<TokenKeys> init_token_keys(const TokenUri& token, const PinSource& pin, Entropy& entropy,
                                  const Shim& shim = {}, const Params& params = {});

// Removes the seal key that `init_token_keys()` created, for use when a later step of `init` fails.
// A key that existed beforehand is left in place.
Status remove_token_keys(const TokenUri& token, const PinSource& pin, const Sealing& sealing,
                         const Shim& shim = {});

}  // namespace quorate::custody::pkcs11
