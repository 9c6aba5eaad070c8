// What all steps share: the roots as the store has them, the time, the transaction.

#include "node/ceremony/ceremonies.h"

#include "crypto/base/probe.h"
#include "node/ceremony/admission.h"
#include "platform/text/calendar.h"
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
                                            std::optional<Errand>* errand) {
  QUORATE_CHECK(update_roots(now_ms));
  QUORATE_CHECK(expire());
  arithmetic_.begin_step(errand);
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

}  // namespace quorate::node
