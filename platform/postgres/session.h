// What the driver itself asks of the server: a session's settings, whether commits last, and the lock.

#pragma once

#include <memory>

#include "platform/postgres/connection.h"
#include "platform/sql/server.h"

namespace quorate::store::postgres {

// To the first of the URL's hosts that takes writes and keeps its commits. Fails as Server::connect().
[[nodiscard]] Result<std::unique_ptr<Connection>> start_session(const Url& url,
                                                                const Settings& settings);

// One round trip. Fails as Server::lock(); after any failure but `busy` the connection must be closed.
// Leaves `connection` of the answer to the caller.
[[nodiscard]] Result<Server::Locked> take_lock(Connection& connection,
                                               const Server::Patience& patience,
                                               std::uint64_t silence_ms);
// Whether the server still takes writes and keeps its commits. Not within a transaction.
[[nodiscard]] Status check_session(Connection& connection, std::uint64_t silence_ms);
// Does not wait.
void give_lock_back(Connection& connection);

}  // namespace quorate::store::postgres
