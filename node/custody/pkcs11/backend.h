// A PKCS#11 token as backend. It keeps itself connected: a thread of its own finds the token, logs
// in, finds the seal key, checks it and opens the canary; and does so again after the token has
// failed, waiting 1 s, then 2 s, up to 60 s. Token calls block and cannot be cancelled, so they run
// on worker threads with one session each, and a caller waits no longer than the deadline.
//
// A PIN that the token refused is not tried again until its source changes, not even after a
// restart of the process (see `refusal_marker`): real tokens lock for good after a few tries.
//
// Never fork after open(): start other programs with posix_spawn.

#pragma once

#include <memory>

#include "node/custody/backend.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::custody::pkcs11 {

// Fails with `configuration` only: no such module, not a PKCS#11 library.
// A token that is away is no failure but a state. Returns after the first attempt to connect.
Result<std::unique_ptr<Backend>> open(const Config& config);

}  // namespace quorate::custody::pkcs11
