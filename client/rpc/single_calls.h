// Single questions to nodes: for certificates, lists and bundles, pending requests, and a guest's
// pass.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/home/nodes.h"
#include "client/home/roster.h"
#include "client/rpc/description.h"
#include "client/rpc/forward.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/result.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/transcript.h"
#include "proto/wire/pending_request.h"

namespace quorate::rpc {

// The certificate of a root's ceremony, from whoever still has it. Nodes on `quorate/1` show it
// only to clients with the role `operator`.

// Asks these nodes of the quorum, in two rounds of at most `timeout` each, and takes the first
// certificate that holds and is of this record. `evidence_missing` where none of them has it.
Result<ceremony::SignedTranscript> fetch_certificate(NodeConnections& quorum,
                                                     const std::vector<Link*>& nodes,
                                                     const ceremony::EpochRecord& record,
                                                     Milliseconds timeout);

// Bundles and revocation lists between this client and the nodes: what each holds, and what it is
// brought.

using home::TrustDocument;
using home::TrustDocumentQuery;

struct NodeTrustDocument {
  home::RosterNode node;
  Result<TrustDocument> holding;
};
// In the roster's order. A node's refusal is an error, as one that is out of reach.
std::vector<NodeTrustDocument> query_trust_documents(NodeConnections& quorum,
                                                     const TrustDocumentQuery& wanted,
                                                     Milliseconds timeout);

struct NodeTaken {
  home::RosterNode node;
  Result<std::uint64_t> newest;  // of what the node holds now
};
// To these nodes only.
std::vector<NodeTaken> publish(NodeConnections& quorum, const std::vector<home::RosterNode>& nodes,
                               const attestation::Envelope& envelope, Milliseconds timeout);

// Asks the nodes which requests wait for approvals, and brings them an approver's answer.

using wire::InboxCall;

struct NodeInbox {
  home::RosterNode node;
  // `unknown_kind` where its release has no inbox; else as in describe(). Only decoded: the caller
  // checks that the bytes of a request have its id.
  Result<std::vector<wire::PendingRequest>> pending_requests;
};

// One answer for each of `described`, in its order. Only nodes that named the feature `inbox` there
// are asked. It may be called again and again with the same descriptions.
std::vector<NodeInbox> query_inboxes(NodeConnections& quorum,
                                     const std::vector<NodeDescription>& described,
                                     const InboxCall& call, Milliseconds timeout);

// A guest shows the nodes the request that it came for, and may then have it signed.

struct NodePass {
  home::RosterNode node;
  // How long the pass lasts. A refusal is an error with the node's code and reason; `unknown_kind`
  // where its release takes no guests; else as in describe().
  Result<std::uint32_t> lasts_s;
};

// One answer for each of `described`, in its order. A node that knows this client is not asked, and
// counts as one that gave a pass without end. `request` is encoded, with its ID token.
std::vector<NodePass> visit(NodeConnections& quorum, const std::vector<NodeDescription>& described,
                            ByteView request, Milliseconds timeout);

// The offer that whoever listens there shows. Nothing is known of who that is.
Result<std::string> fetch_offer(const home::Address& address, const ed25519::SigningKey& identity,
                                Milliseconds timeout);

// The Nodes of client/home/nodes.h, over a client's connections.
//
// A node says itself how many documents it holds or lacks, so by answering each held() or publish()
// just in time it could hold up a command for hours. Once those have taken nine timeouts within
// five minutes, it gets no more of them on these connections until the five minutes are over.

class ConnectedNodes final : public home::Nodes {
 public:
  // `quorum` runs its own loop, and outlives this. `timeout` is for each question.
  ConnectedNodes(NodeConnections& quorum, Milliseconds timeout)
      : quorum_(quorum), timeout_(timeout) {}

  std::vector<home::Node> all() const override;
  // As rpc::describe(), but it does not wait for a node that has timed out before.
  std::vector<NodeDescription> describe();
  // From now on a question ends with so many answers. The other nodes count as timed out.
  void be_content_with(std::size_t answers) { enough_ = answers; }

 private:
  Answers carry(std::span<const home::Node> targets, const wire::v1::Ask& call) override;

  NodeConnections& quorum_;
  Milliseconds timeout_;
  std::size_t enough_ = SIZE_MAX;
};

home::QuorumSnapshot snapshot_of(std::vector<ceremony::EpochRecord> roots,
                                 const std::vector<NodeDescription>& answers);

}  // namespace quorate::rpc
