// Which token a node uses, how to log in, and how long its calls may take.

#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "node/custody/pin.h"
#include "node/custody/pkcs11/sealing.h"
#include "node/custody/pkcs11/uri.h"

namespace quorate::custody::pkcs11 {

// Is given the module's CK_FUNCTION_LIST* and returns the one to call: for tests and simulators,
// which replace entries to see what no software token shows.
using Shim = std::function<void*(void* function_list)>;

enum class LastTry : std::uint8_t { refuse, allow };

inline constexpr std::size_t usual_sessions = 4;

struct Config {
  TokenUri token;
  PinSource pin;
  // As `init` read it: another reading would be a wrong PIN, and cost one of the token's few tries.
  PinText pin_text = PinText::plain;
  Sealing sealing;
  // Where a refused PIN is remembered across restarts: a file in the node's directory. It holds a
  // slow hash of the refused PIN.
  std::optional<std::filesystem::path> refusal_marker;
  // Whether to log in when the token says that one more wrong PIN will lock it.
  LastTry last_try = LastTry::refuse;

  // Where a software token keeps its objects, to be synced after each new key. None: it is not
  // known, and every disk is.
  std::optional<std::filesystem::path> token_folder;

  bool keeps_rsa_shares = false;  // resident custody, of those that are dealt from now on

  std::size_t sessions = usual_sessions;
  std::chrono::milliseconds deadline{5000};
  // After which a token that has not answered is not called ready. Shorter than the deadline: who
  // asks for the state need not wait for it.
  std::chrono::milliseconds longest_silence{2000};
  // How often a token that nobody uses is looked at, without an operation on it: some count those.
  std::chrono::milliseconds look_every{2000};
  std::chrono::milliseconds first_wait{1000};
  std::chrono::milliseconds longest_wait{60'000};
  std::function<void(const std::string&)> log;  // sentences for the operator; from any thread
  Shim shim;
};

}  // namespace quorate::custody::pkcs11
