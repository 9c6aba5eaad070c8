// The workload `acme`. In each scene subscribers order from the real front end, while the thief
// attacks and the root may be reshared. Then the front end may lose its power, and must still know
// every order and revocation request.
//
// What goes wrong beside the cluster's faults:
//
// - a hijack: At one or two nodes, an owner's name leads to the thief.
// - unsteady DNS: One node's queries for a name fail now and then, or are bogus.
// - CAA: The records forbid this CA, name one account, or can't be read.
// - unusual hosts: A host redirects twice, answers every token with its owner's thumbprint, or has
//   a dead IPv6 address.
// - a power cut: The front end loses power, between two events or at a disk operation. It is down
//   for up to 8 s.
// - corrupt nodes: They give the front end no stamp, wrong stamps and validation results, or wrong
// `views`
//   and methods.
//
// The thief's attacks:
//
// - a foreign name: It orders the name, and forges the validation results of the keys that it has.
// It may
//   count a witness twice.
// - moved validation results: It uses the validation results of its own name, from another order or
// another place. - a foreign order: It finalizes with its own account, or with the owner's request
// for an earlier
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
// Its limits:
//
// - There is one root, and a reshare keeps its size. Accounts are `any`, and there are no
//   invitations or roll-overs.
// - The thief does not ask the node whose identity key it stole. It could forge that node's own
//   stamp and validation results, so such a node counts as corrupt.
// - The timer checks revocation requests with the real `client/revocation`, but nobody signs its
//   list. Only whole accounts are revoked by the workload `revocation`.

#pragma once

#include "sim/scenarios/cluster.h"

namespace quorate::sim::orders {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

}  // namespace quorate::sim::orders
