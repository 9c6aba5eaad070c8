// A root as this node has it: the newest record, and whether it can sign with it.

#pragma once

#include <optional>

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

}  // namespace quorate::node
