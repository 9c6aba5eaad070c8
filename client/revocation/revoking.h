// One run of `quorate revoke`, from the first list to the last count. Promise 10 of SECURITY.md
// rests on its order:
//
//   1. gather the lists of the home and of all nodes            the caller, before it asks the person
//   2. have the next list signed, and publish it
//   3. count who holds it; if another list turned up, merge and go back to 2
//   4. pull the ledgers again, and look for certificates        nothing more is signed by now
//   5. enter those, and the person's other names, by 2 and 3; go back to 4 if she asked under those
//   6. make the CRLs                                            the caller, also after a shortfall
//
// Once a list is signed it does all that it can, and reports at the end.
//
// Step 3 goes back five times at most. If no ledger has more than 5,000 records, the caller also
// reads them in step 1, to show what it finds. It reads longer ones then only if nothing else can
// say what is meant: a serial, a request id, or a name that is in no group. `--renew` reads no
// ledgers, and only warns of too few holders.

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

// Whether enough members of each root hold a revocation list. With n - t + 1 of them, every t that
// could sign include one that refuses, and so does every hand-over.
//
// A home can't count the holders of a root that it has not pinned, as when the home is new and the
// members are down. If the trust bundle names that root and it may still sign, or if t of its
// members describe it, the command fails with `too_few_holders`. If fewer nodes describe it, the
// command warns, and `complete` is false.
//
// A node without the feature `addresses` looks up only the name that its policy gives. If it offers
// logins, and the person has no known subject, it does not count as a holder.
//
// `quorate` creates, imports or deals a root only if fewer than t of its members lack the lists.
// For a revocation root, none may.

struct Absent {
  std::string member;  // its name, or the beginning of its key if the client did not ask it
  Error why;
};

struct Holders {
  ceremony::EpochRecord root;
  std::set<ed25519::Point> counted = {};
  std::vector<Absent> absent = {};
  std::vector<std::string> of_older_release = {};  // they count, and can't keep the promise

  std::size_t needed() const { return root.members.members.size() - root.members.threshold + 1; }
  bool are_enough() const { return counted.size() >= needed(); }
  // How many members may be corrupt.
  std::size_t survives() const;
};

// One for each root that is not retired. A member counts if it `holds` the list or change, and
// afterwards described the root in the survey's epoch and did not wait. So the survey must be younger
// than the responses behind `holds`: else the member may have left before it took the document.
std::vector<Holders> count_holders(const nodes::Survey& survey,
                                   const std::function<Status(const nodes::Node&)>& holds);

// A revocation root of whose lists the node should hold the newest, and does not; none if the node
// knows all that is revoked. The lists of one root will do if they have the others' entries. A root
// that a threshold of its own members have forgotten does not count. `exchange` has gathered.
std::optional<RootId> lacking_list(const ListExchange& exchange, const nodes::Node& node,
                                   const std::vector<ceremony::EpochRecord>& roots,
                                   std::uint64_t now_s);

// A root that may be able to sign, and is not among the survey's: too few nodes vouched for it.
struct UnpinnedRoot {
  std::string name;
  bool is_certain;  // by the bundle or a threshold of its members; one node could make a root up
};
// Those that a member describes, and those of the bundle that have members in the roster.
std::vector<UnpinnedRoot> unpinned_roots(const nodes::Survey& survey,
                                         const std::set<ed25519::Point>& roster,
                                         const std::vector<statement::TrustRoot>& bundle_roots);

// What the run needs of the program around it.
struct Keeper {
  nodes::TakeSurvey survey;
  // Has the root sign it. A refusal fails with the nodes' code, from 100 on.
  std::function<Result<attestation::Envelope>(const NextList&)> sign_list;
  // Pulls the ledgers, and reads all copies. Empty: nothing is looked up. Each call also seeks the
  // names that the earlier ones have found.
  std::function<Result<Found>(const Counted&)> find_certificates = {};
};

struct Goal {
  enum class Signing {
    always,    // a revocation
    when_due,  // a renewal: once half of the newest list's time has passed, or it lacks something
    when_needed,  // only if the newest list lacks something
  };
  RootId root_id;
  std::vector<RevocationEntry> entries = {};
  Signing signing = Signing::always;
  std::uint64_t valid_s = statement::longest_list_life_s;
  std::string list_name = "revoked";  // where there is no list yet
  bool wants_batches = false;
  Limits limits = {};
};

// Any new list voids one that waits for approvals. So a timer then signs none, unless `newest` would
// end within two days.
inline bool must_leave_waiting(const statement::RevocationContents& newest,
                               const statement::RevocationContents& waiting, std::uint64_t now_s) {
  return waiting.number > newest.number &&
         newest.next_update > now_s + std::uint64_t{2} * 24 * 3600;
}

struct Outcome {
  // What ended the signing or the look-up early; `io` where the home could not store a list.
  std::optional<Error> failure = {};
  std::size_t lists_signed = 0;
  std::vector<RevocationEntry> entered =
      {};  // of the goal's and the ledgers', as far as they are on the list
  std::vector<RevocationEntry> without_room = {};
  std::size_t copied = 0;  // entries of other roots' lists
  bool has_begun_batches = false;
  std::size_t holding_nodes = 0;
  std::vector<Holders> holders = {};  // empty if there is no list, or it was not counted
  Found found = {};
  std::vector<ceremony::EpochRecord> x509_roots = {};  // that are not retired: each needs a CRL

  // In the order in which they count.
  enum class Shortfall { none, list_full, too_few_holders, too_few_ledgers, in_doubt };
  // Promise 10 holds if there is neither a failure nor this.
  Shortfall shortfall() const;
};

// `exchange` has gathered. `home` is the one that it was made with.
Outcome revoke(nodes::Nodes& nodes, ListHome& home, ListExchange& exchange, const Keeper& keeper,
               const Goal& goal);

// What revoke() would have signed first, and who holds the present list. It signs and sends nothing.
struct Plan {
  NextList next;
  Outcome outcome;  // only `holders` and `x509_roots`
};
Result<Plan> plan_revocation(nodes::Nodes& nodes, ListHome& home, ListExchange& exchange,
                             const nodes::TakeSurvey& survey, const Goal& goal);

}  // namespace quorate::revocation
