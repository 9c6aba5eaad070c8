// The same overview for Prometheus, in its text format. docs/reference/metrics.md lists the names,
// and which of them are worth waking somebody for. Counted are decisions, by their stable codes;
// nobody's name is a label, nor anything that a stranger may choose.

#pragma once

#include <string>
#include <string_view>

#include "proto/status/overview.h"

namespace quorate::status {

inline constexpr std::string_view metrics_type = "text/plain; version=0.0.4; charset=utf-8";

std::string metrics(const Overview& overview);

}  // namespace quorate::status
