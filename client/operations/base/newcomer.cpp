#include "client/operations/base/newcomer.h"

#include <algorithm>

#include "platform/text/joined.h"

namespace quorate::operations {

CommandError for_newcomer(CommandError error, const driver::Unknown& unknown) {
  const auto is_unknown_there = [&](const NodeOutcome& node) {
    return std::ranges::count(unknown.at, node.node) > 0;
  };
  const bool may_be_cause =
      error.exit == Exit::too_few || std::ranges::any_of(error.nodes, is_unknown_there);
  if (unknown.at.empty() || !may_be_cause) return error;

  const bool is_one = unknown.at.size() == 1;
  const std::string who_does_not =
      joined(unknown.at) + (is_one ? " does not" : " don't") + " know this computer yet";
  const std::string send = std::string("send ") + (is_one ? "its operator" : "their operators") +
                           " the card that `quorate join NAME` prints";
  if (unknown.is_known_elsewhere) {
    if (error.exit == Exit::too_few && !is_one) error.what = who_does_not + "; " + error.what;
    error.next = who_does_not + ": " + send + (error.next.empty() ? "" : "; also, " + error.next);
    return error;
  }
  // One node may be all that has answered, and it does not speak for the others.
  error.what = is_one ? who_does_not : "the nodes don't know this computer yet";
  switch (unknown.login) {
    case driver::Unknown::Login::not_offered: error.next = send; break;
    case driver::Unknown::Login::perhaps: error.next = "try `quorate login`, or " + send; break;
    case driver::Unknown::Login::offered:
      error.next = "for an SSH certificate, run `quorate login`; for anything else, " + send;
      break;
  }
  return error;
}

std::optional<NodeOutcome> why_roots_are_hidden(const driver::NodeDescription& answer) {
  const auto& [node, said] = answer;
  if (node.is_retired || (said && !(said->details && said->details->caller.is_guest())))
    return std::nullopt;
  const Error why =
      said ? Error{Code::not_pinned, "it takes this computer for a guest"} : said.error();
  return NodeOutcome{node.name, std::string(name(why.code)), why.message};
}

std::optional<CommandError> all_roots_hidden(const std::vector<driver::NodeDescription>& answers) {
  CommandError out = command_error(Error{Code::too_few_nodes, "no node shows its roots"}).value();
  for (const driver::NodeDescription& answer : answers) {
    if (answer.node.is_retired) continue;
    const std::optional<NodeOutcome> why = why_roots_are_hidden(answer);
    if (!why) return std::nullopt;
    out.nodes.push_back(*why);
  }
  return out;
}

}  // namespace quorate::operations
