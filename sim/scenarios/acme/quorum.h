// Real node cores that hold one X.509 root, each with a disk, a token and its own view of the internet.
// A look takes time, probe by probe; every other ask returns with its answer. The oracle hears of each
// probe, reason and partial signature.

#pragma once

#include <memory>

#include "sim/scenarios/acme/oracle.h"
#include "sim/world/disk.h"
#include "sim/world/process.h"
#include "sim/world/token.h"

namespace quorate::sim::orders {

// Both have the role `acme`. Each has a key of its own, so that neither meets the other's limits.
enum class Caller { front_end, thief };

class Quorum {
 public:
  // Starts the nodes, and creates the root.
  Quorum(Scene& scene, Internet& internet, Oracle& oracle);
  Quorum(const Quorum&) = delete;
  Quorum& operator=(const Quorum&) = delete;
  ~Quorum();

  const ceremony::EpochRecord& root() const { return *root_; }
  x509::Issuer issuer() const;
  const ed25519::Point& identity(Host host) const { return machines_.at(host)->key.public_key(); }
  Host host_of(const acme::Identity& wanted) const;
  const ed25519::SigningKey& stolen_key(Host host) const;

  // Nothing: the node is down, or went down before its answer left.
  using Reply = std::optional<node::Answer>;
  Reply ask(Host host, Caller caller, node::Ask what);
  // `ended` is called once, perhaps before this returns.
  void look(Host host, Caller caller, const node::Look& what, std::function<void(Reply)> ended);

  // The power fails at the n-th operation of its disk from now, or with 0 at once.
  void cut_power(Host host, std::uint64_t n, Cut cut, Time downtime);
  bool is_up_since(Host host, Time since) const;

 private:
  struct OpenLook {
    Looking looking;
    acme::Terms terms;
    std::function<void(Reply)> ended;
  };
  struct NodeMachine {
    NodeMachine(Seed seed, const std::string& name);

    Disk disk;
    SimToken token;
    StreamEntropy own_entropy;
    ed25519::SigningKey key;
    ed25519::SigningKey cosigner;
    config::NodeConfig config;
    NodeProcess process;
    std::map<std::uint64_t, OpenLook> looks;  // by their tags
    Time started = 0;
    Cut next_cut = Cut::keep;
    Time downtime = 0;
  };

  node::Now now() const;
  void start(Host host);
  void go_down(Host host);
  void create_root();
  Reply ask_as(Host host, const ed25519::Point& client, node::Ask what);
  void note(Host host, const node::Answer& answer);
  void carry_look_on(Host host, std::uint64_t tag);

  Scene& scene_;
  Internet& internet_;
  Oracle& oracle_;
  std::map<Caller, ed25519::Point> callers_;
  node::PolicyFiles policy_;
  std::vector<std::unique_ptr<NodeMachine>> machines_;
  std::optional<ceremony::EpochRecord> root_;
  std::uint64_t last_tag_ = 0;
};

}  // namespace quorate::sim::orders
