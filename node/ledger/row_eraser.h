// Erases the rows that stand for records, within one transaction of the caller's. In a file each goes at
// once. On a server texts are gathered, since a round trip for each would keep the other replicas
// waiting. Inside node/ledger only.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "node/ledger/erasure.h"
#include "node/store/store.h"

namespace quorate::ledger {

class RowEraser {
 public:
  // Both outlive it. `erased` has counted everything once finish() has returned.
  RowEraser(store::Store& store, Erased& erased)
      : store_(store), erased_(erased), gathers_(store.database().server() != nullptr) {}

  // What stands for one record in other tables than `text`, but for its profile. `may_be_veiled`: it is
  // from before layout 4. The leaves ascend from call to call.
  [[nodiscard]] Status erase_beside(std::uint64_t index, const record::Record& record,
                                    bool may_be_veiled);
  [[nodiscard]] Status erase_statement(const Hash& request_id);
  [[nodiscard]] Status erase_veiled(const Hash& veil);
  // A leaf's row of `text`.
  enum class Counted { no, yes };
  [[nodiscard]] Status erase_texts(std::uint64_t index, Counted counted);

  // Once, before the commit.
  [[nodiscard]] Status finish();

 private:
  struct Stretch {
    std::uint64_t from;
    std::uint64_t to;
    Counted counted;
  };

  [[nodiscard]] Status erase_stretch(const Stretch& stretch);
  [[nodiscard]] Status erase_by_hashes(const std::string& sql, const std::set<Hash>& hashes);

  store::Store& store_;
  Erased& erased_;
  bool gathers_;
  std::set<Hash> statements_;
  std::set<Hash> veils_;
  std::vector<Stretch> stretches_;
};

}  // namespace quorate::ledger
