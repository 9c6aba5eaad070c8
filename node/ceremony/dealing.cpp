#include "node/ceremony/dealing.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/blame.h"
#include "proto/ceremony/rsa.h"

namespace quorate::node {

using ceremony::EpochRecord;
using ceremony::Kind;
using ceremony::Member;
using ledger::CeremonyEvent;
using store::CeremonyState;

namespace {

bool are_same_bodies(const std::vector<Signed>& left, const std::vector<Signed>& right) {
  return std::equal(left.begin(), left.end(), right.begin(), right.end(),
                    [](const Signed& a, const Signed& b) { return a.body == b.body; });
}

Unexpected<Refusal> other_inputs(std::string_view input_name) {
  QUORATE_REACHED("ceremonies: other inputs after an answer");
  return refuse(Code::message_differs, "this node has already responded to different " +
                                           std::string(input_name) + " in this ceremony");
}

// Returns true if this node has responded to the deals with a confirm, or with a complaint that
// ended the ceremony.
bool has_answered_deals(const CeremonyRow& row) { return row.answer && !row.deals.empty(); }

// Returns the stored response if `messages` repeats the same deals, with or without the hellos.
CeremonyReply answer_again(const CeremonyRow& row, const std::vector<Signed>& messages) {
  std::vector<Signed> both = row.hellos;
  both.insert(both.end(), row.deals.begin(), row.deals.end());
  if (!are_same_bodies(row.deals, messages) && !are_same_bodies(both, messages))
    return other_inputs("deals");
  QUORATE_REACHED("ceremonies: deals came again");
  return *row.answer;
}

Unexpected<Refusal> proven_by(const Signed& message, const ceremony::Fault& fault) {
  Refusal refusal{fault.error};
  refusal.evidence = {message};
  return Unexpected(std::move(refusal));
}

const Signed& deal_of(const ceremony::Proposal& proposal, const std::vector<Signed>& deals,
                      frost::Identifier dealer) {
  for (const Signed& deal : deals) {
    const Member* signer = ceremony::signer_of_deal(proposal, deal);
    if (signer != nullptr && signer->index == dealer) return deal;
  }
  QUORATE_INVARIANT(false);  // `dealer` was taken from one of these deals.
}

}  // namespace

Answered<ceremony::Hellos> Dealing::hear(const CeremonyRow& row, const Proposal& proposal,
                                         const std::vector<Signed>& hellos) {
  auto verified = ceremony::check_hellos(proposal, hellos);
  if (!verified) {
    const ceremony::Fault& fault = verified.error();
    if (!fault.guilty) return refuse(fault.error);
    // A member has signed an invalid hello and may not sign another, so the ceremony can't succeed.
    QUORATE_CHECK(context_.abort(row, ceremony::AbortReason::guilty_message));
    return proven_by(hellos[ceremony::position(proposal.target, *fault.guilty)], fault);
  }
  const Member* self = proposal.target.find(identity_.public_key());
  if (self != nullptr &&
      (!row.hello ||
       hellos[ceremony::position(proposal.target, self->index)].body != row.hello->body)) {
    return refuse(
        Code::message_differs,
        "the client relayed a hello in this node's name that is not the one that it sent");
  }
  return *std::move(verified);
}

CeremonyReply Dealing::on(const ceremony::call::Hellos& call) {
  QUORATE_TRY(CeremonyRow row, context_.find(call.ceremony));
  if (row.state == CeremonyState::aborted) return context_.ended(row);
  if (row.deal) {
    if (are_same_bodies(row.hellos, call.messages)) return *row.deal;
    return other_inputs("hellos");
  }
  if (row.state != CeremonyState::hello_sent) {
    return refuse(Code::message_differs,
                  "the ceremony has gone on without this node's deal, so the client's request to "
                  "deal comes too late");
  }
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  if (proposal.has_rsa_dealer()) return open_random(std::move(row), proposal, call.messages);
  const Member* self = proposal.dealers().find(identity_.public_key());
  if (self == nullptr)
    return refuse(
        Code::not_a_member,
        "the client asked this node to deal, but the proposal does not list it as a dealer");
  QUORATE_CHECK(context_.check_window(proposal));
  const StoredRoot* own = roots_.find(proposal.root);
  if (proposal.kind != Kind::create) QUORATE_CHECK(check_has_base(own, proposal));
  QUORATE_CHECK(context_.check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos hellos, hear(row, proposal, call.messages));

  custody::DealOrder order{row.id, self->index, proposal.target.threshold,
                           hellos.receive_keys(proposal, self->index), proposal.sharing()};
  QUORATE_TRY(ceremony::Dealt dealt,
              deal_shares(custody_, arithmetic_, proposal, call.messages, std::move(order), own));
  const ceremony::Deal body{row.id, hellos.hash, self->index, std::move(dealt)};
  return answer_hellos(std::move(row), proposal.target.epoch, call.messages,
                       context_.sign(deal_label_of(proposal), ceremony::encode(body)));
}

CeremonyReply Dealing::answer_hellos(CeremonyRow row, std::uint64_t epoch,
                                     const std::vector<Signed>& hellos, Signed message) {
  row.hellos = hellos;
  row.deal = std::move(message);
  row.state = CeremonyState::dealt;
  const auto writes = [&]() -> Status {
    QUORATE_CHECK(store_.ceremonies().put(row));
    return context_.write_event(row.id, CeremonyEvent::deal, epoch, row.deal->body);
  };
  QUORATE_CHECK(context_.durably(writes));
  return *row.deal;
}

Answered<Received> Dealing::receive(const CeremonyRow& row, const std::vector<Signed>& messages) {
  if (row.state != CeremonyState::hello_sent && row.state != CeremonyState::dealt)
    return context_.ended(row);
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  if (proposal.has_rsa_dealer())
    return refuse(Code::malformed,
                  "the client requested an advance check of a new RSA root's single deal, which "
                  "the protocol does not have; this is a bug in the client");
  const Member* self = proposal.target.find(identity_.public_key());
  if (self == nullptr)
    return refuse(
        Code::not_a_member,
        "the client asked this node to check deals, but it receives no share in this ceremony; the "
        "client is faulty or malicious, so start a new ceremony from a trusted one");
  std::vector<Signed> hellos = row.hellos;
  auto first_deal = messages.begin();
  if (proposal.sharing() == dkg::Sharing::reshare) {
    first_deal +=
        static_cast<std::ptrdiff_t>(std::min(messages.size(), proposal.target.members.size()));
    hellos.assign(messages.begin(), first_deal);
    if (row.deal && !are_same_bodies(row.hellos, hellos)) return other_inputs("hellos");
  } else if (!row.deal) {
    return refuse(Code::message_differs,
                  "ceremony step out of order: the client sent deals before the hellos, so this "
                  "node has not dealt yet");
  }
  std::vector<Signed> deals(first_deal, messages.end());
  QUORATE_CHECK(context_.check_window(proposal));
  QUORATE_CHECK(context_.check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos verified, hear(row, proposal, hellos));

  auto decoded = arithmetic_.result_of(proposal, {"each deal", deals, {verified.hash}},
                                       [proposal, hash = verified.hash, deals] {
                                         return ceremony::check_each_deal(proposal, hash, deals);
                                       });
  if (!decoded) {
    const ceremony::Fault& fault = decoded.error();
    if (!fault.guilty) return refuse(fault.error);
    if (is_needed(proposal, ceremony::Role::dealer))
      QUORATE_CHECK(context_.abort(row, ceremony::AbortReason::guilty_message));
    return proven_by(deal_of(proposal, deals, *fault.guilty), fault);
  }

  const Member* as_dealer = proposal.dealers().find(identity_.public_key());
  for (std::size_t i = 0; i < deals.size(); ++i) {
    const ceremony::Deal& deal = (*decoded)[i];
    const bool is_own = as_dealer != nullptr && as_dealer->index == deal.sender;
    if (is_own && (!row.deal || deals[i].body != row.deal->body)) {
      return refuse(
          Code::message_differs,
          "the client relayed a deal in this node's name that is not the one that it sent");
    }
  }
  const StoredRoot* refreshed =
      proposal.kind == Kind::refresh ? roots_.find(proposal.root) : nullptr;
  return Received{row.id,    proposal,          self->index,      row.receive_keys,
                  refreshed, std::move(hellos), std::move(deals), *std::move(decoded)};
}

CeremonyReply Dealing::on(const ceremony::call::Check& call) {
  QUORATE_TRY(const CeremonyRow row, context_.find(call.ceremony));
  if (has_answered_deals(row)) {
    QUORATE_TRY(CeremonyAnswer before, answer_again(row, call.messages));
    if (row.state == CeremonyState::aborted) return before;
  } else {
    QUORATE_TRY(const Received received, receive(row, call.messages));
    QUORATE_TRY(const auto accusation, check_shares(custody_, arithmetic_, received));
    if (accusation) return complain(row, received, *accusation);
  }
  return std::string("checked");
}

CeremonyReply Dealing::on(const ceremony::call::Deals& call) {
  QUORATE_TRY(CeremonyRow row, context_.find(call.ceremony));
  if (has_answered_deals(row)) return answer_again(row, call.messages);
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  if (proposal.has_rsa_dealer()) return receive_rsa(std::move(row), proposal, call.messages);
  QUORATE_TRY(const Received received, receive(row, call.messages));
  row.hellos = received.hellos;
  row.deals = received.deals;
  QUORATE_CHECK(keys_.before_making(custody::KeyKind::share, row));
  QUORATE_TRY(const auto combined, combine_shares(custody_, arithmetic_, received));
  if (const auto* accusation = std::get_if<custody::Accusation>(&combined)) {
    return complain(row, received, *accusation);
  }
  const auto& share = std::get<NewShare>(combined);
  return confirm(std::move(row), share.record, share.sealed);
}

CeremonyReply Dealing::confirm(CeremonyRow row, const EpochRecord& record,
                               store::SealedShare share) {
  const Member* self = record.members.find(identity_.public_key());
  row.record = ceremony::encode(record);
  row.candidate = std::move(share);
  row.receive_keys.clear();
  row.answer = context_.sign(ceremony::confirm_label,
                             ceremony::encode(ceremony::Confirm{record.transcript, self->index}));
  row.state = CeremonyState::confirmed;
  const bool has_dealt = row.deal.has_value();
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  // With an RSA dealer, `deal` holds the opening, which the node must no longer give to anybody.
  if (proposal.has_rsa_dealer()) row.deal.reset();
  if (QUORATE_PLANTED(unstored_share))
    context_.unwritten[row.id] = *std::exchange(row.candidate, {});
  const std::uint64_t epoch = record.members.epoch;
  const auto writes = [&]() -> Status {
    // A spoiled creation has released the root's name. Its share is given up now, so that a late
    // transcript can't activate it and leave honest nodes with different roots of one name.
    QUORATE_TRY(std::vector<CeremonyRow> others, store_.ceremonies().unfinished(row.root));
    for (CeremonyRow& other : others) {
      if (!other.candidate || !ceremony::makes_key(other.proposal)) continue;
      QUORATE_TRY(const EpochRecord created, stored_record(other.record));
      if (!is_same_root(created, record)) QUORATE_CHECK(context_.write_share_given_up(other));
    }
    QUORATE_CHECK(store_.ceremonies().put(row));
    QUORATE_CHECK(store_.marks().put({store::Mark::receive_key_to_destroy, row.id, row.root}));
    if (const StoredRoot* own = roots_.find(row.root);
        own != nullptr && QUORATE_PLANTED(share_destroyed_at_confirm)) {
      QUORATE_CHECK(store_.marks().put(
          {store::Mark::share_key_to_destroy, own->lifecycle.ceremony, row.root}));
    }
    // Auditors expect a deal event before a confirm, so a node that did not deal logs an empty one.
    if (!has_dealt) QUORATE_CHECK(context_.write_event(row.id, CeremonyEvent::deal, epoch, {}));
    return journal_.ceremony({row.id, CeremonyEvent::confirm, epoch, record.transcript},
                             context_.now_ms());
  };
  QUORATE_CHECK(context_.durably(writes));
  return *row.answer;
}

CeremonyReply Dealing::complain(CeremonyRow row, const Received& received,
                                const custody::Accusation& accusation) {
  QUORATE_REACHED("ceremonies: complained");
  const Signed& accused = deal_of(received.proposal, received.deals, accusation.dealer);
  const ceremony::Complaint complaint{row.id, received.holder, accusation.dealer,
                                      ceremony::deal_body_hash(accused.body),
                                      accusation.receive_secret};
  row.answer = context_.sign(ceremony::complaint_label, ceremony::encode(complaint));
  // A reshare can proceed without the accused dealer. In that case nothing is stored, and the
  // leader sends the deals again without the bad one.
  if (is_needed(received.proposal, ceremony::Role::dealer)) {
    row.hellos = received.hellos;
    row.deals = received.deals;
    QUORATE_CHECK(context_.durably([&] { return context_.write_ended(row, received.proposal); }));
  }
  return *row.answer;
}

CeremonyReply Dealing::open_random(CeremonyRow row, const Proposal& proposal,
                                   const std::vector<Signed>& hellos) {
  QUORATE_CHECK(context_.check_window(proposal));
  QUORATE_CHECK(context_.check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos verified, hear(row, proposal, hellos));
  QUORATE_TRY(const ByteArray<32> random, custody_.rsa_random(row.id, row.receive_keys));
  const ceremony::Opening opening{row.id, verified.hash,
                                  proposal.target.find(identity_.public_key())->index, random};
  return answer_hellos(std::move(row), proposal.target.epoch, hellos,
                       context_.sign(ceremony::opening_label, encode(opening)));
}

CeremonyReply Dealing::receive_rsa(CeremonyRow row, const Proposal& proposal,
                                   const std::vector<Signed>& deals) {
  if (row.state == store::CeremonyState::hello_sent)
    return refuse(Code::message_differs,
                  "ceremony step out of order: the client sent the deal before the hellos");
  if (row.state != store::CeremonyState::dealt) return context_.ended(row);
  QUORATE_CHECK(context_.check_window(proposal));
  QUORATE_CHECK(context_.check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos verified, hear(row, proposal, row.hellos));
  const auto dealt = arithmetic_.result_of(proposal, {"whole key", deals, {verified.hash}},
                                           [proposal, hash = verified.hash, deals] {
                                             return ceremony::check_deals(proposal, hash, deals);
                                           });
  if (!dealt && !dealt.error().guilty) return refuse(dealt.error().error);
  if (!dealt) return refuse_deal(std::move(row), {Code::deal_invalid, dealt.error().error.message});
  const EpochRecord& record = dealt->record;
  if (proposal.makes_key()) {
    if (const Status is_new = check_key_is_new(store_, record); !is_new)
      return refuse_deal(std::move(row), is_new.error());
  }

  const frost::Identifier self = proposal.target.find(identity_.public_key())->index;
  const auto& deal = ceremony::get_alternative<ceremony::RsaDeal>(dealt->messages.front().dealt);
  const Bytes& envelope = deal.envelopes[position(proposal.target, self)];
  const auto accept = [custody = &custody_, id = row.id, record, self, envelope,
                       keys = row.receive_keys] {
    return custody->rsa_accept({id, record.root_id(), frost::Epoch{record.members.epoch}, self,
                                record.rsa_key().sharing, envelope, keys});
  };
  const auto draft =
      arithmetic_.result_of(proposal, {"dealt share", deals, {row.receive_keys}}, accept);
  if (!draft) return refuse_deal(std::move(row), draft.error());
  QUORATE_CHECK(keys_.before_making(custody::KeyKind::share, row));
  QUORATE_TRY(const custody::RsaCandidate share, custody_.rsa_keep(*draft));
  row.deals = deals;
  return confirm(std::move(row), record, {share.key.id, share.sealed});
}

// Aborts the ceremony if the signed deal is invalid, since the dealer can't retract it. Any other
// error, such as a token or disk failure, leaves the ceremony open for a retry.
CeremonyReply Dealing::refuse_deal(CeremonyRow row, const Error& error) {
  if (error.code != Code::deal_invalid) return refuse(error);
  QUORATE_TRY(const CeremonyAnswer aborted,
              context_.abort(std::move(row), ceremony::AbortReason::complaint));
  Refusal refusal{error};
  refusal.evidence = {std::get<Signed>(aborted)};
  return Unexpected(std::move(refusal));
}

}  // namespace quorate::node
