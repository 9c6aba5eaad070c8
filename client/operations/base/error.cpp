#include "client/operations/base/error.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "platform/os/this_process.h"
#include "platform/text/strings.h"
#include "proto/encoding/protocol.h"

namespace quorate::operations {
namespace {

bool is_about_reach(Code code) {
  return code == Code::too_few_nodes || code == Code::timed_out || code == Code::unreachable;
}

// What helps, where that follows from the code alone.
std::string advice(Code code) {
  if (is_about_reach(code)) return "`quorate status` shows which nodes answer, and what is wrong";
  if (code == Code::usage) {
    return "`quorate --help` lists the commands, `quorate COMMAND --help` ends with an example";
  }
  if (code == Code::not_pinned) {
    return "compare roster.toml with the node's own identity key, and sign nothing until you know "
           "why they differ";
  }
  if (code == Code::internal) return "this is a bug in quorate: please report it";
  return {};
}

// The codes `unreachable` and `answered` each stand for two things that people must tell apart.
std::string message_for_code(const NodeOutcome& node) {
  if (node.code == Code::unreachable && reasons::has(node.reason, reasons::unknown_client))
    return "is up, but lacks your card";
  if (node.code != signing::SignerStatus::answered) return node.code.text();
  const ledger::Verdict* const verdict = node.verdict ? node.verdict->decided() : nullptr;
  if (verdict != nullptr && verdict->decision == ledger::Decision::approve) return "approved";
  return "is up, but can't change the outcome";
}

// A node that refused has the refusal's code in the place of its conduct.
bool has_refused(const NodeOutcome& node) {
  using signing::SignerStatus;
  constexpr std::array others = {SignerStatus::answered,  SignerStatus::unreachable,
                                 SignerStatus::silent,    SignerStatus::unstable,
                                 SignerStatus::malformed, SignerStatus::lied,
                                 SignerStatus::not_asked};
  return std::ranges::none_of(others, [&](SignerStatus status) { return node.code == status; });
}

}  // namespace

NodeCode refusal_code(std::uint32_t number) {
  if (const std::optional<Code> known = code_of_number(number)) return *known;
  return NodeCode::from_text("code " + std::to_string(number));
}

std::string formatted(const signing::ReportedVerdict& verdict) {
  if (!verdict.problem.empty()) return "its verdict is NOT valid: " + verdict.problem;
  if (!verdict.in_ledger) return {};
  return "record " + std::to_string(verdict.in_ledger->index) + " of its ledger";
}

std::string formatted(const NodeOutcome& node) {
  std::string text =
      node.reason.empty() ? message_for_code(node) : message_for_code(node) + ": " + node.reason;
  if (node.reason.starts_with(node.code.text() + ": ")) text = node.reason;
  const std::string verdict = node.verdict ? formatted(*node.verdict) : "";
  if (!verdict.empty()) text += " (" + verdict + ")";
  if (!node.evidence.empty()) text += "; the proof is in " + node.evidence;
  return text;
}

CommandError with_reason_first(CommandError error) {
  const auto first = std::ranges::find_if(error.nodes, has_refused);
  if (!error.what.starts_with("refused: ") || first == error.nodes.end()) return error;
  const NodeOutcome shared{"", first->code, first->reason};
  const auto differs = [&](const NodeOutcome& node) {
    return has_refused(node) && node.code != shared.code;
  };
  if (std::ranges::any_of(error.nodes, differs)) return error;
  error.what = "refused: " + formatted(shared);
  for (NodeOutcome& node : error.nodes) {
    if (has_refused(node) && node.reason == shared.reason) node.reason.clear();
  }
  return error;
}

std::string manual_page(const std::string& page) {
  std::error_code unknown;
  const std::filesystem::path program = os::own_program();
  const auto installed = program.parent_path().parent_path() / "share/doc/quorate" / page;
  return std::filesystem::exists(installed, unknown) ? installed.string() : page;
}

Exit exit_of(Code code) {
  if (is_about_reach(code)) return Exit::too_few;
  if (code == Code::configuration || code == Code::usage || code == Code::io ||
      code == Code::tool_failed || code == Code::too_large) {
    return Exit::usage;
  }
  return code == Code::internal ? Exit::internal : Exit::refused;
}

Unexpected<CommandError> command_error(Error error, std::string next) {
  if (next.empty()) next = advice(error.code);
  return Unexpected<CommandError>(
      CommandError{exit_of(error.code), error.code, std::move(error.message), std::move(next)});
}

Unexpected<CommandError> rejection(ErrorCode code, std::string message, std::string next) {
  return Unexpected(
      CommandError{Exit::refused, std::move(code), std::move(message), std::move(next)});
}

Unexpected<CommandError> usage(std::string message, std::string next) {
  return command_error(Error{Code::usage, std::move(message)}, std::move(next));
}

CommandError for_newcomer(CommandError error, const rpc::Unknown& unknown) {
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
    case rpc::Unknown::Login::not_offered: error.next = send; break;
    case rpc::Unknown::Login::perhaps: error.next = "try `quorate login`, or " + send; break;
    case rpc::Unknown::Login::offered:
      error.next = "for an SSH certificate, run `quorate login`; for anything else, " + send;
      break;
  }
  error.next += ". If you had access before, ask whether you were dismissed";
  return error;
}

std::optional<NodeOutcome> hidden_roots_reason(const rpc::NodeDescription& answer) {
  const auto& [node, description] = answer;
  if (node.is_retired ||
      (description && !(description->details && description->details->caller.is_guest())))
    return std::nullopt;
  const Error error = description ? Error{Code::not_pinned, "it treats this computer as a guest"}
                                  : description.error();
  return NodeOutcome{node.name, error.code, error.message};
}

std::optional<CommandError> all_roots_hidden(const std::vector<rpc::NodeDescription>& answers) {
  CommandError out = command_error(Error{Code::too_few_nodes, "no node shows its roots"}).value();
  for (const rpc::NodeDescription& answer : answers) {
    if (answer.node.is_retired) continue;
    const std::optional<NodeOutcome> reason = hidden_roots_reason(answer);
    if (!reason) return std::nullopt;
    out.nodes.push_back(*reason);
  }
  return out;
}

}  // namespace quorate::operations
