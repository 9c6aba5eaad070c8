// What members say, and what is made of each answer.

#include <algorithm>
#include <array>
#include <utility>

#include "client/ceremony/leader.h"
#include "client/signing/events.h"
#include "client/signing/report.h"
#include "crypto/base/invariant.h"
#include "proto/ceremony/blame.h"

namespace quorate::ceremony {

using signing::fit_to_show;

namespace {

// How often a node is asked whose operator has not accepted yet.
constexpr std::uint64_t operator_poll_ms = 1000;

std::string_view abort_reason_text(AbortReason reason) {
  switch (reason) {
    case AbortReason::by_operator: return "its operator or an administrator ended it";
    case AbortReason::guilty_message: return "it found that a member sent an invalid message";
    case AbortReason::complaint: return "after a complaint";
    case AbortReason::expired: return "the proposal has expired";
    case AbortReason::custody_failed: return "its custody failed";
    case AbortReason::state_lost: return "it lost its state";
    case AbortReason::superseded: return "another ceremony took its place";
  }
  return "for an unknown reason";
}

}  // namespace

Leader::Member* Leader::find(Identifier member_id) {
  const auto found = members_.find(member_id);
  return found == members_.end() ? nullptr : &found->second;
}

Leader::Member* Leader::dealer(Identifier index) {
  for (auto& [member_id, member] : members_) {
    if (member.dealer == index) return &member;
  }
  return nullptr;
}

Leader::Slot Leader::slot_of(Step step) {
  switch (step) {
    case Step::hello: return &Member::hello;
    case Step::opening: return &Member::opening;
    case Step::deal: return &Member::deal;
    case Step::confirm: return &Member::confirm;
    case Step::fetch:
    case Step::check:
    case Step::activate:
    case Step::evidence: break;
  }
  QUORATE_INVARIANT(false);
}

void Leader::on(const MessageArrived& event) {
  Member* member = find(event.member);
  if (member == nullptr || !member->pending_step) return;  // repeated, or late
  const Step step = *std::exchange(member->pending_step, std::nullopt);
  const auto is_signed_as = [&](std::string_view label) {
    return encoding::verifies(member->identity, label, event.message.body, event.message.signature);
  };
  const bool is_expected_message =
      (step == Step::hello && member->receives && is_signed_as(hello_label_of(proposal_))) ||
      (step == Step::opening && is_signed_as(opening_label)) ||
      (step == Step::deal && is_signed_as(deal_label_of(proposal_))) ||
      (step == Step::confirm && is_signed_as(confirm_label));
  if (is_certified_ && step != Step::activate) return;
  if (is_expected_message) {
    take(*member, step, event.message);
    return;
  }
  if (step == Step::evidence) return;  // it was only told
  if (step != Step::activate && take_abort(*member, event.message)) return;
  if ((step == Step::check || step == Step::confirm) && is_signed_as(complaint_label) &&
      take_complaint(*member, event.message)) {
    return;
  }
  fail_in(*member, step, ParticipantStatus::malformed,
          {Code::malformed, "sent an unexpected or unsigned message"});
}

// A message whose signature holds. Whether its content does is judged when all are there, by the
// functions that the members use.
void Leader::take(Member& member, Step step, const Signed& message) {
  member.lacks_operator.clear();
  std::optional<Signed>& slot = member.*slot_of(step);
  if (!slot) slot = message;
  if (slot->body == message.body) return;

  const std::string_view label =
      step == Step::hello ? hello_label_of(proposal_) : deal_label_of(proposal_);
  if (step != Step::confirm &&
      validate_equivocation(proposal_, label, *slot, message).has_value()) {
    convict(member, step == Step::deal ? ceremony::Role::dealer : ceremony::Role::receiver,
            "signed two different messages of one step (" + std::string(label) + ")",
            {*slot, message});
    return;
  }
  fail_in(member, step, ParticipantStatus::malformed,
          {Code::message_differs, "answered differently than before"});
}

bool Leader::take_abort(Member& member, const Signed& message) {
  const Result<Abort> abort = decode_abort(message.body);
  if (!abort || abort->ceremony != id_ ||
      abort->sender != (member.receives ? member.number : member.dealer) ||
      !encoding::verifies(member.identity, abort_label, message.body, message.signature)) {
    return false;
  }
  if (member.receives && ending_.empty()) ending_ = {message};
  const bool refuses_deal = proposal_.has_rsa_dealer() && abort->reason == AbortReason::complaint;
  fail_in(member, Step::hello, ParticipantStatus::aborted,
          refuses_deal
              ? Error{Code::deal_invalid,
                      "a member says that its share is invalid, or that the key is not new"}
              : Error{Code::ceremony_ended, std::string(abort_reason_text(abort->reason))});
  return true;
}

bool Leader::take_complaint(Member& member, const Signed& message) {
  const Result<Complaint> complaint = decode_complaint(message.body);
  if (!complaint || complaint->complainant != member.number) return false;
  Member* accused = dealer(complaint->accused);
  if (accused == nullptr || !accused->deal) return false;
  const bool is_chosen = std::ranges::find(deals_, *accused->deal) != deals_.end();
  // Or it could complain of one that is left out for ever.
  if (!is_chosen && member.checking == choices_) return false;
  const std::vector<Signed> hellos = all(Step::hello);
  const Result<Culprit> guilty = find_culprit(proposal_, hellos, *accused->deal, message);
  if (!guilty) return false;

  if (std::ranges::find(evidence_, hellos.front()) == evidence_.end()) {
    evidence_.insert(evidence_.end(), hellos.begin(), hellos.end());
  }
  const bool was_going_on = ending_.empty();
  if (guilty->role == ceremony::Role::receiver) {
    convict(member, guilty->role, "accused " + accused->name + " without cause",
            {*accused->deal, message});
  } else {
    convict(*accused, guilty->role, "gave " + member.name + " a wrong share",
            {*accused->deal, message});
  }
  // Who has not dealt has not kept the hellos.
  if (was_going_on && !ending_.empty() && proposal_.sharing() == dkg::Sharing::reshare) {
    ending_.insert(ending_.end(), hellos.begin(), hellos.end());
  }
  if (is_chosen && step_ == Step::check) {
    enter(Step::deal);
  } else if (is_chosen && step_ == Step::confirm) {
    spoil_with({Code::guilty, text(report_of(*accused))});  // others may have confirmed his deal
  }
  return true;
}

void Leader::on(const StateArrived& event) {
  Member* member = find(event.member);
  if (member == nullptr || !member->pending_step) return;
  const Step step = *std::exchange(member->pending_step, std::nullopt);
  if (step == Step::activate) {
    if (event.state ==
        (member->receives ? wire::CeremonyState::active : wire::CeremonyState::removed)) {
      member->is_active = true;
      if (member->status != ParticipantStatus::guilty) member->status = ParticipantStatus::fine;
      return;
    }
    is_spoiled_ =
        is_spoiled_ || (member->receives && event.state == wire::CeremonyState::superseded);
    fail_in(
        *member, step, ParticipantStatus::refused,
        {Code::message_differs, "is in state " + fit_to_show(event.state.text()) + ", not active"});
  } else if (step == Step::check) {
    member->checked = member->checking;
  } else if (step == Step::hello && !member->receives) {
    member->is_open = true;
    member->lacks_operator.clear();
  } else if (step != Step::evidence && step != Step::fetch) {
    fail_in(*member, step, ParticipantStatus::malformed,
            {Code::malformed, "sent its state instead of the requested message"});
  }
}

void Leader::on(const Refused& event) {
  Member* member = find(event.member);
  if (member == nullptr || !member->pending_step) return;
  const Step step = *std::exchange(member->pending_step, std::nullopt);
  const std::optional<Code> code = code_of_number(event.code);
  if (code == Code::busy) {
    member->retry_at = now_ + signing::named_wait_ms(event.wait_s);
    if (member->status == ParticipantStatus::fine) member->reason = fit_to_show(event.reason);
    return;
  }
  if (step == Step::hello && code == Code::operator_missing && proposal_.needs_operators()) {
    member->lacks_operator =
        event.reason.empty() ? "its operator has to accept" : fit_to_show(event.reason);
    member->retry_at = now_ + operator_poll_ms;
    return;
  }
  member->lacks_operator.clear();
  if (step == Step::fetch && code == Code::ceremony_unknown) return;
  if ((is_certified_ && step != Step::activate) || step == Step::evidence) return;
  if (step != Step::activate && event.evidence.size() == 1 &&
      take_abort(*member, event.evidence.front()))
    return;
  fail_in(*member, step, ParticipantStatus::refused,
          {code.value_or(Code::ceremony_ended), fit_to_show(event.reason)}, event.code);
}

void Leader::on(const MalformedAnswer& event) {
  Member* member = find(event.member);
  if (member == nullptr) return;
  const Step step = std::exchange(member->pending_step, std::nullopt).value_or(step_);
  fail_in(*member, step, ParticipantStatus::malformed, {Code::malformed, fit_to_show(event.why)});
}

void Leader::on(const Lost& event) {
  if (Member* member = find(event.member)) member->lost = fit_to_show(event.why);
}

void Leader::on(const Reconnected& event) {
  Member* member = find(event.member);
  if (member == nullptr || !member->lost) return;
  member->lost.reset();
  // What it was to check may be chosen no more: advance() knows.
  if (member->pending_step == Step::check) member->pending_step.reset();
  if (member->pending_step) call(*member, *member->pending_step);
}

void Leader::convict(Member& member, ceremony::Role role, const std::string& reason,
                     std::vector<Signed> proof) {
  evidence_.insert(evidence_.end(), proof.begin(), proof.end());
  if (is_needed(proposal_, role) && ending_.empty()) ending_ = std::move(proof);
  fail_in(member, role == ceremony::Role::dealer ? Step::deal : Step::hello,
          ParticipantStatus::guilty, {Code::guilty, reason});
}

// Ends this run, unless a reshare can do without that step of this member.
void Leader::fail_in(Member& member, Step step, ParticipantStatus participant_status,
                     const Error& error, std::uint32_t code) {
  if (member.status != ParticipantStatus::guilty) {
    member.status = participant_status;
    member.code = code;
    member.reason = error.message;
  }
  constexpr std::array for_good = {Code::guilty,      Code::ceremony_ended, Code::ceremony_unknown,
                                   Code::epoch_used,  Code::base_differs,   Code::rolled_back,
                                   Code::deal_invalid};
  member.has_ended = std::ranges::find(for_good, error.code) != for_good.end();
  if (is_reshare() && (!member.receives || step == Step::deal)) {
    member.is_left_out = true;
    member.is_active = member.is_active || step == Step::activate;
    return;
  }
  is_spoiled_ = is_spoiled_ || (member.has_ended && step != Step::activate);
  break_with({error.code, text(MemberReport{member.number, member.name, participant_status, code,
                                            error.message})});
}

// A ceremony that is taken up again: what is made of the messages that its members have kept.

void Leader::on(const KnownArrived& event) {
  Member* member = find(event.member);
  if (member == nullptr || member->pending_step != Step::fetch) return;
  member->pending_step.reset();
  if (is_certified_) return;
  const SignedTranscript& known = event.known;
  if (known.proposal == plan_.proposal && !known.confirms.empty()) {
    if (auto record = ceremony::verify(known, proposal_)) {
      record_ = *std::move(record);
      settle_on(known);
      return;
    }
  }
  take_known(Step::hello, known.hellos);
  take_known(Step::deal, known.deals);
  if (is_reshare() && member->receives) take_confirmed_deals(*member, known);
  if (step_ == Step::confirm) {
    take_known(Step::confirm, known.confirms);
  } else {
    known_confirms_.insert(known_confirms_.end(), known.confirms.begin(), known.confirms.end());
  }
}

// A receiver confirms one choice of deals, so the reshare goes on with that, or not at all.
void Leader::take_confirmed_deals(const Member& member, const SignedTranscript& known) {
  if (known.confirms.size() != 1) return;
  const auto hellos = check_hellos(proposal_, known.hellos);
  if (!hellos) return;
  auto deals = check_deals(proposal_, hellos->hash, known.deals);
  if (!deals ||
      known.confirms.front().body != encode(Confirm{deals->record.transcript, member.number}))
    return;
  if (are_deals_confirmed_ && record_ != deals->record) {
    spoil_with({Code::message_differs,
                "its receivers have confirmed different deals: two clients led it at once"});
    return;
  }
  are_deals_confirmed_ = true;
  deals_ = known.deals;
  record_ = std::move(deals->record);
  for (const Signed& deal : deals_) dealer(signer_of_deal(proposal_, deal)->index)->deal = deal;
}

// One member has all that makes the root active, so it is active somewhere, or may be at any time.
// Then it must become so everywhere, whatever else anybody signed: a second message proves its
// author guilty, and undoes nothing.
void Leader::settle_on(const SignedTranscript& whole) {
  is_certified_ = true;
  is_spoiled_ = false;
  broken_.reset();
  ending_.clear();
  for (auto& [member_id, member] : members_) {
    member.hello.reset();
    member.confirm.reset();
  }
  take_known(Step::hello, whole.hellos);
  take_known(Step::confirm, whole.confirms);
  deals_ = whole.deals;
  enter(Step::activate);
}

// Messages of others, as one member has them. What does not hold is passed over: its author will be
// asked, and who handed it on is nobody's concern.
void Leader::take_known(Step step, const std::vector<Signed>& messages) {
  for (const Signed& message : messages) {
    Member* sender = nullptr;
    std::string_view label = confirm_label;
    if (step == Step::hello) {
      const Result<Hello> hello = decode_hello(proposal_, message.body);
      if (hello && hello->ceremony == id_) sender = find(hello->sender);
      label = hello_label_of(proposal_);
    } else if (step == Step::deal) {
      const Result<Deal> deal = decode_deal(proposal_, message.body);
      if (deal && deal->ceremony == id_) sender = dealer(deal->sender);
      label = deal_label_of(proposal_);
    } else {
      // A confirm names no ceremony but a transcript: one of another root must not frame its honest
      // signer here.
      const Result<Confirm> confirm = decode_confirm(message.body);
      if (confirm && record_ && confirm->transcript == record_->transcript)
        sender = find(confirm->sender);
    }
    if (sender == nullptr || (step != Step::deal && !sender->receives)) continue;
    if (encoding::verifies(sender->identity, label, message.body, message.signature))
      take(*sender, step, message);
  }
}

// How a ceremony's outcome reads.

std::string_view name(ParticipantStatus participant_status) {
  switch (participant_status) {
    case ParticipantStatus::fine: return "fine";
    case ParticipantStatus::silent: return "silent";
    case ParticipantStatus::unreachable: return "unreachable";
    case ParticipantStatus::refused: return "refused";
    case ParticipantStatus::aborted: return "aborted";
    case ParticipantStatus::malformed: return "malformed";
    case ParticipantStatus::guilty: return "guilty";
  }
  return "unknown";
}

std::string text(const MemberReport& report) {
  std::string out = report.name + ' ' + std::string(name(report.status));
  if (report.code != 0) out += ": " + signing::code_name(report.code);
  if (!report.reason.empty()) out += ": " + report.reason;
  return out;
}

std::string Leader::missing() const {
  std::string names;
  for (const auto& [member_id, member] : members_) {
    if (!is_missing(member)) continue;
    names += names.empty() ? "" : ", ";
    names += (member.lacks_operator.empty() ? "" : "the operator of ") + member.name;
  }
  return names;
}

void Leader::report_progress() {
  std::size_t called_count = 0;
  std::size_t done = 0;
  for (const auto& [member_id, member] : members_) {
    if (step_ == Step::deal ? !member.dealer || member.is_left_out : !member.receives) continue;
    ++called_count;
    if (!is_missing(member)) ++done;
  }
  std::string text = std::to_string(done) + " of " + std::to_string(called_count);
  switch (step_) {
    case Step::fetch: text += " have said what they have"; break;
    case Step::hello: text += " take part"; break;
    case Step::opening: text += " have given the dealer random bytes"; break;
    case Step::deal: text += " have dealt their shares"; break;
    case Step::check: text += " have checked their shares"; break;
    case Step::confirm: text += " have confirmed"; break;
    case Step::activate: text += " have the root active"; break;
    case Step::evidence: QUORATE_INVARIANT(false);
  }
  if (const std::string names = missing(); !names.empty()) text += "; waiting for " + names;
  if (text == reported_) return;
  reported_ = text;
  actions_.emplace_back(Progress{std::move(text)});
}

MemberReport Leader::report_of(const Member& member) {
  const auto line = [&](ParticipantStatus participant_status, std::uint32_t code,
                        const std::string& reason) {
    return MemberReport{member.number, member.name, participant_status, code, reason};
  };
  if (member.status != ParticipantStatus::fine)
    return line(member.status, member.code, member.reason);
  if (member.lost) return line(ParticipantStatus::unreachable, 0, *member.lost);
  if (!member.lacks_operator.empty() && !member.was_dismissed) {
    return line(ParticipantStatus::refused, number(Code::operator_missing), member.lacks_operator);
  }
  if (member.pending_step || member.retry_at)
    return line(ParticipantStatus::silent, 0, member.reason);
  return line(ParticipantStatus::fine, 0, "");
}

Report Leader::report() const {
  Report report{broken_.value_or(Error{Code::timed_out, "the ceremony is not complete"}),
                {},
                evidence_,
                {},
                is_spoiled_};
  for (const auto& [member_id, member] : members_) report.members.push_back(report_of(member));
  if (step_ == Step::activate) report.certificate = certificate();
  return report;
}

Finished Leader::result() const {
  Finished finished{certificate(), *record_, {}, evidence_};
  for (const auto& [member_id, member] : members_) {
    if (is_missing(member) || member.status != ParticipantStatus::fine)
      finished.remarks.push_back(report_of(member));
  }
  return finished;
}

}  // namespace quorate::ceremony
