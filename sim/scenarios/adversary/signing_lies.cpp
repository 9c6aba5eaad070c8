// Lies of a node that signs: about partial signatures, nonce commitments and records.

#include <algorithm>
#include <array>
#include <bit>

#include "crypto/ed25519/public_arithmetic.h"
#include "crypto/rsa/integer.h"
#include "proto/ceremony/rsa.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/receipt.h"
#include "sim/scenarios/adversary/liar.h"

namespace quorate::sim {
namespace {

using ceremony::RsaBody;
using ed25519::Point;
using ed25519::Scalar;
using frost::Commitment;
using node::Answer;
using node::ClientCall;
using rsa::Integer;

node::PartialAnswer* partial_in(Answer& answer) {
  return std::get_if<node::PartialAnswer>(&answer);
}

// A brief answer stays brief, in a slice of two: so it has a path.
void put(node::PartialAnswer& answer, const NodeHost& node, Bytes body) {
  if (!answer.brief) {
    answer.partial = signed_by(node.identity(), ceremony::partial_label, std::move(body));
    return;
  }
  const std::array<Bytes, 2> bodies = {answer.partial.body, body};
  ceremony::SignedSlice slice = ceremony::sign_slice(node.identity(), bodies);
  answer.partial = {std::move(body), slice.signature};
  answer.brief->slice = std::move(slice.positions.back());
}

// The same answer, truly signed, with another value.
std::optional<Time> answer_with(const NodeHost& node, Answer& answer,
                                const std::function<Scalar(const Scalar&)>& lie) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr) return in_time;
  Result<ceremony::PartialBody> body = ceremony::decode_partial(partial->partial.body);
  if (!body) return in_time;
  body->partial.value = lie(body->partial.value);
  put(*partial, node, ceremony::encode(*body));
  return in_time;
}

std::optional<Time> random_partial(MaliciousNode& liar, NodeHost& node, const ClientCall& /*ask*/,
                                   Answer& answer) {
  return answer_with(node, answer, [&](const Scalar&) {
    return Scalar::reveal(ed25519::SecretScalar::draw(liar.adversary.entropy()));
  });
}

std::optional<Time> off_by_one(MaliciousNode& /*liar*/, NodeHost& node, const ClientCall& /*ask*/,
                               Answer& answer) {
  return answer_with(node, answer, [](const Scalar& z) { return z + Scalar::of(1); });
}

std::optional<Time> of_another_message(MaliciousNode& liar, NodeHost& node,
                                       const ClientCall& /*ask*/, Answer& answer) {
  return answer_with(node, answer, [&](const Scalar& z) {
    const Scalar said = liar.memory.partial.value_or(z + z);
    liar.memory.partial = z;
    return said;
  });
}

std::optional<Time> negated(MaliciousNode& /*liar*/, NodeHost& node, const ClientCall& /*ask*/,
                            Answer& answer) {
  return answer_with(node, answer, [](const Scalar& z) { return Scalar() - z; });
}

std::optional<Time> zero(MaliciousNode& /*liar*/, NodeHost& node, const ClientCall& /*ask*/,
                         Answer& answer) {
  return answer_with(node, answer, [](const Scalar&) { return Scalar(); });
}

std::optional<Time> sometimes_wrong(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                    Answer& answer) {
  if (partial_in(answer) == nullptr || liar.stream.chance(percent(50))) return in_time;
  return off_by_one(liar, node, call, answer);
}

std::optional<Time> wrong_and_unsigned(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                                       Answer& answer) {
  const std::optional<Time> delay = off_by_one(liar, node, call, answer);
  if (node::PartialAnswer* partial = partial_in(answer)) partial->partial.signature[0] ^= 1U;
  return delay;
}

std::optional<Time> wrong_path(MaliciousNode& liar, NodeHost& node, const ClientCall& call,
                               Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr || !partial->brief) return in_time;
  const std::optional<Time> delay = off_by_one(liar, node, call, answer);
  ceremony::IndexInSlice& slice = partial->brief->slice;
  if (slice.path.empty() || liar.stream.chance(percent(50))) {
    slice.leaf_index ^= 1U;
  } else {
    slice.path.front()[0] ^= 1U;
  }
  return delay;
}

// All liars name the same one.
std::optional<Time> wrong_r(MaliciousNode& /*liar*/, NodeHost& /*node*/, const ClientCall& /*ask*/,
                            Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial != nullptr && partial->brief) partial->brief->named_r[0] ^= 1U;
  return in_time;
}

