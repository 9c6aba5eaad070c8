// The one quorum of a run, as all workloads see it: its nodes and their files, its people and
// roots, and the record of what happened. An ask waits for its answer (sim/world/queue.h), while
// the faults, the adversary and all other workloads go on.
//
// Most steps take a fraction of a second, in a run of hours or months. So that they meet, all of
// them begin at one of the run's few *moments*.

#pragma once

#include <deque>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/statement/request.h"
#include "sim/scenarios/oracle/observer.h"
#include "sim/world/setting.h"

namespace quorate::sim {

using ceremony::EpochRecord;
using Host = std::size_t;  // a node's place in the cluster
using Hosts = std::set<Host>;

inline constexpr std::uint64_t hour_s = 3'600;
inline constexpr std::uint64_t day_s = 24 * hour_s;
inline constexpr Time never = std::numeric_limits<Time>::max();
inline constexpr Time between_moments = 301 * second;  // at least: no limit of a node counts longer

// A list is full after some 15 certificates, and an archive's segment has 16 leaves.
inline constexpr statement::Limits small_limits{.added_bytes = 8192,
                                                .bytes_with_certificates = 2400,
                                                .bytes_with_others = 6400,
                                                .loose_bytes = 900,
                                                .in_a_batch = 20,
                                                .certificates_of_a_root = 1000};
inline constexpr ledger::SegmentShape small_segments{4, 16};

// What one workload has in a node's files.
struct NodeTexts {
  std::string settings{};  // at the top of node.toml
  std::string tables{};    // at its end
  std::string policy{};
  std::map<std::string, std::string> people{};       // by their paths
  std::map<std::string, std::string> pinned_keys{};  // by their issuers
};

// All that has happened to a workload's root, whoever knows of it.
struct RootHistory {
  std::vector<EpochRecord> epochs;  // each that has a certificate, oldest first
  std::vector<ceremony::SignedTranscript> certificates;
  std::optional<ceremony::Proposal> unfinished;  // the next command takes it up again
  std::optional<ceremony::Retirement> retirement;
  std::size_t leaders = 0;  // that are at work
  bool is_settled = false;  // the last of them has ended with 0
  bool has_forked = false;  // two reshares from one epoch have got certificates
  Time changed_at = 0;      // when the last of them ended
};

struct ClusterShape {
  std::size_t machines;
  std::size_t members;  // the first ones hold a new root
  std::size_t threshold;
  std::size_t clients = 1;
  std::size_t liars = 0;  // the first ones will be the adversary's
  bool has_timers = true;
  bool has_workloads = true;
};

class Cluster {
 public:
  // The nodes are not started yet. `profiles` are added to the setting's policy.
  Cluster(Seed its_seed, const ClusterShape& its_shape, const std::string& profiles = "",
          Trace::Reader reader = {}, Trace::Watcher watcher = {});
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster() = default;

  // --- machines and people

  std::size_t size() const { return nodes.size(); }
  NodeHost& node(Host host) const { return *nodes.at(host); }
  const std::string& name_of(Host host) const { return node(host).name(); }
  const ed25519::Point& identity(Host host) const { return node(host).identity().public_key(); }
  Host host_of(const ed25519::Point& wanted) const;
  Hosts first_members() const;
  Hosts members_of(const EpochRecord& record) const;
  const EpochRecord& newest(const std::string& root) const { return roots.at(root).epochs.back(); }
  // Their key is their client's too. `admin` is the administrator, and every node's operator.
  const Person& person(const std::string& person_name);
  std::string client_tables(const std::vector<std::string>& clients);
  std::string person_tables(const std::vector<std::string>& people);

  // The operator replaces this workload's part of the node's files, and reloads.
  void write(Host host, const std::string& workload, NodeTexts texts,
             NodeHost::Reload reload = NodeHost::Reload::now);
  void start_nodes();
  ceremony::Plan propose(const std::string& root, const std::string& purpose);

  // --- time

  Time now() const { return world.queue.now(); }
  std::uint64_t now_s() const { return world.true_ms() / 1000; }
  void pass(Time time) { world.fibers.sleep(time); }
  void wait_for_moment();
  // It looks ever less often, and gives up when the run is over.
  void wait_until(const std::function<bool()>& is_reached);

  // --- asking. Nothing: the node is down, or no answer came in time.

