#include "client/ceremony/leader.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "proto/ceremony/rsa.h"

namespace quorate::ceremony {

namespace {

// When it is lost, others that were asked may still say why: one refusal seldom comes alone.
constexpr std::uint64_t settle_ms = 2000;
// How long a step of a reshare waits for those whom it can do without.
constexpr std::uint64_t wait_for_leavers_ms = 2000;

}  // namespace

Result<Leader> Leader::make(Plan plan) {
  QUORATE_TRY(ceremony::Proposal proposal, decode_proposal(plan.proposal));
  QUORATE_CHECK(ceremony::check(proposal));
  for (const Party& party : parties(proposal)) {
    if (!plan.names.contains(party.number)) {
      return fail(Code::not_a_member, "the ceremony's plan has no node name for participant " +
                                          std::to_string(party.number.number()) +
                                          "; this is a bug, please report it");
    }
  }
  return Leader(std::move(plan), std::move(proposal));
}

Leader::Leader(Plan plan, ceremony::Proposal proposal)
    : plan_(std::move(plan)), proposal_(std::move(proposal)), id_(ceremony::id(proposal_)) {
  for (const Party& party : parties(proposal_)) {
    Member member{party, plan_.names.at(party.number)};
    member.is_left_out = is_reshare() && plan_.without_share.contains(party.identity);
    members_.emplace(party.number, std::move(member));
  }
}

std::vector<Action> Leader::handle(std::uint64_t now_ms, const Event& event) {
  if (finished_) return {};
  QUORATE_INVARIANT(now_ms >= now_);
  now_ = now_ms;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!finished_) advance();
  if (!finished_) plan_wake();
  return std::exchange(actions_, {});
}

void Leader::on(const Start& event) {
  enter(event.begin == Begin::resume ? Step::fetch : Step::hello);
  for (auto& [member_id, member] : members_) {
    if (step_ == Step::fetch && !member.is_holder) call(member, Step::fetch);
  }
}

void Leader::on(const Tick& /*event*/) {}  // handle() looks at the time after every event

void Leader::on(const Deadline& /*event*/) {
  patient_until_ = 0;
  if (!broken_ && step_ == Step::activate && is_complete()) {
    finish(result());
    return;
  }
  if (!broken_) {
    const bool lacks_operators = std::ranges::any_of(members_, [&](const auto& entry) {
      return is_missing(entry.second) && !entry.second.lacks_operator.empty();
    });
    broken_ = lacks_operators ? Error{Code::operator_missing, "still waiting for " + missing()}
                              : Error{Code::timed_out, "no answer in time from " + missing()};
  }
  finish(Failed{report()});
}

// Goes as far as the messages at hand lead, then asks those whose message is missing.
void Leader::advance() {
  while (!broken_ && step_ != Step::activate && is_complete()) conclude_step();
  if (broken_) {
    conclude_if_settled();
    return;
  }
  bool has_called_leavers = false;
  for (auto& [member_id, member] : members_) {
    if (member.retry_at && *member.retry_at > now_) continue;
    member.retry_at.reset();
    const std::optional<Step> question = question_for(member);
    if (!question || member.pending_step == question || member.owes_an_answer()) continue;
    if (question == Step::activate && !member.receives &&
        !std::exchange(member.was_dismissed, true)) {
      has_called_leavers = true;
    }
    call(member, *question);
  }
  if (has_called_leavers) patient_until_ = now_ + wait_for_leavers_ms;
  report_progress();
  if (step_ == Step::activate && is_complete()) finish(result());
}

void Leader::enter(Step step) {
  step_ = step;
  patient_until_ = is_reshare() ? now_ + wait_for_leavers_ms : 0;
  // Nobody's operator is waited for when a share is to be given up.
  for (auto& [member_id, member] : members_) {
    if (step == Step::activate && !member.lacks_operator.empty()) member.retry_at.reset();
  }
}

bool Leader::is_missing(const Member& member) const {
  switch (step_) {
    case Step::fetch: return member.pending_step == Step::fetch;
    case Step::hello: return member.receives && !member.hello;
    case Step::opening: return member.receives && !member.opening && !is_dealt();
    case Step::deal: return member.dealer && !member.deal && !member.is_left_out;
    case Step::check: return member.receives && member.checked != choices_;
    case Step::confirm: return member.receives && !member.confirm;
    case Step::activate: return !member.is_holder && !member.is_active;
    case Step::evidence: break;
  }
  QUORATE_INVARIANT(false);
}

bool Leader::is_dealt() const {
  return std::ranges::any_of(members_,
                             [](const auto& entry) { return entry.second.deal.has_value(); });
}

