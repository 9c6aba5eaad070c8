// Writes down what this node thinks of a request, and what an approval changes beside its verdict.
// Refusals beyond their limits are only counted.

#pragma once

#include "node/core/judge.h"

namespace quorate::node {

class VerdictWriter {
 public:
  // The commitment that an approval spends, and when the pool made it.
  struct Spent {
    std::uint64_t made_s;
    ByteArray<32> hiding;
  };

  VerdictWriter(store::Store& store, Journal& journal, StoredVerdicts& verdicts,
                trust::HeldTrust& held_trust, const policy::Policy& policy)
      : store_(store),
        journal_(journal),
        verdicts_(verdicts),
        held_trust_(held_trust),
        policy_(policy) {}

  // Sets `judged.verdict`, unless it is a refusal that gets no record. It begins `transaction` where
  // that is needed and empty. The caller seals the journal and commits.
  Status write(Judged& evaluation, const Root& root, const std::optional<Spent>& spent,
               std::optional<store::Transaction>& transaction, std::uint64_t time_ms,
               const Now& now);

  // Of a refusal without a record of its own. The count is recorded after a minute, and at a stop.
  void count_refusal(const Now& now);
  bool is_count_due(const Now& now) const;
  Status record_count(const Now& now);

 private:
  [[nodiscard]] bool may_record(const Judged& evaluation, const Now& now);
  Status write_new_verdict(Judged& evaluation, const Root& root, std::uint64_t revocation,
                           const Now& now);
  Status renew_approval(StoredVerdict before, const Judged& evaluation);
  Status apply_approval(const Judged& evaluation, std::uint64_t time_ms);
  Status remember_release(const Judged& evaluation, std::uint64_t time_ms);
  Status remember_server(const Judged& evaluation, std::uint64_t now_s);

  store::Store& store_;
  Journal& journal_;
  StoredVerdicts& verdicts_;
  trust::HeldTrust& held_trust_;
  const policy::Policy& policy_;
  RateLimiter unapproved_ = limits::per_minute();  // refusals and pendings, per person
  RateLimiter all_refusals_{limits::minute_ms, 1};
  std::uint64_t uncounted_refusals_ = 0;
  std::uint64_t uncounted_since_ms_ = 0;
};

}  // namespace quorate::node
