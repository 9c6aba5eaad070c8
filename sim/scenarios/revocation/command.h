// One run of `quorate` against the simulated quorum. Each question to a node, and each write to the
// home, is a step. Before any step the command may be killed, a node's power may be set to fail, or
// somebody else may run a whole command.

#pragma once

#include <functional>

#include "client/audit/texts.h"
#include "client/home/survey.h"
#include "client/rpc/description.h"
#include "sim/scenarios/revocation/oracle.h"

namespace quorate::sim::lists {

struct Stage {
  Stage(Seed seed, Trace& trace, std::optional<Corruption> corruption)
      : quorum(seed, trace, corruption), oracle(quorum) {}

  Quorum quorum;
  Oracle oracle;
  std::vector<attestation::Envelope> signed_lists;  // the adversary has them all, published or not
  std::uint64_t last_steps = 0;                     // of the command that ended last
  bool was_last_killed = false;
};

// What a client keeps between commands. All of it is durable at once.
struct Home {
  // With the newest epoch of each root.
  static Home empty(const Quorum& quorum, std::string client);

  struct LedgerCopy {
    std::vector<record::Record> records;
    audit::Texts texts;
  };

  std::string client;
  std::map<std::string, EpochRecord> pins = {};
  std::vector<revocation::SignedList> lists = {};  // of each root those of the highest number
  std::map<statement::Hash, Bytes> batches = {};
  std::map<Host, LedgerCopy> ledgers = {};
};

enum class Step { other, begin_signing, keep_signed_list, publish, hand_over };

// The n-th step, from 1, or the first of a kind.
using Moment = std::variant<std::monostate, std::uint64_t, Step>;

// What goes wrong for one command.
struct Fate {
  Hosts away = {};
  Hosts unread = {};   // they do not show it their ledgers
  Hosts put_off = {};  // it withholds ceremony certificates from them
  // A hostile leader: it neither publishes lists nor asks for trial notes before a reshare.
  bool is_hasty = false;
  Moment dies = {};
  Moment is_interrupted = {};
  std::function<void()> meanwhile = {};
};

class Command final : public nodes::Nodes {
 public:
  // A minute passes before each, so that no limit of a node still counts the one before.
  Command(Stage& stage, Home& home, Fate fate, const std::string& words);
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;
  ~Command() override;

  // False once the command is dead. From then on no node answers, and nothing may be written.
  bool step(Step kind);
  bool is_dead() const { return is_dead_; }
  void say(const std::string& words) { stage_.quorum.say(home_.client, words); }

  std::vector<nodes::Node> all() const override;
  // A refusal is an answer.
  Result<wire::v1::Answer> send(Host host, const wire::v1::Ask& message);
  // As nodes::TakeSurvey. It moves the home's pins.
  nodes::Survey survey();
  // A refusal fails with the code that says most about a list.
  Result<Bytes> sign(const EpochRecord& root, const std::string& who,
                     const statement::Statement& asked, Bytes to_be_signed);

 private:
  Answers carry(std::span<const nodes::Node> asked, const wire::v1::Ask& message) override;
  bool is_now(const Moment& moment, Step kind) const;
  bool can_reach(Host host, const wire::v1::Ask& message) const;
  home::RosterNode roster_node(Host host) const;
  std::vector<driver::NodeDescription> describe();
  // Whether it asked anything.
  bool follow(EpochRecord& pin, const std::vector<driver::NodeDescription>& described);

  Stage& stage_;
  Home& home_;
  Fate fate_;
  std::uint64_t steps_ = 0;
  bool is_dead_ = false;
  bool is_signing_ = false;
};

}  // namespace quorate::sim::lists
