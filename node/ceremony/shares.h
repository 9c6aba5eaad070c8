// What a member asks of custody when members deal to each other: the one place where those steps
// depend on the root's algorithm. A whole RSA key from a dealer is dealing.cpp's.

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

// The arithmetic of RSA ceremonies takes from milliseconds to seconds, so a step leaves it to a
// background job (platform/containers/background_jobs.h). The step then fails with `busy` before it
// has changed anything, and is taken again from its start once the result is there.

class Arithmetic {
 public:
  // What a computation is, and all that it reads beside the proposal.
  struct Inputs {
    std::string_view what;
    const std::vector<layout::Signed>& messages;
    std::vector<ByteView> others{};
  };

  // Around each step. `job` null: the step computes by itself.
  void begin_step(std::optional<BackgroundJob>* job) { job_ = job; }
  void end_step();
  // Drops all results, and waits for no background job that was given out.
  void forget_jobs() { jobs_ = BackgroundJobs(); }

  // `work` returns a Result or a Checked, and may run on any thread.
  template <typename Work, typename Out = std::invoke_result_t<const Work&>>
  Out result_of(const ceremony::Proposal& proposal, const Inputs& inputs, const Work& work) {
    if (job_ == nullptr || !proposal.is_rsa()) return work();
    const BackgroundJobs::Key key = key_of(proposal, inputs);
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
  static BackgroundJobs::Key key_of(const ceremony::Proposal& proposal, const Inputs& inputs);

  BackgroundJobs jobs_;
  std::optional<BackgroundJob>* job_ = nullptr;
  std::vector<BackgroundJobs::Key> used_;  // by this step
};

// The deals for this node, with all checked that is public. It refers to the ceremony's row and to the root.
struct Received {
  ceremony::Id ceremony;
  ceremony::Proposal proposal;
  frost::Identifier holder;  // this node, in the target
  ByteView sealed_receive_keys;
  const HeldRoot* refreshed;  // the root whose share is added to, or null
  std::vector<layout::Signed> hellos;
  std::vector<layout::Signed> deals;
  std::vector<ceremony::Deal> decoded;
};

struct NewShare {
  ceremony::EpochRecord record;
  store::SealedShare sealed;
};

// `own` is the root that the proposal begins from; null where it creates one. `order` follows from the hellos.
Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                    const ceremony::Proposal& proposal,
                                    const std::vector<layout::Signed>& hellos,
                                    custody::DealOrder order, const HeldRoot* own);

// Both accuse the first dealer who gave this node no share that fits. Checking makes nothing.
Result<std::optional<custody::Accusation>> check_shares(custody::Custody& custody,
                                                        Arithmetic& arithmetic,
                                                        const Received& received);
Result<std::variant<NewShare, custody::Accusation>> combine_shares(custody::Custody& custody,
                                                                   Arithmetic& arithmetic,
                                                                   const Received& received);

// Destroys the token keys of ceremonies and epochs that are over. A key is marked in the transaction
// that makes it useless and destroyed after it, so no crash leaves one behind or takes one too soon;
// and a start asks the token only for those that are still marked, after years of refreshes too.
//
// Replicas share one token, and the database's lock does not reach into it: a replica that was frozen
// goes on with whatever it was about to do. So a key is destroyed only where a commit has confirmed
// that its name is useless, which it then is for ever. Not even the replica that made a key in a turn
// that failed may take it back: another may have found it there, and sealed a share under it.

class TokenKeys {
 public:
  // Both outlive the object.
  TokenKeys(store::Store& store, custody::Custody& custody);

  // Before custody may make this key of the ceremony. A replica fails with `io` if it has lost the
  // lock. Else it remembers the key, and destroys it itself when the time has come: the others may not
  // see it yet, or may have destroyed all of that name before it was made.
  Status before_making(custody::KeyKind kind, const store::CeremonyRow& row);

  // Outside of any transaction. A token that is away is no failure: the next call tries again.
  void destroy_marked(std::uint64_t now_s);
  // Inside a transaction, which saves it a sync of its own.
  Status unmark_destroyed();

  bool are_keys_left() const { return are_keys_left_; }

 private:
  using Key = std::pair<custody::KeyKind, layout::Hash>;  // of this ceremony

  Result<std::vector<Key>> marked(custody::KeyKind kind);
  Result<bool> is_useless(const Key& key, bool has_expired);
  Status destroy(const Key& key);
  Status destroy_marked_of(custody::KeyKind kind);
  Status destroy_made(std::uint64_t now_s);
  Status confirm_reads();

  store::Store& store_;
  custody::Custody& custody_;
  std::set<std::pair<store::Mark, layout::Hash>> destroyed_;  // and still marked
  std::map<Key, std::uint64_t> made_;  // by this replica; with the ceremony's not_after
  bool are_keys_left_ = false;
};

}  // namespace quorate::node
