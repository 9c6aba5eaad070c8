// `quorate revoke`: client/revocation and client/revocation, with a home in memory around them.

#pragma once

#include "sim/scenarios/revocation/command.h"

namespace quorate::sim::lists {

struct Revoking {
  std::string root = first_lists;
  std::string requester = "keeper";
  std::vector<statement::RevocationEntry> entries = {};  // none: --renew
  bool wants_batches = false;
};

struct Revoked {
  revocation::Outcome outcome = {};
  std::string problem = {};  // empty: exit code 0, and every CRL is signed
};

// The oracle is told of it, and probes afterwards.
Revoked revoke(Stage& stage, Home& home, const Revoking& what, Fate fate = {});

// Brings each node the lists that it lacks, as a step of another command.
void publish_all_lists(Stage& stage, Command& command, Home& home);

}  // namespace quorate::sim::lists