std::optional<Time> non_canonical(MaliciousNode& /*liar*/, NodeHost& node,
                                  const ClientCall& /*ask*/, Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr) return in_time;
  Bytes body = partial->partial.body;
  std::fill(body.end() - 32, body.end(), std::uint8_t{0xff});
  put(*partial, node, std::move(body));
  return in_time;
}

std::optional<Time> in_anothers_name(MaliciousNode& /*liar*/, NodeHost& node,
                                     const ClientCall& /*ask*/, Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr) return in_time;
  Bytes body = partial->partial.body;
  body[33] = static_cast<std::uint8_t>(body[33] == 1 ? 2 : 1);  // the sender, behind the session
  put(*partial, node, std::move(body));
  return in_time;
}

std::optional<Time> wrong_identity(MaliciousNode& liar, NodeHost& /*node*/,
                                   const ClientCall& /*ask*/, Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr) return in_time;
  partial->partial = signed_by(ed25519::SigningKey::draw(liar.adversary.entropy()),
                               ceremony::partial_label, partial->partial.body);
  return in_time;
}

std::optional<Time> session_of_another(MaliciousNode& liar, NodeHost& node,
                                       const ClientCall& /*ask*/, Answer& answer) {
  node::PartialAnswer* partial = partial_in(answer);
  if (partial == nullptr) return in_time;
  Bytes body = partial->partial.body;
  body[liar.stream.below(32)] ^= 1U;
  put(*partial, node, std::move(body));
  return in_time;
}

std::optional<Time> silent(MaliciousNode& /*liar*/, NodeHost& /*node*/, const ClientCall& /*ask*/,
                           Answer& /*answer*/) {
  return std::nullopt;
}

std::optional<Time> selectively_silent(MaliciousNode& liar, NodeHost& /*node*/,
                                       const ClientCall& call, Answer& /*answer*/) {
  if (!std::holds_alternative<node::SignCall>(call.call)) return in_time;
  const auto [told, is_new] = liar.memory.told.emplace(call.client, 0);
  if (is_new) told->second = static_cast<unsigned>(liar.stream.below(4));
  if (told->second == 0) return std::nullopt;  // some from the start, others after a while
  --told->second;
  return in_time;
}

std::optional<Time> just_before_timeout(MaliciousNode& liar, NodeHost& /*node*/,
                                        const ClientCall& call, Answer& /*answer*/) {
  if (!std::holds_alternative<node::SignCall>(call.call)) return in_time;
  constexpr Time longest = signing::HedgeBounds{}.max_ms * millisecond;
  return longest - liar.stream.between(20, 200) * millisecond;
}

std::optional<Time> nonce_unknown(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                  const ClientCall& call, Answer& answer) {
  if (!std::holds_alternative<node::SignCall>(call.call)) return in_time;
  std::optional<node::Commitments> fresh;
  if (const auto* partial = partial_in(answer)) fresh = partial->fresh;
  if (const auto* refused = std::get_if<node::Refused>(&answer)) fresh = refused->fresh;
  answer = node::Refused{{{Code::nonce_unknown, "no idea"}}, {}, {}, std::move(fresh)};
  return in_time;
}

std::optional<Time> refuse(MaliciousNode& /*liar*/, NodeHost& /*node*/, const ClientCall& call,
                           Answer& answer) {
  if (!std::holds_alternative<node::SignCall>(call.call)) return in_time;
  answer = node::Refused{{{Code::requester_not_allowed, "not today"}}};
  return in_time;
}

std::optional<Time> busy_for_ever(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& call,
                                  Answer& answer) {
  if (!std::holds_alternative<node::SignCall>(call.call)) return in_time;
  node::Refusal busy{{Code::busy, "later"}};
  busy.wait_s = static_cast<std::uint32_t>(liar.stream.below(3));
  answer = node::Refused{std::move(busy)};
  return in_time;
}

std::optional<Time> another_kind(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                 const ClientCall& call, Answer& answer) {
  if (std::holds_alternative<node::SignCall>(call.call)) answer = node::Published{7};
  return in_time;
}

