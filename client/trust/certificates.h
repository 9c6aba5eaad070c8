// The certificates that stand in the nodes' ledgers, and what has to be on a revocation list so that
// sshd refuses those of people and requests that are revoked: it knows neither. The same for
// X.509, whose CRLs know no keys either.
//
//   Certificates certificates(revoked, now_s, roots);
//   certificates.see(…)                every record of every ledger
//   certificates.entries(people)
//
// A list has room for some 5,000 certificates, and people get one every day or hour. So only those
// are entered that are still good, and where many are for one key, the key.
//
// A node can write into its ledger what it likes. It must neither hide what others say, nor fill
// the list, nor enter what keeps nodes from making a KRL of it.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/trust/known_people.h"
#include "client/trust/revocable_x509.h"
#include "crypto/base/bytes.h"
#include "proto/record/record.h"

namespace quorate::trust {

// The longest that any policy lets a certificate live, from its request on.
inline constexpr std::uint64_t longest_certificate_s = std::uint64_t{366} * 24 * 60 * 60;
// Of certificates for one key: more than these, and the key is entered in their place.
inline constexpr std::size_t certificates_of_a_key = 16;
// A threshold of nodes, two at least, approved whatever was signed. What stands in one ledger alone
// is true where the others could not be read, or invented: of that, so many entries are taken.
inline constexpr std::size_t entries_of_one_ledger = 100;

class Certificates {
 public:
  // `roots`: those that sign SSH certificates. Nodes make no KRL of a list that names others.
  Certificates(const std::vector<Revocable>& revoked, std::uint64_t now_s, const RootIds& roots,
               X509Roots x509_roots = {});

  // What one ledger says of a record.
  struct Known {
    std::vector<std::string> asked_by;  // as far as it has their names
    bool has_names;                     // of all of them
    // That was approved, and by which profile; null where no node kept it.
    const Bytes* statement;
    const Bytes* profile = nullptr;
    std::string node = {};  // whose ledger it is
  };
  // Approvals of certificates; the others are passed over. What was approved need not have been
  // signed.
  void see(const record::Record& record, const Known& known);

  struct Entries {
    std::vector<statement::RevocationEntry> list;  // in the order of a list
    // How many were left out that stand in the ledger of this node alone; those that end first.
    std::map<std::string, std::size_t> left_out = {};
    // How many were left out because their serial was chosen, and no node kept the statement.
    std::size_t without_serial = 0;
    // The names in the X.509 certificates of servers and issuing CAs that were found.
    std::set<std::string> servers = {};
    // Of X.509 certificates that are revoked by file or serial: whether one is a root's own; and the
    // others for their keys, such as renewals, which stay good. As `ROOT:SERIAL`.
    bool names_roots_own = false;
    std::vector<std::string> of_same_keys = {};
  };
  // A key is never entered that is somebody else's, too.
  Entries entries(const KnownPeople& people) const;
  // Of those who are revoked, of roots that nobody knows: they are in no entry.
  std::size_t of_unknown_roots() const { return of_unknown_roots_.size(); }
  // Of those that are still good: how many nobody can name an owner of, because the texts of the
  // ledgers were erased.
  std::size_t nameless() const;

 private:
  // One request id under two roots: one of the ledgers lies.
  struct Id {
    statement::RootId root_id;
    record::Hash request_id;
    friend auto operator<=>(const Id&, const Id&) = default;
  };
  struct Certificate {
    std::uint64_t approved = 0;            // by the last node; clocks differ
    std::set<std::string> nodes = {};      // in whose ledgers it stands
    std::set<record::Hash> profiles = {};  // of all nodes that approved it
    std::optional<std::uint64_t> serial = {};
    // Of its statement, once a node has shown it.
    std::optional<std::uint64_t> valid_before = {};
    std::string key = {};  // its subject's fingerprint; none of hosts

    bool is_serial_chosen = false;  // as any ledger says
    bool is_of_request = false;     // that is revoked
    bool is_of_person = false;
    bool has_names = false;

    bool is_x509 = false;
    bool is_of_key = false;     // that is revoked
    bool is_roots_own = false;  // never entered: servers would refuse everybody
    std::string servers = {};
    std::string x509_key = {};
  };
  void learn_x509(Certificate& one, const statement::Statement& asked) const;
  void find_relatives(Entries& out) const;
  void learn_profile(const record::Hash& hash, const Bytes& json);
  // When it has expired everywhere.
  std::uint64_t until(const Certificate& one) const;

  std::vector<std::string> people_;
  std::vector<std::string> requests_;
  std::vector<std::string> keys_;
  std::uint64_t now_s_;
  std::set<statement::RootId> roots_;
  X509Roots x509_roots_;
  std::map<Id, Certificate> certificates_;
  std::set<Id> of_unknown_roots_;
  std::map<record::Hash, std::uint64_t> longest_;  // that a profile lets one last
};

}  // namespace quorate::trust
