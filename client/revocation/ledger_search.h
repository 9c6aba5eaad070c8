// Revoking a person takes more than listing the name that the user typed: the person may have other
// names, keys and valid certificates. This search finds them in the nodes' ledgers, and reports
// whether enough was read to have found them all. The caller supplies the records through
// callbacks.
//
// The search first resolves names to people, and then collects their certificates. Its rules are
// in:
// - ledger_coverage.h: how many ledgers must be read,
// - persons.h: which names and keys belong to one person,
// - ownership.h: who requested a certificate,
// - ledger_certificates.h: which list entry revokes a certificate.

#pragma once

#include "client/revocation/known_people.h"
#include "client/revocation/search_terms.h"

namespace quorate::revocation {

// Receives one record. Pointers from `ledger.text` must stay valid until this callback returns.
using RecordVisitor = std::function<void(const Ledger& ledger, const ledger::Record& record)>;
// Passes records to `visit`, finishing one ledger before it starts the next. Every call must
// deliver the same records, because a search may make several passes.
using ReadLedgers = std::function<Status(const RecordVisitor& visit)>;

// Tells an index, through `select`, which records the search needs. If this callback fails or is
// never called, all records must be delivered.
using ChooseRecords = std::function<Status(const Select& select)>;
// Returns a reader that delivers at least the records that `choose` selects.
using OpenLedgers = std::function<ReadLedgers(const ChooseRecords& choose)>;

// Reads the policies and logins that are needed to resolve `names` to people. The records are also
// passed to `coverage`, unless it is null.
Result<PeopleSources> read_people_sources(const OpenLedgers& open, const Names& names,
                                          LedgerCoverage* coverage = nullptr);

struct SearchReport : Certificates::Entries {
  std::vector<Gap> all_gaps = {};  // all coverage gaps, even if irrelevant to the query
  KnownPeople people = {};
  Persons persons = {};
};
// Runs one search, and adds the names that it finds to `query.other_names`. Repeat it while
// `found.needs_another_search` is set. Only the next search reads all past logins under the new
// names, so only the last report has every doubt.
//
// With the default `capacity` it uses no temporary files, and memory grows with the ledgers. Fails
// with the reader's error, or with `io`.
Result<SearchReport> search_ledgers(CertificateQuery& query, const SearchedRoots& roots,
                                    std::uint64_t now_s, const OpenLedgers& open,
                                    const revocation::Counted& counted,
                                    const containers::Capacity& capacity = {});

// The result of checking a typed serial or request id against the ledgers. Without the check, one
// wrong digit would silently produce an entry that revokes nothing.
struct TypedId {
  enum class Verdict {
    known,      // accepted: a ledger has the id, or it was not typed by hand
    unchecked,  // accepted though not found: the user insisted, or the ledgers may lack it
    unknown,    // refused: no ledger has the id
    mistyped,   // refused: it is a known X.509 serial with the wrong root or number base
  };
  Verdict verdict;
  std::string meant = {};  // for `mistyped`, the known certificate as `ROOT:SERIAL`
};
// Checks `reading` against `report`, which must come from a search that had the reading in
// `revoked` and its `as_decimal` in `other_serials`. `open_roots` are the roots that may have
// certificates in none of these ledgers, because their keys were imported or other quorums hold
// them.
TypedId check_typed_id(const Reading& reading, const SearchReport& report,
                       const std::set<statement::RootId>& open_roots);

}  // namespace quorate::revocation
