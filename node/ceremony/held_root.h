// The node's in-memory view of its roots: the newest epoch of each, and whether the node can sign
// with it.
//
// The database alone can't tell, because it may have been restored from a backup. Each share is
// sealed under a key in the token (the HSM), which is destroyed when the epoch ends. If the
// database refers to a key that the token lacks, the node treats the database as outdated. This
// detection needs a token that has a separate key for each share.

#pragma once

#include <map>
#include <optional>
#include <set>

#include "node/custody/custody.h"
#include "node/store/store.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/retirement.h"
#include "proto/wire/states.h"

namespace quorate::node {

struct StoredRoot {
  enum class State {
    active,
    share_missing,  // The node is a member, but its database never had the share.
    rolled_back,    // The token lacks the share's key, so the database is presumed outdated.
    removed,        // The node is not a member of this epoch.
    retired,
  };

  ceremony::EpochRecord record;
  State state;
  // The root's lifecycle, with all retirements sorted by `from`. Its clients and `refresh_due` are
  // not filled in here.
  ceremony::RootLifecycle lifecycle{};
  std::uint64_t timed_until = 0;  // The `not_after` of the last refresh without administrators.

  // This node's sealed share, and the public data needed to use it.
  struct Share {
    frost::Identifier holder;
    std::optional<ed25519::Point> verification_share;  // Only for an Ed25519 root.
    store::SealedShare sealed;

    custody::KeyId key() const { return {custody::KeyKind::share, sealed.key_id}; }
  };
  std::optional<Share> share{};
  // The wall clock time since which the token has not shown the share's key. Only replicas set it.
  std::optional<std::uint64_t> key_unseen_since_ms{};

  // Checks that the node has a usable share. Fails with `share_missing`, `rolled_back`,
  // `not_a_member` or `root_retired`, or with `custody_unavailable` while a replica waits to see
  // the key. Before signing, a caller must also consult `check_handed_over()` and
  // `turned_off_by()`.
  Status check_share() const;
  // Fails with `handover_pending` while the node awaits a hand-over. During that time the share may
  // be refreshed, but must not sign.
  Status check_handed_over() const;
  // Describes an Ed25519 root's share for custody. `check_share()` must have succeeded. The result
  // points into this object.
  custody::ShareRef share_ref() const;
  custody::RsaShareRef rsa_share() const;  // The equivalent for an RSA root.

  // Returns the retirement or drill that forbids signing at `now_s`, or null.
  const ceremony::TakenRetirement* turned_off_by(std::uint64_t now_s) const;
  // Returns the retirement that requires the share to be destroyed by `now_s`, or null.
  const ceremony::TakenRetirement* retirement_due(std::uint64_t now_s) const;

  // Returns the time from which the node accepts a refresh that no administrator signed, or 0 if it
  // never does.
  std::uint64_t refresh_due(std::uint64_t every_s, std::uint64_t now_s) const;
};

wire::RootState reported_state(StoredRoot::State state);

// Loads a root from the database. The state is never `rolled_back`, since only the token can reveal
// that. Fails with `io`.
Result<StoredRoot> read_stored_root(store::Store& store, const store::RootRow& row,
                                    const ed25519::Point& identity);

// Keeps the roots in sync with the database and the token. Other replicas may change both. Also, a
// clustered HSM may show a new key to one replica before another, so a replica does not immediately
// treat a missing key as a rollback.
class StoredRoots {
 public:
  // How long a replica waits to see a key that another replica may just have created. After that,
  // it treats the root as `rolled_back` until the key appears. Without the timeout, a repair could
  // never replace a share whose key is really lost.
  static constexpr std::uint64_t key_timeout_ms = 600'000;

  StoredRoots(const ed25519::Point& self, store::Store& store, custody::Custody& custody)
      : self_(self), store_(store), custody_(custody) {}

  void start(std::uint64_t now_ms) { started_s_ = now_ms / 1000; }
  std::uint64_t started_s() const { return started_s_; }

  // These mark one root, or all, as possibly changed in the database. The next `read()` reloads
  // them.
  void mark_stale(const std::string& root) { stale_.insert(root); }
  Status mark_all_stale();
  Status read(std::uint64_t now_ms);

  const std::map<std::string, StoredRoot>& all() const { return roots_; }
  const StoredRoot* find(const std::string& root) const;
  // Returns true if `all()` may have changed since the last call.
  bool take_change() { return std::exchange(has_changed_, false); }

  // A root is unverified while the token lacks its share's key, or could not be queried.
  // `awaits_key()` says whether any root is unverified, and `poll_keys()` queries the token
  // again.
  bool is_unverified(const std::string& root) const { return unverified_.contains(root); }
  bool awaits_key() const { return !unverified_.empty(); }
  void poll_keys(std::uint64_t now_ms);

  // Queues an alarm for the operator.
  void alarm(std::string message) { alarms_.push_back(std::move(message)); }
  std::vector<std::string> take_alarms() { return std::exchange(alarms_, {}); }

 private:
  bool is_replica() const { return store_.database().server() != nullptr; }
  void poll_share_key(StoredRoot& root, std::uint64_t now_ms);
  // Handles a reloaded root on a replica. `next` is the root as now stored, or null if it is gone.
  void follow_root(const std::string& root, StoredRoot* next, std::uint64_t now_ms);
  void note_key_at_replica(StoredRoot& root, bool is_visible, std::uint64_t now_ms);

  const ed25519::Point& self_;
  store::Store& store_;
  custody::Custody& custody_;
  std::uint64_t started_s_ = 0;
  std::map<std::string, StoredRoot> roots_;
  std::set<std::string> stale_;
  std::set<std::string> unverified_;
  bool has_changed_ = false;
  std::vector<std::string> alarms_;
};

}  // namespace quorate::node
