// `quorate revoke`: client/revocation, with a home in memory around it.

#pragma once

#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::lists {

struct Revoking {
  std::string root = first_lists;
  std::string requester = "keeper";
  std::vector<statement::RevocationEntry> entries = {};  // none: --renew
  bool wants_batches = false;
};

struct Revoked {
  revocation::Outcome outcome = {};
  std::string problem = {};  // empty: exit code 0, and the KRL and every CRL are signed
};

// The oracle is told of it, and probes afterwards.
Revoked revoke(Stage& stage, Home& home, const Revoking& revoking, Fate fate = {});

}  // namespace quorate::sim::lists
