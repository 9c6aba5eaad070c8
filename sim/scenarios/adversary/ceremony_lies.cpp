// Lies of a member in a ceremony. Where a liar says something else than its core, the core will
// have no part of the rest, and the liar goes on by itself.

#include <algorithm>
#include <array>

#include "proto/ceremony/message.h"
#include "sim/scenarios/adversary/liar.h"

namespace quorate::sim {
namespace {

using ceremony::Signed;
using node::Answer;
using node::ClientCall;

OwnCeremony* find(MaliciousNode& liar, const ceremony::Id& id) {
  const auto found = liar.memory.ceremonies.find(id);
  return found == liar.memory.ceremonies.end() ? nullptr : &found->second;
}

// The first member that is not the liar.
std::optional<frost::Identifier> victim(const OwnCeremony& own) {
  for (const ceremony::Member& member : own.proposal.target.members) {
    if (member.identity != own.self.identity) return member.index;
  }
  return std::nullopt;
}

void answer_with(Answer& answer, Signed message) {
  answer = node::CeremonyAnswer(std::move(message));
}

void open(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
          const ceremony::call::Open& rpc, const Course& course, Answer& answer) {
  if (!std::holds_alternative<node::CeremonyAnswer>(answer)) return;
  const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(rpc.proposal);
  if (!proposal) return;
  const ceremony::Member* before = proposal->base.find(node.identity().public_key());
  if (before != nullptr && !liar.memory.first_base) liar.memory.first_base = base_of(*proposal);
  if (course.only && course.only != proposal->kind) return;
  const ceremony::Member* receiver = proposal->target.find(node.identity().public_key());
  const ceremony::Member* self = receiver != nullptr ? receiver : before;
  if (self == nullptr) return;
  OwnCeremony& own =
      liar.memory.ceremonies.try_emplace(ceremony::id(*proposal), OwnCeremony{*proposal, *self})
          .first->second;
  if (receiver == nullptr) return;
  if (!course.sends_other_hellos && !course.complains_without_cause) return;
  if (!own.sent_hello.contains(call.client)) {
    own.sent_hello.emplace(call.client,
                           hello_by_hand(own, node.identity(), liar.adversary.entropy()));
  }
  answer_with(answer, own.sent_hello.at(call.client));
}

std::optional<ed25519::Scalar> share_to_deal(MaliciousNode& liar, const OwnCeremony& own,
                                             const Course& course) {
  if (own.proposal.kind != ceremony::Kind::reshare) return std::nullopt;
  const ceremony::EpochRecord epoch =
      course.deals_stale_share ? *liar.memory.first_base : base_of(own.proposal);
  const auto share = liar.adversary.share_of(epoch, *epoch.members.find(own.self.identity));
  return share ? std::optional(share->value) : std::nullopt;
}

void deal(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
          const ceremony::call::Hellos& rpc, const Course& course, Answer& answer) {
  OwnCeremony* own = find(liar, rpc.ceremony);
  if (own == nullptr || own->proposal.dealers().find(own->self.identity) == nullptr) return;
  auto hellos = ceremony::check_hellos(own->proposal, rpc.messages);
  if (!hellos) return;
  own->hellos = *std::move(hellos);
  own->hello_messages = rpc.messages;
  const auto said = own->sent_deal.find(call.client);
  if (said != own->sent_deal.end()) {
    answer_with(answer, said->second);
    return;
  }
  DealPlan plan = course.plan;
  plan.constant = share_to_deal(liar, *own, course);
  if (plan.zero_for) plan.zero_for = victim(*own);
  if (plan.wrong_for) plan.wrong_for = victim(*own);
  Signed signed_deal =
      deal_by_hand(*own, *own->hellos, node.identity(), plan, liar.adversary.entropy());
  own->sent_deal.emplace(call.client, signed_deal);
  answer_with(answer, std::move(signed_deal));
}

// The answer to `deals`, or to `check`.
template <typename Step>
void conclude(MaliciousNode& liar, NodeHost& node, const Step& rpc, const Course& course,
              Answer& answer) {
  const OwnCeremony* own = find(liar, rpc.ceremony);
  if (own == nullptr || own->proposal.target.find(own->self.identity) == nullptr) return;
  std::optional<ceremony::Hellos> hellos = own->hellos;
  std::vector<Signed> messages = rpc.messages;
  if (own->proposal.sharing() == dkg::Sharing::reshare) {
    const auto end =
        messages.begin() + std::min(std::ssize(messages), std::ssize(own->proposal.target.members));
    if (auto brought = ceremony::check_hellos(own->proposal, {messages.begin(), end}))
      hellos = *std::move(brought);
    messages.erase(messages.begin(), end);
  }
  if (!hellos) return;
  const auto deals = ceremony::check_deals(own->proposal, hellos->hash, messages);
  if (!deals) return;
  if (course.complains_without_cause) {
    const std::size_t index = deals->messages.front().sender == own->self.index ? 1 : 0;
    const frost::Identifier accused = deals->messages[index].sender;
    const ceremony::Complaint complaint{
        rpc.ceremony, own->self.index, accused, ceremony::deal_body_hash(messages[index].body),
        own->receive_keys[ceremony::position(own->proposal.dealers(), accused)].secret.expose()};
    answer_with(answer,
                signed_by(node.identity(), ceremony::complaint_label, ceremony::encode(complaint)));
  } else if (std::is_same_v<Step, ceremony::call::Check>) {
    answer = node::CeremonyAnswer(std::string("checked"));
  } else {
    answer_with(
        answer,
        signed_by(node.identity(), ceremony::confirm_label,
                  ceremony::encode(ceremony::Confirm{deals->record.transcript, own->self.index})));
  }
}

// Any member will do: who it is, is known when the hellos are there.
frost::Identifier somebody() { return *frost::Identifier::make(1); }

std::optional<Time> equivocate_1(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                 Answer& answer) {
  return take_course(liar, node, call, answer, {true, false, {}});
}

std::optional<Time> equivocate_2(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                 Answer& answer) {
  return take_course(liar, node, call, answer, {});
}

std::optional<Time> raise_threshold(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                    Answer& answer) {
  Course course;
  course.plan.more_coefficients = 1;
  return take_course(liar, node, call, answer, course);
}

std::optional<Time> lower_threshold(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                    Answer& answer) {
  Course course;
  course.plan.more_coefficients = -1;
  return take_course(liar, node, call, answer, course);
}

std::optional<Time> zero_share(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                               Answer& answer) {
  Course course;
  course.plan.zero_for = somebody();
  return take_course(liar, node, call, answer, course);
}

std::optional<Time> bad_share(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                              Answer& answer) {
  Course course;
  course.plan.wrong_for = somebody();
  return take_course(liar, node, call, answer, course);
}

std::optional<Time> foreign_proof(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                  Answer& answer) {
  Course course;
  course.plan.has_foreign_proof = true;
  return take_course(liar, node, call, answer, course);
}

std::optional<Time> false_complaint(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                    Answer& answer) {
  return take_course(liar, node, call, answer, {false, true, {}});
}

// What the leader then has is a certificate, and a member that never says that it is active.
std::optional<Time> abandon(MaliciousNode& /*liar*/, NodeHost& /*node*/, const ClientCall& call,
                            Answer& /*answer*/) {
  const auto* ceremony = std::get_if<ceremony::Call>(&call.call);
  if (ceremony != nullptr && std::holds_alternative<ceremony::call::Activate>(*ceremony)) {
    return std::nullopt;
  }
  return in_time;
}

std::optional<Time> silent_in_ceremonies(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                         const ClientCall& call, Answer& /*answer*/) {
  if (std::holds_alternative<ceremony::Call>(call.call)) return std::nullopt;
  return in_time;
}

constexpr std::array ceremony_strategies = {
    StrategyLine{{"equivocate-round-1", Stage::ceremony, "another hello for everybody who asks"},
                 equivocate_1},
    StrategyLine{{"equivocate-round-2", Stage::ceremony, "another deal for everybody who asks"},
                 equivocate_2},
    StrategyLine{{"raise-threshold", Stage::ceremony, "deals a polynomial of too high a degree"},
                 raise_threshold},
    StrategyLine{{"lower-threshold", Stage::ceremony, "deals a polynomial of too low a degree"},
                 lower_threshold},
    StrategyLine{{"zero-share", Stage::ceremony, "deals a share of zero, truly"}, zero_share},
    StrategyLine{{"bad-share-to-one", Stage::ceremony, "deals one member a wrong share"},
                 bad_share},
    StrategyLine{{"foreign-proof", Stage::ceremony,
                  "proves that it knows its constant, for another ceremony"},
                 foreign_proof},
    StrategyLine{{"false-complaint", Stage::ceremony, "complains of an honest dealer"},
                 false_complaint},
    StrategyLine{
        {"abandon-at-activation", Stage::ceremony, "confirms, and never answers the certificate"},
        abandon},
    StrategyLine{{"silent-in-ceremonies", Stage::ceremony, "answers no step of a ceremony"},
                 silent_in_ceremonies},
};

std::optional<Time> shift_key(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                              Answer& answer) {
  return take_course(liar, node, call, answer,
                     {.plan = {.shifts_key = true}, .only = ceremony::Kind::refresh});
}

std::optional<Time> deal_stale_share(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                     Answer& answer) {
  return take_course(liar, node, call, answer,
                     {.only = ceremony::Kind::reshare, .deals_stale_share = true});
}

// Nobody sees a share but by its partials: those of one off the polynomial are off by
// lambda·c·delta.
std::optional<Time> bad_new_share(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                  Answer& answer) {
  auto* partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr || std::get<node::SignCall>(call.call).epoch == 1) return in_time;
  ceremony::PartialBody body = ceremony::decode_partial(partial->partial.body).value();
  body.partial.value =
      body.partial.value +
      ed25519::Scalar::reveal(ed25519::SecretScalar::draw(liar.adversary.entropy()));
  partial->partial = signed_by(node.identity(), ceremony::partial_label, ceremony::encode(body));
  return in_time;
}

// The same hello or deal, but for a bit of its last receive key or envelope.
encoding::Signed spoilt_copy(const NodeHost& node, std::string_view label, Bytes body) {
  body[body.size() - 2] ^= 1U;
  return signed_by(node.identity(), label, std::move(body));
}

std::optional<Time> cheat_when_evicted(MaliciousNode& /*liar*/, NodeHost& node,
                                       const ClientCall& call, Answer& answer) {
  const auto* hellos = std::get_if<ceremony::call::Hellos>(std::get_if<ceremony::Call>(&call.call));
  auto* dealt = std::get_if<encoding::Signed>(std::get_if<node::CeremonyAnswer>(&answer));
  if (hellos == nullptr || dealt == nullptr) return in_time;
  for (const encoding::Signed& hello : hellos->messages) {
    const bool stays = encoding::verifies(node.identity().public_key(), ceremony::hello_label,
                                          hello.body, hello.signature);
    if (stays) return in_time;
  }
  *dealt = spoilt_copy(node, ceremony::deal_label, dealt->body);
  return in_time;
}

std::optional<Time> contradict_itself(MaliciousNode& liar, NodeHost& node,
                                      const ClientCall& /*ask*/, Answer& answer) {
  auto* known = std::get_if<ceremony::SignedTranscript>(std::get_if<node::CeremonyAnswer>(&answer));
  if (known == nullptr) return in_time;
  const bool in_deals = !known->deals.empty() && liar.stream.chance(percent(50));
  const std::string_view label = in_deals ? ceremony::deal_label : ceremony::hello_label;
  for (encoding::Signed& message : in_deals ? known->deals : known->hellos) {
    if (encoding::verifies(node.identity().public_key(), label, message.body, message.signature)) {
      message = spoilt_copy(node, label, message.body);
    }
  }
  return in_time;
}

constexpr std::array lies_across_epochs = {
    StrategyLine{{"refresh-shifts-key", Stage::epoch_member, "deals a constant in a refresh"},
                 shift_key},
    StrategyLine{{"stale-epoch-reshare", Stage::epoch_member, "deals its share of an older epoch"},
                 deal_stale_share},
    StrategyLine{{"bad-new-share", Stage::epoch_member,
                  "confirms, and signs with a share that is off the polynomial"},
                 bad_new_share},
    StrategyLine{{"cheat-when-evicted", Stage::epoch_member,
                  "cheats one receiver of the reshare that leaves it out"},
                 cheat_when_evicted},
    StrategyLine{{"contradict-itself", Stage::epoch_member,
                  "shows a second hello or deal to whoever takes a ceremony up"},
                 contradict_itself},
};

}  // namespace

std::optional<Time> take_course(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                Answer& answer, const Course& course) {
  const auto* ceremony = std::get_if<ceremony::Call>(&call.call);
  if (ceremony == nullptr) return in_time;
  if (const auto* what = std::get_if<ceremony::call::Open>(ceremony)) {
    open(liar, node, call, *what, course, answer);
  } else if (const auto* hellos = std::get_if<ceremony::call::Hellos>(ceremony)) {
    deal(liar, node, call, *hellos, course, answer);
  } else if (const auto* check = std::get_if<ceremony::call::Check>(ceremony)) {
    conclude(liar, node, *check, course, answer);
  } else if (const auto* deals = std::get_if<ceremony::call::Deals>(ceremony)) {
    conclude(liar, node, *deals, course, answer);
  }
  return in_time;
}

std::span<const StrategyLine> ceremony_lines() { return ceremony_strategies; }

// Lies of a member whose root changes its epoch.

std::span<const StrategyLine> epoch_lines() { return lies_across_epochs; }

}  // namespace quorate::sim
