#include "node/ceremony/held_root.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/proposal.h"
#include "proto/statement/statement.h"

namespace quorate::node {

using ceremony::Retirement;
using ceremony::TakenRetirement;

namespace {

Status read_retirements(store::Store& store, StoredRoot& root) {
  QUORATE_TRY(const auto rows, store.retirements().of_root(root.record.root_id()));
  for (const store::RetirementRow& row : rows) {
    const Result<Retirement> retirement = ceremony::decode_retirement(row.body);
    if (!retirement)
      return fail(Code::io, "a stored retirement of " + root.record.root +
                                " is damaged in the node's database; replace the node, and never "
                                "restore it from a backup");
    if (retirement->what == Retirement::What::take_back) continue;
    const Bytes take_back_body = encode(Retirement{Retirement::What::take_back, retirement->root_id,
                                                   retirement->from, retirement->until});
    const bool is_taken_back = std::any_of(
        rows.begin(), rows.end(), [&](const auto& other) { return other.body == take_back_body; });
    root.lifecycle.retirements.push_back({*retirement, row.ends, is_taken_back});
    if (row.is_done) root.state = StoredRoot::State::retired;
  }
  std::stable_sort(
      root.lifecycle.retirements.begin(), root.lifecycle.retirements.end(),
      [](const auto& a, const auto& b) { return a.retirement.from < b.retirement.from; });
  return Done{};
}

Result<std::uint64_t> greatest_marked(store::Store& store, store::Mark mark,
                                      const std::string& root) {
  QUORATE_TRY(const auto rows, store.marks().of_root(mark, root));
  std::uint64_t greatest = 0;
  for (const store::MarkRow& row : rows) greatest = std::max(greatest, row.number);
  return greatest;
}

}  // namespace

Result<StoredRoot> read_stored_root(store::Store& store, const store::RootRow& row,
                                    const ed25519::Point& identity) {
  const auto damaged = fail(Code::io, "the stored record of root " + row.name +
                                          " is damaged in the node's database; replace the node, "
                                          "and never restore it from a backup");
  Result<ceremony::EpochRecord> record = ceremony::decode_epoch_record(row.record);
  if (!record || record->root_id() != row.root_id) return damaged;
  StoredRoot root{*std::move(record), StoredRoot::State::active, {row.ceremony}};
  const ceremony::Member* self = root.record.members.find(identity);
  if (!row.share) {
    root.state = self == nullptr ? StoredRoot::State::removed : StoredRoot::State::share_missing;
  } else if (self == nullptr) {
    return fail(Code::io, "this node's identity is not a member of its own root " + row.name +
                              ": its key and database are from different nodes, or damaged; "
                              "correct the mix-up or replace the node, never restore a backup");
  } else {
    root.share = StoredRoot::Share{self->index, std::nullopt, *row.share};
    if (const auto* commitments = std::get_if<dkg::Commitments>(&root.record.key)) {
      QUORATE_TRY(root.share->verification_share, dkg::evaluate(*commitments, self->index));
    }
  }
  QUORATE_TRY(const auto creating_ceremony, store.ceremonies().find(row.ceremony));
  if (creating_ceremony) {
    const Result<ceremony::Proposal> proposal =
        ceremony::decode_proposal(creating_ceremony->proposal);
    if (!proposal) return damaged;
    root.lifecycle.kind = proposal->kind_byte();
    root.lifecycle.not_before = proposal->not_before;
  }
  QUORATE_TRY(root.lifecycle.forgotten_epoch,
              greatest_marked(store, store::Mark::forgotten, row.name));
  QUORATE_TRY(root.timed_until, greatest_marked(store, store::Mark::timed, row.name));
  QUORATE_CHECK(read_retirements(store, root));
  QUORATE_TRY(const auto handovers, store.handovers().of_root(row.root_id));
  for (const store::HandOverRow& handover : handovers) {
    if (handover.state == store::HandOverRow::State::waiting)
      root.lifecycle.handovers.push_back({handover.transcript, handover.since_s});
  }
  return root;
}

Status StoredRoot::check_share() const {
  switch (state) {
    case State::active:
      if (!key_unseen_since_ms) break;
      return fail(Code::custody_unavailable,
                  "the token does not show this replica the key of the share of root " +
                      record.root +
                      " yet: if that lasts, check that all replicas use one token, not copies");
    case State::share_missing:
      return fail(Code::share_missing,
                  "this node lost its share of root " + record.root +
                      ": it takes part again after a repair (`quorate root repair`)");
    case State::rolled_back:
      if (key_unseen_since_ms) {
        return fail(Code::rolled_back,
                    "the token still does not show this replica the key of the share of root " +
                        record.root +
                        ": if another replica signs with it, give this one the same token; if none "
                        "does, `quorate root repair` gives the node a new share");
      }
      return fail(
          Code::rolled_back,
          "the token no longer has the key of this node's share of root " + record.root +
              ", so its database is an old copy: `quorate root repair` gives it a new share");
    case State::removed:
      return fail(Code::not_a_member,
                  "this node is not a member of root " + record.root + " any more");
    case State::retired: return fail(Code::root_retired, "root " + record.root + " is retired");
  }
  return Done{};
}

Status StoredRoot::check_handed_over() const {
  if (lifecycle.handovers.empty()) return Done{};
  return fail(Code::handover_pending,
              "this node waits to learn from the former members of root " + record.root +
                  " what is revoked, released or retired: `quorate root handover " + record.root +
                  "` tells it");
}

custody::ShareRef StoredRoot::share_ref() const {
  QUORATE_INVARIANT(share && share->verification_share);
  return {record.root_id(),   frost::Epoch{record.members.epoch}, share->holder,
          record.group_key(), *share->verification_share,         share->key(),
          share->sealed.blob};
}

custody::RsaShareRef StoredRoot::rsa_share() const {
  return {record.root_id(), frost::Epoch{record.members.epoch},
          share->holder,    record.rsa_key().sharing,
          share->key(),     share->sealed.blob};
}

const TakenRetirement* StoredRoot::turned_off_by(std::uint64_t now_s) const {
  const TakenRetirement* last = nullptr;
  for (const TakenRetirement& accepted : lifecycle.retirements) {
    if (accepted.is_taken_back || now_s < accepted.retirement.from) continue;
    if (accepted.retirement.what == Retirement::What::retire || now_s < accepted.ends)
      last = &accepted;
  }
  return last;
}

const TakenRetirement* StoredRoot::retirement_due(std::uint64_t now_s) const {
  if (state == State::retired) return nullptr;
  for (const TakenRetirement& accepted : lifecycle.retirements) {
    const bool is_permanent = accepted.retirement.what == Retirement::What::retire;
    if (is_permanent && !accepted.is_taken_back && now_s >= accepted.ends) return &accepted;
  }
  return nullptr;
}

std::uint64_t StoredRoot::refresh_due(std::uint64_t every_s, std::uint64_t now_s) const {
  // Whoever imported a key has seen all of its first shares, so a refresh is due immediately.
  const bool is_import_epoch = lifecycle.kind == static_cast<std::uint8_t>(ceremony::Kind::import);
  if (state != State::active || (every_s == 0 && !is_import_epoch)) return 0;
  // A stored time far in the future was written while the clocks were wrong. It is ignored, so that
  // it can't postpone refreshes.
  const std::uint64_t latest = now_s + statement::clock_skew_s;
  const std::uint64_t old_at =
      is_import_epoch || lifecycle.not_before > latest ? 1 : lifecycle.not_before + every_s;
  return std::max(old_at,
                  timed_until > latest + ceremony::timed_refresh_window_s ? 0 : timed_until);
}

wire::RootState reported_state(StoredRoot::State state) {
  switch (state) {
    case StoredRoot::State::active: return wire::RootState::active;
    case StoredRoot::State::share_missing: return wire::RootState::share_missing;
    case StoredRoot::State::rolled_back: return wire::RootState::rolled_back;
    case StoredRoot::State::removed: return wire::RootState::removed;
    case StoredRoot::State::retired: return wire::RootState::retired;
  }
  QUORATE_INVARIANT(false);
}

Status StoredRoots::mark_all_stale() {
  QUORATE_TRY(const std::vector<store::RootRow> rows, store_.roots().all());
  for (const store::RootRow& row : rows) stale_.insert(row.name);
  // Cached roots are included, because a database failover may have removed a root that was read
  // during a failed locked transaction.
  for (const auto& [root_name, root] : roots_) stale_.insert(root_name);
  has_changed_ = true;
  return Done{};
}

Status StoredRoots::read(std::uint64_t now_ms) {
  for (; !stale_.empty(); stale_.erase(stale_.begin())) {
    QUORATE_TRY(const std::optional<store::RootRow> row, store_.roots().find(*stale_.begin()));
    if (!row) {
      if (is_replica()) follow_root(*stale_.begin(), nullptr, now_ms);
      continue;
    }
    QUORATE_TRY(StoredRoot root, read_stored_root(store_, *row, self_));
    const StoredRoot* before = find(row->name);
    if (before != nullptr && (before->record != root.record || !root.share)) {
      custody_.drop_nonces(before->record.root_id());
    }
    if (is_replica()) {
      follow_root(row->name, &root, now_ms);
    } else {
      poll_share_key(root, now_ms);
    }
    roots_.insert_or_assign(row->name, std::move(root));
    has_changed_ = true;
  }
  return Done{};
}

const StoredRoot* StoredRoots::find(const std::string& root) const {
  const auto found = roots_.find(root);
  return found == roots_.end() ? nullptr : &found->second;
}

void StoredRoots::poll_keys(std::uint64_t now_ms) {
  for (const std::string& root : std::set(unverified_)) poll_share_key(roots_.at(root), now_ms);
}

void StoredRoots::poll_share_key(StoredRoot& root, std::uint64_t now_ms) {
  const Result<bool> is_visible = root.share ? custody_.has_key(root.share->key()) : true;
  if (is_visible.value_or(false)) {
    unverified_.erase(root.record.root);
  } else {
    unverified_.insert(root.record.root);
  }
  // An error from the token does not show that the key is gone, so it leaves the state unchanged.
  if (!is_visible || !root.share) return;
  if (is_replica()) {
    note_key_at_replica(root, *is_visible, now_ms);
    return;
  }
  if (*is_visible == (root.state == StoredRoot::State::active)) return;
  root.state = *is_visible ? StoredRoot::State::active : StoredRoot::State::rolled_back;
  root.lifecycle.refuses_before = *is_visible ? 0 : started_s_;
  has_changed_ = true;
  if (const Status share = root.check_share(); !share) {
    QUORATE_REACHED("ceremonies: rolled back");
    alarms_.push_back(share.error().message);
  }
}

void StoredRoots::follow_root(const std::string& root, StoredRoot* next, std::uint64_t now_ms) {
  const StoredRoot* const before = find(root);
  const bool had_share = before != nullptr && before->share;
  if (had_share && next != nullptr && next->share && next->share->key() == before->share->key()) {
    // The key is unchanged, so the token's last response still applies. Querying it again would
    // block all replicas.
    next->state = before->state;
    next->lifecycle.refuses_before = before->lifecycle.refuses_before;
    next->key_unseen_since_ms = before->key_unseen_since_ms;
    return;
  }
  if (had_share) custody_.forget(before->share->key());
  if (next != nullptr) {
    poll_share_key(*next, now_ms);
  } else if (before != nullptr) {
    custody_.drop_nonces(before->record.root_id());
    unverified_.erase(root);
    roots_.erase(root);
    has_changed_ = true;
  }
}

void StoredRoots::note_key_at_replica(StoredRoot& root, bool is_visible, std::uint64_t now_ms) {
  std::optional<std::uint64_t>& since_ms = root.key_unseen_since_ms;
  if (is_visible) {
    if (!since_ms) return;
    since_ms.reset();
    root.state = StoredRoot::State::active;
    root.lifecycle.refuses_before = 0;
    custody_.forget(root.share->key());
    has_changed_ = true;
    return;
  }
  if (root.state != StoredRoot::State::active) return;
  if (!since_ms || now_ms < *since_ms) {
    since_ms = now_ms;
    custody_.note_share_problem(root.share->key(), root.check_share().error());
    has_changed_ = true;
  } else if (now_ms - *since_ms >= key_timeout_ms) {
    root.state = StoredRoot::State::rolled_back;
    root.lifecycle.refuses_before = started_s_;
    alarms_.push_back(root.check_share().error().message);
    has_changed_ = true;
  }
}

}  // namespace quorate::node
