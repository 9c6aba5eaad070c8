#include "client/rpc/description.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "client/rpc/round.h"
#include "crypto/base/printable.h"
#include "proto/wire/ceremony.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/wire_details.h"
#include "proto/wire/wire_health.h"

namespace quorate::driver {
namespace {

constexpr int most_roots = 64;

Result<Description> description_of(const wire::v1::Answer& answer, const home::RosterNode& node) {
  if (answer.has_refused()) return Unexpected<Error>(refusal(answer.refused()));
  if (answer.has_description()) return decode(answer.description(), node);
  Error other{Code::malformed, "it answered something else than it was asked"};
  return Unexpected(std::move(other));
}

}  // namespace

Result<Description> decode(const wire::v1::Description& message, const home::RosterNode& node) {
  QUORATE_TRY(Description out, decode_to_show(message, node));
  if (const wire::v1::Fault* const fault = wire::fault_in_place_of_ledger(message))
    return fail(Code::ledger_unavailable, printable(fault->code() + ": " + fault->words()));
  return out;
}

Result<Description> decode_to_show(const wire::v1::Description& message,
                                   const home::RosterNode& node) {
  if (!std::ranges::equal(wire::view(message.identity()), node.identity.bytes())) {
    return fail(Code::not_pinned, "it names another identity key than its channel has");
  }
  Description out{printable(message.name()),
                  printable(message.operator_()),
                  printable(message.version()),
                  printable(message.custody()),
                  printable(message.custody_state()),
                  {},
                  {},
                  {},
                  {},
                  {},
                  {}};
  if (message.policies().size() != out.policies.size()) {
    return fail(Code::malformed, "the hash of its policies has not 32 bytes");
  }
  std::ranges::copy(wire::view(message.policies()), out.policies.begin());
  out.policy_trouble = printable(message.policy_trouble());
  out.checkpoint = message.checkpoint();
  out.rude = printable(message.rude());
  if (message.has_access()) {
    QUORATE_TRY(out.access, decode(message.access()));
  }
  if (message.roots_size() > most_roots) {
    return fail(Code::malformed, "it describes more roots than any node has");
  }
  for (const wire::v1::Root& root : message.roots()) {
    Bytes bytes = wire::copied(root.record());
    QUORATE_TRY(ceremony::EpochRecord record, ceremony::decode_epoch_record(bytes));
    QUORATE_TRY(ceremony::RootLife life, wire::decode(root));
    out.roots.push_back(
        {std::move(bytes), std::move(record), printable(root.state()), std::move(life)});
  }
  out.features.insert(message.features().begin(), message.features().end());
  QUORATE_TRY(out.health, wire::decode(message.health()));
  if (message.has_details()) {
    QUORATE_TRY(out.details, wire::decode(message.details()));
  }
  if (static_cast<std::size_t>(message.cards_size()) > home::roster_nodes_limit)
    return fail(Code::malformed, "it passes on more cards than a quorum has nodes");
  QUORATE_TRY(out.cards, wire::decode(message.cards()));
  out.refresh_every_s = message.refresh_every_s();
  for (const wire::v1::Waiting& waiting : message.waiting()) {
    QUORATE_TRY(out.waiting.emplace_back(), wire::decode(waiting));
  }
  for (const wire::v1::Ceremony& open : message.ceremonies()) {
    Bytes bytes = wire::copied(open.proposal());
    QUORATE_TRY(ceremony::Proposal proposal, ceremony::decode_proposal(bytes));
    out.ceremonies.push_back({std::move(bytes), std::move(proposal), printable(open.state())});
  }
  return out;
}

std::vector<Question> describe_questions(const NodeConnections& quorum) {
  std::vector<Question> questions;
  for (const auto& link : quorum.links()) {
    wire::v1::Ask ask;
    ask.mutable_describe();
    questions.push_back({link.get(), std::move(ask)});
  }
  return questions;
}

NodeDescription description_from(const Link& link, const Result<wire::v1::Answer>& answer) {
  if (!answer) return {link.node(), Unexpected<Error>(answer.error())};
  NodeDescription out{link.node(), description_of(*answer, link.node())};
  if (out.description) out.description->protocol = link.protocol();
  return out;
}

std::vector<NodeDescription> descriptions(const NodeConnections& quorum, const Answers& answers) {
  std::vector<NodeDescription> out;
  for (std::size_t i = 0; i < answers.size(); ++i)
    out.push_back(description_from(*quorum.links()[i], answers[i]));
  return out;
}

std::vector<NodeDescription> describe(NodeConnections& quorum, Milliseconds timeout,
                                      Patience patience) {
  return descriptions(quorum, ask_all(quorum, describe_questions(quorum), timeout, patience));
}

std::vector<home::Described> heard(const std::vector<NodeDescription>& answers) {
  std::vector<home::Described> out;
  for (const NodeDescription& answer : answers) {
    if (!answer.description) continue;
    home::Described described{answer.node.identity, {}};
    for (const DescribedRoot& root : answer.description->roots) {
      described.records.push_back(root.bytes);
      if (root.life.is_imported()) described.imported.push_back(root.record.root_id());
    }
    out.push_back(std::move(described));
  }
  return out;
}

}  // namespace quorate::driver
