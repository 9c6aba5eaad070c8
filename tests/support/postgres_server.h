// A PostgreSQL server of a test's own: on loopback, in a temporary folder, and as an ordinary user
// (`nobody`, where the test runs as root). It ends with this object, or with the process. Where it
// can't be started, the process ends with the server's log.
//
// Starting takes a second or two, so the tests of a program share one, and each takes a new
// database.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/support/temporary_folder.h"

namespace quorate::test {

class PostgresServer {
 public:
  PostgresServer();
  PostgresServer(const PostgresServer&) = delete;
  PostgresServer& operator=(const PostgresServer&) = delete;
  ~PostgresServer();

  // The URL of an empty database. It belongs to `node`, an ordinary role that needs no password.
  // Any other role but the superuser needs one.
  std::string new_database();
  int port() const { return port_; }
  // Also that of its Unix socket.
  const std::filesystem::path& folder() const { return folder_.path(); }

  // Ends all connections. It starts again on the same port.
  void stop();
  void start();
  // Returns once new connections have the value, which is written as SHOW writes it.
  void set(const std::string& setting, const std::string& value);
  // As the superuser, in the database `postgres`. The first value of the answer, if there is one.
  std::string administer(const std::string& sql) const;

 private:
  pid_t spawn(std::vector<std::string> command) const;
  bool try_to_start();
  void end(int signal);
  [[noreturn]] void give_up(const std::string& why) const;

  testing::TemporaryFolder folder_;
  uid_t user_;
  gid_t group_;
  int port_ = 0;
  pid_t process_ = 0;
  int databases_ = 0;
};

}  // namespace quorate::test
