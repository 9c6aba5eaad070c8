#include "tests/support/postgres_server.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <grp.h>
#include <libpq-fe.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>

#include "crypto/base/invariant.h"
#include "tests/support/eventually.h"

namespace quorate::test {
namespace {

namespace fs = std::filesystem;

// Debian keeps the server's programs off the PATH, in a folder for each release.
std::string server_program(const std::string& name) {
  fs::path newest;
  std::error_code none;
  for (const auto& release : fs::directory_iterator("/usr/lib/postgresql", none)) {
    if (fs::exists(release.path() / "bin/postgres", none) && release.path() > newest)
      newest = release.path();
  }
  return newest.empty() ? name : (newest / "bin" / name).string();
}

int unused_port() {
  const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  QUORATE_INVARIANT(::bind(listener, reinterpret_cast<sockaddr*>(&address), size) == 0);
  QUORATE_INVARIANT(::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  ::close(listener);
  return ntohs(address.sin_port);
}

// Through the socket in its own folder, where no other server can be.
std::string as_superuser(const fs::path& folder, int port) {
  return "host='" + folder.string() + "' hostaddr='' port=" + std::to_string(port) +
         " user=postgres dbname=postgres options='' sslmode=disable";
}

// Root's TMPDIR may be closed to the ordinary user that the server runs as.
fs::path reachable_temporary_folder() {
  fs::path usual = fs::canonical(fs::temp_directory_path());
  if (::geteuid() != 0) return usual;
  for (fs::path folder = usual; folder.has_relative_path(); folder = folder.parent_path()) {
    if ((fs::status(folder).permissions() & fs::perms::others_exec) == fs::perms::none)
      return "/tmp";
  }
  return usual;
}

}  // namespace

PostgresServer::PostgresServer()
    : folder_(reachable_temporary_folder()), user_(::geteuid()), group_(::getegid()) {
  if (user_ == 0) {
    const passwd* const nobody = ::getpwnam("nobody");  // NOLINT(concurrency-mt-unsafe): one thread
    if (nobody == nullptr) give_up("it does not run as root, and there is no user `nobody`");
    user_ = nobody->pw_uid;
    group_ = nobody->pw_gid;
    if (::chown(folder().c_str(), user_, group_) != 0) give_up("can't give its folder to `nobody`");
  }
  const pid_t initdb = spawn({server_program("initdb"), "--pgdata=data", "--username=postgres",
                              "--auth=trust", "--no-sync", "--no-locale", "--encoding=UTF8"});
  int status = 0;
  if (::waitpid(initdb, &status, 0) != initdb || status != 0)
    give_up("initdb failed; `script/setup all` installs it");
  std::ofstream(folder_ / "data/pg_hba.conf") << "local all postgres,node trust\n"
                                                 "host all node 127.0.0.1/32 trust\n"
                                                 "host all all 127.0.0.1/32 scram-sha-256\n";
  std::ofstream(folder_ / "data/postgresql.conf", std::ios::app)
      << "listen_addresses = '127.0.0.1'\nshared_buffers = 32MB\nautovacuum = off\n"
      << "unix_socket_directories = '" << folder().string() << "'\n";
  // Somebody else may take the port before the server does.
  for (int tries = 0; process_ == 0; ++tries) {
    if (tries == 5) give_up("it does not start");
    port_ = unused_port();
    try_to_start();
  }
  administer("CREATE ROLE node LOGIN");
}

PostgresServer::~PostgresServer() { end(SIGQUIT); }

std::string PostgresServer::new_database() {
  const std::string name = "test_" + std::to_string(++databases_);
  administer("CREATE DATABASE " + name + " OWNER node");
  return "postgresql://node@127.0.0.1:" + std::to_string(port_) + "/" + name;
}

void PostgresServer::stop() { end(SIGINT); }

// Another test's outgoing connection may have the port for a moment.
void PostgresServer::start() {
  if (process_ == 0 && !eventually([&] { return try_to_start(); }))
    give_up("it does not start again");
}

void PostgresServer::set(const std::string& setting, const std::string& value) {
  administer("ALTER SYSTEM SET " + setting + " = '" + value + "'");
  administer("SELECT pg_reload_conf()");
  if (!eventually([&] { return administer("SHOW " + setting) == value; }))
    give_up(setting + " does not become " + value);
}

std::string PostgresServer::administer(const std::string& sql) const {
  const std::unique_ptr<PGconn, decltype(&PQfinish)> connection(
      PQconnectdb(as_superuser(folder(), port_).c_str()), PQfinish);
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(PQexec(connection.get(), sql.c_str()),
                                                             PQclear);
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK)
    give_up(sql + ": " + PQerrorMessage(connection.get()));
  return PQntuples(result.get()) > 0 ? PQgetvalue(result.get(), 0, 0) : "";
}

pid_t PostgresServer::spawn(std::vector<std::string> command) const {
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const int log =
      ::open((folder_ / "log").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  QUORATE_INVARIANT(log >= 0 && child >= 0);
  if (child > 0) {
    ::close(log);
    return child;
  }
  const bool is_ordinary = ::geteuid() == user_ || (::setgroups(0, nullptr) == 0 &&
                                                    ::setgid(group_) == 0 && ::setuid(user_) == 0);
  // After setuid(), which would clear it. A test that crashes takes its server along.
  if (::dup2(log, 1) == 1 && ::dup2(log, 2) == 2 && is_ordinary &&
      ::prctl(PR_SET_PDEATHSIG, SIGQUIT) == 0 && ::getppid() == parent &&
      ::chdir(folder().c_str()) == 0) {
    ::execvp(arguments[0], arguments.data());
  }
  std::perror(arguments[0]);
  ::_exit(127);
}

bool PostgresServer::try_to_start() {
  process_ = spawn({server_program("postgres"), "-D", "data", "-p", std::to_string(port_)});
  const bool is_decided = eventually([&] {
    if (::waitpid(process_, nullptr, WNOHANG) == process_) process_ = 0;
    return process_ == 0 || PQping(as_superuser(folder(), port_).c_str()) == PQPING_OK;
  });
  if (!is_decided) give_up("it takes no connections");
  return process_ != 0;
}

void PostgresServer::end(int signal) {
  if (process_ == 0) return;
  ::kill(process_, signal);
  ::waitpid(process_, nullptr, 0);
  process_ = 0;
}

void PostgresServer::give_up(const std::string& why) const {
  std::cerr << "the test's PostgreSQL server: " << why << "\n"
            << std::ifstream(folder_ / "log").rdbuf();
  std::abort();
}

}  // namespace quorate::test
