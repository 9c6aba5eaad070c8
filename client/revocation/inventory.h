// Collects the certificates that stand in the nodes' ledgers, each once. The caller brings the records,
// as for client/revocation/ledger_search.h. What does not fit in memory goes to the room's temporary files.
//
//   Inventory inventory(roots, now_s, since_s, room);
//   for (each copy of a ledger)
//     for (each record, in order) inventory.see(ledger, record);
//   QUORATE_TRY(const Listing listing, inventory.finish(is_revoked));
//
// Names and dates come from the statement, whose hash is the request's id, so no node can change them.
// A node can add an approval to its ledger, or leave one out. Either way fewer than a threshold of
// ledgers have that certificate, and it is listed as not confirmed. That holds even if the others
// recorded refusals, since a node can sign and record a refusal.

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/issued_certificate.h"
#include "client/revocation/ledger_search.h"

namespace quorate::certs {

struct Listing {
  Issued certificates;
  std::vector<revocation::Gap> gaps = {};  // where certificates, or their names, may be missing
};

// Whether the newest revocation lists have this entry.
using IsRevoked = std::function<bool(statement::RevocationType type, const std::string& value)>;

class Inventory {
 public:
  // Of `roots` it takes `pasts` and `node_names`. Certificates that ended before `since_s` are left
  // out.
  Inventory(const trust::SearchedRoots& roots, std::uint64_t now_s, std::uint64_t since_s,
            const spill::Capacity& capacity = {});

  // All records of one ledger come before those of the next.
  void see(const trust::Ledger& ledger, const record::Record& record);

  // Call it once, after the last record. Fails with `io`.
  Result<Listing> finish(const IsRevoked& is_revoked);

 private:
  struct Root {
    std::string name;
    Kind kind;                // of a certificate whose statement was erased
    std::string fingerprint;  // of its key: a KRL with it refuses all its certificates
  };
  struct Approval {
    std::size_t ledger;  // its place in `ledgers_`
    std::uint64_t epoch;
    std::string person;
  };
  struct Request {
    std::optional<Certificate> certificate = {};  // none until a ledger approves it
    std::vector<Approval> approvals = {};         // one for each ledger
    std::set<std::size_t> refusals = {};          // ledgers
    bool is_left_out = false;  // or a ledger that erased the statement would bring it back
  };
  using Id = std::pair<statement::RootId, statement::RequestId>;
  // What one verdict says.
  struct Decision {
    Id id;
    bool is_approval;
    Approval approval;                            // of a refusal, only the ledger
    std::optional<Certificate> certificate = {};  // none if it is no certificate that is wanted

    friend auto spilled_fields(Decision& decision) {
      return std::tie(decision.id.first, decision.id.second, decision.is_approval, decision.approval.ledger,
                      decision.approval.epoch, decision.approval.person, decision.certificate);
    }
  };
  enum class Support { none, too_few, possible, threshold };

  static void merge(Request& request, Decision decision);
  void list(const Id& id, Request request, const trust::Coverage& coverage,
            const IsRevoked& is_revoked, Listing& listing);
  Support support_of(const Id& id, const Request& request, const trust::Coverage& coverage) const;
  State state_of(const Id& id, const Certificate& certificate, const IsRevoked& is_revoked) const;

  trust::LedgerCoverage coverage_;
  std::uint64_t now_s_;
  std::uint64_t since_s_;
  std::map<statement::RootId, Root> roots_;
  std::vector<trust::Ledger> ledgers_;
  spill::Capacity room_;
  spill::Sorted<Decision> decisions_;          // by request
  std::map<std::string, std::size_t> erased_;  // by root: those that may still be valid
  std::map<statement::RootId, std::set<std::size_t>> unknown_roots_;  // with who approved for them
};

// When the servers' certificates end, in the text format of Prometheus: docs/reference/metrics.md.
// Each name of a server or issuing CA has its newest certificate that has not ended and is not revoked.
// One that is not confirmed, or has not begun, counts only where there is no other. Of several CAs
// with one name, the one that ends first counts.
// Fails with `io`.
Result<std::string> metrics(const Listing& listing, std::uint64_t now_s);

}  // namespace quorate::certs
