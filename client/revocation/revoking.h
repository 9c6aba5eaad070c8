// Runs `quorate revoke`. The difficulty is a race: a person can obtain new certificates until
// enough nodes store the list that revokes them, so an earlier search of the ledgers could miss
// some. Promise 10 of SECURITY.md therefore depends on this order:
//
//   1. The caller gathers the lists of the home and all nodes, before it prompts the user.
//   2. Have the next list signed, and publish it.
//   3. Count the members that store it. If a concurrent list has appeared, merge it and go
//      back to step 2, at most five times.
//   4. Pull the ledgers again and search them for certificates. By now the counted members
//      sign nothing more for the listed names.
//   5. List those certificates and the person's other names, by steps 2 and 3. If new names
//      were found, go back to step 4.
//   6. The caller makes the CRLs, even after a shortfall.
//
// Once a list is signed, the run does as much as it can and reports problems at the end, in
// `Outcome`.
//
// If no ledger has more than 5,000 records, the caller also searches them in step 1, as a preview.
// It reads longer ledgers at that point only if it needs them to identify a target: a serial, a
// request id, or a name that is in no group. `--renew` reads no ledgers, and treats too few holders
// as a warning.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/home/nodes.h"
#include "client/revocation/issued_certificate.h"
#include "client/revocation/list_exchange.h"
#include "client/revocation/next_list.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::revocation {

// A member that does not count as a holder of the list, with the reason.
struct Absent {
  std::string member;  // its name, or a prefix of its key if the client did not contact it
  Error why;
};

// The members of one root that store a revocation list. n - t + 1 holders are enough: every set of
// t members that could sign, or perform a hand-over, then includes one that has the list.
//
// A node without the feature `addresses` checks the list only for the name that its policy gives a
// requester. If such a node offers logins and the revoked person has no known subject, `revoke()`
// does not count it as a holder for roots that sign SSH user certificates.
struct Holders {
  ceremony::EpochRecord root;
  std::set<ed25519::Point> counted = {};
  std::vector<Absent> absent = {};
  // Counted members that lack the feature `revocation`, and so cannot uphold promise 10.
  std::vector<std::string> of_older_release = {};

  std::size_t needed() const { return root.members.members.size() - root.members.threshold + 1; }
  bool are_enough() const { return counted.size() >= needed(); }
  // Returns how many corrupt members the revocation tolerates: t - 1, less the absent members and
  // those of an older release, but at least 0.
  std::size_t survives() const;
};

// Counts the holders of a list or signed change, for each root that is not retired. A member counts
// if `holds` succeeds for it, and `snapshot` shows it in the root's current epoch and not waiting
// for a hand-over.
//
// `snapshot` must have been taken after the responses on which `holds` relies. Otherwise a member
// might have left the epoch before it stored the document.
std::vector<Holders> count_holders(const home::QuorumSnapshot& snapshot,
                                   const std::function<Status(const home::Node&)>& holds);

// Returns a revocation root whose newest list `node` should store but does not, or nullopt if the
// node knows everything that is revoked. A missing list is ignored if the node stores the list of
// another root that has all of its entries, or if a threshold of the root's own members have
// forgotten the root. Call `exchange.gather()` first.
//
// `quorate` creates, imports or deals a root only if fewer than t of its members lack the lists.
// For a revocation root, no member may lack them.
std::optional<statement::RootId> lacking_list(const ListExchange& exchange, const home::Node& node,
                                              const std::vector<ceremony::EpochRecord>& roots,
                                              std::uint64_t now_s);

// A root that may be able to sign, but that the home has not pinned because too few nodes vouched
// for it, as when the home is new and the members are down. Its holders cannot be counted. If
// `is_certain` is set, the command fails with `too_few_holders`. Otherwise it warns, and reports
// `complete` as false.
struct UnpinnedRoot {
  std::string name;
  // True if the trust bundle or a threshold of the root's members confirm that the root exists. A
  // single node could invent one.
  bool is_certain;
};
// Returns the roots that may sign but are missing from `snapshot.roots`. These are the
// unretired roots that one of their members describes, and the bundle's roots that have a member in
// `roster` and at least a threshold of members that did not respond.
std::vector<UnpinnedRoot> unpinned_roots(const home::QuorumSnapshot& snapshot,
                                         const std::set<ed25519::Point>& roster,
                                         const std::vector<statement::TrustRoot>& bundle_roots);