constexpr std::array answer_strategies = {
    StrategyLine{{"wrong-partial-random", Stage::signing, "a partial signature that is a number"},
                 random_partial},
    StrategyLine{{"wrong-partial-off-by-one", Stage::signing, "the right partial signature and 1"},
                 off_by_one},
    StrategyLine{{"wrong-partial-other-message", Stage::signing,
                  "the partial signature that was right for the request before"},
                 of_another_message},
    StrategyLine{{"wrong-partial-negated", Stage::signing, "the right partial signature, negated"},
                 negated},
    StrategyLine{{"wrong-partial-zero", Stage::signing, "a partial signature of zero"}, zero},
    StrategyLine{{"wrong-partial-sometimes", Stage::signing, "right and wrong, as a coin falls"},
                 sometimes_wrong},
    StrategyLine{{"wrong-partial-unsigned", Stage::signing,
                  "a wrong partial signature under a signature that does not hold"},
                 wrong_and_unsigned},
    StrategyLine{{"wrong-partial-wrong-path", Stage::signing,
                  "a wrong partial signature that is not in the slice that it signed"},
                 wrong_path},
    StrategyLine{{"wrong-named-r", Stage::signing, "the right partial signature, and another R"},
                 wrong_r},
    StrategyLine{
        {"non-canonical-scalar", Stage::signing, "a partial signature above the group's order"},
        non_canonical},
    StrategyLine{{"partial-in-anothers-name", Stage::signing,
                  "the right partial signature, as if another member had made it"},
                 in_anothers_name},
    StrategyLine{{"signed-by-wrong-identity", Stage::signing,
                  "the right partial signature under a key that nobody knows"},
                 wrong_identity},
    StrategyLine{{"session-of-another", Stage::signing, "a partial signature of another session"},
                 session_of_another},
    StrategyLine{{"silent", Stage::signing, "takes every question and answers none"}, silent},
    StrategyLine{
        {"selectively-silent", Stage::signing, "answers some coordinators, and those not for ever"},
        selectively_silent},
    StrategyLine{{"just-before-timeout", Stage::signing,
                  "answers right, just before the longest hedge is over"},
                 just_before_timeout},
    StrategyLine{
        {"nonce-unknown-for-ever", Stage::signing, "has forgotten every commitment it gave"},
        nonce_unknown},
    StrategyLine{{"refuse", Stage::signing, "refuses what its policy allows"}, refuse},
    StrategyLine{{"busy-for-ever", Stage::signing, "asks to be asked later, always"},
                 busy_for_ever},
    StrategyLine{{"another-kind-of-answer", Stage::signing,
                  "answers as if it had been asked something else"},
                 another_kind},
};

// No honest program holds such points: Point::parse() makes none. What leaves a liar need not be
// possible.
static_assert(std::is_trivially_copyable_v<Point>);
Point impossible(const ByteArray<32>& encoding) {
  return std::bit_cast<Point>(std::array<ByteArray<32>, 2>{encoding, {}});
}

// Zero in the transparent group, where 1 is the generator; 1 on the curve.
ByteArray<32> identity() {
  const ByteArray<32> one{1};
  const auto generator =
      ed25519::PublicSum().add_base_product(ed25519::Scalar::of(1)).value_vartime();
  return generator && generator->bytes() == one ? ByteArray<32>{} : one;
}

// Of order 8 on the curve, RFC 9591's reason to check; no element of the transparent group either.
constexpr ByteArray<32> small_order = {
    0x26, 0xe8, 0x95, 0x8f, 0xc2, 0xb2, 0x27, 0xb0, 0x45, 0xc3, 0xf4, 0x89, 0xf2, 0xef, 0x98, 0xf0,
    0xd5, 0xdf, 0xac, 0x05, 0xd3, 0xc6, 0x33, 0x39, 0xb1, 0x38, 0x02, 0x88, 0x6d, 0x53, 0xfc, 0x05};

// The generator plus that point: on the curve, and neither small nor in the group. The transparent
// group has no such thing, and refuses these bytes as it does any that are none of its numbers.
constexpr ByteArray<32> mixed_order = {
    0xda, 0x99, 0xe2, 0x8b, 0xa5, 0x29, 0xcd, 0xde, 0x35, 0xa2, 0x5f, 0xba, 0x90, 0x59, 0xe7, 0x8e,
    0xca, 0xee, 0x23, 0x9f, 0x99, 0x75, 0x5b, 0x9b, 0x1a, 0xa4, 0xf6, 0x5d, 0xf0, 0x08, 0x03, 0xe2};

