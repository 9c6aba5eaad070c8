// What a certificate may do. It proves who signed, not that anybody has a share; so a node takes an
// epoch on only for the confirm that it has stored, and gives its share up only on the word of its
// administrators and of its own quorum.

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/ceremony/admission.h"
#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/layout.h"

namespace quorate::node {

using ceremony::Kind;
using ceremony::Member;
using ceremony::Side;
using store::CeremonyState;
using store::Mark;

// A certificate as far as it is cheap to read. Its points come last: a second for 64 members.
struct Ceremonies::Certified {
  const ceremony::Certificate& certificate;
  Proposal proposal;
  ceremony::Id id;
  Record claimed;  // with the transcript that the confirms name, and the base's commitments
  Arithmetic& arithmetic;

  Result<Record> verify() const {
    if (const auto signed_by_all = check_confirms(claimed, certificate.confirms); !signed_by_all) {
      return Unexpected(signed_by_all.error().error);
    }
    std::vector<Signed> messages = certificate.hellos;
    messages.insert(messages.end(), certificate.deals.begin(), certificate.deals.end());
    messages.insert(messages.end(), certificate.confirms.begin(), certificate.confirms.end());
    const Bytes counts =
        layout::Writer().u64(certificate.hellos.size()).u64(certificate.deals.size()).bytes();
    auto record = arithmetic.result_of(
        proposal, {"certificate", messages, {counts}},
        [whole = certificate, proposed = proposal] { return ceremony::verify(whole, proposed); });
    if (!record) return Unexpected(record.error().error);
    return *std::move(record);
  }

  Status check_dealt_by_one_of(const std::vector<Side>& quorums) const {
    std::set<ed25519::Point> dealers;
    for (const Signed& deal : certificate.deals) {
      const Member* dealer = ceremony::signer_of_deal(proposal, deal);
      if (dealer == nullptr || !dealers.insert(dealer->identity).second) break;
    }
    for (const Side& quorum : quorums) {
      const auto has_dealt = [&](const Member& one) { return dealers.contains(one.identity); };
      if (std::ranges::count_if(quorum.members, has_dealt) >= quorum.threshold) return Done{};
    }
    return fail(Code::base_differs,
                "too few of this node's own quorum have dealt for it to give its"
                " share up; bring the oldest certificate first");
  }
};

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Activate& ask) {
  const ceremony::Certificate& certificate = ask.certificate;
  QUORATE_TRY(const Proposal proposal, ceremony::decode_proposal(certificate.proposal));
  QUORATE_CHECK(ceremony::check(proposal));
  if (certificate.confirms.empty()) return fail(Code::wrong_participants, "nobody has confirmed");
  QUORATE_TRY(const ceremony::Confirm first,
              ceremony::decode_confirm(certificate.confirms.front().body));
  Record claimed = base_of(proposal);
  claimed.members = proposal.target;
  claimed.transcript = first.transcript;
  const Certified certified{certificate, proposal, ceremony::id(proposal), std::move(claimed),
                            arithmetic_};
  const bool is_member = proposal.target.find(identity_.public_key()) != nullptr;

  const HeldRoot* own = held(proposal.root);
  const bool is_retired = own != nullptr && own->state == HeldRoot::State::retired;
  // An old copy of the database may have gone past an epoch that it never heard of. The id, which names
  // that share's key, is a hash over root and epoch: nothing needs verifying.
  const bool is_over =
      is_retired || (own != nullptr && proposal.target.epoch < own->record.members.epoch);
  if (is_member && is_over && !store_.ceremonies().has_namesake(certified.id).value_or(true) &&
      custody_.has_key(custody::key_of_ceremony(custody::KeyKind::share, certified.id))
          .value_or(false)) {
    QUORATE_CHECK(durably([&] {
      return store_.marks().put({Mark::share_key_to_destroy, certified.id, proposal.root});
    }));
  }
  if (is_retired) QUORATE_CHECK(own->check_share());
  QUORATE_TRY(const std::optional<Row> taken, store_.ceremonies().certified(first.transcript));
  if (taken && taken->id == certified.id) return std::string(is_member ? "active" : "removed");
  QUORATE_CHECK(check_is_for_own_root(certified));
  if (own != nullptr && !is_newer(certified.claimed, own->record)) return supersede(certified);
  // What is written of the epoch that ends depends on whether the node still had its share.
  if (own != nullptr && own->state == HeldRoot::State::active) QUORATE_CHECK(own->check_share());

  QUORATE_TRY(std::optional<Row> known, store_.ceremonies().find(certified.id));
  // Keys in the token are named after it, and some will be destroyed.
  QUORATE_TRY(const bool has_namesake, store_.ceremonies().has_namesake(certified.id));
  if (has_namesake) return refuse(Code::limits, "another ceremony has this name in the token");
  Row row = known ? *std::move(known) : Row();
  return is_member ? activate_member(certified, std::move(row))
                   : give_share_up(certified, std::move(row));
}

