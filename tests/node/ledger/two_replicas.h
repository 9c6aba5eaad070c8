// Two processes with one database and one archive. They work one after the other, as the server's
// lock would make them, and one can be frozen at a call of the file system.

#pragma once

#include <algorithm>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/ledger/erasure.h"
#include "platform/sql/database.h"
#include "tests/node/ledger/aged.h"
#include "tests/support/watched_files.h"

namespace quorate::testing {

// Which driver has it depends on the program: on_sqlite.cpp or on_postgres.cpp.
std::unique_ptr<store::Store> new_store_to_share(const std::filesystem::path& folder);

// What one process knows of its connection.
struct Line {
  WatchedFiles files;
  std::uint64_t queries = 0;
  bool is_lost = false;
};

// One process's way to the database that all share.
class SharedDatabase final : public sql::Database, private sql::Server {
 public:
  SharedDatabase(sql::Database& shared, std::filesystem::path folder, Line& line)
      : shared_(shared), folder_(std::move(folder)), line_(line) {}

  sql::Dialect dialect() const override { return shared_.dialect(); }
  sql::Server* server() override { return this; }
  sql::Files& files() const override { return line_.files; }
  std::filesystem::path folder() const override { return folder_; }
  Result<sql::Query> query(const char* sql) override {
    QUORATE_CHECK(check_lock());
    ++line_.queries;
    return shared_.query(sql);
  }
  std::uint64_t total_changes() override { return shared_.total_changes(); }
  Result<std::uint64_t> size_bytes() override { return shared_.size_bytes(); }

 private:
  Status begin_transaction() override {
    QUORATE_CHECK(check_lock());
    return shared_.begin();
  }
  Status commit_transaction() override { return shared_.commit(); }
  void roll_back_transaction() override { shared_.roll_back(); }

  Status connect() override { return check_lock(); }
  Result<Locked> lock(const Timeouts& /*patience*/) override { return Locked{}; }
  void unlock() override {}
  Status check_lock() override {
    if (line_.is_lost) return fail(Code::io, "the connection is lost");
    return Done{};
  }
  Result<std::set<std::string>> changed_tables() override { return std::set<std::string>(); }
  Status read_snapshot() override { return Done{}; }

  sql::Database& shared_;
  std::filesystem::path folder_;
  Line& line_;
};

class OneReplica {
 public:
  OneReplica(sql::Database& shared, const std::filesystem::path& folder) : node(folder) {
    const Status opened = node.open(std::make_unique<SharedDatabase>(shared, folder, line));
    EXPECT_TRUE(opened.has_value()) << opened.error().message;
    aging.emplace(node.store(), node.ledger(), segments_of_16);
  }

  // As at the beginning of a turn.
  OneReplica& turn() {
    line.is_lost = false;
    node.store().forget_transaction();
    const Status read = node.ledger().read_again();
    EXPECT_TRUE(read.has_value()) << read.error().message;
    return *this;
  }
  ledger::Ledger& ledger() { return node.ledger(); }

  // All take what is from before `day`.
  Result<bool> archive_slice(std::uint64_t day) {
    return aging->archive_some((day + 9) * a_day_ms, 9 * a_day_ms);
  }
  Status archive_before(std::uint64_t day) {
    return until_done([&] { return archive_slice(day); });
  }
  Result<bool> erase_slice(std::uint64_t day) {
    return aging->erase_some((day + 9) * a_day_ms, 9 * a_day_ms);
  }
  Status age_out_before(std::uint64_t day) {
    return until_done([&] { return erase_slice(day); });
  }
  Result<ledger::Erased> erase_before(std::uint64_t day) {
    return ledger::erase(node.store(), node.ledger(), day * a_day_ms, 1000 * a_day_ms,
                         [](std::uint64_t, std::uint64_t) {});
  }

  bool shows(const std::string& text) {
    const ledger::History history = node.ledger().history(0, 1000, 0).value();
    for (const ledger::TextView shown : history.texts) {
      if (text_of(shown.text) == text) return true;
    }
    return false;
  }

  Line line;
  NodeOfOne node;
  std::optional<ledger::Aging> aging;
};

struct TwoReplicas {
  // Behind the replicas' backs, as a failover or an administrator does.
  void edit(const std::string& sql) const {
    const Status done = stored->database().run(sql.c_str());
    ASSERT_TRUE(done.has_value()) << sql << ": " << done.error().message;
  }
  std::int64_t number(const char* sql) const {
    sql::Query query = stored->database().query(sql).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }

  TemporaryFolder folder;
  std::unique_ptr<store::Store> stored = new_store_to_share(folder.path());
  OneReplica a{stored->database(), folder.path()};
  OneReplica b{stored->database(), folder.path()};
};

inline std::vector<std::string> archived_names(const TwoReplicas& node) {
  std::vector<std::string> names = sql::real_files().names_in(node.folder / "archive");
  std::ranges::sort(names);
  return names;
}

inline bool is_in_a_file(const TwoReplicas& node, const std::string& text) {
  return std::ranges::any_of(archived_names(node), [&](const std::string& name) {
    std::ifstream in(node.folder / "archive" / name, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {}).find(text) != std::string::npos;
  });
}

// Of 40 days, those before the 28th are erased.
inline void expect_whole_and_erased(TwoReplicas& node) {
  const Status whole = verify_all(node.b.turn().node);
  ASSERT_TRUE(whole.has_value()) << whole.error().message;
  EXPECT_TRUE(node.b.shows("person 30."));
  for (const char* erased : {"person 3.", "person 25."}) {
    EXPECT_FALSE(node.b.shows(erased)) << erased;
    EXPECT_FALSE(is_in_a_file(node, erased)) << erased;
  }
}

}  // namespace quorate::testing
