// Serials and request ids that a person typed. With one wrong digit an entry revokes nothing, and
// nobody would notice.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "client/revocation/ledger_search.h"

namespace quorate::trust {

class TypedIds {
 public:
  // `open_roots`: those that may have certificates which are in none of these ledgers, because their
  // keys were imported, or other quorums hold them. `report` must outlive this object, and
  // come from a search that sought each reading, with its `as_decimal` among the other serials.
  TypedIds(const LedgerSearch::Report& report, const SearchedRoots& roots,
           std::set<statement::RootId> open_roots);

  enum class Verdict {
    known,      // or it was not typed
    unchecked,  // no ledger has it, and it is entered: insisted on, or the ledgers can't tell
    unknown,    // refused
    mistyped,   // refused: it is another form of a known X.509 serial
  };
  struct Checked {
    Verdict verdict;
    std::string meant = {};  // of `mistyped`: `ROOT:SERIAL`
  };
  Checked check(const Reading& read) const;

 private:
  const LedgerSearch::Report& report_;
  std::set<statement::RootId> open_roots_;
};

}  // namespace quorate::trust
