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
#include <vector>

#include "client/revocation/found.h"
#include "client/revocation/holders.h"
#include "client/revocation/next_list.h"

namespace quorate::revocation {

// What the run needs of the program around it.
struct Keeper {
  nodes::TakeSurvey survey;
  // Has the root sign it. A refusal fails with the nodes' code, from 100 on.
  std::function<Result<attestation::Envelope>(const NextList&)> sign_list;
  // Pulls the ledgers, and reads all copies. Empty: nothing is looked up. Each call also seeks the
  // people among the names that the earlier ones have found.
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
[[nodiscard]] Result<Plan> plan_revocation(nodes::Nodes& nodes, ListHome& home,
                                           ListExchange& exchange, const nodes::TakeSurvey& survey,
                                           const Goal& goal);

}  // namespace quorate::revocation
