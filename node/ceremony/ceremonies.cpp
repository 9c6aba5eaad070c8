// What all steps share: the roots as the store has them, the time, the transaction.

#include "node/ceremony/ceremonies.h"

#include "crypto/base/probe.h"
#include "platform/text/calendar.h"
#include "proto/ceremony/blame.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::node {

using store::CeremonyState;

Status Ceremonies::start(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  started_s_ = now_ms / 1000;
  QUORATE_TRY(const std::vector<store::RootRow> rows, store_.roots().all());
  for (const store::RootRow& row : rows) stale_.insert(row.name);
  QUORATE_TRY(const auto confirmed, store_.ceremonies().of_state(CeremonyState::confirmed));
  if (!confirmed.empty()) QUORATE_REACHED("ceremonies: confirmed and not active at a start");
  return read_roots();
}

Answered<CeremonyAnswer> Ceremonies::answer(const ceremony::Ask& ask, std::uint64_t now_ms,
                                            std::optional<BackgroundJob>* job) {
  QUORATE_CHECK(update_roots(now_ms));
  QUORATE_CHECK(expire());
  arithmetic_.begin_step(job);
  Reply reply = std::visit([this](const auto& step) { return on(step); }, ask);
  arithmetic_.end_step();
  return reply;
}

Status Ceremonies::tidy(std::uint64_t now_ms) {
  QUORATE_CHECK(update_roots(now_ms));
  QUORATE_CHECK(expire());
  keys_.destroy_marked(now_ms_ / 1000);
  return Done{};
}

Status Ceremonies::update_roots(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  QUORATE_CHECK(read_roots());
  if (is_replica()) {
    catch_up_with_token();
    // An idle replica gets here without watch_clock(), and the clock may have jumped since that.
    if (now_ms != watched_ms_) return Done{};
  }
  const Result<std::uint64_t> now_s = judging_time_s();
  if (!now_s || !is_clock_steady_) return Done{};
  for (const auto& [root_name, root] : roots_) {
    // Where the disk refuses, the root signs nothing all the same, and the next call tries again.
    if (const auto* due = root.retirement_due(*now_s)) (void)retire(root, *due);
  }
  return read_roots();
}

Status Ceremonies::read_roots() {
  for (; !stale_.empty(); stale_.erase(stale_.begin())) {
    QUORATE_TRY(const std::optional<store::RootRow> row, store_.roots().find(*stale_.begin()));
    if (!row) {
      if (is_replica()) follow_root(*stale_.begin(), nullptr);
      continue;
    }
    QUORATE_TRY(HeldRoot root, read_held_root(store_, *row, identity_.public_key()));
    const HeldRoot* before = held(row->name);
    if (before != nullptr && (before->record != root.record || !root.share)) {
      custody_.drop_nonces(before->record.root_id());
    }
    if (is_replica()) {
      follow_root(row->name, &root);
    } else {
      look_for_share_key(root);
    }
    roots_.insert_or_assign(row->name, std::move(root));
    has_changed_ = true;
  }
  return Done{};
}

void Ceremonies::look_for_share_key(HeldRoot& root) {
  const Result<bool> is_there = root.share ? custody_.has_key(root.share->key()) : true;
  if (is_there.value_or(false)) {
    unverified_.erase(root.record.root);
  } else {
    unverified_.insert(root.record.root);
  }
  if (!is_there || !root.share) return;
  if (is_replica()) {
    note_key_at_replica(root, *is_there);
    return;
  }
  if (*is_there == (root.state == HeldRoot::State::active)) return;
  root.state = *is_there ? HeldRoot::State::active : HeldRoot::State::rolled_back;
  root.life.refuses_before = *is_there ? 0 : started_s_;
  has_changed_ = true;
  if (const Status share = root.check_share(); !share) {
    QUORATE_REACHED("ceremonies: rolled back");
    alarms_.push_back(share.error().message);
  }
}

