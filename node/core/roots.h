// `Roots` is the in-memory view of this node's roots, and decides whether a root may sign in a
// given epoch. It fails closed: while the view may be out of date, no root signs.
//
// It also tracks the clients that still use protocol version 1 or a root that is turned off, so
// that operators can see whom a new epoch or a retirement would affect.

#pragma once

#include <map>

#include "node/ceremony/ceremonies.h"
#include "node/core/message.h"
#include "node/core/parts.h"
#include "node/store/roots.h"

namespace quorate::node {

struct Root : StoredRoot {
  std::optional<frost::Quorum> quorum;  // set for FROST roots, not for RSA roots
  std::map<std::pair<store::SeenClient::Cause, ByteArray<32>>, store::SeenClient> seen{};

  bool is_given_up() const { return state == State::removed || state == State::retired; }
};

class Roots {
 public:
  Roots(const config::NodeConfig& config, store::Store& store, const custody::Custody& custody,
        const Journal& journal, Ceremonies& ceremonies, revocation::TrustStore& trust_store)
      : config_(config),
        store_(store),
        custody_(custody),
        journal_(journal),
        ceremonies_(ceremonies),
        trust_store_(trust_store) {}

  // Brings the view up to date. Call it before each batch, and after anything that may have changed
  // a root. After a failure, `are_old()` is true until a later call succeeds.
  Status load(const Now& now);
  // Returns whether the view may differ from the database.
  bool are_old() const { return are_old_; }
  void mark_old() { are_old_ = true; }
  // Fails with `io` if `are_old()` is true.
  Status check_read() const;

  // The references and pointers returned below are valid until the next `load()`. `find()` returns
  // null for an unknown root.
  const std::map<RootId, Root>& all() const { return roots_; }
  const Root* find(const RootId& id) const;
  // Returns the root if this node may sign with it in `epoch`, or otherwise the refusal. `request`
  // is needed because a root that is turned off still signs CRLs. It is null for a `Commit`.
  Answered<const Root*> signer(const RootId& id, std::uint64_t epoch, const Bytes* request,
                               const Now& now) const;
  // Like `signer()`, for the root's current epoch on this node.
  Answered<const Root*> current_signer(const RootId& id, const Bytes& request,
                                       const Now& now) const;

  // Records that the client uses protocol version 1 or a root that is turned off, if it does. Call
  // it after the call has been handled, outside any transaction, and never for guests.
  void note_client(const ClientCall& incoming, const Now& now);
  RootLine line_of(const Root& root, std::uint64_t now_s) const;
  // See the `Core` methods of the same names.
  std::vector<custody::RsaShareRef> rsa_shares() const;
  std::vector<wire::HealthFault> faults_of_shares() const;

 private:
  friend struct PlantedInCore;

  const config::NodeConfig& config_;
  store::Store& store_;
  const custody::Custody& custody_;
  const Journal& journal_;
  Ceremonies& ceremonies_;
  revocation::TrustStore& trust_store_;
  std::map<RootId, Root> roots_;
  bool are_old_ = false;
};

}  // namespace quorate::node
