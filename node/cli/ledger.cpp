#include <chrono>
#include <cstdio>
#include <filesystem>
#include <iostream>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/ledger/erasure.h"
#include "node/ledger/ledger.h"
#include "node/ledger/migration.h"
#include "node/server/clocks.h"
#include "node/server/directory.h"
#include "platform/sql/database.h"

namespace quorate::node {

namespace fs = std::filesystem;
using nlohmann::json;

namespace {

constexpr std::uint64_t steps = 20;  // that a long work reports

// Says how far a long work is, a few times in all.
class Reporter {
 public:
  void operator()(std::uint64_t done, std::uint64_t all) {
    if (all == 0 || done == all || done * steps / all == step_) return;
    step_ = done * steps / all;
    std::cerr << "quorate-node: " << done << " of " << all << " leaves\n";
  }

 private:
  std::uint64_t step_ = 0;
};

struct Opened {
  std::string origin;
  ed25519::Point identity;
  std::unique_ptr<store::Store> store;
};

enum class Use { read, change };

Result<Opened> open_directory(const fs::path& directory, Use use) {
  QUORATE_TRY(const config::NodeConfig config, read_config(directory));
  QUORATE_TRY(std::unique_ptr<store::Store> store,
              use == Use::change ? store_to_change(directory) : store_of_stopped(directory));
  sql::Server* const server = store->database().server();
  if (server != nullptr && use == Use::read) QUORATE_CHECK(server->read_snapshot());
  QUORATE_TRY(const ed25519::Point identity, public_identity(*store));
  return Opened{ledger::origin_of(config.quorum, config.name), identity, std::move(store)};
}

// YYYY-MM-DD, its first moment in UTC.
Result<std::uint64_t> parse_date(const std::string& text) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  int read = 0;
  // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): four digits can't overflow
  const int fields = std::sscanf(text.c_str(), "%4d-%2u-%2u%n", &year, &month, &day, &read);
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month),
                                         std::chrono::day(day)};
  const bool is_whole = fields == 3 && text.size() == 10 && read == 10;
  if (!is_whole || !date.ok() || year < 1970) {
    return fail(Code::usage, "--before takes a date like 2026-01-31 (UTC), not " + text);
  }
  const auto since = std::chrono::sys_days(date).time_since_epoch();
  return static_cast<std::uint64_t>(std::chrono::milliseconds(since).count());
}

}  // namespace

Result<int> verify_ledger(const Arguments& arguments) {
  QUORATE_TRY(const Opened opened, open_directory(arguments.directory, Use::read));
  QUORATE_TRY(const auto ledger,
              ledger::Ledger::open(opened.store->database(), opened.origin, opened.identity));
  if (const Status whole = ledger->verify_all(Reporter()); !whole) {
    // The snapshot holds for the database, and not for the archive's files.
    const bool may_pass =
        whole.error().code == Code::io && opened.store->database().server() != nullptr;
    return fail(whole.error().code,
                whole.error().message +
                    (may_pass ? " (if a replica has erased texts meanwhile, run this again)" : ""));
  }
  if (sql::Database& database = opened.store->database(); database.server() == nullptr) {
    // No hash covers the other tables, and a node needs all of them but the packs.
    constexpr const char* find_damage =
        "SELECT name FROM sqlite_master, pragma_quick_check(name) WHERE type = 'table'"
        " AND name NOT IN ('live_new', 'live_pack') AND quick_check <> 'ok' LIMIT 1";
    QUORATE_TRY(const auto table, database.value<std::string>(find_damage));
    if (table)
      return fail(Code::io, "node.db is damaged in its table " + printable(*table) +
                                "; replace the node, and never restore node.db from a backup");
  }
  QUORATE_TRY(const ledger::Tree tree, ledger->tree());
  const std::string root = to_hex(tree.root);
  const std::string identity = to_hex(opened.identity.bytes());
  if (arguments.as_json) {
    print_json_line({{"result", "whole"},
                     {"origin", opened.origin},
                     {"identity", identity},
                     {"size", tree.size},
                     {"root", root}});
    return 0;
  }
  (void)std::printf("the ledger of %s is whole\n  records   %llu\n  root      %s\n  signed by %s\n",
                    opened.origin.c_str(), static_cast<unsigned long long>(tree.size), root.c_str(),
                    identity.c_str());
  return 0;
}

