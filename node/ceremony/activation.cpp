#include "node/ceremony/activation.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/handover.h"
#include "proto/encoding/layout.h"
#include "proto/wire/states.h"

namespace quorate::node {

using ceremony::Kind;
using ceremony::Member;
using ceremony::MemberSet;
using store::CeremonyState;
using store::HandOverRow;
using store::Mark;

// A partly decoded signed transcript. Nothing in it is authenticated until `verify()` succeeds.
// Checking its curve points takes about a second for 64 members, so the cheap checks run first.
struct Activation::Certified {
  const ceremony::SignedTranscript& certificate;
  Proposal proposal;
  ceremony::Id id;
  // The unverified new record. It has the target's members and the transcript hash from the first
  // confirm, but still the base's commitments.
  EpochRecord claimed;
  Arithmetic& arithmetic;

  // Verifies the confirms and then the whole transcript. Returns the new epoch's record.
  Result<EpochRecord> verify() const {
    if (const auto signed_by_all = check_confirms(claimed, certificate.confirms); !signed_by_all) {
      return Unexpected(signed_by_all.error().error);
    }
    std::vector<Signed> messages = certificate.hellos;
    messages.insert(messages.end(), certificate.deals.begin(), certificate.deals.end());
    messages.insert(messages.end(), certificate.confirms.begin(), certificate.confirms.end());
    const Bytes counts =
        encoding::Writer().u64(certificate.hellos.size()).u64(certificate.deals.size()).bytes();
    auto record = arithmetic.result_of(
        proposal, {"certificate", messages, {counts}},
        [whole = certificate, proposed = proposal] { return ceremony::verify(whole, proposed); });
    if (!record) return Unexpected(record.error().error);
    return *std::move(record);
  }

