#include "node/ceremony/handovers.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "node/ceremony/admission.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/release.h"
#include "proto/x509/chain.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

using ceremony::HandoverNote;

// --- Giving: who may sign a note, and what it contains

Result<std::optional<HandOvers::Row>> HandOvers::find_row(const ByteArray<32>& root_id,
                                                          const encoding::Hash& transcript) {
  QUORATE_TRY(std::vector<Row> rows, store_.handovers().of_root(root_id));
  const auto row = std::ranges::find(rows, transcript, &Row::transcript);
  return row == rows.end() ? std::nullopt : std::optional(std::move(*row));
}

const StoredRoot* HandOvers::find_root(const ByteArray<32>& root_id) const {
  for (const auto& [root_name, root] : ceremonies_.roots()) {
    if (root.record.root_id() == root_id) return &root;
  }
  return nullptr;
}

Result<bool> HandOvers::check_may_give(const Give& call) {
  const StoredRoot* root = find_root(call.root);
  if (call.transcript == encoding::Hash{}) {
    if (root != nullptr && root->state != StoredRoot::State::removed)
      QUORATE_CHECK(root->check_handed_over());
    return false;
  }
  if (root == nullptr)
    return fail(Code::unknown_root,
                "this node has never had the root that the hand-over request names");
  if (root->state == StoredRoot::State::retired) QUORATE_CHECK(root->check_share());
  // A database that was restored from a backup may lack revocations and releases.
  if (root->state == StoredRoot::State::rolled_back) QUORATE_CHECK(root->check_share());
  // A replica that can't see the share's key may also be running on a restored database.
  if (root->key_unseen_since_ms) QUORATE_CHECK(root->check_share());
  QUORATE_TRY(const std::vector<Row> rows, store_.handovers().of_root(call.root));
  const auto row = std::ranges::find(rows, call.transcript, &Row::transcript);
  if (row == rows.end()) {
    // Until the node activates the reshare, it still signs and accepts revocation lists in the old
    // epoch. A note given now could miss those.
    if (QUORATE_PLANTED(note_at_deal) && root->share && root->lifecycle.handovers.empty())
      return false;
    return fail(Code::epoch_behind,
                "this node has not seen the signed transcript of that reshare yet; run `quorate "
                "root handover` again, and `quorate doctor` if the node stays behind");
  }
  if (row->state == Row::State::done) return true;
  QUORATE_TRY(const ceremony::Proposal proposal, stored_proposal(row->proposal));
  QUORATE_TRY(const bool had_share,
              store_.marks().has(store::Mark::held_to_the_end, proposal.base_transcript));
  if (!had_share)
    return fail(Code::handover_pending,
                "this node had no share when that reshare ended the epoch, so it can't hand over "
                "the root's state; run `quorate root handover` when the other old members are up");
  const bool waits_for_earlier = std::ranges::any_of(rows, [&](const Row& other) {
    return other.state == Row::State::waiting && other.epoch <= proposal.base.epoch;
  });
  if (waits_for_earlier && !QUORATE_PLANTED(waiting_gives_note))
    return fail(Code::handover_pending,
                "this node still waits for an earlier hand-over of this root; complete that one "
                "with `quorate root handover`");
  return false;
}

std::optional<Bytes> changes_in(ByteView part) {
  if (ceremony::is_part_of_names(part)) return std::nullopt;
  Result<ceremony::HandoverPart> decoded = ceremony::decode_part(part);
  auto* const published = decoded ? std::get_if<ceremony::Published>(&*decoded) : nullptr;
  if (published == nullptr || published->type != statement::batch_type ||
      !changes::is_pack(published->payload))
    return std::nullopt;
  return std::move(published->payload);
}

