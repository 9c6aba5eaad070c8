#include "platform/postgres/statement.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::postgres {
namespace {

TEST(PostgresSql, NumbersParametersWithoutGapsAndLeavesLiteralsAlone) {
  const SqlText text = SqlText::read("SELECT ?12, 'it''s ?1', \"?2\", ?3::int, ?12 -- ?4");
  EXPECT_EQ(text.translated, "SELECT $1, 'it''s ?1', \"?2\", $2::int, $1 -- ?4");
  EXPECT_THAT(text.parameters, ::testing::ElementsAre(12, 3));
}

TEST(PostgresSql, HoldsBackOnlyRowsThatDependOnNothing) {
  for (const char* sql : {"INSERT INTO t (a, b) VALUES (?2, ?1)", "insert into t values(?1,?1)",
                          "INSERT INTO t (a) VALUES (?1) ON CONFLICT DO NOTHING",
                          "INSERT INTO t (a, b) VALUES (?1, ?2) ON CONFLICT (a, b) DO NOTHING"}) {
    EXPECT_TRUE(SqlText::read(sql).plain) << sql;
  }
  for (const char* sql :
       {"INSERT INTO t (a) VALUES (?1 + 1)", "INSERT INTO t (a) VALUES (?1), (?2)",
        "INSERT INTO t (a, b) VALUES ((SELECT max(a) FROM t), ?1)", "INSERT INTO t (a) SELECT ?1",
        "INSERT INTO t (a) VALUES (?1) ON CONFLICT (a) DO UPDATE SET a = ?1",
        "INSERT INTO t (a) VALUES (?1) RETURNING a", "INSERT INTO t (a", ""}) {
    EXPECT_FALSE(SqlText::read(sql).plain) << sql;
  }
}

TEST(PostgresSql, FindsTheTablesThatAStatementMayChange) {
  const auto targets = [](const char* sql) { return SqlText::read(sql).targets; };
  EXPECT_THAT(targets("INSERT INTO T SELECT a FROM u ON CONFLICT (a) DO UPDATE SET a = 1"),
              ::testing::ElementsAre("t"));
  EXPECT_THAT(targets("WITH gone AS (DELETE FROM t RETURNING a) UPDATE \"u\" SET a = 1"),
              ::testing::ElementsAre("t", "u"));
  EXPECT_THAT(targets("SELECT 'delete from t' FROM u FOR UPDATE"), ::testing::IsEmpty());
}

}  // namespace
}  // namespace quorate::postgres