Ceremonies::Reply Ceremonies::supersede(const Certified& certified) {
  const Proposal& proposal = certified.proposal;
  QUORATE_TRY(const bool has_skipped, has_skipped_handover(proposal, certified.claimed));
  if (has_skipped) {
    // Else anybody could make certificates up, and fill the disk with them.
    const ceremony::Certificate& certificate = certified.certificate;
    QUORATE_CHECK(consent_.administrators(ceremony::proposal_namespace, certificate.proposal,
                                          certificate.administrators));
    QUORATE_TRY(const Record record, certified.verify());
    QUORATE_CHECK(durably([&] { return write_skipped_handover(proposal, record); }));
  }
  return std::string("superseded");
}

Status Ceremonies::check_is_for_own_root(const Certified& certified) {
  const Proposal& proposal = certified.proposal;
  const bool has_key = !proposal.makes_key();
  const auto other = fail(Code::root_exists, "this node has another root called " + proposal.root);
  if (const HeldRoot* own = held(proposal.root)) {
    if (!has_key || !is_same_root(certified.claimed, own->record)) return other;
    if (proposal.is_imported() == own->life.is_imported()) return Done{};
    return fail(Code::base_differs, "whether a root was imported never changes");
  }
  if (has_key) {
    QUORATE_TRY(const auto name, store_.roots().name_of(certified.claimed.root_id()));
    if (name) return fail(Code::root_exists, "this node has that key as the root " + *name);
  }
  return Done{};
}

Ceremonies::Reply Ceremonies::activate_member(const Certified& certified, Row row) {
  QUORATE_TRY(const Record record, certified.verify());
  if (QUORATE_PLANTED(unstored_share) && unwritten_.contains(row.id))
    row.candidate = unwritten_.at(row.id);
  // The candidate was made for exactly this transcript, or it is not this epoch's share.
  const bool has_share = row.candidate && row.record == ceremony::encode(record);
  const HeldRoot* own = held(record.root);
  const std::uint64_t epoch = record.members.epoch;
  QUORATE_TRY(const bool is_spoiled, store_.marks().has(Mark::spoiled, certified.id));
  if (own == nullptr && !has_share && is_spoiled) {
    return refuse(Code::root_exists,
                  "this node has confirmed another root called " + record.root + " since");
  }
  // A newcomer that has confirmed has a share to lose, though it has no root yet.
  QUORATE_TRY(const std::vector<Row> others, store_.ceremonies().unfinished(record.root));
  const bool awaits_certificate =
      std::ranges::any_of(others, [](const Row& other) { return other.candidate.has_value(); });
  // Who has nothing to lose believes a later epoch only where its token shows that it took part: a
  // made-up one would bar it from the true root.
  const custody::KeyId key = custody::key_of_ceremony(custody::KeyKind::share, certified.id);
  if (!has_share && (own != nullptr || awaits_certificate ||
                     (!certified.proposal.makes_key() && !custody_.has_key(key).value_or(false)))) {
    QUORATE_REACHED("ceremonies: a confirm that is not remembered");
    const std::string what = "epoch " + std::to_string(epoch) + " of root " + record.root +
                             " was confirmed in this node's name, and it does not remember: its "
                             "database is an old copy, or"
                             " somebody else has its identity key";
    // The mark is also all that names this epoch's share key.
    QUORATE_TRY(const bool is_marked, store_.marks().has(Mark::forgotten, certified.id));
    const bool is_newest = own != nullptr && epoch > own->life.forgotten_epoch;
    if (!is_marked && (is_newest || custody_.has_key(key).value_or(true))) {
      stale_.insert(record.root);
      QUORATE_CHECK(durably([&] {
        return store_.marks().put({Mark::forgotten, certified.id, record.root, epoch});
      }));
      alarms_.push_back(what);
    }
    return refuse(Code::rolled_back, what);
  }
  if (!has_share) {
    QUORATE_REACHED("ceremonies: active without a share");
    row.candidate.reset();
  }
  const Member* self = record.members.find(identity_.public_key());
  row.hello = certified.certificate.hellos[ceremony::position(record.members, self->index)];
  QUORATE_CHECK(durably([&] { return write_epoch(certified, record, std::move(row)); }));
  return std::string("active");
}

