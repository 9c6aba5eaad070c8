// What a key may ask that the configuration does not have. Until it has shown a valid ID token, nothing
// is written for it, it gets no nonce, and it counts against no limit that others share.

#pragma once

#include "node/core/clients.h"
#include "node/core/judge.h"
#include "node/core/passes.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::node {

class Guests {
 public:
  Guests(const Clients& clients, const policy::Policy& policy, const Roots& roots, Judge& judge)
      : clients_(clients), policy_(policy), roots_(roots), judge_(judge) {}

  // Refuses what a guest has no pass for, and changes nothing.
  Answered<Done> may_ask(const Asked& asked, const Now& now) const;
  // The same, and counts the ask against the limits of its pass. Every ask passes here first.
  Answered<Done> admit(const Asked& asked, const Now& now);
  // Fails with `provider_pending` while a provider's keys are being fetched.
  Answered<Pass> answer(const ed25519::Point& client, const Visit& ask, const Now& now);

 private:
  Answered<GuestPass> judge_visit(const ed25519::Point& client, const Visit& ask, const Now& now);

  const Clients& clients_;
  const policy::Policy& policy_;
  const Roots& roots_;
  Judge& judge_;
  Passes passes_{signing::pair_life_ms};
};

// Whether a login of the policy names the root, or one that it replaces.
bool is_for_logins(const policy::Policy& policy, const std::string& root);

}  // namespace quorate::node
