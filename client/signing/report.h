// Describes the outcome of a signing request, node by node.
//
// A user needs to know which nodes refused or failed, and why. A report gives each member's status
// and verdict, and separates misbehaviour that can be proved to a third party from faults that only
// this client saw. Text from nodes is untrusted, and must pass through `fit_to_show()` before it is
// displayed.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/hex.h"
#include "crypto/ed25519/point.h"
#include "proto/ceremony/blame.h"
#include "proto/ledger/receipt.h"

namespace quorate::signing {

// Evidence of a wrong partial signature, and its verifier (proto/ceremony/blame.h). The evidence
// lacks the ceremony's signed transcript, which the coordinator does not need because its caller
// trusts the epoch record.
using ceremony::verify_blame;
using ceremony::WrongPartial;

// A member's status at the end of a request.
enum class SignerStatus {
  answered,  // no fault observed; the node may not have been needed or waited for
  silent,    // connected, but did not respond in time
  unreachable,
  refused,    // refused with a code and a reason
  unstable,   // repeatedly lost its nonces, or did not prove an RSA partial; not blamed
  malformed,  // sent a response that no honest node sends, but there is no evidence for others
  lied,       // sent a wrong partial signature, and there is evidence
  not_asked,  // omitted from `Task::names` by the caller
};

// Returns the status as it is displayed, such as "answered" or "not asked".
std::string_view name(SignerStatus signer_status);

// A verdict's index in the node's ledger and that ledger's size, according to the receipt.
struct LedgerPosition {
  std::uint64_t index;
  std::uint64_t size;
};

// The verdict that a node sent for the request. The fields are filled in even if validation failed,
// so they can be trusted only if `problem` is empty.
struct ReportedVerdict {
  // The encoded `ledger::SignedVerdict`. It is empty for an approval that came with a partial if
  // `Task::verdicts` is `kept`.
  Bytes signed_verdict;
  // The ledger record, if it could be decoded. Its body need not be a verdict, so use `decided()`.
  std::optional<ledger::Record> record;
  std::optional<LedgerPosition> in_ledger;  // set if there is a receipt
  std::string problem;  // why the signature, record, receipt or reason is invalid, or empty

  // Returns the verdict, or nullptr if there is no record or its body is of another kind.
  const ledger::Verdict* decided() const {
    return record ? std::get_if<ledger::Verdict>(&record->body) : nullptr;
  }
};

// Every approval must have a ledger receipt. A refusal may lack one, which means that the node only
// counted it and did not record it individually.
inline constexpr ledger::Receipts approval_receipts = ledger::Receipts::required;

// Decodes a signed verdict, verifies its signature and receipt, and checks that it matches
// `expected`. Any failure is described in `ReportedVerdict::problem`.
ReportedVerdict read_verdict(ByteView signed_verdict, const ledger::ReceiptContext& expected,
                             ledger::Receipts receipts);

// The cleartext of a refusal, and the salt with which its verdict hashes the reason.
struct ReportedRefusal {
  std::uint32_t code;
  std::string_view reason;
  ledger::Salt salt;
};
// Reads a verdict that came with a refusal. In addition to the checks above, the code and reason
// given to the client must agree with those that the node recorded.
ReportedVerdict read_verdict(ByteView signed_verdict, const ledger::ReceiptContext& expected,
                             const ReportedRefusal& refusal);

struct NodeReport {
  frost::Identifier node;
  std::string name;
  SignerStatus status;
  std::uint32_t code;  // a refusal's code as on the wire (see `code_of_number()`), or 0
  std::string reason;  // the node's reason or a local error, in printable ASCII; may be empty
  std::optional<WrongPartial> evidence;         // set if `status` is `lied`
  std::optional<ReportedVerdict> verdict = {};  // set if the node sent a verdict
  std::uint32_t wait_s = 0;                     // the wait that a refusal requested
};

// Formats the report as one line, such as "bravo refused: requester_not_allowed: ...".
std::string text(const NodeReport& report);

// Why a request failed. The values are the exit codes of commands.
enum class Outcome : int {
  refused = 1,        // Too few nodes would have agreed even if all had been reachable.
  too_few_nodes = 3,  // The request could still succeed with the missing nodes.
};

// Explains a request that ended without a signature.
struct Report {
  Outcome outcome;
  std::uint16_t threshold;
  std::vector<NodeReport> nodes;  // every member of the root, by ascending identifier
  std::size_t sessions;           // the number of sessions opened

  // Returns one line without node names, such as "too few nodes: 2 of 3 are needed, 1 refused, 1
  // unreachable".
  std::string summary() const;
};

// Builds a `ReportedVerdict` without verifying anything. Validation is up to the caller.
ReportedVerdict report_of(const ledger::SignedVerdict& verdict);

// Makes text from a node safe for terminals and logs: printable, and truncated to the 500 bytes
// allowed for a reason. Otherwise a node could write anything to its client's screen.
std::string fit_to_show(std::string_view untrusted);

// Returns a code's name, such as "nonce_unknown", or its number if this release does not know it.
std::string code_name(std::uint32_t code);

// Returns the name that a node uses for itself in verdicts and checkpoints, as needed for
// `ledger::origin_of()`. If two nodes have the same name, `home::disambiguated_name()` appends the
// start of the identity key in the roster, as in "charlie-3f2a91c0". This function removes that
// suffix.
inline std::string_view own_name(std::string_view roster_name, const ed25519::Point& identity) {
  constexpr std::size_t min_digits = 8;
  const std::size_t dash = roster_name.rfind('-');
  if (dash == std::string_view::npos) return roster_name;
  const std::string_view digits = roster_name.substr(dash + 1);
  const bool has_suffix =
      digits.size() >= min_digits && to_hex(identity.bytes()).starts_with(digits);
  return has_suffix ? roster_name.substr(0, dash) : roster_name;
}

}  // namespace quorate::signing
