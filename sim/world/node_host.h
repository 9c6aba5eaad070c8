// A signer node on a simulated machine: the real core, the real store and custody, over a disk, a
// token, clocks and connections that can go wrong. Around the core it does what node/server
// does: frames, decoding at the door, batches, limits, starting again after a crash.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "node/core/core.h"
#include "proto/wire/frame.h"
#include "proto/wire/quorate.pb.h"
#include "sim/world/disk.h"
#include "sim/world/process.h"
#include "sim/world/token.h"
#include "sim/world/world.h"

namespace quorate::sim {

class NodeHost;

// What the adversary makes of an answer of a node that it controls. The core under it is real.
class Behaviour {
 public:
  virtual ~Behaviour() = default;
  // May change the answer and say for how long it is held back. Nothing: it is not sent.
  virtual std::optional<Time> leaving(NodeHost& node, const node::ClientCall& call,
                                      node::Answer& answer) = 0;
};

// One life of one process of a node, from its start to its end.
using ProcessId = std::uint64_t;
inline constexpr ProcessId no_process = 0;
using Work = std::function<void(NodeProcess& process, ProcessId id, const node::Now& now)>;

// The processes of a node that has moved to a database server, behind their load balancer.
class Replicas {  // NOLINT(cppcoreguidelines-special-member-functions): it has no state
 public:
  virtual ~Replicas() = default;
  virtual void start_all() = 0;
  virtual void kill_all() = 0;
  // A replica that does not take the node's new files is killed.
  virtual void reload_all() = 0;
  virtual Status change_store(const std::function<Status(store::Store&)>& change) = 0;
  // As NodeHost::run().
  virtual ProcessId run(ProcessId which, const Work& work) = 0;
  // The one to which this client is connected. It has the client's nonces, pass and notes in
  // memory.
  virtual ProcessId process_of(const ed25519::Point& client) = 0;
  // One that is up and not in a call; null if there is none.
  virtual NodeProcess* idle() = 0;
  // Whether idle() shows what is committed, and no failover can take that back.
  virtual bool is_settled() = 0;
};

struct NodePlan {
  std::string name;
  std::string toml;                  // node.toml
  const node::PolicyFiles* policy;   // outlives the host
  Time compute = 300 * microsecond;  // of one ask
  Time sync = 2 * millisecond;       // of the disk
  Time token_call = 1 * millisecond;
  Time restart = 3 * second;  // from a crash to the next attempt to start
  statement::Limits list_limits{};
  ledger::SegmentShape segments{};
};

class NodeHost final : public Listener, public End {
 public:
  NodeHost(World& world, NodePlan plan);
  ~NodeHost() override;
  NodeHost(const NodeHost&) = delete;
  NodeHost& operator=(const NodeHost&) = delete;

  // Now; tried again until it works.
  void start(node::ClockConfirmation confirmation = node::ClockConfirmation::none);
  // As at SIGTERM. It stays down until start().
  Status stop();
  // The process dies: killed (Cut::keep), or with the machine's power. Starts again by itself
  // after a while; `stays_down`: not before start().
  void crash(Cut cut, bool stays_down = false);
  // The machine stands still and goes on, with all its connections.
  void pause(Time time);
  // The disk's next operation but `n` is where the power fails.
  void crash_within(std::uint64_t n, Cut cut);

  // From within a call of the core: the power fails now, and disk and token hear of nothing more.
  void crash_here(Cut cut);

  // What an operator does when faults end: repairs disk and token, sets the clock, and starts it.
  void mend();

  // It stands still, or waits for a slow disk or token, and will for longer than this.
  bool is_stuck(Time longer) const {
    const Time bound = world_.queue.now() + longer;
    return paused_until_ > bound || (is_busy_ && busy_until_ > bound);
  }
  bool is_up() const {
    return replicas_ == nullptr ? process_.is_up() : is_on_ && replicas_->idle();
  }
  // It wrote records while its clock was ahead: its operator must start it again. Of a node that is
  // up.
  bool is_behind_its_records();
  bool is_honest() const { return behaviour_ == nullptr && !was_lied_to_; }
  // The disk or the token lied, or went back in time: what it then does is not its fault.
  void mark_lied_to() { was_lied_to_ = true; }
  void set_behaviour(Behaviour* behaviour) { behaviour_ = behaviour; }
  Behaviour* behaviour() const { return behaviour_; }

