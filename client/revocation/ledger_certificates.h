// The certificates that stand in the nodes' ledgers, and what has to be on a revocation list so that
// sshd refuses those of people and requests that are revoked: it knows neither. The same for
// X.509, whose CRLs know no keys either. ledger_search.h feeds it.
//
// A list has room for some 5,000 certificates, and people get one every day or hour. So only those
// are entered that are still good, and where many are for one key, the key.
//
// A node can write into its ledger what it likes. It must neither hide what others say, nor have
// another person's certificate entered, nor fill the list, nor enter what keeps nodes from making a
// KRL of it.
//
// Memory holds only the certificates that concern what is sought. Of all others a few facts are
// sorted in temporary files, since they can still share a key or a serial, or hide behind erased names.
//
// An SSH certificate stays on the list until an hour after it expires. If no node kept its expiry,
// the command assumes the longest validity that its profile allows, or else a year. If more than 16
// of a person's SSH certificates are for one key that nobody else uses, and that has asked for one
// of them, the key is listed in their place.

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

namespace quorate::trust {

// Of certificates for one key: more than these, and the key is entered in their place, if it has asked for one itself.
inline constexpr std::size_t certificates_of_a_key = 16;
// A threshold of nodes, two at least, approved whatever was signed. What one ledger alone says without
// proof is true where the others could not be read, or invented: of that, so many entries are taken.
inline constexpr std::size_t entries_of_one_ledger = 100;
inline constexpr std::size_t max_accesses = 500;  // valid access statements; more are a gap

// Whether it approves an SSH or X.509 certificate.
bool is_certificate(const record::Record& record);
// If it approves an access statement: when no gateway takes that any more. Otherwise 0.
std::uint64_t access_end_s(const record::Verdict& verdict);

// What one such approval says of its certificate. The statement has the last word, since its hash is
// the request's id. A root's own certificate has the plain kind `x509`.
struct Approved : certs::Certificate {
  statement::Kind asked_kind = {};
  ByteView statement = {};   // empty if it was erased
  std::string summary = {};  // its names, for messages
};
// None if the statement asks for no certificate of the verdict's root. `erased_kind` is the kind
// to assume without a statement.
std::optional<Approved> read_approval(const record::Record& record, const FindText& text,
                                      certs::Kind erased_kind = certs::Kind::x509);

struct SearchedRoots {
  std::vector<RootPast> pasts;  // those that sign no certificates are passed over
  RootIds ssh = {};             // that sign SSH certificates
  X509Roots x509 = {};
  NodeNames node_names = {};  // for members of whose ledgers there is no copy
};

struct Sought {
  std::vector<Revocable> revoked;
  bool takes_issued = false;   // also the certificates that were requested with a revoked key
  bool keeps_servers = false;  // not a person's SSH host and X.509 server certificates
  // For Remarks::x509_serials, beside those that are revoked: what a typed serial may mean.
  std::set<x509::Serial> other_serials = {};
  std::set<std::string> spared = {};  // who are other people, whatever the ledgers suggest
  // The people's other names and keys, once a search has found them.
  Names other_names = {};
  // Where not all records are shown: the requests of which all are. Nothing is decided about others,
  // since one ledger's word would then go uncontested.
  std::optional<std::set<record::Hash>> wholly_shown = {};

  Names people() const;  // those among `revoked`, and `other_names`
};

class Certificates {
 public:
  Certificates(const Sought& query, const SearchedRoots& roots, std::uint64_t now_s,
               const spill::Capacity& capacity);

  // What was approved need not have been signed. `source` must outlive this object.
  void see(const record::Record& record, const Witness& source, const FindText& text);
  // After the last record. True if one ledger made a certificate of concern that another did not:
  // then see() all records a second time. Fails with `io`.
  Result<bool> needs_another_pass();

  // Texts from ledgers are printable in here, and certificates are written as `ROOT:SERIAL`.
  struct Remarks {
    // By an entry's value: who asked for it, and for which names. It has each serial and request that
    // was named and stands in a ledger, also if it has expired.
    std::map<std::string, std::string> about = {};
    // The X.509 certificates, of any root, with a serial that is sought: what a mistyped one means.
    std::map<x509::Serial, std::string> x509_serials = {};
    std::set<statement::RootId> with_erased_serials = {};  // chosen with `ssh-keygen -z`

