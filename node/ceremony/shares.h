// The link between ceremony steps and custody, which performs all operations on shares.
//
// - `Arithmetic` moves slow RSA computations off the core's thread.
// - `deal_shares()`, `check_shares()` and `combine_shares()` hide the root's algorithm when members
//   deal to each other. dealing.cpp handles a whole RSA key from an outside dealer.
// - `TokenKeys` destroys obsolete keys in the token (the HSM).

#pragma once

#include <map>
#include <set>
#include <type_traits>
#include <utility>
#include <vector>

#include "node/ceremony/held_root.h"
#include "node/custody/custody.h"
#include "node/store/store.h"
#include "platform/containers/background_jobs.h"
#include "proto/ceremony/message.h"
#include "proto/ceremony/transcript.h"

namespace quorate::node {

// The computations of an RSA ceremony take from milliseconds to seconds, so a step hands them to a
// background job (platform/containers/background_jobs.h). The step then fails with `busy` before it
// has changed anything. Once the result is ready, the step runs again from the start, with all its
// checks, and finds the result under a hash of the inputs.
class Arithmetic {
 public:
  // The cache key of a computation: a label, and everything that it reads besides the proposal. If
  // an input were left out, a result could be reused for different data.
  struct Inputs {
    std::string_view what;
    const std::vector<encoding::Signed>& messages;
    std::vector<ByteView> others{};
  };

  // These two must bracket each step. If `job` is null, the step computes synchronously.
  void begin_step(std::optional<containers::BackgroundJob>* job) { job_ = job; }
  void end_step();
  // Discards all results, and stops waiting for the jobs that were handed out.
  void forget_jobs() { jobs_ = containers::BackgroundJobs(); }

  // Returns the result of `work`, or schedules it and fails with `busy`. `work` runs synchronously
  // for Ed25519, and when no job is available. It must return a `Result` or a `Checked`, and be
  // safe to run later on any thread.
  template <typename Work, typename Out = std::invoke_result_t<const Work&>>
  Out result_of(const ceremony::Proposal& proposal, const Inputs& inputs, const Work& work) {
    if (job_ == nullptr || !proposal.is_rsa()) return work();
    const containers::BackgroundJobs::Key key = key_of(proposal, inputs);
    if (const Out* done = jobs_.find<Out>(key)) {
      used_.push_back(key);
      return *done;
    }
    *job_ = jobs_.job_for(key, work);
    if (!job_->has_value()) return work();
    Error later{Code::busy, "this node is computing"};
    if constexpr (std::is_same_v<typename Out::error_type, Error>) {
      return Unexpected(std::move(later));
    } else {
      return Unexpected(ceremony::Fault{std::move(later), std::nullopt});
    }
  }

 private:
  static containers::BackgroundJobs::Key key_of(const ceremony::Proposal& proposal,
                                                const Inputs& inputs);

  containers::BackgroundJobs jobs_;
  std::optional<containers::BackgroundJob>* job_ = nullptr;
  std::vector<containers::BackgroundJobs::Key>
      used_;  // The results that the current step has used.
};

// The deals for this node, after all public checks have passed. The encrypted sub-shares are not
// yet verified. The struct points into the ceremony's row and the root, which must outlive it.
struct Received {
  ceremony::Id ceremony;
  ceremony::Proposal proposal;
  frost::Identifier holder;  // This node's index among the target's members.
  ByteView sealed_receive_keys;
  const StoredRoot* refreshed;  // The root whose share is being refreshed, or null.
  std::vector<encoding::Signed> hellos;
  std::vector<encoding::Signed> deals;
  std::vector<ceremony::Deal> decoded;
};

struct NewShare {
  ceremony::EpochRecord record;
  store::SealedShare sealed;
};

// Computes this node's deal. `own` is the root that the proposal starts from, or null if it creates
// a root. `order` must be derived from the proposal and `hellos`, since it is not in the cache key.
Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                    const ceremony::Proposal& proposal,
                                    const std::vector<encoding::Signed>& hellos,
                                    custody::DealOrder order, const StoredRoot* own);

// Both functions decrypt and verify this node's sub-shares, and accuse the first dealer whose
// sub-share is invalid. Only `combine_shares()` goes on to create and seal the new share.
Result<std::optional<custody::Accusation>> check_shares(custody::Custody& custody,
                                                        Arithmetic& arithmetic,
                                                        const Received& received);
Result<std::variant<NewShare, custody::Accusation>> combine_shares(custody::Custody& custody,
                                                                   Arithmetic& arithmetic,
                                                                   const Received& received);

// Destroys the token keys of ended ceremonies and epochs, which makes their sealed secrets useless,
// even in backups.
//
// The token can't take part in a database transaction. So a key is marked in the transaction that
// makes it obsolete, and destroyed after the commit. A crash can then neither leave a key behind
// nor destroy one too early. At startup only the keys that are still marked need attention, even
// after years of refreshes.
//
// Replicas share one token, which the database lock does not protect: a replica that was paused may
// resume a token operation after it has lost the lock. A key is therefore destroyed only after a
// commit has confirmed that its name is obsolete, which is permanent. Even a replica that created a
// key in a failed transaction may not simply remove it, because another replica may have found the
// key and sealed a share under it.
class TokenKeys {
 public:
  // Both arguments must outlive this object.
  TokenKeys(store::Store& store, custody::Custody& custody);

  // Must be called before custody may create a key for the ceremony. Does nothing on a standalone
  // node. A replica fails with `io` if it has lost the lock. Otherwise it remembers the key, and
  // destroys it itself once it is obsolete, because the other replicas may not see the key yet, or
  // may have processed its mark before it was created.
  Status before_making(custody::KeyKind kind, const store::CeremonyRow& row);

  // Destroys the obsolete keys. Must be called outside any transaction. If the token is
  // unavailable, `are_keys_left()` becomes true and the next call retries.
  void destroy_marked(std::uint64_t now_s);
  // Removes the marks of destroyed keys. It runs in the caller's transaction to save a disk sync.
  Status unmark_destroyed();

  bool are_keys_left() const { return are_keys_left_; }

 private:
  using Key = std::pair<custody::KeyKind, encoding::Hash>;  // The hash is the ceremony id.

  Result<std::vector<Key>> marked(custody::KeyKind kind);
  Result<bool> is_useless(const Key& key, bool has_expired);
  Status destroy(const Key& key);
  Status destroy_marked_of(custody::KeyKind kind);
  Status destroy_created(std::uint64_t now_s);
  Status confirm_reads();

  store::Store& store_;
  custody::Custody& custody_;
  std::set<std::pair<store::Mark, encoding::Hash>> destroyed_;  // Destroyed but still marked.
  // The keys that this replica may have created, each with its ceremony's `not_after`.
  std::map<Key, std::uint64_t> created_keys_;
  bool are_keys_left_ = false;
};

}  // namespace quorate::node
