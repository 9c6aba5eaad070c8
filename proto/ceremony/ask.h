// What whoever leads a ceremony asks of a member, step by step. Clients write these to the wire
// (client/rpc/answer.h), and nodes read them from it (node/core/codec.h).
//
//   Open -> hello;  Hellos -> deal, or opening;  Deals -> confirm or complaint;  Activate -> state
//   Fetch -> all that the member has;  Evidence, Reject -> abort;  Retire -> state
//   Check -> state or complaint

#pragma once

#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "proto/ceremony/certificate.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

namespace ask {

struct Open {
  Bytes proposal;
  std::vector<Bytes> administrators;  // SSHSIG blobs
  Bytes operator_word{};              // an SSHSIG blob, where the kind needs one and it is at hand
};
struct Retire {
  Bytes retirement;  // retirement.h
  std::vector<Bytes> administrators;
  Bytes operator_word{};
};
struct Hellos {
  Id ceremony;
  std::vector<layout::Signed> messages;
};
struct Deals {
  Id ceremony;
  std::vector<layout::Signed> messages;  // in a reshare and an import behind all hellos
};
// Deals, without the confirm. A receiver confirms one set of dealers only; so a dealer who cheats
// one of them would stop a reshare, unless all have looked before any confirms.
struct Check {
  Id ceremony;
  std::vector<layout::Signed> messages;
};
struct Activate {
  Certificate certificate;
};
struct Reject {
  Id ceremony;
  Bytes signature;  // SSHSIG blob
};
struct Fetch {
  Id ceremony;  // or the transcript of an epoch: a proposal names its base by that
};
struct Evidence {
  Id ceremony;
  std::vector<layout::Signed> messages;  // judge_evidence() of blame.h
};

}  // namespace ask

using Ask = std::variant<ask::Open, ask::Hellos, ask::Deals, ask::Activate, ask::Reject, ask::Fetch,
                         ask::Evidence, ask::Check, ask::Retire>;

}  // namespace quorate::ceremony
