// Finds the certificates that must be revoked along with a person, key or request. Listing a person
// stops the nodes from signing, but existing certificates keep working: sshd's KRL cannot name
// people or requests, and an X.509 CRL cannot name keys either. Those certificates have to be found
// in the ledgers and listed individually. ledger_search.h supplies the records.
//
// A malicious node can write anything into its own ledger. That must not enable it to:
// - hide what the other ledgers say,
// - get another person's certificate revoked,
// - fill the revocation list, or
// - add an entry that prevents nodes from building a KRL from the list.
//
// These goals have two exceptions:
// - A certificate is listed on one ledger's unproven claim if nothing that was read refutes or
//   contests the claim, up to `entries_of_one_ledger` per ledger.
// - Access statements are not cross-checked at all. If one ledger attributes an unexpired approval
//   to a revoked person, the verdict's document hash is listed as a `request` entry. A malicious
//   node can thus add any hash, such as that of another person's statement or request. It can also
//   use up `max_accesses`, which crowds out the ledgers that are read later and causes a gap.
//
// A list has capacity for about 5,000 certificates, and people get a new one every day or hour. So
// only unexpired certificates are listed. An SSH certificate stays listed until an hour after its
// expiry. If every node has erased the expiry, the longest validity that the profile allows is
// assumed, or a year if that is unknown too. If more than 16 of a person's SSH certificates are for
// one key, nobody else uses that key, and the key signed the request for one of them, the key is
// listed instead.
//
// Only the certificates that match the query stay in memory. A summary of every other certificate
// is sorted in temporary files, because it may share a key or serial with a match, or may belong to
// a revoked person whose name was erased.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/ownership.h"
#include "client/revocation/revocable_x509.h"
#include "platform/containers/external_sort.h"

namespace quorate::revocation {

// If a revoked person has more SSH certificates than this for one key, the key may be listed
// instead. `key_in_place_of()` has the other conditions.
inline constexpr std::size_t certificates_of_a_key = 16;
// The maximum number of certificates that are listed on the unproven claim of one ledger. Whatever
// was signed was approved by a threshold of nodes, which is at least two. So a lone claim is either
// invented, or true while the other ledgers could not be read. The limit allows for the second case
// without letting the first fill the list.
inline constexpr std::size_t entries_of_one_ledger = 100;
// The maximum number of unexpired access statements that a search collects. Reaching it is reported
// as a gap.
inline constexpr std::size_t max_accesses = 500;

// Returns true if `record` is a verdict that approves an SSH or X.509 certificate.
bool is_certificate(const ledger::Record& record);
// Returns the time after which no gateway accepts the access statement that `verdict` approves, or
// 0 if the verdict approves no access statement.
std::uint64_t access_end_s(const ledger::Verdict& verdict);

// A certificate as one approving verdict describes it. Where verdict and statement differ, the
// statement is used: its hash is the request id, so the node cannot have altered it. A root's own
// certificate has the plain kind `x509`.
struct Approved : InventoryEntry {
  statement::Kind requested_kind = {};
  ByteView statement = {};   // empty if it was erased
  std::string summary = {};  // the certified names, formatted for messages
};
// Reads the certificate that `record` approves. `record` must be a verdict, and the result's
// `statement` points into the bytes that `text` returned.
//
// If the statement is missing or unusable, the result has `is_erased` set, the kind `erased_kind`
// and the latest possible expiry. Returns nullopt if the statement does not request a certificate
// of the verdict's root, or if a verdict without a statement claims to be for the root's own
// certificate.
std::optional<Approved> read_approval(const ledger::Record& record, const FindText& text,
                                      CertificateKind erased_kind = CertificateKind::x509);

// The roots that a search covers.
struct SearchedRoots {
  // The known epochs of each root. `LedgerCoverage` ignores roots that sign no certificates.
  std::vector<RootPast> pasts;
  RootIds ssh = {};  // the roots that sign SSH certificates
  X509Roots x509 = {};
  NodeNames node_names = {};  // display names for members without a ledger copy
};

// The query of a ledger search: what the user revokes, and with which options.
struct CertificateQuery {
  std::vector<Revocable> revoked;
  bool takes_issued = false;   // also revoke certificates requested with a revoked key
  bool keeps_servers = false;  // leave a person's SSH host and X.509 server certificates valid
  // Alternative readings of serials that the user typed. They are looked up for
  // `Remarks::x509_serials`, but are not revoked.
  std::set<x509::Serial> other_serials = {};
  // Names that the user has declared to be other people, whatever the ledgers suggest.
  std::set<std::string> spared = {};
  // The revoked people's names and keys that searches have found so far.
  Names other_names = {};
  // Set if an index selects the records. It holds the requests for which the records of all ledgers
  // are selected. Certificates of other requests are ignored, because one ledger's claim would
  // appear uncontested merely because the other records were not read.
  std::optional<std::set<ledger::Hash>> wholly_shown = {};