node::Commitments* pairs_in(Answer& answer) {
  if (auto* commitments = std::get_if<node::Commitments>(&answer)) return commitments;
  if (auto* partial = std::get_if<node::PartialAnswer>(&answer)) {
    return partial->fresh ? &*partial->fresh : nullptr;
  }
  if (auto* refused = std::get_if<node::Refused>(&answer)) {
    return refused->fresh ? &*refused->fresh : nullptr;
  }
  return nullptr;
}

std::optional<Time> give(Answer& answer, const std::function<Commitment(const Commitment&)>& lie) {
  if (node::Commitments* found = pairs_in(answer)) {
    for (Commitment& pair : found->pairs) pair = lie(pair);
  }
  return in_time;
}

void remember_others(MaliciousNode& liar, const ClientCall& call) {
  const auto* sign = std::get_if<node::SignCall>(&call.call);
  if (sign == nullptr || !sign->commitments) return;
  for (const frost::EncodedCommitment& encoded : *sign->commitments) {
    if (const auto pair = frost::decoded(encoded))
      liar.memory.others.insert_or_assign(pair->signer, *pair);
  }
}

std::optional<Time> equivocating(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& /*ask*/,
                                 Answer& answer) {
  return give(answer, [&](const Commitment& pair) {
    const auto drawn = [&] {
      return Point::base_times(ed25519::SecretScalar::draw(liar.adversary.entropy()));
    };
    const Point hiding = drawn();
    return Commitment{pair.signer, hiding, drawn()};
  });
}

std::optional<Time> replayed(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& /*ask*/,
                             Answer& answer) {
  return give(answer, [&](const Commitment& pair) {
    if (!liar.memory.pair) liar.memory.pair = pair;
    return *liar.memory.pair;
  });
}

std::optional<Time> both_identity(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                  const ClientCall& /*ask*/, Answer& answer) {
  return give(answer, [](const Commitment& pair) {
    return Commitment{pair.signer, impossible(identity()), impossible(identity())};
  });
}

std::optional<Time> of_small_order(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                   const ClientCall& /*ask*/, Answer& answer) {
  return give(answer, [](const Commitment& pair) {
    return Commitment{pair.signer, pair.hiding, impossible(small_order)};
  });
}

// It says nothing in such a session, so that a client hears only the honest nodes refuse.
std::optional<Time> of_mixed_order(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                   const ClientCall& call, Answer& answer) {
  if (std::holds_alternative<node::SignCall>(call.call)) return std::nullopt;
  return give(answer, [](const Commitment& pair) {
    return Commitment{pair.signer, impossible(mixed_order), pair.binding};
  });
}

// Another member's pair under its own number.
std::optional<Time> of_another(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& call,
                               Answer& answer) {
  remember_others(liar, call);
  return give(answer, [&](const Commitment& pair) {
    for (const auto& [member_id, other] : liar.memory.others) {
      if (member_id != pair.signer) return Commitment{pair.signer, other.hiding, other.binding};
    }
    return pair;
  });
}

// Its own pair under another member's number.
std::optional<Time> for_another(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                const ClientCall& /*ask*/, Answer& answer) {
  return give(answer, [](const Commitment& pair) {
    const auto other = frost::Identifier::make(pair.signer.number() == 1 ? 2 : 1);
    return other ? Commitment{*other, pair.hiding, pair.binding} : pair;
  });
}

// The halves exchanged, so that its core does not know it any more.
std::optional<Time> exchanged(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                              const ClientCall& /*ask*/, Answer& answer) {
  return give(answer, [](const Commitment& pair) {
    return Commitment{pair.signer, pair.binding, pair.hiding};
  });
}

std::optional<Time> none_at_all(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                const ClientCall& /*ask*/, Answer& answer) {
  if (node::Commitments* found = pairs_in(answer)) found->pairs.clear();
  return in_time;
}