Result<std::vector<Bytes>> HandOvers::own_parts(const ByteArray<32>& root_id,
                                                const changes::ChangeSet* change_set) {
  std::vector<Bytes> parts;
  // Packs of changes are labelled as batches for compatibility. Earlier releases ignore a batch
  // that no revocation list refers to, but reject the whole note if a part has an unknown type.
  for (Bytes& pack :
       change_set != nullptr ? change_set->packs(change_set->ids()) : std::vector<Bytes>())
    parts.push_back(ceremony::encode(
        ceremony::Published{std::string(statement::batch_type), std::move(pack), {}}));
  QUORATE_TRY(std::vector<revocation::Envelope> binding, trust_store_.all_that_binds());
  for (revocation::Envelope& envelope : binding) {
    parts.push_back(ceremony::encode(ceremony::Published{
        std::move(envelope.type), std::move(envelope.payload), std::move(envelope.signatures)}));
  }
  const StoredRoot* root = find_root(root_id);
  if (root == nullptr) return parts;
  QUORATE_TRY(Bytes certificate, store_.releases().certificate(root_id));
  if (!certificate.empty()) {
    const std::string_view type =
        root->record.terms.empty() ? openpgp::certificate_type : x509::certificate_type;
    parts.push_back(
        ceremony::encode(ceremony::Published{std::string(type), std::move(certificate), {}}));
  }
  QUORATE_TRY(Bytes chain, store_.releases().chain(root_id));
  if (!chain.empty()) {
    parts.push_back(
        ceremony::encode(ceremony::Published{std::string(x509::chain_type), std::move(chain), {}}));
  }
  QUORATE_TRY(auto released, store_.releases().names(root_id));
  ceremony::HandoverNames names;
  for (auto& [release, entry] : released)
    names.push_back({std::move(release), std::move(entry.content), entry.since_s});
  for (Bytes& part : ceremony::parts_of(names)) parts.push_back(std::move(part));
  return parts;
}

Result<ceremony::HandoverNote> HandOvers::own_note(const Give& call, std::uint64_t now_s,
                                                   const changes::ChangeSet* change_set) {
  ceremony::HandoverNote note{call.root, call.transcript, identity_.public_key().bytes()};
  QUORATE_TRY(const statement::ListRoots trusted, trust_store_.trusted_list_roots());
  for (const auto& [root_id, key] : trusted) note.list_roots.insert(key);
  if (const StoredRoot* root = find_root(call.root)) {
    for (const ceremony::TakenRetirement& accepted : root->lifecycle.retirements) {
      const bool is_over =
          accepted.retirement.what == ceremony::Retirement::What::drill && accepted.ends <= now_s;
      if (!is_over && !accepted.is_taken_back) note.retirements.insert(encode(accepted.retirement));
    }
  }
  QUORATE_TRY(const std::optional<encoding::Hash> first, trust_store_.first_bundle());
  note.first_bundle = first.value_or(encoding::Hash{});
  QUORATE_TRY(std::vector<Bytes> parts, own_parts(call.root, change_set));
  if (note.list_roots.size() > ceremony::max_list_roots ||
      note.retirements.size() > ceremony::max_retirements || parts.size() > ceremony::max_parts) {
    return fail(Code::too_large,
                "this node's state is too large to hand over: the limit is 64 revocation roots, 64 "
                "retirements and 1,024 parts; the last resort, --without-handover, may lose "
                "revocations, releases and retirements");
  }
  offered_.clear();
  offered_s_ = now_s;
  for (Bytes& part : parts) {
    note.parts.push_back(ceremony::part_hash(part));
    offered_.emplace(note.parts.back(), std::move(part));
  }
  return note;
}

Answered<Given> HandOvers::give(const Give& call, std::uint64_t now_s,
                                const changes::ChangeSet* change_set) {
  if (is_costly(call)) {
    QUORATE_TRY(const bool is_done, check_may_give(call));
    QUORATE_TRY(ceremony::HandoverNote note, own_note(call, now_s, change_set));
    note.is_done = is_done;
    if (!call.part) return Given{ceremony::sign(identity_, note)};
  }
  const auto part = offered_.find(*call.part);
  if (part == offered_.end())
    return refuse(Code::part_gone,
                  "this node's state has changed since its hand-over note: the client must request "
                  "a new note");
  return Given{std::nullopt, part->second};
}

void HandOvers::read_again() {
  offered_.clear();
  collections_.clear();
}

void HandOvers::tidy(std::uint64_t now_s) {
  constexpr std::uint64_t retention_s = 600;
  const auto is_old = [&](std::uint64_t then_s) {
    return now_s < then_s || now_s > then_s + retention_s;
  };
  if (is_old(offered_s_)) offered_.clear();
  std::erase_if(collections_, [&](const auto& entry) { return is_old(entry.second.touched_s); });
}

// --- Receiving: which notes a waiting member trusts, and how it applies their parts

namespace {

// These bound memory use: the number of clients that deliver a hand-over at once, and the bytes
// that each may deliver. For scale, 200,000 revoked certificates take 6 MB, and a million released
// names take 180 MB.
constexpr std::size_t max_collections = 4;
constexpr std::size_t largest_collection = std::size_t{384} * 1024 * 1024;

Unexpected<Refusal> invalid_note(const HandoverNote& note, const Signed& as_signed,
                                 const std::string& reason) {
  Refusal refusal{{Code::note_invalid, "the note of " + to_hex(note.giver) + " " + reason}};
  refusal.evidence = {as_signed};
  return Unexpected(std::move(refusal));
}

std::string skip_reason(const ceremony::HandoverChoice& choice) {
  if (choice.list_root != nullptr) {
    return "names the revocation root " + choice.list_root->fingerprint() +
           ", which too few notes name: this node's operator can accept it with `quorate-node list "
           "trust`";
  }
  return "names a retirement that too few notes name: `quorate root retire` sends it to this node";
}

}  // namespace

