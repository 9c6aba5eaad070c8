// Types that describe what was found in the nodes' ledgers.
//
// The first half serves `quorate certs`. It describes an issued certificate, detects renewals and
// filters a listing; inventory.h supplies the certificates. The second half holds the input and the
// result of the ledger search that `quorate revoke` runs (ledger_search.h).

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "crypto/base/hex.h"
#include "crypto/ed25519/point.h"
#include "platform/containers/external_sort.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"

namespace quorate::revocation {

enum class CertificateKind { ssh_user, ssh_host, x509_server, x509_client, x509_ca, x509 };
// Returns the name that users see, such as `ssh-user` or `x509-server`. A listing shows plain
// `x509` if the statement was erased, so that the certificate's usage is unknown.
std::string_view name(CertificateKind kind);
constexpr bool is_x509(CertificateKind kind) {
  return kind != CertificateKind::ssh_user && kind != CertificateKind::ssh_host;
}
constexpr bool is_personal(CertificateKind kind) {
  return kind == CertificateKind::ssh_user || kind == CertificateKind::x509_client;
}
constexpr bool is_server(CertificateKind kind) {
  return kind == CertificateKind::ssh_host || kind == CertificateKind::x509_server;
}

// A certificate has the first of these states that applies. `replaced` only means that a renewal
// exists: the certificate still works until it expires.
enum class CertificateState { revoked, ended, replaced, valid };
std::string_view name(CertificateState state);

// One certificate, as the ledgers describe it. All of its strings are printable ASCII.
struct InventoryEntry {
  std::string root;
  statement::RequestId request_id;
  CertificateKind kind;
  std::string serial = {};  // decimal for SSH, hex for X.509; empty if it was erased
  // Every name that some ledger gives the requester, the most frequent first. The vector is empty
  // if the names were erased.
  std::vector<std::string> who = {};
  // For SSH, the principals. For X.509, the subject's common name, if there is one, followed by the
  // subject alternative names. The common name of a server certificate is omitted.
  std::vector<std::string> names = {};
  std::string key = {};  // the fingerprint of the certified key
  std::uint64_t issued_s = 0;
  // The time of the approval in the first ledger that was read. It orders certificates that have
  // the same `issued_s`.
  std::uint64_t issued_ms = 0;
  std::uint64_t begins_s = 0;
  std::uint64_t ends_s = 0;  // the first second in which it is not valid
  // True if no ledger still has the statement. `ends_s` is then only an upper bound.
  bool is_erased = false;

  std::vector<std::string> ledgers = {};     // the nodes that recorded an approval
  std::vector<std::string> refused_by = {};  // the nodes that recorded only a refusal
  // True if a threshold of members recorded an approval. If false, either the certificate was never
  // signed, or the record of one of its signers is missing.
  bool is_confirmed = false;
  CertificateState state = CertificateState::valid;
  // The `id()` of the renewal that covers this certificate's first name, or empty if the
  // certificate was not replaced. It is also set for expired and revoked certificates.
  std::string replaced_by = {};

  // Returns ROOT:SERIAL, which `quorate revoke` accepts, or the request id if the serial was
  // erased.
  std::string id() const;
};

// Lists the fields that `containers::Sorted` writes to its temporary files.
inline auto spilled_fields(InventoryEntry& certificate) {
  return std::tie(certificate.root, certificate.request_id, certificate.kind, certificate.serial,
                  certificate.who, certificate.names, certificate.key, certificate.issued_s,
                  certificate.issued_ms, certificate.begins_s, certificate.ends_s,
                  certificate.is_erased, certificate.ledgers, certificate.refused_by,
                  certificate.is_confirmed, certificate.state, certificate.replaced_by);
}

// A collection of certificates that may be larger than memory. It spills to temporary files as
// `capacity` allows, and memory then grows only with the number of distinct names.
//
// `each()` detects renewals, and sets `replaced_by` and `CertificateState::replaced`. A certificate
// is replaced if each of its names appears in a newer certificate of the same kind that has become
// valid, expires no earlier, is confirmed and is not revoked. The roots may differ. Personal
// certificates must also have the same requester. Issuing CAs must also have the same key, because
// a profile gives all of its CAs the same name.
class Issued {
 public:
  Issued(const containers::Capacity& capacity, std::uint64_t now_s)
      : capacity_(capacity), all_(capacity), now_s_(now_s) {}

