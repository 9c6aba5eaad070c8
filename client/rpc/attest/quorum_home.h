// A quorum that may be asked, as a client's home describes it: who its nodes are, who we are to
// them, and which of its roots we trust.

#pragma once

#include <memory>
#include <string>

#include "client/home/home.h"
#include "client/home/known_roots.h"
#include "client/home/roster.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::attest {

struct QuorumHome {
  // `name` is what messages call the quorum; empty: as the roster does. Fails as load_roster() and
  // load_or_create_identity() do.
  [[nodiscard]] static Result<std::shared_ptr<const QuorumHome>> open(const home::Home& home,
                                                                      std::string name,
                                                                      Entropy& entropy);

  // The same quorum, after its roster has changed.
  std::shared_ptr<const QuorumHome> with(home::Roster newer) const;

  std::string name;
  home::Roster roster;
  ed25519::SigningKey identity;
  home::KnownRoots roots;
  home::Home folder;
};

}  // namespace quorate::attest
