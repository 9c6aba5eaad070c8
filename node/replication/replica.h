// One of the processes that are a node together, on a database that they share. They take turns at
// the server's lock, and none serves from a database that lacks a commit which any of them has
// acted on. docs/protocol/replicas.md has the rules and their reasons.
//
//   QUORATE_TRY(const Replica::LockedTransaction turn,
//       replica->begin(settings, Length::usual, clock_ms));
//   ...                                // read again what is stale; any number of transactions
//   QUORATE_CHECK(replica->end());     // only now may anything of the turn leave the process
//
// Outside of a turn no transaction begins. Each commit is noted in a file of this replica's own
// before commit() returns. Once a commit has failed, so do all later ones of that turn, and end().
//
// An idle replica takes a turn each second, and writes its row no more often unless its state
// changes. It waits 2 s for the lock. The server ends the connection of a holder that is idle for
// 10 s. That is 120 s in a ceremony's step, which may wait for the token, and in a first turn or
// after a failed one, which verify all revocation lists again.
//
// The keeper is the first by name of those that serve. It deletes a rate limit's row only 120 s
// after the limit has refilled, so that a fast clock does not refill it for a slow one. A replica
// that was away until the ledger's end that it knows was archived may need the archive to prove.
//
// LockedTransaction::may_set_settings is narrow for two reasons. The others may have been locked
// out together with this replica. And one that was refused for old files must not put them in force
// when the others next fall silent.
//
// All replicas use one token. One that does not see a share's key yet answers
// `custody_unavailable`, records nothing, and looks again each second. One that has lost the lock
// may make a key that another has made too. That is harmless: a share opens under the key that
// sealed it, and both are destroyed with the epoch, once a commit has confirmed its end.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/base/entropy.h"
#include "node/ledger/ledger.h"
#include "platform/sql/database.h"
#include "proto/wire/health.h"

namespace quorate::replication {

struct Own {
  std::string name;     // among the node's replicas: encoding::is_name()
  std::string release;  // of this program
  // Where its proof file is, `replica-NAME.proof`: reached through the database's files().
  std::filesystem::path folder;
};

// What must be read again, since another replica has changed it, or a turn has failed.
struct Stale {
  bool ledger = false;  // Replica has told the Ledger. Set after any commit of another replica
  bool roots = false;   // with ceremonies, consents, marks, retirements, hand-overs, seen clients
  bool trust = false;   // lists, batches, bundles
  bool inbox = false;
  bool cards = false;

  static constexpr Stale all() { return {true, true, true, true, true}; }
  Stale& operator|=(const Stale& other);
};

// How long a replica may be silent in its turn before the server takes the lock from it. A turn
// that is known to find everything stale gets as long as a ceremony's.
enum class Length { usual, ceremony };

class Replica {
 public:
  // A replica that has had no turn for so long counts as silent.
  static constexpr std::uint64_t silent_ms = 10'000;
  // From the server's clock, so two replicas may be twice as far apart.
  static constexpr std::uint64_t max_clock_difference_ms = 60'000;

  // Reads the proof file, or makes one. Does not ask the server. Fails with `io`, and with
  // `configuration` for a bad name, or a file that is damaged or another replica's. The first three
  // outlive the replica, and `database` has a server().
  static Result<std::unique_ptr<Replica>> open(sql::Database& database, ledger::Ledger& ledger,
                                               Entropy& entropy, Own own);
  ~Replica();
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  struct LockedTransaction {
    // Since the last turn that was given. Everything at the first, after one that failed, and on a
    // new connection.
    Stale stale;
    // The node's; zeros where none were ever set. If they are not those that were given, the caller
    // sets its own, or writes nothing and refuses with `busy`.
    ledger::Hash settings{};
    // All other replicas that have the node's are silent. For `silent_ms` after this one could not
    // get the lock, none counts as silent. Never again once one of them was heard after this
    // process's first turn.
    bool may_set_settings = false;
    bool is_keeper = false;  // this replica prunes, erases and archives: one at a time does
  };
  // Takes the lock, and gives the proof that is due. `settings` is the hash of this replica's
  // policy and of who may connect and administer. Where it fails the lock is not held, and faults()
  // says why:
  //   ledger_unavailable   no usable server or proof file; replicas have yet to give their proofs,
  //                        or to note this one; another replica has its name, or a later process
  //                        its place
  //   rolled_back          a replica knows a commit that the database lacks
  //   busy                 another replica keeps the lock; or the clock is not the server's
  Result<LockedTransaction> begin(const ledger::Hash& settings, Length length,
                                  std::uint64_t clock_ms);
  // Makes these the node's settings, within a transaction of the caller's.
  Status set_settings(const ledger::Hash& settings);
  // Gives the lock back. If the turn has committed nothing it commits first: what it read may come
  // from a commit that no standby has. Fails with `ledger_unavailable`.
  Status end();

  // As the last begin() and end() found things; neither asks the server. The reason why this
  // replica refuses, if any, and warnings about others.
  std::vector<wire::HealthFault> faults() const;
  std::vector<wire::ReplicaHealth> all() const;

 private:
  class LockedTransactions;
  explicit Replica(std::unique_ptr<LockedTransactions> transactions);
  std::unique_ptr<LockedTransactions> transactions_;
};

// What a commit means to the other replicas, by the tables that it changed.

// The bits of the column `topics`. Replicas of two releases read each other's, so none is ever
// given another meaning.
using Topics = std::uint64_t;
inline constexpr Topics topic_roots = 1;
inline constexpr Topics topic_trust = 2;
inline constexpr Topics topic_inbox = 4;
inline constexpr Topics topic_cards = 8;
// Also those that a later release may know.
inline constexpr Topics all_topics = ~Topics{0};

// None: the commit is routine, and needs no row in `change`. A table that is not known here has all
// topics.
std::optional<Topics> topics_of(const std::set<std::string>& tables);

// A topic that is not known here makes everything stale.
Stale stale_after(Topics topics);

}  // namespace quorate::replication
