// Makes a connection to one host, within a fixed time.

#pragma once

#include <libpq-fe.h>

#include "crypto/base/owned.h"
#include "crypto/base/result.h"
#include "platform/postgres/password.h"
#include "platform/postgres/postgres.h"
#include "platform/postgres/url.h"

namespace quorate::store::postgres {

using Handle = Owned<PGconn, PQfinish>;

// For looking up a name, for each of its addresses, and for what a server answers without any work.
inline constexpr std::uint64_t prompt_ms = 3000;

// Logged in, and without a copy of the password. Fails with `configuration` where waiting will not
// help, else with `io`.
[[nodiscard]] Result<Handle> dial(const Url& url, const Host& host, const Settings& settings,
                                  const Password& password);

}  // namespace quorate::store::postgres
