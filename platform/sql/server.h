// What a database has beside SQL where several processes share it: a connection that can be lost, and
// one lock. PostgreSQL is such a server, and the simulator plays one.
//
// The lock belongs to the connection, and outlasts commits. Only connect() and lock() make a
// connection. So once it is lost every statement fails until one of those is called, and nothing is
// ever written on a new connection in the belief that the lock is still held.

#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::store {

class Server {
 public:
  // Does nothing where there is a connection. Fails with the cause and the way out:
  //   configuration   a wrong password, no such database, TLS that is not verified, settings that lose
  //                   commits
  //   io              the server can't be reached, or is read-only
  // For a second after a failure it fails at once, in the same way.
  [[nodiscard]] virtual Status connect() = 0;

  struct Patience {
    std::uint64_t wait_ms;  // for the lock
    std::uint64_t idle_ms;  // the server ends a connection that is silent so long with the lock
  };
  struct Locked {
    std::uint64_t connection = 0;  // higher for each new one
    // Differs after a start of the server, on a standby that was promoted, and in a restored copy.
    Bytes run;
    std::uint64_t time_ms = 0;  // the server's clock
  };
  // Connects if need be, also where the old connection turns out to be dead. Checks the server's
  // settings each time. Fails as connect() does, and with `busy` where another process kept the lock.
  // Neither within a transaction nor with the lock held.
  [[nodiscard]] virtual Result<Locked> lock(const Patience& patience) = 0;
  // Does nothing where it is not held. Not within a transaction.
  virtual void unlock() = 0;
  // Asks the server whether this process still has the lock. Fails with `io` where not.
  [[nodiscard]] virtual Status check_lock() = 0;

  // Those in which the open transaction has inserted, changed or deleted a row.
  [[nodiscard]] virtual Result<std::set<std::string>> changed_tables() = 0;

  // Until the connection ends, all queries see the database as it is now, and nothing can be written.
  // For a command that reads for long while replicas go on. Not with the lock held.
  [[nodiscard]] virtual Status read_snapshot() = 0;

 protected:
  virtual ~Server() = default;
};

}  // namespace quorate::store