    std::map<std::string, std::size_t> refuted = {};  // by node: how many it gives to them falsely
    std::size_t of_unknown_roots = 0;                 // of those who are revoked; in no entry
    std::size_t issued = 0;                           // requested with a revoked key, and left
    std::vector<std::string> former_keys = {};        // that the people once had, and that are left
    std::set<std::string> servers = {};               // names in entered X.509 certificates
    std::vector<std::string> kept_servers = {};       // each with its names
    // Of X.509 certificates that are revoked by file or serial: whether one is a root's own; and the
    // others for their keys, such as renewals, which stay good.
    bool names_roots_own = false;
    std::vector<std::string> of_same_keys = {};
    std::map<statement::RootId, std::uint64_t> last_ends =
        {};  // of each root's living certificates
  };
  struct Entries {
    // In the order of a list. A key is never entered that is somebody else's, too.
    revocation::Found found = {};
    // Of those certificates, the ones that no further ledger could show to be somebody else's.
    std::vector<statement::RevocationEntry> certain = {};
    Remarks remarks = {};
  };
  // The gaps are those of `coverage` in which something that is
  // sought could hide, and living certificates whose texts were erased. Fails with `io`.
  Status add_entries(const Coverage& coverage, const Witnesses& witnesses, Entries& out) const;

 private:
  class Selection;

  // One request id under two roots: one of the ledgers lies.
  struct Id {
    statement::RootId root_id;
    record::Hash request_id;
    friend auto operator<=>(const Id&, const Id&) = default;
  };
  struct Certificate {
    std::vector<Claim> claims = {};  // of each ledger, one of each sort at most
    std::string entry = {};          // as a list has it; empty if its serial was erased
    std::uint64_t until = 0;         // when it has expired everywhere
    statement::RevocationType type = statement::RevocationType::serial;  // of that entry
    certs::Kind kind = {};
    bool is_serial_chosen = false;  // as any ledger says, until the statement is known
    bool is_roots_own = false;      // never entered: servers would refuse everybody
    bool is_issued = false;         // a revoked key signed its request
    bool is_erased = true;          // no ledger has shown its statement, and so what follows
    Bytes statement = {};           // only where people are sought
    std::string key = {};           // its subject's fingerprint; none of SSH hosts
    std::string names = {};
  };
  // What one approval says, without the long parts.
  struct Brief {
    Id id;
    std::uint32_t witness;  // its place in `witnesses_`
    std::uint64_t epoch;
    Claim::Names names;
    Certificate one;

    friend auto spilled_fields(Brief& brief) {
      auto& certificate = brief.one;
      return std::tie(brief.id.root_id, brief.id.request_id, brief.witness, brief.epoch,
                      brief.names, certificate.entry, certificate.until, certificate.kind, certificate.is_serial_chosen,
                      certificate.is_roots_own, certificate.is_issued, certificate.is_erased, certificate.key);
    }
  };
  using TakeCertificate = std::function<void(const Id&, const Certificate&)>;

  Certificate certificate_of(const Id& id, Approved approved, Claim claim) const;
  static void merge(Certificate& merged, Certificate incoming);
  bool is_of_concern(const Id& id, const Certificate& certificate) const;
  // By their ids, each with all approvals that were kept briefly.
  Status each_brief(const TakeCertificate& visit) const;
  Claim claim_of(const record::Record& record, const Witness& source, const FindText& text) const;
  static bool is_signed_by(const std::set<std::string>& keys, const Claim& claim,
                           ByteView statement);

  std::set<std::string> people_;  // with the keys whose certificates are sought
  std::map<record::Hash, std::uint64_t>
      accesses_;  // valid statements of the revoked, and their ends
  std::set<std::string> keys_;
  std::set<record::Hash> requests_;
  std::set<std::string> serials_;  // SSH's and X.509's, as a list has them
  std::optional<std::set<record::Hash>> wholly_shown_;
  bool takes_issued_;
  bool keeps_servers_;
  std::uint64_t now_s_;
  std::map<statement::RootId, std::string> root_names_;
  std::map<statement::RootId, x509::Serial> x509_roots_;  // with their own serials
  std::set<x509::Serial> x509_serials_;
  std::map<Id, Certificate> certificates_;  // of concern
  spill::Sorted<Brief> briefs_;             // the other approvals
  std::vector<const Witness*> witnesses_;
  bool is_second_pass_ = false;
  std::map<record::Hash, std::string> requesters_;  // of `requests_`, whatever they are for
  std::map<Id, std::set<const Witness*>> of_unknown_roots_;
};

}  // namespace quorate::trust
