// Compares ledgers with each other: what was approved stands in the ledgers of a threshold of the
// members of its epoch, as the same request for the same document; and clocks agree.
//
// A request with too few approvals is *disputed* if, by their own word, so many members refused it
// that the rest could not have signed, or if it is for a certificate and any member refused it.
// That is no proof, since a member can sign and record a refusal. So such requests are reported
// apart, and a certificate among them is a finding while it could be used.
// Silence alone is never taken for a refusal: a member that was not asked can't be told from one
// that signed without writing it down.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/audit/ledger_check.h"
#include "platform/containers/external_sort.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::audit {

// What all ledgers decided, in the order of the requests' ids. No request is forgotten by its
// `not_after`, which is only a node's claim.
class Decisions {
 public:
  explicit Decisions(const containers::Capacity& capacity) : capacity_(capacity), all_(capacity) {}

  // For the LedgerCheck of the ledger with this number. This object must stay where it is.
  DecisionCallback of_ledger(std::uint32_t ledger);
  // Fails with `io` once there was no room for one.
  Status status() const { return all_.status(); }

  struct LedgerDecision {
    Hash request_id;
    std::uint32_t ledger;
    std::optional<Approved> approved;  // without its request's id; none for a refusal
  };
  const containers::Sorted<LedgerDecision>& all() const { return all_; }
  const containers::Capacity& spill_capacity() const { return capacity_; }

 private:
  containers::Capacity capacity_;
  containers::Sorted<LedgerDecision> all_;
};
inline auto spilled_fields(Approved& approved) {
  return std::tie(approved.root_id, approved.document, approved.epoch, approved.not_after,
                  approved.time_ms, approved.index, approved.kind);
}
inline auto spilled_fields(Decisions::LedgerDecision& decision) {
  return std::tie(decision.request_id, decision.ledger, decision.approved);
}

// One ledger that was pulled.
struct LedgerSource {
  Node node;
  std::uint32_t ledger;       // its number in the Decisions
  std::uint64_t pulled_at_s;  // by the auditor's clock
  std::deque<Approved> recent;
  std::vector<Shared> shared;
  std::uint64_t latest_ms;
  // The text behind a salted hash of this ledger; null if it was erased. It is valid until the next
  // call. The function is rarely called, and may be empty.
  std::function<const Bytes*(const Hash&)> text = {};
};

// An approval that too few ledgers have yet, while some were last pulled before it.
struct Unsettled {
  Hash request_id;
  std::string root;
  std::size_t approved;
  std::size_t needed;
};

// A request that too few approved. It was not signed, unless a member that says it refused has
// lied.
struct Disputed {
  Hash request_id;
  std::string root;
  std::vector<std::string> approved_by;
  std::vector<std::string> refused_by;
};

inline auto spilled_fields(Unsettled& unsettled) {
  return std::tie(unsettled.request_id, unsettled.root, unsettled.approved, unsettled.needed);
}
inline auto spilled_fields(Disputed& disputed) {
  return std::tie(disputed.request_id, disputed.root, disputed.approved_by, disputed.refused_by);
}

inline constexpr std::size_t max_revocable = 1000;

// Where a ledger is missing, a list may have every request.
struct CrossReport {
  containers::Sorted<Finding> findings;  // by kind; all three by request
  containers::Sorted<Unsettled> unsettled;
  containers::Sorted<Disputed> refused;
  // The subjects of the first `too_few_ledgers` findings whose certificates could be used. Those
  // that a retired node may have approved are left out, since they are probably in honest use.
  std::set<std::string> revocable;
  std::uint64_t settled = 0;         // requests that stand in enough ledgers
  std::uint64_t unknown_roots = 0;   // requests of roots that are not among `roots`
  std::uint64_t unknown_epochs = 0;  // and of epochs that are not
};

// Whether what was approved is a certificate that has neither ended nor been revoked. `statement`
// is null if it was erased.
using IsUsable = std::function<bool(const Approved& approved, const Bytes* statement)>;

// `roots`: those that this auditor trusts, a record for each epoch; of others nobody knows the
// threshold. `retired`: nodes whose ledgers may never be pulled again, so that no request waits for
// them. Decisions of a ledger that is no witness are passed over. Fails with `io` if there is no
// room.
Result<CrossReport> cross_check(const std::vector<LedgerSource>& sources,
                                const Decisions& decisions,
                                const std::vector<ceremony::EpochRecord>& roots,
                                const std::set<ed25519::Point>& retired = {},
                                const IsUsable& is_usable = {});

// Counts the approvals of one request by the members and the threshold of their epoch.
//
// A node writes an approval down once, and signs on it again for as long as the request lives, also
// in later epochs. So an approval counts in the epoch that it names and in every later one that
// began before the request ended, wherever its node is a member.

struct Approval {
  ed25519::Point node;
  std::uint64_t epoch;
  std::uint64_t not_after;  // the request's
};

struct EpochCount {
  const ceremony::EpochRecord* record;
  std::set<ed25519::Point> approved;  // of its members

  bool is_enough() const { return approved.size() >= record->members.threshold; }
};

// The records of one root, by epoch.
using Epochs = std::multimap<std::uint64_t, const ceremony::EpochRecord*>;

// The count of the first epoch in which they are enough; else one for each epoch in which the
// request may have been signed, the one that lacks least first. None where no approval names a
// known epoch.
std::vector<EpochCount> count_approvals(const Epochs& epochs,
                                        const std::vector<Approval>& approvals);

}  // namespace quorate::audit
