#include "tests/client/ceremony/members.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/frost/envelope.h"

namespace quorate::testing {

using ceremony::Event;
using ceremony::SignedTranscript;
using encoding::Signed;
using frost::Identifier;

namespace {

ed25519::SigningKey new_key(Entropy& entropy) { return ed25519::SigningKey::draw(entropy); }

}  // namespace

Signed Member::signed_as(std::string_view label, Bytes body) const {
  const ed25519::Signature signature = encoding::sign(identity_, label, body);
  return {std::move(body), signature};
}

Event Member::answer(const ceremony::Call& call, Entropy& entropy) {
  if (const auto* open = std::get_if<ceremony::call::Open>(&call)) return hello(*open, entropy);
  if (std::holds_alternative<ceremony::call::Fetch>(call)) {
    if (!hello_) {
      return ceremony::Refused{index_, number(Code::ceremony_unknown), "never heard of it"};
    }
    return ceremony::KnownArrived{index_, known_};
  }
  // A node that never opened the ceremony can't go on with it.
  if (!proposal_)
    return ceremony::Refused{index_, number(Code::ceremony_unknown), "never heard of it"};
  if (const auto* hellos = std::get_if<ceremony::call::Hellos>(&call))
    return deal(*hellos, entropy);
  if (const auto* deals = std::get_if<ceremony::call::Deals>(&call)) return confirm(*deals);
  if (const auto* activate = std::get_if<ceremony::call::Activate>(&call)) {
    if (fault_ == Fault::activates_late && activations_++ == 0) {
      return ceremony::StateArrived{index_, wire::CeremonyState::confirmed};
    }
    QUORATE_INVARIANT(ceremony::verify(activate->certificate).has_value());
    is_active_ = true;
    return ceremony::StateArrived{index_, wire::CeremonyState::active};
  }
  was_shown_evidence_ = true;
  return ceremony::MessageArrived{
      index_, signed_as(ceremony::abort_label,
                        ceremony::encode(ceremony::Abort{ceremony::id(*proposal_), index_,
                                                         ceremony::AbortReason::complaint}))};
}

Signed Member::new_hello(Entropy& entropy) {
  ceremony::Hello message{ceremony::id(*proposal_), index_, {}};
  keys_.clear();
  for (std::size_t i = 0; i < proposal_->target.members.size(); ++i) {
    keys_.push_back(dkg::ReceiveKey::generate(entropy));
    message.receive_keys.push_back(keys_.back().public_key);
  }
  if (fault_ == Fault::signs_short_hello) message.receive_keys.pop_back();
  return signed_as(ceremony::hello_label, ceremony::encode(message));
}

Signed Member::second_hello(Entropy& entropy) {
  const std::vector<dkg::ReceiveKey> kept = std::exchange(keys_, {});
  return new_hello(entropy);
}

Event Member::hello(const ceremony::call::Open& call, Entropy& entropy) {
  if (fault_ == Fault::refuses) {
    return ceremony::Refused{index_, number(Code::administrators_missing), "1 of 2 has signed"};
  }
  if (!hello_) {
    proposal_ = ceremony::decode_proposal(call.proposal).value();
    hello_ = new_hello(entropy);
    known_.proposal = call.proposal;
    known_.hellos = {*hello_};
  }
  return ceremony::MessageArrived{index_, *hello_};
}

Event Member::deal(const ceremony::call::Hellos& call, Entropy& entropy) {
  if (!deal_) {
    const ceremony::Hellos hellos = ceremony::check_hellos(*proposal_, call.messages).value();
    const dkg::Polynomial polynomial = dkg::Polynomial::draw(proposal_->target.threshold, entropy);
    ceremony::Deal message{
        ceremony::id(*proposal_), hellos.hash, index_,
        ceremony::FrostDeal{polynomial.commitments(),
                            polynomial.prove(index_, ceremony::id(*proposal_),
                                             ed25519::SecretScalar::draw(entropy))}};
    bool is_first_other = true;
    for (const ceremony::Member& receiver : proposal_->target.members) {
      const bool is_bad = fault_ == Fault::deals_badly && receiver.index != index_ &&
                          std::exchange(is_first_other, false);
      message.frost().envelopes.push_back(
          dkg::seal(is_bad ? ed25519::SecretScalar::draw(entropy) : polynomial.at(receiver.index),
                    hellos.receive_key(*proposal_, receiver.index, index_), entropy)
              .value());
    }
    deal_ = signed_as(ceremony::deal_label, ceremony::encode(message));
    known_.hellos = call.messages;
    known_.deals = {*deal_};
  }
  return ceremony::MessageArrived{index_, *deal_};
}

Event Member::confirm(const ceremony::call::Deals& call) {
  if (confirm_) return ceremony::MessageArrived{index_, *confirm_};
  const ceremony::Hellos hellos = ceremony::check_hellos(*proposal_, known_.hellos).value();
  const ceremony::Deals deals =
      ceremony::check_deals(*proposal_, hellos.hash, call.messages).value();
  const std::size_t own = ceremony::position(proposal_->target, index_);
  std::vector<ed25519::SecretScalar> shares;
  for (std::size_t i = 0; i < deals.messages.size(); ++i) {
    const ceremony::Deal& dealt = deals.messages[i];
    auto share = dkg::open(dealt.frost().envelopes[own], keys_[i]);
    const bool is_good =
        share && dkg::check_share(index_, *share, dealt.frost().commitments).has_value();
    if (!is_good || (fault_ == Fault::accuses_without_cause && dealt.sender != index_)) {
      return ceremony::MessageArrived{index_, complaint(dealt, call.messages[i].body)};
    }
    shares.push_back(std::move(*share));
  }
  share_ = dkg::sum(shares);
  confirm_ = signed_as(ceremony::confirm_label,
                       ceremony::encode(ceremony::Confirm{deals.record.transcript, index_}));
  known_.deals = call.messages;
  known_.confirms = {*confirm_};
  return ceremony::MessageArrived{index_, *confirm_};
}

Signed Member::complaint(const ceremony::Deal& deal, const Bytes& body) {
  const std::size_t dealer = ceremony::position(proposal_->target, deal.sender);
  return signed_as(ceremony::complaint_label,
                   ceremony::encode(ceremony::Complaint{ceremony::id(*proposal_), index_,
                                                        deal.sender, ceremony::deal_body_hash(body),
                                                        keys_[dealer].secret.expose()}));
}

Gathering::Gathering(std::uint16_t threshold, std::vector<Fault> faults, std::uint64_t seed)
    : entropy(seed) {
  ceremony::NewRoot root{"files", "file", threshold, {}};
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const Identifier index = Identifier::make(static_cast<std::uint32_t>(i + 1)).value();
    Member member(index, faults[i], new_key(entropy));
    root.members.push_back(member.identity());
    members.emplace(index, std::move(member));
  }
  proposal_ = ceremony::encode(ceremony::propose(root, 1'700'000'000, entropy).value());
}

ceremony::Plan Gathering::plan() const {
  ceremony::Plan plan{proposal_, {{1, 2, 3}}, {}};
  for (const auto& [who, member] : members) {
    plan.names.emplace(who, "node-" + std::to_string(who.number()));
  }
  return plan;
}

Ending Gathering::run(ceremony::Leader& leader, ceremony::Begin begin,
                      std::optional<std::size_t> answers) {
  Ending ending;
  deliveries_.clear();
  perform(leader.handle(now_, ceremony::Start{begin}), ending);
  while (!ending.finished && !ending.failed) {
    if (answers && (*answers)-- == 0) break;
    if (deliveries_.empty()) {
      now_ += 60'000;
      perform(leader.handle(now_, ceremony::Deadline{}), ending);
      break;
    }
    const auto next = deliveries_.begin();
    now_ = std::max(now_, next->first);
    const Event event = std::move(next->second);
    deliveries_.erase(next);
    perform(leader.handle(now_, event), ending);
  }
  ending.ended_at = now_;
  return ending;
}

void Gathering::perform(std::vector<ceremony::Action> actions, Ending& ending) {
  for (ceremony::Action& action : actions) {
    if (auto* send = std::get_if<ceremony::Send>(&action)) {
      Member& member = members.at(send->member);
      const std::uint64_t at = now_ + 1 + entropy.number() % 30;
      if (member.fault() == Fault::silent) continue;
      if (member.fault() == Fault::busy_once && was_busy_.insert(send->member).second) {
        deliveries_.emplace(at, ceremony::Refused{send->member, number(Code::busy), "wait", 1});
        continue;
      }
      const Event answer = member.answer(send->call, entropy);
      if (member.fault() == Fault::drops_once && dropped_.insert(send->member).second) {
        deliveries_.emplace(at, ceremony::Lost{send->member, "connection reset"});
        deliveries_.emplace(at + 50, ceremony::Reconnected{send->member});
        continue;
      }
      deliveries_.emplace(at, answer);
    } else if (auto* wake = std::get_if<ceremony::WakeAt>(&action)) {
      deliveries_.emplace(wake->time_ms, ceremony::Tick{});
    } else if (auto* progress = std::get_if<ceremony::Progress>(&action)) {
      ending.progress.push_back(progress->text);
    } else if (auto* finished = std::get_if<ceremony::Finished>(&action)) {
      ending.finished = std::move(*finished);
    } else if (auto* failed = std::get_if<ceremony::Failed>(&action)) {
      ending.failed = std::move(*failed);
    }
  }
}

}  // namespace quorate::testing
