// A ceremony that is taken up again: what is made of the messages that its members have kept.

#include <utility>

#include "client/ceremony/leader.h"

namespace quorate::ceremony_leader {

void Leader::on(const KnownArrived& event) {
  Member* member = find(event.member);
  if (member == nullptr || member->asked != Step::fetch) return;
  member->asked.reset();
  if (is_certified_) return;
  const Certificate& known = event.known;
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
void Leader::take_confirmed_deals(const Member& member, const Certificate& known) {
  if (known.confirms.size() != 1) return;
  const auto hellos = ceremony::check_hellos(proposal_, known.hellos);
  if (!hellos) return;
  auto deals = ceremony::check_deals(proposal_, hellos->hash, known.deals);
  if (!deals || known.confirms.front().body !=
                    encode(ceremony::Confirm{deals->record.transcript, member.number}))
    return;
  if (are_deals_confirmed_ && record_ != deals->record) {
    spoil_with({Code::message_differs,
                "its receivers have confirmed different deals: two clients led it at once"});
    return;
  }
  are_deals_confirmed_ = true;
  deals_ = known.deals;
  record_ = std::move(deals->record);
  for (const Signed& deal : deals_)
    dealer(ceremony::signer_of_deal(proposal_, deal)->index)->deal = deal;
}

// One member has all that makes the root active, so it is active somewhere, or may be at any time.
// Then it must become so everywhere, whatever else anybody signed: a second message proves its
// author guilty, and undoes nothing.
void Leader::settle_on(const Certificate& whole) {
  is_certified_ = true;
  is_spoiled_ = false;
  broken_.reset();
  ending_.clear();
  for (auto& [who, member] : members_) {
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
    std::string_view label = ceremony::confirm_label;
    if (step == Step::hello) {
      const Result<ceremony::Hello> hello = ceremony::decode_hello(proposal_, message.body);
      if (hello && hello->ceremony == id_) sender = find(hello->sender);
      label = hello_label_of(proposal_);
    } else if (step == Step::deal) {
      const Result<ceremony::Deal> deal = ceremony::decode_deal(proposal_, message.body);
      if (deal && deal->ceremony == id_) sender = dealer(deal->sender);
      label = deal_label_of(proposal_);
    } else {
      // A confirm names no ceremony but a transcript: one of another root must not frame its honest
      // signer here.
      const Result<ceremony::Confirm> confirm = ceremony::decode_confirm(message.body);
      if (confirm && record_ && confirm->transcript == record_->transcript)
        sender = find(confirm->sender);
    }
    if (sender == nullptr || (step != Step::deal && !sender->receives)) continue;
    if (layout::verifies(sender->identity, label, message.body, message.signature))
      take(*sender, step, message);
  }
}

}  // namespace quorate::ceremony_leader