bool Leader::is_complete() const {
  if (step_ == Step::deal && are_deals_confirmed_) return true;
  const bool has_enough_deals =
      is_reshare() && std::ranges::count_if(members_, [](const auto& entry) {
                        return entry.second.deal && !entry.second.is_left_out;
                      }) >= proposal_.base.threshold;
  return std::ranges::none_of(members_, [&](const auto& entry) {
    const Member& member = entry.second;
    if (!is_missing(member)) return false;
    // Of a reshare every receiver is heard first: it may have confirmed one choice of deals.
    if (step_ == Step::fetch) return member.receives && (!member.lost || is_reshare());
    if (step_ == Step::deal ? !has_enough_deals : member.receives) return true;
    return !member.lost && now_ < patient_until_ &&
           (step_ != Step::deal || member.lacks_operator.empty());
  });
}

std::vector<Signed> Leader::all(Step step) const {
  std::vector<Signed> messages;
  for (const auto& [member_id, member] : members_) {
    if (const std::optional<Signed>& message = member.*slot_of(step)) messages.push_back(*message);
  }
  return messages;
}

void Leader::conclude_step() {
  if (step_ == Step::fetch) {
    enter(Step::hello);
  } else if (step_ == Step::hello) {
    auto hellos = check_hellos(proposal_, all(Step::hello));
    if (hellos) {
      hellos_ = *std::move(hellos);
      enter(proposal_.has_rsa_dealer() ? Step::opening : Step::deal);
    } else if (const auto& guilty = hellos.error().guilty) {
      Member& member = members_.at(*guilty);
      convict(member, ceremony::Role::receiver, hellos.error().error.message, {*member.hello});
    } else {
      spoil_with(hellos.error().error);
    }
  } else if (step_ == Step::opening) {
    conclude_openings();
  } else if (step_ == Step::deal) {
    choose_deals();
  } else if (!record_) {
    spoil_with({Code::identity_reached, "the members' deals do not add up to a valid root"});
  } else if (step_ == Step::check) {
    enter(Step::confirm);
  } else if (const auto confirms = check_confirms(*record_, all(Step::confirm))) {
    enter(Step::activate);
  } else {
    spoil_with(confirms.error().error);
  }
}

void Leader::conclude_openings() {
  for (const ceremony::Member& candidate : proposal_.target.members) {
    Member& member = members_.at(candidate.index);
    if (!member.opening) continue;  // it was dealt before
    const auto opening = check_opening(*hellos_, candidate, *member.opening);
    if (opening) continue;
    if (!opening.error().guilty) return spoil_with(opening.error().error);
    std::ranges::move(all(Step::hello), std::back_inserter(evidence_));
    return convict(member, ceremony::Role::receiver, opening.error().error.message,
                   {*member.opening});
  }
  enter(Step::deal);
}

// All deals that hold. Where one does not it returns before the choice, to be called again.
void Leader::choose_deals() {
  if (!are_deals_confirmed_) {
    std::vector<Deal> decoded;
    std::vector<Signed> chosen;
    for (const ceremony::Member& candidate : proposal_.dealers().members) {
      Member& member = *dealer(candidate.index);
      if (!member.deal || member.is_left_out) continue;
      auto deal = check_deal(proposal_, hellos_->hash, candidate, *member.deal);
      if (deal) {
        chosen.push_back(*member.deal);
        decoded.push_back(*std::move(deal));
        continue;
      }
      if (deal.error().guilty) {
        convict(member, ceremony::Role::dealer, deal.error().error.message, {*member.deal});
      } else if (is_reshare()) {
        fail_in(member, Step::deal, ParticipantStatus::malformed, deal.error().error);
      } else {
        spoil_with(deal.error().error);
      }
      return;
    }
    deals_ = std::move(chosen);
    if (deals_.size() < proposal_.dealers().threshold) {
      break_with({Code::too_few_nodes, std::to_string(proposal_.base.threshold) +
                                           " members must deal their shares, and only " +
                                           std::to_string(deals_.size()) + " can"});
      is_spoiled_ =
          std::ranges::any_of(members_, [](const auto& entry) { return entry.second.has_ended; });
      return;
    }
    const Result<ceremony::EpochRecord> record = ceremony::conclude(proposal_, decoded);
    record_ = record ? std::optional(*record) : std::nullopt;
  }
  ++choices_;
  take_known(Step::confirm, std::exchange(known_confirms_, {}));
  // Where the sums fail, a complaint names who aimed at that. Older releases create, and know no
  // check.
  const bool is_checked_first =
      is_reshare() || (!record_ && proposal_.kind != ceremony::Kind::create);
  if (is_checked_first && !are_deals_confirmed_) {
    enter(Step::check);
  } else if (record_) {
    enter(Step::confirm);
  } else {
    spoil_with({Code::identity_reached, "the members' deals do not add up to a valid root"});
  }
}

