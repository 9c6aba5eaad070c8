// Searches the nodes' ledgers for the certificates of those who are revoked, and says whether enough
// ledgers were read to have found them all. It does no I/O: the caller brings the records.
//
//   LedgerSearch search({revoked}, roots, now_s);
//   for (each copy of a ledger)
//     for (each record, in order) search.see(ledger, record);
//   const revocation::Found found = search.finish(counted).found;
//
// ledger_coverage.h says how many ledgers it takes, ownership.h whose a certificate is, and
// certificates.h what is entered for it.

#pragma once

#include "client/revocation/found.h"
#include "client/trust/certificates.h"
#include "client/trust/ledger_coverage.h"

namespace quorate::trust {

struct SearchedRoots {
  std::vector<RootPast> pasts;  // those that sign no certificates are passed over
  RootIds ssh = {};             // that sign SSH certificates
  X509Roots x509 = {};
  NodeNames node_names = {};  // for members of whose ledgers there is no copy
};

class LedgerSearch {
 public:
  LedgerSearch(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s);
  LedgerSearch(const LedgerSearch&) = delete;
  LedgerSearch& operator=(const LedgerSearch&) = delete;
  LedgerSearch(LedgerSearch&&) = default;
  LedgerSearch& operator=(LedgerSearch&&) = default;
  ~LedgerSearch() = default;

  // All records of one ledger come before those of the next. What `ledger.text` returns must live
  // until this returns.
  void see(const Ledger& ledger, const record::Record& record);

  struct Report : Certificates::Entries {
    std::vector<revocation::Gap> all_gaps = {};  // also of roots in which nothing is sought
    KnownPeople people = {};
  };
  // Call it once, after the last record.
  Report finish(const revocation::Counted& counted);

 private:
  LedgerCoverage coverage_;
  Witnesses witnesses_;
  Certificates certificates_;  // points into `witnesses_`
  KnownPeople people_;
  std::map<ed25519::Point, Bytes> newest_policies_;
};

}  // namespace quorate::trust
