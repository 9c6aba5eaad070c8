// Searches the nodes' ledgers for the certificates of those who are revoked, and says whether enough
// ledgers were read to have found them all. It does no I/O: the caller brings the records.
//
//   LedgerSearch search({revoked}, roots, now_s);
//   for (each copy of a ledger)
//     for (each record, in order) search.see(ledger, record);
//   const revocation::Found found = search.finish(counted).found;

#pragma once

#include "client/revocation/found.h"
#include "client/trust/certificates.h"
#include "client/trust/ledger_gaps.h"

namespace quorate::trust {

// One copy of one node's ledger.
struct Ledger {
  std::string node;  // what messages call it
  ed25519::Point identity;
  bool is_fresh;  // it was pulled to its end after the holders of the list were counted
  // The text behind a veil, the statement of a request id, the profile of a hash. Null if it was
  // erased. What it returns must live until see() returns.
  std::function<const Bytes*(const record::Hash&)> text;
};

// From ledger_gaps.h and certificates.h:
//
//   struct RootPast { std::vector<ceremony::EpochRecord> epochs; bool is_whole; };   in any order
//   struct Sought { std::vector<Revocable> revoked; bool takes_issued = false, keeps_servers = false; };
struct SearchedRoots {
  std::vector<RootPast> pasts;  // of the roots that are not retired; those that sign no certificates are passed over
  RootIds ssh = {};             // that sign SSH certificates
  X509Roots x509 = {};
};

class LedgerSearch {
 public:
  LedgerSearch(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s);

  // All records of one ledger come before those of the next.
  void see(const Ledger& ledger, const record::Record& record);

  struct Report {
    revocation::Found found;
    Certificates::Remarks remarks;  // for warnings
  };
  // Call it once, after the last record.
  Report finish(const revocation::Counted& counted);
};

}  // namespace quorate::trust
