// Takes a node's database from layout 2 or 3 to layout 4, and back. Neither leaves a copy, since an
// old copy must never run: it would have forgotten what was signed since.

#pragma once

#include <cstdint>

#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"
#include "node/ledger/ledger.h"
#include "node/store/store.h"

namespace quorate::node {

// Inside a transaction of the caller's, after the ledger's check and before anything is appended to
// it. Does nothing in layout 4. Copies the verdicts of the requests that had not ended a day before
// `horizon_ms`, with their signatures and unchecked; pruning empties the old tables later. From its
// commit on, older releases do not open the file. Fails with `io`.
Status upgrade_format(store::Store& store, std::uint64_t ledger_size, std::uint64_t horizon_ms);

// Of a node that does not run, in layout 4; the store is of no use afterwards. Checks the whole
// ledger. Then, in one transaction, it writes all rows into the old tables, signed once their MACs
// have held, and empties the new ones. Returns how many verdicts that were. Fails, and changes
// nothing, with
//   usage              the archive has a segment, or the database is on a server
//   ledger_rewritten   the ledger, or a stored verdict, is not what this node wrote
//   io
Result<std::uint64_t> downgrade_format(store::Store& store, ledger::Ledger& ledger,
                                       const ed25519::SigningKey& identity,
                                       const ledger::Progress& progress);

}  // namespace quorate::node
