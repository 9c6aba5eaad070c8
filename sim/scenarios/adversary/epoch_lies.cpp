// Lies of a member whose root changes its epoch.

#include <array>

#include "sim/scenarios/adversary/lines.h"

namespace quorate::sim {
namespace {

using node::Answer;
using node::Asked;

std::optional<Time> shift_key(Liar& liar, NodeHost& node, const Asked& ask, Answer& answer) {
  return take_course(liar, node, ask, answer,
                     {.plan = {.shifts_key = true}, .only = ceremony::Kind::refresh});
}

std::optional<Time> deal_stale_share(Liar& liar, NodeHost& node, const Asked& ask, Answer& answer) {
  return take_course(liar, node, ask, answer,
                     {.only = ceremony::Kind::reshare, .deals_stale_share = true});
}

// Nobody sees a share but by its partials: those of one off the polynomial are off by lambda·c·delta.
std::optional<Time> bad_new_share(Liar& liar, NodeHost& node, const Asked& ask, Answer& answer) {
  auto* partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr || std::get<node::SignAsk>(ask.ask).epoch == 1) return in_time;
  signing::PartialBody body = signing::decode_partial(partial->partial.body).value();
  body.partial.value =
      body.partial.value +
      ed25519::Scalar::reveal(ed25519::SecretScalar::draw(liar.adversary.entropy()));
  partial->partial = signed_by(node.identity(), signing::partial_label, signing::encode(body));
  return in_time;
}

// The same hello or deal, but for a bit of its last receive key or envelope.
layout::Signed spoilt_copy(const NodeHost& node, std::string_view label, Bytes body) {
  body[body.size() - 2] ^= 1U;
  return signed_by(node.identity(), label, std::move(body));
}

std::optional<Time> cheat_when_evicted(Liar& /*liar*/, NodeHost& node, const Asked& ask,
                                       Answer& answer) {
  const auto* hellos = std::get_if<ceremony::ask::Hellos>(std::get_if<ceremony::Ask>(&ask.ask));
  auto* dealt = std::get_if<layout::Signed>(std::get_if<node::CeremonyAnswer>(&answer));
  if (hellos == nullptr || dealt == nullptr) return in_time;
  for (const layout::Signed& hello : hellos->messages) {
    const bool stays = layout::verifies(node.identity().public_key(), ceremony::hello_label,
                                        hello.body, hello.signature);
    if (stays) return in_time;
  }
  *dealt = spoilt_copy(node, ceremony::deal_label, dealt->body);
  return in_time;
}

std::optional<Time> contradict_itself(Liar& liar, NodeHost& node, const Asked& /*ask*/,
                                      Answer& answer) {
  auto* known = std::get_if<ceremony::Certificate>(std::get_if<node::CeremonyAnswer>(&answer));
  if (known == nullptr) return in_time;
  const bool in_deals = !known->deals.empty() && liar.stream.chance(percent(50));
  const std::string_view label = in_deals ? ceremony::deal_label : ceremony::hello_label;
  for (layout::Signed& message : in_deals ? known->deals : known->hellos) {
    if (layout::verifies(node.identity().public_key(), label, message.body, message.signature)) {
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

std::span<const StrategyLine> epoch_lines() { return lies_across_epochs; }

}  // namespace quorate::sim
