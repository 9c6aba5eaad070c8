// One command's work with the shared people and policy. client/changes decides the steps.
//
//   QUORATE_TRY(const auto session, ChangeSession::open(client));
//   const changes::Heads& heads = session->fetch_heads({"bob"});
//   QUORATE_TRY(const ChangeResults results, session->propose({draft}, params));

#pragma once

#include "client/changes/approval.h"
#include "client/operations/requests/approve.h"

namespace quorate::operations {

struct ProposalParams {
  std::optional<Path> key = {};  // the operator's; else as for an approval
  bool is_confirmed = false;
  bool is_input_read = false;                  // as in Question
  std::uint64_t ttl_s = 3 * saved_lifetime_s;  // how long the change waits for approvals
};

struct ChangeResult {
  std::optional<signing::PendingId> request;  // none: the nodes had such a change already
  std::vector<std::string> names;
  changes::ApprovalOutcome outcome = {};
  // Why nobody may rely on it yet: `pending` or `too_few_holders`.
  std::optional<CommandError> failure = {};
  std::string in_force = {};  // without a failure: a sentence that says where
};
using ChangeResults = std::vector<ChangeResult>;

class ChangeSession {
 public:
  // Carries changes between the nodes. Fails unless t members show this client theirs: one of those
  // has each change that was ever confirmed. `client` outlives the session.
  static CommandResult<std::unique_ptr<ChangeSession>> open(Client& client);

  Client& client() const { return client_; }
  const ceremony::EpochRecord& root() const { return root_; }
  const changes::ChangeSet& known() const { return exchange_.known(); }
  const changes::Heads& fetch_heads(const std::vector<std::string>& names);
  CommandResult<const changes::Heads*> fetch_all();
  std::string fetch_policy();
  // Fails if too few members have answered all fetches so far.
  CommandResult<Done> check_enough_follow() const;

  // Shows the difference, asks, and leaves the change with the nodes. Many drafts make several
  // changes. If the same change waits already, this approves that one. Drafts that change nothing
  // are only checked to be in force. Fails with `busy` if a head has changed since fetch_heads().
  CommandResult<ChangeResults> propose(changes::Entries drafts, const ProposalParams& params);

  struct Proposal {
    signing::PendingSummary summary;
    LoadedRequest loaded;  // without approvals
  };
  // The changes in the inboxes whose request ids begin with `digits`. Without digits, the unsigned
  // ones.
  CommandResult<std::vector<Proposal>> proposals(const std::string& digits);
  // Asks nothing if the change is signed already, or is this operator's own.
  CommandResult<ChangeResult> approve(const Proposal& proposal, const ApprovalParams& params);
  // For a request that has this operator's signature.
  CommandResult<ChangeResult> complete(const LoadedRequest& loaded);

 private:
  ChangeSession(Client& client, rpc::NodeConnections& quorum, ceremony::EpochRecord root);

  void reconnect_after_pause();
  home::TakeSnapshot snapshot_callback();
  CommandResult<Done> check_own_node_takes(const statement::Request& request);
  CommandResult<ChangeResult> propose_one(const changes::Entries& entries,
                                          const std::vector<Proposal>& waiting,
                                          const ProposalParams& params);
  ChangeResult with_outcome_error(ChangeResult result) const;

  Client& client_;
  rpc::NodeConnections& quorum_;
  ceremony::EpochRecord root_;
  rpc::ConnectedNodes nodes_;
  changes::ChangeExchange exchange_;
  std::map<std::string, changes::Hash> seen_heads_;  // as the caller first saw them
  std::uint64_t connected_s_ = now_s();
};

// The nodes that call this key their operator's. A hostile one may be among them.
std::vector<home::Node> own_nodes(const Client& client, const ssh::PublicKey& key);
// The public half of the key that approves.
CommandResult<ssh::PublicKey> operator_key(const Client& client, const std::optional<Path>& key);

}  // namespace quorate::operations
