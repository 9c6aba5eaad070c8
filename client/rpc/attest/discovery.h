// Before anything is asked for: which of our quorums has which root of the policy, and what a
// statement must say so that its nodes sign it. One round trip to every node, and more only where a
// root has changed its epoch.
//
//   Discovery discovery(loop, homes, policy, timeout, [&](Found found) {
//     terms_of(found, profile) …  compose(wish, terms, now_s, entropy) …  Gathering (gather.h)
//   });
//
// A root is found by its key, whatever the policy and the quorum call it.
//
// Each Discovery reads the homes' rosters again, and has them follow the nodes' cards. Where that
// shows the way to a node, it asks that quorum once more. The sources have the rosters as they are
// afterwards.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/home/home.h"
#include "client/home/known_roots.h"
#include "client/home/roster.h"
#include "client/rpc/description.h"
#include "client/rpc/forward.h"
#include "client/rpc/timer.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/attestation/policy.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::attest {

// A quorum that may be asked, as a client's home describes it: who its nodes are, who we are to
// them, and which of its roots we trust.

struct QuorumHome {
  // `name` is what messages call the quorum; empty: as the roster does. Fails as load_roster() and
  // load_or_create_identity() do.
  static Result<std::shared_ptr<const QuorumHome>> open(const home::Home& home, std::string name,
                                                        Entropy& entropy);

  // The same quorum, after its roster has changed.
  std::shared_ptr<const QuorumHome> with(home::Roster newer) const;

  std::string name;
  home::Roster roster;
  ed25519::SigningKey identity;
  home::KnownRoots roots;
  home::Home folder;
};

// What a statement has to say of the nodes' own affairs so that all of them sign it: the profile,
// the newest revocation list and trust bundle. Each node compares that with what it would have
// written itself, and only one payload can be written for all.

// What one node said, for one root of the policy.
struct NodeConstraints {
  std::string root;    // the policy's name
  std::string signer;  // the name of the root that the node signs with: whose profiles count
  rpc::AccessConstraints terms;
  std::size_t threshold = 1;  // how many nodes speak for that root
};

struct AgreedConstraints {
  std::string profile;  // `pol`: its name and hash
  std::string profile_sha256;
  std::string subject;  // the template that `sub.id` is made by: `{person}`, `{oidc.email}`
  std::uint64_t max_lifetime_s = 0;
  std::string list;  // `rev`
  std::uint64_t list_number = 0;
  std::uint64_t bundle_version = 0;
  std::string bundle_sha256;
  std::uint64_t version = 1;  // of the statement

  friend bool operator==(const AgreedConstraints&, const AgreedConstraints&) = default;
};

// What the most roots agree on; those that differ will say so when they are asked. `profile` may be
// empty: then there must be one that more roots have than any other. Fails with
//   profile_unknown  nobody has that profile, or several fit: the message names them
Result<AgreedConstraints> agree(const std::vector<NodeConstraints>& responses,
                                const std::string& profile);

// A profile of version 2 that a threshold of some root's nodes describe alike.
struct Offer {
  rpc::AccessProfile profile;
  std::set<std::string> roots;  // by the policy's names
  // With the list and bundle of the first quorum, where the profile is not foreign. `too_few_nodes`
  // if that quorum does not offer it.
  Result<AgreedConstraints> terms;

  bool allows(const std::string& resource, const std::string& action) const;
};
// Those for this audience, in the order of their names.
std::vector<Offer> offers_for(const std::vector<NodeConstraints>& responses,
                              const std::string& audience);

// Where a root of the policy is asked.
struct RootSource {
  std::string root;  // the policy's name
  std::shared_ptr<const QuorumHome> home;
  ceremony::EpochRecord record;          // the root itself, or one that the node is a member of
  std::optional<ed25519::Point> node{};  // whose verdict alone vouches
};

struct Found {
  std::vector<RootSource> sources;                // in the policy's order
  std::vector<NodeConstraints> node_constraints;  // by the nodes of those
  std::map<std::string, Error> missing;  // threshold roots and nodes without a source, and why
};

// Adds to `found.node_constraints` what the source's nodes have answered.
void add_constraints(const RootSource& source, const std::vector<rpc::NodeDescription>& answers,
                     Found& found);

// agree() on what the nodes said. If none said anything, the error is why the first root is
// missing.
Result<AgreedConstraints> terms_of(const Found& found, const std::string& profile);

using QuorumHomes = std::vector<std::shared_ptr<const QuorumHome>>;

class Discovery {
 public:
  // `found` is called once, by the loop, unless the Discovery goes before that.
  Discovery(boost::asio::io_context& loop, QuorumHomes homes, attestation::Policy policy,
            rpc::Milliseconds timeout, std::function<void(Found)> found);
  Discovery(const Discovery&) = delete;
  Discovery& operator=(const Discovery&) = delete;
  ~Discovery();

 private:
  struct QueriedQuorum;  // one quorum

  void call(QueriedQuorum& query, rpc::Milliseconds timeout);
  void update(QueriedQuorum& query, std::vector<rpc::NodeDescription> answers,
              rpc::Milliseconds timeout);
  void learn(QueriedQuorum& query, rpc::UpdatedRoots updated, rpc::Milliseconds timeout);
  void conclude();

  attestation::Policy policy_;
  std::function<void(Found)> found_;
  std::vector<std::unique_ptr<QueriedQuorum>> queried_quorums_;
  rpc::Timer step_timer_;
};

}  // namespace quorate::attest
