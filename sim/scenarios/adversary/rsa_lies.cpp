// Lies of the members of an RSA root.

#include <array>

#include "crypto/rsa/integer.h"
#include "proto/ceremony/rsa.h"
#include "sim/scenarios/adversary/lines.h"

namespace quorate::sim {

namespace {

using rsa::Integer;
using signing::RsaBody;

// Changes the partial, and the proof that repeats it, alike; both are truly signed.
template <void (*lie)(Liar&, RsaBody&, const Integer& modulus)>
std::optional<Time> rsa_lie(Liar& liar, NodeHost& node, const node::Asked& /*ask*/,
                            node::Answer& answer) {
  auto* partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr) return in_time;
  Result<RsaBody> body = signing::decode_rsa_body(partial->proof.value_or(partial->partial).body);
  const auto rows = node.store().roots().all();
  if (!body || !rows) return in_time;
  const auto row = std::ranges::find(*rows, body->context.root_id, &store::RootRow::root_id);
  if (row == rows->end()) return in_time;
  lie(liar, *body,
      Integer(ceremony::decode_epoch_record(row->record).value().rsa_key().sharing.modulus));
  partial->proof =
      body->proof ? std::optional(signing::sign(node.identity(), *body)) : std::nullopt;
  body->proof.reset();
  partial->partial = signing::sign(node.identity(), *body);
  return in_time;
}

void doubled(Liar& /*liar*/, RsaBody& body, const Integer& modulus) {
  body.partial = (Integer(body.partial) * Integer(2) % modulus).bytes(body.partial.size());
}

void doubled_unproven(Liar& liar, RsaBody& body, const Integer& modulus) {
  doubled(liar, body, modulus);
  body.proof.reset();
}

void doubled_until_asked(Liar& liar, RsaBody& body, const Integer& modulus) {
  if (!body.proof) doubled(liar, body, modulus);
}

void doubled_sometimes(Liar& liar, RsaBody& body, const Integer& modulus) {
  if (liar.stream.chance(percent(50))) doubled(liar, body, modulus);
}

void zeroed(Liar& /*liar*/, RsaBody& body, const Integer& /*modulus*/) {
  std::ranges::fill(body.partial, 0);
}

void shortened(Liar& /*liar*/, RsaBody& body, const Integer& /*modulus*/) {
  body.partial.pop_back();
}

void other_square_root(Liar& liar, RsaBody& body, const Integer& modulus) {
  if (liar.stream.chance(percent(50)))
    body.partial = (modulus - Integer(body.partial)).bytes(body.partial.size());
}

void mislabelled(Liar& liar, RsaBody& body, const Integer& /*modulus*/) {
  switch (liar.stream.below(3)) {
    case 0: body.document[0] ^= 1U; break;
    case 1: body.context.request_id[0] ^= 1U; break;
    default: body.sender = frost::Identifier::make(body.sender.number() == 1 ? 2 : 1).value();
  }
}

// Changes the last byte of a ceremony's message of this label, or keeps the message back.
template <const std::string_view& label>
std::optional<Time> spoil_message(Liar& liar, NodeHost& node, const node::Asked& /*ask*/,
                                  node::Answer& answer) {
  auto* message = std::get_if<layout::Signed>(std::get_if<node::CeremonyAnswer>(&answer));
  if (message == nullptr ||
      !layout::verifies(node.identity().public_key(), label, message->body, message->signature))
    return in_time;
  if (liar.stream.chance(percent(30))) return std::nullopt;
  message->body.back() ^= 1U;
  *message = signed_by(node.identity(), label, message->body);
  return in_time;
}

constexpr std::string_view sub_deal_label = "rsa-refresh";

constexpr std::array rsa_strategies = {
    StrategyLine{{"rsa-wrong-sub-share", Stage::rsa_member,
                  "cheats the last receiver of a refresh or reshare, or deals nothing"},
                 spoil_message<sub_deal_label>},
    StrategyLine{
        {"rsa-wrong-partial", Stage::rsa_member, "a wrong partial, and a proof of it that fails"},
        rsa_lie<doubled>},
    StrategyLine{{"rsa-no-proof", Stage::rsa_member, "a wrong partial, and never a proof"},
                 rsa_lie<doubled_unproven>},
    StrategyLine{{"rsa-right-when-asked", Stage::rsa_member,
                  "a wrong partial, then the right one with its proof"},
                 rsa_lie<doubled_until_asked>},
    StrategyLine{{"rsa-sometimes-wrong", Stage::rsa_member, "right and wrong, as a coin falls"},
                 rsa_lie<doubled_sometimes>},
    StrategyLine{{"rsa-zero", Stage::rsa_member, "a partial that has no inverse"}, rsa_lie<zeroed>},
    StrategyLine{{"rsa-short", Stage::rsa_member, "a partial that lacks a byte"},
                 rsa_lie<shortened>},
    StrategyLine{
        {"rsa-negated", Stage::rsa_member, "now and then N less the partial, which is as good"},
        rsa_lie<other_square_root>},
    StrategyLine{
        {"rsa-mislabelled", Stage::rsa_member, "names another document, request or sender"},
        rsa_lie<mislabelled>},
    StrategyLine{{"rsa-false-opening", Stage::rsa_member,
                  "opens other random bytes than it promised, or none"},
                 spoil_message<ceremony::opening_label>},
    StrategyLine{
        {"rsa-false-confirm", Stage::rsa_member, "confirms in another's name, or not at all"},
        spoil_message<ceremony::confirm_label>},
};

}  // namespace

std::span<const StrategyLine> rsa_lines() { return rsa_strategies; }

}  // namespace quorate::sim
