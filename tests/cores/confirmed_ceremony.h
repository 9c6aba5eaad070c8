// A ceremony that everybody has confirmed and nobody has activated.

#pragma once

#include <vector>

#include "proto/ceremony/message.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {

struct ConfirmedCeremony {
  QuorumFixture world;
  ceremony::SignedTranscript certificate;

  ConfirmedCeremony() {
    const Bytes proposal = world.propose("files", "file", 2);
    const ceremony::Id id = ceremony::id(ceremony::decode_proposal(proposal).value());
    const auto hellos = all(
        ceremony::call::Open{proposal, {world.administrator.sshsig("quorate-proposal", proposal)}});
    const auto deals = all(ceremony::call::Hellos{id, hellos});
    certificate = {proposal, hellos, deals, all(ceremony::call::Deals{id, deals})};
  }
  std::vector<encoding::Signed> all(const ceremony::Call& step) {
    std::vector<encoding::Signed> said;
    for (std::size_t i = 0; i < 3; ++i) {
      const node::Answer answer = world.call(i, step);
      said.push_back(std::get<encoding::Signed>(std::get<node::CeremonyAnswer>(answer)));
    }
    return said;
  }
  bool activates() {
    return std::holds_alternative<node::CeremonyAnswer>(
        world.call(0, ceremony::call::Activate{certificate}));
  }
};

}  // namespace quorate::testing
