// The ACME server (RFC 8555, RFC 9773) without sockets, threads or clocks: docs/protocol/acme-front-end.md.
//
//   QUORATE_TRY(const auto store, Store::open(folder));
//   Core core(config, *store, entropy);
//   perform(core.handle(now, {RootKnown{...}}));      the first call takes up what a crash cut off
//   perform(core.handle(now, all_events_that_wait));  and so on, from one thread at a time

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
