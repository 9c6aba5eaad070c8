// The steps that every member and every client checks alike, in the order of a ceremony: all
// hellos, then the deals, then what follows from them. Pure functions of signed bytes.

#pragma once

#include <map>
#include <optional>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/message.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

using encoding::Signed;

// Why a message can't be used. `guilty` is set only where the sender's own signature proves it, so
// never for a bad signature (the relay may have changed the bytes) and never for silence.
struct Fault {
  Error error;
  std::optional<frost::Identifier> guilty;  // of a deal: among the dealers; else in the target
};

template <typename T>
using Checked = Expected<T, Fault>;

// All hellos of a ceremony, ascending, each signed by its sender.
struct Hellos {
  std::vector<Hello> messages;
  encoding::Hash hash;

  // The key to which `dealer` seals what it gives `receiver`. Both are members.
  const dkg::ReceivePublicKey& receive_key(const Proposal& proposal, frost::Identifier receiver,
                                           frost::Identifier dealer) const;
  // All keys to which this dealer seals, by receiver.
  std::map<frost::Identifier, dkg::ReceivePublicKey> receive_keys(const Proposal& proposal,
                                                                  frost::Identifier dealer) const;
};

// Faults: `wrong_participants` (not one of each member, ascending), `signature_invalid`,
// `ceremony_unknown` (of another ceremony), `guilty`.
Checked<Hellos> check_hellos(const Proposal& proposal, const std::vector<Signed>& messages);

struct Deals {
  std::vector<Deal> messages;
  EpochRecord record;  // what the ceremony leads to, transcript included
};

// The dealer who signed this as a deal, whatever it says; or nobody.
const Member* signer_of_deal(const Proposal& proposal, const Signed& message);

// Whether the receiver's envelope in a member's deal opens with this key, and holds a share that
// fits.
[[nodiscard]] bool deals_right_share(const Proposal& proposal, const Deal& deal,
                                     frost::Identifier receiver, const dkg::ReceiveKey& key);

// One deal that this dealer has signed. Faults: `ceremony_unknown`, `guilty`, and `message_differs`
// where it saw other hellos: a relay that mixed two views, or a member that signed two hellos, and
// nobody's guilt by itself.
Checked<Deal> check_deal(const Proposal& proposal, const encoding::Hash& hellos,
                         const Member& dealer, const Signed& message);

// The deals of all dealers, in a reshare of a threshold or more, ascending. Faults as of
// check_hellos() and check_deal().
Checked<std::vector<Deal>> check_each_deal(const Proposal& proposal, const encoding::Hash& hellos,
                                           const std::vector<Signed>& messages);

// What these deals lead to. `identity_reached` where the sums can't be a root: whoever aimed at
// that can't have dealt shares that fit, so receivers open their envelopes first, and name him.
Result<EpochRecord> conclude(const Proposal& proposal, const std::vector<Deal>& deals);

// check_each_deal(), then conclude().
Checked<Deals> check_deals(const Proposal& proposal, const encoding::Hash& hellos,
                           const std::vector<Signed>& messages);

// Every member's signature on the transcript.
Checked<Done> check_confirms(const EpochRecord& record, const std::vector<Signed>& confirms);

// hash("deal-body", body): how a complaint names the deal that it is about.
encoding::Hash deal_body_hash(ByteView deal_body);

// Whether a hello, deal, abort or complaint belongs to this ceremony, whose id is its first field.
// Asked before its form is judged: an honest member signs for many ceremonies, and a message of
// another one is the relay's doing.
[[nodiscard]] bool is_of(const Id& ceremony, ByteView body);

// The place of a member in the ascending list, where its envelope and receive key stand.
[[nodiscard]] std::size_t position(const MemberSet& member_set, frost::Identifier member);

// A finished ceremony as it travels and is kept: proposal, transcript, and every member's signature
// on it. It convinces later, too: whoever brings it, a member that confirmed must take the root on.

struct SignedTranscript {
  Bytes proposal;
  std::vector<Signed> hellos;
  std::vector<Signed> deals;
  std::vector<Signed> confirms;
  // Their SSHSIGs of the proposal, for members that it leaves out. None where a root is created.
  std::vector<Bytes> administrators{};

  friend bool operator==(const SignedTranscript&, const SignedTranscript&) = default;
};

// Checks everything public again and returns the record that it certifies. Administrators and time
// are not judged. It proves who signed, and not that anybody has a share: all points in it are
// public, so identity keys are enough to make one.
Checked<EpochRecord> verify(const SignedTranscript& transcript);
// The same for who has decoded and checked its proposal.
Checked<EpochRecord> verify(const SignedTranscript& transcript, const Proposal& proposal);

inline constexpr std::size_t certificate_limit = std::size_t{2} * 1024 * 1024;

// For files: blob proposal ‖ list(hello) ‖ list(deal) ‖ list(confirm), each of them blob body ‖
// raw64 signature; then, unless it is of kind `create`, list(blob administrator).
// decode_signed_transcript() is strict and judges nothing: `malformed`, `too_large`.
Bytes encode(const SignedTranscript& transcript);
Result<SignedTranscript> decode_signed_transcript(ByteView bytes);

namespace call {

struct Open {
  Bytes proposal;
  std::vector<Bytes> administrators;  // SSHSIG blobs
  Bytes operator_confirmation{};      // an SSHSIG blob, where the kind needs one and it is at hand
};
struct Retire {
  Bytes retirement;  // retirement.h
  std::vector<Bytes> administrators;
  Bytes operator_confirmation{};
};
struct Hellos {
  Id ceremony;
  std::vector<encoding::Signed> messages;
};
struct Deals {
  Id ceremony;
  std::vector<encoding::Signed> messages;  // in a reshare and an import behind all hellos
};
// Deals, without the confirm. A receiver confirms one set of dealers only; so a dealer who cheats
// one of them would stop a reshare, unless all have looked before any confirms.
struct Check {
  Id ceremony;
  std::vector<encoding::Signed> messages;
};
struct Activate {
  SignedTranscript certificate;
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
  std::vector<encoding::Signed> messages;  // validate_evidence() of blame.h
};

}  // namespace call

// What whoever leads a ceremony asks of a member, step by step. Clients write these to the wire
// (client/rpc/answer.h), and nodes read them from it (node/core/codec.h).
//
//   Open -> hello;  Hellos -> deal, or opening;  Deals -> confirm or complaint;  Activate -> state
//   Fetch -> all that the member has;  Evidence, Reject -> abort;  Retire -> state
//   Check -> state or complaint

using Call = std::variant<call::Open, call::Hellos, call::Deals, call::Activate, call::Reject,
                          call::Fetch, call::Evidence, call::Check, call::Retire>;

}  // namespace quorate::ceremony
