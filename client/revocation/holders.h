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

#pragma once

#include <set>
#include <string>
#include <vector>

#include "client/home/survey.h"
#include "client/revocation/list_exchange.h"
#include "proto/statement/trust_root.h"

namespace quorate::revocation {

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

// One for each root that is not retired. A member counts if it showed `list` as its only newest, and
// afterwards described the root in the survey's epoch and did not wait. So the survey must be
// younger than what `exchange` was shown: else the member may have left before it took the list.
std::vector<Holders> count_holders(const ListExchange& exchange, const SignedList& list,
                                   const nodes::Survey& survey);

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
                                         const std::vector<statement::TrustRoot>& of_bundle);

}  // namespace quorate::revocation
