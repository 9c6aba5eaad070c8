// A request that needs approvals has to reach its approvers, and their approvals have to get back
// to the requester. `PendingRequests` lets the node act as the mailbox. It decides which requests,
// approvals and declines enter the `Inbox`, and which clients may see them.
//
// The inbox grants no authority. The client collects the approvals and submits them with its
// signing request, where they are validated again. Likewise, a decline does not prevent signing.
//
// The methods open their own transactions, so none may be called inside one.

#pragma once

#include "node/core/clients.h"
#include "node/core/inbox.h"
#include "node/core/verdict_writer.h"

namespace quorate::node {

class PendingRequests {
 public:
  PendingRequests(const config::NodeConfig& config, const Clients& clients, store::Store& store,
                  Journal& journal, const policy::Policy& policy, const Roots& roots,
                  RequestValidator& request_validator, VerdictWriter& verdict_writer)
      : config_(config),
        clients_(clients),
        store_(store),
        journal_(journal),
        policy_(policy),
        roots_(roots),
        validator_(request_validator),
        verdict_writer_(verdict_writer) {}

  // See `Inbox::load()` and `Inbox::tidy()`.
  Status load() { return inbox_.load(); }
  Status tidy(std::uint64_t now_s) { return inbox_.tidy(now_s); }

  // Stores the request or decline that `call` carries, if any, and lists the matching requests.
  // Fails with `provider_pending` while an OIDC provider's keys are being fetched.
  Answered<InboxAnswer> answer(const ed25519::Point& client, const InboxCall& call, const Now& now);
  // Updates the inbox after a verdict has become durable. Errors are ignored: the response does not
  // depend on the inbox, and a client that finds its request missing submits it again.
  void note_verdict(const ed25519::Point& client, const RequestEvaluation& evaluation,
                    const Now& now);
  // Marks pending changes that are in `published` as signed, and expires those that other changes
  // have superseded.
  Status close_changes(const changes::ChangeSet& published, const Now& now);
  // Returns summaries of the requests that the client may see and whose id starts with `id`. The
  // node itself, operators and auditors see all. Other clients see those that they sent, or that
  // their person requested or may approve. Timers also see revocation lists.
  Result<std::vector<wire::PendingRequest>> pending_for(const ed25519::Point& client, ByteView id,
                                                        const Now& now);
  // See `Core::take_newly_pending()`.
  std::vector<wire::PendingRequest> take_new();

 private:
  Answered<Done> take_pending(const ed25519::Point& client, statement::Request submitted,
                              const Now& now);
  Status store_pending(const ed25519::Point& client, const RequestEvaluation& evaluation,
                       std::vector<StoredApproval> approvals, const Now& now);
  Status record_token(RequestEvaluation evaluation, const Now& now);
  Answered<Done> take_decline(const ed25519::Point& client, const ByteArray<32>& id,
                              const Decline& decline, const Now& now);
  bool is_administrator(const ssh::PublicKey& key) const;
  // Returns whether the key belongs to an operator of this or another node. Always false on a node
  // that follows no root.
  bool is_operator(const ssh::PublicKey& key) const;
  std::vector<StoredApproval> approvals_to_keep(const RequestEvaluation& evaluation,
                                                std::uint64_t now_s) const;
  Result<std::vector<StoredApproval>> valid_approvals(const StoredRequest& pending,
                                                      std::uint64_t now_s);
  Result<std::vector<std::string>> approvers_under(const std::string& profile);
  Result<wire::PendingRequest> pending_of(const StoredRequest& stored,
                                          const std::vector<std::string>& approvers,
                                          std::uint64_t now_s);
  Result<Bytes> request_with_approvals(const StoredRequest& stored, std::uint64_t now_s);

  const config::NodeConfig& config_;
  const Clients& clients_;
  store::Store& store_;
  Journal& journal_;
  const policy::Policy& policy_;
  const Roots& roots_;
  RequestValidator& validator_;
  VerdictWriter& verdict_writer_;
  Inbox inbox_{store_,
               [this](const std::string& person) { return validator_.is_operator(person); }};
  std::vector<ByteArray<32>> newly_pending_;  // request ids for `take_new()`
  containers::RateLimiter brought_requests_ =
      limits::per_minute();  // per client, as is `inbox_calls_`
  containers::RateLimiter inbox_calls_ = limits::per_minute();
};

}  // namespace quorate::node
