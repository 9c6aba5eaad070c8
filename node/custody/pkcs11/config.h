// This header defines the settings of the PKCS#11 backend: which token to use, how it seals
// secrets, how to log in, and how long its calls may take.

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

// Identifies a token by an RFC 7512 URI:
//
//   pkcs11:token=node-a;serial=68fd...?module-path=/usr/lib/...
//
// Both the label and the serial must match, because labels are not unique and, unlike serials,
// survive re-initialisation. Slot numbers are not used, because they change on reboot.
struct TokenUri {
  std::string label;
  std::string serial;
  std::filesystem::path module_path;
  std::optional<std::filesystem::path> pin_file;  // pin-source=file:...
};

// Parses a token URI. Fails with `configuration` if the URI is malformed, lacks `token`, `serial`
// or an absolute `module-path`, has an unknown attribute, or names a slot id or an object. A
// `pin-value` is rejected too, because a PIN must not be stored in a configuration file.
Result<TokenUri> parse_uri(const std::string& uri);

std::string to_string(const TokenUri& uri);

// A vendor-specific variant of a wrap mode. The low four bits are the `WrapMode`.
enum class WrapVariant : std::uint8_t {
  gcm = 0x01,
  gcm_iv_in_buffer = 0x02,  // AWS CloudHSM writes its own IV into a zeroed IV buffer.
  gcm_iv_appended = 0x12,   // Thales Luna in FIPS mode takes no IV, and appends one to the tag.
  cbc = 0x03,
  oaep_sha256 = 0x04,
  oaep_sha1 = 0x14,  // SoftHSM supports no other OAEP hash.
  oaep_here = 0x24,  // Many smart cards offer only raw RSA, so this process removes the padding.
};

// All variants, in the order in which `init` tries them.
inline constexpr std::array all_wrap_variants = {
    WrapVariant::gcm,       WrapVariant::gcm_iv_in_buffer, WrapVariant::gcm_iv_appended,
    WrapVariant::cbc,       WrapVariant::oaep_sha256,      WrapVariant::oaep_sha1,
    WrapVariant::oaep_here,
};

constexpr WrapMode mode_of(WrapVariant variant) {
  return static_cast<WrapMode>(static_cast<std::uint8_t>(variant) & 0x0f);
}

// Records what `quorate-node init` discovered about the token and created in it: how data keys are
// wrapped, which key is the seal key, and the canary. It is stored in node.db and is fixed for the
// node's lifetime.
struct Sealing {
  WrapVariant wrap_variant = WrapVariant::gcm;
  ByteArray<16> seal_key{};
  Bytes canary;
  // The label of the seal key if that key existed before `init`, and empty otherwise.
  std::string existing_key;
  // Selects whether each share is sealed under its own key, or all shares under the seal key. In
  // the second case, destroying a share only deletes its blob, and old copies remain decryptable.
  enum class Shares : std::uint8_t { own_keys = 0, seal_key = 1 } shares = Shares::own_keys;
  // In `rsa_oaep` mode, the key that authenticates wrapped data keys. It is encrypted to the seal
  // key.
  Bytes mac_key;
};

Bytes encode(const Sealing& sealing);
// Parses the output of `encode()`. Fails with `io` if the bytes are malformed or use an unknown
// variant.
Result<Sealing> decode_sealing(ByteView bytes);

// Receives the module's `CK_FUNCTION_LIST*` and returns the list to call instead. Tests and
// simulators replace entries to produce behaviour that no software token shows.
using Shim = std::function<void*(void* function_list)>;

enum class LastTry : std::uint8_t { refuse, allow };

inline constexpr std::size_t usual_sessions = 4;

struct Config {
  TokenUri token;
  PinSource pin;
  // This must match how `init` read the PIN. A different interpretation could yield a wrong PIN and
  // use up one of the token's few attempts.
  PinText pin_text = PinText::plain;
  Sealing sealing;
  // A file in the node's directory that stores a slow hash of a rejected PIN, so that the PIN is
  // not retried after a restart.
  std::optional<std::filesystem::path> refusal_marker;
  // Whether to log in when the token says that one more wrong PIN will lock it.
  LastTry last_try = LastTry::refuse;

  // The folder in which a software token stores its objects. It is synced after a key is created or
  // destroyed. If it is unknown, all file systems are synced.
  std::optional<std::filesystem::path> token_folder;

  bool keeps_rsa_shares = false;  // whether newly dealt RSA shares become resident in the token

  std::size_t sessions = usual_sessions;
  std::chrono::milliseconds deadline{5000};
  // `health()` reports `suspect` once calls have been outstanding this long without any response.
  // The value is shorter than `deadline`, so that a hung token shows before its calls time out.
  std::chrono::milliseconds longest_silence{2000};
  // The interval at which an idle token is polled. A poll performs no cryptographic operation,
  // because some tokens count those.
  std::chrono::milliseconds poll_every{2000};
  // The initial and maximum backoff between connection attempts.
  std::chrono::milliseconds first_wait{1000};
  std::chrono::milliseconds longest_wait{60'000};
  // Receives messages for the operator. It may be called from any thread.
  std::function<void(const std::string&)> log;
  Shim shim;
};

}  // namespace quorate::custody::pkcs11
