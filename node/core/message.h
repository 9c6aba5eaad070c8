// The calls that a node accepts and the responses that it returns, as plain C++ types. They keep
// Protobuf out of the core's logic: codec.h converts to and from proto/wire/quorate.proto.
//
// The contents of a call are untrusted. Decoding checks only their shape, and the component that
// handles the call checks ranges, signatures and authorization.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/frost/encoded.h"
#include "crypto/frost/package.h"
#include "node/ceremony/ceremonies.h"
#include "node/ceremony/handovers.h"
#include "node/policy/policy.h"
#include "node/revocation/trust_store.h"
#include "proto/ceremony/retirement.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ceremony/transcript.h"
#include "proto/encoding/protocol.h"
#include "proto/ledger/packed.h"
#include "proto/wire/details.h"
#include "proto/wire/health.h"
#include "proto/wire/messages.h"
#include "proto/wire/pending_request.h"
#include "proto/wire/refusal.h"
#include "proto/wire/states.h"
#include "proto/x509/chain.h"

namespace quorate::node {

using RootId = ByteArray<32>;

using wire::Cosign;
using wire::Cosigned;
using wire::Decline;
using wire::InboxCall;
using wire::Trial;
using wire::TrustDocumentQuery;

// --- Calls

// Asks the node to describe itself. Most flags reflect features that the client has announced, so
// that an older client is not sent fields that it cannot read.
struct Describe {
  bool with_certificates = false;  // for the node's status page; not on the wire
  bool with_pending = false;       // for the node's status page; not on the wire
  bool with_details = false;       // the client named the feature `details`
  bool with_cards = false;         // the client named the feature `cards`
  bool with_replicas = false;      // the client named the feature `replicas`
  bool with_accounts = false;      // the client named the feature `accounts`
  bool with_changes = false;       // the client named the feature `changes`
  bool with_access_v2 = false;
  bool is_brief = false;       // the client named the feature `brief`
  bool with_all_roots = true;  // false unless the client named the feature `integrations`

