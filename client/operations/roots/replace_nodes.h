// Replaces nodes by others in all roots at once. Each root has a reshare of its own; they are
// proposed together, so that each operator accepts once. The same call can be repeated after any
// failure.

#pragma once

#include "client/operations/roots/open_ceremonies.h"
#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

struct Replacement {
  ed25519::Point leaves;
  ed25519::Point comes;
};

struct RootsToChange {
  struct Root {
    EpochRecord record;
    Identities members;  // as they are to be
    bool is_done;        // it has those already
  };
  std::vector<Root> roots;  // revocation roots first, so that new members trust their lists
};
// The roots among `pinned` that have a node of `replacements` and are not retired. Asks nothing.
// Fails with `usage` if a root would lose a member, or if a replacement concerns no root.
CommandResult<RootsToChange> roots_to_change(const home::Roster& roster,
                                             const QuorumSnapshot& snapshot,
                                             const std::vector<EpochRecord>& pinned,
                                             const std::vector<Replacement>& replacements);

// Roots that nodes describe with a leaver as a member, and that are not pinned.
struct UnprovenRoots {
  std::set<std::string> likely;    // two nodes describe it, or another of its members is silent
  std::set<std::string> doubtful;  // `ROOT (NODE)`: one node's word, which may be made up
};
// What only the leavers describe is not heard at all. Asks nothing.
UnprovenRoots unproven_roots(const home::Roster& roster, const QuorumSnapshot& snapshot,
                             const std::vector<EpochRecord>& pinned,
                             const std::vector<Replacement>& replacements);

struct ReplaceParams {
  std::vector<std::string> replacements;  // OLD=NEW; NEW is a name in the roster, or a card's file
  std::string root;                       // empty: all
  std::vector<std::string> left_behind;
  Signers signers;
  bool is_without_handover = false;
  WaitPolicy wait_policy = WaitPolicy::timeout;
  bool skips_bundle = false;
  Credentials credentials;                       // for the bundle
  std::vector<std::string> without_ledger = {};  // leavers whose ledgers need not be copied
};

struct ReplacedNodes {
  enum class State { reshared, done_before, failed };
  struct Root {
    EpochRecord record;
    State state;
  };
  std::vector<Root> roots{};
  std::optional<std::uint64_t> bundle{};  // the version, if one was signed
  std::set<std::string> undelivered{};    // what new members may lack
  std::optional<CommandError> failure{};  // something is left to do: the caller must report this
};
// Fails outright only before any ceremony has begun. One root's failure does not stop the others.
// Nor does a ledger, card, list or certificate that could not be carried, but it is a `failure`
// too.
CommandResult<ReplacedNodes> replace_nodes(Client& client, ReplaceParams params);

}  // namespace quorate::operations
