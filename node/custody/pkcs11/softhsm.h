// Trials and tests need a PKCS#11 token without hardware. These functions give a node a private
// SoftHSM token, and make the files of a software token durable.

#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::custody::pkcs11 {

// Creates token/ (0700), softhsm2.conf, and pin (0600, with a random PIN) in `directory`, which
// must exist. Then runs softhsm2-util to create a token named `label` in token/. A process that
// uses the token must call `use_softhsm_configuration()` before it loads the module.
//
// Fails with `configuration` if one of these paths exists, with `tool_failed` if softhsm2-util is
// missing or fails, or with `io`.
Result<TokenUri> make_softhsm_token(const std::filesystem::path& directory,
                                    const std::string& label, Entropy& entropy);

// Syncs `folder` and everything below it. SoftHSM writes its objects in place and never syncs them,
// so a power failure could otherwise lose a new key. If `folder` is absent, the token is managed
// externally and might also be file-based, so all file systems are synced. Fails with `io`.
Status sync_token(const std::optional<std::filesystem::path>& folder);

// Sets SOFTHSM2_CONF for this process if `directory` contains a softhsm2.conf and the variable is
// unset. The module reads the variable once, when it is first loaded. Call this before starting any
// thread.
void use_softhsm_configuration(const std::filesystem::path& directory);

}  // namespace quorate::custody::pkcs11
