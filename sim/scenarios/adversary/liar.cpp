#include "sim/scenarios/adversary/liar.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/frost/dealer.h"

namespace quorate::sim {
namespace {

using ed25519::Scalar;
using ed25519::SecretScalar;

class OneLiar final : public Behaviour {
 public:
  OneLiar(const StrategyLine& line, World& world, Adversary& adversary)
      : twist_(line.twist), liar_{world, adversary, adversary.stream(line.strategy.name)} {}

  std::optional<Time> leaving(NodeHost& node, const node::ClientCall& call,
                              node::Answer& answer) override {
    if (const auto* ceremony = std::get_if<ceremony::Call>(&call.call)) {
      liar_.adversary.saw(*ceremony);
    }
    return twist_(liar_, node, call, answer);
  }

 private:
  Twist twist_;
  MaliciousNode liar_;
};

std::vector<StrategyLine> all_lines() {
  std::vector<StrategyLine> all;
  for (const auto& lines : {signing_lines(), pair_lines(), ceremony_lines(), record_lines(),
                            epoch_lines(), rsa_lines()}) {
    all.insert(all.end(), lines.begin(), lines.end());
  }
  return all;
}

SecretScalar secret(const Scalar& value) {
  ByteArray<32> bytes = value.bytes();
  Result<SecretScalar> result = SecretScalar::parse(bytes);
  QUORATE_INVARIANT(result.has_value());  // a scalar is canonical
  return *std::move(result);
}

// (x - place) · g(x), with g of the size that is left.
dkg::Polynomial with_root_at(frost::Identifier identifier, std::size_t size, Entropy& entropy) {
  while (true) {
    std::vector<Scalar> g;
    for (std::size_t k = 0; k + 1 < size; ++k) {
      g.push_back(Scalar::reveal(SecretScalar::draw(entropy)));
    }
    std::vector<SecretScalar> product;
    bool has_zero = false;
    for (std::size_t k = 0; k < size; ++k) {
      const Scalar shifted = k == 0 ? Scalar() : g[k - 1];
      const Scalar scaled = k < g.size() ? g[k] * Scalar::of(identifier.number()) : Scalar();
      const Scalar coefficient = shifted - scaled;
      has_zero = has_zero || coefficient.is_zero();
      product.push_back(secret(coefficient));
    }
    if (has_zero) continue;
    Result<dkg::Polynomial> result = dkg::Polynomial::of(std::move(product));
    QUORATE_INVARIANT(result.has_value());
    return *std::move(result);
  }
}

}  // namespace

std::vector<Strategy> node_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : all_lines()) {
    if (line.strategy.stage < Stage::epoch_member) all.push_back(line.strategy);
  }
  return all;
}

std::vector<Strategy> epoch_member_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : epoch_lines()) all.push_back(line.strategy);
  return all;
}

std::vector<Strategy> rsa_member_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : rsa_lines()) all.push_back(line.strategy);
  return all;
}

std::vector<Strategy> lies_about_rsa() {
  std::vector<Strategy> all = rsa_member_strategies();
  std::ranges::copy(rsa_member_strategies(), std::back_inserter(all));
  for (const char* name : {"silent", "selectively-silent", "just-before-timeout", "refuse",
                           "busy-for-ever", "another-kind-of-answer", "signed-by-wrong-identity",
                           "omit", "late-record", "verdict-not-signed"})
    all.push_back(strategy_named(name).value());
  return all;
}

std::unique_ptr<Behaviour> make_behaviour(std::string_view strategy, World& world,
                                          Adversary& adversary) {
  for (const StrategyLine& line : all_lines()) {
    if (line.strategy.name == strategy) return std::make_unique<OneLiar>(line, world, adversary);
  }
  return nullptr;
}

// What a member says in a ceremony, made by hand.

encoding::Signed hello_by_hand(OwnCeremony& own, const ed25519::SigningKey& key, Entropy& entropy) {
  ceremony::Hello hello{ceremony::id(own.proposal), own.self.index, {}};
  own.receive_keys.clear();
  for (std::size_t i = 0; i < own.proposal.dealers().members.size(); ++i) {
    own.receive_keys.push_back(dkg::ReceiveKey::generate(entropy));
    hello.receive_keys.push_back(own.receive_keys.back().public_key);
  }
  return signed_by(key, ceremony::hello_label, ceremony::encode(hello));
}

encoding::Signed deal_by_hand(const OwnCeremony& own, const ceremony::Hellos& hellos,
                              const ed25519::SigningKey& key, const DealPlan& plan,
                              Entropy& entropy) {
  const ceremony::Proposal& proposal = own.proposal;
  const frost::Identifier dealer = proposal.dealers().find(own.self.identity)->index;
  const dkg::Sharing sharing = plan.shifts_key ? dkg::Sharing::new_key : proposal.sharing();
  const auto size = static_cast<std::uint16_t>(std::max(
      1, dkg::commitments_of_a_deal(sharing, proposal.target.threshold) + plan.more_coefficients));
  const dkg::Polynomial polynomial = [&] {
    if (plan.constant) return dkg::Polynomial::draw(secret(*plan.constant), size, entropy);
    if (plan.zero_for && size > 1) return with_root_at(*plan.zero_for, size, entropy);
    return dkg::Polynomial::draw(size, entropy);
  }();
  ceremony::Id context = ceremony::id(proposal);
  ceremony::Deal deal{context, hellos.hash, dealer, ceremony::FrostDeal{polynomial.commitments()}};
  if (proposal.kind == ceremony::Kind::create) {
    deal.frost().proof = polynomial.prove(dealer, context, SecretScalar::draw(entropy));
  }
  if (plan.has_foreign_proof) {
    context[0] ^= 1U;
    deal.frost().proof = polynomial.prove(dealer, context, SecretScalar::draw(entropy));
  }
  for (const ceremony::Member& receiver : proposal.target.members) {
    const SecretScalar share = plan.wrong_for == receiver.index
                                   ? SecretScalar::draw(entropy)
                                   : dkg::dealt_share(sharing, polynomial, receiver.index);
    const auto envelope =
        dkg::seal(share, hellos.receive_key(proposal, receiver.index, dealer), entropy);
    QUORATE_INVARIANT(envelope.has_value());  // check_hellos() refuses keys of low order
    deal.frost().envelopes.push_back(*envelope);
  }
  return signed_by(key, ceremony::deal_label, ceremony::encode(deal));
}

}  // namespace quorate::sim
