// Who may give a note, and what stands in it.

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/ceremony/admission.h"
#include "node/ceremony/handovers.h"
#include "proto/x509/chain.h"
#include "proto/x509/read.h"

namespace quorate::node {

Result<std::optional<HandOvers::Row>> HandOvers::find_row(const ByteArray<32>& root_id,
                                                          const layout::Hash& transcript) {
  QUORATE_TRY(std::vector<Row> rows, store_.handovers().of_root(root_id));
  const auto row = std::ranges::find(rows, transcript, &Row::transcript);
  return row == rows.end() ? std::nullopt : std::optional(std::move(*row));
}

const HeldRoot* HandOvers::find_root(const ByteArray<32>& root_id) const {
  for (const auto& [root_name, root] : ceremonies_.roots()) {
    if (root.record.root_id() == root_id) return &root;
  }
  return nullptr;
}

Result<bool> HandOvers::check_may_give(const Give& ask) {
  const HeldRoot* root = find_root(ask.root);
  if (ask.transcript == layout::Hash{}) {
    if (root != nullptr && root->state != HeldRoot::State::removed)
      QUORATE_CHECK(root->check_handed_over());
    return false;
  }
  if (root == nullptr) return fail(Code::unknown_root, "this node has never had that root");
  if (root->state == HeldRoot::State::retired) QUORATE_CHECK(root->check_share());
  // The database is an old copy, and so is what it knows.
  if (root->state == HeldRoot::State::rolled_back) QUORATE_CHECK(root->check_share());
  // It may be one.
  if (root->key_unseen_since_ms) QUORATE_CHECK(root->check_share());
  QUORATE_TRY(const std::vector<Row> rows, store_.handovers().of_root(ask.root));
  const auto row = std::ranges::find(rows, ask.transcript, &Row::transcript);
  if (row == rows.end()) {
    // Until it has activated the reshare it still signs, and takes lists that its note would lack.
    if (QUORATE_PLANTED(note_at_deal) && root->share && root->life.handovers.empty()) return false;
    return fail(Code::epoch_behind, "this node has not seen the certificate of that reshare");
  }
  if (row->state == Row::State::done) return true;
  QUORATE_TRY(const ceremony::Proposal proposal, stored_proposal(row->proposal));
  QUORATE_TRY(const bool had_share,
              store_.marks().has(store::Mark::held_to_the_end, proposal.base_transcript));
  if (!had_share)
    return fail(Code::handover_pending, "this node had no share when that reshare ended the epoch");
  const bool waits_for_earlier = std::ranges::any_of(rows, [&](const Row& other) {
    return other.state == Row::State::waiting && other.epoch <= proposal.base.epoch;
  });
  if (waits_for_earlier && !QUORATE_PLANTED(waiting_gives_note))
    return fail(Code::handover_pending, "this node still waits for an earlier hand-over");
  return false;
}

Result<std::vector<Bytes>> HandOvers::own_parts(const ByteArray<32>& root_id) {
  std::vector<Bytes> parts;
  QUORATE_TRY(std::vector<trust::Envelope> binding, held_trust_.all_that_binds());
  for (trust::Envelope& one : binding) {
    parts.push_back(handover::encode(handover::Published{
        std::move(one.type), std::move(one.payload), std::move(one.signatures)}));
  }
  const HeldRoot* root = find_root(root_id);
  if (root == nullptr) return parts;
  QUORATE_TRY(Bytes certificate, store_.releases().certificate(root_id));
  if (!certificate.empty()) {
    const std::string_view type =
        root->record.terms.empty() ? openpgp::certificate_type : x509::certificate_type;
    parts.push_back(
        handover::encode(handover::Published{std::string(type), std::move(certificate), {}}));
  }
  QUORATE_TRY(Bytes chain, store_.releases().chain(root_id));
  if (!chain.empty()) {
    parts.push_back(
        handover::encode(handover::Published{std::string(x509::chain_type), std::move(chain), {}}));
  }
  QUORATE_TRY(auto released, store_.releases().names(root_id));
  handover::Names names;
  for (auto& [release, what] : released)
    names.push_back({std::move(release), std::move(what.content), what.since_s});
  for (Bytes& part : handover::parts_of(names)) parts.push_back(std::move(part));
  return parts;
}

Result<handover::Note> HandOvers::own_note(const Give& ask, std::uint64_t now_s) {
  handover::Note note{ask.root, ask.transcript, identity_.public_key().bytes()};
  QUORATE_TRY(const revocation::ListRoots heeded, held_trust_.heeded_roots());
  for (const auto& [root_id, key] : heeded) note.list_roots.insert(key);
  if (const HeldRoot* root = find_root(ask.root)) {
    for (const ceremony::TakenRetirement& taken : root->life.retirements) {
      const bool is_over =
          taken.retirement.what == ceremony::Retirement::What::drill && taken.ends <= now_s;
      if (!is_over && !taken.is_taken_back) note.retirements.insert(encode(taken.retirement));
    }
  }
  QUORATE_TRY(const std::optional<layout::Hash> first, held_trust_.first_bundle());
  note.first_bundle = first.value_or(layout::Hash{});
  QUORATE_TRY(std::vector<Bytes> parts, own_parts(ask.root));
  if (note.list_roots.size() > handover::most_list_roots ||
      note.retirements.size() > handover::most_retirements || parts.size() > handover::most_parts) {
    return fail(Code::too_large,
                "a hand-over carries at most 64 revocation roots, 64 retirements and 1,024 parts");
  }
  offered_.clear();
  offered_s_ = now_s;
  for (Bytes& part : parts) {
    note.parts.push_back(handover::part_hash(part));
    offered_.emplace(note.parts.back(), std::move(part));
  }
  return note;
}

Answered<Given> HandOvers::give(const Give& ask, std::uint64_t now_s) {
  if (is_costly(ask)) {
    QUORATE_TRY(const bool is_done, check_may_give(ask));
    QUORATE_TRY(handover::Note note, own_note(ask, now_s));
    note.is_done = is_done;
    if (!ask.part) return Given{handover::sign(identity_, note)};
  }
  const auto part = offered_.find(*ask.part);
  if (part == offered_.end())
    return refuse(Code::part_gone,
                  "what this node knows has changed since its note: ask for a new one");
  return Given{std::nullopt, part->second};
}

void HandOvers::read_again() {
  offered_.clear();
  collections_.clear();
}

void HandOvers::tidy(std::uint64_t now_s) {
  constexpr std::uint64_t kept_s = 600;
  const auto is_old = [&](std::uint64_t then_s) {
    return now_s < then_s || now_s > then_s + kept_s;
  };
  if (is_old(offered_s_)) offered_.clear();
  std::erase_if(collections_, [&](const auto& one) { return is_old(one.second.touched_s); });
}

}  // namespace quorate::node
