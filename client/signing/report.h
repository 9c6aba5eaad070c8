// What came of a request, node by node, and the proof against a node that lied.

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

namespace quorate::coordinator {

// The proof against a liar: proto/ceremony. Here without the certificate, which the coordinator does
// not need: its caller trusts the record.
using blame::judge;
using blame::WrongPartial;

enum class Conduct {
  answered,  // nothing to complain of; perhaps it was never needed
  silent,    // connected, and it did not answer in time
  unreachable,
  refused,    // with a code and a reason
  unstable,   // it lost its nonces again and again, or did not prove an RSA partial; no guilt
  malformed,  // an answer that no honest node sends, but that convinces nobody else
  lied,       // a wrong partial signature, with evidence
  not_asked,  // the caller left it out
};

// `answered`, `silent`, `not asked`, ...
std::string_view name(Conduct conduct);

// Where in a node's ledger a verdict stands, as its receipt says.
struct LedgerPosition {
  std::uint64_t index;
  std::uint64_t size;
};

// What a node wrote down about the request, as it sent it.
struct ReportedVerdict {
  // record::encode(SignedVerdict). Empty for an approval of a task that keeps its verdicts.
  Bytes signed_verdict;
  std::optional<record::Record> record;  // whose body is a verdict; none where it does not decode
  std::optional<LedgerPosition> in_ledger;  // where there is a receipt
  std::string problem;  // what does not hold of signature, record, receipt or reason; else empty

  const record::Verdict* decided() const {
    return record ? std::get_if<record::Verdict>(&record->body) : nullptr;
  }
};

// A refusal may have no receipt: then it was only counted.
inline constexpr record::Receipts approval_receipts = record::Receipts::required;

ReportedVerdict read_verdict(ByteView signed_verdict, const record::Asked& expected,
                             record::Receipts receipts);

// The same for one that came with a refusal, which must be what was written down.
struct SaidRefusal {
  std::uint32_t code;
  std::string_view reason;
  record::Salt salt;
};
ReportedVerdict read_verdict(ByteView signed_verdict, const record::Asked& expected,
                             const SaidRefusal& refusal);

struct NodeReport {
  frost::Identifier node;
  std::string name;
  Conduct conduct;
  std::uint32_t code;  // of a refusal, as it travelled (code_of_number()); else 0
  std::string reason;  // printable ASCII: what the node said, or what broke; may be empty
  std::optional<WrongPartial> evidence;         // where it lied
  std::optional<ReportedVerdict> verdict = {};  // what it decided, where it said so
  std::uint32_t wait_s = 0;                     // of a refusal: when it may be asked again
};

// `bravo refused: requester_not_allowed: …`
std::string text(const NodeReport& report);

// The exit code of a command that ends so.
enum class Outcome : int {
  refused = 1,        // even with everybody reachable too few would have agreed
  too_few_nodes = 3,  // with the missing ones it could still be done
};

struct Report {
  Outcome outcome;
  std::uint16_t threshold;
  std::vector<NodeReport> nodes;  // every member of the root, ascending
  std::size_t sessions;           // that were opened

  // In one line, without names: `too few nodes: 2 of 3 are needed, 1 refused, 1 unreachable`.
  std::string summary() const;
};

// As read_verdict(), of one that the caller has checked.
ReportedVerdict report_of(const record::SignedVerdict& verdict);

// What a node gave as its reason, fit for a terminal and a log: printable, and cut where a node
// says more than the 500 bytes it may. A node could else write anything on its client's screen.
std::string fit_to_show(std::string_view untrusted);

// `nonce_unknown`, or the number where a newer node has codes that we don't know.
std::string code_name(std::uint32_t code);

// Where two nodes call themselves alike, a roster tells them apart: `charlie-3f2a91c0`, with the
// beginning of the identity. Verdicts and checkpoints have the name that the node gives itself.

// For record::origin_of(): the roster's name without what home::told_apart() has added.
inline std::string_view own_name(std::string_view roster_name, const ed25519::Point& identity) {
  constexpr std::size_t min_digits = 8;
  const std::size_t dash = roster_name.rfind('-');
  if (dash == std::string_view::npos) return roster_name;
  const std::string_view digits = roster_name.substr(dash + 1);
  const bool has_suffix =
      digits.size() >= min_digits && to_hex(identity.bytes()).starts_with(digits);
  return has_suffix ? roster_name.substr(0, dash) : roster_name;
}

}  // namespace quorate::coordinator
