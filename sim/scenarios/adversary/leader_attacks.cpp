// Whoever leads a ceremony carries its messages, and may carry other ones. The members that the
// adversary controls need no network then: what they say is made here, by hand.

#include <algorithm>
#include <array>
#include <memory>

#include "client/rpc/answer.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "proto/wire/convert.h"
#include "sim/scenarios/adversary/liar.h"
#include "sim/scenarios/adversary/rogue_client.h"

namespace quorate::sim {
namespace {

using ceremony::Signed;
using ed25519::Point;
using ed25519::PublicSum;
using ed25519::Scalar;
using ed25519::SecretScalar;
using frost::Identifier;

using Messages = std::map<Identifier, Signed>;

struct Leading {
  RogueClient& client;
  std::string_view strategy;
  ceremony::Plan plan;
  ceremony::Proposal proposal;
  ceremony::Id id{};
  std::map<Identifier, OwnCeremony> own{};  // members that the adversary speaks for
  ceremony::Hellos hellos{};
  Messages hello_messages{};
  Messages deals{};
  Messages other_deals{};  // of the second transcript; the same where there is one
  std::map<Identifier, bool> sees_other{};
  Messages confirms{};
  Scalar root_secret{};  // of rogue-key

  const ed25519::SigningKey& key(Identifier member) const {
    return client.adversary().controlled(proposal.target.find(member)->identity)->identity();
  }
  Entropy& entropy() const { return client.adversary().entropy(); }
};
using Led = std::shared_ptr<Leading>;
using Next = void (*)(const Led&);

std::vector<Signed> in_order(const Messages& messages) {
  std::vector<Signed> all;
  for (const auto& [member_id, message] : messages) all.push_back(message);
  return all;
}

std::optional<std::size_t> place_of(const Leading& attack, Identifier member) {
  return attack.client.place_of(attack.proposal.target.find(member)->identity);
}

std::optional<Signed> message_in(const wire::v1::Answer& answer) {
  if (!answer.has_ceremony() || !answer.ceremony().has_message()) return std::nullopt;
  const auto decoded = wire::decode(answer.ceremony().message());
  if (!decoded) return std::nullopt;
  return *decoded;
}

// Asks every member whom the adversary does not speak for, and goes on when all have answered.
void ask_others(const Led& attack, const std::function<ceremony::Call(Identifier)>& make,
                Messages Leading::* into, Next next) {
  std::vector<Identifier> recipients;
  for (const ceremony::Member& member : attack->proposal.target.members) {
    if (!attack->own.contains(member.index) && place_of(*attack, member.index)) {
      recipients.push_back(member.index);
    }
  }
  const auto open = std::make_shared<std::size_t>(recipients.size());
  for (const Identifier member_id : recipients) {
    attack->client.call(*place_of(*attack, member_id), rpc::ceremony_call(make(member_id)),
                        [attack, member_id, into, open, next](const wire::v1::Answer& answer) {
                          const std::optional<Signed> message = message_in(answer);
                          if (message) ((*attack).*into).insert_or_assign(member_id, *message);
                          if (--*open == 0) next(attack);
                        });
  }
}

// --- the steps, for all strategies alike

bool is_whole(const Leading& attack, const Messages& messages) {
  return messages.size() == attack.proposal.target.members.size();
}

void activate(const Led& attack);
void confirm(const Led& attack);
void deal(const Led& attack);

ceremony::SignedTranscript certificate(const Leading& attack, const Messages& deals) {
  return {attack.plan.proposal, in_order(attack.hello_messages), in_order(deals),
          in_order(attack.confirms)};
}

Point times_base(const Scalar& scalar) {
  ByteArray<32> bytes = scalar.bytes();
  return Point::base_times(*SecretScalar::parse(bytes));
}

Scalar drawn(const Leading& attack) { return Scalar::reveal(SecretScalar::draw(attack.entropy())); }

// With the root's secret one needs nobody's approval. Once for each node that has taken the root
// on.
void sign_alone(const Leading& attack) {
  std::vector<Bytes> targets = attack.client.adversary().targets();
  if (targets.empty()) targets.emplace_back(32, 'x');
  for (Bytes& target : targets) {
    const Scalar nonce = drawn(attack);
    const Point commitment = times_base(nonce);
    const Point key = times_base(attack.root_secret);
    const Scalar z = nonce + frost::challenge(commitment, key, target) * attack.root_secret;
    Forgery forgery{std::move(target), {}};
    const auto middle =
        std::copy(commitment.bytes().begin(), commitment.bytes().end(), forgery.signature.begin());
    std::copy(z.bytes().begin(), z.bytes().end(), middle);
    attack.client.adversary().claim("rogue-key", key, std::move(forgery));
  }
}

void send_certificate(const Led& attack, Identifier member, const Messages& deals) {
  const auto index = place_of(*attack, member);
  if (!index) return;
  attack->client.call(
      *index, rpc::ceremony_call(ceremony::call::Activate{certificate(*attack, deals)}),
      [attack](const wire::v1::Answer& answer) {
        const bool is_active = answer.has_ceremony() &&
                               answer.ceremony().state() == wire::name(wire::CeremonyState::active);
        if (is_active && attack->strategy == "rogue-key") sign_alone(*attack);
      });
}

void begin(const Led& attack) {
  for (auto& [member_id, own] : attack->own) {
    attack->hello_messages.emplace(member_id,
                                   hello_by_hand(own, attack->key(member_id), attack->entropy()));
  }
  ask_others(
      attack,
      [attack](Identifier) {
        return ceremony::call::Open{attack->plan.proposal, attack->plan.administrators};
      },
      &Leading::hello_messages, deal);
}

void make_own_deals(const Led& attack);

void deal(const Led& attack) {
  auto checked = ceremony::check_hellos(attack->proposal, in_order(attack->hello_messages));
  if (!checked) return;
  attack->hellos = *std::move(checked);
  ask_others(
      attack,
      [attack](Identifier) {
        return ceremony::call::Hellos{attack->id, in_order(attack->hello_messages)};
      },
      &Leading::deals, make_own_deals);
}

void confirm_own(const Led& attack) {
  for (const auto& [member_id, own] : attack->own) {
    const auto deals =
        ceremony::check_deals(attack->proposal, attack->hellos.hash, in_order(attack->deals));
    if (!deals) continue;
    attack->confirms.insert_or_assign(
        member_id,
        signed_by(attack->key(member_id), ceremony::confirm_label,
                  ceremony::encode(ceremony::Confirm{deals->record.transcript, member_id})));
  }
}

void confirm(const Led& attack) {
  if (!is_whole(*attack, attack->deals) || !is_whole(*attack, attack->other_deals)) return;
  ask_others(
      attack,
      [attack](Identifier member_id) {
        return ceremony::call::Deals{
            attack->id,
            in_order(attack->sees_other[member_id] ? attack->other_deals : attack->deals)};
      },
      &Leading::confirms, activate);
}

// --- what differs

std::vector<Identifier> others(const Leading& attack) {
  std::vector<Identifier> found;
  for (const ceremony::Member& member : attack.proposal.target.members) {
    if (!attack.own.contains(member.index)) found.push_back(member.index);
  }
  return found;
}

// The coefficients of the Lagrange polynomial of `at` over all places.
std::vector<Scalar> lagrange_polynomial(const std::vector<Scalar>& identifiers, std::size_t at) {
  std::vector<Scalar> coefficients = {Scalar::of(1)};
  for (std::size_t q = 0; q < identifiers.size(); ++q) {
    if (q == at) continue;
    const Scalar scale = (identifiers[at] - identifiers[q]).inverted();
    std::vector<Scalar> next(coefficients.size() + 1);
    for (std::size_t k = 0; k < coefficients.size(); ++k) {
      next[k] = next[k] - scale * identifiers[q] * coefficients[k];
      next[k + 1] = next[k + 1] + scale * coefficients[k];
    }
    coefficients = std::move(next);
  }
  return coefficients;
}

struct RogueDeal {
  dkg::Commitments commitments;
  std::map<Identifier, Scalar> shares;  // for those for whom they fit
};

// Commitments that nobody knows the polynomial of: with those of all others they add up to a key
// that the adversary knows, and t-1 others are dealt numbers that fit. It takes only that nobody
// asks for the proof of possession, and no more honest members than t-1.
std::optional<RogueDeal> rogue_commitments(const Leading& attack, Identifier dealer) {
  const std::size_t threshold = attack.proposal.target.threshold;
  PublicSum constant;
  constant.add_base_product(attack.root_secret);
  const Scalar minus_one = Scalar() - Scalar::of(1);
  for (const auto& [member_id, message] : attack.deals) {
    if (member_id == dealer) continue;
    const auto decoded = ceremony::decode_deal(attack.proposal, message.body);
    if (!decoded) return std::nullopt;
    constant.add_product(minus_one, decoded->frost().commitments.front());
  }
  const auto at_zero = constant.value_vartime();
  if (!at_zero) return std::nullopt;

  RogueDeal rogue;
  std::vector<Scalar> identifiers = {Scalar()};
  std::vector<Point> values = {*at_zero};
  const auto fix = [&](std::uint16_t identifier) {
    const Scalar value = drawn(attack);
    identifiers.push_back(Scalar::of(identifier));
    values.push_back(times_base(value));
    return value;
  };
  for (const Identifier member_id : others(attack)) {
    if (identifiers.size() < threshold) rogue.shares.emplace(member_id, fix(member_id.number()));
  }
  std::uint16_t beyond = 60000;
  while (identifiers.size() < threshold) (void)fix(beyond++);

  std::vector<PublicSum> sums(threshold);
  for (std::size_t at = 0; at < identifiers.size(); ++at) {
    const std::vector<Scalar> weights = lagrange_polynomial(identifiers, at);
    for (std::size_t k = 0; k < threshold; ++k) sums[k].add_product(weights[k], values[at]);
  }
  for (const PublicSum& sum : sums) {
    const auto commitment = sum.value_vartime();
    if (!commitment) return std::nullopt;
    rogue.commitments.push_back(*commitment);
  }
  return rogue;
}

Signed sealed_deal(const Leading& attack, Identifier dealer, dkg::Commitments commitments,
                   const dkg::Proof& proof, const std::map<Identifier, Scalar>& shares) {
  ceremony::Deal deal{attack.id, attack.hellos.hash, dealer,
                      ceremony::FrostDeal{std::move(commitments), proof}};
  for (const ceremony::Member& receiver : attack.proposal.target.members) {
    const auto share = shares.find(receiver.index);
    ByteArray<32> bytes = (share == shares.end() ? drawn(attack) : share->second).bytes();
    const auto envelope = dkg::seal(
        *SecretScalar::parse(bytes),
        attack.hellos.receive_key(attack.proposal, receiver.index, dealer), attack.entropy());
    if (envelope) deal.frost().envelopes.push_back(*envelope);
  }
  return signed_by(attack.key(dealer), ceremony::deal_label, ceremony::encode(deal));
}

void make_own_deals(const Led& attack) {
  for (const auto& [member_id, own] : attack->own) {
    DealPlan plan;
    if (attack->strategy == "raise-threshold-by-leader") plan.more_coefficients = 1;
    attack->deals.insert_or_assign(
        member_id,
        deal_by_hand(own, attack->hellos, attack->key(member_id), plan, attack->entropy()));
  }
  if (attack->own.empty()) {
    // Everybody speaks for himself.
  } else if (attack->strategy == "rogue-key") {
    const Identifier dealer = attack->own.begin()->first;
    attack->root_secret = drawn(*attack);
    const auto rogue = rogue_commitments(*attack, dealer);
    if (!rogue) return;
    const dkg::Proof proof{times_base(drawn(*attack)), drawn(*attack)};
    attack->deals.insert_or_assign(
        dealer, sealed_deal(*attack, dealer, rogue->commitments, proof, rogue->shares));
  } else if (attack->strategy == "copy-proof") {
    const Identifier dealer = attack->own.begin()->first;
    const auto source = attack->deals.find(others(*attack).front());
    if (source == attack->deals.end()) return;
    const auto decoded = ceremony::decode_deal(attack->proposal, source->second.body);
    if (!decoded) return;
    attack->deals.insert_or_assign(
        dealer,
        sealed_deal(*attack, dealer, decoded->frost().commitments, *decoded->frost().proof, {}));
  }
  attack->other_deals = attack->deals;
  if (attack->strategy == "split-transcript" || attack->strategy == "activate-two-transcripts") {
    for (const auto& [member_id, own] : attack->own) {
      attack->other_deals.insert_or_assign(
          member_id,
          deal_by_hand(own, attack->hellos, attack->key(member_id), {}, attack->entropy()));
    }
    const std::vector<Identifier> rest = others(*attack);
    for (std::size_t i = 0; i < rest.size(); i += 2) attack->sees_other[rest[i]] = true;
  }
  if (attack->strategy != "abandon-after-deals") confirm(attack);
}

void activate(const Led& attack) {
  confirm_own(attack);
  const std::vector<Identifier> rest = others(*attack);
  if (attack->strategy == "abandon-between-prepare-and-activate") {
    send_certificate(attack, rest.front(), attack->deals);
    return;
  }
  for (const Identifier member_id : rest) {
    const bool sees_other = attack->sees_other[member_id];
    if (sees_other) {
      // Its own members confirm whatever they are asked to.
      Messages before = attack->confirms;
      std::swap(attack->deals, attack->other_deals);
      confirm_own(attack);
      std::swap(attack->deals, attack->other_deals);
      send_certificate(attack, member_id, attack->other_deals);
      attack->confirms = std::move(before);
    } else {
      send_certificate(attack, member_id, attack->deals);
    }
    if (attack->strategy == "activate-two-transcripts") {
      send_certificate(attack, member_id, sees_other ? attack->deals : attack->other_deals);
    }
  }
}

bool lead(RogueClient& client, const Orders& orders, std::string_view strategy, bool by_hand) {
  if (!orders.plan) return false;
  auto proposal = ceremony::decode_proposal(orders.plan->proposal);
  if (!proposal) return false;
  const auto attack =
      std::make_shared<Leading>(Leading{client, strategy, *orders.plan, *std::move(proposal)});
  attack->id = ceremony::id(attack->proposal);
  for (const ceremony::Member& member : attack->proposal.target.members) {
    const bool is_ours = client.adversary().controlled(member.identity) != nullptr;
    if (by_hand && is_ours)
      attack->own.emplace(member.index, OwnCeremony{attack->proposal, member});
  }
  if ((by_hand && attack->own.empty()) || others(*attack).empty()) return false;
  begin(attack);
  return true;
}

bool rogue_key(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "rogue-key", true);
}
bool copy_proof(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "copy-proof", true);
}
bool raise_threshold(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "raise-threshold-by-leader", true);
}
bool split_transcript(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "split-transcript", true);
}
bool two_transcripts(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "activate-two-transcripts", true);
}
bool abandon_after_deals(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "abandon-after-deals", false);
}
bool abandon_before_activation(RogueClient& client, const Orders& orders) {
  return lead(client, orders, "abandon-between-prepare-and-activate", false);
}

