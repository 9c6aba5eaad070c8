// Nothing here makes a connection.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/postgres/postgres.h"
#include "tests/support/result.h"

namespace quorate::postgres {
namespace {

void expect_bad_url(const std::string& url, const char* words) {
  const Status checked = check_url(url);
  ASSERT_THAT(checked, FailsWith(Code::configuration)) << url;
  EXPECT_THAT(checked.error().message, ::testing::HasSubstr(words)) << url;
  EXPECT_THAT(checked.error().message, ::testing::Not(::testing::HasSubstr("sesame"))) << url;
  EXPECT_THAT(open({url, {}, {}, {}}), FailsWith(Code::configuration)) << url;
}

TEST(PostgresUrl, NeedsNoTlsOnThisMachine) {
  for (const char* url :
       {"postgresql:///a", "postgres://a@localhost/a", "postgresql://127.9.0.1:5433/a",
        "postgresql://[::1]:1,127.0.0.1/a?target_session_attrs=read-write",
        "postgresql:///a?host=/run/postgresql", "postgresql://%2Frun%2Fpostgresql/a",
        "postgresql://localhost:5432/a?user=a@b", "postgresql://db.example/a?hostaddr=127.0.0.1"}) {
    EXPECT_THAT(check_url(url), IsOk()) << url;
  }
}

TEST(PostgresUrl, NeedsVerifiedTlsForAnyOtherMachine) {
  for (const std::string url :
       {"postgresql://db.example/a?", "postgresql://192.0.2.1/a?", "postgresql://[2001:db8::1]/a?",
        "postgresql://localhost,db.example/a?", "postgresql://localhost/a?hostaddr=192.0.2.1&",
        "postgresql://localhost/a?host=db.example&", "postgresql://localhost.example/a?",
        "postgresql://127.0.0.1.example/a?", "postgresql:///a?host=/run&hostaddr=192.0.2.1&"}) {
    expect_bad_url(url + "port=5432", "sslmode=verify-full");
    expect_bad_url(url + "sslmode=verify-ca", "sslmode=verify-full");
    expect_bad_url(url + "sslmode=verify-full&ssl=true", "sslmode=verify-full");
    expect_bad_url(url + "sslmode=verify-full&gssencmode=prefer", "gssencmode");
    EXPECT_THAT(check_url(url + "sslmode=verify-full"), IsOk()) << url;
  }
  expect_bad_url("postgresql:///a?hostaddr=192.0.2.1&sslmode=verify-full", "without a host");
}

TEST(PostgresUrl, RefusesAPasswordWithoutShowingIt) {
  for (const char* url :
       {"postgresql://a:sesame@localhost/a", "postgresql://localhost/a?password=sesame",
        "postgresql://a:1/sesame@localhost/a", "postgresql://a:open@sesame@localhost/a",
        "postgresql://a:sesame%zz@localhost/a", "postgresql://localhost/a?passfile=sesame"}) {
    expect_bad_url(url, "database_password_file");
  }
  expect_bad_url("postgresql://localhost/a?sslpassword=sesame", "sslpassword");
  expect_bad_url("host=localhost password=sesame", "malformed");
}

TEST(PostgresUrl, RefusesWhatCouldNotWork) {
  for (const char* url :
       {"", "mysql://localhost/a", "postgresql://[::1/a", "postgresql://localhost:sesame/a",
        "postgresql://localhost:65536/a", "postgresql://localhost/a?password=open&sesame=1"}) {
    expect_bad_url(url, "malformed");
  }
  expect_bad_url("postgresql://localhost/a?schema=sesame", "`schema`");
  expect_bad_url("postgresql:///a?service=b", "service");
  expect_bad_url("postgresql:///a?replication=true", "replication");
  expect_bad_url("postgresql:///a?sslmode=verify", "sslmode");
  expect_bad_url("postgresql:///a?target_session_attrs=standby", "target_session_attrs");
  expect_bad_url("postgresql:///a?hostaddr=localhost", "not an IP address");
  expect_bad_url("postgresql:///a?host=/a,/b&port=1,2,3", "different lengths");
}

}  // namespace
}  // namespace quorate::postgres
