// Rules 1 and 2, at the beginning of a turn. Nothing here writes: it changes the view and the next proof,
// and says what is due.

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/printable.h"
#include "node/replication/turns.h"

namespace quorate::replicas {
namespace {

constexpr std::uint64_t heartbeat_ms = 1000;

bool is_former(const Proof& proof, const Id& id) {
  return std::ranges::find(proof.former_ids, id) != proof.former_ids.end();
}

std::int64_t offset_of(std::uint64_t clock_ms, std::uint64_t server_ms) {
  return static_cast<std::int64_t>(clock_ms - server_ms);
}

std::uint64_t distance_ms(std::uint64_t one, std::uint64_t other) {
  return std::max(one, other) - std::min(one, other);
}

Result<std::string> read_again_and_prove(const Proof& proof, store::Database& database,
                                         ledger::Ledger& ledger, const Change& newest) {
  QUORATE_CHECK(ledger.read_again());
  if (QUORATE_PLANTED(unproved_connection)) return std::string();
  return missing_of(proof, database, ledger, newest);
}

}  // namespace

Replica::Turns::Position Replica::Turns::position() const {
  return {locked_.connection, locked_.run, view_.head.round, view_.head.turn};
}

Status Replica::Turns::prove() {
  const Proof& proof = file_.proof();
  if (is_proved_ && left_ == position() && view_.change == proof.change) return Done{};
  is_proved_ = false;
  stale_.ledger = true;
  if (!left_ || left_->connection != locked_.connection || left_->run != locked_.run ||
      left_->turn > view_.head.turn) {
    // It may be another database, and the caller may have read from it outside of a turn.
    stale_ = Stale::all();
    must_confirm_ = true;
  }
  Result<std::string> missing = read_again_and_prove(proof, database_, ledger_, view_.change);
  if (missing) {
    missing_ = std::move(*missing);
  } else if (missing.error().code == Code::ledger_rewritten) {
    missing_ = printable(missing.error().message).substr(0, Row::longest_text);
  } else {
    return Unexpected(missing.error());
  }
  is_proved_ = missing_.empty();
  if (!is_proved_) stale_ = Stale::all();
  return Done{};
}

// Afterwards the view has a row for `next.id`.
Status Replica::Turns::find_place(Proof& next, Due& due) {
  const Row* const row = view_.find(next.id);
  if (start_ == 0) start_ = std::max(next.start, row != nullptr ? row->start : 0) + 1;
  next.start = start_;
  // An earlier process is still in the row where a failover has lost this one's start.
  if (row != nullptr && row->process != process_ && row->start >= start_) is_replaced_ = true;
  if (is_replaced_) {
    return refuse({health::database_unavailable,
                   {Code::ledger_unavailable,
                    "another process has started as replica " + own_.name +
                        " and taken this one's place: stop this one. Each replica needs a name "
                        "and a proof file of its own"}});
  }
  if (row == nullptr) {
    QUORATE_TRY(const bool was_struck_off, is_struck_off(database_, next.id));
    if (was_struck_off && !is_proved_) {
      // The operator has accepted the loss, so the others go on.
      return refuse({health::database_rolled_back,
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
      if (next.former_ids.size() == Proof::most_former_ids) {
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

Status Replica::Turns::check_vacancy(const Proof& next) {
  std::size_t others = 0;
  for (const Row& row : view_.rows) {
    if (is_former(next, row.id)) continue;
    ++others;
    if (row.name != own_.name) continue;
    return refuse(
        {health::proofs_missing,
         {Code::ledger_unavailable,
          "the node has a replica named " + own_.name +
              " already, with another proof file. Give this one a name of its own with `replica` "
              "in node.toml; if that one or its file is gone for good, run `quorate-node database "
              "accept DIR " +
              own_.name + "`"}});
  }
  if (others < health::most_replicas) return Done{};
  return refuse({health::proofs_missing,
                 {Code::ledger_unavailable,
                  "the node has " + std::to_string(others) +
                      " replicas, and can have no more: strike off one that is gone with "
                      "`quorate-node database accept DIR NAME`"}});
}

Status Replica::Turns::note_others(Proof& next, Due& due) {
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

// Rounds are ordered like ballots. A replica that has proved in one never serves in a lower one, and
// a round needs the proofs of all: so of two copies of the database at most one is served from.
void Replica::Turns::settle_round(Proof& next, Due& due) {
  Head& head = view_.head;
  const bool is_new_run = head.round.number == 0 || head.run != locked_.run;
  const bool is_outdated = head.round != next.round && head.round.number <= next.round.number;
  // A snapshot of the server's whole machine brings its run back, too.
  const bool has_gone_back = left_ && left_->round == head.round && left_->turn > head.turn;
  if (is_new_run || is_outdated || has_gone_back) {
    head.round = {std::max(head.round.number, next.round.number) + 1, draw_id(entropy_)};
    head.run = locked_.run;
    due.round = true;
  }
  next.round = head.round;
}

void Replica::Turns::update_own_row(const Proof& next, Due& due) {
  Row& row = *view_.find(next.id);
  Row wanted{.id = next.id,
             .name = own_.name,
             .release = printable(own_.release).substr(0, Row::longest_text),
             .process = process_,
             .start = start_,
             .heard_ms = row.heard_ms,
             .proved = is_proved_ ? next.round.id : Id{},
             .missing = missing_,
             .settings = settings_,
             .clock_offset_ms = row.clock_offset_ms};
  for (const Row& other : view_.rows) {
    if (other.id != next.id) wanted.noted.insert(other.id);
  }
  const std::int64_t offset_ms = offset_of(clock_ms_, locked_.time_ms);
  due.own_row = wanted != row || is_clock_off(offset_ms) != is_clock_off(row.clock_offset_ms);
  is_row_unwritten_ = due.own_row || distance_ms(row.heard_ms, locked_.time_ms) >= heartbeat_ms;
  if (!is_row_unwritten_) return;
  row = std::move(wanted);
  row.heard_ms = locked_.time_ms;
  row.clock_offset_ms = offset_ms;
}

std::optional<Refusal> Replica::Turns::reason_not_to_serve() const {
  if (auto of_all = refusal_of_all(view_, locked_.run)) return of_all;
  if (const auto unaware = unaware_of(view_, file_.proof().id); !unaware.empty()) {
    return Refusal{
        health::proofs_missing,
        {Code::ledger_unavailable,
         "replica " + own_.name + " is new, and serves once all other replicas have noted it. " +
             start_or_strike_off(unaware)}};
  }
  if (is_clock_off(offset_of(clock_ms_, locked_.time_ms))) {
    return Refusal{health::clock_off,
                   {Code::busy, "the clock of replica " + own_.name + " is more than " +
                                    std::to_string(largest_clock_difference_ms / 1000) + " s " +
                                    (clock_ms_ > locked_.time_ms ? "ahead of" : "behind") +
                                    " that of the database's server: set the one that is wrong"}};
  }
  return std::nullopt;
}

// The file's change is that of the last turn which served, unless everything is stale anyway.
Status Replica::Turns::find_stale() {
  const Change& known = file_.proof().change;
  if (view_.change == known || must_confirm_) return Done{};
  QUORATE_TRY(const Topics topics, topics_after(database_, known.number));
  stale_ |= stale_after(topics);
  return Done{};
}

}  // namespace quorate::replicas
