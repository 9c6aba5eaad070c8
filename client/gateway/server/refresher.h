// Keeps a gateway's TrustState fresh without a restart: reads the policy, and follows the trust
// folder on disk or on a web server (docs/protocol/lists-and-bundles.md). With `[trust] quorum` it
// first has the nodes bring that home's folder up to date.
//
//   Refresher refresher(config, folder, log);
//   QUORATE_TRY(auto state, refresher.begin(memory));         before the gateway listens
//   gateway.learn(state);
//   gateway.add(refresher);                                   hears of lists that it has not seen
//   refresher.follow(gateway);                                from now on, by a thread of its own
//   refresher.hurry();                                        SIGHUP: the policy is read again, too
//
// A statement that names a newer revocation list than ours is a proof that there is one. It is
// looked for at once, and then every few seconds until it is there. So is a batch that a list names
// of a root of [tls], whose client certificates are denied meanwhile.
//
// What can't be read or does not verify is logged, and changes nothing: what was known counts until
// its own time is over. The door is shut at once, and stays so over a restart, by two bundles of
// one version that are both signed; and by a bundle that the policy does not fit, until one of them
// is changed.

#pragma once

#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "client/gateway/memory.h"
#include "client/gateway/server/gateway.h"
#include "client/gateway/trust_state.h"

namespace quorate::gateway {

class Refresher final : public GatewayObserver {
 public:
  using Log = std::function<void(const std::string& line)>;

  // Paths in `config` are relative to `folder`.
  Refresher(const Config& config, std::filesystem::path folder, Log log);
  ~Refresher() override;
  Refresher(const Refresher&) = delete;
  Refresher& operator=(const Refresher&) = delete;

  // Takes what the memory kept, and what there is now. `configuration`, `equivocation`, `io`.
  Result<std::shared_ptr<const TrustState>> begin(Memory& memory);

  // The same without a memory: for a look at what there is.
  Result<std::shared_ptr<const TrustState>> peek();

  void follow(Gateway& gateway);
  void hurry();
  void saw(const Record& record) override;
  void turned_away() override {}
  // Before the gateway stops.
  void stop();

 private:
  using Kind = TrustTracker::Kind;
  struct TrustUpdates {
    std::vector<std::string> bundles;
    std::vector<std::string> lists;
    std::vector<std::string> batches;  // in hex
    bool is_empty() const { return bundles.empty() && lists.empty() && batches.empty(); }
    void add(TrustUpdates later);
  };

  // A policy, and the files that it names as they were read with it.
  struct PolicyText {
    std::string text;
    std::map<std::string, std::string> files;
  };

  Result<std::string> read_beside_policy(const std::string& path);
  Result<std::string> read_trust(const std::string& name);
  Result<std::shared_ptr<const TrustState>> know();
  Status read_policy();
  TrustUpdates poll_trust();
  TrustUpdates poll_nodes_and_files();
  void poll_bundles(TrustUpdates& update);
  void poll_batches(TrustUpdates& update);
  Status fetch_batch(const statement::Hash& hash, TrustUpdates& update);
  bool is_first(const std::string& text) const;
  void take(Kind kind, const std::string& name, const std::string& text, TrustUpdates& update);
  void complain(const std::string& message);
  Status keep(Memory& memory);
  void run(Gateway& gateway);
  void refresh(Gateway& gateway, bool is_hurried);
  void learn(Gateway& gateway, const PolicyText* before);
  void warn_of(const attestation::Policy& policy);
  bool lacks_list(std::uint64_t number) const;
  std::vector<statement::BatchName> lacking_batches() const;

  const Config& config_;
  const std::filesystem::path folder_;
  const Log log_;
  PolicyText policy_;
  std::optional<TrustTracker> trust_;
  Confirmation confirmation_;
  TrustUpdates unkept_;                       // taken, and not yet durable
  std::set<std::string> complaints_;          // of this refresh
  std::set<std::string> earlier_complaints_;  // of the one before
  bool has_fetch_failed_ = false;             // the last one of bundle.json, from a web server

  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  bool is_hurried_ = false;
  std::uint64_t named_list_ = 0;  // the highest number that a statement named
  std::thread thread_;
};

}  // namespace quorate::gateway
