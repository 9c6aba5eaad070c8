#include <arpa/inet.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>

#include "platform/os/open_file.h"
#include "tests/platform/postgres/on_postgres.h"

namespace quorate::sql {
namespace {

class PostgresConnection : public WithServer {
 protected:
  static std::string port() { return std::to_string(shared_server().port()); }
  static std::string url_of(const std::string& user, const std::string& host = "127.0.0.1") {
    return "postgresql://" + user + "@" + host + ":" + port() + "/postgres";
  }
  Status connect_to(const std::string& url, const std::filesystem::path& password_file = {}) const {
    return at(url, password_file)->server()->connect();
  }
};

TEST_F(PostgresConnection, ReadsThePasswordAgainAtEachTry) {
  administer("CREATE ROLE guarded LOGIN PASSWORD 'open '' sesame'");
  EXPECT_THAT(connect_to(url_of("guarded")),
              FailsSaying(Code::configuration, "database_password_file"));
  database_ = at(url_of("guarded"), folder_.write("password", "wrong sesame\n"));
  const Status refused = server().connect();
  ASSERT_THAT(refused, FailsSaying(Code::configuration, "(password authentication failed"));
  EXPECT_THAT(refused.error().message, ::testing::Not(::testing::HasSubstr("sesame")));
  folder_.write("password", "open ' sesame\r\n");
  EXPECT_TRUE(eventually([&] { return server().connect().has_value(); }));
  EXPECT_EQ(value("SELECT current_setting('application_name')"), "test");
}

TEST_F(PostgresConnection, NamesWhatTheServerRefuses) {
  EXPECT_THAT(connect_to(url_of("node") + "_absent"),
              FailsSaying(Code::configuration, "create the database"));
  EXPECT_THAT(connect_to(url_of("stranger") + "?host=" + shared_server().folder().string()),
              FailsSaying(Code::configuration, "pg_hba.conf"));
  EXPECT_THAT(connect_to(url_of("node") + "?options=-cabsent%3D1"),
              FailsSaying(Code::configuration, "parameters in the URL"));
  EXPECT_THAT(connect_to(url_of("node") + "?options=-cdefault_transaction_read_only%3Don"),
              FailsSaying(Code::io, "read-only"));
  EXPECT_THAT(connect_to(url_of("node", "localhost")), IsOk());
}

TEST_F(PostgresConnection, IsWorthAnotherTryWhateverTheServerAndTheDatabaseAreCalled) {
  EXPECT_THAT(connect_to("postgresql:///a?host=" + (folder_ / "certificates").string()),
              FailsWith(Code::io));
  administer("CREATE DATABASE postgres_certificates CONNECTION LIMIT 0");
  EXPECT_THAT(connect_to(url_of("node") + "_certificates"),
              FailsSaying(Code::io, "too many connections"));
}

TEST_F(PostgresConnection, TakesNothingFromTheEnvironment) {
  administer("CREATE ROLE known LOGIN PASSWORD 'sesame'");
  const std::string services = folder_.write("services", "[a]\nhostaddr=127.0.0.1\n");
  const std::map<std::string, std::string> variables{
      {"PGHOSTADDR", "127.0.0.1"}, {"PGSSLMODE", "require"},
      {"PGPASSWORD", "sesame"},    {"PGPASSFILE", folder_.write("passwords", "*:*:*:*:sesame\n")},
      {"PGSERVICE", "a"},          {"PGSERVICEFILE", services},
      {"PGGSSENCMODE", "require"}, {"PGOPTIONS", "-csynchronous_commit=off"}};
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread runs
  for (const auto& [name, setting] : variables) ::setenv(name.c_str(), setting.c_str(), 1);
  database_ = at(url_of("node") + "?host=" + shared_server().folder().string());
  EXPECT_THAT(server().connect(), IsOk());
  EXPECT_EQ(value("SELECT inet_client_addr() IS NULL"), "1");
  EXPECT_THAT(connect_to(url_of("node")), IsOk());
  EXPECT_THAT(connect_to(url_of("known")), FailsSaying(Code::configuration, "password"));
  for (const auto& [name, setting] : variables) ::unsetenv(name.c_str());
  // NOLINTEND(concurrency-mt-unsafe)
}

TEST_F(PostgresConnection, VerifiesTheServersCertificateAndName) {
  const auto url = [](const std::string& name, const std::string& ca) {
    return url_of("node", name) + "?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert=" + ca;
  };
  for (const char* name : {"server", "stranger"}) {
    const std::string file = folder_ / name;
    const std::string make =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db.example"
        " -keyout " +
        file + ".key -out " + file + ".crt 2>/dev/null";
    ASSERT_EQ(std::system(make.c_str()), 0);  // NOLINT(cert-env33-c,concurrency-mt-unsafe): our own
  }
  EXPECT_THAT(connect_to(url("db.example", "server.crt")),
              FailsSaying(Code::configuration, "ssl = on"));

  const std::filesystem::path data = shared_server().folder() / "data";
  struct stat owner{};
  ASSERT_EQ(::stat(data.c_str(), &owner), 0);
  for (const char* file : {"server.crt", "server.key"}) {
    std::filesystem::copy_file(folder_ / file, data / file);
    ASSERT_EQ(::chown((data / file).c_str(), owner.st_uid, owner.st_gid), 0);
  }
  shared_server().set("ssl", "on");
  database_ = at(url("db.example", "server.crt"));
  EXPECT_THAT(server().connect(), IsOk());
  EXPECT_EQ(value("SELECT repeat('a', 1000000)").size(), 1'000'000U);
  for (const std::string& bad : {url("other.example", "server.crt"),
                                 url("db.example", "stranger.crt"), url("db.example", "absent")}) {
    EXPECT_THAT(connect_to(bad), FailsSaying(Code::configuration, "sslrootcert")) << bad;
  }
  shared_server().set("ssl", "off");
}

TEST_F(PostgresConnection, LeavesAHostThatDoesNotAnswerForTheNext) {
  const OpenFile silent(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(silent.number(), reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::getsockname(silent.number(), reinterpret_cast<sockaddr*>(&address), &size), 0);
  const std::string first = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  EXPECT_THAT(connect_to("postgresql://node@" + first + "/postgres"),
              FailsSaying(Code::io, "can't reach PostgreSQL at " + first));
  ASSERT_EQ(::listen(silent.number(), 1), 0);
  EXPECT_THAT(connect_to(url_of("node", first + ",127.0.0.1")), IsOk());
}

TEST_F(PostgresConnection, TellsEachRunOfTheServerFromTheLastAndRefusesAStandby) {
  const auto next_run = [&] {
    Result<Server::Locked> locked = fail(Code::io, "not tried");
    EXPECT_TRUE(eventually([&] { return (locked = server().lock(patient)).has_value(); }));
    server().unlock();
    return locked.value().run;
  };
  const Bytes first = next_run();
  shared_server().stop();
  shared_server().start();
  const Bytes second = next_run();
  EXPECT_NE(second, first);

  shared_server().stop();
  std::ofstream(shared_server().folder() / "data/standby.signal").close();
  std::filesystem::permissions(shared_server().folder() / "data/standby.signal",
                               std::filesystem::perms::all);
  shared_server().start();
  EXPECT_THAT(server().lock(patient), FailsSaying(Code::io, "read-only, since it is a standby"));
  ASSERT_EQ(administer("SELECT pg_promote()"), "t");
  EXPECT_NE(next_run(), second);
  EXPECT_THAT(put(1), IsOk());
}

}  // namespace
}  // namespace quorate::sql
