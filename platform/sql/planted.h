// The bodies of this module's planted bugs (crypto/base/plant.h). Empty in a release.

#pragma once

#include <sqlite3.h>

#include "planting.h"
#include "platform/sql/files.h"
#include "platform/sql/sqlite.h"

#if QUORATE_PLANT
namespace quorate::sql {

struct Sqlite::Planted {
  // reopen_after_failed_sync: as a daemon does that is killed after an error, and started again.
  // The log is read as it is shown, and not as the disk holds it.
  static Status reopen(Sqlite& database) {
    sqlite3_db_config(database.handle_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    database.close();
    database.handle_ = nullptr;
    const std::filesystem::path& name = database.file_;
    QUORATE_TRY(const std::unique_ptr<Sqlite> again,
                open_exactly(name, newest_generation(name, database.files_), database.files_));
    database.take_over(*again);
    database.poison_.reset();
    return Done{};
  }
};

}  // namespace quorate::sql
#endif