  Names people() const;  // Returns the people in `revoked` together with `other_names`.
};

// Collects certificates from ledger records and chooses their list entries. Call `see()` for every
// record, then `needs_another_pass()` once, then `see()` for every record again if it returned
// true, and finally `add_entries()`.
class Certificates {
 public:
  Certificates(const CertificateQuery& query, const SearchedRoots& roots, std::uint64_t now_s,
               const containers::Capacity& capacity);

  // Processes one record of the ledger `source`, which must outlive this object. An approval counts
  // as a certificate, although the signature may never have been completed.
  void see(const ledger::Record& record, const PeopleSource& source, const FindText& text);
  // Returns true if the caller must pass all records to `see()` a second time. That happens if a
  // certificate matches the query although one of its approvals did not, and was stored only as a
  // summary. Fails with `io`.
  Result<bool> needs_another_pass();

  // Findings for the user, beyond the entries themselves. Strings from ledgers have been made
  // printable, and certificates are written as `ROOT:SERIAL`.
  struct Remarks {
    // Maps an entry's value to a description, such as who requested the certificate and for which
    // names. It has every serial and request that the user named and a ledger contains, even if
    // expired.
    std::map<std::string, std::string> about = {};
    // The X.509 certificates that match the query, by serial and regardless of root. They show what
    // the user meant by a serial with the wrong root or number base.
    std::map<x509::Serial, std::string> x509_serials = {};
    // Roots with a certificate whose serial is lost: the requester chose it (`ssh-keygen -z`) and
    // the statement was erased.
    std::set<statement::RootId> with_erased_serials = {};

    // By node name: how many certificates the node falsely attributes to the revoked people.
    std::map<std::string, std::size_t> refuted = {};
    // The number of matching certificates that get no entry because their root is unknown.
    std::size_t of_unknown_roots = 0;
    // The number of certificates that were requested with a revoked key and stay valid.
    std::size_t issued = 0;
    // Keys that the revoked people once had, and that are not revoked.
    std::vector<std::string> former_keys = {};
    // The names in the X.509 server and CA certificates that get an entry.
    std::set<std::string> servers = {};
    // The certificates that stay valid because of `keeps_servers`, each with its names.
    std::vector<std::string> kept_servers = {};
    // True if an X.509 certificate that the user named by file or serial is a root's own.
    bool names_roots_own = false;
    // Other X.509 certificates, such as renewals, for the key of one that the user named by file or
    // serial. They stay valid.
    std::vector<std::string> of_same_keys = {};
    // For each root, the latest expiry among its unexpired certificates.
    std::map<statement::RootId, std::uint64_t> last_ends = {};
  };
  struct Entries {
    // The entries, gaps and doubts. Entries for certificates are in list order, followed by those
    // for access statements. A key that somebody else also uses never replaces its certificates.
    revocation::Found found = {};
    // The subset of `found.certificates` that no further ledger could show to be somebody else's.
    std::vector<statement::RevocationEntry> certain = {};
    Remarks remarks = {};
  };
  // Decides which certificates to revoke, and adds the result to `out`. The reported gaps include
  // those of `coverage` that could conceal a match, and unexpired certificates that cannot be
  // attributed or listed because their texts were erased. Fails with `io`.
  Status add_entries(const Coverage& coverage, const PeopleSources& sources, Entries& out) const;