// Its own quorum, and the one that this was reshared from: of two reshares of one base the newer
// ends the older. To a newcomer the latter is the base of what it has not finished.
Result<std::vector<Side>> Ceremonies::who_may_evict(const Certified& certified) {
  const std::string& root = certified.proposal.root;
  const HeldRoot* own = held(root);
  const bool is_member = own != nullptr && own->state != HeldRoot::State::removed;
  QUORATE_TRY(const std::vector<Row> rows, is_member ? store_.ceremonies().reshares(root)
                                                     : store_.ceremonies().unfinished(root));
  std::vector<Side> quorums;
  std::uint64_t newest = 0;
  for (const Row& row : rows) {
    if (is_member && row.state != CeremonyState::active) continue;
    QUORATE_TRY(const Proposal reshare, stored_proposal(row.proposal));
    if (reshare.kind != Kind::reshare || !is_same_root(base_of(reshare), certified.claimed) ||
        reshare.follows_import != certified.proposal.follows_import ||
        reshare.target.epoch < newest) {
      continue;
    }
    newest = reshare.target.epoch;
    quorums = {reshare.base};
    // No rival is open any more, and identity keys of machines long gone are easy to come by.
    const std::uint64_t now_s = judging_time_s().value_or(UINT64_MAX);
    if (is_member && now_s >= reshare.not_after + ceremony::longest_window_s) quorums.clear();
  }
  if (own != nullptr) quorums.push_back(own->record.members);
  return quorums;
}

Ceremonies::Reply Ceremonies::give_share_up(const Certified& certified, Row row) {
  const ceremony::Certificate& certificate = certified.certificate;
  const auto stranger =
      refuse(Code::not_a_member, "this node is not among the members of the proposal");
  if (certified.proposal.makes_key()) return stranger;
  QUORATE_TRY(const std::vector<Side> quorums, who_may_evict(certified));
  if (quorums.empty()) return stranger;
  const Result<Consents> consents = consent_.administrators(
      ceremony::proposal_namespace, certificate.proposal, certificate.administrators);
  if (!QUORATE_PLANTED(unchecked_eviction)) {
    if (certified.proposal.kind == Kind::import) {
      return refuse(Code::base_differs, "an import takes a root from none of its members");
    }
    if (!consents && consents.error().code == Code::io) return refuse(consents.error());
    if (!consents) return refuse(Code::administrators_missing, consents.error().message);
    QUORATE_CHECK(certified.check_dealt_by_one_of(quorums));
  }
  QUORATE_TRY(const Record record, certified.verify());
  QUORATE_REACHED("ceremonies: left out");
  const bool has_consents = !row.proposal.empty();
  const auto writes = [&]() -> Status {
    if (!has_consents)
      QUORATE_CHECK(
          write_consents(certified.id, record.members.epoch, consents.value_or(Consents{})));
    return write_epoch(certified, record, std::move(row));
  };
  QUORATE_CHECK(durably(writes));
  return std::string("removed");
}

