// One node of the cluster after its move to a database server: its replicas' machines, their load
// balancer, and the database's servers. Each replica is a real core. They share the node's token,
// and its disk for the archive.

#pragma once

#include <deque>

#include "sim/scenarios/replicas/connection.h"

namespace quorate::sim::replicated {

inline constexpr std::size_t max_replicas = 3;

// It springs once, when the replica reaches such a point for the n-th time.
struct Trap {
  Point point;
  std::uint64_t n;
  std::function<void()> action;
  // Otherwise the load balancer passes this replica over, and the action may wait.
  bool is_for_anybody = false;
};

// A replica's machine.
struct Replica final : sql::Files {
  Replica(NodeHost& node, const std::string& called, const std::string& label);
  bool is_up() const { return process.is_up(); }
  // Within a trap, the replica that has run into it is neither this nor down.
  bool is_idle() const { return is_up() && !is_in_call; }

  std::string name;
  Disk disk;
  StreamEntropy entropy;
  NodeProcess process;
  ProcessId id = no_process;
  const node::PolicyFiles* loaded = nullptr;
  std::int64_t clock_ahead_s = 0;
  bool reaches_former = false;  // its new connections go to the former primary
  Cut next_cut = Cut::keep;
  std::optional<Trap> trap;
  bool is_in_call = false;
  Connection* connection = nullptr;  // the store's

 private:
  using Path = std::filesystem::path;
  Disk& disk_of(const Path& path) { return path.string().starts_with("/archive") ? shared_ : disk; }
  std::vector<std::string> names_in(const Path& folder) override {
    return disk_of(folder).names_in(folder);
  }
  Status create_private(const Path& file) override { return disk_of(file).create_private(file); }
  Status name_durably(const Path& written, const Path& file) override {
    return disk_of(file).name_durably(written, file);
  }
  void remove(const Path& file) override { disk_of(file).remove(file); }
  Result<std::unique_ptr<sql::File>> open(const Path& file, Access access) override {
    return disk_of(file).open(file, access);
  }
  Status settle_folder(const Path& folder) override {
    return disk_of(folder).settle_folder(folder);
  }
  const char* sqlite_vfs() const override { return disk.sqlite_vfs(); }

  Disk& shared_;
};

class Site final : public Replicas {
 public:
  // Moves the node, which is down. It has one replica then, which is not started yet.
  Site(Cluster& its_cluster, Host its_host);
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;
  ~Site() override;

  // --- replicas. A call for one that is down does nothing, and neither does a start of one that is
  // up.

  const std::vector<Replica*>& replicas() const { return replicas_; }
  // A new machine, under the first name that no other has.
  Replica& add_replica();
  // It is killed, and no longer one of replicas(), until it is taken back.
  void remove_replica(Replica& replica);
  void take_back(Replica& replica) { replicas_.push_back(&replica); }

  void start(Replica& replica);
  void stop(Replica& replica);
  // Within a trap, too: the rest of the call then has no effect.
  void kill(Replica& replica);
  void reload(Replica& replica);
  // What the program does each second.
  void beat(Replica& replica);
  // One batch, past the load balancer. Empty: the replica is down, or died before its answers left.
  std::vector<node::Answer> call_all(Replica& replica, std::vector<node::Call> batch);
  std::optional<node::Answer> call(Replica& replica, node::Call rpc);
  // The size of the largest checkpoint that had left when the last batch began.
  std::uint64_t shown_before() const { return shown_before_.value_or(oracle.shown()); }
  bool is_hurried = true;  // otherwise the rest of the world goes on before each batch

  // --- servers

  Instance& primary() { return *primary_; }
  bool has_former() const { return former_ != nullptr; }
  // A new server takes the primary's place, which goes on as the former one. Connections stay.
  void promote(const Copy& copy);
  // The two change places.
  void return_to_former();
  void drop_former() { former_.reset(); }
  // `quorate-node database accept`, at the primary.
  Status strike_off(const std::string& name);

  // --- Replicas
  void start_all() override;
  void kill_all() override;
  void reload_all() override;
  Status change_store(const std::function<Status(store::Store&)>& change) override;
  ProcessId run(ProcessId which, const Work& work) override;
  ProcessId process_of(const ed25519::Point& caller) override;
  NodeProcess* idle() override;
  bool is_settled() override;

  static constexpr const char* client = "clerk";
  Cluster& cluster;
  const Host host;
  Oracle oracle;

 private:
  node::Now now(const Replica& replica) const;
  Wiring wiring_of_command(Disk& disk);
  Status enable(Replica& first);
  Status open(Replica& replica);
  Replica* any_for_balancer(ProcessId which);
  // False: the process has died in it.
  bool run_on(Replica& replica, const std::function<void()>& work);
  void before_and_after_token_write();

  NodeHost& node_;
  Stream balancer_;
  std::uint64_t servers_ = 0;
  std::unique_ptr<Instance> primary_;
  std::unique_ptr<Instance> former_;
  std::deque<Replica> machines_;  // all that there ever were
  std::vector<Replica*> replicas_;
  ProcessId last_id_ = no_process;
  std::map<ed25519::Point, std::pair<ProcessId, Time>>
      connected_;  // and when each client last asked
  Replica* running_ = nullptr;
  std::optional<std::uint64_t> shown_before_;
};

}  // namespace quorate::sim::replicated
