// What nodes say of themselves, decoded.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/home/known_roots.h"
#include "client/rpc/forward.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/retirement.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/details.h"
#include "proto/wire/health.h"
#include "proto/wire/states.h"

namespace quorate::rpc {

// What a node says that an access statement must hold for it to sign: the answer to "which profile,
// which revocation list, which bundle?", that every node compares with its own.

// A profile for access statements: of its content, what whoever writes one has to know.
struct AccessProfile {
  std::string root;  // the name of the root that it is for
  std::string name;
  std::string sha256;   // in hex, over its canonical JSON
  std::string subject;  // the template that `sub.id` is made by: `{person}`
  std::uint64_t max_lifetime_s = 0;
  // The rest is read only of version 2.
  std::vector<std::string> audiences = {}, resources = {}, actions = {}, groups = {};
  std::string client_url = {}, client_id = {};  // `requester.client`; empty: none
  std::string issuer = {};                      // the node's name for that provider
  bool is_foreign = false;                      // `bundle` and `rev` are another quorum's

  friend bool operator==(const AccessProfile&, const AccessProfile&) = default;
};

struct AccessConstraints {
  std::string list;  // empty: this node holds none, and any name will do
  std::uint64_t list_number = 0;
  std::uint64_t bundle_version = 0;
  std::string bundle_sha256;  // in hex; empty: it holds none
  std::vector<AccessProfile> profiles;
  std::vector<AccessProfile> profiles_v2 = {};

  friend bool operator==(const AccessConstraints&, const AccessConstraints&) = default;
};

// `malformed`. Profiles of kinds that this client does not know are an error too: better none than
// half of one.
Result<AccessConstraints> decode(const wire::v1::AccessTerms& message);

struct DescribedRoot {
  Bytes bytes;  // of the record
  ceremony::EpochRecord record;
  OpenEnum<wire::RootState> state;
  ceremony::RootLifecycle lifecycle{};
};

struct DescribedCeremony {
  Bytes bytes;  // of the proposal
  ceremony::Proposal proposal;
  OpenEnum<wire::CeremonyState> state;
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
  encoding::Hash policies{};      // ledger::policies_hash()
  std::string policy_error = "";  // why a newer policy.toml is not in force
  std::string checkpoint = "";    // of its ledger, a signed note; as it came, and not looked at
  std::string rude = "";          // what a rude node did so far; empty: it is not rude
  std::optional<AccessConstraints> access = {};  // where it has profiles for access statements
  std::uint64_t refresh_every_s = 0;
  std::vector<ceremony::Waiting> waiting = {};
  encoding::Protocol protocol = encoding::Protocol::v3;  // of its channel; descriptions() knows it
  std::set<std::string, std::less<>> features = {};      // proto/encoding/protocol.h
  wire::Health health = {};                              // empty before `quorate/3`
  std::optional<wire::Details> details = {};             // none without the feature `details`
  std::vector<encoding::Signed> cards = {};  // its own and others'; not verified: client/home does
};

struct NodeDescription {
  home::RosterNode node;
  Result<Description> description;
};

// `malformed`, and `not_pinned` where the node names another identity than its channel's.
// `ledger_unavailable` where a fault that refuses all roots stands in place of the checkpoint: a
// replica that may not serve has not looked into its database, so what it leaves out is not
// missing.
Result<Description> decode(const wire::v1::Description& message, const home::RosterNode& node);
// The same, but it takes that description too. For whoever only shows it.
Result<Description> decode_to_show(const wire::v1::Description& message,
                                   const home::RosterNode& node);

// Asks all nodes; the answers in the roster's order. A node that fails has an error that says why:
// `unreachable`, `timed_out`, `malformed`, what it refused with, ...
std::vector<NodeDescription> describe(NodeConnections& quorum, Milliseconds timeout,
                                      WaitPolicy wait_policy);

// The same in two steps, around a Round.
std::vector<Question> describe_questions(const NodeConnections& quorum);
std::vector<NodeDescription> descriptions(const NodeConnections& quorum,
                                          const std::vector<Result<wire::v1::Answer>>& answers);

NodeDescription description_from(const Link& link, const Result<wire::v1::Answer>& answer);

// For home::agreed_record().
std::vector<home::Described> heard(const std::vector<NodeDescription>& answers);

}  // namespace quorate::rpc