Status Ceremonies::write_epoch(const Certified& certified, const Record& record, Row row) {
  const ceremony::Certificate& certificate = certified.certificate;
  if (!ceremony::is_of_first_protocol(certificate.proposal))
    QUORATE_CHECK(store_.bar_older_releases());
  if (!row.receive_keys.empty()) {
    QUORATE_CHECK(store_.marks().put({Mark::receive_key_to_destroy, row.id, row.root}));
  }
  row.id = certified.id;
  row.proposal = certificate.proposal;
  row.root = record.root;
  row.not_after = certified.proposal.not_after;
  row.state = CeremonyState::active;
  row.receive_keys.clear();
  row.hellos = certificate.hellos;
  row.deals = certificate.deals;
  row.confirms = certificate.confirms;
  row.record = ceremony::encode(record);
  QUORATE_CHECK(store_.ceremonies().put(row));
  QUORATE_CHECK(
      store_.roots().put({record.root, record.root_id(), row.id, row.record, row.candidate}));
  const auto event = row.hello ? record::CeremonyEvent::activated : record::CeremonyEvent::removed;
  QUORATE_CHECK(
      journal_.ceremony({row.id, event, record.members.epoch, record.transcript}, now_ms_));
  QUORATE_CHECK(write_handover(certified.proposal, record));
  return write_end_of_older(record.root, &record);
}

Status Ceremonies::write_share_given_up(Row& row) {
  row.candidate.reset();
  QUORATE_CHECK(store_.ceremonies().put(row));
  if (QUORATE_PLANTED(old_share_keys_kept)) return Done{};
  return store_.marks().put({Mark::share_key_to_destroy, row.id, row.root});
}

Status Ceremonies::write_end_of_older(const std::string& root, const Record* kept) {
  stale_.insert(root);
  if (const HeldRoot* own = held(root)) {
    QUORATE_TRY(std::optional<Row> before, store_.ceremonies().find(own->life.ceremony));
    if (before) QUORATE_CHECK(write_share_given_up(*before));
  }
  // Who catches up epoch by epoch may already receive in a reshare of a later one.
  const auto goes_on = [&](const Record& record) {
    return kept != nullptr && is_same_root(record, *kept) &&
           (record == *kept || is_newer(record, *kept));
  };
  const auto has_living_base = [&](const Proposal& proposal) {
    return !proposal.makes_key() && goes_on(base_of(proposal));
  };

  QUORATE_TRY(std::vector<Row> rows, store_.ceremonies().unfinished(root));
  for (Row& row : rows) {
    if (row.state != CeremonyState::confirmed) {
      QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
      if (has_living_base(proposal)) continue;
      QUORATE_REACHED("ceremonies: superseded");
      QUORATE_CHECK(write_abort(row, ceremony::AbortReason::superseded));
    } else if (row.candidate) {
      QUORATE_TRY(const Record confirmed, stored_record(row.record));
      if (!goes_on(confirmed)) QUORATE_CHECK(write_share_given_up(row));
    }
  }

  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (row.root != root) continue;
    const Result<Proposal> proposal = stored_proposal(row.body);  // else it is a retirement
    if (proposal ? has_living_base(*proposal) : kept != nullptr) continue;
    QUORATE_CHECK(store_.consents().forget_waiting(row.id));
  }
  return write_end_of_forgotten(root, kept);
}

// An old copy of a database does not name the share keys that the token made after it.
Status Ceremonies::write_end_of_forgotten(const std::string& root, const Record* kept) {
  for (const Mark mark : {Mark::forgotten, Mark::share_key_unknown}) {
    QUORATE_TRY(const std::vector<store::MarkRow> marked, store_.marks().of_root(mark, root));
    for (const store::MarkRow& row : marked) {
      if (kept != nullptr && row.number >= kept->members.epoch) continue;
      QUORATE_CHECK(store_.marks().remove(mark, row.ceremony));
      QUORATE_CHECK(store_.marks().put({Mark::share_key_to_destroy, row.ceremony, root}));
    }
  }
  return Done{};
}

}  // namespace quorate::node
