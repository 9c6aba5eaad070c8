// ledgers/NODE: the newest checkpoint of each node's ledger that this client has seen. A ledger
// only grows, so one that is smaller than before, or another of the same size, was put back or
// rewritten. ledgers/IDENTITY.contradiction then keeps the proof until somebody clears it, since
// such a ledger soon grows past what was seen. That a larger one begins with the smaller, only a
// pull shows.

#pragma once

#include <map>
#include <string>

#include "client/home/home.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "proto/ledger/checkpoint.h"

namespace quorate::home {

struct LedgerOwner {
  std::string node;    // the name in the roster
  std::string origin;  // ledger::origin_of(quorum, node)
  ed25519::Point identity;
};

// What the home had seen at one moment.
struct SeenNotes {
  std::map<std::string, std::string> by_node = {};
  bool is_complete = false;  // else a node that is missing here may have had a note
};

class SeenLedgers {
 public:
  explicit SeenLedgers(const Home& home) : folder_(home.ledgers()) {}

  // For see(). Take them before the nodes are asked.
  SeenNotes notes() const;
  // Reads a node's note, compares it with what was seen, and remembers it where it is larger. A
  // larger one that is not in `before_asking` does not count against it: another command of this
  // home may have got a later answer. Fails as ledger::open_note() does, with `io`, and with
  //   ledger_rewritten   it is smaller than one seen before asking, or another of the same size as
  //                      one seen: what was seen stays, the message names both, and `contradicted`
  //                      gets the other note. From then on it fails so for any note
  Result<ledger::Checkpoint> see(const LedgerOwner& owner, const std::string& note,
                                 const SeenNotes& before_asking,
                                 std::string* contradicted = nullptr) const;
  // The note that was seen; empty where none was.
  Result<std::string> seen(const LedgerOwner& owner) const;
  // The first one stays. `description` is one line.
  Status keep_contradiction(const ed25519::Point& identity, const std::string& description,
                            const std::string& proof) const;
  // Sets the contradiction aside, and forgets what was seen of that node. False if there was none.
  Result<bool> clear(const std::string& node, const ed25519::Point& identity) const;

 private:
  Path contradiction_of(const ed25519::Point& identity) const;

  Path folder_;
};

}  // namespace quorate::home
