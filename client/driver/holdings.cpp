#include "client/driver/holdings.h"

#include "client/driver/answer.h"
#include "client/driver/node_connections.h"
#include "client/driver/round.h"
#include "proto/wire/decode.h"

namespace quorate::driver {
namespace {

tl::unexpected<Error> other_answer() {
  return fail(Code::malformed, "it answered something else than it was asked");
}

Result<Holding> holding_of(const Result<wire::v1::Answer>& answer, const WantedHolding& wanted) {
  if (!answer) return tl::unexpected<Error>(answer.error());
  if (answer->has_refused()) return tl::unexpected<Error>(refusal(answer->refused()));
  if (!answer->has_holding()) return other_answer();
  const wire::v1::Holding& message = answer->holding();
  Holding out{message.newest(), message.count()};
  if (!message.has_envelope()) return out;
  const wire::v1::Publish& held = message.envelope();
  if (held.type() != wanted.type ||
      held.signatures_size() > static_cast<int>(attestation::signature_count_limit)) {
    return other_answer();
  }
  const auto bytes = [](const std::string& field) {
    const ByteView view = wire::view(field);
    return Bytes(view.begin(), view.end());
  };
  attestation::Envelope envelope{held.type(), bytes(held.payload()), {}};
  for (const std::string& signature : held.signatures()) {
    envelope.signatures.push_back({"", bytes(signature)});
  }
  out.envelope = std::move(envelope);
  return out;
}

Result<std::uint64_t> taken_of(const Result<wire::v1::Answer>& answer) {
  if (!answer) return tl::unexpected<Error>(answer.error());
  if (answer->has_refused()) return tl::unexpected<Error>(refusal(answer->refused()));
  if (!answer->has_published()) return other_answer();
  return answer->published().number();
}

}  // namespace

std::vector<NodeHolding> ask_what_is_held(NodeConnections& quorum, const WantedHolding& wanted,
                                          Milliseconds timeout) {
  std::vector<Question> questions;
  for (const auto& link : quorum.links()) {
    wire::v1::Ask ask;
    wire::v1::Held& held = *ask.mutable_held();
    held.set_type(wanted.type);
    held.set_root(wire::field(wanted.root));
    held.set_number(wanted.number);
    held.set_place(wanted.place);
    questions.push_back({link.get(), std::move(ask)});
  }
  const auto answers = ask_all(quorum, std::move(questions), timeout, Patience::first_failure);
  std::vector<NodeHolding> out;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    out.push_back({quorum.links()[i]->node(), holding_of(answers[i], wanted)});
  }
  return out;
}

std::vector<NodeTaken> publish(NodeConnections& quorum, const std::vector<home::RosterNode>& nodes,
                               const attestation::Envelope& envelope, Milliseconds timeout) {
  std::vector<Question> questions;
  for (const home::RosterNode& node : nodes) {
    wire::v1::Ask ask;
    wire::v1::Publish& message = *ask.mutable_publish();
    message.set_type(envelope.payload_type);
    message.set_payload(wire::field(envelope.payload));
    for (const attestation::EnvelopeSignature& signature : envelope.signatures) {
      message.add_signatures(wire::field(signature.sig));
    }
    questions.push_back({quorum.find(node.identity), std::move(ask)});
  }
  const auto answers = ask_all(quorum, std::move(questions), timeout, Patience::first_failure);
  std::vector<NodeTaken> out;
  for (std::size_t i = 0; i < answers.size(); ++i) out.push_back({nodes[i], taken_of(answers[i])});
  return out;
}

}  // namespace quorate::driver