std::optional<Leader::Step> Leader::question_for(const Member& member) const {
  const bool is_to_open = !member.receives && !member.is_holder && !member.is_open &&
                          !member.deal && !member.is_left_out;
  if (is_to_open && (step_ == Step::hello || step_ == Step::deal)) return Step::hello;
  if (step_ == Step::fetch || !is_missing(member)) return std::nullopt;
  if (step_ == Step::activate && !is_its_turn(member)) return std::nullopt;
  return step_;
}

// For the certificate.
bool Leader::is_its_turn(const Member& member) const {
  if (!is_reshare() || !member.dealer) return true;
  std::size_t active = 0;
  bool are_others_first = false;
  for (const auto& [member_id, other] : members_) {
    if (!other.receives) continue;
    if (other.is_active) {
      ++active;
    } else if (!other.dealer || !member.receives) {
      are_others_first = true;
    }
  }
  if (are_others_first && now_ < patient_until_) return false;
  return member.receives || active >= proposal_.target.threshold;
}

void Leader::call(Member& member, Step step) {
  member.pending_step = step;
  member.checking = choices_;
  actions_.emplace_back(Send{member.number, call_for_step(step)});
}

Call Leader::call_for_step(Step step) const {
  const auto deals = [&] {
    std::vector<Signed> messages;
    if (proposal_.sharing() == dkg::Sharing::reshare) messages = all(Step::hello);
    messages.insert(messages.end(), deals_.begin(), deals_.end());
    return messages;
  };
  switch (step) {
    case Step::fetch: return ceremony::call::Fetch{id_};
    case Step::hello:
      return ceremony::call::Open{plan_.proposal, plan_.administrators,
                                  plan_.operator_confirmation};
    case Step::opening: return ceremony::call::Hellos{id_, all(Step::hello)};
    case Step::deal: {
      std::vector<Signed> messages = all(Step::hello);
      std::ranges::move(all(Step::opening), std::back_inserter(messages));
      return ceremony::call::Hellos{id_, std::move(messages)};
    }
    case Step::check: return ceremony::call::Check{id_, deals()};
    case Step::confirm: return ceremony::call::Deals{id_, deals()};
    case Step::activate: return ceremony::call::Activate{certificate()};
    case Step::evidence: return ceremony::call::Evidence{id_, ending_};
  }
  QUORATE_INVARIANT(false);
}

SignedTranscript Leader::certificate() const {
  SignedTranscript whole{plan_.proposal, all(Step::hello), deals_, all(Step::confirm)};
  if (proposal_.kind != ceremony::Kind::create) whole.administrators = plan_.administrators;
  return whole;
}

void Leader::spoil_with(Error error) {
  is_spoiled_ = true;
  break_with(std::move(error));
}

void Leader::break_with(Error error) {
  if (broken_) return;
  broken_ = std::move(error);
  settles_at_ = now_ + settle_ms;
}

// The proof goes to everybody, so that each member judges by itself and all end at once. To those
// who still owe an answer when they have given it: answers belong to the last ask.
void Leader::conclude_if_settled() {
  for (auto& [member_id, member] : members_) {
    if (ending_.empty() || member.is_holder || member.pending_step || member.was_notified ||
        member.lost)
      continue;
    member.was_notified = true;
    call(member, Step::evidence);
  }
  const bool is_waiting = std::ranges::any_of(
      members_, [](const auto& entry) { return entry.second.owes_an_answer(); });
  if (!is_waiting || now_ >= settles_at_) finish(Failed{report()});
}

void Leader::finish(Action last) {
  finished_ = true;
  // What was sent on the way stays: evidence should still arrive.
  actions_.push_back(std::move(last));
}

void Leader::plan_wake() {
  std::optional<std::uint64_t> soonest;
  const auto consider = [&](std::uint64_t time_ms) {
    soonest = soonest ? std::min(*soonest, time_ms) : time_ms;
  };
  if (broken_) consider(settles_at_);
  if (!broken_ && now_ < patient_until_) consider(patient_until_);
  for (const auto& [member_id, member] : members_) {
    if (!broken_ && member.retry_at) consider(*member.retry_at);
  }
  if (soonest && soonest != wake_at_) actions_.emplace_back(WakeAt{*soonest});
  wake_at_ = soonest;
}

}  // namespace quorate::ceremony
