#include "client/driver/description.h"

#include <algorithm>

#include "client/driver/answer.h"
#include "client/driver/round.h"
#include "crypto/base/printable.h"
#include "proto/wire/ceremony.h"
#include "proto/wire/decode.h"
#include "proto/wire/health.h"

namespace quorate::driver {
namespace {

constexpr int most_roots = 64;

Result<Description> description_of(const wire::v1::Answer& answer, const home::RosterNode& node) {
  if (answer.has_refused()) return tl::unexpected<Error>(refusal(answer.refused()));
  if (answer.has_description()) return decode(answer.description(), node);
  Error other{Code::malformed, "it answered something else than it was asked"};
  return tl::unexpected(std::move(other));
}

}  // namespace

Result<Description> decode(const wire::v1::Description& message, const home::RosterNode& node) {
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

std::vector<NodeDescription> descriptions(const NodeConnections& quorum, const Answers& answers) {
  std::vector<NodeDescription> out;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const home::RosterNode& node = quorum.links()[i]->node();
    if (answers[i]) {
      out.push_back({node, description_of(*answers[i], node)});
      if (auto& said = out.back().description) said->protocol = quorum.links()[i]->protocol();
    } else {
      out.push_back({node, tl::unexpected<Error>(answers[i].error())});
    }
  }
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