// Returns the revocation roots and retirements that this node already knows, even as forgotten or
// taken back. A note may name these without the support of other notes.
Result<ceremony::HandoverState> HandOvers::known_here(const ByteArray<32>& root_id) {
  ceremony::HandoverState known;
  QUORATE_TRY(statement::ListRoots roots, trust_store_.trusted_list_roots());
  QUORATE_TRY(statement::ListRoots forgotten, trust_store_.forgotten_roots());
  roots.merge(forgotten);
  for (const auto& [id, key] : roots) known.list_roots.insert(key);
  QUORATE_TRY(const auto rows, store_.retirements().of_root(root_id));
  for (const store::RetirementRow& row : rows) {
    QUORATE_TRY(ceremony::Retirement retirement, ceremony::decode_retirement(row.body));
    known.retirements.insert(row.body);
    if (retirement.what != ceremony::Retirement::What::take_back) continue;
    for (const auto action :
         {ceremony::Retirement::What::retire, ceremony::Retirement::What::drill}) {
      retirement.what = action;
      known.retirements.insert(encode(retirement));
    }
  }
  return known;
}

// Verifies the notes, and selects a threshold of them from one member set: new members that have
// finished the hand-over if possible, and otherwise former members. `ceremony::choose_handover()`
// skips a note that names an unknown revocation root or retirement with too little support, so that
// one malicious giver can't introduce either.
Answered<HandOvers::Collection> HandOvers::choose_notes(const Row& row,
                                                        const std::vector<Signed>& notes,
                                                        std::uint64_t now_s,
                                                        const changes::ChangeSet* change_set) {
  QUORATE_TRY(const ceremony::Proposal proposal, stored_proposal(row.proposal));
  std::vector<HandoverNote> opened;
  for (const Signed& signed_note : notes) {
    Result<HandoverNote> note = ceremony::open_note(signed_note);
    if (!note) return invalid_note({}, signed_note, "can't be read: " + note.error().message);
    if (note->root_id != row.root_id || note->transcript != row.transcript)
      return invalid_note(*note, signed_note, "is for another reshare");
    if (std::ranges::count(opened, note->giver, &HandoverNote::giver) > 0)
      return invalid_note(*note, signed_note, "was sent twice");
    opened.push_back(*std::move(note));
  }
  const auto signed_of = [&](const HandoverNote* note) -> const Signed& {
    return notes[static_cast<std::size_t>(note - opened.data())];
  };
  QUORATE_TRY(const ceremony::HandoverState known, known_here(row.root_id));
  Refusal refusal{{Code::note_invalid,
                   "this node needs the notes of " + std::to_string(proposal.base.threshold) +
                       " former members, or of " + std::to_string(proposal.target.threshold) +
                       " present ones whose hand-over is done"}};
  for (const ceremony::MemberSet* member_set : {&proposal.target, &proposal.base}) {
    std::vector<const HandoverNote*> eligible;
    for (const HandoverNote& note : opened) {
      const bool is_member = member_set->find(*ed25519::Point::parse(note.giver)) != nullptr;
      if (is_member && (member_set == &proposal.base || note.is_done)) eligible.push_back(&note);
    }
    const ceremony::HandoverChoice choice =
        ceremony::choose_handover(eligible, member_set->threshold, known);
    if (choice.taken.size() == member_set->threshold) {
      Collection collection{row.transcript, member_set->threshold, now_s};
      for (const HandoverNote* note : choice.taken) {
        collection.notes.push_back({*note, signed_of(note)});
        collection.lacking.insert(note->parts.begin(), note->parts.end());
      }
      QUORATE_TRY(const std::vector<Bytes> own, own_parts(row.root_id, change_set));
      for (const Bytes& part : own) QUORATE_CHECK(use_own_part(collection, part));
      return collection;
    }
    if (choice.passed_over != nullptr && eligible.size() >= member_set->threshold) {
      const HandoverNote* note = choice.passed_over;
      refusal = invalid_note(*note, signed_of(note), skip_reason(choice)).value();
    }
  }
  return Unexpected(std::move(refusal));
}