  const std::string& name() const { return plan_.name; }
  HostId host() const { return host_; }
  const ed25519::SigningKey& identity() const { return identity_; }
  const ed25519::Point& cosigner() const { return cosigner_.public_key(); }
  // Of a node that is up. Whether those of a replica can be believed, is_settled() says.
  node::Core& core() { return process().core(); }
  store::Store& store() { return process().store(); }
  custody::Custody& custody() { return process().custody(); }
  bool is_settled() const { return replicas_ == nullptr ? is_up() : replicas_->is_settled(); }
  // The latest time that any of its cores was told. Nothing has expired here by a later one.
  std::uint64_t latest_ms() const { return latest_ms_; }
  // How often its operator has used --accept-clock.
  std::size_t vouches() const { return vouches_; }
  std::size_t crashes() const { return crashes_; }
  node::Now now() const { return clock.read(world_.queue.now()); }
  Entropy& entropy() { return entropy_; }
  World& world() { return world_; }
  // As its operator does by writing policy.toml anew; outlives the host.
  void change_policy(const node::PolicyFiles& policy);
  // The same for all its files. If a reload fails, the operator restarts it.
  enum class Reload { now, later };
  void change_files(const node::NodeFiles& files, Reload reload = Reload::now);
  node::NodeFiles files() const { return {config_, *plan_.policy}; }
  const node::PolicyFiles& policy() const { return *plan_.policy; }
  // A command of its operator's. A node that has no replicas must be down.
  Status change_store(const std::function<Status(store::Store&)>& change);

  // An ask that needs no frame. It shares a batch with the others. `answered` is called at most
  // once, with nothing if the node is down or goes down. The adversary falsifies only signing here.
  using Answered = std::function<void(std::optional<node::Answer>)>;
  void submit_call(node::ClientCall incoming, Answered answered);
  // Has this process do it, or any with `no_process`. Returns which did. Returns `no_process` if
  // that one is gone or stands still, or if it died meanwhile.
  ProcessId run(ProcessId which, const Work& work);
  // Pruning, erasing and archiving; then the log is emptied, if it has so many pages. True: more is
  // due.
  bool maintain(std::size_t slices, int log_pages, ProcessId which = no_process);

  // Of a node that is down. From now on these serve, and its disk holds their shared archive.
  void move_to(Replicas& replicas) { replicas_ = &replicas; }
  bool has_replicas() const { return replicas_ != nullptr; }
  const Machine& machine() const { return process_.machine(); }
  // Takes the next batch, unless it is busy or down.
  void serve();

  Disk disk;
  SimToken token;
  HostClock clock;
  bool lies_to_calls = true;  // if it is the adversary's

  // --- Listener, End
  End* accept(ConnectionId connection, const ed25519::Point& client) override;
  void opened(ConnectionId /*connection*/) override {}
  void received(ConnectionId connection, ByteView bytes) override;
  void closed(ConnectionId connection, const std::string& reason) override;

 private:
  struct Guest {
    ed25519::Point client;
    wire::FrameReader reader;
    std::set<std::uint64_t> open;  // asks in flight
  };
  struct Waiting {
    ConnectionId connection;  // 0: a call
    std::uint64_t id;
    node::ClientCall asked;
  };
  NodeProcess& process() { return replicas_ == nullptr ? process_ : *replicas_->idle(); }
  Status start_core(node::ClockConfirmation confirmation);
  void drop_calls();
  void retry_after_job(const containers::BackgroundJob& job, const Waiting& waiting, ProcessId at);
  void finish_batch(const std::vector<Waiting>& batch,
                    std::vector<std::optional<node::Answer>> answers, ProcessId at);
  void hand_out(const Waiting& waiting, const node::Answer& answer);
  void leave(const Waiting& waiting, node::Answer answer);
  void reply(ConnectionId connection, std::uint64_t id, wire::v1::Answer message);
  void refuse(ConnectionId connection, std::uint64_t id, const Error& error);
  void try_again(Time delay);

  World& world_;
  NodePlan plan_;
  HostId host_;
  StreamEntropy entropy_;
  ed25519::SigningKey identity_;
  ed25519::SigningKey cosigner_;
  config::NodeConfig config_;
  NodeProcess process_;
  Replicas* replicas_ = nullptr;
  bool is_on_ = false;  // the replicas' load balancer
  Behaviour* behaviour_ = nullptr;
  bool was_lied_to_ = false;
  bool stays_down_ = false;
  bool is_busy_ = false;
  Time paused_until_ = 0;
  Time busy_until_ = 0;
  Cut cut_ = Cut::keep;           // how the power fails at the disk's crash point
  std::uint64_t generation_ = 0;  // of the process: what an earlier one planned is void
  std::size_t crashes_ = 0;
  std::size_t refused_starts_ = 0;
  std::size_t vouches_ = 0;
  std::uint64_t latest_ms_ = 0;
  std::map<ConnectionId, Guest> guests_;
  std::map<std::uint64_t, Answered> calls_;
  std::uint64_t last_call_ = 0;
  std::deque<Waiting> inbox_;
};

}  // namespace quorate::sim