  void add(const InventoryEntry& certificate);
  std::uint64_t size() const { return all_.size(); }
  const containers::Capacity& spill_capacity() const { return capacity_; }
  // Calls `visit` for each certificate, the most recently issued first. Fails with `io`, which is
  // also how a failed write in an earlier `add()` is reported.
  Status each(const std::function<void(const InventoryEntry&)>& visit) const;

 private:
  containers::Capacity capacity_;
  containers::Sorted<InventoryEntry> all_;
  std::uint64_t now_s_;
};

// A personal certificate with at most this lifetime counts as a login. Nobody renews a login ahead
// of time, so it is not reported as due for renewal.
inline constexpr std::uint64_t max_login_s = std::uint64_t{7} * 24 * 60 * 60 + 300;

// Says which certificates to list. An empty string matches every certificate.
struct CertificateFilter {
  std::string who = {};
  // A name in the certificate. Host names are compared without regard to case, and also match a
  // wildcard that covers them.
  std::string name = {};
  std::string root = {};
  // If set, selects only the certificates that need renewal within this many seconds: those that
  // expire by then, are in `CertificateState::valid` and are not logins.
  std::optional<std::uint64_t> ending_s = {};
  // Includes expired certificates. Together with `ending_s`, it selects every certificate whose
  // expiry lies within that many seconds before or after now.
  bool takes_all = false;
  std::set<std::string> other_names = {};  // other names of the requester `who`
};

// Returns the earliest expiry that can matter to `select_certificates()`, so that the caller can
// skip older certificates.
std::uint64_t earliest_end_s(const CertificateFilter& filter, std::uint64_t now_s);

struct Selected {
  containers::Sorted<InventoryEntry> shown;  // the matches, earliest expiry first
  std::size_t unconfirmed = 0;               // how many matches are not confirmed
  // The number of confirmed server and CA certificates that match the filter and that expired
  // within the last `ending_s` seconds without a renewal. It is 0 if the filter has no `ending_s`.
  std::size_t lapsed = 0;
};
// Returns the certificates that match `filter`. Fails with `io` if the temporary files do.
Result<Selected> select_certificates(const Issued& all, const CertificateFilter& filter,
                                     std::uint64_t now_s);

// For each root, the members that were seen to store the revocation list. If honest, they sign
// nothing more for anybody on the list. A copy of such a member's ledger that is pulled afterwards
// therefore has all of its approvals for those people.
using Counted = std::map<statement::RootId, std::set<ed25519::Point>>;

// A reason why a search may have missed certificates.
struct Gap {
  std::string root = {};
  std::uint64_t epoch = 0;
  std::vector<std::string> missing = {};  // members whose ledgers were not read
  std::string why = {};                   // a one-line explanation for the user
  statement::RootId root_id = {};         // set only if ledgers or epochs are missing
  bool lacks_people = false;              // `missing` refers to the members' policies
};

inline Gap unknown_root_gap(const statement::RootId& id) {
  return {.why = "the ledgers have certificates of the root " + to_hex(id) +
                 ", which this client does not know"};
}

// A certificate or name that may belong to a revoked person, but for which the evidence is too
// weak. It is reported to the user and is not added to the revocation list.
struct UncertainMatch {
  std::string certificate;  // ROOT:SERIAL, ISSUER:SUBJECT or person:NAME
  // By node name: the requester that the node recorded or, if the doubt is about a name, a
  // description of how the node links that name to a revoked one.
  std::map<std::string, std::string> ledgers;
  statement::RevocationEntry entry = {};  // the list entry that would settle the doubt
  // True if nodes refuse this subject anyway, because it logs in under a revoked name.
  bool is_refused = false;
};

// The result of searching the ledgers for what must be revoked along with the user's targets.
struct Found {
  std::vector<statement::RevocationEntry> certificates = {};
  std::vector<Gap> gaps = {};
  std::vector<UncertainMatch> in_doubt = {};
  // Entries for the revoked people's other names and for their keys.
  std::vector<statement::RevocationEntry> names = {};
  // The revoked people's login accounts and email addresses that are not also names in a policy.
  std::set<std::string> accounts = {};
  // True if the search found new names. Certificates can be requested under those names until they
  // are on the list, so the caller must list them and then search again.
  bool needs_another_search = false;
  // True if a revoked person has no known subject at some login provider. If that person logs in
  // there for the first time, nodes can recognise them only by their address.
  bool rests_on_addresses = false;
};

}  // namespace quorate::revocation
