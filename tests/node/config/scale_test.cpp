// The keys of node.toml that only a large node sets: its database, and its limits.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/config/config.h"

namespace quorate::config {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* database_line = "database = \"postgresql://alpha@127.0.0.1/alpha\"\n";

// `keys` begin in line 7.
Result<NodeConfig> node_with(const std::string& keys) {
  return parse(
      "version = 1\nname = \"alpha\"\nquorum = \"demo\"\noperator = \"ops\"\n"
      "listen = \"127.0.0.1:7201\"\nadministrators_needed = 1\n" +
          keys + "\n[custody]\nkind = \"file\"\n",
      "node.toml");
}

std::string mistake_in(const std::string& keys) {
  const Result<NodeConfig> config = node_with(keys);
  return config ? "accepted" : config.error().message;
}

TEST(DatabaseKeys, AreReadAndWithoutThemTheNodeIsOnSqlite) {
  EXPECT_FALSE(node_with("").value().database);
  const std::string all =
      std::string(database_line) + "database_password_file = \"password\"\nreplica = \"a-1\"";
  EXPECT_EQ(node_with(all).value().database,
            (DatabaseSettings{"postgresql://alpha@127.0.0.1/alpha", "password", "a-1"}));
}

TEST(DatabaseKeys, WhatIsNoUrlIsRefusedAndNotQuoted) {
  for (const std::string url :
       {"", "node.db", "mysql://a:secret@db/a", "password=secret", "postgres://a\\u0000secret"}) {
    EXPECT_THAT(mistake_in("database = \"" + url + "\""),
                AllOf(HasSubstr("node.toml:7"), HasSubstr("a URL"), Not(HasSubstr("secret"))));
  }
}

TEST(DatabaseKeys, AReplicasNameCannotLeaveTheFolder) {
  for (const std::string name : {"", "../a", "a/b", "a.b", "A"}) {
    EXPECT_THAT(mistake_in(database_line + ("replica = \"" + name + "\"")),
                HasSubstr("`replica`: expected 1 to 63"));
  }
}

TEST(DatabaseKeys, TheOthersAreMistakesWithoutADatabaseOrAValue) {
  EXPECT_THAT(mistake_in("replica = \"a\""), HasSubstr("without `database`"));
  EXPECT_THAT(mistake_in("database_password_file = \"a\""), HasSubstr("without `database`"));
  EXPECT_THAT(mistake_in(std::string(database_line) + "database_password_file = \"\""),
              HasSubstr("expected a path"));
}

TEST(DatabaseKeys, TakeARestart) {
  const Applied applied = apply_changes(
      node_with("").value(), node_with(std::string(database_line) + "replica = \"a\"").value());
  EXPECT_FALSE(applied.config.database);
  EXPECT_THAT(applied.needs_restart, ElementsAre("database", "replica"));
}

TEST(LimitKeys, EachSetsItsOwnLimit) {
  const NodeConfig config = node_with(R"([limits]
commits_a_second = 1
pairs_a_second = 2000
stamps_a_minute = 3
looks_a_minute = 4
sightings_a_minute = 5000
approvals_a_minute = 6
looks = 70
looks_of_a_client = 8
probes_of_an_address_a_minute = 9
connections = 100
connections_of_a_client = 11
asks_of_a_connection = 12
queue = 130
queue_of_a_client = 14
rsa_queue = 150
rsa_queue_of_a_client = 16
token_sessions = 17)")
                                .value();
  EXPECT_EQ(config.limits,
            (Limits{1, 2000, 3, 4, 5000, 6, 70, 8, 9, 100, 11, 12, 130, 14, 150, 16, 17}));
  EXPECT_TRUE(config.warnings.empty());
  EXPECT_EQ(node_with("[limits]").value().limits, Limits());
}

TEST(LimitKeys, AreReadStrictly) {
  for (const std::string value : {"0", "-1", "16385", "\"512\"", "1.5"}) {
    EXPECT_THAT(mistake_in("[limits]\nqueue = " + value),
                AllOf(HasSubstr("node.toml:8"), HasSubstr("from 1 to 16384")));
  }
  EXPECT_THAT(mistake_in("[limits]\nconections = 9"), HasSubstr("did you mean `connections`"));
}

TEST(LimitKeys, AClientsPartAboveTheWholeIsWarnedOf) {
  EXPECT_THAT(node_with("[limits]\nlooks_of_a_client = 129").value().warnings,
              ElementsAre(HasSubstr("node.toml:8: `looks_of_a_client` is above `looks`")));
}

TEST(LimitKeys, AReloadTakesRatesAndNamesQueues) {
  const Applied applied = apply_changes(
      node_with("").value(), node_with("[limits]\nstamps_a_minute = 90000\nqueue = 4096").value());
  EXPECT_EQ(applied.config.limits, (Limits{.stamps_per_minute = 90'000}));
  EXPECT_THAT(applied.needs_restart, ElementsAre("limits.queue"));
}

}  // namespace
}  // namespace quorate::config
