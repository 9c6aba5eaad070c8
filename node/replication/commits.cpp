// Rules 1 and 3, in each transaction of a turn.

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "node/replication/planted.h"
#include "node/replication/turns.h"

namespace quorate::replicas {

Status Replica::Turns::save(const Proof& proof) {
  const Status saved = file_.save(proof);
  if (saved) return Done{};
  return fail_turn({health::disk_unwritable,
                    {Code::ledger_unavailable,
                     "replica " + own_.name + " can't write its proof file (" +
                         saved.error().message + "): make room on its disk, or repair it"}});
}

Status Replica::Turns::commit_own(const Due& due) {
  const Status committed = in_transaction(database_, [&] { return write_due(due); });
  if (committed) return Done{};
  return fail_turn(unavailable(committed.error()));
}

Status Replica::Turns::write_due(const Due& due) {
  pending_.is_own = true;
  if (due.round) QUORATE_CHECK(put_round(database_, view_.head.round, view_.head.run));
  for (const Id& id : due.added) QUORATE_CHECK(put_row(database_, *view_.find(id)));
  for (const Id& id : due.struck_off) QUORATE_CHECK(put_struck_off(database_, id));
  return Done{};
}

Status Replica::Turns::set_settings(const ledger::Hash& settings) {
  QUORATE_INVARIANT(phase_ == Phase::serving && database_.is_in_transaction());
  QUORATE_CHECK(put_settings(database_, settings));
  pending_.settings = settings;
  return Done{};
}

// The caller of a Database knows its failures as `io`.
Status Replica::Turns::before_begin() {
  QUORATE_IF_PLANTED(hello_outside_turn, Planted::take_lock_again(*this));
  if (phase_ == Phase::outside) return fail(Code::io, "a replica writes only in its turn");
  if (has_failed_) return fail(Code::io, refusal_->error.message);
  pending_ = {};
  return Done{};
}

Status Replica::Turns::before_commit() {
  const Status completed = complete_transaction();
  if (completed) return Done{};
  return fail(Code::io, fail_turn(unavailable(completed.error())).value().message);
}

Status Replica::Turns::complete_transaction() {
  const Proof& proof = file_.proof();
  if (!pending_.is_own) {
    QUORATE_TRY(const std::set<std::string> tables, server_.changed_tables());
    if (const std::optional<Topics> topics = topics_of(tables)) {
      pending_.change = Change{view_.change.number + 1, draw_id(entropy_)};
      QUORATE_CHECK(add_change(database_, *pending_.change, *topics));
    }
  }
  if (phase_ == Phase::serving) {
    QUORATE_TRY(pending_.tree, ledger_.tree());
    // After a roll-back the ledger has read its end again, and no proof has looked at that.
    const bool has_lost_records =
        proof.tree.size > 0 && pending_.tree.size <= proof.tree.size && pending_.tree != proof.tree;
    if (has_lost_records && !QUORATE_PLANTED(unproved_connection)) {
      return fail(Code::io, "the ledger was changed by somebody who did not have the lock");
    }
  }
  if (is_row_unwritten_ || pending_.settings) {
    Row row = *view_.find(proof.id);
    row.settings = pending_.settings.value_or(row.settings);
    QUORATE_CHECK(put_row(database_, row));
  }
  return count_commit(database_);
}

Status Replica::Turns::after_commit() {
  Proof next = file_.proof();
  left_->turn = ++view_.head.turn;
  is_row_unwritten_ = false;
  if (pending_.change) view_.change = *pending_.change;
  if (pending_.settings) view_.head.settings = view_.find(next.id)->settings = *pending_.settings;
  // A replica that refuses shows nothing. If it noted the ledger of a wrong database, it would later
  // refuse the right one.
  if (phase_ != Phase::serving) return Done{};

  next.tree = pending_.tree;
  next.change = view_.change;
  // Only now are those forgotten that were struck off: what the database has of them is in the file.
  std::erase_if(next.others, [&](const auto& other) { return view_.find(other.first) == nullptr; });
  if (const Status saved = save(next); !saved) return fail(Code::io, saved.error().message);
  has_committed_ = true;
  return Done{};
}

void Replica::Turns::commit_failed(const Error& error) { (void)fail_turn(unavailable(error)); }

}  // namespace quorate::replicas
