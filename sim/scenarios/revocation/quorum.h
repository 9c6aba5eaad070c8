// Five machines with real node cores, the people whom they know, and one clock for all. A call
// returns with the node's answer, so nothing is ever in flight. A node that crashes starts again at
// once: to be down is to be out of one command's reach (command.h).

#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/world/disk.h"
#include "sim/world/person.h"
#include "sim/world/process.h"
#include "sim/world/token.h"
#include "sim/world/trace.h"

namespace quorate::sim::lists {

using ceremony::EpochRecord;
using Host = std::size_t;
using Hosts = std::set<Host>;

inline constexpr std::size_t machine_count = 5;
inline constexpr std::uint64_t day_s = 86'400;

// The roots that the policy has profiles for.
inline constexpr const char* first_lists = "lists";
inline constexpr const char* second_lists = "more-lists";
inline constexpr const char* tls_root = "tls";
inline constexpr const char* sums_root = "sums";

// These may have certificates and releases signed. So may `bystander`, who is never revoked, and
// `last_leaver`, who is revoked only at the end.
inline constexpr std::array users = {"alice", "bob", "carol", "dave", "erin"};
inline constexpr const char* bystander = "walter";
inline constexpr const char* last_leaver = "zoe";

// A list is full after some 15 certificates.
inline constexpr revocation::Limits small_limits{.added_bytes = 8192,
                                                 .bytes_with_certificates = 2400,
                                                 .bytes_with_others = 6400,
                                                 .loose_bytes = 900,
                                                 .in_a_batch = 20,
                                                 .certificates_of_a_root = 1000};

// The adversary's node. Its policy gives bob's key to alice, and so does its ledger.
struct Corruption {
  enum class Notes { true_ones, empty, with_own_list_root };
  Host host;
  Notes notes;
};

// All that has happened to a root, whoever knows of it.
struct RootHistory {
  std::vector<EpochRecord> epochs;  // each that has a certificate, oldest first
  std::vector<ceremony::Certificate> certificates;
  std::optional<ceremony::Proposal> unfinished;  // the next command takes it up again
  std::optional<ceremony::Retirement> retirement;
  bool is_changing = false;  // a ceremony's leader is at work
};

struct Broken {
  std::string property;
  Time time;
  std::string what;
};

struct Tally {
  std::uint64_t asks = 0;
  std::uint64_t signatures = 0;
  std::uint64_t failures = 0;  // requests that ended without a signature
  std::uint64_t crashes = 0;
  std::map<std::string, std::uint64_t> ceremonies;  // that got a certificate, by kind
  std::vector<Broken> broken;
};

class Quorum {
 public:
  // `trace` outlives it.
  Quorum(Seed seed, Trace& trace, std::optional<Corruption> corruption);
  Quorum(const Quorum&) = delete;
  Quorum& operator=(const Quorum&) = delete;
  ~Quorum();

  // --- time
  Time true_time() const { return elapsed_s_ * second; }
  std::uint64_t now_s() const;  // by the clocks, which may be wrong
  void pass(std::uint64_t seconds) { elapsed_s_ += seconds; }
  // Of nodes and clients alike, as with one time server. The operators vouch for them.
  void set_clocks_ahead(std::uint64_t seconds);

  // --- machines
  const std::string& name_of(Host host) const { return machines_.at(host)->name; }
  const ed25519::Point& identity(Host host) const { return machines_.at(host)->key.public_key(); }
  Host host_of(const ed25519::Point& wanted) const;
  Disk& disk(Host host) { return machines_.at(host)->disk; }
  SimToken& token(Host host) { return machines_.at(host)->token; }

  // Nothing: the node crashed before its answer left.
  std::optional<node::Answer> ask(Host host, const std::string& client, node::Ask what);
  // The power fails at the n-th operation of its disk from now, unless it is restarted before.
  void crash_within(Host host, std::uint64_t n, Cut cut);
  // With `list_roots`, as after `quorate-node list trust` of each.
  void restart(Host host, const std::vector<ssh::PublicKey>& list_roots = {});
  // None where it has not this root.
  std::optional<node::RootLine> line_at(Host host, const std::string& root);

  // --- the adversary
  bool is_corrupt(Host host) const { return corruption_ && corruption_->host == host; }
  bool has_corrupt_node() const { return corruption_.has_value(); }
  std::size_t corrupt_members(const EpochRecord& record) const;
  void end_false_notes();

  // Also `admin`, `keeper`, `timer`, and `mallory`, who is the adversary with a keeper's key.
  const Person& person(const std::string& who) const { return people_.at(who); }

  // --- the record of the run
  void say(std::string_view who, const std::string& words);
  void violate(const std::string& property, const std::string& what);
  bool is_broken() const { return !tally.broken.empty(); }
  Trace& trace() { return trace_; }

  std::map<std::string, RootHistory> roots;
  StreamEntropy entropy;  // of all clients
  Tally tally;

 private:
  struct NodeMachine {
    NodeMachine(Seed seed, std::string called);

    std::string name;
    Disk disk;
    SimToken token;
    StreamEntropy own_entropy;
    ed25519::SigningKey key;
    ed25519::SigningKey cosigner;
    config::NodeConfig config;
    NodeProcess process;
    Cut next_cut = Cut::keep;
  };

  node::Now now() const;
  std::string policy_text(bool is_false) const;
  Status start(Host host, const std::vector<ssh::PublicKey>& list_roots);
  void falsify_note(Host host, node::Answer& answer) const;

  Trace& trace_;
  std::optional<Corruption> corruption_;
  std::map<std::string, Person> people_;
  std::map<std::string, ed25519::Point> clients_;
  node::PolicyFiles policy_;
  node::PolicyFiles false_policy_;
  std::vector<std::unique_ptr<NodeMachine>> machines_;
  std::uint64_t elapsed_s_ = 0;
  std::uint64_t ahead_s_ = 0;
};

}  // namespace quorate::sim::lists