Result<std::string> Ceremonies::state_of(const Row& row) {
  if (row.state != CeremonyState::confirmed) return std::string(name(row.state));
  if (!row.candidate && held(row.root) != nullptr) return "superseded";
  QUORATE_TRY(const bool is_spoiled, store_.marks().has(store::Mark::spoiled, row.id));
  return is_spoiled ? "spoiled" : "confirmed";
}

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Fetch& ask) {
  QUORATE_TRY(std::optional<store::WaitingRow> waiting, store_.consents().waiting(ask.ceremony));
  if (waiting) {
    QUORATE_TRY(std::vector<Bytes> administrators, store_.consents().administrators(waiting->id));
    return ceremony::Certificate{std::move(waiting->body), {}, {}, {}, std::move(administrators)};
  }
  QUORATE_TRY(std::optional<Row> row, store_.ceremonies().certified(ask.ceremony));
  if (!row) {
    QUORATE_TRY(row, find(ask.ceremony));
  }
  ceremony::Certificate known{std::move(row->proposal), std::move(row->hellos),
                              std::move(row->deals), std::move(row->confirms)};
  QUORATE_TRY(known.administrators, store_.consents().administrators(row->id));
  // Before all hellos are known here, at least the own one is.
  if (known.hellos.empty() && row->hello) known.hellos = {*row->hello};
  if (known.deals.empty() && row->deal) {
    QUORATE_TRY(const Proposal proposal, stored_proposal(known.proposal));
    if (!proposal.has_rsa_dealer()) known.deals = {*row->deal};  // else it is the opening
  }
  if (known.confirms.empty() && row->answer && row->state == CeremonyState::confirmed) {
    known.confirms = {*row->answer};
  }
  return known;
}

Answered<Ceremonies::Row> Ceremonies::find(const ceremony::Id& id) {
  QUORATE_TRY(std::optional<Row> row, store_.ceremonies().find(id));
  if (!row) return refuse(Code::ceremony_unknown, "this node knows no ceremony of this id");
  return *std::move(row);
}

const HeldRoot* Ceremonies::held(const std::string& root) const {
  const auto found = roots_.find(root);
  return found == roots_.end() ? nullptr : &found->second;
}

Result<std::uint64_t> Ceremonies::judging_time_s() const {
  QUORATE_TRY(const std::uint64_t time_ms, journal_.judging_time_ms(now_ms_));
  return time_ms / 1000;
}

Status Ceremonies::check_window(const Proposal& proposal) const {
  QUORATE_TRY(const std::uint64_t now_s, judging_time_s());
  if (now_s < proposal.not_before || now_s >= proposal.not_after) {
    return fail(Code::outside_window,
                "the proposal is good from " + std::to_string(proposal.not_before) + " until " +
                    std::to_string(proposal.not_after) + " (unix seconds); here it is " +
                    std::to_string(now_s) + ", which is " +
                    (now_s < proposal.not_before
                         ? calendar::format_span(proposal.not_before - now_s) + " too early"
                         : calendar::format_span(now_s - proposal.not_after) + " too late"));
  }
  return Done{};
}

Signed Ceremonies::sign(std::string_view label, Bytes body) const {
  const ed25519::Signature signature = layout::sign(identity_, label, body);
  return {std::move(body), signature};
}

Status Ceremonies::durably(const std::function<Status()>& writes) {
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(keys_.unmark_destroyed());
  QUORATE_CHECK(writes());
  QUORATE_CHECK(journal_.seal());
  QUORATE_CHECK(transaction.commit());
  keys_.destroy_marked(now_ms_ / 1000);
  return Done{};
}

Status Ceremonies::write_event(const ceremony::Id& id, record::CeremonyEvent event,
                               std::uint64_t epoch, ByteView body) {
  return journal_.ceremony({id, event, epoch, layout::sha256({body})}, now_ms_);
}

// How ceremonies end without a certificate: by a person, by evidence, by their time.

