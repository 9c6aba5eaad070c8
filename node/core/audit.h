// The calls that let others check a ledger. Reading this node's records and stored statements
// requires the client role `auditor`. Cosigning needs no role, but the node cosigns only the
// checkpoints of nodes with which it shares a root.

#pragma once

#include "node/core/clients.h"
#include "node/core/roots.h"
#include "node/ledger/cosigner.h"

namespace quorate::node {

class Audit {
 public:
  Audit(const Clients& clients, const ed25519::SigningKey& cosigning_key, store::Store& store,
        ledger::Ledger& ledger, const Roots& roots)
      : clients_(clients),
        cosigning_key_(cosigning_key),
        store_(store),
        ledger_(ledger),
        roots_(roots) {}

  Result<HistoryAnswer> answer(const ed25519::Point& client, const History& call);
  Result<Cosigned> answer(const Cosign& call, const Now& now);
  // Returns the stored or archived statement of a release. `call.root` holds its request id.
  Result<TrustDocument> stored_statement(const ed25519::Point& client,
                                         const TrustDocumentQuery& call);

 private:
  Status check_auditor(const ed25519::Point& client) const;

  const Clients& clients_;
  const ed25519::SigningKey& cosigning_key_;
  store::Store& store_;
  ledger::Ledger& ledger_;
  const Roots& roots_;
  ledger::Cosigner cosigner_{store_, ledger_.origin()};
};

}  // namespace quorate::node
