// One run for a seed. Subscribers order from the real front end, while its power and the nodes' fails and
// the thief attacks. Then the front end loses its power once more, and must still know every order and
// revocation request.
//
// The faults:
//
// - a hijack: At one or two nodes, an owner's name leads to the thief.
// - unsteady DNS: One node's queries for a name fail now and then, or are bogus.
// - CAA: The records forbid this CA, name one account, or can't be read.
// - unusual hosts: A host redirects twice, answers every token with its owner's thumbprint, or has
//   a dead IPv6 address.
// - a power cut: The front end or a node loses power, between two events or at a disk operation. It
//   is down for up to 8 s.
// - corrupt nodes: They give the front end no stamp, wrong stamps and sightings, or wrong `views`
//   and methods.
//
// The thief's attacks:
//
// - a foreign name: It orders the name, and forges the sightings of the keys that it has. It may
//   count a witness twice.
// - moved sightings: It uses the sightings of its own name, from another order or another place.
// - a foreign order: It finalizes with its own account, or with the owner's request for an earlier
//   order.
// - other content: The CSR has other names than the order. Or the statement has another name, key
//   or lifetime.
// - an order dated ahead: It proves a name today, and asks for the signature two days later.
// - traps: Its names rebind, or lead to special addresses. Its hosts redirect to other paths and
//   zones, loop, or never answer.
// - a foreign revocation: It gives the timer a request that the certificate's owner did not sign.
//
// The thief also orders its own names, and must get them. That shows that its other requests are
// refused for the attack, and not for a mistake in their form.
//
// The limits of these runs:
//
// - There is one root, and its members don't change. Accounts are `any`, and there are no
//   invitations or roll-overs.
// - The thief does not ask the node whose identity key it stole. It could forge that node's own
//   stamp and sightings, so such a node counts as corrupt.
// - The nodes sign for the front end within one event, and the thief's nodes sign correctly there.
// - The timer checks revocation requests with the real `client/revocation`, but nobody signs its
//   list.

#pragma once

#include "sim/scenarios/acme/scene.h"

namespace quorate::sim::orders {

struct Played {
  Tally tally;
  std::uint64_t events;
  Time length;
  std::size_t nodes;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::orders