using ceremony::AbortReason;
using store::CeremonyState;
using store::Mark;

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Reject& ask) {
  QUORATE_TRY(std::optional<store::WaitingRow> waiting, store_.consents().waiting(ask.ceremony));
  if (waiting) {
    QUORATE_CHECK(consent_.rejection(ask.ceremony, ask.signature));
    waiting->is_rejected = true;
    if (const auto word = ceremony::decode_retirement(waiting->body))
      waiting->not_after = word->until;
    QUORATE_CHECK(durably([&] { return store_.consents().put(*waiting); }));
    return std::string("rejected");
  }
  QUORATE_TRY(Row row, find(ask.ceremony));
  QUORATE_CHECK(consent_.rejection(ask.ceremony, ask.signature));
  return abort(std::move(row), AbortReason::by_operator);
}

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Evidence& ask) {
  QUORATE_TRY(Row row, find(ask.ceremony));
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  layout::Writer heard;
  for (const Signed& hello : row.hellos) heard.blob(hello.body).raw(hello.signature);
  const auto judge = [proposal, hellos = row.hellos, messages = ask.messages] {
    return ceremony::judge_evidence(proposal, hellos, messages);
  };
  QUORATE_TRY(const std::optional<AbortReason> reason,
              arithmetic_.result_of(proposal, {"evidence", ask.messages, {heard.bytes()}}, judge));
  if (!reason) return std::string(name(row.state));
  if (reason == AbortReason::complaint) {
    QUORATE_REACHED("ceremonies: complaint judged");
  } else if (ask.messages.size() == 2) {
    QUORATE_REACHED("ceremonies: two messages of one member");
  }
  // The share stays: whoever is at fault may yet bring out a confirm, and with it the certificate.
  if (row.state == CeremonyState::confirmed) {
    QUORATE_CHECK(durably([&] { return store_.marks().put({Mark::spoiled, row.id, row.root}); }));
  }
  return abort(std::move(row), *reason);
}

Unexpected<Refusal> Ceremonies::ended(const Row& row) const {
  Refusal over{{Code::ceremony_ended, "this ceremony ended here (" + std::string(name(row.state)) +
                                          "); a new one needs a new proposal"}};
  if (row.answer && ceremony::decode_abort(row.answer->body)) over.evidence = {*row.answer};
  return Unexpected(std::move(over));
}

Ceremonies::Reply Ceremonies::abort(Row row, AbortReason reason) {
  if (row.state == CeremonyState::confirmed || row.state == CeremonyState::active) {
    return refuse(Code::ceremony_ended,
                  "this node has confirmed: nothing but its certificate leads out of that");
  }
  if (row.state != CeremonyState::aborted)
    QUORATE_CHECK(durably([&] { return write_abort(row, reason); }));
  return *row.answer;
}

Status Ceremonies::write_abort(Row& row, AbortReason reason) {
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  const ceremony::Member* self =
      (row.hello ? proposal.target : proposal.base).find(identity_.public_key());
  if (self == nullptr) return fail(Code::io, "a stored ceremony is not this node's");
  row.answer =
      sign(ceremony::abort_label, ceremony::encode(ceremony::Abort{row.id, self->index, reason}));
  row.deals.clear();
  return write_ended(row, proposal);
}

Status Ceremonies::write_ended(Row& row, const Proposal& proposal) {
  row.receive_keys.clear();
  row.state = CeremonyState::aborted;
  QUORATE_CHECK(store_.ceremonies().put(row));
  if (row.hello) {
    QUORATE_CHECK(store_.marks().put({Mark::receive_key_to_destroy, row.id, row.root}));
    // A share may have been sealed, and a crash have come before the confirm. But to an old copy of the
    // database the living share looks just so, and the right copy may still be found.
    const Mark share =
        unverified_.contains(row.root) ? Mark::share_key_unknown : Mark::share_key_to_destroy;
    QUORATE_CHECK(store_.marks().put({share, row.id, row.root, proposal.target.epoch}));
  }
  return write_event(row.id, record::CeremonyEvent::abort, 0, row.answer->body);
}

