// The order of one signature (docs/protocol/signing.md): epoch and commitments, then the judgement,
// then the verdict on disk, then and only then the nonce. What comes together shares the disk's sync.
//
//   signing.decode_commitments(batch, asks);
//   signing.begin(batch, place, client, ask, now, slots);   // for each request
//   signing.commit_batch(batch, now, slots);                // also before any other transaction
//   signing.answer_commits(asks, places, now, slots);

#pragma once

#include <span>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "node/core/guests.h"
#include "node/core/message.h"
#include "node/core/pending_requests.h"
#include "node/custody/custody.h"

namespace quorate::node {

// RSA partials whose verdicts are durable. They take milliseconds each, and less in company, so the core
// leaves them to its caller.

struct RsaWork {
  // That share one check. More would save little, and each waits for the last.
  static constexpr std::size_t most_together = 32;

  std::size_t place;  // among the asks
  custody::RsaShareRef share;
  ByteArray<32> request_id;
  Bytes to_be_signed;
  Bytes verdict;
  bool wants_proof;
  bool is_resident;
  custody::Custody* custody;  // of the core's Parts, as is the next
  const ed25519::SigningKey* identity;

  // Whether the two may be computed together.
  bool goes_with(const RsaWork& other) const;
};

// One answer for each. All go with the first. On any thread.
std::vector<Answer> compute_partials(std::span<const RsaWork* const> together);

class Signing {
 public:
  static constexpr std::size_t fresh_pairs = 2;  // that come with each answer

  // Commitments that fit the root, and hold an unused pair of this node. An RSA root has none.
  struct Session {
    std::optional<frost::Package> package{};  // still without its message
    std::uint64_t made_s = 0;
  };

  // One that has a verdict, on its way to its answer.
  struct Entry {
    std::size_t place;  // among the asks
    const ed25519::Point& client;
    const SignAsk& ask;
    const Root& root;
    Judged judged;
    bool spends = false;                      // its commitment, in the verdict's transaction
    std::uint64_t made_s = 0;                 // when the pool made that pair
    std::optional<frost::Package> package{};  // of an Ed25519 root, until its partial is ordered

    const frost::Commitment& own() const;  // check_session() saw that it is there
  };

  // Requests that are answered together: their verdicts stand in one transaction, one checkpoint and
  // one sync make them durable, and only then does any answer leave.
  struct Batch {
    std::optional<store::Transaction> transaction;
    std::vector<Entry> entries;
    std::vector<RsaWork>* deferred = nullptr;
    // Of each request for a signature, at its place among the asks.
    std::vector<Result<std::vector<frost::Commitment>>> commitments;

    void end() {
      entries.clear();
      transaction.reset();  // rolls back what was not committed
    }
  };

  Signing(const config::Limits& limits, const Clients& clients, const ed25519::SigningKey& identity,
          store::Store& store, custody::Custody& custody, const custody::Spread& spread,
          Journal& journal, const Roots& roots, Judge& judge, VerdictWriter& verdict_writer,
          PendingRequests& pending)
      : limits_(limits),
        clients_(clients),
        identity_(identity),
        store_(store),
        custody_(custody),
        spread_(spread),
        journal_(journal),
        roots_(roots),
        judge_(judge),
        verdict_writer_(verdict_writer),
        pending_(pending) {}

  void decode_commitments(Batch& batch, std::span<const Asked> asks);
  // Has a database on a server asked once for all that judging the batch will look up. Nothing is
  // judged: a request that is passed over costs a query of its own later.
  void read_ahead(const Batch& batch, std::span<const Asked> asks, const Guests& guests,
                  const Now& now);
  void begin(Batch& batch, std::size_t index, const ed25519::Point& client, const SignAsk& ask,
             const Now& now, Slots& slots);
  bool write_verdict(Batch& batch, Entry& entry, std::uint64_t time_ms, const Now& now,
                     Slots& slots);
  void commit_batch(Batch& batch, const Now& now, Slots& slots);
  // The asks at these places are for commitments.
  void answer_commits(std::span<const Asked> asks, std::span<const std::size_t> indices,
                      const Now& now, Slots& slots);

 private:
  friend struct PlantedInCore;

  Result<Session> check_session(const Root& root, const ed25519::Point& client,
                                Result<std::vector<frost::Commitment>> commitments, const Now& now);
  Answered<Done> check_limits(const Entry& entry, const Now& now);
  void count_stranger(const Entry& entry, const Now& now);
  void answer_durable(Batch& batch, const Now& now, Slots& slots);
  Refused refused_after_approval(Entry& entry, const Error& error, const Now& now);
  void sign_partials(std::span<Entry* const> entries, const Now& now, Slots& slots);
  void sign_rsa(const Batch& batch, std::span<Entry* const> entries, Slots& slots) const;
  custody::Clocks clocks_for_pairs(const Now& now) const;
  std::optional<Commitments> fresh_commitments(const Root& root, const ed25519::Point& client,
                                               const Now& now);
  Answered<const Root*> admit_commit(const ed25519::Point& client, const Commit& ask,
                                     const Now& now);

  const config::Limits& limits_;
  const Clients& clients_;
  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  const custody::Spread& spread_;
  Journal& journal_;
  const Roots& roots_;
  Judge& judge_;
  VerdictWriter& verdict_writer_;
  PendingRequests& pending_;
  RateLimiter sessions_{limits::session_window_ms,
                        limits::remembered};    // per request id and client
  RateLimiter commits_ = limits::per_second();  // per client
  RateLimiter pairs_ = limits::per_second();    // that it asked for, per client
  RateLimiter strangers_ =
      limits::per_minute();  // requests that showed nobody's evidence, per client
  RateLimiter approvals_ =
      limits::per_minute();  // per person: what would grow the disk without end
};

}  // namespace quorate::node
