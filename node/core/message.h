// What a node is asked and what it answers, decoded: types that can't be wrong. The wire's form of
// the same is proto/wire/quorate.proto; node/core goes between.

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
#include "node/revocation/held_trust.h"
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
#include "proto/x509/chain.h"

namespace quorate::node {

using RootId = ByteArray<32>;

using wire::Cosign;
using wire::Cosigned;
using wire::Decline;
using wire::InboxAsk;
using wire::Trial;
using wire::WantedHolding;

// --- asks

struct Describe {
  bool with_certificates = false;  // for the node's own status page: no message has it
  bool with_pending = false;       // the same
  bool with_details = false;       // the client named the feature `details`
  bool with_cards = false;         // the client named the feature `cards`
  bool with_replicas = false;      // the client named the feature `replicas`
  bool with_accounts = false;      // the client named the feature `accounts`
  bool with_changes = false;       // the client named the feature `changes`
  bool with_access_v2 = false;
  bool is_brief = false;       // the client named the feature `brief`
  bool with_all_roots = true;  // false unless the client named the feature `integrations`

  // Without the fields that the client can't read.
  details::Details readable(details::Details all) const;
};

struct Commit {
  RootId root;
  std::uint64_t epoch;
  std::uint32_t count;  // 1 to 64
};

struct SignAsk {
  Bytes request;
  RootId root;
  std::uint64_t epoch;
  // What does not decode is answered in its turn, after the epoch: docs/protocol/signing.md.
  // Whether they are points, the core finds out for a whole batch at once.
  Result<std::vector<frost::EncodedCommitment>> commitments;
  Bytes first{};             // minisign's first signature, where the second is asked for
  bool wants_proof = false;  // of an RSA partial
  bool is_brief = false;     // a brief answer will do
};

// The steps of a ceremony.
using CeremonyAsk = ceremony::Ask;

// Leaves [from, from + count) of the ledger, for clients with the role `auditor`.
struct History {
  std::uint64_t from;
  std::uint64_t count;            // 1 to 1000; the answer holds as many as fit
  std::uint64_t consistent_with;  // 0: no proof is asked for
  bool is_packed = false;         // the answer may travel so
};

// A signed revocation list or bundle: the DSSE envelope without its base64.
struct Publish {
  std::string type;  // of the payload: application/vnd.quorate.revocation.v1+json, ...bundle...
  Bytes payload;
  std::vector<Bytes> signatures;
};

// The terms of a new ACME order, for this node's signature. For clients with the role `acme`.
struct Stamp {
  Bytes terms;
};

// Has the node fetch the proof for one name of an order. For clients with the role `acme`.
struct Validate {
  Bytes order;
  std::uint32_t place;   // of the name in the terms, from 0
  std::uint32_t method;  // as it came: the core refuses one that it does not know
};

// Nodes' cards, for this node to pass on. None: the client only asks for those that it has.
struct CardsAsk {
  std::vector<layout::Signed> cards{};
};

// A guest shows the request that it came for, with its ID token.
struct Visit {
  Bytes request;
};

using Ask =
    std::variant<Describe, Commit, SignAsk, CeremonyAsk, History, Publish, Cosign, WantedHolding,
                 Give, Take, Stamp, Validate, InboxAsk, CardsAsk, Visit, Trial>;

inline bool is_for_acme(const Ask& ask) {
  return std::holds_alternative<Stamp>(ask) || std::holds_alternative<Validate>(ask);
}

struct Asked {
  ed25519::Point client;
  Ask ask;
  layout::Protocol protocol = layout::Protocol::v3;  // of its channel
  std::uint64_t tag = 0;  // of a Validate: the caller's own number, which its EndedValidation has
};

// --- answers

struct CertificateLine {
  std::string name;  // a server's first name, an issuing CA's common name
  x509::Validity validity;
};
struct RootLine {
  Bytes record;
  std::string
      state;  // a HeldRoot::State; or retiring, handover_pending, or why the share does not open
  ceremony::RootLife life{};
  // Of an X.509 root, with Describe::with_certificates.
  x509::Ending ending{};
  // For each name the newest that this node approved, unless it is revoked. What ends first comes first.
  std::vector<CertificateLine> certificates{};
};
struct CeremonyLine {
  Bytes proposal;
  std::string state;
};
// What an access statement must say of this node's holdings and policy.
struct AccessTerms {
  trust::References references;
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
  std::string policy_trouble;  // why a newer policy.toml is not in force; empty: it is
  std::string checkpoint;      // the ledger's newest, a signed note
  std::vector<CeremonyLine> ceremonies;
  std::optional<AccessTerms> access{};  // none: no profile is for access statements
  std::uint64_t refresh_every_s = 0;
  std::vector<ceremony::Waiting> waiting{};
  health::Health health{};
  // Each only where Describe asks for it. Details differ from one caller to the next.
  std::optional<details::Details> details{};
  std::vector<layout::Signed> cards{};
  // Without their requests, the oldest first. Only the node's own key gets them.
  std::vector<inbox::PendingRequest> pending_requests{};
  bool uses_softhsm = false;  // set by the process, which knows the token's URI
};

struct Commitments {
  RootId root;
  std::uint64_t epoch;
  ByteArray<16> boot;
  std::vector<frost::Commitment> pairs;
};

struct PartialAnswer {
  layout::Signed partial;
  Bytes verdict;  // signed verdict
  std::optional<Commitments> fresh;
  std::optional<layout::Signed> proof{};  // of an RSA partial
  // With this, `partial` has the signature of its slice, and the verdict has none.
  std::optional<signing::Brief> brief{};
};

struct Refused {
  Refusal refusal;
  ByteArray<16> salt{};  // of salted_hash(reason), where a verdict was written
  Bytes verdict{};       // signed verdict, where one was written
  std::optional<Commitments> fresh{};
};

struct HistoryAnswer {
  record::PackedLeaves leaves;
  std::string checkpoint;                  // the newest
  std::vector<ByteArray<32>> consistency;  // from `consistent_with` to it
  record::PackedTexts texts;  // behind the salted hashes of these leaves, where not erased
  bool is_packed = false;     // on the wire too; else each leaf and text gets a field
};

struct Published {
  std::uint64_t number;  // the newest the node holds now
};

struct Holding {
  std::uint64_t newest;             // its number; 0: there is none
  std::uint32_t count;              // of the number that was asked for
  std::optional<Publish> envelope;  // as somebody published it
};

struct Stamped {
  ByteArray<64> stamp;
  std::uint32_t methods;  // that the profile allows: 1 << m for method m
  std::uint32_t views;    // how many members must have seen each name
};

// The answer to a Validate that found the proof.
struct Validated {
  layout::Signed result;  // its body is order id ‖ place ‖ seen
};

struct InboxAnswer {
  std::vector<inbox::PendingRequest> pending_requests;  // that the client may see, the oldest first
};

struct KnownCards {
  std::vector<layout::Signed> cards;  // the node's own first, if it has one
};

struct Pass {
  std::uint32_t lasts_s;
};

using Answer = std::variant<Description, Commitments, PartialAnswer, CeremonyAnswer, Refused,
                            HistoryAnswer, Published, Cosigned, Holding, Given, Lacking, Stamped,
                            Validated, InboxAnswer, KnownCards, Pass>;

// One for each ask of a batch. An empty one has no answer yet.
using Slots = std::vector<std::optional<Answer>>;

}  // namespace quorate::node
