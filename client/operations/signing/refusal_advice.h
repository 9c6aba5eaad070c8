// What a person can do about a request that the nodes refused.

#pragma once

#include <string>

#include "client/coordinator/report.h"

namespace quorate::operations {

// By what most of the refusals were about: the form, the evidence, the node's list, its state.
std::string advice_on_refusals(const coordinator::Report& report);

}  // namespace quorate::operations
