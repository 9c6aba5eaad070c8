// PostgreSQL through libpq, as a Database that several processes share (platform/sql/server.h).
//
// A commit counts only where the server says nothing but yes. When its wait for a standby is
// cancelled, COMMIT succeeds with a warning and a failover can lose it: so a warning is a failure.
// `fsync`, `full_page_writes` and `synchronous_commit` must be on, and a server on another machine
// needs `sslmode=verify-full`.

#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "crypto/base/result.h"
#include "platform/sql/database.h"

namespace quorate::store::postgres {

struct Settings {
  std::string url;
  // Read at each connection, so that the password can be changed. Empty: the server asks for none.
  std::filesystem::path password_file;
  // The node's directory: folder(), and where relative paths in the URL lead.
  std::filesystem::path folder;
  std::string application;  // the name in pg_stat_activity
};

// Without a connection. Fails with `configuration`, naming the way out, where the URL is malformed,
// has a password in it, or names another machine without `sslmode=verify-full`. Never quotes a password.
[[nodiscard]] Status check_url(const std::string& url);

// Does not connect yet. Fails as check_url() does.
[[nodiscard]] Result<std::unique_ptr<Database>> open(Settings settings);

}  // namespace quorate::store::postgres
