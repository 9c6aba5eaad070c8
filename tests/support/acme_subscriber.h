// The simulator's ACME client, for tests: its keys, and what it signs with them. Link
// quorate::proto_acme.

#pragma once

#include "sim/scenarios/acme/internet.h"

namespace quorate::testing {

using sim::orders::csr_for;
using sim::orders::flattened;
using sim::orders::Subscriber;
using sim::orders::witness_of;

}  // namespace quorate::testing
