// Builds the KRL from a revocation list. The nodes build the same bytes, so the KRL is never sent.

#pragma once

#include "client/home/home.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// From the newest list of the statement's root in the home's trust folder, which must be the one
// that the statement names: `field_not_allowed` otherwise, and where a root's key is not known.
[[nodiscard]] Result<Bytes> build_krl(const home::Home& home,
                                      const statement::Statement& statement);

}  // namespace quorate::operations
