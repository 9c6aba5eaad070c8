// Machines with real node cores, the files that their operators write, and one clock for all. An ask
// returns with its answer. A node that has crashed stays down until it is started.

#pragma once

#include <array>
#include <memory>

#include "sim/scenarios/people/oracle.h"
#include "sim/world/disk.h"
#include "sim/world/person.h"
#include "sim/world/process.h"
#include "sim/world/token.h"
#include "sim/world/trace.h"

namespace quorate::sim::staff {

inline constexpr std::array colleagues = {"alice", "bob", "carol", "dave", "erin"};
inline constexpr const char* intruder = "mallory";
inline constexpr const char* desk = "desk";  // the administrator's client, which every node knows

inline constexpr const char* quorum_name = "sim";
inline constexpr const char* users_root = "ssh-users";
inline constexpr const char* files_root = "releases";

struct Shape {
  std::size_t members;
  std::uint16_t threshold;
  std::size_t machines;  // with the spares
  Hosts hostile;         // fewer than the threshold
};

struct Tally {
  std::uint64_t asks = 0;
  std::uint64_t signatures = 0;
  std::uint64_t failures = 0;  // attempts that ended without a signature
  std::uint64_t crashes = 0;
  std::map<std::string, std::uint64_t> counts;
};

class Quorum {
 public:
  // Starts all machines, and creates both roots on the first ones. Trace and oracle outlive it.
  Quorum(Seed its_seed, Shape its_shape, const Decided& at_first, Trace& trace, Oracle& oracle);
  Quorum(const Quorum&) = delete;
  Quorum& operator=(const Quorum&) = delete;
  ~Quorum();

  Time true_time() const { return elapsed_s_ * second; }
  std::uint64_t now_s() const { return 1'800'000'000 + elapsed_s_; }
  void pass(std::uint64_t seconds) { elapsed_s_ += seconds; }

  static std::string name_of(Host host);
  Host host_of(const ed25519::Point& identity) const;
  const ed25519::SigningKey& key(Host host) const { return machines_.at(host)->key; }
  home::RosterNode entry(Host host) const;  // with its address of now
  bool is_up(Host host) const { return machines_.at(host)->process.is_up(); }
  const Decided& decided(Host host) const { return machines_.at(host)->decided; }
  const std::vector<Host>& members() const { return members_; }
  const ceremony::EpochRecord& root(const std::string& called) const { return roots_.at(called); }
  const std::vector<ceremony::EpochRecord>& earlier_epochs() const { return earlier_; }
  const Person& person(const std::string& who);  // whose key is their client's too

  // Nothing: the node is down, does not let this client connect, or crashed before its answer left.
  std::optional<node::Answer> ask(Host host, const std::string& client, node::Ask what);

  // The operator writes the files and reloads. A node that is down reads them when it starts.
  void decide(Host host, Decided now);
  void move(Host host);
  // Reshares both roots, with all machines up and no fault.
  void replace(Host leaver, Host newcomer);
  // The power fails at the n-th operation of its disk from now, or with 0 at once.
  void cut_power(Host host, std::uint64_t n, Cut cut);
  void start(Host host);
  // The cuts that have not come yet come now. Then all machines start.
  void calm();

  void say(std::string_view who, const std::string& words);
  void count(const std::string& what) { ++tally.counts[what]; }

  const Seed seed;
  const Shape shape;
  StreamEntropy entropy;  // of all clients
  Tally tally;

 private:
  struct NodeMachine {
    NodeMachine(Seed seed, const std::string& name);

    Disk disk;
    SimToken token;
    StreamEntropy own_entropy;
    ed25519::SigningKey key;
    ed25519::SigningKey cosigner;
    config::NodeConfig config;
    NodeProcess process;
    Decided decided;
    home::Address address;
    std::optional<Cut> next_cut;
  };

  node::Now now() const;
  node::NodeFiles read_files(Host host);
  void reload(Host host);
  void note_card(Host host);
  bool has_crashed(Host host);
  std::vector<ed25519::Point> identities() const;
  void lead(const ceremony::Proposal& proposal);

  Trace& trace_;
  Oracle& oracle_;
  std::map<std::string, Person> people_;
  std::vector<std::unique_ptr<NodeMachine>> machines_;
  std::vector<Host> members_;
  std::map<std::string, ceremony::EpochRecord> roots_;
  std::vector<ceremony::EpochRecord> earlier_;
  std::uint64_t elapsed_s_ = 0;
};

}  // namespace quorate::sim::staff