  using Reply = std::optional<node::Answer>;
  // `answered` is called once, by the queue.
  void send(Host host, const std::string& client, node::Call rpc, NodeHost::Answered answered);
  Reply call(Host host, const std::string& client, node::Call rpc);
  // How long a message to this node takes. Nothing: it is lost.
  std::optional<Time> way_to(Host host) { return world.network.carry(desk_, node(host).host()); }

  // Runs the real coordinator over the members in `among`, and tells the observer how it ended.
  using Carry = std::function<Reply(Host host, const node::Call& rpc)>;
  Expected<Bytes, signing::Report> sign(const EpochRecord& root, const Bytes& request,
                                        Bytes to_be_signed, const Carry& carry,
                                        const std::optional<Hosts>& among = {});
  // A session of this member's pair and made-up ones, so that the member is judged by itself.
  node::SignCall session_for(Host host, const frost::Commitment& own, const EpochRecord& root,
                             Bytes request);
  // Both rounds of such a session.
  Reply sign_alone(Host host, const std::string& client, const EpochRecord& root, Bytes request);

  // --- what is wrong with nodes, for promises of liveness

  void disturb(Host host, const std::string& by, Time until) { disturbed_[host][by] = until; }
  Time disturbed_until(Host host, const std::string& by) { return disturbed_[host][by]; }
  // Whether it is honest, and nobody but `except` has disturbed it since then.
  bool is_well_since(Host host, Time since, const std::string& except = "");
  Hosts unwell_since(Time since);

  // --- who is revoked, for all workloads

  std::vector<std::string> revocable;  // workloads put their people here
  std::set<std::string> named;         // in any command that revokes: nodes may refuse them
  // The node has shown a list on which they stand until then.
  void holds_entry(Host host, const std::string& person_name, std::uint64_t until_s);
  bool must_refuse(Host host, const std::string& person_name) const;

  // --- the record of the run

  void say(std::string_view actor, const std::string& text);
  void count(const std::string& counter) { ++counts[counter]; }
  void violate(const std::string& property, const std::string& description);
  bool is_over() const { return world.fibers.is_ending() || !observer.violations().empty(); }

  const Seed seed;
  const ClusterShape shape;
  Observer observer;
  World world;
  Setting setting;
  StreamEntropy entropy;  // of the workloads' clients
  std::vector<NodeHost*> nodes;
  std::vector<ClientHost*> clients;
  std::vector<RosterLine> roster;
  std::vector<Time> moments;  // ascending. After the last, there is one every few minutes
  Hosts reserved;             // a workload follows their disks, so no operator restores one
  std::map<std::string, RootHistory> roots;
  bool is_following = false;  // all nodes follow a root, so a bundle needs their operators
  // What the adversary makes of the answers to commands.
  std::function<void(Host host, node::Answer& answer)> falsify;
  std::map<std::string, std::uint64_t> counts;
  std::map<std::string, std::uint64_t> ceremonies;  // that the workloads finished, by kind

  static constexpr const char* rogue_client = "rogue";  // the nodes know it

 private:
  void read_files(Host host, NodeHost::Reload reload);

  std::deque<node::NodeFiles> files_;  // all that were ever written
  std::deque<NodeHost> nodes_;
  std::deque<ClientHost> clients_;
  HostId desk_ = 0;  // the machine from which workloads ask
  Stream delays_;
  bool has_started_ = false;
  std::map<std::string, Person> people_;
  std::map<Host, std::map<std::string, NodeTexts>> texts_;
  std::map<Host, std::map<std::string, Time>> disturbed_;
  std::map<std::pair<Host, std::string>, std::uint64_t> entries_;
};

// A feature's actors and its oracle. The constructor writes its part of the nodes' files.
class Workload : public Witness {
 public:
  // Before any fault: it creates its roots.
  virtual void prepare() = 0;
  // One scene, which draws all its choices from this stream.
  virtual void play(Stream& draws) = 0;
  // All faults have ended, and its promises of liveness must come true.
  virtual void settle() = 0;
};

// How an oracle that knows nothing of the cluster reports.
using Violate = std::function<void(const std::string& property, const std::string& description)>;

Bytes request_of(const Person& person, const statement::Statement& statement);
// With what the approver signs, good for twelve hours.
statement::Evidence approval_by(const Person& person, const statement::Request& request,
                                std::uint64_t now_s);

}  // namespace quorate::sim
