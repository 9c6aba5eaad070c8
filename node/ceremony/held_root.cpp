#include "node/ceremony/held_root.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "proto/ceremony/proposal.h"
#include "proto/statement/statement.h"

namespace quorate::node {

using ceremony::Retirement;
using ceremony::TakenRetirement;

namespace {

Status read_retirements(store::Store& store, HeldRoot& root) {
  QUORATE_TRY(const auto rows, store.retirements().of_root(root.record.root_id()));
  for (const store::RetirementRow& row : rows) {
    const Result<Retirement> word = ceremony::decode_retirement(row.body);
    if (!word) return fail(Code::io, "a stored retirement of " + root.record.root + " is damaged");
    if (word->what == Retirement::What::take_back) continue;
    const Bytes back =
        encode(Retirement{Retirement::What::take_back, word->root_id, word->from, word->until});
    const bool is_taken_back = std::any_of(rows.begin(), rows.end(),
                                           [&](const auto& other) { return other.body == back; });
    root.life.retirements.push_back({*word, row.ends, is_taken_back});
    if (row.is_done) root.state = HeldRoot::State::retired;
  }
  std::stable_sort(
      root.life.retirements.begin(), root.life.retirements.end(),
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

Result<HeldRoot> read_held_root(store::Store& store, const store::RootRow& row,
                                const ed25519::Point& identity) {
  const auto damaged = fail(Code::io, "the stored record of root " + row.name + " is damaged");
  Result<ceremony::EpochRecord> record = ceremony::decode_epoch_record(row.record);
  if (!record || record->root_id() != row.root_id) return damaged;
  HeldRoot root{*std::move(record), HeldRoot::State::active, {row.ceremony}};
  const ceremony::Member* self = root.record.members.find(identity);
  if (!row.share) {
    root.state = self == nullptr ? HeldRoot::State::removed : HeldRoot::State::share_missing;
  } else if (self == nullptr) {
    return fail(Code::io, "this node's identity is not a member of its own root " + row.name);
  } else {
    root.share = HeldRoot::Share{self->index, std::nullopt, *row.share};
    if (const auto* commitments = std::get_if<dkg::Commitments>(&root.record.key)) {
      QUORATE_TRY(root.share->verification_share, dkg::evaluate(*commitments, self->index));
    }
  }
  QUORATE_TRY(const auto made_by, store.ceremonies().find(row.ceremony));
  if (made_by) {
    const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(made_by->proposal);
    if (!proposal) return damaged;
    root.life.kind = proposal->kind_byte();
    root.life.not_before = proposal->not_before;
  }
  QUORATE_TRY(root.life.forgotten_epoch, greatest_marked(store, store::Mark::forgotten, row.name));
  QUORATE_TRY(root.timed_until, greatest_marked(store, store::Mark::timed, row.name));
  QUORATE_CHECK(read_retirements(store, root));
  QUORATE_TRY(const auto handovers, store.handovers().of_root(row.root_id));
  for (const store::HandOverRow& one : handovers) {
    if (one.state == store::HandOverRow::State::waiting)
      root.life.handovers.push_back({one.transcript, one.since_s});
  }
  return root;
}

Status HeldRoot::check_share() const {
  switch (state) {
    case State::active:
      if (!key_unseen_since_ms) break;
      return fail(Code::custody_unavailable,
                  "the token does not show this replica the key of the share of root " +
                      record.root +
                      " yet: if that lasts, check that all replicas use one token, not copies");
    case State::share_missing:
      return fail(Code::share_missing, "this node lost its share of root " + record.root +
                                           ": it takes part again after a repair");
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
                  "this node is no member of root " + record.root + " any more");
    case State::retired: return fail(Code::root_retired, "root " + record.root + " is retired");
  }
  return Done{};
}

Status HeldRoot::check_handed_over() const {
  if (life.handovers.empty()) return Done{};
  return fail(Code::handover_pending,
              "this node waits to learn from the former members of root " + record.root +
                  " what is revoked, released or retired: `quorate root handover " + record.root +
                  "` tells it");
}

custody::ShareRef HeldRoot::share_ref() const {
  QUORATE_INVARIANT(share && share->verification_share);
  return {record.root_id(),   frost::Epoch{record.members.epoch}, share->holder,
          record.group_key(), *share->verification_share,         share->key(),
          share->sealed.blob};
}

custody::RsaShareRef HeldRoot::rsa_share() const {
  return {record.root_id(), frost::Epoch{record.members.epoch},
          share->holder,    record.rsa_key().sharing,
          share->key(),     share->sealed.blob};
}

const TakenRetirement* HeldRoot::turned_off_by(std::uint64_t now_s) const {
  const TakenRetirement* last = nullptr;
  for (const TakenRetirement& taken : life.retirements) {
    if (taken.is_taken_back || now_s < taken.retirement.from) continue;
    if (taken.retirement.what == Retirement::What::retire || now_s < taken.ends) last = &taken;
  }
  return last;
}

const TakenRetirement* HeldRoot::retirement_due(std::uint64_t now_s) const {
  if (state == State::retired) return nullptr;
  for (const TakenRetirement& taken : life.retirements) {
    const bool is_for_good = taken.retirement.what == Retirement::What::retire;
    if (is_for_good && !taken.is_taken_back && now_s >= taken.ends) return &taken;
  }
  return nullptr;
}

std::uint64_t HeldRoot::refresh_due(std::uint64_t every_s, std::uint64_t now_s) const {
  const bool are_the_holders = life.kind == static_cast<std::uint8_t>(ceremony::Kind::import);
  if (state != State::active || (every_s == 0 && !are_the_holders)) return 0;
  // Times far ahead come from a day on which the clocks were wrong, and hold nothing up.
  const std::uint64_t latest = now_s + statement::clock_skew_s;
  const std::uint64_t old_at =
      are_the_holders || life.not_before > latest ? 1 : life.not_before + every_s;
  return std::max(old_at,
                  timed_until > latest + ceremony::timed_refresh_window_s ? 0 : timed_until);
}

std::string_view name(HeldRoot::State state) {
  switch (state) {
    case HeldRoot::State::active: return "active";
    case HeldRoot::State::share_missing: return "share_missing";
    case HeldRoot::State::rolled_back: return "rolled_back";
    case HeldRoot::State::removed: return "removed";
    case HeldRoot::State::retired: return "retired";
  }
  QUORATE_INVARIANT(false);
}

}  // namespace quorate::node
