// Looks up the targets of a revocation in the ledgers: whether a name exists, and which
// certificates belong to it. client/revocation/ledger_search.h decides; this pulls the ledgers and
// reads the copies.

#pragma once

#include <set>
#include <string>

#include "client/operations/audit/ledgers.h"
#include "client/revocation/ledger_search.h"

namespace quorate::operations {

struct InLedgers : revocation::SearchReport {
  bool is_cut_short = false;  // a node had more to give when the time was over
};

// A revocation may look several times. This gives each warning once, and each search also seeks the
// names that the earlier ones have found.
class LedgerLookUp {
 public:
  // `roots`: those that sign SSH certificates. `client` must outlive this object.
  LedgerLookUp(Client& client, revocation::CertificateQuery query, revocation::RootIds roots,
               revocation::X509Roots x509_roots);

  // Pulls the ledgers, and searches every copy in the home. A ledger that can't be pulled or read
  // is a warning, and may leave a gap. `counted` is empty if no holders were counted yet.
  CommandResult<InLedgers> search(PullTime time, const revocation::Counted& counted);

  // Whether pulling and searching them takes only a moment.
  bool are_short(const std::vector<rpc::NodeDescription>& answers) const;

  // The steps of search(), for other searches of the same ledgers.
  PullReport pull(PullTime time);
  CommandResult<revocation::SearchedRoots> searched_roots(const PullReport& pulled) const;
  // Of the copies that are intact now, at least the chosen records. It must not outlive this
  // object.
  revocation::ReadLedgers copies(const PullReport& pulled, const ChooseRecords& choose);
  containers::Capacity spill_capacity() const { return {client_.home().audit().string()}; }

  // What a person should know of the certificates that are entered or left.
  void warn_of(const revocation::Certificates::Remarks& remarks);

 private:
  void warn_once(const std::string& line);
  void warn_of_each(const std::vector<std::string>& things, const std::string& before,
                    const std::string& behind);

  Client& client_;
  revocation::CertificateQuery query_;
  revocation::RootIds roots_;
  revocation::X509Roots x509_roots_;
  std::set<std::string> reported_;
};

}  // namespace quorate::operations
