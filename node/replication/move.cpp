#include "node/replication/move.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "crypto/base/printable.h"
#include "node/ledger/migration.h"
#include "node/replication/administer.h"
#include "node/replication/copy.h"
#include "node/replication/old_file.h"
#include "node/replication/proof_file.h"
#include "node/store/tables.h"
#include "platform/sql/generations.h"
#include "platform/sql/server.h"
#include "platform/sql/sqlite.h"
#include "platform/text/joined.h"

namespace quorate::moving {
namespace {

using store::Database;
using store::Store;

// The server hears nothing while the file is migrated or the archive is read. A process that is killed
// gives the lock back at once all the same.
constexpr store::Server::Patience patience_of_move{.wait_ms = 10'000, .idle_ms = 6 * 3'600'000ULL};

constexpr const char* use_empty_database =
    ". Each node needs an empty database of its own: make one with `createdb`, and name it in --to";

// One call of move_to().
class Mover {
 public:
  Mover(std::unique_ptr<Database> database, const Plan& plan, Entropy& entropy)
      : unopened_(std::move(database)),
        database_(*unopened_),
        files_(database_.files()),
        plan_(plan),
        entropy_(entropy) {}

  Result<Moved> run() {
    QUORATE_CHECK(check_file_is_there());
    QUORATE_TRY(std::optional<Bytes> barred_for, Store::moved_to(plan_.file, files_));
    if (!barred_for) QUORATE_CHECK(check_is_no_backup());
    stand_ = barred_for ? Stand::barred : Stand::live;
    if (barred_for) {
      QUORATE_CHECK(take_up_copy(*barred_for));
    } else {
      QUORATE_TRY(barred_for, copy_and_bar());
    }
    const bool was_done = is_enabled_ && plan_.is_configured;
    if (!was_done) QUORATE_CHECK(replicas::enable(database_, *ledger_, entropy_, plan_.first));
    QUORATE_TRY(const ledger::Tree tree, ledger_->tree());
    QUORATE_CHECK(plan_.write_settings());
    // The server's settings too: from here on it has the only copy.
    QUORATE_CHECK(database_.server()->check_lock());
    QUORATE_CHECK(leave_empty(plan_.file, *barred_for, files_));
    database_.server()->unlock();
    return Moved{tree.size, was_done};
  }

  // What an error adds.
  std::string way_on() const {
    switch (stand_) {
      case Stand::live: return "The node has not moved, and can still run on node.db";
      case Stand::barred:
        return "The node no longer runs on node.db. Remove the cause, and run this command again "
               "with the database that the move began with";
      case Stand::unknown: break;
    }
    return "Nothing was changed";
  }

 private:
  enum class Stand { unknown, live, barred };

  Status check_file_is_there() const {
    const std::filesystem::path newest = store::newest_generation(plan_.file, files_);
    const auto names = files_.names_in(std::filesystem::absolute(newest).parent_path());
    if (std::ranges::count(names, newest.filename().string()) > 0) return Done{};
    return fail(Code::configuration, "there is no " + plan_.file.string() + " to move");
  }

  // A proof file is made only after node.db was barred. A move to an empty database must not be a way
  // to run a file from before that.
  Status check_is_no_backup() const {
    const std::optional<std::string> proof = replicas::proof_file_in(files_, plan_.first.folder);
    if (!proof) return Done{};
    return fail(Code::configuration,
                printable(*proof) +
                    " shows that this node has moved already, so this node.db is an old copy and "
                    "must never run: remove it, and set `database` in node.toml");
  }

  RowProgress progress_of(Stage stage) const { return std::bind_front(plan_.progress, stage); }

  // Steps 1 to 3. The file stays open throughout, which keeps the node from starting.
  Result<Bytes> copy_and_bar() {
    QUORATE_TRY(const std::unique_ptr<Store> file, Store::open(plan_.file, files_));
    QUORATE_TRY(const ed25519::Point identity, plan_.identity_of(*file));
    QUORATE_CHECK(database_.server()->lock(patience_of_move));
    QUORATE_TRY(const bool has_earlier_copy, holds_earlier_copy(*file));
    QUORATE_CHECK(bring_up_to_date(*file, identity));
    replicas::CopyId id{};
    entropy_.fill(id);
    QUORATE_CHECK(note_attempt(*file, id));
    const auto make_room = [&](Database& database) -> Status {
      if (has_earlier_copy) {
        QUORATE_CHECK(Store::drop_tables(database));
        QUORATE_CHECK(replicas::drop_tables(database));
      }
      return replicas::create_tables(database, plan_.origin, id);
    };
    QUORATE_TRY(copy_, Store::create(std::move(unopened_), make_room));
    QUORATE_CHECK(copy_tables(file->database(), database_, progress_of(Stage::copying)));
    QUORATE_CHECK(compare_tables(file->database(), database_, progress_of(Stage::comparing)));
    QUORATE_CHECK(open_ledger());
    plan_.progress(Stage::verifying, 0, 0);
    QUORATE_CHECK(ledger_->verify_all(progress_of(Stage::verifying)));
    QUORATE_CHECK(database_.server()->check_lock());
    stand_ = Stand::barred;  // a commit that fails may stand
    QUORATE_CHECK(file->bar_all_releases(id));
    return Bytes(id.begin(), id.end());
  }

  // Otherwise it is empty.
  Result<bool> holds_earlier_copy(Store& file) {
    QUORATE_TRY(const std::set<std::string> tables, store::tables_in(database_));
    if (tables.empty()) return false;
    // Another program's table may be called as ours is.
    const auto found = replicas::origin_of(database_).value_or(std::nullopt);
    if (!found) {
      return fail(Code::configuration, "the database is not empty: it has the table " +
                                           printable(*tables.begin()) + use_empty_database);
    }
    if (found->origin != plan_.origin) {
      return fail(Code::configuration, "the database holds another node, " +
                                           printable(found->origin) + use_empty_database);
    }
    if (found->is_enabled) {
      stand_ = Stand::unknown;
      return fail(Code::configuration,
                  "the database holds a node of this name that has moved already. If that is this "
                  "node, then this node.db is an old copy and must never run: remove it, and set "
                  "`database` in node.toml. If not, use an empty database");
    }
    QUORATE_TRY(const bool is_own, was_attempted(file, found->copy));
    if (is_own) return true;
    return fail(Code::configuration,
                std::string("the database holds an unfinished move of another node.db") +
                    use_empty_database);
  }

  // As a start of the node would.
  Status bring_up_to_date(Store& file, const ed25519::Point& identity) const {
    QUORATE_TRY(const auto ledger, ledger::Ledger::open(file.database(), plan_.origin, identity));
    QUORATE_TRY(const ledger::Tree tree, ledger->tree());
    QUORATE_TRY(const std::uint64_t latest_ms, ledger->last_record_ms());
    QUORATE_TRY(store::Transaction transaction, file.begin());
    QUORATE_CHECK(store::add_tables_of_trust(file.database()));
    QUORATE_CHECK(node::migration::upgrade(file, tree.size, std::min(latest_ms, plan_.now_ms)));
    return transaction.commit();
  }

  // After step 3 of an earlier attempt.
  Status take_up_copy(const Bytes& barred_for) {
    QUORATE_TRY(const store::Server::Locked locked, database_.server()->lock(patience_of_move));
    QUORATE_TRY(const std::optional<replicas::Origin> found, replicas::origin_of(database_));
    if (!found || found->origin != plan_.origin || !std::ranges::equal(found->copy, barred_for)) {
      return fail(Code::configuration,
                  "this database does not have the copy that the node has moved to");
    }
    is_enabled_ = found->is_enabled;
    QUORATE_TRY(copy_, Store::open(std::move(unopened_)));
    if (!is_enabled_) QUORATE_CHECK(compare_with_barred());
    if (is_enabled_ && !plan_.is_configured) QUORATE_CHECK(check_name(locked));
    return open_ledger();
  }

  // A dump or a standby may have the copy's id, and only a part of its rows. Once the file is empty the
  // node may have signed, and no database that is still to be enabled compares equal.
  Status compare_with_barred() {
    QUORATE_TRY(const auto file, store::Sqlite::open(plan_.file, files_));
    QUORATE_TRY(const std::set<std::string> there, store::tables_in(*file));
    // Our SQL must not meet a file without one of its tables, and the empty one lacks some.
    for (const store::Table& table : store::all_tables()) {
      if (there.contains(std::string(table.name))) continue;
      return fail(Code::io,
                  "node.db was emptied when the move ended, but this database is from before that. "
                  "Was the database restored, or a standby promoted?");
    }
    const Status same = compare_tables(*file, database_, progress_of(Stage::comparing));
    if (same) return Done{};
    return fail(same.error().code,
                same.error().message + ". Was the database restored, or a standby promoted?");
  }

  // Under a second name the first would be a replica that all wait for, and that never comes.
  Status check_name(const store::Server::Locked& locked) {
    QUORATE_TRY(const std::vector<health::Replica> known,
                replicas::list(database_, locked.run, locked.time_ms));
    if (known.empty() || std::ranges::count(known, plan_.first.name, &health::Replica::name) > 0)
      return Done{};
    std::vector<std::string> names;
    names.reserve(known.size());
    for (const health::Replica& one : known) names.push_back(printable(one.name));
    return fail(Code::configuration, "the move has given this folder another name than " +
                                         plan_.first.name + ": add --replica " +
                                         enumerated(names, " or "));
  }

  Status open_ledger() {
    QUORATE_TRY(const ed25519::Point identity, plan_.identity_of(*copy_));
    QUORATE_TRY(ledger_, ledger::Ledger::open(database_, plan_.origin, identity));
    return Done{};
  }

  std::unique_ptr<Database> unopened_;  // until `copy_` owns it
  Database& database_;
  store::Files& files_;
  const Plan& plan_;
  Entropy& entropy_;
  std::unique_ptr<Store> copy_;
  std::unique_ptr<ledger::Ledger> ledger_;  // of the copy
  Stand stand_ = Stand::unknown;
  bool is_enabled_ = false;  // by an earlier attempt
};

}  // namespace

Result<Moved> move_to(std::unique_ptr<Database> database, const Plan& plan, Entropy& entropy) {
  Mover mover(std::move(database), plan, entropy);
  Result<Moved> moved = mover.run();
  if (moved) return moved;
  const std::string& why = moved.error().message;
  return fail(moved.error().code, why + (why.ends_with('?') ? " " : ". ") + mover.way_on());
}

}  // namespace quorate::moving
