// The ACME server (RFC 8555, RFC 9773) without sockets, threads or clocks: docs/protocol/acme-front-end.md.
//
//   QUORATE_TRY(const auto store, Store::open(folder));
//   Core core(config, *store, entropy);
//   perform(core.handle(now, {RootKnown{...}}));      the first call takes up what a crash cut off
//   perform(core.handle(now, all_events_that_wait));  and so on, from one thread at a time
//
// Accounts are free, so limits count for each subscriber's address, with IPv6 for its /64, and
// begin again at each start. These are fixed:
//
//   a request's body                     64 KiB
//   names in an order                    100, and 400 divided by the nodes that must see them
//   contacts of an account               10, of 320 bytes each, without control characters
//   orders listed for an account         the newest 100, without the invalid ones
//   a revocation request's JWS           6 KiB beside its certificate
//   /revocations/ROOT above 16 KiB       30 answers in a minute to one address
//   looks at one node                    32 at once; of one address 8, and 300 in a minute
//   challenges answered and not decided  50,000; of one address 2,000
//
// Where an order has too many names for the sightings of all nodes, a node that does not sign is
// replaced by another. Unknown members of a payload are ignored, except in finalize and revoke.

#pragma once

#include <memory>
#include <vector>

#include "client/acme/config.h"
#include "client/acme/events.h"
#include "client/acme/snapshot.h"
#include "client/acme/store.h"
#include "crypto/base/entropy.h"

namespace quorate::front_end {

class Engine;

class Core {
 public:
  // `store` and `entropy` outlive it.
  Core(Config config, Store& store, Entropy& entropy);
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // Whatever the events wrote is durable when it returns, by one sync: so give it all that wait.
  // Where the disk fails, every open request gets 503, and the core goes on from what is stored.
  [[nodiscard]] std::vector<Action> handle(Time now, std::vector<Event> events);

  // As of the last handle(). Its cost does not depend on what is stored.
  Snapshot snapshot();

 private:
  std::unique_ptr<Engine> engine_;
};

}  // namespace quorate::front_end
