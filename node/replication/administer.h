// What the operator's commands do to the replicas' tables. `database` has a server(). Except for
// origin_of() and list(), the caller holds its lock, and no Replica watches this Database.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/replication/replica.h"
#include "platform/sql/database.h"

namespace quorate::replication {

// Within a transaction of the caller's. No replica serves from the database until enable().
// `origin` is that of the node's ledger. `copy` is random: the move that fills the database knows
// it by that.
using CopyId = ByteArray<16>;
Status create_tables(sql::Database& database, const std::string& origin, const CopyId& copy);
// Within a transaction of the caller's, for a move that begins again. Those that are there.
Status drop_tables(sql::Database& database);

struct Origin {
  std::string origin;
  CopyId copy;
  bool is_enabled;
};
// None: the database has no such tables.
Result<std::optional<Origin>> origin_of(sql::Database& database);

// In a transaction of its own; it may be repeated. `first` becomes a replica that knows the ledger
// as it is now, with a proof file. Fails with `rolled_back` where it has such a file already, and
// that knows commits which the database lacks.
Status enable(sql::Database& database, ledger::Ledger& ledger, Entropy& entropy, const Own& first);

// Those that were not struck off, by name. `server_ms` is the server's clock.
Result<std::vector<wire::ReplicaHealth>> list(sql::Database& database, const Bytes& run,
                                              std::uint64_t server_ms);
// The same, with the run of the server in which it was read. What an operator has agreed to on
// seeing it does not hold in another run.
struct Listing {
  std::vector<wire::ReplicaHealth> all;
  Bytes run;
};
Result<Listing> list(sql::Database& database, const sql::Server::Locked& locked);

// For a command that is about to write. Fails as Replica::begin() does, unless every replica has
// proved in this run of the server that the database lacks nothing. An old primary says that, too:
// so where `own` has a proof file, the database must also have its round or a later one, and all
// that it knows. `ledger` was read under the lock. Writes nothing, and fails with `configuration`
// for a damaged file.
Status check_proved(sql::Database& database, const Bytes& run, ledger::Ledger& ledger,
                    const Own& own);

// The others no longer wait for this replica's proof. In a transaction of its own. Fails with
// `usage` and the way out where there is no such replica, where it is not silent, and where it has
// found commits missing.
Status strike_off(sql::Database& database, const std::string& name, std::uint64_t server_ms);

// Before and after a command changes stored data: each replica reads everything again. In a
// transaction of its own.
Status note_change(sql::Database& database, Entropy& entropy);

}  // namespace quorate::replication