// Marks a part that this node already has as delivered. A batch is still copied into the
// collection, because applying one note's revocation list may delete the stored batch before the
// next note's list refers to it again.
Status HandOvers::use_own_part(Collection& collection, const Bytes& bytes) {
  const encoding::Hash hash = ceremony::part_hash(bytes);
  if (collection.lacking.erase(hash) == 0 || ceremony::is_part_of_names(bytes)) return Done{};
  QUORATE_TRY(ceremony::HandoverPart part, ceremony::decode_part(bytes));
  if (std::get<ceremony::Published>(part).type == statement::batch_type)
    collection.parts.emplace(hash, std::move(part));
  return Done{};
}

Answered<Done> HandOvers::add_part(Collection& collection, const Bytes& bytes,
                                   const Changes& shared) {
  const encoding::Hash hash = ceremony::part_hash(bytes);
  // Only a part whose hash is in a chosen note is accepted. Duplicates and other parts are ignored.
  if (collection.lacking.erase(hash) == 0) return Done{};
  const auto giver = std::ranges::find_if(collection.notes, [&](const TakenNote& chosen) {
    return std::ranges::count(chosen.note.parts, hash) > 0;
  });
  Result<ceremony::HandoverPart> part = ceremony::decode_part(bytes);
  if (!part)
    return invalid_note(giver->note, giver->as_signed, "has a wrong part: " + part.error().message);
  if (const std::optional<Bytes> pack = changes_in(bytes)) {
    if (QUORATE_PLANTED(changes_not_handed_over)) return Done{};
    const Result<bool> imported = shared.take(*pack);
    if (imported || imported.error().code == Code::unknown_root)
      return Done{};  // `unknown_root`: this node follows a different root, or none.
    if (imported.error().code == Code::io) return refuse(imported.error());
    return invalid_note(giver->note, giver->as_signed,
                        "has a wrong part: " + imported.error().message);
  }
  collection.bytes += bytes.size();
  if (const auto* names = std::get_if<ceremony::HandoverNames>(&*part))
    collection.bytes += names->size() * sizeof(ceremony::ReleasedName);
  if (collection.bytes > largest_collection) {
    const auto& largest = *std::ranges::max_element(
        collection.notes, {}, [](const TakenNote& chosen) { return chosen.note.parts.size(); });
    return invalid_note(largest.note, largest.as_signed, "makes the hand-over larger than 384 MiB");
  }
  collection.parts.emplace(hash, *std::move(part));
  return Done{};
}

// Trusts the notes' revocation roots, except those that the operator told this node to forget.
// Adopts a first trust bundle only if the node has none and all chosen notes agree on it.
Status HandOvers::write_trusted(const Collection& collection) {
  QUORATE_TRY(const statement::ListRoots forgotten, trust_store_.forgotten_roots());
  std::map<encoding::Hash, std::size_t> first_bundles;
  for (const TakenNote& chosen : collection.notes) {
    ++first_bundles[chosen.note.first_bundle];
    for (const ssh::PublicKey& key : chosen.note.list_roots) {
      const auto matches_key = [&](const auto& entry) { return entry.second == key; };
      if (std::ranges::none_of(forgotten, matches_key))
        QUORATE_CHECK(trust_store_.trust_list_root(key));
    }
  }
  QUORATE_TRY(const std::optional<encoding::Hash> own, trust_store_.first_bundle());
  const auto& [first, votes] = *first_bundles.begin();
  if (own || first == encoding::Hash{} || votes < collection.threshold) return Done{};
  return trust_store_.trust_bundle(first);
}

Status HandOvers::write_part(const Row& row, const ceremony::HandoverPart& part,
                             const revocation::TrustStore::HandedBatches& batches,
                             const TranscriptCallback& take_certificate) {
  if (const auto* names = std::get_if<ceremony::HandoverNames>(&part)) {
    const auto kind = statement::release_kind(find_root(row.root_id)->record.purpose);
    if (!kind || !has_names(*kind))
      return fail(
          Code::malformed,
          "the hand-over lists released names, but a root of this purpose releases no names; an "
          "old member or the client is faulty or malicious, so have its operator investigate");
    if (QUORATE_PLANTED(names_not_handed_over)) return Done{};
    for (const ceremony::ReleasedName& released : *names)
      QUORATE_CHECK(store_.releases().merge_name(row.root_id, released.name,
                                                 {released.content, released.since_s}));
    return Done{};
  }
  const auto& published = std::get<ceremony::Published>(part);
  const revocation::Envelope envelope{published.type, published.payload, published.signatures};
  // A batch is stored together with the revocation list that refers to it.
  if (published.type == statement::batch_type) return Done{};
  if (published.type == statement::bundle_type) {
    const auto imported = trust_store_.take(envelope);
    // A bundle that does not fit this node's chain of bundles is ignored.
    if (imported || (imported.error().code != Code::io && imported.error().code != Code::malformed))
      return Done{};
    return Unexpected(imported.error());
  }
  if (published.type != statement::revocation_type) return take_certificate(published);
  QUORATE_TRY(const statement::ListRoots forgotten, trust_store_.forgotten_roots());
  if (statement::find_author(forgotten, envelope.payload, envelope.signatures) ||
      QUORATE_PLANTED(lists_not_handed_over))
    return Done{};
  QUORATE_CHECK(trust_store_.take_list(envelope, &batches));
  return Done{};
}

