#include "node/replication/locked_transactions.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "node/replication/planted.h"

namespace quorate::replication {
namespace {

// Reading everything again verifies all revocation lists. If that outlasted the usual time, the
// turn would fail and leave everything stale, for ever.
sql::Server::Timeouts timeouts_for(Length length, const Stale& stale) {
  const bool is_all_stale =
      stale.ledger && stale.roots && stale.trust && stale.inbox && stale.cards;
  const bool is_long = length == Length::ceremony || is_all_stale;
  return {.wait_ms = 2000, .idle_ms = is_long ? 120'000U : 10'000U};
}

sql::Server& server_of(sql::Database& database) {
  QUORATE_INVARIANT(database.server() != nullptr);
  return *database.server();
}

constexpr std::uint64_t heartbeat_ms = 1000;

bool is_former(const Proof& proof, const Id& id) {
  return std::ranges::find(proof.former_ids, id) != proof.former_ids.end();
}

std::int64_t offset_of(std::uint64_t clock_ms, std::uint64_t server_ms) {
  return static_cast<std::int64_t>(clock_ms - server_ms);
}

std::uint64_t distance_ms(std::uint64_t time_ms, std::uint64_t other) {
  return std::max(time_ms, other) - std::min(time_ms, other);
}

Result<std::string> read_again_and_prove(const Proof& proof, sql::Database& database,
                                         ledger::Ledger& ledger, const Change& newest) {
  QUORATE_CHECK(ledger.read_again());
  if (QUORATE_PLANTED(unproved_connection)) return std::string();
  return missing_of(proof, database, ledger, newest);
}

}  // namespace

Replica::LockedTransactions::LockedTransactions(sql::Database& database, ledger::Ledger& ledger,
                                                Entropy& entropy, Own own, ProofFile file)
    : database_(database),
      server_(server_of(database)),
      ledger_(ledger),
      entropy_(entropy),
      own_(std::move(own)),
      file_(std::move(file)),
      process_(draw_id(entropy)) {
  database_.watch_commits(this);
}

Replica::LockedTransactions::~LockedTransactions() {
  database_.watch_commits(nullptr);
  if (has_lock_ && !database_.is_in_transaction()) server_.unlock();
}

Result<Replica::LockedTransaction> Replica::LockedTransactions::begin(const ledger::Hash& settings,
                                                                      Length length,
                                                                      std::uint64_t clock_ms) {
  QUORATE_INVARIANT(phase_ == Phase::outside && !database_.is_in_transaction());
  settings_ = settings;
  clock_ms_ = clock_ms;
  Result<LockedTransaction> transaction = enter(length);
  QUORATE_IF_PLANTED(hello_outside_turn, Planted::give_lock_back(*this, length));
  return transaction;
}

Result<Replica::LockedTransaction> Replica::LockedTransactions::enter(Length length) {
  refusal_.reset();
  has_failed_ = false;
  has_committed_ = false;
  Result<sql::Server::Locked> locked = server_.lock(timeouts_for(length, stale_));
  if (!locked) {
    was_locked_out_ = true;
    if (locked.error().code != Code::busy) return fail_transaction(unavailable(locked.error()));
    return refuse({wire::FaultCode::database_unavailable, locked.error()});
  }
  locked_ = std::move(*locked);
  clock_at_lock_ms_ = clock_ms_;
  if (std::exchange(was_locked_out_, false)) let_in_ms_ = locked_.time_ms;
  has_lock_ = true;
  phase_ = Phase::admitting;
  Result<LockedTransaction> transaction = admit();
  if (transaction) return transaction;
  leave();
  // Admission ended early, and the ledger in memory is no longer that of `left_`.
  if (left_ != position()) is_proved_ = false;
  if (refusal_) return Unexpected(refusal_->error);
  return fail_transaction(unavailable(transaction.error()));
}

Result<Replica::LockedTransaction> Replica::LockedTransactions::admit() {
  QUORATE_TRY(View view, read_view(database_));
  if (auto foreign = refusal_of_head(view.head, ledger_.origin()))
    return fail_transaction(*foreign);
  view_ = std::move(view);
  watch_settings_in_force();
  QUORATE_CHECK(prove());

  Proof next = file_.proof();
  Due due;
  QUORATE_CHECK(find_position(next, due));
  QUORATE_CHECK(note_others(next, due));
  settle_round(next, due);
  update_own_row(next, due);
  QUORATE_CHECK(save(next));
  left_ = position();

  if (auto reason = reason_not_to_serve()) {
    if (due.any() || is_row_unwritten_) QUORATE_CHECK(commit_own(due));
    return refuse(std::move(*reason));
  }
  QUORATE_CHECK(find_stale());
  phase_ = Phase::serving;
  // The caller may destroy keys on what it reads next, and can't take that back if its commit
  // fails.
  if (due.any() || must_confirm_ || view_.change != next.change) QUORATE_CHECK(commit_own(due));
  must_confirm_ = false;
  return grant_transaction();
}

Replica::LockedTransaction Replica::LockedTransactions::grant_transaction() {
  return {.stale = std::exchange(stale_, {}),
          .settings = view_.head.settings,
          .may_set_settings = may_set_settings(),
          .is_keeper = is_keeper()};
}

// A replica that was refused for old files must not put them in force days later, when the other
// happens to be silent.
void Replica::LockedTransactions::watch_settings_in_force() {
  const std::uint64_t first_ms = first_transaction_ms_.value_or(locked_.time_ms);
  first_transaction_ms_ = first_ms;
  for (const Row& row : view_.rows) {
    if (row.id == file_.proof().id || row.settings != view_.head.settings) continue;
    if (row.last_seen_ms > first_ms) has_seen_settings_in_force_ = true;
  }
}

bool Replica::LockedTransactions::may_set_settings() const {
  if (has_seen_settings_in_force_) return false;
  // What has kept this replica from the lock may have silenced the others, too. Whoever is let in
  // first afterwards must not take the node over with the wrong policy.
  const bool can_detect_silence = is_long_ago(let_in_ms_, locked_.time_ms);
  return std::ranges::none_of(view_.rows, [&](const Row& row) {
    if (row.id == file_.proof().id || row.last_seen_ms == 0) return false;
    return row.settings == view_.head.settings &&
           !(can_detect_silence && is_long_ago(row.last_seen_ms, locked_.time_ms));
  });
}

bool Replica::LockedTransactions::is_keeper() const {
  for (const Row& row : view_.rows) {
    if (state_of(row, view_, locked_.run, locked_.time_ms) != State::serving) continue;
    return row.id == file_.proof().id;
  }
  return false;
}

Status Replica::LockedTransactions::end() {
  QUORATE_INVARIANT(phase_ == Phase::serving && !database_.is_in_transaction());
  if (!has_failed_ && !has_committed_ && !QUORATE_PLANTED(shows_without_turn)) {
    (void)commit_own({});  // a failure is the turn's
  }
  leave();
  if (has_failed_) return fail(Code::ledger_unavailable, refusal_->error.message);
  return Done{};
}

void Replica::LockedTransactions::leave() {
  server_.unlock();
  has_lock_ = false;
  phase_ = Phase::outside;
}

Unexpected<Error> Replica::LockedTransactions::refuse(Refusal refusal) {
  refusal.error.message = printable(refusal.error.message);
  refusal_ = std::move(refusal);
  return Unexpected(refusal_->error);
}

Unexpected<Error> Replica::LockedTransactions::fail_transaction(Refusal refusal) {
  // What fails after the first failure follows from it.
  if (std::exchange(has_failed_, true)) return Unexpected(refusal_->error);
  is_proved_ = false;
  must_confirm_ = true;
  stale_ = Stale::all();
  return refuse(std::move(refusal));
}

Refusal Replica::LockedTransactions::unavailable(const Error& cause) {
  return {wire::FaultCode::database_unavailable, {Code::ledger_unavailable, cause.message}};
}

std::vector<wire::HealthFault> Replica::LockedTransactions::faults() const {
  std::vector<wire::HealthFault> faults;
  const Row* const own = view_.find(file_.proof().id);
  if (refusal_) {
    faults.push_back({refusal_->fault, "", refusal_->error.message, true});
    // What is known of the others may be old, or is the reason itself.
    if (refusal_->fault != wire::FaultCode::clock_off) return faults;
  } else if (own != nullptr && own->settings != view_.head.settings) {
    faults.push_back({wire::FaultCode::settings_differ, "",
                      "the policy, clients or `address` of replica " + own_.name +
                          " are not those in force at the node: give all replicas the same files, "
                          "and reload each",
                      true});
  }
  for (const Row& row : view_.rows) {
    if (&row == own) continue;
    auto warning = warning_about(row, state_of(row, view_, locked_.run, locked_.time_ms));
    if (warning) faults.push_back(std::move(*warning));
  }
  return faults;
}

std::vector<wire::ReplicaHealth> Replica::LockedTransactions::all() const {
  // While the server is away the view grows old, and the others must not be shown as serving for
  // ever.
  const std::uint64_t server_ms =
      locked_.time_ms + (clock_ms_ - std::min(clock_ms_, clock_at_lock_ms_));
  std::vector<wire::ReplicaHealth> known =
      replicas_in(view_, locked_.run, server_ms, file_.proof().id);
  auto self = std::ranges::lower_bound(known, own_.name, {}, &wire::ReplicaHealth::name);
  if (self == known.end() || self->name != own_.name) self = known.emplace(self);
  if (!self->is_self) *self = {own_.name, {}, own_.release, locked_.time_ms / 1000, true};
  self->state = own_state();
  return known;
}

State Replica::LockedTransactions::own_state() const {
  if (!missing_.empty()) return State::halted;
  if (has_failed_) return State::waiting;
  const Row* const row = view_.find(file_.proof().id);
  if (row == nullptr) return State::joining;
  const State state = state_of(*row, view_, locked_.run, locked_.time_ms);
  // Its row does not show that it has not got the lock, or that another process has its place.
  return refusal_ && (state == State::serving || state == State::silent) ? State::waiting : state;
}

// Rules 1 and 2, at the beginning of a turn. Nothing here writes: it changes the view and the next
// proof, and says what is due.

Replica::LockedTransactions::Position Replica::LockedTransactions::position() const {
  return {locked_.connection, locked_.run, view_.head.round, view_.head.commit_number};
}

Status Replica::LockedTransactions::prove() {
  const Proof& proof = file_.proof();
  if (is_proved_ && left_ == position() && view_.change == proof.change) return Done{};
  is_proved_ = false;
  stale_.ledger = true;
  if (!left_ || left_->connection != locked_.connection || left_->run != locked_.run ||
      left_->commit_number > view_.head.commit_number) {
    // It may be another database, and the caller may have read from it outside of a turn.
    stale_ = Stale::all();
    must_confirm_ = true;
  }
  Result<std::string> missing = read_again_and_prove(proof, database_, ledger_, view_.change);
  if (missing) {
    missing_ = std::move(*missing);
  } else if (missing.error().code == Code::ledger_rewritten) {
    missing_ = printable(missing.error().message).substr(0, Row::max_text_length);
  } else {
    return Unexpected(missing.error());
  }
  is_proved_ = missing_.empty();
  if (!is_proved_) stale_ = Stale::all();
  return Done{};
}

// Afterwards the view has a row for `next.id`.
Status Replica::LockedTransactions::find_position(Proof& next, Due& due) {
  const Row* const row = view_.find(next.id);
  if (start_ == 0) start_ = std::max(next.start, row != nullptr ? row->start : 0) + 1;
  next.start = start_;
  // An earlier process is still in the row where a failover has lost this one's start.
  if (row != nullptr && row->process != process_ && row->start >= start_) is_replaced_ = true;
  if (is_replaced_) {
    return refuse({wire::FaultCode::database_unavailable,
                   {Code::ledger_unavailable,
                    "another process has started as replica " + own_.name +
                        " and taken this one's place: stop this one. Each replica needs a name "
                        "and a proof file of its own"}});
  }
  if (row == nullptr) {
    QUORATE_TRY(const bool was_struck_off, is_struck_off(database_, next.id));
    if (was_struck_off && !is_proved_) {
      // The operator has accepted the loss, so the others go on.
      return refuse({wire::FaultCode::database_rolled_back,
                     {Code::rolled_back,
                      "replica " + own_.name +
                          " was struck off, and the database lacks commits that it has seen: " +
                          missing_ + ". The node has forgotten what it may have signed. Keep " +
                          file_.path().filename().string() +
                          ", stop this replica, and have the node's ledger audited"}});
    }
    // One that misses commits must be heard, whoever has its name.
    if (is_proved_) QUORATE_CHECK(check_vacancy(next));
    if (was_struck_off) {
      if (next.former_ids.size() == Proof::max_former_ids) {
        next.former_ids.erase(next.former_ids.begin());
      }
      next.former_ids.push_back(next.id);
      next.id = draw_id(entropy_);
    }
    view_.add({.id = next.id, .name = own_.name});
  }
  // This replica's proof covers all that it knew under those ids.
  for (const Id& former : next.former_ids) {
    if (std::erase_if(view_.rows, [&](const Row& other) { return other.id == former; }) > 0) {
      due.struck_off.push_back(former);
    }
  }
  return Done{};
}

Status Replica::LockedTransactions::check_vacancy(const Proof& next) {
  std::size_t others = 0;
  for (const Row& row : view_.rows) {
    if (is_former(next, row.id)) continue;
    ++others;
    if (row.name != own_.name) continue;
    return refuse(
        {wire::FaultCode::proofs_missing,
         {Code::ledger_unavailable,
          "the node has a replica named " + own_.name +
              " already, with another proof file. Give this one a name of its own with `replica` "
              "in node.toml; if that one or its file is gone for good, run `quorate-node database "
              "accept DIR " +
              own_.name + "`"}});
  }
  if (others < wire::max_replicas) return Done{};
  return refuse(
      {wire::FaultCode::proofs_missing,
       {Code::ledger_unavailable, "the node has " + std::to_string(others) +
                                      " replicas, and can have no more: remove one that is gone "
                                      "with `quorate-node database accept DIR NAME`"}});
}

Status Replica::LockedTransactions::note_others(Proof& next, Due& due) {
  for (const auto& [id, name] : next.others) {
    if (view_.find(id) != nullptr) continue;
    QUORATE_TRY(const bool was_struck_off, is_struck_off(database_, id));
    if (was_struck_off) continue;
    // The database is older than that replica, which may be the only one to know what else is gone.
    view_.add({.id = id, .name = name});
    due.added.push_back(id);
  }
  for (const Row& row : view_.rows) {
    if (row.id != next.id) next.others.insert_or_assign(row.id, row.name);
  }
  return Done{};
}

// Rounds are ordered like ballots. A replica that has proved in one never serves in a lower one,
// and a round needs the proofs of all: so of two copies of the database at most one is served from.
void Replica::LockedTransactions::settle_round(Proof& next, Due& due) {
  Head& head = view_.head;
  const bool is_new_run = head.round.number == 0 || head.run != locked_.run;
  const bool is_outdated = head.round != next.round && head.round.number <= next.round.number;
  // A snapshot of the server's whole machine brings its run back, too.
  const bool has_gone_back =
      left_ && left_->round == head.round && left_->commit_number > head.commit_number;
  if (is_new_run || is_outdated || has_gone_back) {
    head.round = {std::max(head.round.number, next.round.number) + 1, draw_id(entropy_)};
    head.run = locked_.run;
    due.round = true;
  }
  next.round = head.round;
}

void Replica::LockedTransactions::update_own_row(const Proof& next, Due& due) {
  Row& row = *view_.find(next.id);
  Row wanted{.id = next.id,
             .name = own_.name,
             .release = printable(own_.release).substr(0, Row::max_text_length),
             .process = process_,
             .start = start_,
             .last_seen_ms = row.last_seen_ms,
             .proved = is_proved_ ? next.round.id : Id{},
             .missing = missing_,
             .settings = settings_,
             .clock_offset_ms = row.clock_offset_ms};
  for (const Row& other : view_.rows) {
    if (other.id != next.id) wanted.noted.insert(other.id);
  }
  const std::int64_t offset_ms = offset_of(clock_ms_, locked_.time_ms);
  due.own_row = wanted != row || is_clock_off(offset_ms) != is_clock_off(row.clock_offset_ms);
  is_row_unwritten_ = due.own_row || distance_ms(row.last_seen_ms, locked_.time_ms) >= heartbeat_ms;
  if (!is_row_unwritten_) return;
  row = std::move(wanted);
  row.last_seen_ms = locked_.time_ms;
  row.clock_offset_ms = offset_ms;
}

std::optional<Refusal> Replica::LockedTransactions::reason_not_to_serve() const {
  if (auto of_all = refusal_of_all(view_, locked_.run)) return of_all;
  if (const auto unaware = unaware_of(view_, file_.proof().id); !unaware.empty()) {
    return Refusal{
        wire::FaultCode::proofs_missing,
        {Code::ledger_unavailable,
         "replica " + own_.name + " is new, and serves once all other replicas have noted it. " +
             start_or_strike_off(unaware)}};
  }
  if (is_clock_off(offset_of(clock_ms_, locked_.time_ms))) {
    return Refusal{wire::FaultCode::clock_off,
                   {Code::busy, "the clock of replica " + own_.name + " is more than " +
                                    std::to_string(max_clock_difference_ms / 1000) + " s " +
                                    (clock_ms_ > locked_.time_ms ? "ahead of" : "behind") +
                                    " that of the database's server: set the one that is wrong"}};
  }
  return std::nullopt;
}

// The file's change is that of the last turn which served, unless everything is stale anyway.
Status Replica::LockedTransactions::find_stale() {
  const Change& known = file_.proof().change;
  if (view_.change == known || must_confirm_) return Done{};
  QUORATE_TRY(const Topics topics, topics_after(database_, known.number));
  stale_ |= stale_after(topics);
  return Done{};
}

// Rules 1 and 3, in each transaction of a turn.

Status Replica::LockedTransactions::save(const Proof& proof) {
  const Status saved = file_.save(proof);
  if (saved) return Done{};
  return fail_transaction({wire::FaultCode::disk_unwritable,
                           {Code::ledger_unavailable,
                            "replica " + own_.name + " can't write its proof file (" +
                                saved.error().message + "): make room on its disk, or repair it"}});
}

Status Replica::LockedTransactions::commit_own(const Due& due) {
  const Status committed = in_transaction(database_, [&] { return write_due(due); });
  if (committed) return Done{};
  return fail_transaction(unavailable(committed.error()));
}

Status Replica::LockedTransactions::write_due(const Due& due) {
  pending_.is_own = true;
  if (due.round) QUORATE_CHECK(put_round(database_, view_.head.round, view_.head.run));
  for (const Id& id : due.added) QUORATE_CHECK(put_row(database_, *view_.find(id)));
  for (const Id& id : due.struck_off) QUORATE_CHECK(put_struck_off(database_, id));
  return Done{};
}

Status Replica::LockedTransactions::set_settings(const ledger::Hash& settings) {
  QUORATE_INVARIANT(phase_ == Phase::serving && database_.is_in_transaction());
  QUORATE_CHECK(put_settings(database_, settings));
  pending_.settings = settings;
  return Done{};
}

// The caller of a Database knows its failures as `io`.
Status Replica::LockedTransactions::before_begin() {
  QUORATE_IF_PLANTED(hello_outside_turn, Planted::take_lock_again(*this));
  if (phase_ == Phase::outside)
    return fail(
        Code::io,
        "internal error: a replica may write only while it holds the lock; please report this");
  if (has_failed_) return fail(Code::io, refusal_->error.message);
  pending_ = {};
  return Done{};
}

Status Replica::LockedTransactions::before_commit() {
  const Status completed = complete_transaction();
  if (completed) return Done{};
  return fail(Code::io, fail_transaction(unavailable(completed.error())).value().message);
}

Status Replica::LockedTransactions::complete_transaction() {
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
      return fail(Code::io,
                  "the ledger was changed without the replicas' lock: the database no longer has "
                  "the records that this replica has seen. The write was not committed; find out "
                  "what else writes to the database");
    }
  }
  if (is_row_unwritten_ || pending_.settings) {
    Row row = *view_.find(proof.id);
    row.settings = pending_.settings.value_or(row.settings);
    QUORATE_CHECK(put_row(database_, row));
  }
  return count_commit(database_);
}

Status Replica::LockedTransactions::after_commit() {
  Proof next = file_.proof();
  left_->commit_number = ++view_.head.commit_number;
  is_row_unwritten_ = false;
  if (pending_.change) view_.change = *pending_.change;
  if (pending_.settings) view_.head.settings = view_.find(next.id)->settings = *pending_.settings;
  // A replica that refuses shows nothing. If it noted the ledger of a wrong database, it would
  // later refuse the right one.
  if (phase_ != Phase::serving) return Done{};

  next.tree = pending_.tree;
  next.change = view_.change;
  // Only now are those forgotten that were struck off: what the database has of them is in the
  // file.
  std::erase_if(next.others, [&](const auto& other) { return view_.find(other.first) == nullptr; });
  if (const Status saved = save(next); !saved) return fail(Code::io, saved.error().message);
  has_committed_ = true;
  return Done{};
}

void Replica::LockedTransactions::commit_failed(const Error& error) {
  (void)fail_transaction(unavailable(error));
}

}  // namespace quorate::replication
