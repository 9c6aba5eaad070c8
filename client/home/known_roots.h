// The roots that this client trusts. What is pinned is a root's key, name and purpose: first from a
// ceremony that this client led, or from what the nodes describe alike (agreed_record()). Epoch,
// threshold and members follow what client/signing has proven.
//
//   roots/NAME              the newest epoch record, in hex; NAME.v2 where it has terms
//   roots/NAME.certificate  its certificate, where one was at hand
//   roots/NAME.imported     the root's key, if somebody once held it whole
//   roots/NAME.epochs       for audits: the records of earlier epochs, one a line; then `whole`
//
// Any number of processes may use one home at once.

#pragma once

#include <string_view>
#include <vector>

#include "client/home/home.h"
#include "client/home/roster.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/transcript.h"

namespace quorate::home {

struct RootHistory {
  std::vector<ceremony::EpochRecord> records;
  bool is_whole = false;  // from the root's first epoch to the newest of them
};

class KnownRoots {
 public:
  explicit KnownRoots(const Home& home) : folder_(home.roots()) {}

  // `unknown_root` where none of that name is pinned, `configuration` where the file is damaged or
  // holds another root, `usage` where the name can't be one.
  Result<ceremony::EpochRecord> find(std::string_view name) const;
  // All that are pinned, by name.
  Result<std::vector<ceremony::EpochRecord>> list() const;

  // Pins the record, in the place of an older one of the same root. The same or an older one
  // changes nothing. `not_pinned`, and nothing changes: another key or purpose under a name that is
  // pinned, or a pinned key under another name. `io` where the home can't be written.
  Status pin(const ceremony::EpochRecord& record) const;
  // Verifies the certificate, then pins what it certifies, and keeps it for certificate(), and
  // marks an import. Anybody can make a certificate: the caller has reason to trust its record.
  Result<ceremony::EpochRecord> pin(const ceremony::SignedTranscript& transcript) const;

  // The certificate of this record, as pin() kept it. `evidence_missing` where there is none, or
  // the file does not hold it: nothing rests on it here, and it can be fetched again.
  Result<ceremony::SignedTranscript> certificate(const ceremony::EpochRecord& record) const;

  // Whether whoever held the key before can still sign alone. No later pin takes the mark away.
  bool is_imported(std::string_view name) const;
  Status mark_imported(const ceremony::EpochRecord& record) const;

  // Records of this root as keep_history() was given them. What is damaged can be fetched again,
  // and is as if there were none.
  RootHistory history(const ceremony::EpochRecord& root) const;
  Status keep_history(const RootHistory& history) const;

 private:
  // Whether the record is to be written; fails as pin() does.
  Result<bool> is_new_record(const ceremony::EpochRecord& record) const;
  Status write(const ceremony::EpochRecord& record) const;

  Path folder_;
};

// What a node said of its roots, on the channel pinned to `identity`.
struct Described {
  ed25519::Point identity;
  std::vector<Bytes> records;             // Root.record of its Description, in whatever state
  std::vector<ByteArray<32>> imported{};  // the ids of those that it calls imported
};

// The record of the root called `name` that nodes of the roster describe alike: at least a
// threshold of its members, and more than half of the roster (Roster::is_majority()). A record
// names its own threshold, so that alone would let two liars make up a 2-of-2. What fewer than half
// say can at most hide a root. If a reshare has left the roster without a threshold of members,
// former members stand in. That gives liars nothing: two or more that are most of the roster could
// name themselves as members anyway.
//   unknown_root   nobody describes a root of that name
//   too_few_nodes  not enough describe it
//   equivocation   different records are described, and not exactly one has enough
Result<ceremony::EpochRecord> agreed_record(std::string_view name, const Roster& roster,
                                            const std::vector<Described>& descriptions);

// What the record's members say of an import. `disputed`: some, and fewer than a threshold; then
// the record's certificate tells.
enum class Imported { no, disputed, yes };
Imported agreed_import(const ceremony::EpochRecord& record,
                       const std::vector<Described>& descriptions);

}  // namespace quorate::home