// Applies a complete collection in one transaction. An invalid part rolls everything back, and is
// blamed on the note that listed it.
Answered<Done> HandOvers::finish(const Row& row, const Collection& collection,
                                 const TranscriptCallback& take_certificate) {
  std::set<Bytes> retirements;
  for (const TakenNote& chosen : collection.notes)
    retirements.insert(chosen.note.retirements.begin(), chosen.note.retirements.end());
  revocation::TrustStore::HandedBatches batches;
  for (const auto& [hash, part] : collection.parts) {
    const auto* published = std::get_if<ceremony::Published>(&part);
    if (published != nullptr && published->type == statement::batch_type)
      batches.emplace(statement::batch_hash(published->payload), published->payload);
  }
  const TakenNote* at_fault = nullptr;
  const Status written = ceremonies_.finish_handover(row, retirements, [&]() -> Status {
    QUORATE_CHECK(write_trusted(collection));
    for (const TakenNote& chosen : collection.notes) {
      at_fault = &chosen;
      // Parts are deliberately not deduplicated across notes. A trust bundle that was skipped for
      // one note may extend the stored chain once a later note has supplied its predecessor.
      for (const encoding::Hash& hash : chosen.note.parts) {
        const auto part = collection.parts.find(hash);
        if (part != collection.parts.end())
          QUORATE_CHECK(write_part(row, part->second, batches, take_certificate));
      }
    }
    at_fault = nullptr;
    return Done{};
  });
  if (written) return Done{};
  if (at_fault == nullptr || written.error().code == Code::io) return refuse(written.error());
  return invalid_note(at_fault->note, at_fault->as_signed,
                      "has a wrong part: " + written.error().message);
}

Answered<MissingParts> HandOvers::take(const ed25519::Point& client, const Take& call,
                                       std::uint64_t now_s,
                                       const TranscriptCallback& take_certificate,
                                       const Changes& shared) {
  QUORATE_TRY(const std::optional<Row> row, find_row(call.root, call.transcript));
  if (!row)
    return refuse(Code::epoch_behind,
                  "this node has not seen the signed transcript of that reshare yet; run `quorate "
                  "root handover` again, and `quorate doctor` if the node stays behind");
  if (row->state != Row::State::waiting) return MissingParts{{}, true};
  if (QUORATE_PLANTED(no_late_takeover) &&
      find_root(call.root)->record.transcript != call.transcript)
    return refuse(
        Code::epoch_ahead,
        "this node has left that epoch: the hand-over is for an earlier reshare of the root");

  std::optional<Collection> collection;
  if (auto existing = collections_.extract(client)) collection = std::move(existing.mapped());
  if (!call.notes.empty()) {
    QUORATE_TRY(collection, choose_notes(*row, call.notes, now_s, shared.stored_changes));
  } else if (!collection || collection->transcript != call.transcript) {
    return refuse(Code::part_gone,
                  "this node has no hand-over notes from this client: the client must send the "
                  "notes again before their parts");
  }
  if (!call.part.empty()) QUORATE_CHECK(add_part(*collection, call.part, shared));
  if (collection->lacking.empty()) {
    QUORATE_CHECK(finish(*row, *collection, take_certificate));
    return MissingParts{{}, true};
  }
  MissingParts answer;
  for (const encoding::Hash& hash : collection->lacking) {
    if (answer.parts.size() < ceremony::max_parts) answer.parts.push_back(hash);
  }
  if (collections_.size() >= max_collections) {
    collections_.erase(std::ranges::min_element(
        collections_, {}, [](const auto& entry) { return entry.second.touched_s; }));
  }
  collection->touched_s = now_s;
  collections_.emplace(client, *std::move(collection));
  return answer;
}

}  // namespace quorate::node
