#include "node/ledger/migration.h"

#include <algorithm>

#include "node/ledger/stored_verdicts.h"

namespace quorate::node {
namespace {

using sql::exactly;
using sql::Query;

// The old table lists evidence by request. It goes to the request's first verdict.
Result<std::vector<RowSignatures::Listed>> listed_with(store::Store& store,
                                                       const ledger::Verdict& verdict,
                                                       std::int64_t leaf) {
  std::vector<RowSignatures::Listed> listed;
  QUORATE_TRY(
      const bool has_earlier,
      store.database().has_row("SELECT 1 FROM verdict WHERE request_id = ?1 AND +leaf < ?2 LIMIT 1",
                               verdict.request_id, leaf));
  if (has_earlier) return listed;
  QUORATE_TRY(Query query,
              store.database().select("SELECT evidence, vouched FROM listed WHERE request_id = ?1",
                                      verdict.request_id));
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return listed;
    listed.push_back({exactly<32>(query.view(0)).value_or(encoding::Hash{}),
                      exactly<64>(query.view(1)).value_or(ed25519::Signature{})});
  }
}

// A damaged row keeps no node from starting. A column of a wrong size becomes zeros, and then the
// row's signatures do not hold.
Status copy_verdicts(store::Store& store, std::uint64_t ended_before_s) {
  QUORATE_TRY(Query old, store.database().query(
                             "SELECT leaf, record, person, policy_file, lists, stands_until,"
                             " reason_salt, signature, vouched FROM verdict ORDER BY leaf"));
  for (;;) {
    QUORATE_TRY(const bool has_row, old.step());
    if (!has_row) return Done{};
    const auto decoded = ledger::decode_record(old.view(1));
    const auto* verdict = decoded ? std::get_if<ledger::Verdict>(&decoded->body) : nullptr;
    if (verdict == nullptr || verdict->not_after < ended_before_s) continue;
    store::AnswerRow row;
    row.person = old.text(2);
    row.policy_file = exactly<32>(old.view(3)).value_or(encoding::Hash{});
    row.lists = exactly<32>(old.view(4)).value_or(encoding::Hash{});
    row.valid_until = old.number(5);
    row.reason_salt = exactly<16>(old.view(6)).value_or(ledger::Salt{});
    RowSignatures signatures;
    signatures.verdict = exactly<64>(old.view(7)).value_or(ed25519::Signature{});
    signatures.vouched = exactly<64>(old.view(8)).value_or(ed25519::Signature{});
    QUORATE_TRY(signatures.listed, listed_with(store, *verdict, old.integer(0)));
    put_signatures(row, signatures);
    QUORATE_CHECK(
        store.verdicts().put(verdict->not_after, verdict->request_id, old.number(0), row));
  }
}

// Over the row of the same leaf, where pruning has not come to it yet.
Status put_old_rows(sql::Database& database, const StoredVerdict& stored,
                    const RowSignatures& signatures) {
  const ledger::Verdict& verdict = stored.verdict;
  QUORATE_CHECK(database.run(
      "REPLACE INTO verdict (request_id, decision, code, profile, revocation, policy_file, record, "
      "signature, reason_salt, person, leaf, lists, stands_until, vouched) VALUES (?1, ?2, ?3, ?4, "
      "?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14)",
      verdict.request_id, verdict.decision, verdict.code, verdict.profile, verdict.revocation,
      stored.policy_file, stored.record, signatures.verdict, stored.reason_salt, stored.person,
      stored.leaf, stored.lists, stored.valid_until, signatures.vouched));
  for (const RowSignatures::Listed& entry : signatures.listed) {
    QUORATE_CHECK(
        database.run("INSERT INTO listed (request_id, evidence, vouched) VALUES (?1, ?2, ?3) ON "
                     "CONFLICT DO NOTHING",
                     verdict.request_id, entry.id, entry.vouched));
  }
  return Done{};
}

// In the order of their leaves: an older release takes the row that was written last for the
// newest.
Result<std::uint64_t> write_verdicts_back(store::Store& store, ledger::Ledger& ledger,
                                          const VerdictKey& key) {
  QUORATE_TRY(Query leaves, store.database().query("SELECT leaf FROM answer ORDER BY leaf"));
  for (std::uint64_t written = 0;; ++written) {
    QUORATE_TRY(const bool has_row, leaves.step());
    if (!has_row) return written;
    const auto leaf = leaves.number(0);
    QUORATE_TRY(store::AnswerRow row, store.verdicts().answer(leaf));
    QUORATE_TRY(ledger::Leaf stored_leaf, ledger.leaf(leaf));
    QUORATE_TRY(const StoredVerdict stored, key.open(leaf, std::move(stored_leaf), std::move(row)));
    QUORATE_CHECK(put_old_rows(store.database(), stored, key.sign(stored)));
  }
}

Status write_serials_back(store::Store& store, ledger::Ledger& ledger) {
  QUORATE_TRY(Query live, store.database().query("SELECT leaf, root_id, serial FROM live"));
  for (;;) {
    QUORATE_TRY(const bool has_row, live.step());
    if (!has_row) return Done{};
    QUORATE_TRY(const ledger::Leaf stored_leaf, ledger.leaf(live.number(0)));
    const auto* verdict = std::get_if<ledger::Verdict>(&stored_leaf.record.body);
    if (verdict == nullptr) {
      return fail(Code::ledger_rewritten,
                  "the node's database is damaged: a stored serial names leaf " +
                      std::to_string(live.integer(0)) +
                      ", which is not a verdict; keep the database as evidence and replace the "
                      "node, never restore it from a backup");
    }
    QUORATE_TRY(const auto root_id, sql::exactly<32>(live.view(1)));
    QUORATE_CHECK(
        store.verdicts().serials().take_for_ever(root_id, live.number(2), verdict->request_id));
  }
}

Status check_has_no_batch(sql::Database& database) {
  QUORATE_TRY(const bool has_one, database.has_row("SELECT 1 FROM holding_batch"));
  if (!has_one) return Done{};
  return fail(
      Code::usage,
      "this node's revocation lists name batches, and an older release would sign CRLs without the "
      "certificates in them. The database can't be downgraded while it holds a batch; stay on this "
      "release");
}

}  // namespace

Status upgrade_format(store::Store& store, std::uint64_t ledger_size, std::uint64_t horizon_ms) {
  QUORATE_TRY(const std::int64_t before, store.layout_number());
  if (before == store::Store::newest_layout) return Done{};
  const std::uint64_t horizon_s = horizon_ms / 1000;
  QUORATE_CHECK(
      copy_verdicts(store, horizon_s - std::min(horizon_s, store::Verdicts::retention_s)));
  QUORATE_CHECK(store.texts().begin_at(ledger_size));
  QUORATE_CHECK(store::Horizon(store.database()).begin_at(horizon_ms));
  return store.enter_newest_layout();
}

Result<std::uint64_t> downgrade_format(store::Store& store, ledger::Ledger& ledger,
                                       const ed25519::SigningKey& identity,
                                       const ledger::Progress& progress) {
  if (store.database().server() != nullptr) {
    return fail(
        Code::usage,
        "this node keeps its data in PostgreSQL, which has no older layout; there is no way "
        "back to SQLite, or to a release without replicas");
  }
  // write_back() would refuse too, but only after the whole archive has been read.
  QUORATE_TRY(const ledger::Extent archived, ledger.archive().extent());
  if (archived.segments > 0) return fail(Code::usage, store::Texts::archive_downgrade_error);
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

}  // namespace quorate::node
