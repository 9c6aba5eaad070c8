// Does to roots what their administrators, operators and timers do, through the clients' real
// cores.
//
//   Operators operators(world, setting, promises, nodes, clients);
//   operators.make(change);        it goes on by itself while the queue runs
//   operators.stop();              when all faults end
//   operators.turn_roots_on();     now every root that is not being retired must sign
//   operators.settle();            and now P7 and P8 must hold
//
// Which epoch is the newest they learn from the observer. They keep within what is promised: in no
// quorum are more members weak (the adversary's, or once without their share) than t-1 and than
// n-t.

#pragma once

#include <memory>

#include "client/ceremony/proposal.h"
#include "sim/scenarios/operators/change.h"
#include "sim/scenarios/oracle/epoch_promises.h"
#include "sim/world/setting.h"

namespace quorate::sim {

class Operators {
 public:
  // Everything outlives it. There is a root already.
  Operators(World& world, Setting& setting, EpochPromises& promises, std::vector<NodeHost*> nodes,
            std::vector<ClientHost*> clients);

  void make(const Change& change);
  // A refresh or a reshare with all signatures, for somebody else to lead.
  std::optional<ceremony::Plan> hand_over();
  const ed25519::SigningKey& imported_key() const { return imported_key_; }

  // Nothing is begun or taken up from now on.
  void stop() { is_stopped_ = true; }
  // These two run the queue. Takes back the drills, and the retirements that were not meant.
  void turn_roots_on();
  // Brings certificates, finishes retirements, and repairs: by a reshare without the adversary's
  // nodes, which must succeed whatever they do (P5).
  void settle();

  // By the name of their kind. Without those of settle(), but for retirements.
  const std::map<std::string, std::uint64_t>& finished() const { return finished_; }

  // Before each step of a leader: a message sent, a holder's deal stored, the end told.
  std::function<void()> on_step;
  // Further bounds on whose share may be lost, or whose disk may go back.
  std::function<bool(const NodeHost& node)> may_damage;
  // After an eviction the adversary may have this node.
  std::function<void(NodeHost& node)> on_exposed;

 private:
  using Kind = Change::Kind;
  using Nodes = std::vector<NodeHost*>;
  // One command, with what it keeps in its home from attempt to attempt.
  struct Command {
    Change change;
    std::string root;
    Stream stream;
    ClientHost* client;
    std::optional<ceremony::Proposal> proposal{};
    std::optional<encoding::Signed> holders_deal{};
    std::uint64_t steps = 0;
    int attempts = 0;
    bool is_finished = false;
    std::string problem{};
  };
  using Running = std::shared_ptr<Command>;
  struct Quorum {
    Nodes members;
    std::uint16_t threshold;
  };

  // operators.cpp: what is wanted
  Running command(const Change& change);
  const CertifiedEpoch& newest(const std::string& root) const {
    return promises_.epochs().at(root).back();
  }
  Quorum quorum_of(const ceremony::MemberSet& member_set) const;
  static bool is_sound(const Quorum& quorum, std::size_t more_weak = 0);
  bool may_weaken(const NodeHost& node) const;
  bool damage(Command& command);
  void expose_others(Command& command);
  Quorum choose_quorum(Command& command) const;
  std::optional<ceremony::Proposal> propose(Command& command);
  ceremony::Plan signed_plan(const Command& command) const;
  std::uint64_t now_s() const { return world_.true_ms() / 1000; }

  // operators.cpp: until it is done
  void attempt(const Running& running);
  void lead(const Running& running);
  void add_rival(const Running& running, const ceremony::Plan& plan);
  bool dies(Command& command) const;
  void ended(const Running& running, const std::optional<CeremonyEnd>& end);
  void turn_off(const Running& running);
  void send(ClientHost& client, const ceremony::Retirement& retirement,
            std::function<void()> then = {});
  void take_back(ClientHost& client, ceremony::Retirement retirement);

  // operators.cpp
  void run_for(Time time);
  void catch_up();
  void bring_missed_certificates();
  void repair(const std::string& root);

  static constexpr Time command_timeout = 15 * second;  // of a command
  static constexpr int max_attempts = 3;

  World& world_;
  Setting& setting_;
  EpochPromises& promises_;
  Nodes nodes_;
  std::vector<ClientHost*> clients_;
  StreamEntropy entropy_;
  ed25519::SigningKey imported_key_;
  std::string first_root_;
  std::vector<ceremony::Proposal> proposed_;
  std::vector<std::vector<Disk::Snapshot>> backups_;  // of all nodes, before each change
  std::vector<ceremony::Retirement> to_take_back_;
  std::map<std::string, std::uint64_t> finished_;
  bool has_imported_ = false;
  bool is_stopped_ = false;
};

}  // namespace quorate::sim
