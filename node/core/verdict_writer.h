// `VerdictWriter` persists the decisions of `RequestValidator`. It writes the verdict to the
// ledger, and in the same transaction applies the side effects of an approval, such as spending the
// commitment and charging the policy's rate limits.
//
// Every approval has a ledger record. Refusals must not let a client fill the disk, so they are
// recorded only for authenticated requesters and within limits, and are otherwise just counted. A
// repeated request with the same outcome reuses its earlier record.

#pragma once

#include "node/core/request_validator.h"

namespace quorate::node {

class VerdictWriter {
 public:
  // The commitment that an approval spends: when its nonce pair was generated, and its hiding
  // point.
  struct Spent {
    std::uint64_t created_s;
    ByteArray<32> hiding;
  };

  VerdictWriter(store::Store& store, Journal& journal, StoredVerdicts& verdicts,
                revocation::TrustStore& trust_store, const policy::Policy& policy)
      : store_(store),
        journal_(journal),
        verdicts_(verdicts),
        trust_store_(trust_store),
        policy_(policy) {}

  // Writes or reuses a verdict, and sets `evaluation.verdict`. That field stays empty for an
  // unapproved request that gets no record. The method begins `transaction` if necessary, and the
  // caller must seal the journal and commit.
  //
  // Fails with `nonce_spent`, before writing anything, if the commitment was already spent. After
  // any other error the caller must roll back.
  Status write(RequestEvaluation& evaluation, const Root& root, const std::optional<Spent>& spent,
               std::optional<store::Transaction>& transaction, std::uint64_t time_ms,
               const Now& now);

  // Counts a refusal that has no record of its own. The core writes the total to the ledger with
  // `record_count()` after a minute, and at shutdown.
  void count_refusal(const Now& now);
  bool is_count_due(const Now& now) const;
  Status record_count(const Now& now);

 private:
  [[nodiscard]] bool may_record(const RequestEvaluation& evaluation, const Now& now);
  Status write_new_verdict(RequestEvaluation& evaluation, const Root& root,
                           std::uint64_t revocation, const Now& now);
  Status renew_approval(StoredVerdict before, const RequestEvaluation& evaluation);
  Status apply_approval(const RequestEvaluation& evaluation, std::uint64_t time_ms);
  Status remember_release(const RequestEvaluation& evaluation, std::uint64_t time_ms);
  Status remember_server(const RequestEvaluation& evaluation, std::uint64_t now_s);

  store::Store& store_;
  Journal& journal_;
  StoredVerdicts& verdicts_;
  revocation::TrustStore& trust_store_;
  const policy::Policy& policy_;
  containers::RateLimiter unapproved_ =
      limits::per_minute();  // refused and pending verdicts, per person
  containers::RateLimiter all_refusals_{limits::minute_ms, 1};
  std::uint64_t uncounted_refusals_ = 0;
  std::uint64_t uncounted_since_ms_ = 0;
};

}  // namespace quorate::node