  // Returns `all` without the fields that this client cannot read.
  wire::Details readable(wire::Details all) const;
};

// Asks for nonce commitments (round one of FROST).
struct Commit {
  RootId root;
  std::uint64_t epoch;
  std::uint32_t count;  // 1 to 64
};

// Asks for a partial signature. `request` is the encoded statement with its evidence.
struct SignCall {
  Bytes request;
  RootId root;
  std::uint64_t epoch;
  // The commitments of the session's signers. A decoding error is carried here because it must be
  // reported after the epoch check (docs/protocol/signing.md). The points are not yet validated:
  // the core does that for a whole batch at once.
  Result<std::vector<frost::EncodedCommitment>> commitments;
  Bytes first{};             // minisign's first signature, when requesting the second
  bool wants_proof = false;  // whether to prove an RSA partial signature correct
  bool is_brief = false;     // whether the client accepts `PartialAnswer::brief`
};

// The steps of a ceremony.
using CeremonyCall = ceremony::Call;

// Asks for the ledger leaves [from, from + count). Requires the client role `auditor`.
struct History {
  std::uint64_t from;
  std::uint64_t count;            // 1 to 1000; the response holds as many as fit
  std::uint64_t consistent_with;  // tree size for a consistency proof, or 0 for none
  bool is_packed = false;         // whether the client accepts the packed encoding
};

// Delivers a document to the node (see publishing.h). For a revocation list or trust bundle, the
// fields are those of its DSSE envelope, without the base64 encoding.
struct Publish {
  std::string type;  // payload type, e.g. application/vnd.quorate.revocation.v1+json
  Bytes payload;
  std::vector<Bytes> signatures;
};

// Asks the node to accept a new ACME order by signing it. Requires the client role `acme`.
struct Stamp {
  Bytes terms;
};

// Asks the node to validate the challenge for one name of an ACME order. Requires the client role
// `acme`.
struct Validate {
  Bytes order;
  std::uint32_t name_index;  // zero-based index of the name in the order
  std::uint32_t method;      // unchecked wire value; the core refuses unknown methods
};

// Delivers node cards for this node to pass on, and asks for those that it has. `cards` may be
// empty.
struct CardsCall {
  std::vector<encoding::Signed> cards{};
};

// Asks for a guest pass (see guests.h). `request` is the signing request, with its ID token, that
// the pass is to cover.
struct Visit {
  Bytes request;
};

using Call = std::variant<Describe, Commit, SignCall, CeremonyCall, History, Publish, Cosign,
                          TrustDocumentQuery, Give, Take, Stamp, Validate, InboxCall, CardsCall,
                          Visit, Trial>;

inline bool is_for_acme(const Call& call) {
  return std::holds_alternative<Stamp>(call) || std::holds_alternative<Validate>(call);
}

// A call together with the identity key that authenticated its connection.
struct ClientCall {
  ed25519::Point client;
  Call call;
  encoding::Protocol protocol = encoding::Protocol::v3;  // the connection's protocol version
  std::uint64_t tag = 0;  // for `Validate`: the driver's id, echoed in `EndedValidation`
};

// --- Responses

struct CertificateLine {
  std::string name;  // a server's first host name or address, or a CA's common name
  x509::Validity validity;
};
struct RootLine {
  Bytes record;
  OpenEnum<wire::RootState> state;
  ceremony::RootLifecycle lifecycle{};
  // `ending` and `certificates` are set only for X.509 roots, with `Describe::with_certificates`.
  x509::Ending ending{};
  // The newest server certificate that this node approved for each name, unless it is revoked. The
  // list is sorted by expiry, earliest first.
  std::vector<CertificateLine> certificates{};
};
struct CeremonyLine {
  Bytes proposal;
  std::string state;
};
// The revocation list, trust bundle and profiles that an access statement must refer to for this
// node to sign it.
struct AccessConstraints {
  revocation::References references;
  std::vector<policy::AccessProfile> profiles;
};
struct Description {
  ByteArray<32> identity;
  ByteArray<32> cosigner;
  std::string name;
  std::string operator_name;
  std::string version;
  std::vector<RootLine> roots;
  std::string custody;
  std::string custody_state;
  ByteArray<32> policies;
  std::string policy_error;  // why the last reload failed; empty if it succeeded
  std::string checkpoint;    // the newest ledger checkpoint, as a signed note
  std::vector<CeremonyLine> ceremonies;
  std::optional<AccessConstraints> access{};  // absent if no profile covers access statements
  std::uint64_t refresh_every_s = 0;
  std::vector<ceremony::Waiting> waiting{};
  wire::Health health{};
  // `details` and `cards` are set only if `Describe` asks for them. The details depend on the
  // caller.
  std::optional<wire::Details> details{};
  std::vector<encoding::Signed> cards{};
  // Summaries of the pending requests, oldest first. Only a call made under the node's own key
  // receives them.
  std::vector<wire::PendingRequest> pending_requests{};
  bool uses_softhsm = false;  // set by the program, which knows the HSM's URI
};

struct Commitments {
  RootId root;
  std::uint64_t epoch;
  ByteArray<16> boot;
  std::vector<frost::Commitment> pairs;
};

struct PartialAnswer {
  encoding::Signed partial;
  Bytes verdict;  // signed verdict
  std::optional<Commitments> fresh;
  std::optional<encoding::Signed> proof{};  // proof that an RSA partial signature is correct
  // Present in a brief response, which saves identity signatures. `partial` then carries one
  // signature that covers a whole slice of the batch, and the verdict is not signed separately.
  std::optional<ceremony::Brief> brief{};
};

struct Refused {
  Refusal refusal;
  ByteArray<16> salt{};  // salt of the reason's hash in the verdict, if any
  Bytes verdict{};       // signed verdict, where one was written
  std::optional<Commitments> fresh{};
};

struct HistoryAnswer {
  ledger::PackedLeaves leaves;
  std::string checkpoint;                  // the newest checkpoint
  std::vector<ByteArray<32>> consistency;  // proof from `consistent_with` to `checkpoint`
  ledger::PackedTexts texts;               // preimages of the leaves' salted hashes, unless erased
  bool is_packed = false;                  // if false, each leaf and text gets its own wire field
};

struct Published {
  std::uint64_t number;  // number of the newest version that the node now stores
};

// A stored document, in response to `TrustDocumentQuery`. For signed changes, `newest` is the
// number of stored changes and `count` is the number of pages.
struct TrustDocument {
  std::uint64_t newest;             // newest version number, or 0 if none is stored
  std::uint32_t count;              // how many documents have the requested number
  std::optional<Publish> envelope;  // the document as it was published
};

struct Stamped {
  ByteArray<64> stamp;
  std::uint32_t methods;  // challenge methods that the profile allows: bit m for method m
  std::uint32_t views;    // how many members must validate each name
};

// The response to a successful `Validate`.
struct Validated {
  encoding::Signed result;  // its body is order id ‖ place ‖ seen
};

struct InboxAnswer {
  std::vector<wire::PendingRequest> pending_requests;  // those visible to the client, oldest first
};

struct KnownCards {
  std::vector<encoding::Signed> cards;  // the node's own first, if it has one
};

// The response to a successful `Visit`, or, with a lifetime of 0, to a successful `Trial`.
struct Pass {
  std::uint32_t lasts_s;
};

using Answer = std::variant<Description, Commitments, PartialAnswer, CeremonyAnswer, Refused,
                            HistoryAnswer, Published, Cosigned, TrustDocument, Given, MissingParts,
                            Stamped, Validated, InboxAnswer, KnownCards, Pass>;

// One response slot for each call of a batch. An empty slot means that there is no response yet.
using Slots = std::vector<std::optional<Answer>>;

}  // namespace quorate::node
