// The nodes of a roster, for work that goes step by step: each call asks, and returns the answers.
// A command carries them over connections (client/rpc), the simulator straight to the cores.
// Nothing that a node answers has been verified.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "proto/attestation/dsse_envelope.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/retirement.h"
#include "proto/ceremony/transcript.h"
#include "proto/wire/forward.h"
#include "proto/wire/messages.h"
#include "proto/wire/pending_request.h"
#include "proto/wire/states.h"

namespace quorate::home {

using wire::Trial;
using wire::TrustDocumentQuery;

struct Node {
  std::string name;
  ed25519::Point identity;
};

struct TrustDocument {
  std::uint64_t newest = 0;  // 0: it holds none
  std::uint32_t count = 0;   // of the number asked for
  std::optional<attestation::Envelope> envelope = {};
};

// A reshare, and so its hand-over. Zeros for the transcript ask for trial notes.
struct Reshare {
  ByteArray<32> root_id;
  encoding::Hash transcript;
};
struct TakeResult {
  Result<std::vector<encoding::Hash>> lacking;  // empty: the hand-over is done
  std::optional<encoding::Signed> wrong_note = {};
};

wire::v1::Ask inbox_message(const wire::InboxCall& call);

// Answers come in the order of `targets`. A refusal is an error, as a node that is out of reach is.
// A node that has let one question time out is asked no other: each would cost as much again.
class Nodes {  // NOLINT(cppcoreguidelines-special-member-functions): its heirs are not copied
 public:
  virtual ~Nodes() = default;
  virtual std::vector<Node> all() const = 0;
  void pass_over_silent(const Nodes& other) { silent_ = other.silent_; }

  std::vector<Result<TrustDocument>> fetch_document(std::span<const Node> targets,
                                                    const TrustDocumentQuery& wanted);
  // The number of the newest that each holds now.
  std::vector<Result<std::uint64_t>> publish(std::span<const Node> targets,
                                             const attestation::Envelope& envelope);

  // Only of nodes with the feature `revocation`: others close the connection.
  std::vector<Result<encoding::Signed>> give_notes(std::span<const Node> targets,
                                                   const Reshare& reshare);
  Result<Bytes> give_part(const Node& giver, const Reshare& reshare, const encoding::Hash& part);
  TakeResult take(const Node& member, const Reshare& reshare,
                  std::span<const encoding::Signed> notes, ByteView part);

  // Only of nodes with the feature `inbox`.
  std::vector<Result<std::vector<wire::PendingRequest>>> query_inboxes(
      std::span<const Node> targets, const wire::InboxCall& request);

  // Only of nodes with the feature `trials`.
  std::vector<Status> try_out(std::span<const Node> targets, const Trial& trial);

  Result<ceremony::SignedTranscript> fetch_certificate(const Node& node,
                                                       const encoding::Hash& transcript);
  Status activate(const Node& node, const ceremony::SignedTranscript& transcript);

 protected:
  using Answers = std::vector<Result<wire::v1::Answer>>;
  // To all at once. Refusals are answers here.
  virtual Answers carry(std::span<const Node> targets, const wire::v1::Ask& call) = 0;
  // The same, without the nodes that have timed out.
  Answers call(std::span<const Node> targets, const wire::v1::Ask& call);

 private:
  std::set<ed25519::Point> silent_;
};

// The roots that a client knows, and where each node says that it stands with them.

struct RootAtNode {
  ceremony::EpochRecord record;
  OpenEnum<wire::RootState> state;
  std::vector<ceremony::PendingHandOver> handovers;
};

struct NodeSnapshot {
  Node node;
  std::optional<Error> problem = {};  // why it said nothing
  bool has_revocation = false;        // the features of proto/encoding/protocol.h
  bool has_batches = false;
  std::vector<RootAtNode> roots = {};
  bool overlooks_addresses = false;  // it offers logins, and lacks the feature `addresses`

  // In whatever epoch. Null if it has none.
  const RootAtNode* root(const ByteArray<32>& root_id) const;
};

struct QuorumSnapshot {
  std::vector<ceremony::EpochRecord> roots;  // each in its newest proven epoch
  std::vector<NodeSnapshot> nodes;           // those that were asked

  const NodeSnapshot* find(const ed25519::Point& identity) const;
  // Whether a threshold of its members say so, and so an honest one, and the rest could not sign.
  bool is_retired(const ceremony::EpochRecord& record) const;
};

// Has every node describe itself, follows each root to its newest epoch, and brings its
// certificates to the nodes that are behind. Every description is younger than the call.
using TakeSnapshot = std::function<Result<QuorumSnapshot>()>;

}  // namespace quorate::home
