// Keeps its own copy of one node's ledger, which it neither prunes nor erases, and holds the node to
// it. A node charges its limits with the first approval that it writes for a request. Its policy
// never changes here, so a second approval in the ledger is a second charge.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/ledger/ledger.h"
#include "node/store/store.h"
#include "proto/ledger/record.h"

namespace quorate::sim::years {

struct Breach {
  std::string property;
  std::string what;
};

// A request for an SSH certificate. Times are in unix seconds.
struct Wish {
  std::size_t number;  // from 1
  record::Hash id;
  Bytes statement;
  Bytes request;
  record::Hash root_id;
  std::uint64_t serial;
  bool has_chosen_serial;
  std::uint64_t valid_after;
  std::uint64_t valid_before;

  std::string name() const { return "#" + std::to_string(number); }
};

class Oracle {
 public:
  // 0: the node must keep all texts.
  explicit Oracle(std::uint64_t keep_texts_s) : keep_texts_ms_(keep_texts_s * 1000) {}

  void requested(const Wish& wish) { wishes_.emplace(wish.id, wish); }
  void clock_shows(std::uint64_t wall_ms);
  // Reads the leaves that are new (P23). The node's database must be readable.
  void follow(ledger::Ledger& ledger);
  // The operator has used --accept-clock: the node may have forgotten what it approved before.
  void vouched();

  // After follow(): a partial has left with this verdict (P3).
  void sent(const Wish& wish, ByteView signed_verdict);
  void refused(const Wish& wish, const Error& why, bool may_disk_fail);
  // Of a node that trusts its clock: each living certificate's serial is still taken (P23). No
  // request can be made to derive another's serial, so the store is asked.
  void check_serials(store::Serials& serials, std::uint64_t now_s);
  // Reads all leaves again, wherever they are (P3, P11), and follows.
  void audit(ledger::Ledger& ledger);
  // None is gone before its time (P11). Returns how many are gone.
  std::uint64_t check_statements(ledger::Ledger& ledger);

  std::uint64_t leaves() const { return leaves_.size(); }
  void violate(std::string property, std::string what);
  const std::vector<Breach>& breaches() const { return breaches_; }

 private:
  struct Seen {
    record::Salt salt;
    Bytes record;
    std::uint64_t time_ms;
    bool was_sent = false;
  };
  struct Approval {
    std::uint64_t first_leaf;
    bool may_be_forgotten = false;
  };

  void approved(const record::Hash& id, std::uint64_t leaf);
  void lost(std::uint64_t from);
  bool may_be_erased(std::uint64_t leaf) const;

  std::uint64_t keep_texts_ms_;
  std::uint64_t highest_clock_ms_ = 0;
  std::map<record::Hash, Wish> wishes_;
  std::map<record::Hash, Approval> approvals_;
  std::vector<Seen> leaves_;
  std::vector<Breach> breaches_;
};

}  // namespace quorate::sim::years
