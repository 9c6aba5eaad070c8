#include "node/replication/turns.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "node/replication/planted.h"

namespace quorate::replicas {
namespace {

// Reading everything again verifies all revocation lists. If that outlasted the usual time, the turn
// would fail and leave everything stale, for ever.
store::Server::Patience patience_for(Length length, const Stale& stale) {
  const bool is_all_stale =
      stale.ledger && stale.roots && stale.trust && stale.inbox && stale.cards;
  const bool is_long = length == Length::ceremony || is_all_stale;
  return {.wait_ms = 2000, .idle_ms = is_long ? 120'000U : 10'000U};
}

store::Server& server_of(store::Database& database) {
  QUORATE_INVARIANT(database.server() != nullptr);
  return *database.server();
}

}  // namespace

Replica::Turns::Turns(store::Database& database, ledger::Ledger& ledger, Entropy& entropy, Own own,
                      ProofFile file)
    : database_(database),
      server_(server_of(database)),
      ledger_(ledger),
      entropy_(entropy),
      own_(std::move(own)),
      file_(std::move(file)),
      process_(draw_id(entropy)) {
  database_.watch_commits(this);
}

Replica::Turns::~Turns() {
  database_.watch_commits(nullptr);
  if (has_lock_ && !database_.is_in_transaction()) server_.unlock();
}

Result<Replica::Turn> Replica::Turns::begin(const ledger::Hash& settings, Length length,
                                            std::uint64_t clock_ms) {
  QUORATE_INVARIANT(phase_ == Phase::outside && !database_.is_in_transaction());
  settings_ = settings;
  clock_ms_ = clock_ms;
  Result<Turn> turn = enter(length);
  QUORATE_IF_PLANTED(hello_outside_turn, Planted::give_lock_back(*this, length));
  return turn;
}

Result<Replica::Turn> Replica::Turns::enter(Length length) {
  refusal_.reset();
  has_failed_ = false;
  has_committed_ = false;
  Result<store::Server::Locked> locked = server_.lock(patience_for(length, stale_));
  if (!locked) {
    was_locked_out_ = true;
    if (locked.error().code != Code::busy) return fail_turn(unavailable(locked.error()));
    return refuse({health::database_unavailable, locked.error()});
  }
  locked_ = std::move(*locked);
  clock_at_lock_ms_ = clock_ms_;
  if (std::exchange(was_locked_out_, false)) let_in_ms_ = locked_.time_ms;
  has_lock_ = true;
  phase_ = Phase::admitting;
  Result<Turn> turn = admit();
  if (turn) return turn;
  leave();
  // Admission ended early, and the ledger in memory is no longer that of `left_`.
  if (left_ != position()) is_proved_ = false;
  if (refusal_) return Unexpected(refusal_->error);
  return fail_turn(unavailable(turn.error()));
}

Result<Replica::Turn> Replica::Turns::admit() {
  QUORATE_TRY(View view, read_view(database_));
  if (auto foreign = refusal_of_head(view.head, ledger_.origin())) return fail_turn(*foreign);
  view_ = std::move(view);
  watch_settings_in_force();
  QUORATE_CHECK(prove());

  Proof next = file_.proof();
  Due due;
  QUORATE_CHECK(find_place(next, due));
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
  // The caller may destroy keys on what it reads next, and can't take that back if its commit fails.
  if (due.any() || must_confirm_ || view_.change != next.change) QUORATE_CHECK(commit_own(due));
  must_confirm_ = false;
  return give_turn();
}

Replica::Turn Replica::Turns::give_turn() {
  return {.stale = std::exchange(stale_, {}),
          .settings = view_.head.settings,
          .may_set_settings = may_set_settings(),
          .is_keeper = is_keeper()};
}

// A replica that was refused for old files must not put them in force days later, when the other
// happens to be silent.
void Replica::Turns::watch_settings_in_force() {
  const std::uint64_t first_ms = first_turn_ms_.value_or(locked_.time_ms);
  first_turn_ms_ = first_ms;
  for (const Row& row : view_.rows) {
    if (row.id == file_.proof().id || row.settings != view_.head.settings) continue;
    if (row.heard_ms > first_ms) has_heard_settings_in_force_ = true;
  }
}

bool Replica::Turns::may_set_settings() const {
  if (has_heard_settings_in_force_) return false;
  // What has kept this replica from the lock may have silenced the others, too. Whoever is let in first
  // afterwards must not take the node over with the wrong policy.
  const bool can_tell_silence = is_long_ago(let_in_ms_, locked_.time_ms);
  return std::ranges::none_of(view_.rows, [&](const Row& row) {
    if (row.id == file_.proof().id || row.heard_ms == 0) return false;
    return row.settings == view_.head.settings &&
           !(can_tell_silence && is_long_ago(row.heard_ms, locked_.time_ms));
  });
}

bool Replica::Turns::is_keeper() const {
  for (const Row& row : view_.rows) {
    if (state_of(row, view_, locked_.run, locked_.time_ms) != State::serving) continue;
    return row.id == file_.proof().id;
  }
  return false;
}

Status Replica::Turns::end() {
  QUORATE_INVARIANT(phase_ == Phase::serving && !database_.is_in_transaction());
  if (!has_failed_ && !has_committed_ && !QUORATE_PLANTED(shows_without_turn)) {
    (void)commit_own({});  // a failure is the turn's
  }
  leave();
  if (has_failed_) return fail(Code::ledger_unavailable, refusal_->error.message);
  return Done{};
}

void Replica::Turns::leave() {
  server_.unlock();
  has_lock_ = false;
  phase_ = Phase::outside;
}

Unexpected<Error> Replica::Turns::refuse(Refusal refusal) {
  refusal.error.message = printable(refusal.error.message);
  refusal_ = std::move(refusal);
  return Unexpected(refusal_->error);
}

Unexpected<Error> Replica::Turns::fail_turn(Refusal refusal) {
  // What fails after the first failure follows from it.
  if (std::exchange(has_failed_, true)) return Unexpected(refusal_->error);
  is_proved_ = false;
  must_confirm_ = true;
  stale_ = Stale::all();
  return refuse(std::move(refusal));
}

Refusal Replica::Turns::unavailable(const Error& cause) {
  return {health::database_unavailable, {Code::ledger_unavailable, cause.message}};
}

std::vector<health::Fault> Replica::Turns::faults() const {
  std::vector<health::Fault> faults;
  const Row* const own = view_.find(file_.proof().id);
  if (refusal_) {
    faults.push_back({std::string(refusal_->fault), "", refusal_->error.message, true});
    // What is known of the others may be old, or is the reason itself.
    if (refusal_->fault != health::clock_off) return faults;
  } else if (own != nullptr && own->settings != view_.head.settings) {
    faults.push_back({std::string(health::settings_differ), "",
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

std::vector<health::Replica> Replica::Turns::all() const {
  // While the server is away the view grows old, and the others must not be shown as serving for ever.
  const std::uint64_t server_ms =
      locked_.time_ms + (clock_ms_ - std::min(clock_ms_, clock_at_lock_ms_));
  std::vector<health::Replica> known = replicas_in(view_, locked_.run, server_ms, file_.proof().id);
  auto self = std::ranges::lower_bound(known, own_.name, {}, &health::Replica::name);
  if (self == known.end() || self->name != own_.name) self = known.emplace(self);
  if (!self->is_self) *self = {own_.name, "", own_.release, locked_.time_ms / 1000, true};
  self->state = word_for(own_state());
  return known;
}

State Replica::Turns::own_state() const {
  if (!missing_.empty()) return State::halted;
  if (has_failed_) return State::waiting;
  const Row* const row = view_.find(file_.proof().id);
  if (row == nullptr) return State::joining;
  const State state = state_of(*row, view_, locked_.run, locked_.time_ms);
  // Its row does not show that it has not got the lock, or that another process has its place.
  return refusal_ && (state == State::serving || state == State::silent) ? State::waiting : state;
}

}  // namespace quorate::replicas
