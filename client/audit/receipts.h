// Proofs for findings that rest on single records: each record with its receipt, which convinces
// whoever knows the node's key.

#pragma once

#include <map>
#include <vector>

#include "client/audit/finding.h"
#include "client/audit/replica.h"
#include "crypto/base/result.h"

namespace quorate::audit {

// How many records of one ledger get a receipt.
inline constexpr std::size_t receipts_limit = 64;

// For the first records that findings name in one replica.
//
//   Receipts receipts(replica);
//   for (each finding) receipts.want(finding);
//   QUORATE_CHECK(receipts.read());
//   for (each finding) receipts.add_to(finding);
class Receipts {
 public:
  // The replica must outlive this object.
  explicit Receipts(const Replica& replica) : replica_(&replica) {}

  void want(const Finding& finding);
  // Reads the leaves once, if any is wanted. After a failure there are no proofs.
  [[nodiscard]] Status read();
  // Adds `record NODE INDEX` and `receipt NODE INDEX`, in hex, for those of its records that were read.
  void add_to(Finding& finding) const;

 private:
  const Replica* replica_;
  std::map<std::uint64_t, std::vector<Proof>> proofs_;  // by index
};

}  // namespace quorate::audit
