// Which token a node uses, how to log in, and how long its calls may take.

#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/custody/backend.h"
#include "node/custody/pin.h"

namespace quorate::custody::pkcs11 {

// Which token, by RFC 7512: pkcs11:token=node-a;serial=68fd...?module-path=/usr/lib/...

// Label *and* serial: labels are not unique and survive re-initialisation, serials do not. Slot
// numbers change on reboot and name nothing.
struct TokenUri {
  std::string label;
  std::string serial;
  std::filesystem::path module_path;
  std::optional<std::filesystem::path> pin_file;  // pin-source=file:...
};

// Fails with `configuration`: not such a URI; no token, serial or module-path; an attribute we do
// not know or that names no token; a pin-value (a PIN does not belong into a configuration file).
Result<TokenUri> parse_uri(const std::string& uri);

std::string to_string(const TokenUri& uri);

// What `quorate-node init` found out about a token and made in it, for the node's whole life: how
// its keys wrap data keys, which is the seal key, and the canary. node.db holds it.

// A wrap mode as this maker's devices speak it. The lower digit is the mode's number.
enum class Way : std::uint8_t {
  gcm = 0x01,
  gcm_iv_in_buffer = 0x02,  // AWS CloudHSM writes its IV over the zeros that it is given
  gcm_iv_appended = 0x12,   // Thales Luna in FIPS mode wants no IV, and puts its own behind the tag
  cbc = 0x03,
  oaep_sha256 = 0x04,
  oaep_sha1 = 0x14,  // SoftHSM knows no other hash
  oaep_here = 0x24,  // many cards do plain RSA only: the padding is taken off in this process
};

// In the order in which `init` tries them.
inline constexpr std::array every_way = {
    Way::gcm,         Way::gcm_iv_in_buffer, Way::gcm_iv_appended, Way::cbc,
    Way::oaep_sha256, Way::oaep_sha1,        Way::oaep_here,
};

constexpr WrapMode mode_of(Way way) {
  return static_cast<WrapMode>(static_cast<std::uint8_t>(way) & 0x0f);
}

struct Sealing {
  Way way = Way::gcm;
  ByteArray<16> seal_key{};
  Bytes canary;
  // The label of a seal key that was in the token before `init`; else empty.
  std::string existing_key;
  // Under which keys shares are sealed: each under its own, or all under the seal key. Then
  // destroying one is no more than forgetting its blob.
  enum class Shares : std::uint8_t { own_keys = 0, seal_key = 1 } shares = Shares::own_keys;
  // rsa_oaep: the key of the wrapped data keys' MACs, encrypted to the seal key.
  Bytes mac_key;
};

Bytes encode(const Sealing& sealing);
// Fails with `io`.
Result<Sealing> decode_sealing(ByteView bytes);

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