 private:
  class Selection;

  // Identifies a certificate. The root is part of the key because a malicious node could record a
  // real request id under another root, and that record must not merge with the honest ones.
  struct Id {
    statement::RootId root_id;
    ledger::Hash request_id;
    friend auto operator<=>(const Id&, const Id&) = default;
  };
  // What the ledgers together say about one certificate.
  struct Certificate {
    std::vector<Claim> claims = {};  // at most one per ledger and value of `Claim::Names`
    std::string entry = {};          // the list entry's value; empty if the serial was erased
    std::uint64_t until = 0;         // the expiry plus `clock_tolerance_s`
    statement::RevocationType type = statement::RevocationType::serial;  // the list entry's type
    CertificateKind kind = {};
    // True if the requester chose the serial. While the statement is unknown, one ledger's claim is
    // enough to set this.
    bool is_serial_chosen = false;
    bool is_roots_own = false;  // never listed, as servers would then refuse everybody
    bool is_issued = false;     // a revoked key signed its request
    bool is_erased = true;      // no ledger supplied the statement; the fields below are empty
    Bytes statement = {};       // stored only if `people_` is not empty
    std::string key = {};       // the certified key's fingerprint; empty for SSH hosts
    std::string names = {};
  };
  // The summary of an approval that did not match the query. The statement, names and signatures
  // are not written to the temporary files.
  struct ApprovalSummary {
    Id id;
    std::uint32_t source_index;  // index into `sources_`
    std::uint64_t epoch;
    Claim::Names names;
    Certificate certificate_info;

    friend auto spilled_fields(ApprovalSummary& brief) {
      auto& certificate = brief.certificate_info;
      return std::tie(brief.id.root_id, brief.id.request_id, brief.source_index, brief.epoch,
                      brief.names, certificate.entry, certificate.until, certificate.kind,
                      certificate.is_serial_chosen, certificate.is_roots_own, certificate.is_issued,
                      certificate.is_erased, certificate.key);
    }
  };
  using CertificateCallback = std::function<void(const Id&, const Certificate&)>;

  Certificate certificate_of(const Id& id, Approved approved, Claim claim) const;
  static void merge(Certificate& merged, Certificate incoming);
  bool is_of_concern(const Id& id, const Certificate& certificate) const;
  // Merges the summaries in `briefs_` by certificate, and calls `visit` for each in order of id.
  Status each_brief(const CertificateCallback& visit) const;
  Claim claim_of(const ledger::Record& record, const PeopleSource& source,
                 const FindText& text) const;
  static bool is_signed_by(const std::set<std::string>& keys, const Claim& claim,
                           ByteView statement);

  // The revoked people's names and keys. With `takes_issued_`, it also has the keys in `keys_`.
  std::set<std::string> people_;
  // The unexpired access statements that any ledger attributes to the revoked people: the expiry by
  // document hash.
  std::map<ledger::Hash, std::uint64_t> accesses_;
  std::set<std::string> keys_;
  std::set<ledger::Hash> requests_;
  std::set<std::string> serials_;  // the named SSH and X.509 serials, as list entry values
  std::optional<std::set<ledger::Hash>> wholly_shown_;
  bool takes_issued_;
  bool keeps_servers_;
  std::uint64_t now_s_;
  std::map<statement::RootId, std::string> root_names_;
  // with the serial of the root's certificate
  std::map<statement::RootId, x509::Serial> x509_roots_;
  std::set<x509::Serial> x509_serials_;
  std::map<Id, Certificate> certificates_;      // the certificates that match the query
  containers::Sorted<ApprovalSummary> briefs_;  // summaries of all other approvals
  std::vector<const PeopleSource*> sources_;
  bool is_second_pass_ = false;
  // The requester of each request in `requests_`, whether or not it is for a certificate.
  std::map<ledger::Hash, std::string> requesters_;
  std::map<Id, std::set<const PeopleSource*>> of_unknown_roots_;
};

}  // namespace quorate::revocation
