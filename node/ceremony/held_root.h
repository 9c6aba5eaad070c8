// The roots as this node has them: the newest record of each, and whether it can sign with it.

#pragma once

#include <map>
#include <optional>
#include <set>

#include "node/custody/custody.h"
#include "node/store/store.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/retirement.h"

namespace quorate::node {

struct HeldRoot {
  enum class State {
    active,
    share_missing,  // a member whose database never had the share
    rolled_back,    // the token has destroyed the share's key: the database is an old copy
    removed,        // no member of this record
    retired,
  };

  ceremony::EpochRecord record;
  State state;
  ceremony::RootLife life{};      // with all retirements, by `from`; no clients, no `refresh_due`
  std::uint64_t timed_until = 0;  // not_after of the last refresh without administrators

  // Of a member that has a share.
  struct Share {
    frost::Identifier holder;
    std::optional<ed25519::Point> verification_share;  // of an Ed25519 root
    store::SealedShare sealed;

    custody::KeyId key() const { return {custody::KeyKind::share, sealed.key_id}; }
  };
  std::optional<Share> share{};
  // On a replica whose token does not show the share's key: since when, by the wall clock.
  std::optional<std::uint64_t> key_unseen_since_ms{};

  // Fails with `share_missing`, `rolled_back`, `not_a_member`, `root_retired`; and with
  // `custody_unavailable` while the root is active and its key is unseen.
  Status check_share() const;
  // Fails with `handover_pending`. While it does, the share may be refreshed, and signs nothing.
  Status check_handed_over() const;
  // After check_share(), of an Ed25519 root. It refers to this object.
  custody::ShareRef share_ref() const;
  custody::RsaShareRef rsa_share() const;  // of an RSA root

  // The retirement or drill by which it signs nothing at this time; the retirement by which its share
  // is to be destroyed. Or none.
  const ceremony::TakenRetirement* turned_off_by(std::uint64_t now_s) const;
  const ceremony::TakenRetirement* retirement_due(std::uint64_t now_s) const;

  // From when it takes part in a refresh that no administrator signed; 0: never.
  std::uint64_t refresh_due(std::uint64_t every_s, std::uint64_t now_s) const;
};

std::string_view name(HeldRoot::State state);

// Never `rolled_back`: that the token tells. Fails with `io`.
Result<HeldRoot> read_held_root(store::Store& store, const store::RootRow& row,
                                const ed25519::Point& identity);

// Follows the store, and the token. Where the node has replicas, the others change both, and a token
// of several machines may show a new key on one of them before it does on the next.
class HeldRoots {
 public:
  // How long a replica waits for the token to show it a key that another may just have made. After
  // that the root is `rolled_back` here until the key shows, or no repair could replace a lost one.
  static constexpr std::uint64_t key_timeout_ms = 600'000;

  HeldRoots(const ed25519::Point& self, store::Store& store, custody::Custody& custody)
      : self_(self), store_(store), custody_(custody) {}

  void start(std::uint64_t now_ms) { started_s_ = now_ms / 1000; }
  std::uint64_t started_s() const { return started_s_; }

  // The store may hold this root otherwise, or any. The next read() looks.
  void mark_stale(const std::string& root) { stale_.insert(root); }
  Status mark_all_stale();
  Status read(std::uint64_t now_ms);

  const std::map<std::string, HeldRoot>& all() const { return roots_; }
  const HeldRoot* find(const std::string& root) const;
  // Whether all() are others than at the last call.
  bool take_change() { return std::exchange(has_changed_, false); }

  // Whether the token has yet to show the key of this root's share, or of any.
  bool is_unverified(const std::string& root) const { return unverified_.contains(root); }
  bool awaits_key() const { return !unverified_.empty(); }
  void look_for_keys(std::uint64_t now_ms);

  // What an operator should hear of.
  void alarm(std::string message) { alarms_.push_back(std::move(message)); }
  std::vector<std::string> take_alarms() { return std::exchange(alarms_, {}); }

 private:
  bool is_replica() const { return store_.database().server() != nullptr; }
  void look_for_share_key(HeldRoot& root, std::uint64_t now_ms);
  // `next` is what the store now holds in the place of the root of that name; null: nothing.
  void follow_root(const std::string& root, HeldRoot* next, std::uint64_t now_ms);
  void note_key_at_replica(HeldRoot& root, bool is_visible, std::uint64_t now_ms);

  const ed25519::Point& self_;
  store::Store& store_;
  custody::Custody& custody_;
  std::uint64_t started_s_ = 0;
  std::map<std::string, HeldRoot> roots_;
  std::set<std::string> stale_;
  std::set<std::string> unverified_;
  bool has_changed_ = false;
  std::vector<std::string> alarms_;
};

}  // namespace quorate::node