Status Ceremonies::expire() {
  for (const std::string& root : std::set(unverified_)) look_for_share_key(roots_.at(root));
  const Result<std::uint64_t> now_s = judging_time_s();
  if (!now_s) return Done{};  // a clock that is behind ends nothing
  for (const CeremonyState state : {CeremonyState::hello_sent, CeremonyState::dealt}) {
    QUORATE_TRY(std::vector<Row> rows, store_.ceremonies().of_state(state));
    for (Row& row : rows) {
      const HeldRoot* own = held(row.root);
      if (*now_s >= row.not_after) {
        QUORATE_REACHED("ceremonies: expired");
        QUORATE_CHECK(durably([&] { return write_abort(row, AbortReason::expired); }));
      } else if (own != nullptr && own->state == HeldRoot::State::rolled_back && !is_replica()) {
        // A replica only refuses the steps: it may be the only one that does not see the key.
        QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
        if (proposal.not_before >= started_s_) continue;
        QUORATE_CHECK(durably([&] { return write_abort(row, AbortReason::state_lost); }));
      }
    }
  }
  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (*now_s < row.not_after) continue;
    QUORATE_CHECK(durably([&] { return store_.consents().forget_waiting(row.id); }));
  }
  return Done{};
}

// Where the node has replicas: following the roots that the others change, in the database and in the
// token. A token of several machines may show a new key on one of them before it does on the next.

Status Ceremonies::read_again(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  QUORATE_TRY(const std::vector<store::RootRow> rows, store_.roots().all());
  for (const store::RootRow& row : rows) stale_.insert(row.name);
  // A failover may take back a root that was read in a turn that failed.
  for (const auto& [root_name, root] : roots_) stale_.insert(root_name);
  has_changed_ = true;
  is_destroying_due_ = true;
  // The background jobs of a failed turn were never run, and no step may wait for them.
  arithmetic_.forget_jobs();
  return Done{};
}

void Ceremonies::follow_root(const std::string& root, HeldRoot* next) {
  const HeldRoot* const before = held(root);
  const bool had_share = before != nullptr && before->share;
  if (had_share && next != nullptr && next->share && next->share->key() == before->share->key()) {
    // What the token has said of this key holds. All replicas would wait while it is asked again.
    next->state = before->state;
    next->life.refuses_before = before->life.refuses_before;
    next->key_unseen_since_ms = before->key_unseen_since_ms;
    return;
  }
  if (had_share) custody_.forget(before->share->key());
  if (next != nullptr) {
    look_for_share_key(*next);
  } else if (before != nullptr) {
    custody_.drop_nonces(before->record.root_id());
    unverified_.erase(root);
    roots_.erase(root);
    has_changed_ = true;
  }
}

void Ceremonies::note_key_at_replica(HeldRoot& root, bool is_there) {
  std::optional<std::uint64_t>& since_ms = root.key_unseen_since_ms;
  if (is_there) {
    if (!since_ms) return;
    since_ms.reset();
    root.state = HeldRoot::State::active;
    root.life.refuses_before = 0;
    custody_.forget(root.share->key());
    has_changed_ = true;
    return;
  }
  if (root.state != HeldRoot::State::active) return;
  if (!since_ms || now_ms_ < *since_ms) {
    since_ms = now_ms_;
    custody_.note_share_problem(root.share->key(), root.check_share().error());
    has_changed_ = true;
  } else if (now_ms_ - *since_ms >= key_timeout_ms) {
    root.state = HeldRoot::State::rolled_back;
    root.life.refuses_before = started_s_;
    alarms_.push_back(root.check_share().error().message);
    has_changed_ = true;
  }
}

void Ceremonies::catch_up_with_token() {
  // A token that fails slowly holds up all replicas meanwhile, and no signature waits for destroying.
  const std::uint64_t every_ms = awaits_key() ? 1000 : 15'000;
  if ((awaits_key() || are_keys_left()) &&
      (now_ms_ < keys_sought_ms_ || now_ms_ - keys_sought_ms_ >= every_ms)) {
    keys_sought_ms_ = now_ms_;
    is_destroying_due_ |= are_keys_left();  // a replica that gets no asks never tidies
    for (const std::string& root : std::set(unverified_)) look_for_share_key(roots_.at(root));
  }
  // The replica that ended an epoch may have died before it destroyed the key.
  if (std::exchange(is_destroying_due_, false)) keys_.destroy_marked(now_ms_ / 1000);
}

}  // namespace quorate::node
