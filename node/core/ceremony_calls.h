// Access control and rate limits for ceremony and hand-over calls. node/ceremony validates and
// performs the steps themselves.
//
// Only the node itself and clients with the role `operator` may lead a ceremony. Other clients may
// still fetch and deliver its signed transcript, so that if the leader dies, the next client that
// wants a signature can finish the last round.

#pragma once

#include "node/core/clients.h"
#include "node/core/publishing.h"

namespace quorate::node {

class CeremonyCalls {
 public:
  CeremonyCalls(const Clients& clients, const Journal& journal, PolicyInForce& in_force,
                Ceremonies& ceremonies, HandOvers& handovers, Roots& roots, Publishing& publishing)
      : clients_(clients),
        journal_(journal),
        in_force_(in_force),
        ceremonies_(ceremonies),
        handovers_(handovers),
        roots_(roots),
        publishing_(publishing) {}

  // See `Ceremonies::answer()` for `job`.
  Answered<CeremonyAnswer> answer(const ed25519::Point& client, const CeremonyCall& call,
                                  const Now& now, std::optional<containers::BackgroundJob>* job);
  Answered<Given> answer(const ed25519::Point& client, const Give& call, const Now& now);
  Answered<MissingParts> answer(const ed25519::Point& client, const Take& call, const Now& now);

 private:
  const Clients& clients_;
  const Journal& journal_;
  PolicyInForce& in_force_;
  Ceremonies& ceremonies_;
  HandOvers& handovers_;
  Roots& roots_;
  Publishing& publishing_;
  containers::RateLimiter fetches_ = limits::per_minute();  // all three limiters are per client
  containers::RateLimiter refused_transcripts_ = limits::per_minute();
  containers::RateLimiter notes_ = limits::per_minute();
};

}  // namespace quorate::node
