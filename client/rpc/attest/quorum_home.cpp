#include "client/rpc/attest/quorum_home.h"

#include "client/home/identity.h"
#include "client/home/learned.h"

namespace quorate::attest {

Result<std::shared_ptr<const QuorumHome>> QuorumHome::open(const home::Home& home, std::string name,
                                                           Entropy& entropy) {
  QUORATE_TRY(home::Roster roster, home::load_roster(home));
  QUORATE_TRY(ed25519::SigningKey identity,
              home::load_or_create_identity(home.identity(), entropy));
  if (name.empty()) name = roster.quorum;
  return std::make_shared<const QuorumHome>(QuorumHome{
      std::move(name), std::move(roster), std::move(identity), home::KnownRoots(home), home});
}

std::shared_ptr<const QuorumHome> QuorumHome::with(home::Roster newer) const {
  return std::make_shared<const QuorumHome>(
      QuorumHome{name, std::move(newer), ed25519::SigningKey(identity.seed()), roots, folder});
}

}  // namespace quorate::attest
