// Searches the nodes' ledgers for the certificates of those who are revoked, and says whether enough
// ledgers were read to have found them all. The caller brings the records.
//
//   const auto read = [&](const SeeRecord& see) -> Status {
//     for (each copy of a ledger)
//       for (each record, in order) see(ledger, record);
//   };
//   QUORATE_TRY(report, LedgerSearch({revoked}, roots, now_s, room).run(read, counted));
//
// ledger_coverage.h says how many ledgers it takes, persons.h who is who, persons.h whose a certificate is, and
// ledger_certificates.h what is entered for it.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "client/revocation/issued_certificate.h"
#include "client/revocation/ledger_certificates.h"
#include "client/revocation/ledger_coverage.h"
#include "client/revocation/persons.h"

namespace quorate::trust {

struct SearchedRoots {
  std::vector<RootPast> pasts;  // those that sign no certificates are passed over
  RootIds ssh = {};             // that sign SSH certificates
  X509Roots x509 = {};
  NodeNames node_names = {};  // for members of whose ledgers there is no copy
};

// What `ledger.text` returns must live until this returns.
using SeeRecord = std::function<void(const Ledger& ledger, const record::Record& record)>;
// Shows all records of one ledger before those of the next, and the same ones whenever it is called.
using ReadLedgers = std::function<Status(const SeeRecord& see)>;

class LedgerSearch {
 public:
  // Without a room it does no I/O, and its memory grows with the ledgers.
  LedgerSearch(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s,
               const spill::Capacity& room = {});
  LedgerSearch(const LedgerSearch&) = delete;
  LedgerSearch& operator=(const LedgerSearch&) = delete;
  LedgerSearch(LedgerSearch&&) = default;
  LedgerSearch& operator=(LedgerSearch&&) = default;
  ~LedgerSearch() = default;

  struct Report : Certificates::Entries {
    std::vector<revocation::Gap> all_gaps = {};  // also of roots in which nothing is sought
    KnownPeople people = {};
    Persons persons = {};
  };
  // Call it once. It reads the ledgers a second time only if they differ about a certificate that is
  // sought. Fails as `read` does, and with `io`.
  Result<Report> run(const ReadLedgers& read, const revocation::Counted& counted);

 private:
  void add_other_names(Report& report) const;
  void see(const Ledger& ledger, const record::Record& record);
  Result<Report> finish(const revocation::Counted& counted);

  std::map<std::string, std::uint64_t> sought_people_;  // to the ends of their entries
  std::vector<Coverage::Epoch> newest_epochs_;          // of all roots
  std::set<std::string> spared_;
  LedgerCoverage coverage_;
  Witnesses witnesses_;
  Certificates certificates_;  // points into `witnesses_`
  KnownPeople people_;
  std::map<ed25519::Point, Bytes> newest_policies_;
};

// Serials and request ids that a person typed. With one wrong digit an entry revokes nothing, and
// nobody would notice.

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
