// Whether enough ledgers were read to have found every living certificate. It takes t members to
// sign one, so it stands in one of any n - t + 1 ledgers of its epoch, if these are complete.
//
// A copy is complete for an epoch if it has the record of leaving that epoch, or if it was pulled
// after its node was seen to hold the revocation list. It must also reach back to the making of
// that epoch: a node that lost its database and was repaired has begun a new ledger. Epochs that
// have been over for longer than a certificate lives need no ledgers. That is ten years for a root of
// which some ledger shows a certificate of more than 366 days.
//
// Anything less is a gap. So are epochs that the client can't trace back, and valid certificates
// whose requester or serial was erased from the ledgers.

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

namespace quorate::trust {

// The longest that any policy lets a certificate live from its request on, but for `x509_long`.
inline constexpr std::uint64_t longest_certificate_s = std::uint64_t{366} * 24 * 60 * 60;
constexpr std::uint64_t longest_life_of(statement::Kind kind) {
  return kind == statement::Kind::x509_long ? x509::longest_leaf_validity_s : longest_certificate_s;
}
// Of a verdict's certificate, without reading any text.
inline std::uint64_t latest_end_s(const record::Record& record) {
  const statement::Kind kind{std::get<record::Verdict>(record.body).kind};
  return record.time_ms / 1000 + statement::clock_skew_s + longest_life_of(kind);
}

// The text behind a salted hash, the statement of a request id, the profile of a hash. Null if it
// was erased.
using FindText = std::function<const Bytes*(const record::Hash&)>;

// One copy of one node's ledger.
struct Ledger {
  std::string node;  // what messages call it
  ed25519::Point identity;
  bool is_fresh;  // it was pulled to its end after the holders of the list were counted
  FindText text;
};

// The epochs of one root that the client knows.
struct RootPast {
  std::vector<ceremony::EpochRecord> epochs;  // in any order
  bool is_whole;                              // none is missing
  std::uint64_t traced_from = 0;  // else none is missing from this one on; 0 means the newest
};

using NodeNames = std::map<ed25519::Point, std::string>;
std::string name_of(const NodeNames& names, const ed25519::Point& node);

struct Coverage {
  struct Epoch {
    ceremony::Side side;
    bool is_recent;      // its certificates may still be valid
    std::size_t unread;  // members without a complete copy
  };
  std::map<statement::RootId, std::map<std::uint64_t, Epoch>> epochs = {};
  std::vector<revocation::Gap> gaps = {};

  // Null if it is unknown.
  const Epoch* find(const statement::RootId& root_id, std::uint64_t epoch) const;
  // Whose members decide about an approval that names this epoch: its own if it is known and recent,
  // else the newest. Null for a root without a past.
  const Epoch* deciding(const statement::RootId& root_id, std::uint64_t epoch) const;
};

class LedgerCoverage {
 public:
  // Passes over roots that sign no certificates. `names`: for members of which there is no copy.
  LedgerCoverage(std::vector<RootPast> pasts, NodeNames names, std::uint64_t now_s);

  void see(const Ledger& ledger, const record::Record& record);

  // Of a root that `counted` lacks every fresh copy is complete: it is retired, or the caller asks
  // only about what has been signed so far.
  Coverage finish(const revocation::Counted& counted) const;

 private:
  struct Root {
    RootPast past;  // oldest first
    // By node: the place of the newest epoch that it has entered or was left out of.
    std::map<ed25519::Point, std::size_t> reached = {};
    // By node: the place of the oldest epoch of which it has a record, and its oldest record's time.
    struct Since {
      std::size_t place;
      std::uint64_t time_s;
    };
    std::map<ed25519::Point, Since> kept_since = {};
    // By place and member: when it began to sign.
    std::map<std::size_t, std::map<ed25519::Point, std::uint64_t>> activated = {};
  };
  bool is_recent_time(const Root& root, std::uint64_t time_s) const;
  bool began_recently(const Root& root, std::size_t index) const;
  std::vector<std::string> unread(const Root& root, std::size_t index,
                                  const revocation::Counted& counted) const;
  void cover(const Root& root, const revocation::Counted& counted, Coverage& out) const;
  void find_untraced(const Root& root, Coverage& out) const;

  std::vector<Root> roots_;
  std::map<record::Hash, std::pair<std::size_t, std::size_t>> places_;  // by transcript
  NodeNames names_;
  std::set<ed25519::Point> fresh_;
  std::set<statement::RootId> with_long_certificates_;
  std::uint64_t now_s_;
};

}  // namespace quorate::trust
