// Which requests this node keeps for approvers, what it adds to them, and whom it shows them. No
// signature rests on them: the client collects the approvals, and they are judged again.
//
// No call belongs into a transaction.

#pragma once

#include "node/core/clients.h"
#include "node/core/inbox.h"
#include "node/core/verdict_writer.h"

namespace quorate::node {

class PendingRequests {
 public:
  PendingRequests(const config::NodeConfig& config, const Clients& clients, store::Store& store,
                  Journal& journal, const policy::Policy& policy, const Roots& roots, Judge& judge,
                  VerdictWriter& verdict_writer)
      : config_(config),
        clients_(clients),
        store_(store),
        journal_(journal),
        policy_(policy),
        roots_(roots),
        judge_(judge),
        verdict_writer_(verdict_writer) {}

  // As Inbox's calls of these names.
  Status load() { return inbox_.load(); }
  Status tidy(std::uint64_t now_s) { return inbox_.tidy(now_s); }

  // Fails with `provider_pending` while a provider's keys are being fetched.
  Answered<InboxAnswer> answer(const ed25519::Point& client, const InboxAsk& ask, const Now& now);
  // After the verdict is durable. No answer rests on it, and a client that misses its request here
  // brings it.
  void note_verdict(const ed25519::Point& client, const Judged& evaluation, const Now& now);
  // Marks the changes that the node holds as signed, and drops those that other changes have made void.
  Status close_changes(const changes::ChangeSet& published, const Now& now);
  // Those that the client may see and whose id begins with `id`, without their bytes.
  Result<std::vector<inbox::PendingRequest>> pending_for(const ed25519::Point& client, ByteView id,
                                                         const Now& now);
  // As Core::take_newly_pending().
  std::vector<inbox::PendingRequest> take_new();

 private:
  Answered<Done> take_pending(const ed25519::Point& client, request::Request submitted,
                              const Now& now);
  Status store_pending(const ed25519::Point& client, const Judged& evaluation,
                       std::vector<KeptApproval> approvals, const Now& now);
  Status record_token(Judged evaluation, const Now& now);
  Answered<Done> take_decline(const ed25519::Point& client, const ByteArray<32>& id,
                              const Decline& decline, const Now& now);
  bool is_administrator(const ssh::PublicKey& key) const;
  // Of this node or of another. False at a node that follows no root.
  bool is_operator(const ssh::PublicKey& key) const;
  std::vector<KeptApproval> approvals_to_keep(const Judged& evaluation, std::uint64_t now_s) const;
  Result<std::vector<KeptApproval>> standing_approvals(const StoredRequest& pending,
                                                       std::uint64_t now_s);
  Result<std::vector<std::string>> approvers_under(const std::string& profile);
  Result<inbox::PendingRequest> pending_of(const StoredRequest& stored,
                                           const std::vector<std::string>& approvers,
                                           std::uint64_t now_s);
  Result<Bytes> request_with_approvals(const StoredRequest& stored, std::uint64_t now_s);

  const config::NodeConfig& config_;
  const Clients& clients_;
  store::Store& store_;
  Journal& journal_;
  const policy::Policy& policy_;
  const Roots& roots_;
  Judge& judge_;
  VerdictWriter& verdict_writer_;
  Inbox inbox_{store_, [this](const std::string& person) { return judge_.is_operator(person); }};
  std::vector<ByteArray<32>> newly_pending_;             // their ids
  RateLimiter brought_requests_ = limits::per_minute();  // per client, as the next
  RateLimiter inbox_asks_ = limits::per_minute();
};

}  // namespace quorate::node
