// This backend keeps a node's keys in a PKCS#11 token. A token can be unplugged, fail or hang at
// any time, and the node must survive that.
//
// A background thread finds the token, logs in, checks the seal key and opens the canary
// (sealed_blob.h). After a failure it repeats these steps, with a backoff that doubles from 1 s up
// to 60 s. Token calls block and cannot be cancelled, so they run on worker threads with one
// session each, while the caller waits with a timeout (engine.h).
//
// Real tokens lock permanently after a few wrong PINs. A rejected PIN is therefore not retried
// until its source changes, even across restarts of the process (see `Config::refusal_marker`).
//
// Never fork after `open()`. Start other programs with `posix_spawn()`.

#pragma once

#include <memory>

#include "node/custody/backend.h"
#include "node/custody/pkcs11/config.h"

namespace quorate::custody::pkcs11 {

// Loads the module, starts the threads, and waits up to twice the deadline for the first connection
// attempt. The only error is `configuration`: the module is missing or is not a PKCS#11 library, or
// the session count is out of range. An unavailable token is reported through `health()` instead.
Result<std::unique_ptr<Backend>> open(const Config& config);

}  // namespace quorate::custody::pkcs11