constexpr std::array pair_strategies = {
    StrategyLine{{"equivocating-commitments", Stage::signing,
                  "everybody is given other commitments, none of which it can open"},
                 equivocating},
    StrategyLine{{"replayed-commitments", Stage::signing,
                  "everybody is given the same commitments, again and again"},
                 replayed},
    StrategyLine{{"commitment-is-identity", Stage::signing, "commitments that are the identity"},
                 both_identity},
    StrategyLine{
        {"commitment-of-small-order", Stage::signing, "commitments outside the prime-order group"},
        of_small_order},
    StrategyLine{
        {"commitment-of-mixed-order", Stage::signing,
         "commitments with a part of small order, and silence when the others refuse them"},
        of_mixed_order},
    StrategyLine{
        {"commitment-of-another", Stage::signing, "another member's commitments as its own"},
        of_another},
    StrategyLine{
        {"commitment-for-another", Stage::signing, "its commitments under another member's number"},
        for_another},
    StrategyLine{
        {"commitment-exchanged", Stage::signing, "hiding and binding commitment exchanged"},
        exchanged},
    StrategyLine{{"commitment-missing", Stage::signing, "no commitments where some were asked for"},
                 none_at_all},
};

std::optional<Time> change_verdict(Answer& answer,
                                   const std::function<void(ledger::SignedVerdict& verdict)>& lie) {
  auto* partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr) return in_time;
  auto verdict = ledger::decode_signed_verdict(partial->verdict);
  if (!verdict) return in_time;
  lie(*verdict);
  partial->verdict = ledger::encode(*verdict);
  return in_time;
}

// A ledger of the liar's own that holds this one record.
ledger::Receipt of_small_ledger(NodeHost& node, const ledger::SignedVerdict& verdict,
                                Entropy& entropy) {
  ledger::Receipt receipt{};
  entropy.fill(receipt.salt);
  receipt.index = 0;
  receipt.size = 1;
  const ledger::Tree tree{1, ledger::leaf_hash(ledger::leaf(receipt.salt, verdict.record))};
  receipt.note = ledger::sign_note({node.core().ledger().origin(), tree}, node.identity());
  return receipt;
}

std::optional<Time> omit(MaliciousNode& /*liar*/, NodeHost& /*node*/, const ClientCall& /*ask*/,
                         Answer& answer) {
  return change_verdict(answer, [](ledger::SignedVerdict& verdict) { verdict.receipt.clear(); });
}

// The receipt of what it recorded before: this verdict will be, later, perhaps.
std::optional<Time> late(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& /*ask*/,
                         Answer& answer) {
  return change_verdict(answer, [&](ledger::SignedVerdict& verdict) {
    const Bytes before = std::exchange(liar.memory.receipt, verdict.receipt);
    if (!before.empty()) verdict.receipt = before;
  });
}

std::optional<Time> for_nothing(MaliciousNode& liar, NodeHost& node, const ClientCall& /*ask*/,
                                Answer& answer) {
  return change_verdict(answer, [&](ledger::SignedVerdict& verdict) {
    ledger::Receipt receipt = of_small_ledger(node, verdict, liar.adversary.entropy());
    ledger::Hash root{};
    liar.adversary.entropy().fill(root);
    receipt.note = ledger::sign_note({node.core().ledger().origin(), {1, root}}, node.identity());
    verdict.receipt = ledger::encode(receipt);
  });
}

std::optional<Time> split_view(MaliciousNode& liar, NodeHost& node, const ClientCall& /*ask*/,
                               Answer& answer) {
  return change_verdict(answer, [&](ledger::SignedVerdict& verdict) {
    verdict.receipt = ledger::encode(of_small_ledger(node, verdict, liar.adversary.entropy()));
  });
}

std::optional<Time> unsigned_verdict(MaliciousNode& /*liar*/, NodeHost& /*node*/,
                                     const ClientCall& /*ask*/, Answer& answer) {
  return change_verdict(answer, [](ledger::SignedVerdict& verdict) { verdict.signature[0] ^= 1U; });
}

// What it recorded is cut short for auditors, and another tail is put on.
std::optional<Time> rewrite(MaliciousNode& liar, NodeHost& /*node*/, const ClientCall& /*ask*/,
                            Answer& answer) {
  auto* history = std::get_if<node::HistoryAnswer>(&answer);
  if (history == nullptr || history->leaves.empty()) return in_time;
  std::vector<Bytes> leaves = ledger::unpacked(history->leaves);
  Bytes& leaf = leaves[liar.stream.below(leaves.size())];
  if (!leaf.empty()) leaf[liar.stream.below(leaf.size())] ^= 1U;
  history->leaves = ledger::PackedLeaves::of(leaves);
  return in_time;
}