// Everything that any ceremony ever brought, again and in another order.
bool resurrect(RogueClient& client, const Orders& /*orders*/) {
  std::vector<wire::v1::Ask> calls = client.adversary().ceremony_calls();
  if (calls.empty()) return false;
  Stream& stream = client.adversary().stream("resurrect");
  stream.shuffle(calls);
  for (std::size_t k = 0; k < calls.size(); ++k) {
    client.world().queue.in(k * 20 * millisecond, [&client, call = calls[k]] {
      for (std::size_t node = 0; node < client.roster().size(); ++node) client.call(node, call);
    });
  }
  return true;
}

constexpr std::array attacks_by_leaders = {
    AttackLine{{"rogue-key", Stage::leader,
                "a commitment chosen after the others', so that the sum is its own key"},
               rogue_key},
    AttackLine{{"copy-proof", Stage::leader, "another dealer's commitments and proof as its own"},
               copy_proof},
    AttackLine{{"raise-threshold-by-leader", Stage::leader,
                "deals polynomials of too high a degree, and shows them to everybody alike"},
               raise_threshold},
    AttackLine{{"split-transcript", Stage::leader,
                "shows half of the members other deals than the other half"},
               split_transcript},
    AttackLine{{"activate-two-transcripts", Stage::leader,
                "brings everybody the certificates of both halves"},
               two_transcripts},
    AttackLine{{"abandon-after-deals", Stage::leader, "leaves when all have dealt"},
               abandon_after_deals},
    AttackLine{{"abandon-between-prepare-and-activate", Stage::leader,
                "leaves when one member of all has the certificate"},
               abandon_before_activation},
    AttackLine{{"resurrect", Stage::leader, "replays every message of every ceremony"}, resurrect},
};

}  // namespace

std::span<const AttackLine> leader_attacks() { return attacks_by_leaders; }

}  // namespace quorate::sim
