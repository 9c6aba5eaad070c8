// A certificate that the quorum has issued, and which of them a question is about.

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

namespace quorate::certs {

enum class Kind { ssh_user, ssh_host, x509_server, x509_client, x509_ca, x509 };
// `ssh-user`, `x509-server`, ... Plain `x509` is one whose statement was erased.
std::string_view name(Kind kind);
constexpr bool is_x509(Kind kind) { return kind != Kind::ssh_user && kind != Kind::ssh_host; }
constexpr bool is_personal(Kind kind) {
  return kind == Kind::ssh_user || kind == Kind::x509_client;
}
constexpr bool is_server(Kind kind) { return kind == Kind::ssh_host || kind == Kind::x509_server; }

// The first that applies, in this order. A replaced certificate still works until it ends.
enum class State { revoked, ended, replaced, valid };
std::string_view name(State state);

// Its texts are printable ASCII.
struct Certificate {
  std::string root;
  statement::RequestId request_id;
  Kind kind;
  std::string serial = {};  // decimal for SSH, hex for X.509; empty if it was erased
  // The requester, by each name that a ledger gives; the most common one first. Empty if erased.
  std::vector<std::string> who = {};
  std::vector<std::string> names = {};  // principals; or subject alternative names, or the subject
  std::string key = {};                 // the fingerprint of the certified key
  std::uint64_t issued_s = 0;
  std::uint64_t issued_ms = 0;  // by the first node's clock; orders those of one second
  std::uint64_t begins_s = 0;
  std::uint64_t ends_s = 0;  // the first second in which it is not valid
  bool is_erased = false;    // no ledger kept its statement: `ends_s` is only the latest possible

  std::vector<std::string> ledgers = {};     // that have its approval
  std::vector<std::string> refused_by = {};  // ledgers that have only a refusal of it
  // `ledgers` are a threshold. If not, either it was never signed, or a signer's record is missing.
  bool is_confirmed = false;
  State state = State::valid;
  std::string replaced_by = {};  // id() of the renewal that has its first name; also once it ended

  // ROOT:SERIAL, as `quorate revoke` takes it; the request's id if the serial was erased.
  std::string id() const;
};

inline auto spilled_fields(Certificate& certificate) {
  return std::tie(certificate.root, certificate.request_id, certificate.kind, certificate.serial, certificate.who, certificate.names, certificate.key,
                  certificate.issued_s, certificate.issued_ms, certificate.begins_s, certificate.ends_s, certificate.is_erased, certificate.ledgers,
                  certificate.refused_by, certificate.is_confirmed, certificate.state, certificate.replaced_by);
}

// Any number of certificates, as far as the room goes. Memory grows only with their distinct names.
//
// Reading sets `replaced_by`, and the state `replaced`. A certificate is replaced if each of its names is in a
// newer one of the same kind that has begun, lasts at least as long, is confirmed and is not revoked.
// The root does not matter. For people's certificates the requester must be the same too, and for
// issuing CAs the key, since a profile gives all of its CAs one name.
class Issued {
 public:
  Issued(const spill::Capacity& capacity, std::uint64_t now_s)
      : room_(capacity), all_(capacity), now_s_(now_s) {}

  void add(const Certificate& certificate);
  std::uint64_t size() const { return all_.size(); }
  const spill::Capacity& room() const { return room_; }
  // The newest first. Fails with `io`, also where add() had no room.
  Status each(const std::function<void(const Certificate&)>& visit) const;

 private:
  spill::Capacity room_;
  spill::Sorted<Certificate> all_;
  std::uint64_t now_s_;
};

// A person's certificate that lasts no longer than this is a login, which nobody renews ahead of time.
inline constexpr std::uint64_t longest_login_s = std::uint64_t{7} * 24 * 60 * 60 + 300;

struct Filter {
  std::string who = {};
  std::string name = {};  // a host matches in any case, and matches a wildcard that covers it
  std::string root = {};
  // Only what must be renewed within this time: valid, and no login.
  std::optional<std::uint64_t> ending_s = {};
  // Also those that have ended. With `ending_s`: all that end within that time before or after now.
  bool takes_all = false;
  std::set<std::string> other_names = {};  // of `who`
};

// No certificate that ended before this time matters to select().
std::uint64_t earliest_end_s(const Filter& filter, std::uint64_t now_s);

struct Selected {
  spill::Sorted<Certificate> shown;  // those that end first stand first
  std::size_t unconfirmed = 0;       // of them
  // The servers' certificates of the filter that ended within its last `ending_s` without a renewal.
  std::size_t lapsed = 0;
};
// Fails with `io`.
Result<Selected> select(const Issued& all, const Filter& filter, std::uint64_t now_s);

}  // namespace quorate::certs

namespace quorate::revocation {

// What the nodes' ledgers say about the certificates of those who are revoked.

// By root: the members that hold the list. They sign nothing more for those on it, so a copy of
// their ledgers that is pulled from now on is complete.
using Counted = std::map<statement::RootId, std::set<ed25519::Point>>;

// Certificates may exist that were not found.
struct Gap {
  std::string root = {};
  std::uint64_t epoch = 0;
  std::vector<std::string> missing = {};  // members whose ledgers were not read
  std::string why = {};                   // one line, for people
  statement::RootId root_id = {};         // where ledgers are missing
  bool lacks_people = false;              // what is missing is their policies
};

inline Gap unknown_root_gap(const statement::RootId& id) {
  return {.why = "the ledgers have certificates of the root " + to_hex(id) +
                 ", which this client does not know"};
}

// A certificate or a name that may belong to somebody who is revoked. It is not entered.
struct Doubt {
  std::string certificate;                     // ROOT:SERIAL, or ISSUER:SUBJECT
  std::map<std::string, std::string> ledgers;  // from a node to the person that it names
  statement::RevocationEntry entry = {};       // that would revoke it to its end
  bool is_refused = false;  // nodes refuse this subject, since it logs in under a revoked name
};

struct Found {
  std::vector<statement::RevocationEntry> certificates = {};
  std::vector<Gap> gaps = {};
  std::vector<Doubt> in_doubt = {};
  // The other names and the keys of the people who were sought.
  std::vector<statement::RevocationEntry> names = {};
  std::set<std::string> accounts =
      {};  // their accounts and addresses, which no policy has as names
  // Certificates can be asked for under some of those names until they are on the list.
  bool needs_another_search = false;
  // Somebody may yet log in for the first time, and only her address would show who she is.
  bool rests_on_addresses = false;
};

}  // namespace quorate::revocation
