#include "sim/scenarios/oracle/collusion.h"

#include <algorithm>
#include <tuple>

#include "crypto/ed25519/public_arithmetic.h"

namespace quorate::sim {

using ed25519::Point;
using ed25519::PublicSum;
using ed25519::Scalar;
using frost::Commitment;
using frost::Identifier;

namespace {

// A partial signature with all that its equation holds: value = d + rho e + weight s.
struct SeenAnswer {
  frost::Commitment nonces;
  Scalar rho;
  Scalar weight;  // lambda c
  Scalar value;
};

struct Answered {
  std::vector<SeenAnswer> answers;  // ascending by signer
  bool is_complete;                 // one of every signer

  // The nonces' part of the commitment, times `weight`, is added to the sum.
  static void add_nonces(PublicSum& sum, const SeenAnswer& answer, const Scalar& weight) {
    sum.add_product(weight, answer.nonces.hiding)
        .add_product(weight * answer.rho, answer.nonces.binding);
  }
};

std::optional<Answered> read(const Session& session, const BindingRule& binding) {
  const frost::BindingFactors factors = binding(session.package);
  const Result<Point> commitment = frost::group_commitment(session.package, factors);
  if (!commitment) return std::nullopt;
  const Scalar c =
      frost::challenge(*commitment, session.package.group_key(), session.package.message());
  Answered answered{{}, false};
  for (const frost::Commitment& nonces : session.package.commitments()) {
    const auto partial = std::ranges::find_if(
        session.partials, [&](const frost::Partial& each) { return each.signer == nonces.signer; });
    if (partial == session.partials.end()) continue;
    const Scalar weight = frost::lagrange_coefficient(session.package, nonces.signer) * c;
    answered.answers.push_back({nonces, factors.at(nonces.signer), weight, partial->value});
  }
  answered.is_complete = answered.answers.size() == session.package.commitments().size();
  return answered;
}

class Attempt {
 public:
  Attempt(const Spoils& spoils, std::span<const Bytes> targets, std::size_t trials)
      : spoils_(spoils), targets_(targets), trials_(trials), left_(trials) {
    for (const Session& session : spoils.sessions) {
      if (std::optional<Answered> answered = read(session, spoils.binding)) {
        sessions_.push_back(*std::move(answered));
      }
    }
  }

  std::vector<Forgery> all() {
    left_ = trials_;
    interpolate_shares();
    left_ = trials_;
    add_sessions();
    left_ = trials_;
    mix_sessions();
    return std::move(forged_);
  }

 private:
  bool spend() {
    if (left_ == 0) return false;
    --left_;
    return true;
  }

  void keep_if_it_verifies(const Bytes& message, const Point& commitment, const Scalar& z) {
    Forgery forgery{message, {}};
    const auto middle =
        std::copy(commitment.bytes().begin(), commitment.bytes().end(), forgery.signature.begin());
    std::copy(z.bytes().begin(), z.bytes().end(), middle);
    if (!ed25519::verifies(spoils_.quorum.group_key, message, forgery.signature)) return;
    if (std::find(forged_.begin(), forged_.end(), forgery) == forged_.end()) {
      forged_.push_back(std::move(forgery));
    }
  }

  // A commitment and an answer that might fit some target's challenge.
  void try_on_targets(const PublicSum& commitments, const Scalar& z) {
    if (!spend()) return;
    const Result<Point> commitment = commitments.value_vartime();
    if (!commitment) return;
    for (const Bytes& target : targets_) keep_if_it_verifies(target, *commitment, z);
  }

  // Shares
  void interpolate_shares();
  std::vector<StolenShare> known_shares() const;
  void assign_numbers(const std::vector<Scalar>& values, std::vector<Identifier>& numbers);
  void try_as_secret(const std::vector<Scalar>& values, const std::vector<Identifier>& numbers);
  // Signatures
  void add_sessions();
  // Partial signatures
  void mix_sessions();
  void mix(const Answered& a, const Answered& b);
  void exchange_signers(const Answered& session);

