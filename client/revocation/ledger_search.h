// Searches the nodes' ledgers for the names and certificates of those who are revoked, and says
// whether enough was read to have found them all. The caller brings the records.
//
// ledger_coverage.h says how many ledgers it takes, persons.h who is who, ownership.h whose a
// certificate is, and ledger_certificates.h what is entered for it.

#pragma once

#include "client/revocation/known_people.h"
#include "client/revocation/search_terms.h"

namespace quorate::trust {

// What `ledger.text` returns must live until this returns.
using SeeRecord = std::function<void(const Ledger& ledger, const record::Record& record)>;
// Shows all records of one ledger before those of the next, and the same ones whenever it is called.
using ReadLedgers = std::function<Status(const SeeRecord& visit)>;

// Says which records are needed. If it fails, or is not called, all are.
using ChooseRecords = std::function<Status(const Select& select)>;
using OpenLedgers = std::function<ReadLedgers(const ChooseRecords& choose)>;

// Enough to say whom these names mean. It shows the records to `coverage` too, unless that is null.
Result<Witnesses> read_witnesses(const OpenLedgers& open, const Names& names,
                                 LedgerCoverage* coverage = nullptr);

struct SearchReport : Certificates::Entries {
  std::vector<revocation::Gap> all_gaps = {};  // also of roots in which nothing is sought
  KnownPeople people = {};
  Persons persons = {};
};
// Adds the names that it finds to `sought.other_names`. Repeat it while `needs_another_search` is set:
// only the next search reads all past logins under those names, so only the last has every doubt.
// Without a room it does no I/O, and memory grows with the ledgers. Fails as reading does, or with `io`.
Result<SearchReport> search_ledgers(Sought& query, const SearchedRoots& roots, std::uint64_t now_s,
                                    const OpenLedgers& open, const revocation::Counted& counted,
                                    const spill::Capacity& capacity = {});

// Serials and request ids that a person typed. With one wrong digit an entry revokes nothing, and
// nobody would notice.
struct TypedId {
  enum class Verdict {
    known,      // or it was not typed
    unchecked,  // no ledger has it, and it is entered: insisted on, or the ledgers can't tell
    unknown,    // refused
    mistyped,   // refused: it is another form of a known X.509 serial
  };
  Verdict verdict;
  std::string meant = {};  // of `mistyped`: `ROOT:SERIAL`
};
// `open_roots`: those that may have certificates which are in none of these ledgers, because their
// keys were imported, or other quorums hold them. `report` must come from a search that sought the
// reading, with its `as_decimal` among the other serials.
TypedId check_typed_id(const Reading& reading, const SearchReport& report,
                       const std::set<statement::RootId>& open_roots);

}  // namespace quorate::trust
