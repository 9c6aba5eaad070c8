// PostgreSQL through libpq, as a Database that several processes share (platform/sql/database.h).
//
// A commit counts only where the server says nothing but yes. When its wait for a standby is
// cancelled, COMMIT succeeds with a warning and a failover can lose it: so a warning is a failure.
// `fsync`, `full_page_writes` and `synchronous_commit` must be on, and a server on another machine
// needs `sslmode=verify-full`. Only the URL says where and how to connect: libpq's environment
// variables and its files of services and passwords have no say. The URL's hosts are tried in their
// order, for three seconds an address, until one takes writes. PostgreSQL 14 is the oldest that
// will do.
//
// Round trips are few. BEGIN and what run() is given wait in this process, and leave together with
// the next statement whose answer is needed. Rows of a plain `INSERT INTO t (a, b) VALUES (?1,
// ?2)`, also with ON CONFLICT DO NOTHING, become one statement, which may be sent after later
// statements that don't name `t`. So no table may depend on another by a foreign key, a trigger or
// a view.
//
// A parameter is a bigint or a bytea, by what is bound to it. A text has one statement. Every error
// of the server, also one in the SQL, is `io`.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "crypto/base/result.h"
#include "platform/sql/database.h"

namespace quorate::postgres {

struct Settings {
  std::string url;
  // Read at each connection, so that the password can be changed. Empty: the server asks for none.
  std::filesystem::path password_file;
  // The node's directory: folder(), and where relative paths in the URL lead.
  std::filesystem::path folder;
  std::string application;  // the name in pg_stat_activity
  // A server that owes an answer and is silent so long counts as lost. With the lock it has at
  // least the lock's idle time, and in a snapshot an hour.
  std::uint64_t silence_ms = 10'000;
};

// Without a connection. Fails with `configuration`, naming the way out, where the URL is malformed,
// has a password in it, or names another machine without `sslmode=verify-full`. Never quotes a
// password. Loads libpq, and also fails so where that is missing or too old.
Status check_url(const std::string& url);

// Does not connect yet. Fails as check_url() does.
Result<std::unique_ptr<sql::Database>> open(Settings settings);

}  // namespace quorate::postgres
