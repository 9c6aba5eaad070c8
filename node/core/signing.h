// `Signing` issues nonce commitments and partial signatures. A node must never contribute to a
// signature that its ledger does not show, and must never use a nonce pair twice, because that
// would expose its share. Each request therefore takes these steps in order
// (docs/protocol/signing.md):
// - The root, the epoch and the session's commitments are checked.
// - `RequestValidator` validates the request.
// - The verdict is written, and the commitment marked as spent, in one transaction.
// - The transaction is committed and synced to disk.
// - Only then does custody use the nonce pair and the share.
//
// The requests of a batch share the transaction and the sync. If the commit fails, all of them are
// refused and nothing is signed. The methods are called in this order:
//
//   signing.decode_commitments(batch, asks);
//   signing.begin(batch, index, client, ask, now, slots);  // for each request
//   signing.commit_batch(batch, now, slots);               // also before any other transaction
//   signing.answer_commits(asks, indices, now, slots);

#pragma once

#include <span>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "node/core/guests.h"
#include "node/core/message.h"
#include "node/core/pending_requests.h"
#include "node/custody/custody.h"

namespace quorate::node {

// An RSA partial signature that remains to be computed, and whose verdict is already durable. Each
// takes milliseconds, and less when computed in a group, so the core can leave the work to its
// caller.
struct RsaWork {
  // The maximum size of a group that shares one fault check. A larger group would save little, and
  // every response has to wait for the whole group.
  static constexpr std::size_t max_together = 32;

  std::size_t call_index;  // index of the call in the batch
  custody::RsaShareRef share;
  ByteArray<32> request_id;
  Bytes to_be_signed;
  Bytes verdict;
  bool wants_proof;
  // Whether the share is known to reside in the HSM, which then does the computation.
  bool is_resident;
  custody::Custody* custody;  // borrowed from the core's `Parts`, as is `identity`
  const ed25519::SigningKey* identity;

  // Returns whether this item and `other` may be computed in one group.
  bool goes_with(const RsaWork& other) const;
};

// Computes a group of RSA partial signatures, and returns one response for each. The group must not
// be empty, and its first item must satisfy `goes_with()` for every other. This function may run on
// any thread.
std::vector<Answer> compute_partials(std::span<const RsaWork* const> together);

class Signing {
 public:
  // The most new commitments that a response carries, so that the next request needs no `commit`.
  static constexpr std::size_t fresh_nonce_pairs = 2;

  // A set of commitments that is valid for the root and includes an unused commitment of this node.
  // It is empty for an RSA root, which signs without nonces.
  struct Session {
    std::optional<frost::Package> package{};  // the message is not set yet
    std::uint64_t created_s = 0;
  };

  // The state of one request between its validation and its response.
  struct Entry {
    std::size_t call_index;  // index of the call in the batch
    const ed25519::Point& client;
    const SignCall& call;
    const Root& root;
    RequestEvaluation evaluation;
    bool spends = false;                      // whether the transaction spends the commitment
    std::uint64_t created_s = 0;              // when the nonce pair was generated
    std::optional<frost::Package> package{};  // Ed25519 only; moved out by `sign_partials()`

    // This node's commitment, whose presence `check_session()` has verified.
    const frost::Commitment& own() const;
  };

  // Requests whose verdicts share one transaction, one checkpoint and one disk sync. No entry gets
  // its verdict or partial signature before that sync.
  struct Batch {
    std::optional<store::Transaction> transaction;
    std::vector<Entry> entries;
    std::vector<RsaWork>* deferred = nullptr;
    // The decoded commitments of each `SignCall`, indexed like the calls.
    std::vector<Result<std::vector<frost::Commitment>>> commitments;

    void end() {
      entries.clear();
      transaction.reset();  // rolls back what was not committed
    }
  };

  Signing(const config::Limits& limits, const Clients& clients, const ed25519::SigningKey& identity,
          store::Store& store, custody::Custody& custody, const custody::Spread& spread,
          Journal& journal, const Roots& roots, RequestValidator& request_validator,
          VerdictWriter& verdict_writer, PendingRequests& pending)
      : limits_(limits),
        clients_(clients),
        identity_(identity),
        store_(store),
        custody_(custody),
        spread_(spread),
        journal_(journal),
        roots_(roots),
        validator_(request_validator),
        verdict_writer_(verdict_writer),
        pending_(pending) {}

  // Decodes and validates the curve points of every `SignCall` into `batch.commitments`.
  void decode_commitments(Batch& batch, std::span<const ClientCall> calls);
  // Prefetches the rows that validating the batch will read, to save round trips to a database
  // server. This is only an optimization: a request that is skipped here makes its own query later.
  void read_ahead(const Batch& batch, std::span<const ClientCall> calls, const Guests& guests,
                  const Now& now);
  // Validates one request, and adds it to the batch if it gets a verdict. Otherwise `slots[index]`
  // receives a refusal at once, or stays empty if the request must wait for an OIDC provider's
  // keys.
  void begin(Batch& batch, std::size_t index, const ed25519::Point& client, const SignCall& call,
             const Now& now, Slots& slots);
  // Writes the entry's verdict to the batch's transaction. Returns false if the call has been
  // refused instead, in which case the entry must not join the batch.
  bool write_verdict(Batch& batch, Entry& entry, std::uint64_t time_ms, const Now& now,
                     Slots& slots);
  // Makes the batch's verdicts durable, then signs and fills the slots of its entries. The batch
  // has no entries afterwards, and can be used again.
  void commit_batch(Batch& batch, const Now& now, Slots& slots);
  // Responds to the `Commit` calls at `indices` with new nonce commitments.
  void answer_commits(std::span<const ClientCall> calls, std::span<const std::size_t> indices,
                      const Now& now, Slots& slots);

 private:
  friend struct PlantedInCore;

  Result<Session> check_session(const Root& root, const ed25519::Point& client,
                                Result<std::vector<frost::Commitment>> commitments, const Now& now);
  Answered<Done> check_limits(const Entry& entry, const Now& now);
  void count_unknown_evidence(const Entry& entry, const Now& now);
  void answer_durable(Batch& batch, const Now& now, Slots& slots);
  Refused refused_after_approval(Entry& entry, const Error& error, const Now& now);
  void sign_partials(std::span<Entry* const> entries, const Now& now, Slots& slots);
  void sign_rsa(const Batch& batch, std::span<Entry* const> entries, Slots& slots) const;
  custody::Clocks clocks_for_nonce_pairs(const Now& now) const;
  std::optional<Commitments> fresh_commitments(const Root& root, const ed25519::Point& client,
                                               const Now& now);
  Answered<const Root*> admit_commit(const ed25519::Point& client, const Commit& call,
                                     const Now& now);

  const config::Limits& limits_;
  const Clients& clients_;
  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  const custody::Spread& spread_;
  Journal& journal_;
  const Roots& roots_;
  RequestValidator& validator_;
  VerdictWriter& verdict_writer_;
  PendingRequests& pending_;
  containers::RateLimiter sessions_{limits::session_window_ms,
                                    limits::remembered};    // per request id and client
  containers::RateLimiter commits_ = limits::per_second();  // `Commit` calls, per client
  containers::RateLimiter pairs_ = limits::per_second();    // commitments requested, per client
  // Counts, per client, the requests whose evidence authenticated nobody.
  containers::RateLimiter unknown_evidence_ = limits::per_minute();
  // Counts approved requests per person, to bound how fast one person can fill the disk.
  containers::RateLimiter approvals_ = limits::per_minute();
};

}  // namespace quorate::node
