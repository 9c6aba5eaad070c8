// Creates a root whose key is generated as shares, so that nobody ever holds it.

#pragma once

#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/terms.h"

namespace quorate::operations {

struct RootParams {
  std::string name;
  std::string purpose;
  std::optional<std::uint16_t> threshold;
  std::vector<std::string> members;  // names in the roster; the first becomes participant 1
  Signers signers{};
  TermsParams terms{};
};

// Warns of weak choices, leads the ceremony, and has an X.509 root sign its own certificate.
[[nodiscard]] CommandResult<EpochRecord> create_root(Client& client, const RootParams& params);
// If the threshold is too small for nodes to keep released names from changing.
void warn_of_final_after(const Observer& observer, const RootParams& params);
// What lead_creation() would propose.
[[nodiscard]] CommandResult<ceremony::Proposal> propose_creation(const Client& client,
                                                                 const RootParams& params,
                                                                 const Bytes& terms);
// Only the ceremony, with terms that are already encoded.
[[nodiscard]] CommandResult<EpochRecord> lead_creation(Client& client, const RootParams& params,
                                                       const Bytes& terms = {});

}  // namespace quorate::operations
