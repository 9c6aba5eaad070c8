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

// Whether it approves an SSH or X.509 certificate.
bool is_certificate(const record::Verdict& verdict);

// The statement of this request, if the ledger kept it. A node could pass a salted hash off as a
// request id, with any statement behind it: then, too, this is null.
const Bytes* statement_behind(const record::Hash& request_id, const FindText& text);

// How long a profile lets a certificate last, by its text in a ledger. UINT64_MAX if it does not say.
std::uint64_t longest_validity_in(const Bytes& profile_json);

// When an approved certificate ends at the latest, by this one ledger.
std::uint64_t latest_end_s(const record::Record& approval, const FindText& text);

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
  Certificates(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s,
               const spill::Capacity& room);

  // What was approved need not have been signed. `by` must outlive this object.
  void see(const record::Record& record, const Witness& by, const FindText& text);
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
    std::uint64_t approved = 0;            // by the last node; clocks differ
    std::vector<Claim> claims = {};        // of each ledger, one of each sort at most
    std::set<record::Hash> profiles = {};  // of all nodes that approved it
    std::optional<std::uint64_t> serial = {};
    bool is_serial_chosen = false;  // as any ledger says, until the statement is known
    bool is_x509 = false;
    bool is_long = false;       // of the kind that may last more than 366 days
    bool is_roots_own = false;  // never entered: servers would refuse everybody
    bool is_issued = false;     // a revoked key signed its request

    // Of its statement, once a node has shown it.
    std::optional<std::uint64_t> valid_before = {};
    Bytes statement = {};  // only where people are sought
    std::string key = {};  // its subject's fingerprint; none of SSH hosts
    std::string names = {};
    bool is_server = false;
    bool is_issuing_ca = false;
  };
  // What one approval says, without the long parts.
  struct Brief {
    Id id;
    bool claims_root;       // the verdict's kind is `x509_root`
    std::uint32_t witness;  // its place in `witnesses_`
    std::uint64_t epoch;
    Claim::Names names;
    Certificate one;

    friend auto spilled_fields(Brief& brief) {
      auto& of = brief.one;
      return std::tie(brief.id.root_id, brief.id.request_id, brief.claims_root, brief.witness,
                      brief.epoch, brief.names, of.approved, of.profiles, of.serial,
                      of.is_serial_chosen, of.is_x509, of.is_long, of.is_roots_own, of.is_issued,
                      of.valid_before, of.key);
    }
  };
  using TakeCertificate = std::function<void(const Id&, const Certificate&)>;

  // What this approval alone says, but for its claim. None if it says nothing.
  std::optional<Certificate> read_approval(const record::Verdict& verdict, const Claim& claim,
                                           const FindText& text);
  static void merge(Certificate& one, Certificate seen, bool claims_root);
  bool is_of_concern(const Id& id, const Certificate& one) const;
  void keep_briefly(const Id& id, Certificate seen, bool claims_root);
  // By their ids, each with all approvals that were kept briefly.
  Status each_brief(const TakeCertificate& take) const;
  // As a list has it; empty if its serial was erased.
  static std::string entry_of(const Id& id, const Certificate& one);
  void learn_statement(Certificate& one, const Id& id, const statement::Statement& asked) const;
  Claim claim_of(const record::Record& record, const Witness& by, const FindText& text) const;
  static bool is_signed_by(const std::set<std::string>& keys, const Claim& claim,
                           const Bytes& statement);
  // When it has expired everywhere.
  std::uint64_t until(const Certificate& one) const;

  std::set<std::string> people_;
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
  std::map<record::Hash, std::uint64_t> longest_;  // that a profile lets one last
};

}  // namespace quorate::trust
