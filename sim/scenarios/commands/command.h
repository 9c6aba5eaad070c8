// One run of `quorate` against the cluster. Each question to a node, and each write to the home, is
// a step. Before any step the command may be killed, or somebody else may run a whole command.

#pragma once

#include <functional>

#include "client/audit/erasable_texts.h"
#include "client/home/nodes.h"
#include "client/revocation/list_exchange.h"
#include "client/rpc/description.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim {

// What a client keeps between commands. All of it is durable at once.
struct Home {
  struct NodeLedgerCopy {
    std::vector<ledger::Record> records;
    audit::Texts texts;
  };

  std::string client;
  std::map<std::string, EpochRecord> pins = {};    // a command pins each root that is new to it
  std::vector<revocation::SignedList> lists = {};  // of each root those of the highest number
  std::map<statement::Hash, Bytes> batches = {};
  std::map<Host, NodeLedgerCopy> ledgers = {};
  std::uint64_t clock_ahead_s = 0;
  std::uint64_t last_steps = 0;  // of the command that ended last
  bool was_last_killed = false;
};

enum class Step { other, begin_signing, keep_signed_list, publish, hand_over };

// The n-th step, from 1, or the first of a kind.
using Moment = std::variant<std::monostate, std::uint64_t, Step>;

// What goes wrong for one command.
struct Fate {
  Hosts away = {};
  Hosts unread = {};     // they do not show it their ledgers
  Hosts postponed = {};  // it withholds ceremony certificates from them
  // A hostile leader: it neither publishes lists nor asks for trial notes before a reshare.
  bool is_hasty = false;
  bool is_slow = false;  // its hand-over begins only at the next moment
  Moment dies = {};
  Moment is_interrupted = {};
  std::function<void()> meanwhile = {};
  bool is_at_once = false;  // it does not wait for the next moment
  // Carries the steps of a ceremony to this member.
  std::map<Host, std::function<Cluster::Reply(const ceremony::Call&)>> via = {};
};

class Command final : public home::Nodes, public revocation::ListHome {
 public:
  // It waits for the next moment, so that no limit of a node still counts the command before.
  Command(Cluster& its_cluster, Home& its_home, Fate its_fate, const std::string& command_line);
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;
  ~Command() override;

  // False once the command is dead. From then on no node answers, and nothing may be written.
  bool step(Step kind);
  bool is_dead() const { return is_dead_; }
  void say(const std::string& text) const { cluster.say(home.client, text); }

  std::vector<home::Node> all() const override;
  // A refusal is an answer.
  Result<wire::v1::Answer> send(Host host, const wire::v1::Ask& message);
  // As home::TakeSnapshot. It moves the home's pins.
  home::QuorumSnapshot survey();
  // It begins now, and lasts an hour.
  statement::Statement new_statement(const EpochRecord& root, statement::Kind kind,
                                     statement::Body body, std::string profile = "") const;
  // A refusal fails with the code that says most about a list.
  Result<Bytes> sign(const EpochRecord& root, const std::string& person,
                     const statement::Statement& statement, Bytes to_be_signed);
  Result<Bytes> sign(const EpochRecord& root, const statement::Request& request,
                     Bytes to_be_signed);
  // Over the revocation roots that the home has pinned.
  revocation::ListExchange list_exchange();

  // --- ListHome
  std::uint64_t now_s() const override { return cluster.now_s() + home.clock_ahead_s; }
  void warn(const std::string& line) const override { say("warning: " + line); }
  Result<std::vector<attestation::Envelope>> stored_lists() const override;
  std::optional<Bytes> stored_batch(const statement::Hash& hash) const override;
  Status store_batch(const statement::Hash& hash, ByteView batch) override;
  Status store_list(const revocation::SignedList& list) override;

  Cluster& cluster;
  Home& home;
  Fate fate;

 private:
  Answers carry(std::span<const home::Node> recipients, const wire::v1::Ask& message) override;
  bool is_now(const Moment& moment, Step kind) const;
  bool can_reach(Host host, const wire::v1::Ask& message) const;
  quorate::home::RosterNode roster_node(Host host) const;
  std::vector<rpc::NodeDescription> describe();
  // Whether it asked anything.
  bool follow(EpochRecord& pin, const std::vector<rpc::NodeDescription>& described);

  std::uint64_t steps_ = 0;
  bool is_dead_ = false;
  bool is_signing_ = false;
};

}  // namespace quorate::sim
