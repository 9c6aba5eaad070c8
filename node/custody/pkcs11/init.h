// What `quorate-node init` does to a token, once: the seal key and the canary.

#pragma once

#include <optional>

#include "node/custody/pin.h"
#include "node/custody/pkcs11/backend.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::custody::pkcs11 {

// What an operator may settle; else it is found out.
struct Params {
  std::optional<WrapMode> mode;
  // The label of an AES or RSA key that the maker's tool made, to be the seal key.
  std::string existing_key;
};

// The sealing is to be stored, and given to open() at every start.
struct TokenKeys {
  Sealing sealing;
  std::string passed_over;  // the modes tried before it, each with the reason; or empty
  std::string note;         // what an operator should know of these keys, or empty
};

// Logs in and tries one wrap mode after the other: makes a seal key, seals and opens a canary. With
// the first that works it ends and starts the module again, finds the key, and opens the canary
// once more. A token's own list of mechanisms only saves trials. When it fails, what it made is
// removed again.
//
// Fails with `configuration` (module; no mode works; a key weaker than asked for), token_absent,
// token_wrong, pin_missing, pin_refused, pin_locked, token_suspect. A wrong PIN is tried once.
Result<TokenKeys> init_token_keys(const TokenUri& token, const PinSource& pin, Entropy& entropy,
                                  const Shim& shim = {}, const Params& params = {});

// Takes it back, for an `init` that fails later. A key that was there before stays.
Status remove_token_keys(const TokenUri& token, const PinSource& pin, const Sealing& sealing,
                         const Shim& shim = {});

}  // namespace quorate::custody::pkcs11