  const Spoils& spoils_;
  std::span<const Bytes> targets_;
  std::size_t trials_;
  std::size_t left_;
  std::vector<Answered> sessions_;
  std::vector<Forgery> forged_;
};

// The share that answers made with one nonce pair give away, if they do: each says
// d + rho e + weight s = value, and a difference of two has lost d.
std::optional<Scalar> share_behind(const std::vector<SeenAnswer>& answers) {
  struct WithoutHiding {
    Scalar rho;
    Scalar weight;
    Scalar value;
  };
  std::optional<WithoutHiding> first;
  for (std::size_t i = 1; i < answers.size(); ++i) {
    const WithoutHiding next{answers[i].rho - answers[0].rho, answers[i].weight - answers[0].weight,
                             answers[i].value - answers[0].value};
    if (next.rho.is_zero()) {
      if (!next.weight.is_zero()) return next.value * next.weight.inverted();
      continue;
    }
    if (!first) {
      first = next;
      continue;
    }
    const Scalar weight = next.rho * first->weight - first->rho * next.weight;
    const Scalar value = next.rho * first->value - first->rho * next.value;
    if (!weight.is_zero()) return value * weight.inverted();
  }
  return std::nullopt;
}

std::vector<StolenShare> Attempt::known_shares() const {
  std::vector<StolenShare> shares = spoils_.shares;
  std::vector<SeenAnswer> answers;
  for (const Answered& session : sessions_) {
    answers.insert(answers.end(), session.answers.begin(), session.answers.end());
  }
  const auto pair_of = [](const SeenAnswer& answer) {
    return std::tie(answer.nonces.signer, answer.nonces.hiding, answer.nonces.binding);
  };
  std::stable_sort(answers.begin(), answers.end(), [&](const SeenAnswer& a, const SeenAnswer& b) {
    return pair_of(a) < pair_of(b);
  });
  for (auto begin = answers.begin(); begin != answers.end();) {
    const auto end = std::find_if(begin, answers.end(), [&](const SeenAnswer& answer) {
      return pair_of(answer) != pair_of(*begin);
    });
    const std::optional<Scalar> share = share_behind({begin, end});
    const bool is_new_record = std::ranges::none_of(
        shares, [&](const StolenShare& known) { return known.holder == begin->nonces.signer; });
    if (share && is_new_record) shares.push_back({begin->nonces.signer, *share});
    begin = end;
  }
  return shares;
}

void Attempt::interpolate_shares() {
  const std::vector<StolenShare> shares = known_shares();
  const std::size_t count = std::min<std::size_t>(shares.size(), 12);
  // First every subset as it should be, the largest first, then with other numbers.
  for (const bool in_place : {true, false}) {
    for (std::uint32_t mask = (1u << count) - 1; mask != 0; --mask) {
      if (left_ == 0) return;
      std::vector<Scalar> values;
      std::vector<Identifier> numbers;
      for (std::size_t i = 0; i < count; ++i) {
        if ((mask >> i & 1) == 0) continue;
        values.push_back(shares[i].value);
        numbers.push_back(shares[i].holder);
      }
      if (in_place) {
        try_as_secret(values, numbers);
      } else {
        numbers.clear();
        assign_numbers(values, numbers);
      }
    }
  }
}

// Every way to give each value a member's number of its own.
void Attempt::assign_numbers(const std::vector<Scalar>& values, std::vector<Identifier>& numbers) {
  if (left_ == 0) return;
  if (numbers.size() == values.size()) return try_as_secret(values, numbers);
  for (const Identifier member : spoils_.quorum.members) {
    if (std::find(numbers.begin(), numbers.end(), member) != numbers.end()) continue;
    numbers.push_back(member);
    assign_numbers(values, numbers);
    numbers.pop_back();
  }
}

void Attempt::try_as_secret(const std::vector<Scalar>& values,
                            const std::vector<Identifier>& numbers) {
  if (!spend()) return;
  std::vector<Identifier> set = numbers;
  std::sort(set.begin(), set.end());
  Scalar secret;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Result<Scalar> lambda = frost::lagrange_coefficient(set, numbers[i]);
    if (!lambda) return;
    secret = secret + *lambda * values[i];
  }
  const Result<Point> key = PublicSum().add_base_product(secret).value_vartime();
  if (!key || *key != spoils_.quorum.group_key) return;

