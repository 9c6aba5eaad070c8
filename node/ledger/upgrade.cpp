#include <algorithm>

#include "node/ledger/migration.h"
#include "node/ledger/stored_verdict.h"
#include "node/store/exactly.h"
#include "node/store/horizon.h"

namespace quorate::node::migration {
namespace {

using store::exactly;
using store::Query;

// The old table lists evidence by request. It goes to the request's first verdict.
Result<std::vector<RowSignatures::Listed>> listed_with(store::Store& store,
                                                       const record::Verdict& verdict,
                                                       std::int64_t leaf) {
  std::vector<RowSignatures::Listed> listed;
  QUORATE_TRY(Query earlier, store.database().query("SELECT 1 FROM verdict WHERE request_id = ?1"
                                                    " AND +leaf < ?2 LIMIT 1"));
  QUORATE_TRY(const bool has_earlier, earlier.bind(1, verdict.request_id).bind(2, leaf).step());
  if (has_earlier) return listed;
  QUORATE_TRY(Query query,
              store.database().query("SELECT evidence, vouched FROM listed WHERE request_id = ?1"));
  query.bind(1, verdict.request_id);
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return listed;
    listed.push_back({exactly<32>(query.view(0)).value_or(layout::Hash{}),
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
    const auto decoded = record::decode(old.view(1));
    const auto* verdict = decoded ? std::get_if<record::Verdict>(&decoded->body) : nullptr;
    if (verdict == nullptr || verdict->not_after < ended_before_s) continue;
    store::AnswerRow row;
    row.person = old.text(2);
    row.policy_file = exactly<32>(old.view(3)).value_or(layout::Hash{});
    row.lists = exactly<32>(old.view(4)).value_or(layout::Hash{});
    row.stands_until = static_cast<std::uint64_t>(old.integer(5));
    row.reason_salt = exactly<16>(old.view(6)).value_or(record::Salt{});
    RowSignatures signatures;
    signatures.verdict = exactly<64>(old.view(7)).value_or(ed25519::Signature{});
    signatures.vouched = exactly<64>(old.view(8)).value_or(ed25519::Signature{});
    QUORATE_TRY(signatures.listed, listed_with(store, *verdict, old.integer(0)));
    put_signatures(row, signatures);
    QUORATE_CHECK(store.verdicts().put(verdict->not_after, verdict->request_id,
                                       static_cast<std::uint64_t>(old.integer(0)), row));
  }
}

}  // namespace

Status upgrade(store::Store& store, std::uint64_t ledger_size, std::uint64_t horizon_ms) {
  QUORATE_TRY(const std::int64_t before, store.layout_number());
  if (before == store::Store::newest_layout) return Done{};
  const std::uint64_t horizon_s = horizon_ms / 1000;
  QUORATE_CHECK(copy_verdicts(store, horizon_s - std::min(horizon_s, store::Verdicts::kept_s)));
  QUORATE_CHECK(store.texts().begin_at(ledger_size));
  QUORATE_CHECK(store::Horizon(store.database()).begin_at(horizon_ms));
  return store.enter_newest_layout();
}

}  // namespace quorate::node::migration
