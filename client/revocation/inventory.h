// Lists the certificates that the quorum has issued. A node records only the requests that it was
// sent, so the ledgers must be merged into one item per certificate. The caller supplies the
// records, as for client/revocation/ledger_search.h. Data that does not fit in memory goes to
// temporary files, as `capacity` allows.
//
//   Inventory inventory(roots, now_s, since_s, capacity);
//   for (each copy of a ledger)
//     for (each record, in order) inventory.see(ledger, record);
//   QUORATE_TRY(const Listing listing, inventory.finish(is_revoked));
//
// Certified names and dates come from the statement, whose hash is the request id, so no node can
// alter them. A malicious node can, however, invent an approval or omit a real one. The two cases
// look alike, so a certificate with fewer than a threshold of approvals is listed as unconfirmed.
// It is listed even if the other nodes recorded refusals, because a malicious node can sign and
// still record a refusal.

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/issued_certificate.h"
#include "client/revocation/ledger_search.h"

namespace quorate::revocation {

struct Listing {
  Issued certificates;
  std::vector<Gap> gaps = {};  // reasons why certificates or their names may be missing
};

// Returns true if the newest revocation lists have this entry.
using IsRevoked = std::function<bool(statement::RevocationType type, const std::string& value)>;

class Inventory {
 public:
  // Uses only `pasts` and `node_names` of `roots`. Certificates that expired before `since_s` are
  // omitted.
  Inventory(const SearchedRoots& roots, std::uint64_t now_s, std::uint64_t since_s,
            const containers::Capacity& capacity = {});

  // Processes one record. Pass all records of one ledger before those of the next.
  void see(const revocation::Ledger& ledger, const ledger::Record& record);

  // Returns the merged listing. Call it once, after the last record. Fails with `io`.
  Result<Listing> finish(const IsRevoked& is_revoked);

 private:
  struct Root {
    std::string name;
    CertificateKind kind;     // the kind to assume if a statement was erased
    std::string fingerprint;  // a KRL that lists this key revokes all of the root's certificates
  };
  struct Approval {
    std::size_t ledger;  // index into `ledgers_`
    std::uint64_t epoch;
    std::string person;
  };
  struct Request {
    std::optional<InventoryEntry> certificate = {};  // none until a ledger approves it
    std::vector<Approval> approvals = {};            // one for each ledger
    std::set<std::size_t> refusals = {};             // indexes into `ledgers_`
    // True if some approval shows that the request does not belong in the listing. Without this
    // flag, a ledger that has erased the statement would bring the request back.
    bool is_left_out = false;
  };
  using Id = std::pair<statement::RootId, statement::RequestId>;
  // One verdict of one ledger.
  struct Decision {
    Id id;
    bool is_approval;
    Approval approval;  // for a refusal, only `ledger` is used
    // Empty for a refusal, and for an approval that the inventory omits: its certificate expired
    // before `since_s_`, or is not of the kind that this root issues.
    std::optional<InventoryEntry> certificate = {};

    friend auto spilled_fields(Decision& decision) {
      return std::tie(decision.id.first, decision.id.second, decision.is_approval,
                      decision.approval.ledger, decision.approval.epoch, decision.approval.person,
                      decision.certificate);
    }
  };
  // How well the ledgers show that a certificate was signed, from weakest to strongest: only
  // non-members approved it; too few members did; enough did if the unread ledgers also have it; a
  // threshold did.
  enum class Support { none, too_few, possible, threshold };

  static void merge(Request& request, Decision decision);
  void list(const Id& id, Request request, const Coverage& coverage, const IsRevoked& is_revoked,
            Listing& listing);
  Support support_of(const Id& id, const Request& request, const Coverage& coverage) const;
  CertificateState state_of(const Id& id, const InventoryEntry& certificate,
                            const IsRevoked& is_revoked) const;

  revocation::LedgerCoverage coverage_;
  std::uint64_t now_s_;
  std::uint64_t since_s_;
  std::map<statement::RootId, Root> roots_;
  std::vector<revocation::Ledger> ledgers_;
  containers::Capacity capacity_;
  containers::Sorted<Decision> decisions_;  // sorted by root and request id
  // By root name: the number of certificates that may be valid but whose statements were erased.
  std::map<std::string, std::size_t> erased_;
  // For each root that is not in `roots_`, the ledgers that approved a certificate that may be
  // valid.
  std::map<statement::RootId, std::set<std::size_t>> unknown_roots_;
};

// Returns the validity periods of server and CA certificates in the Prometheus text format
// (docs/reference/metrics.md). Each name is represented by its newest certificate that is neither
// expired nor revoked. A certificate that is unconfirmed or not yet valid is used only if there is
// no other. If several CAs share a name, the one that expires first is used. Fails with `io`.
Result<std::string> inventory_metrics(const Listing& listing, std::uint64_t now_s);

}  // namespace quorate::revocation
