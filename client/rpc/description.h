// What nodes say of themselves, decoded.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/home/known_roots.h"
#include "client/rpc/access_terms.h"
#include "client/rpc/forward.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/root_life.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/details.h"
#include "proto/wire/health.h"

namespace quorate::driver {

struct DescribedRoot {
  Bytes bytes;  // of the record
  ceremony::EpochRecord record;
  // active | retiring | retired | removed | handover_pending | share_missing | rolled_back; or words
  std::string state;
  ceremony::RootLife life{};
};

struct DescribedCeremony {
  Bytes bytes;  // of the proposal
  ceremony::Proposal proposal;
  std::string state;  // hello_sent | dealt | confirmed | active | aborted | spoiled | superseded
};

// Texts are the node's own words: printable ASCII, whatever it sent.
struct Description {
  std::string name;
  std::string operator_name;
  std::string version;
  std::string custody;
  std::string custody_state;
  std::vector<DescribedRoot> roots;
  std::vector<DescribedCeremony> ceremonies;
  layout::Hash policies{};          // record::policies_hash()
  std::string policy_trouble = "";  // why a newer policy.toml is not in force
  std::string checkpoint = "";      // of its ledger, a signed note; as it came, and not looked at
  std::string rude = "";            // what a rude node did so far; empty: it is not rude
  std::optional<AccessTerms> access = {};  // where it has profiles for access statements
  std::uint64_t refresh_every_s = 0;
  std::vector<ceremony::Waiting> waiting = {};
  layout::Protocol protocol = layout::Protocol::v3;  // of its channel; descriptions() knows it
  std::set<std::string, std::less<>> features = {};  // proto/encoding/protocol.h
  health::Health health = {};                        // empty before `quorate/3`
  std::optional<details::Details> details = {};      // none without the feature `details`
  std::vector<layout::Signed> cards = {};  // its own and others'; not verified: client/home does
};

struct NodeDescription {
  home::RosterNode node;
  Result<Description> description;
};

// `malformed`, and `not_pinned` where the node names another identity than its channel's.
// `ledger_unavailable` where a fault that refuses all roots stands in place of the checkpoint: a replica
// that may not serve has not looked into its database, so what it leaves out is not missing.
[[nodiscard]] Result<Description> decode(const wire::v1::Description& message,
                                         const home::RosterNode& node);
// The same, but it takes that description too. For whoever only shows it.
[[nodiscard]] Result<Description> decode_to_show(const wire::v1::Description& message,
                                                 const home::RosterNode& node);

// Asks all nodes; the answers in the roster's order. A node that fails has an error that says why:
// `unreachable`, `timed_out`, `malformed`, what it refused with, ...
std::vector<NodeDescription> describe(NodeConnections& quorum, Milliseconds timeout,
                                      Patience patience);

// The same in two steps, around a Round.
std::vector<Question> describe_questions(const NodeConnections& quorum);
std::vector<NodeDescription> descriptions(const NodeConnections& quorum,
                                          const std::vector<Result<wire::v1::Answer>>& answers);

NodeDescription description_from(const Link& link, const Result<wire::v1::Answer>& answer);

// For home::agreed_record().
std::vector<home::Described> heard(const std::vector<NodeDescription>& answers);

}  // namespace quorate::driver
