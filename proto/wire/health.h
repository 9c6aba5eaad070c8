// A node's health on the wire: what one side writes and the other reads.

#pragma once

#include "crypto/base/result.h"
#include "proto/health/health.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuses with `malformed`, `too_large`. Words come out printable; codes and roots are fit to be
// labels of metrics.
[[nodiscard]] Result<health::Health> decode(const v1::Health& message);

v1::Health message_of(const health::Health& reported);

}  // namespace quorate::wire
