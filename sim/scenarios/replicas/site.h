// The node `alpha`: its replicas' machines, their one token, and the database's servers. Each replica
// is a real core. The node has made its root on SQLite, together with `bravo`, and has moved since.
// An ask returns with its answer. A replica that has crashed stays down until it is started.

#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "client/ceremony/leader.h"
#include "sim/scenarios/replicas/connection.h"
#include "sim/world/person.h"
#include "sim/world/process.h"
#include "sim/world/token.h"
#include "sim/world/trace.h"

namespace quorate::sim::replicated {

inline constexpr std::uint64_t first_second = 1'800'000'000;
inline constexpr std::size_t most_hosts = 3;
// No replica's clock is further off than this and still serves.
inline constexpr std::uint64_t tolerated_skew_s = 60;

inline constexpr const char* root_name = "ssh-users";
inline constexpr const char* open_profile = "certificates";
inline constexpr const char* limited_profile = "limited";
// The administrator, whose key is also that of the only client.
inline constexpr const char* owner = "alice";
inline constexpr std::array colleagues = {"bob", "carol", "dave"};
inline constexpr std::array leavers = {"erin", "frank", "grace"};  // are revoked in this order
inline constexpr const char* visitor = "heidi";
// Its key signs revocation lists, and the operator has said `list trust` of it.
inline constexpr const char* list_signer = "lists";

// What policy.toml says.
enum class Rules { with_visitor, without_visitor };

struct Tally {
  std::uint64_t asks = 0;
  std::uint64_t partials = 0;
  std::uint64_t refusals = 0;
  std::uint64_t crashes = 0;
  std::map<std::string, std::uint64_t> counts;
};

// It springs once, when the replica reaches such a point for the n-th time.
struct Trap {
  Point point;
  std::uint64_t n;
  std::function<void()> action;
};

// A replica's machine.
struct Host {
  Host(Seed seed, std::string called, const std::string& label);
  bool is_up() const { return core != nullptr; }
  // Within a trap, the replica that has run into it is neither this nor down.
  bool is_idle() const { return is_up() && !is_in_call; }

  std::string name;
  Disk disk;
  StreamEntropy entropy;
  Rules rules_on_disk = Rules::with_visitor;
  Rules rules_loaded = Rules::with_visitor;
  std::int64_t clock_ahead_s = 0;
  bool reaches_former = false;  // its new connections go to the former primary
  Cut next_cut = Cut::keep;
  std::optional<Trap> trap;

  bool is_in_call = false;
  Connection* connection = nullptr;  // the store's
  std::unique_ptr<store::Store> store;
  std::unique_ptr<custody::Custody> custody;
  std::unique_ptr<node::Core> core;
};

class Site {
 public:
  // With one replica, which is not started yet. After begin_run(seed); the trace outlives it.
  Site(Seed seed, Trace& trace);
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;
  ~Site();

  // --- time

  Time true_time() const { return elapsed_ms_ * millisecond; }
  std::uint64_t elapsed_s() const { return elapsed_ms_ / 1000; }
  std::uint64_t true_s() const { return first_second + elapsed_s(); }
  void pass_ms(std::uint64_t ms) { elapsed_ms_ += ms; }

  // --- the quorum

  const Person& person(const std::string& name);
  const ed25519::Point& identity() const { return identity_.public_key(); }
  const ceremony::EpochRecord& root() const { return root_.value(); }
  // Leads a ceremony of both nodes to its end. `ask_alpha` returns this node's answer to a step.
  using Carry = std::function<std::optional<node::Answer>(const ceremony::Ask& step)>;
  void lead(const ceremony::Proposal& proposal, const Carry& ask_alpha);
  node::Answer ask_bravo(node::Ask what);

  // --- replicas. A call for one that is down does nothing, and neither does a start of one that is up.

  const std::vector<Host*>& hosts() const { return hosts_; }
  // A new machine, under the first name that no other has.
  Host& add_host();
  // It is killed, and no longer one of hosts(), until it is taken back.
  void remove_host(Host& host);
  void take_back(Host& host) { hosts_.push_back(&host); }

  void start(Host& host);
  void stop(Host& host);
  // Within a trap, too: the rest of the call then has no effect.
  void kill(Host& host);
  void reload(Host& host);
  // What the program does each second.
  void beat(Host& host);
  // One batch. Empty: the replica is down, or died before its answers left.
  std::vector<node::Answer> ask_all(Host& host, std::vector<node::Ask> batch);
  std::optional<node::Answer> ask(Host& host, node::Ask what);

  // --- servers

  Instance& primary() { return *primary_; }
  bool has_former() const { return former_ != nullptr; }
  // A new server takes the primary's place, which goes on as the former one. Connections stay.
  void promote(const Copy& copy);
  // The two change places.
  void return_to_former();
  void drop_former();
  // `quorate-node database accept`, at the primary.
  [[nodiscard]] Status strike_off(const std::string& name);

  // --- the record of the run

  void say(std::string_view who, const std::string& words);
  void count(const std::string& what) { ++tally.counts[what]; }
  bool is_broken() const { return !oracle.breaches().empty(); }

 private:
  // Before the oracle, which is told of them.
  Seed seed_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;

 public:
  Oracle oracle;
  Tally tally;
  StreamEntropy entropy;  // of clients and commands

 private:
  struct OtherNode;

  node::Now now(std::int64_t ahead_s = 0) const;
  config::NodeConfig config_of(const std::string& name);
  const node::PolicyFiles& policy(Rules rules);
  Wiring wiring_of_command(Disk& disk);
  Copy live_on_sqlite();
  [[nodiscard]] Status enable(Host& first);
  [[nodiscard]] Status open(Host& host);
  // False: the process has died in it.
  bool call(Host& host, const std::function<void()>& work);
  void close(Host& host);
  void before_and_after_token_write();

  Trace& trace_;
  std::uint64_t elapsed_ms_ = 0;
  std::map<std::string, Person> people_;
  std::map<Rules, node::PolicyFiles> policies_;
  config::NodeConfig config_;
  SimToken token_;
  std::unique_ptr<OtherNode> bravo_;
  std::optional<ceremony::EpochRecord> root_;
  std::uint64_t servers_ = 0;
  std::unique_ptr<Instance> primary_;
  std::unique_ptr<Instance> former_;
  std::vector<std::unique_ptr<Host>> machines_;  // all that there ever were
  std::vector<Host*> hosts_;
  Host* running_ = nullptr;  // the innermost that is in a call
};

}  // namespace quorate::sim::replicated
