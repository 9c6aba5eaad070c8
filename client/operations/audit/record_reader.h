// Reads from the copies of the ledgers the records that a search needs, by their indexes. If one copy can
// have no index, as in a read-only home, it reads all records of all copies, with the same result.

#pragma once

#include "client/index/index.h"
#include "client/operations/audit/ledgers.h"

namespace quorate::operations {

// Brings the copy's index up to date, and reports its progress. Fails as audit::Index::open() does.
[[nodiscard]] Result<audit::Index> open_index(const Client& client, const audit::Replica& replica);

// Says which records are needed. If it fails, all are.
using ChooseRecords = std::function<Status(const trust::Select& select)>;
ChooseRecords records_with(trust::Query query);

class RecordReader {
 public:
  using Copies = std::vector<std::reference_wrapper<const audit::Replica>>;
  // Checks each record that is chosen, and makes a damaged index anew. The copies must outlive it.
  RecordReader(const Client& client, const Copies& copies, const ChooseRecords& choose);
  RecordReader(const Client& client, const std::vector<audit::Replica>& copies,
               const ChooseRecords& choose)
      : RecordReader(client, Copies(copies.begin(), copies.end()), choose) {}

  // If not, nothing has checked the records against the copies' checkpoints.
  bool is_indexed() const { return !chosen_.empty(); }

  // Calls `take` for the chosen records of one of the copies, in order, and perhaps for more. It skips a
  // leaf that does not decode, which verifying reports. Fails with `io` and `malformed`.
  using Take = std::function<void(const ReadRecord&, const audit::Texts&)>;
  [[nodiscard]] Status read(const audit::Replica& copy, const Take& take) const;

 private:
  struct Chosen {
    audit::Index index;
    audit::Numbers numbers = {};
  };
  [[nodiscard]] Status select(const audit::Replica& copy, const trust::Query& query,
                              const trust::SeeSelected& see);

  const Client& client_;
  std::map<const audit::Replica*, Chosen> chosen_;
};

}  // namespace quorate::operations
