#include "node/ledger/migration.h"
#include "node/ledger/stored_verdict.h"
#include "node/store/columns.h"
#include "node/store/exactly.h"

namespace quorate::node::migration {
namespace {

using store::as_bits;
using store::Query;

// Over the row of the same leaf, where pruning has not come to it yet.
Status put_old_rows(store::Database& database, const StoredVerdict& stored,
                    const RowSignatures& signatures) {
  const record::Verdict& verdict = stored.verdict;
  QUORATE_TRY(
      Query put,
      database.query("REPLACE INTO verdict (request_id, decision, code, profile, revocation,"
                     " policy_file, record, signature, reason_salt, person, leaf, lists,"
                     " stands_until, vouched) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9,"
                     " ?10, ?11, ?12, ?13, ?14)"));
  put.bind(1, verdict.request_id).bind(2, static_cast<std::int64_t>(verdict.decision));
  put.bind(3, std::int64_t{verdict.code}).bind(4, verdict.profile);
  put.bind(5, as_bits(verdict.revocation)).bind(6, stored.policy_file).bind(7, stored.record);
  put.bind(8, signatures.verdict).bind(9, stored.reason_salt).bind(10, stored.person);
  put.bind(11, as_bits(stored.leaf)).bind(12, stored.lists).bind(13, as_bits(stored.stands_until));
  QUORATE_CHECK(put.bind(14, signatures.vouched).run());
  for (const RowSignatures::Listed& one : signatures.listed) {
    QUORATE_TRY(Query list, database.query("INSERT INTO listed (request_id, evidence, vouched)"
                                           " VALUES (?1, ?2, ?3) ON CONFLICT DO NOTHING"));
    QUORATE_CHECK(list.bind(1, verdict.request_id).bind(2, one.id).bind(3, one.vouched).run());
  }
  return Done{};
}

// In the order of their leaves: an older release takes the row that was written last for the newest.
Result<std::uint64_t> write_verdicts_back(store::Store& store, ledger::Ledger& ledger,
                                          const VerdictKey& key) {
  QUORATE_TRY(Query leaves, store.database().query("SELECT leaf FROM answer ORDER BY leaf"));
  for (std::uint64_t written = 0;; ++written) {
    QUORATE_TRY(const bool has_row, leaves.step());
    if (!has_row) return written;
    const auto leaf = static_cast<std::uint64_t>(leaves.integer(0));
    QUORATE_TRY(store::AnswerRow row, store.verdicts().answer(leaf));
    QUORATE_TRY(record::Leaf stands, ledger.leaf(leaf));
    QUORATE_TRY(const StoredVerdict stored, key.open(leaf, std::move(stands), std::move(row)));
    QUORATE_CHECK(put_old_rows(store.database(), stored, key.sign(stored)));
  }
}

Status write_serials_back(store::Store& store, ledger::Ledger& ledger) {
  QUORATE_TRY(Query live, store.database().query("SELECT leaf, root_id, serial FROM live"));
  for (;;) {
    QUORATE_TRY(const bool has_row, live.step());
    if (!has_row) return Done{};
    QUORATE_TRY(const record::Leaf stands,
                ledger.leaf(static_cast<std::uint64_t>(live.integer(0))));
    const auto* verdict = std::get_if<record::Verdict>(&stands.record.body);
    if (verdict == nullptr) {
      return fail(Code::ledger_rewritten, "a stored serial names leaf " +
                                              std::to_string(live.integer(0)) +
                                              ", which is no verdict");
    }
    QUORATE_TRY(const auto root_id, store::exactly<32>(live.view(1)));
    QUORATE_CHECK(store.verdicts().serials().take_for_ever(
        root_id, static_cast<std::uint64_t>(live.integer(2)), verdict->request_id));
  }
}

Status check_has_no_batch(store::Database& database) {
  QUORATE_TRY(Query batches, database.query("SELECT 1 FROM holding_batch"));
  QUORATE_TRY(const bool has_one, batches.step());
  if (!has_one) return Done{};
  return fail(
      Code::usage,
      "this node's revocation lists name batches, and an older release would sign CRLs without "
      "the certificates in them. It can't go back while it holds a batch");
}

}  // namespace

Result<std::uint64_t> downgrade(store::Store& store, ledger::Ledger& ledger,
                                const ed25519::SigningKey& identity,
                                const ledger::Progress& progress) {
  if (store.database().server() != nullptr) {
    return fail(
        Code::usage,
        "this node keeps its data in PostgreSQL, which has no older layout; there is no way "
        "back to SQLite, or to a release without replicas");
  }
  // write_back() would refuse too, but only after the whole archive has been read.
  QUORATE_TRY(const archive::Extent archived, ledger.archive().extent());
  if (archived.segments > 0) return fail(Code::usage, store::Texts::why_archive_bars_way_back);
  QUORATE_CHECK(check_has_no_batch(store.database()));
  // Only a verdict whose leaf leads to the checkpoint is signed.
  QUORATE_CHECK(ledger.verify_all(progress));
  QUORATE_TRY(store::Transaction transaction, store.begin());
  QUORATE_CHECK(store.texts().write_back());
  QUORATE_TRY(const std::uint64_t verdicts,
              write_verdicts_back(store, ledger, VerdictKey(identity)));
  QUORATE_CHECK(write_serials_back(store, ledger));
  // `pruned` stays: the ledger is longer than that for good.
  for (const char* sql :
       {"INSERT OR IGNORE INTO spent (hiding) SELECT hiding FROM spent_nonce",
        "DELETE FROM spent_nonce", "DELETE FROM live", "DELETE FROM asked", "DELETE FROM answer"}) {
    QUORATE_CHECK(store.database().run(sql));
  }
  QUORATE_CHECK(store.leave_newest_layout());
  QUORATE_CHECK(transaction.commit());
  return verdicts;
}

}  // namespace quorate::node::migration
