// What an audit finds, with what proves it.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"

namespace quorate::audit {

enum class Kind {
  // One ledger.
  file_damaged,       // what lies on this disk is not what was pulled
  record_malformed,   // a leaf that holds no record, or another node's
  tree_differs,       // the leaves do not lead to the root that the node signed
  note_invalid,       // a checkpoint, or a cosignature of one, that does not hold
  start_differs,      // a node that started with another ledger than stands before that record
  time_went_back,     // by more than two minutes: one for each step back
  approved_too_late,  // after the end that the statement sets itself
  order_broken,       // a record without the one that must come before it
  // One ledger, seen twice.
  shrunk,     // the node shows fewer records than it signed before
  rewritten,  // it shows other records than it signed before
  split,      // it showed others something else
  // Across ledgers.
  two_documents,    // one request, and two things to be signed
  too_few_ledgers,  // too few approvals to sign, and too few refusals to account for that
  clocks_disagree,  // by more than two minutes
  // Between ledgers and signed changes.
  change_unrecorded,
  change_withheld,
};

// `tree_differs`, `two_documents`, ...: for programs.
std::string_view name(Kind kind);
std::optional<Kind> kind_of_name(std::string_view name);

struct RecordPosition {
  std::string node;
  std::uint64_t index;

  friend bool operator==(const RecordPosition&, const RecordPosition&) = default;
};

// A text that convinces others: a signed checkpoint, a record in hex.
struct Proof {
  std::string name;
  std::string text;

  friend bool operator==(const Proof&, const Proof&) = default;
};

struct Finding {
  Kind kind;
  std::vector<std::string> nodes;  // whom it concerns
  std::string what;                // one line, for a person
  std::vector<RecordPosition> records = {};
  std::vector<Proof> proofs = {};
  // What it is about, for findings whose words or proofs change from one pull to the next.
  std::string subject = {};

  friend bool operator==(const Finding&, const Finding&) = default;
};

// For platform/containers/external_sort.h.
inline auto spilled_fields(RecordPosition& position) {
  return std::tie(position.node, position.index);
}
inline auto spilled_fields(Proof& proof) { return std::tie(proof.name, proof.text); }
inline auto spilled_fields(Finding& finding) {
  return std::tie(finding.kind, finding.nodes, finding.what, finding.records, finding.proofs,
                  finding.subject);
}

// The same in every run that makes this finding, and different for every other finding.
ByteArray<32> digest_of(const Finding& finding);

// What people type: the beginning of the digest, in hex.
inline constexpr std::size_t finding_id_digits = 12;
std::string id_of(const Finding& finding);

// A node as an auditor knows it.

struct Node {
  std::string name;
  std::string origin;  // ledger::origin_of(quorum, name)
  ed25519::Point identity;
  ed25519::Point cosigner;
};

// What an auditor has said about findings that are harmless. It counts in this home alone.
//
//   HOME/audit/explained/DIGEST    JSON: who, time, reason, and the finding's words for a reader
//
// The name is the finding's whole digest, so no node can make up a second finding that it covers.

inline constexpr std::size_t explanation_text_limit = 1000;  // bytes of a name, and of a reason

struct Explanation {
  std::string who;
  std::uint64_t time_s;
  std::string reason;

  friend bool operator==(const Explanation&, const Explanation&) = default;
};

// A damaged copy is left out of the audit, and no explanation makes up for that.
constexpr bool can_be_explained(Kind kind) { return kind != Kind::file_damaged; }

class Explanations {
 public:
  explicit Explanations(const std::filesystem::path& audit_folder)
      : folder_(audit_folder / "explained") {}

  // Fails with `io`, `too_large`, and `malformed` for a damaged file.
  Result<std::optional<Explanation>> find(const Finding& finding) const;
  // Replaces an earlier one. Its texts are valid UTF-8. Fails with `io`.
  Status keep(const Finding& finding, const Explanation& explanation) const;

  // The digests, in hex, that have an explanation and begin with `id`.
  std::vector<std::string> beginning_with(std::string_view id) const;
  Status remove(const std::string& digest) const;

 private:
  std::filesystem::path folder_;
};

}  // namespace quorate::audit
