// Compares ledgers with each other: what was approved stands in the ledgers of a threshold of the
// members of its epoch (approvals.h), as the same request for the same document; and clocks agree.
//
// A request with too few approvals is no finding if, by their own word, so many members refused it that
// the rest could not have signed. That is no proof, since a member can sign and record a refusal; so
// such requests are reported apart. A member has refused if its ledger has
//   - a refusal of that request (a verdict that it waits for approvals is none); or
//   - a record that its people lacked the requester's key at that time, which those of the approving
//     nodes had. A node turns such a stranger away, or only counts the refusal.
// Silence alone is never taken for a refusal: a member that was not asked can't be told from one that
// signed without writing it down.

#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "client/audit/ledger_check.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::audit {

// One ledger that was pulled.
struct Witness {
  Node node;
  std::uint64_t pulled_at_s;  // by the auditor's clock
  std::vector<Approved> approved;
  std::vector<Shared> shared;
  std::uint64_t latest_ms;
  Declined declined = {};
  // The text behind a veil of this ledger; null if it was erased. It is rarely called, and may be empty.
  std::function<const Bytes*(const Hash&)> text = {};
};

// An approval that too few ledgers have yet, while some were last pulled before it.
struct Unsettled {
  Hash request_id;
  std::string root;
  std::size_t approved;
  std::size_t needed;
};

// A request that too few approved. It was not signed, unless a member that says it refused has lied.
struct Disputed {
  Hash request_id;
  std::string root;
  std::vector<std::string> approved_by;
  std::vector<std::string> refused_by;
};

struct CrossReport {
  std::vector<Finding> findings;
  std::vector<Unsettled> unsettled;
  std::vector<Disputed> refused;
  std::uint64_t settled = 0;         // requests that stand in enough ledgers
  std::uint64_t unknown_roots = 0;   // requests of roots that are not among `roots`
  std::uint64_t unknown_epochs = 0;  // and of epochs that are not
};

// `roots`: those that this auditor trusts, a record for each epoch; of others nobody knows the threshold.
// `retired`: nodes whose ledgers may never be pulled again, so that no request waits for them.
CrossReport cross_check(const std::vector<Witness>& witnesses,
                        const std::vector<ceremony::EpochRecord>& roots,
                        const std::set<ed25519::Point>& retired = {});

}  // namespace quorate::audit