constexpr std::array record_strategies = {
    StrategyLine{{"omit", Stage::records, "signs and shows no receipt"}, omit},
    StrategyLine{{"late-record", Stage::records, "shows the receipt of the record before"}, late},
    StrategyLine{
        {"receipt-for-nothing", Stage::records, "a receipt that leads nowhere, truly signed"},
        for_nothing},
    StrategyLine{{"split-view", Stage::records,
                  "each client is shown a ledger of its own, in which everything holds"},
                 split_view},
    StrategyLine{{"verdict-not-signed", Stage::records, "a verdict that it did not sign"},
                 unsigned_verdict},
    StrategyLine{{"rewrite", Stage::records, "auditors are shown other records"}, rewrite},
};

// Changes the partial, and the proof that repeats it, alike; both are truly signed.
template <void (*lie)(MaliciousNode&, RsaBody&, const Integer& modulus)>
std::optional<Time> rsa_lie(MaliciousNode& liar, NodeHost& node, const node::ClientCall& /*ask*/,
                            node::Answer& answer) {
  auto* partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr) return in_time;
  Result<RsaBody> body = ceremony::decode_rsa_body(partial->proof.value_or(partial->partial).body);
  const auto rows = node.store().roots().all();
  if (!body || !rows) return in_time;
  const auto row = std::ranges::find(*rows, body->context.root_id, &store::RootRow::root_id);
  if (row == rows->end()) return in_time;
  lie(liar, *body,
      Integer(ceremony::decode_epoch_record(row->record).value().rsa_key().sharing.modulus));
  partial->proof =
      body->proof ? std::optional(ceremony::sign(node.identity(), *body)) : std::nullopt;
  body->proof.reset();
  partial->partial = ceremony::sign(node.identity(), *body);
  return in_time;
}

void doubled(MaliciousNode& /*liar*/, RsaBody& body, const Integer& modulus) {
  body.partial = (Integer(body.partial) * Integer(2) % modulus).bytes(body.partial.size());
}

void doubled_unproven(MaliciousNode& liar, RsaBody& body, const Integer& modulus) {
  doubled(liar, body, modulus);
  body.proof.reset();
}

void doubled_until_asked(MaliciousNode& liar, RsaBody& body, const Integer& modulus) {
  if (!body.proof) doubled(liar, body, modulus);
}

void doubled_sometimes(MaliciousNode& liar, RsaBody& body, const Integer& modulus) {
  if (liar.stream.chance(percent(50))) doubled(liar, body, modulus);
}

void zeroed(MaliciousNode& /*liar*/, RsaBody& body, const Integer& /*modulus*/) {
  std::ranges::fill(body.partial, 0);
}

void shortened(MaliciousNode& /*liar*/, RsaBody& body, const Integer& /*modulus*/) {
  body.partial.pop_back();
}

void other_square_root(MaliciousNode& liar, RsaBody& body, const Integer& modulus) {
  if (liar.stream.chance(percent(50)))
    body.partial = (modulus - Integer(body.partial)).bytes(body.partial.size());
}

void mislabelled(MaliciousNode& liar, RsaBody& body, const Integer& /*modulus*/) {
  switch (liar.stream.below(3)) {
    case 0: body.document[0] ^= 1U; break;
    case 1: body.context.request_id[0] ^= 1U; break;
    default: body.sender = frost::Identifier::make(body.sender.number() == 1 ? 2 : 1).value();
  }
}

// Changes the last byte of a ceremony's message of this label, or keeps the message back.
template <const std::string_view& label>
std::optional<Time> spoil_message(MaliciousNode& liar, NodeHost& node,
                                  const node::ClientCall& /*ask*/, node::Answer& answer) {
  auto* message = std::get_if<encoding::Signed>(std::get_if<node::CeremonyAnswer>(&answer));
  if (message == nullptr ||
      !encoding::verifies(node.identity().public_key(), label, message->body, message->signature))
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

encoding::Signed signed_by(const ed25519::SigningKey& key, std::string_view label, Bytes body) {
  const ed25519::Signature signature = encoding::sign(key, label, body);
  return {std::move(body), signature};
}

std::span<const StrategyLine> signing_lines() { return answer_strategies; }

// Lies about nonce commitments.

std::span<const StrategyLine> pair_lines() { return pair_strategies; }

// Lies about what was recorded, as far as an answer shows records.

std::span<const StrategyLine> record_lines() { return record_strategies; }

// Lies of the members of an RSA root.

std::span<const StrategyLine> rsa_lines() { return rsa_strategies; }

}  // namespace quorate::sim
