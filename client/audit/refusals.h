// Whether a ledger shows that its node refused a request. cross_check.h says what counts as that.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/audit/cross_check.h"

namespace quorate::audit {

// A request, as the ledgers that approved it describe it.
struct SeenRequest {
  Hash id;
  std::vector<std::pair<const Witness*, const Approved*>> approvals = {};

  void add(const Witness& by, const Approved& approved) { approvals.emplace_back(&by, &approved); }
};

class RefusalsOf {
 public:
  // `witness` must outlive this object.
  explicit RefusalsOf(const Witness& witness);

  // Uses up a counted refusal if the answer rests on one. So ask once for each request.
  bool take(const SeenRequest& request);

 private:
  bool lacks_key(const CountedRefusals& counted, const std::string& fingerprint) const;

  const Witness* witness_;
  std::multimap<std::uint64_t, CountedRefusals> left_;  // by `since_ms`
};

}  // namespace quorate::audit
