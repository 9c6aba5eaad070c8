// A node's health on the wire: what one side writes and the other reads.

#pragma once

#include "crypto/base/result.h"
#include "proto/wire/health.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuses with `malformed`, `too_large`. Words come out printable; codes and roots are fit to be
// labels of metrics.
[[nodiscard]] Result<health::Health> decode(const v1::Health& message);

v1::Health message_of(const health::Health& reported);

// A replica that may not serve has not looked into its database, so what its description leaves out is
// not missing. This is the fault that says why; null for any other description.
const v1::Fault* fault_in_place_of_ledger(const v1::Description& description);

}  // namespace quorate::wire
