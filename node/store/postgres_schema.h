// The node's tables on PostgreSQL. For store.cpp.

#pragma once

#include "crypto/base/result.h"
#include "platform/sql/database.h"

namespace quorate::store {

// Its one row has what `user_version` is to a file.
inline constexpr const char* postgres_layout_table = "layout";

// Statements that end in semicolons. They leave the layout's table empty.
const char* postgres_schema();

// Fails with `configuration` and the way out.
[[nodiscard]] Status check_right_to_make_tables(Database& database);
// That each table of tables.h is logged, and has its columns with their types. Further columns and
// tables do no harm. Fails with `io`.
[[nodiscard]] Status check_postgres_tables(Database& database);

}  // namespace quorate::store
