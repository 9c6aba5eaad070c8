// Gives the same members new shares of the same key. Every member must answer and have its share.

#pragma once

#include "client/operations/roots/lead_ceremony.h"
#include "crypto/base/open_enum.h"

namespace quorate::operations {

struct RefreshParams {
  std::string name;  // for refresh_due_roots(), empty means all roots
  std::vector<std::string> left_behind;
  std::vector<std::string> excepted;  // roots that refresh_due_roots() skips
  Signers signers;
};

CommandResult<EpochRecord> refresh_root(Client& client, const RefreshParams& params);

QUORATE_NAMED_ENUM(RefreshState, refreshed, not_due, no_timer, postponed, overdue);

struct TimedRefresh {
  RefreshState state;
  std::string reason;
  std::string root{};
};
// For a timer: refreshes the roots whose shares are older than their members' `refresh_every`.
CommandResult<std::vector<TimedRefresh>> refresh_due_roots(Client& client,
                                                           const RefreshParams& params);

// Only the ceremony. Without `signers` it is a timed refresh.
CommandResult<EpochRecord> lead_refresh(Client& client, const QuorumSnapshot& snapshot,
                                        ceremony::Base base, const std::optional<Signers>& signers);

}  // namespace quorate::operations
