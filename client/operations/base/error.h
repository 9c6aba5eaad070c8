// Why an operation failed: a code, an exit code, and what a person can do about it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/rpc/description.h"
#include "client/rpc/forward.h"
#include "client/signing/report.h"
#include "crypto/base/open_enum.h"
#include "crypto/base/result.h"

namespace quorate::operations {

enum class Exit : int {
  done = 0,
  refused = 1,    // refused by nodes, or does not verify
  usage = 2,      // the command line, or a file a person wrote
  too_few = 3,    // too few nodes, also when the time ran out
  internal = 70,  // our own mistake, or the machine's
};

// The failures of commands that have no `Code`. docs/reference/codes.md explains them.
QUORATE_NAMED_ENUM(CommandCode, refused, pending, declined, unknown_request, list_replaced,
                   list_incomplete, already_signed, content_differs, no_inbox, no_login,
                   not_waiting, shares_not_signed, not_kept, too_few_holders, too_few_ledgers,
                   in_doubt, unknown_certificate, stale, older, unreadable, unknown_bundle, split,
                   own_clock_off, bundle_expired);

using ErrorCode = OpenEnum<Code, CommandCode>;
// The code with which a node refused or failed, or else its status, such as `silent` or `lied`.
using NodeCode = OpenEnum<Code, CommandCode, signing::SignerStatus>;

// Converts the number of a node's refusal. One that this release does not know becomes "code N".
NodeCode refusal_code(std::uint32_t number);

// One node's part in a failure.
struct NodeOutcome {
  std::string node;
  NodeCode code;
  std::string reason;
  std::optional<signing::ReportedVerdict> verdict = {};  // if it recorded one
  std::string evidence = {};                             // the file with the proof, if it lied
  std::uint64_t max_lifetime_s = 0;  // with `Code::life`: what the profile allows, or 0 if unknown
};

// Why a command did not do what it was asked to.
struct CommandError {
  Exit exit;
  ErrorCode code;
  std::string what;  // one line: what happened
  std::string next;  // one line: what to do about it; may be empty
  std::vector<NodeOutcome> nodes = {};
  std::string file = {};  // a file that the next step needs
};

// `record 17 of its ledger`, or why the verdict is not valid. Empty for a refusal that was only
// counted.
std::string formatted(const signing::ReportedVerdict& verdict);

// `refused: the reason`
std::string formatted(const NodeOutcome& node);

// For people: where all nodes that refused give one code, the reason replaces the count of nodes in
// `what`, and their lines don't repeat it.
CommandError with_reason_first(CommandError error);

// For advice: where a page such as "docs/use/revoke.md" is installed, or else that path in a
// checkout.
std::string manual_page(const std::string& page);

Exit exit_of(Code code);

// Give `next` if the error's own message does not say what to do.
Unexpected<CommandError> command_error(Error error, std::string next = {});

// The command line itself is wrong.
Unexpected<CommandError> usage(std::string message, std::string next = {});

// An error with `Exit::refused`, whatever `exit_of()` says about the code.
Unexpected<CommandError> rejection(ErrorCode code, std::string message, std::string next = {});

template <typename T>
class [[nodiscard]] CommandResult : public Expected<T, CommandError> {
 public:
  using Expected<T, CommandError>::Expected;
  // A Result converts by itself, so that QUORATE_TRY works in operations as anywhere else.
  CommandResult(Unexpected<Error> error)  // NOLINT(google-explicit-constructor): see above
      : Expected<T, CommandError>(command_error(std::move(error.value()))) {}
};

// A client that the nodes don't know fails in many ways: no root is found, too few nodes answer.
// This puts the cause first.

// `error`, with the cause and the next step for a client that `unknown` describes. Code, exit code
// and the nodes' lines stay. An error that has nothing to do with the nodes stays as it is.
CommandError for_newcomer(CommandError error, const rpc::Unknown& unknown);

// Why this node's roots are not known: it did not answer, or shows a guest only those for logins.
std::optional<NodeOutcome> hidden_roots_reason(const rpc::NodeDescription& answer);

// `too_few_nodes`, if that holds for every node.
std::optional<CommandError> all_roots_hidden(const std::vector<rpc::NodeDescription>& answers);

}  // namespace quorate::operations