Result<int> erase_ledger(const Arguments& arguments) {
  QUORATE_TRY(const std::uint64_t before_ms, parse_date(arguments.before));
  QUORATE_TRY(const Opened opened, open_directory(arguments.directory, Use::change));
  QUORATE_TRY(const auto ledger,
              ledger::Ledger::open(opened.store->database(), opened.origin, opened.identity));
  QUORATE_TRY(const ledger::Erased erased,
              ledger::erase(*opened.store, *ledger, before_ms, read_clocks().wall_ms, Reporter()));
  QUORATE_CHECK(finish_change(*opened.store));
  if (const Status rewritten = ledger::rewrite_file(opened.store->database()); !rewritten) {
    return fail(Code::io,
                "the texts are erased, but traces of them may be left in the file, which could not "
                "be rewritten: " +
                    rewritten.error().message +
                    ". That needs twice the size of node.db in free space; make room, and run the "
                    "command again");
  }
  if (erased.still_valid > 0) {
    print_notice(
        std::to_string(erased.still_valid) +
        " older records keep their texts, because their requests are still valid or "
        "wait for approvals. Run the command again when those have expired, in seven days at most");
  }
  if (opened.store->database().server() != nullptr) {
    print_notice(
        "PostgreSQL keeps copies of what was erased: in dead rows until they are vacuumed and "
        "overwritten, in its logs, and in standbys and backups. Ask its administrators");
  }
  if (arguments.as_json) {
    print_json_line({{"result", "erased"},
                     {"records", erased.records},
                     {"texts", erased.texts},
                     {"still_valid", erased.still_valid},
                     {"verdicts", erased.verdicts}});
    return 0;
  }
  (void)std::printf("of %llu records before %s, erased %llu texts and %llu stored answers\n",
                    static_cast<unsigned long long>(erased.records), arguments.before.c_str(),
                    static_cast<unsigned long long>(erased.texts),
                    static_cast<unsigned long long>(erased.verdicts));
  return 0;
}

Result<int> downgrade_database(const Arguments& arguments) {
  const fs::path directory = arguments.directory;
  QUORATE_TRY(const config::NodeConfig config, read_config(directory));
  if (config.database) {
    return fail(Code::usage,
                "this node keeps its data in PostgreSQL, and there is no way back to node.db or to "
                "a release that needs it. To leave PostgreSQL, replace the node by a new one");
  }
  QUORATE_TRY(const Opened opened, open_directory(directory, Use::change));
  store::Store& store = *opened.store;
  QUORATE_TRY(const std::int64_t before, store.layout_number());
  std::uint64_t verdicts = 0;
  if (before == store::Store::newest_layout) {
    custody::pkcs11::use_softhsm_configuration(directory);
    QUORATE_TRY(const auto backend, open_backend(directory, config.custody, store, {}));
    SystemEntropy entropy;
    custody::Custody custody(*backend, entropy);
    QUORATE_TRY(const Keys keys, open_keys(custody, store));
    QUORATE_TRY(const auto ledger,
                ledger::Ledger::open(store.database(), opened.origin, keys.identity.public_key()));
    QUORATE_TRY(verdicts, downgrade_format(store, *ledger, keys.identity, Reporter()));
  }
  QUORATE_TRY(const std::int64_t now, store.layout_number());
  if (arguments.as_json) {
    const json output{{"result", now == before ? "unchanged" : "downgraded"},
                      {"layout", now},
                      {"verdicts", verdicts}};
    print_json_line(output);
  } else if (now == before) {
    std::cout << "the database of " << opened.origin << " has layout " << now
              << " already; nothing was changed\n";
  } else {
    std::cout << "the database of " << opened.origin << " has layout " << now << " again, with "
              << verdicts << " stored answers\n"
              << "Start the older release now: `run` of this one would migrate it again.\n";
  }
  return 0;
}

}  // namespace quorate::node
