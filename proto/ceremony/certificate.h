// A finished ceremony as it travels and is kept: proposal, transcript, and every member's signature
// on it. It convinces later, too: whoever brings it, a member that confirmed must take the root on.

#pragma once

#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/transcript.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

struct Certificate {
  Bytes proposal;
  std::vector<Signed> hellos;
  std::vector<Signed> deals;
  std::vector<Signed> confirms;
  // Their SSHSIGs of the proposal, for members that it leaves out. None where a root is created.
  std::vector<Bytes> administrators{};

  friend bool operator==(const Certificate&, const Certificate&) = default;
};

// Checks everything public again and returns the record that it certifies. Administrators and time
// are not judged. It proves who signed, and not that anybody has a share: all points in it are
// public, so identity keys are enough to make one.
Checked<EpochRecord> verify(const Certificate& certificate);
// The same for who has decoded and checked its proposal.
Checked<EpochRecord> verify(const Certificate& certificate, const Proposal& proposal);

inline constexpr std::size_t certificate_limit = std::size_t{2} * 1024 * 1024;

// For files: blob proposal ‖ list(hello) ‖ list(deal) ‖ list(confirm), each of them blob body ‖
// raw64 signature; then, unless it is of kind `create`, list(blob administrator).
// decode_certificate() is strict and judges nothing: `malformed`, `too_large`.
Bytes encode(const Certificate& certificate);
Result<Certificate> decode_certificate(ByteView bytes);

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

// What whoever leads a ceremony asks of a member, step by step. Clients write these to the wire
// (client/rpc/answer.h), and nodes read them from it (node/core/codec.h).
//
//   Open -> hello;  Hellos -> deal, or opening;  Deals -> confirm or complaint;  Activate -> state
//   Fetch -> all that the member has;  Evidence, Reject -> abort;  Retire -> state
//   Check -> state or complaint

using Ask = std::variant<ask::Open, ask::Hellos, ask::Deals, ask::Activate, ask::Reject, ask::Fetch,
                         ask::Evidence, ask::Check, ask::Retire>;

}  // namespace quorate::ceremony
