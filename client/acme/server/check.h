// Whether nodes would take the front end's orders. Their descriptions don't say that, so they are
// asked to stamp an order that nobody goes on with.

#pragma once

#include "client/acme/config.h"
#include "client/rpc/forward.h"
#include "client/status/report.h"
#include "proto/x509/name_constraints.h"

namespace quorate::front_end {

// A profile of acme.toml, at one of its roots.
struct Trial {
  Source source;
  std::uint64_t validity_s = 0;
  bool is_for_clients_too = false;
};

// Asks the usable members, and runs the quorum's loop meanwhile. One that would refuse every such
// order, whatever its names and account, is usable no more. Returns a line for each of those.
std::vector<std::string> try_order(rpc::NodeConnections& quorum, const Trial& trial,
                                   const x509::Scope& scope, status::RootStatus& root);

}  // namespace quorate::front_end
