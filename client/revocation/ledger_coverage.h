// Decides whether enough ledgers were read to have found every unexpired certificate. Signing takes
// t of an epoch's n members, so any n - t + 1 complete ledgers include that of a signer. That
// signer may be malicious and omit its approval, so a certificate can be missed without a gap while
// its honest signers' ledgers are unread.
//
// A ledger copy is complete for an epoch if both of these hold:
// - The node can add no relevant approval. Either the copy records that the node left the epoch, or
//   it was pulled after the node was seen to store the revocation list.
// - The copy reaches back to the creation of the epoch, or further than a certificate's lifetime. A
//   node that lost its database and was repaired has started a new ledger, which may not.
//
// An epoch needs no ledgers once it has been over for longer than a certificate's maximum lifetime.
// That is 366 days, or ten years if some ledger shows that the root issues longer certificates.
//
// Any other epoch with too few complete copies is a gap, and so is recent history that the client
// cannot trace. The callers add gaps for valid certificates whose requester or serial was erased.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/revocation/issued_certificate.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ledger/record.h"
#include "proto/x509/fields.h"

namespace quorate::revocation {

// The maximum lifetime, counted from the request, that any policy allows a certificate of any kind
// except `x509_long`.
inline constexpr std::uint64_t longest_certificate_s = std::uint64_t{366} * 24 * 60 * 60;
constexpr std::uint64_t max_lifetime_of(statement::Kind kind) {
  return kind == statement::Kind::x509_long ? x509::max_leaf_validity_s : longest_certificate_s;
}
// Returns an upper bound on a certificate's expiry without reading the statement. `record` must be
// a verdict.
inline std::uint64_t latest_end_s(const ledger::Record& record) {
  const statement::Kind kind{std::get<ledger::Verdict>(record.body).kind};
  return record.time_ms / 1000 + statement::clock_skew_s + max_lifetime_of(kind);
}

// Looks up data that is stored beside a ledger: the text of a salted hash, the statement of a
// request id, or the profile with a given hash. Returns null if the data was erased.
using FindText = std::function<const Bytes*(const ledger::Hash&)>;

// One copy of one node's ledger.
struct Ledger {
  std::string node;  // the node's name in messages
  ed25519::Point identity;
  // True if the copy was pulled to its end after the holders of the list were counted.
  bool is_fresh;
  FindText text;
};

// The epochs of one root that the client knows.
struct RootPast {
  std::vector<ceremony::EpochRecord> epochs;  // in any order
  bool is_whole;                              // true if no epoch is missing
  // If `is_whole` is false, the epoch from which the history is unbroken. 0 means the newest epoch.
  std::uint64_t traced_from = 0;
};

using NodeNames = std::map<ed25519::Point, std::string>;
// Returns the node's name, or the first 16 hex digits of its identity key if it has none.
std::string name_of(const NodeNames& names, const ed25519::Point& node);

// The result of `LedgerCoverage`: how well each known epoch is covered, and the gaps.
struct Coverage {
  struct Epoch {
    ceremony::MemberSet member_set;
    bool is_recent;      // its certificates may still be valid
    std::size_t unread;  // the number of members without a complete ledger copy
  };
  std::map<statement::RootId, std::map<std::uint64_t, Epoch>> epochs = {};
  std::vector<Gap> gaps = {};

  // Returns the epoch, or null if the client does not know it.
  const Epoch* find(const statement::RootId& root_id, std::uint64_t epoch) const;
  // Returns the epoch whose members decide about an approval that cites `epoch`. That is the cited
  // epoch if it is known and recent, and otherwise the newest, so that members of long ago cannot
  // vouch for a valid certificate. Returns null if no epoch of the root is known.
  const Epoch* deciding(const statement::RootId& root_id, std::uint64_t epoch) const;
};

// Computes a `Coverage`. Call `see()` for the records of every ledger copy, then `finish()`.
class LedgerCoverage {
 public:
  // Ignores roots that sign no certificates. `names` lets messages name members without a ledger
  // copy.
  LedgerCoverage(std::vector<RootPast> pasts, NodeNames names, std::uint64_t now_s);

  void see(const Ledger& ledger, const ledger::Record& record);

  // Returns the coverage. For a root that is absent from `counted`, a fresh copy counts whether or
  // not its node stores the list. Such a root is retired, or the caller only wants to know what has
  // been signed so far.
  Coverage finish(const revocation::Counted& counted) const;

 private:
  struct Root {
    RootPast past;  // sorted oldest first; the indexes below refer to `past.epochs`
    // By node: the index of the newest epoch that the node activated or was removed by.
    std::map<ed25519::Point, std::size_t> reached = {};
    // How far back a node's ledger reaches: the lowest epoch index and the earliest time among its
    // ceremony records for this root.
    struct Since {
      std::size_t record_position;
      std::uint64_t time_s;
    };
    std::map<ed25519::Point, Since> retained_since = {};
    // By epoch index and member: when the member activated the epoch, in Unix seconds.
    std::map<std::size_t, std::map<ed25519::Point, std::uint64_t>> activated = {};
  };
  bool is_recent_time(const Root& root, std::uint64_t time_s) const;
  bool began_recently(const Root& root, std::size_t index) const;
  std::vector<std::string> unread(const Root& root, std::size_t index,
                                  const revocation::Counted& counted) const;
  void cover(const Root& root, const revocation::Counted& counted, Coverage& out) const;
  void find_untraced(const Root& root, Coverage& out) const;

  std::vector<Root> roots_;
  // Maps a ceremony's transcript hash to the index in `roots_` and the index of the epoch.
  std::map<ledger::Hash, std::pair<std::size_t, std::size_t>> indexes_;
  NodeNames names_;
  std::set<ed25519::Point> fresh_;
  std::set<statement::RootId> with_long_certificates_;
  std::uint64_t now_s_;
};

}  // namespace quorate::revocation
