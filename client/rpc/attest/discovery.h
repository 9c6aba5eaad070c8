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
// Each Discovery reads the homes' rosters again, and has them follow the nodes' cards. Where that shows
// the way to a node, it asks that quorum once more. The sources have the rosters as they are afterwards.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/rpc/attest/quorum_home.h"
#include "client/rpc/attest/terms.h"
#include "client/rpc/description.h"
#include "client/rpc/forward.h"
#include "client/rpc/timer.h"
#include "crypto/ed25519/point.h"
#include "proto/attestation/policy.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::attest {

// Where a root of the policy is asked.
struct RootSource {
  std::string root;  // the policy's name
  std::shared_ptr<const QuorumHome> home;
  ceremony::EpochRecord record;          // the root itself, or one that the node is a member of
  std::optional<ed25519::Point> node{};  // whose verdict alone vouches
};

struct Found {
  std::vector<RootSource> sources;       // in the policy's order
  std::vector<NodeTerms> said;           // by the nodes of those
  std::map<std::string, Error> missing;  // threshold roots and nodes without a source, and why
};

// agree() on what the nodes said. If none said anything, the error is why the first root is missing.
[[nodiscard]] Result<Terms> terms_of(const Found& found, const std::string& profile);

using QuorumHomes = std::vector<std::shared_ptr<const QuorumHome>>;

class Discovery {
 public:
  // `found` is called once, by the loop, unless the Discovery goes before that.
  Discovery(boost::asio::io_context& loop, QuorumHomes homes, attestation::Policy policy,
            driver::Milliseconds timeout, std::function<void(Found)> found);
  Discovery(const Discovery&) = delete;
  Discovery& operator=(const Discovery&) = delete;
  ~Discovery();

 private:
  struct Asked;  // one quorum

  void ask(Asked& one, driver::Milliseconds timeout);
  void update(Asked& one, std::vector<driver::NodeDescription> answers,
              driver::Milliseconds timeout);
  void learn(Asked& one, driver::UpdatedRoots updated, driver::Milliseconds timeout);
  void conclude();

  attestation::Policy policy_;
  std::function<void(Found)> found_;
  std::vector<std::unique_ptr<Asked>> asked_;
  driver::Timer turn_;
};

}  // namespace quorate::attest