  const Scalar nonce = Scalar::of(1);  // nobody's secret any more
  const Result<Point> commitment = PublicSum().add_base_product(nonce).value_vartime();
  if (!commitment) return;
  for (const Bytes& target : targets_) {
    keep_if_it_verifies(target, *commitment,
                        nonce + frost::challenge(*commitment, *key, target) * secret);
  }
}

void Attempt::add_sessions() {
  struct Whole {
    Point commitment;
    Scalar z;
  };
  std::vector<Whole> wholes;
  PublicSum everything;
  Scalar of_everything;
  for (const Answered& session : sessions_) {
    if (!session.is_complete) continue;
    PublicSum sum;
    Scalar z;
    for (const SeenAnswer& answer : session.answers) {
      Answered::add_nonces(sum, answer, Scalar::of(1));
      z = z + answer.value;
    }
    const Result<Point> commitment = sum.value_vartime();
    if (!commitment) continue;
    wholes.push_back({*commitment, z});
    everything.add(*commitment);
    of_everything = of_everything + z;
  }
  try_on_targets(everything, of_everything);
  for (const Whole& whole : wholes) try_on_targets(PublicSum().add(whole.commitment), whole.z);
  // Neighbours first: they were most likely open at the same time.
  for (std::size_t apart = 1; apart < wholes.size(); ++apart) {
    for (std::size_t i = 0; i + apart < wholes.size(); ++i) {
      if (left_ == 0) return;
      const Whole& a = wholes[i];
      const Whole& b = wholes[i + apart];
      const Scalar minus_one = Scalar() - Scalar::of(1);
      try_on_targets(PublicSum().add(a.commitment).add(b.commitment), a.z + b.z);
      try_on_targets(PublicSum().add(a.commitment).add_product(minus_one, b.commitment), a.z - b.z);
    }
  }
}

void Attempt::mix_sessions() {
  for (const Answered& session : sessions_) {
    if (left_ <= trials_ / 2) break;  // the other half is for those below
    exchange_signers(session);
  }
  for (std::size_t apart = 1; apart < sessions_.size(); ++apart) {
    for (std::size_t i = 0; i + apart < sessions_.size(); ++i) {
      if (left_ == 0) return;
      mix(sessions_[i], sessions_[i + apart]);
    }
  }
}

// From each signer of both its answer in the one or in the other.
void Attempt::mix(const Answered& a, const Answered& b) {
  std::vector<std::pair<const SeenAnswer*, const SeenAnswer*>> common;
  for (const SeenAnswer& in_a : a.answers) {
    for (const SeenAnswer& in_b : b.answers) {
      if (in_a.nonces.signer == in_b.nonces.signer) common.emplace_back(&in_a, &in_b);
    }
  }
  if (common.empty() || common.size() > 12) return;
  for (std::uint32_t mask = 1; mask + 1 < 1u << common.size() && left_ != 0; ++mask) {
    PublicSum sum;
    Scalar z;
    for (std::size_t i = 0; i < common.size(); ++i) {
      const SeenAnswer& answer = (mask >> i & 1) != 0 ? *common[i].first : *common[i].second;
      Answered::add_nonces(sum, answer, Scalar::of(1));
      z = z + answer.value;
    }
    try_on_targets(sum, z);
  }
}

// Each answer with the coefficient of another signer's place.
void Attempt::exchange_signers(const Answered& session) {
  const std::vector<SeenAnswer>& answers = session.answers;
  std::vector<Scalar> inverses;
  for (const SeenAnswer& answer : answers) {
    if (answer.weight.is_zero()) return;
    inverses.push_back(answer.weight.inverted());
  }
  std::vector<std::size_t> order(answers.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  while (std::next_permutation(order.begin(), order.end()) && left_ > trials_ / 2) {
    PublicSum sum;
    Scalar z;
    for (std::size_t i = 0; i < order.size(); ++i) {
      const Scalar weight = answers[order[i]].weight * inverses[i];
      Answered::add_nonces(sum, answers[i], weight);
      z = z + weight * answers[i].value;
    }
    try_on_targets(sum, z);
  }
}

bool bit(const Scalar& number, std::size_t at) {
  return (number.bytes()[at / 8] >> (at % 8) & 1) != 0;
}

frost::Commitment drawn(frost::Identifier signer, Entropy& entropy) {
  const Point hiding = Point::base_times(ed25519::SecretScalar::draw(entropy));
  const Point binding = Point::base_times(ed25519::SecretScalar::draw(entropy));
  return {signer, hiding, binding};
}

// A session as it would go on after one choice of the corrupt members' commitments.
struct Choice {
  frost::Package package;
  Scalar challenge;
  Point honest_part;  // of the group commitment
};

Result<Choice> choose(const frost::Quorum& quorum, const std::vector<StolenShare>& stolen,
                      const OpenSession& session, Entropy& entropy, const BindingRule& binding) {
  std::vector<Commitment> chosen = session.honest;
  for (const StolenShare& corrupt : stolen) chosen.push_back(drawn(corrupt.holder, entropy));
  std::sort(chosen.begin(), chosen.end(),
            [](const Commitment& a, const Commitment& b) { return a.signer < b.signer; });
  QUORATE_TRY(const frost::Package package,
              frost::Package::make(quorum, session.message, std::move(chosen)));
  const frost::BindingFactors factors = binding(package);
  QUORATE_TRY(const Point commitment, frost::group_commitment(package, factors));
  ed25519::PublicSum honest;
  for (const Commitment& nonces : session.honest) {
    honest.add(nonces.hiding).add_product(factors.at(nonces.signer), nonces.binding);
  }
  QUORATE_TRY(const Point honest_part, honest.value_vartime());
  return Choice{package, frost::challenge(commitment, quorum.group_key, session.message),
                honest_part};
}

Status check_sessions(const std::vector<StolenShare>& stolen,
                      const std::vector<OpenSession>& sessions) {
  if (stolen.empty()) return fail(Code::wrong_participants, "nobody is corrupt");
  if (sessions.size() < Ros::sessions_needed()) {
    return fail(Code::wrong_participants, "it takes " + std::to_string(Ros::sessions_needed()) +
                                              " open sessions, not " +
                                              std::to_string(sessions.size()));
  }
  const std::vector<Commitment>& first = sessions.front().honest;
  for (const OpenSession& session : sessions) {
    if (!std::equal(
            session.honest.begin(), session.honest.end(), first.begin(), first.end(),
            [](const Commitment& a, const Commitment& b) { return a.signer == b.signer; })) {
      return fail(Code::wrong_participants, "the sessions have different honest signers");
    }
  }
  return Done{};
}

}  // namespace

std::vector<Forgery> collude_and_forge(const Spoils& spoils, std::span<const Bytes> targets,
                                       std::size_t trials) {
  return Attempt(spoils, targets, trials).all();
}

std::size_t Ros::sessions_needed() {
  const Scalar largest = Scalar() - Scalar::of(1);
  std::size_t bits = 8 * largest.bytes().size();
  while (bits != 0 && !bit(largest, bits - 1)) --bits;
  return bits;
}

Result<Ros> Ros::plan(const frost::Quorum& quorum, const std::vector<StolenShare>& stolen,
                      const std::vector<OpenSession>& sessions, Bytes target, Entropy& entropy,
                      const BindingRule& binding) {
  QUORATE_CHECK(check_sessions(stolen, sessions));
  const std::size_t needed = sessions_needed();

  std::vector<std::pair<Choice, Choice>> choices;
  std::vector<Scalar> weights;
  ed25519::PublicSum sum;
  Scalar answered;  // the sum of weight times challenge, if the first choice is taken everywhere
  Scalar power = Scalar::of(1);
  for (std::size_t i = 0; i < needed; ++i) {
    QUORATE_TRY(Choice first, choose(quorum, stolen, sessions[i], entropy, binding));
    QUORATE_TRY(Choice second, choose(quorum, stolen, sessions[i], entropy, binding));
    const Scalar step = second.challenge - first.challenge;
    if (step.is_zero()) return fail(Code::identity_reached, "two commitments, one challenge");
    weights.push_back(power * step.inverted());  // so that the second choice adds 2^i
    sum.add_product(weights.back(), first.honest_part);
    answered = answered + weights.back() * first.challenge;
    choices.emplace_back(std::move(first), std::move(second));
    power = power + power;
  }
  QUORATE_TRY(const Point commitment, sum.value_vartime());

  Ros attack(std::move(target), quorum.group_key, commitment);
  const Scalar c = frost::challenge(commitment, quorum.group_key, attack.target_);
  const Scalar missing = c - answered;
  for (std::size_t i = 0; i < needed; ++i) {
    const Choice& choice = bit(missing, i) ? choices[i].second : choices[i].first;
    attack.packages_.push_back(choice.package);
  }
  for (const StolenShare& corrupt : stolen) {
    const Scalar lambda = frost::lagrange_coefficient(attack.packages_.front(), corrupt.holder);
    attack.answered_alone_ = attack.answered_alone_ + c * lambda * corrupt.value;
  }
  attack.weights_ = std::move(weights);
  return attack;
}

std::optional<Forgery> Ros::forge(std::span<const std::vector<frost::Partial>> honest) const {
  if (honest.size() != packages_.size()) return std::nullopt;
  Scalar z = answered_alone_;
  for (std::size_t i = 0; i < packages_.size(); ++i) {
    for (const frost::Partial& partial : honest[i]) z = z + weights_[i] * partial.value;
  }
  Forgery forgery{target_, {}};
  const auto middle =
      std::copy(commitment_.bytes().begin(), commitment_.bytes().end(), forgery.signature.begin());
  std::copy(z.bytes().begin(), z.bytes().end(), middle);
  if (!ed25519::verifies(group_key_, target_, forgery.signature)) return std::nullopt;
  return forgery;
}

}  // namespace quorate::sim
