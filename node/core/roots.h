// Which roots sign here, in which epoch, and which clients a change of that would hurt.

#pragma once

#include <map>

#include "node/ceremony/ceremonies.h"
#include "node/core/message.h"
#include "node/core/parts.h"
#include "node/store/roots.h"

namespace quorate::node {

struct Root : HeldRoot {
  std::optional<frost::Quorum> quorum;  // of a root that signs in sessions
  std::map<std::pair<store::SeenClient::Why, ByteArray<32>>, store::SeenClient> seen{};

  bool is_given_up() const { return state == State::removed || state == State::retired; }
};

class Roots {
 public:
  Roots(const config::NodeConfig& config, store::Store& store, const custody::Custody& custody,
        const Journal& journal, Ceremonies& ceremonies, trust::HeldTrust& held_trust)
      : config_(config),
        store_(store),
        custody_(custody),
        journal_(journal),
        ceremonies_(ceremonies),
        held_trust_(held_trust) {}

  // Before each batch, and after whatever may have changed a root. While it fails, are_old().
  Status load(const Now& now);
  // The store may hold others.
  bool are_old() const { return are_old_; }
  void mark_old() { are_old_ = true; }
  // Fails with `io` while are_old().
  Status check_read() const;

  // All are valid until the next load(). Null: there is none.
  const std::map<RootId, Root>& all() const { return roots_; }
  const Root* find(const RootId& id) const;
  // The root if it signs in this epoch, or why not. `request` is null for commitments.
  Answered<const Root*> signer(const RootId& id, std::uint64_t epoch, const Bytes* request,
                               const Now& now) const;
  // The same for the epoch in which the root is here.
  Answered<const Root*> current_signer(const RootId& id, const Bytes& request,
                                       const Now& now) const;

  // After a client's ask has been answered. Not for guests.
  void note_client(const Asked& incoming, const Now& now);
  RootLine line_of(const Root& root, std::uint64_t now_s) const;
  // As the core's calls of these names.
  std::vector<custody::RsaShareRef> rsa_shares() const;
  std::vector<health::Fault> faults_of_shares() const;

 private:
  friend struct PlantedInCore;

  const config::NodeConfig& config_;
  store::Store& store_;
  const custody::Custody& custody_;
  const Journal& journal_;
  Ceremonies& ceremonies_;
  trust::HeldTrust& held_trust_;
  std::map<RootId, Root> roots_;
  bool are_old_ = false;
};

}  // namespace quorate::node