// The callbacks through which `revoke()` takes snapshots, signs lists and searches the ledgers.
struct RevocationCallbacks {
  home::TakeSnapshot take_snapshot;
  // Has the revocation root sign the list. If the nodes refuse, it fails with their code (100 or
  // above).
  std::function<Result<attestation::Envelope>(const NextList&)> sign_list;
  // Pulls the ledgers and searches all copies for the revoked people's certificates and other
  // names. Each call must also search for the names that earlier calls found. If this is empty,
  // `revoke()` publishes only the goal's entries (it skips steps 4 and 5 above).
  std::function<Result<Found>(const Counted&)> find_certificates = {};
};

// What a run should put on the list of the revocation root `root_id`, and when it signs a new list.
struct Goal {
  enum class Signing {
    always,       // for a revocation: even if the newest list has every entry
    when_due,     // for a renewal: if the newest list is past half its lifetime or lacks an entry
    when_needed,  // only if the newest list lacks an entry
  };
  statement::RootId root_id;
  std::vector<statement::RevocationEntry> entries = {};
  Signing signing = Signing::always;
  std::uint64_t valid_s = statement::max_list_lifetime_s;
  std::string list_name = "revoked";  // used only for the root's first list
  bool wants_batches = false;
  statement::Limits limits = {};
};

// Returns true if a timer must not sign a list now, because any new list would invalidate
// `waiting`, which is still collecting approvals. Once `newest` is within two days of being
// overdue, the renewal takes priority.
inline bool must_leave_waiting(const statement::RevocationContents& newest,
                               const statement::RevocationContents& waiting, std::uint64_t now_s) {
  return waiting.number > newest.number &&
         newest.next_update > now_s + std::uint64_t{2} * 24 * 3600;
}

struct Outcome {
  // The first error of the run, such as one that ended the signing or the search early. It is `io`
  // if the home could not store a list.
  std::optional<Error> failure = {};
  // If a callback returned `failure`: its index among all errors that callbacks returned in this
  // run. A caller whose own errors are richer than `Error` can find the original by it.
  std::optional<std::size_t> callback_error = {};
  std::size_t lists_signed = 0;
  // The entries from the goal and from the search that are on the newest list.
  std::vector<statement::RevocationEntry> entered = {};
  std::vector<statement::RevocationEntry> over_capacity = {};
  std::size_t copied = 0;  // the number of entries copied from other roots' lists
  bool has_begun_batches = false;
  std::size_t holding_nodes = 0;
  std::vector<Holders> holders = {};  // empty if there is no list, or the run ended before counting
  Found found = {};
  std::vector<ceremony::EpochRecord> x509_roots = {};  // the unretired ones, which each need a CRL

  // The ways in which a revocation can be incomplete, in order of precedence.
  enum class Shortfall { none, list_full, too_few_holders, too_few_ledgers, in_doubt };
  // Returns the first shortfall that applies. Promise 10 holds if this is `none` and `failure` is
  // empty.
  Shortfall shortfall() const;
};

// Performs steps 2 to 5. Call `exchange.gather()` first, and pass the `home` with which `exchange`
// was constructed. The caller must check both `failure` and `shortfall()` of the result.
Outcome revoke(home::Nodes& nodes, ListHome& home, ListExchange& exchange,
               const RevocationCallbacks& callbacks, const Goal& goal);

// The result of a dry run: the first list that `revoke()` would sign, and who stores the current
// list.
struct Plan {
  NextList next;
  Outcome outcome;  // only `holders`, `holding_nodes` and `x509_roots` are set
};
// Performs a dry run of `revoke()`. It takes a snapshot of the nodes, but signs and publishes
// nothing.
Result<Plan> plan_revocation(home::Nodes& nodes, ListHome& home, ListExchange& exchange,
                             const home::TakeSnapshot& take_snapshot, const Goal& goal);

}  // namespace quorate::revocation