  // Checks that, for at least one of `quorums`, a threshold of its members signed deals.
  Status check_dealt_by_one_of(const std::vector<MemberSet>& quorums) const {
    std::set<ed25519::Point> dealers;
    for (const Signed& deal : certificate.deals) {
      const Member* dealer = ceremony::signer_of_deal(proposal, deal);
      if (dealer == nullptr || !dealers.insert(dealer->identity).second) break;
    }
    for (const MemberSet& quorum : quorums) {
      const auto has_dealt = [&](const Member& member) {
        return dealers.contains(member.identity);
      };
      if (std::ranges::count_if(quorum.members, has_dealt) >= quorum.threshold) return Done{};
    }
    return fail(
        Code::base_differs,
        "this node keeps its share, since too few of the members that it knows dealt in this "
        "reshare: it missed an earlier one, or the transcript is forged; run `quorate doctor`");
  }
};

CeremonyReply Activation::on(const ceremony::call::Activate& call) {
  const ceremony::SignedTranscript& transcript = call.certificate;
  QUORATE_TRY(const Proposal proposal, ceremony::decode_proposal(transcript.proposal));
  QUORATE_CHECK(ceremony::check(proposal));
  if (transcript.confirms.empty())
    return fail(Code::wrong_participants,
                "the signed transcript that the client sent has no confirmation from any member");
  QUORATE_TRY(const ceremony::Confirm first,
              ceremony::decode_confirm(transcript.confirms.front().body));
  EpochRecord claimed = base_of(proposal);
  claimed.members = proposal.target;
  claimed.transcript = first.transcript;
  const Certified certified{transcript, proposal, ceremony::id(proposal), std::move(claimed),
                            arithmetic_};
  const bool is_member = proposal.target.find(identity_.public_key()) != nullptr;

  const StoredRoot* own = roots_.find(proposal.root);
  const bool is_retired = own != nullptr && own->state == StoredRoot::State::retired;
  // A node that was restored from a backup may have moved past an epoch that its database never
  // recorded, while the token still has that epoch's share key. Destroying the key needs no
  // verification: it is named after the ceremony id, a hash that covers the root and the epoch.
  const bool is_over =
      is_retired || (own != nullptr && proposal.target.epoch < own->record.members.epoch);
  if (is_member && is_over && !store_.ceremonies().has_namesake(certified.id).value_or(true) &&
      custody_.has_key(custody::key_of_ceremony(custody::KeyKind::share, certified.id))
          .value_or(false)) {
    QUORATE_CHECK(context_.durably([&] {
      return store_.marks().put({Mark::share_key_to_destroy, certified.id, proposal.root});
    }));
  }
  if (is_retired) QUORATE_CHECK(own->check_share());
  QUORATE_TRY(const std::optional<CeremonyRow> activated,
              store_.ceremonies().certified(first.transcript));
  if (activated && activated->id == certified.id)
    return std::string(
        name(is_member ? wire::CeremonyState::active : wire::CeremonyState::removed));
  QUORATE_CHECK(check_is_for_own_root(certified));
  if (own != nullptr && !is_newer(certified.claimed, own->record)) return supersede(certified);
  // `write_handover()` records whether the node still had its share when the old epoch ended. A
  // replica that is still waiting to see the share's key can't tell, and must refuse.
  if (own != nullptr && own->state == StoredRoot::State::active) QUORATE_CHECK(own->check_share());

  QUORATE_TRY(std::optional<CeremonyRow> known, store_.ceremonies().find(certified.id));
  // Token keys are named after a prefix of the id. A collision could destroy another ceremony's
  // keys.
  QUORATE_TRY(const bool has_namesake, store_.ceremonies().has_namesake(certified.id));
  if (has_namesake)
    return refuse(Code::limits,
                  "another ceremony has this name in the token: keys are named after a prefix of "
                  "the ceremony id, and both ids have the same prefix; make a new proposal");
  CeremonyRow row = known ? *std::move(known) : CeremonyRow();
  return is_member ? activate_member(certified, std::move(row))
                   : give_share_up(certified, std::move(row));
}

// Handles a transcript that is no newer than the node's epoch. The root does not change, but a
// skipped reshare is recorded, so that the node can give a hand-over note for it.
CeremonyReply Activation::supersede(const Certified& certified) {
  const Proposal& proposal = certified.proposal;
  QUORATE_TRY(const bool has_skipped, has_skipped_handover(proposal, certified.claimed));
  if (has_skipped) {
    // Without these checks, anybody could fabricate transcripts and fill the disk with them.
    const ceremony::SignedTranscript& transcript = certified.certificate;
    QUORATE_TRY(const Consents consents,
                consent_.administrators(ceremony::proposal_namespace, transcript.proposal,
                                        transcript.administrators));
    if (consent_.proposer(consents)) {
      QUORATE_TRY(const std::vector<MemberSet> quorums, who_may_evict(certified));
      QUORATE_CHECK(certified.check_dealt_by_one_of(quorums));
    }
    QUORATE_TRY(const EpochRecord record, certified.verify());
    QUORATE_CHECK(context_.durably([&] { return write_skipped_handover(proposal, record); }));
  }
  return std::string(name(wire::CeremonyState::superseded));
}

// Ensures that a root's name keeps its key, and that a key does not get a second name.
Status Activation::check_is_for_own_root(const Certified& certified) {
  const Proposal& proposal = certified.proposal;
  const bool has_key = !proposal.makes_key();
  const auto name_conflict =
      fail(Code::root_exists, "this node has another root called " + proposal.root);
  if (const StoredRoot* own = roots_.find(proposal.root)) {
    if (!has_key || !is_same_root(certified.claimed, own->record)) return name_conflict;
    if (proposal.is_imported() == own->lifecycle.is_imported()) return Done{};
    return fail(
        Code::base_differs,
        "the proposal and this node disagree on whether the root was imported; the proposing "
        "client is faulty or malicious, so compare with `quorate root show` and propose again");
  }
  if (has_key) {
    QUORATE_TRY(const auto name, store_.roots().name_of(certified.claimed.root_id()));
    if (name) return fail(Code::root_exists, "this node already has that key as the root " + *name);
  }
  return Done{};
}

CeremonyReply Activation::activate_member(const Certified& certified, CeremonyRow row) {
  QUORATE_TRY(const EpochRecord record, certified.verify());
  if (QUORATE_PLANTED(unstored_share) && context_.unwritten.contains(row.id))
    row.candidate = context_.unwritten.at(row.id);
  // The stored candidate is this epoch's share only if it was computed for exactly this record.
  const bool has_share = row.candidate && row.record == ceremony::encode(record);
  const StoredRoot* own = roots_.find(record.root);
  const std::uint64_t epoch = record.members.epoch;
  QUORATE_TRY(const bool is_spoiled, store_.marks().has(Mark::spoiled, certified.id));
  if (own == nullptr && !has_share && is_spoiled) {
    return refuse(Code::root_exists, "this node has confirmed another root called " + record.root +
                                         " since this ceremony, and has no share from this one");
  }
  // A joining node that has confirmed a ceremony has a share to lose, although it has no root yet.
  QUORATE_TRY(const std::vector<CeremonyRow> others, store_.ceremonies().unfinished(record.root));
  const bool awaits_certificate = std::ranges::any_of(
      others, [](const CeremonyRow& other) { return other.candidate.has_value(); });
  // Without the new share, only a node that has nothing to lose may activate. Unless the ceremony
  // creates the key, the token must also show that the node took part, because a fabricated epoch
  // would lock the node out of the real root.
  const custody::KeyId key = custody::key_of_ceremony(custody::KeyKind::share, certified.id);
  if (!has_share && (own != nullptr || awaits_certificate ||
                     (!certified.proposal.makes_key() && !custody_.has_key(key).value_or(false)))) {
    QUORATE_REACHED("ceremonies: a confirm that is not remembered");
    const std::string message = "epoch " + std::to_string(epoch) + " of root " + record.root +
                                " was confirmed in this node's name, and it does not remember: its "
                                "database is an old copy, or"
                                " somebody else has its identity key";
    // The mark is also the only reference to this epoch's share key, which must be destroyed later.
    QUORATE_TRY(const bool is_marked, store_.marks().has(Mark::forgotten, certified.id));
    const bool is_newest = own != nullptr && epoch > own->lifecycle.forgotten_epoch;
    if (!is_marked && (is_newest || custody_.has_key(key).value_or(true))) {
      roots_.mark_stale(record.root);
      QUORATE_CHECK(context_.durably(
          [&] { return store_.marks().put({Mark::forgotten, certified.id, record.root, epoch}); }));
      roots_.alarm(message);
    }
    return refuse(Code::rolled_back, message);
  }
  if (!has_share) {
    QUORATE_REACHED("ceremonies: active without a share");
    row.candidate.reset();
  }
  const Member* self = record.members.find(identity_.public_key());
  row.hello = certified.certificate.hellos[ceremony::position(record.members, self->index)];
  QUORATE_CHECK(context_.durably([&] { return write_epoch(certified, record, std::move(row)); }));
  return std::string(name(wire::CeremonyState::active));
}

// Returns the member sets of which a threshold may remove this node from the root.
//
// One is the member set of the node's current record. For a limited time, the base of its latest
// reshare also qualifies, because two reshares can start from one base, and the newer one then
// overrides the older. A joining node uses the base of its newest unfinished reshare instead.
Result<std::vector<MemberSet>> Activation::who_may_evict(const Certified& certified) {
  const std::string& root = certified.proposal.root;
  const StoredRoot* own = roots_.find(root);
  const bool is_member = own != nullptr && own->state != StoredRoot::State::removed;
  QUORATE_TRY(const std::vector<CeremonyRow> rows, is_member
                                                       ? store_.ceremonies().reshares(root)
                                                       : store_.ceremonies().unfinished(root));
  std::vector<MemberSet> quorums;
  std::uint64_t newest = 0;
  for (const CeremonyRow& row : rows) {
    if (is_member && row.state != CeremonyState::active) continue;
    QUORATE_TRY(const Proposal reshare, stored_proposal(row.proposal));
    if (reshare.kind != Kind::reshare || !is_same_root(base_of(reshare), certified.claimed) ||
        reshare.follows_import != certified.proposal.follows_import ||
        reshare.target.epoch < newest) {
      continue;
    }
    newest = reshare.target.epoch;
    quorums = {reshare.base};
    // The former members lose this power once no competing reshare can still be open, because the
    // identity keys of decommissioned machines may be easy to obtain.
    const std::uint64_t now_s = context_.validation_time_s().value_or(UINT64_MAX);
    if (is_member && now_s >= reshare.not_after + ceremony::max_window_s) quorums.clear();
  }
  if (own != nullptr) quorums.push_back(own->record.members);
  return quorums;
}

// Handles a transcript whose epoch excludes this node. The node need not have taken part in the
// ceremony, so it checks the administrators and the dealers here, before it destroys its share.
CeremonyReply Activation::give_share_up(const Certified& certified, CeremonyRow row) {
  const ceremony::SignedTranscript& transcript = certified.certificate;
  const auto not_a_member =
      refuse(Code::not_a_member, "this node is not among the members of the proposal");
  if (certified.proposal.makes_key()) return not_a_member;
  QUORATE_TRY(const std::vector<MemberSet> quorums, who_may_evict(certified));
  if (quorums.empty()) return not_a_member;
  const Result<Consents> consents = consent_.administrators(
      ceremony::proposal_namespace, transcript.proposal, transcript.administrators);
  if (!QUORATE_PLANTED(unchecked_eviction)) {
    if (certified.proposal.kind == Kind::import) {
      return refuse(Code::base_differs,
                    "the client sent the signed transcript of an import that leaves this node out, "
                    "but an import can't remove a member from a root");
    }
    if (!consents && consents.error().code == Code::io) return refuse(consents.error());
    if (!consents) return refuse(Code::administrators_missing, consents.error().message);
    QUORATE_CHECK(certified.check_dealt_by_one_of(quorums));
  }
  QUORATE_TRY(const EpochRecord record, certified.verify());
  QUORATE_REACHED("ceremonies: left out");
  const bool has_consents = !row.proposal.empty();
  const auto writes = [&]() -> Status {
    if (!has_consents)
      QUORATE_CHECK(context_.write_consents(certified.id, record.members.epoch,
                                            consents.value_or(Consents{})));
    return write_epoch(certified, record, std::move(row));
  };
  QUORATE_CHECK(context_.durably(writes));
  return std::string(name(wire::CeremonyState::removed));
}

// Makes the verified `record` the root's current epoch, and marks older shares for destruction.
Status Activation::write_epoch(const Certified& certified, const EpochRecord& record,
                               CeremonyRow row) {
  const ceremony::SignedTranscript& transcript = certified.certificate;
  if (!ceremony::is_of_first_protocol(transcript.proposal))
    QUORATE_CHECK(store_.bar_older_releases());
  if (!row.receive_keys.empty()) {
    QUORATE_CHECK(store_.marks().put({Mark::receive_key_to_destroy, row.id, row.root}));
  }
  row.id = certified.id;
  row.proposal = transcript.proposal;
  row.root = record.root;
  row.not_after = certified.proposal.not_after;
  row.state = CeremonyState::active;
  row.receive_keys.clear();
  row.hellos = transcript.hellos;
  row.deals = transcript.deals;
  row.confirms = transcript.confirms;
  row.record = ceremony::encode(record);
  QUORATE_CHECK(store_.ceremonies().put(row));
  QUORATE_CHECK(
      store_.roots().put({record.root, record.root_id(), row.id, row.record, row.candidate}));
  const auto event = row.hello ? ledger::CeremonyEvent::activated : ledger::CeremonyEvent::removed;
  QUORATE_CHECK(journal_.ceremony({row.id, event, record.members.epoch, record.transcript},
                                  context_.now_ms()));
  QUORATE_CHECK(write_handover(certified.proposal, record));
  return context_.write_end_of_older(record.root, &record);
}

Status Activation::write_handover(const Proposal& proposal, const EpochRecord& record) {
  const StoredRoot* own = roots_.find(record.root);
  const bool has_handover = ceremony::is_part_of(proposal);
  const bool had_share = own != nullptr && own->state == StoredRoot::State::active;
  // The mark is written for every epoch, even one that a refresh ends, because the transcript of a
  // reshare from the same base may still arrive.
  if (had_share) {
    QUORATE_CHECK(
        store_.marks().put({store::Mark::held_to_the_end, own->record.transcript, record.root}));
  }
  const bool is_member = record.members.find(identity_.public_key()) != nullptr;
  if (!has_handover) {
    if (proposal.kind != ceremony::Kind::reshare || !is_member) return Done{};
    return store_.handovers().end_waiting(record.root_id(), record.members.epoch,
                                          HandOverRow::State::none);
  }
  const bool waits = is_member && !(QUORATE_PLANTED(stayers_do_not_wait) && had_share);
  return store_.handovers().put({record.root_id(), record.transcript, record.members.epoch,
                                 encode(proposal), context_.now_ms() / 1000,
                                 waits ? HandOverRow::State::waiting : HandOverRow::State::none});
}

Result<bool> Activation::has_skipped_handover(const Proposal& proposal,
                                              const EpochRecord& claimed) {
  if (!ceremony::is_part_of(proposal)) return false;
  QUORATE_TRY(const auto rows, store_.handovers().of_root(claimed.root_id()));
  if (std::ranges::count(rows, claimed.transcript, &HandOverRow::transcript) > 0) return false;
  return store_.marks().has(store::Mark::held_to_the_end, proposal.base_transcript);
}

Status Activation::write_skipped_handover(const Proposal& proposal, const EpochRecord& record) {
  return store_.handovers().put({record.root_id(), record.transcript, record.members.epoch,
                                 encode(proposal), context_.now_ms() / 1000,
                                 HandOverRow::State::none});
}

}  // namespace quorate::node
