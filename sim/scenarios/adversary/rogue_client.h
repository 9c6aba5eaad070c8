// A client whom the nodes know, and who is after something else than a signature. It speaks the
// wire and keeps no rule of it. All that it may ever get is a refusal, or a partial signature of
// bytes that were approved: whether that holds is for the oracles to say.

#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/ceremony/leader.h"
#include "proto/wire/frame.h"
#include "sim/scenarios/adversary/adversary.h"
#include "sim/scenarios/oracle/epoch_promises.h"
#include "sim/world/client_host.h"
#include "sim/world/setting.h"

namespace quorate::sim {

// What an attack is made of.
struct Orders {
  std::vector<Request> approved;    // signed by who may ask: honest nodes sign these
  std::vector<Request> unapproved;  // nobody may have these as they are
  std::optional<ceremony::Plan>
      plan;  // a proposal with its administrators, for leaders' strategies
  // May ask, and plays along: a request without the approval that it needs. He tries so many nonces
  // that its id begins as that of the other does.
  std::function<Request(const Request& like)> insider;

  // --- where epochs change
  const EpochPromises* history = nullptr;  // of which it reads the certificates, as any client can
  // A refresh or reshare that administrators and operators have signed, and have left to it.
  std::function<std::optional<ceremony::Plan>()> change{};
  const ed25519::SigningKey* imported_key = nullptr;  // whose holder has kept a copy
  const Person* administrator = nullptr;              // who signs that holder's next import
  Time until = 0;                                     // it begins nothing later
};

class RogueClient final : public End {
 public:
  RogueClient(World& world, Adversary& adversary, std::string name, std::vector<RosterLine> roster);
  ~RogueClient() override;
  RogueClient(const RogueClient&) = delete;
  RogueClient& operator=(const RogueClient&) = delete;

  const std::string& name() const { return name_; }
  const ed25519::SigningKey& identity() const { return identity_; }

  // One attack, by its name in client_strategies(); false where there is no such strategy, or the
  // orders lack what it is made of. It goes on by itself while the queue runs.
  bool attack(std::string_view strategy, const Orders& orders);

  struct Counts {
    std::uint64_t calls = 0;
    std::uint64_t partials = 0;
    std::uint64_t refusals = 0;
    std::uint64_t closed = 0;  // connections, by the other side
  };
  const Counts& counts() const { return counts_; }

  // --- for attacks
  using Answered = std::function<void(const wire::v1::Answer&)>;
  // By the node's place in the roster. Connects where there is no connection.
  void call(std::size_t node, wire::v1::Ask call, Answered answered = {});
  void send_frame(std::size_t node, Bytes frame);
  std::optional<std::size_t> place_of(const ed25519::Point& identity) const;
  const std::vector<RosterLine>& roster() const { return roster_; }
  World& world() { return world_; }
  Adversary& adversary() { return adversary_; }

  // --- End
  void opened(ConnectionId connection) override;
  void received(ConnectionId connection, ByteView bytes) override;
  void closed(ConnectionId connection, const std::string& reason) override;

 private:
  struct Link {
    ConnectionId connection = 0;  // 0: none
    bool is_open = false;
    wire::FrameReader reader;
    std::vector<Bytes> unsent;
    std::map<std::uint64_t, Answered> questions;
  };
  void answer(Link& link, const wire::v1::Answer& message);

  World& world_;
  Adversary& adversary_;
  std::string name_;
  std::vector<RosterLine> roster_;
  ed25519::SigningKey identity_;
  HostId host_;
  std::vector<Link> links_;
  std::uint64_t next_call_ = 1;
  Counts counts_;
};

// Has one pair of this node sign before something is done to the node, and after it. `prepare` is
// called while the pair is unused, and what it gives `time` after the pair was used.
void sign_before_and_after(RogueClient& client, const std::vector<Request>& approved,
                           const ed25519::Point& node, Time time,
                           const std::function<std::function<void()>()>& prepare);
// One request to one node, so many times within half a minute.
void sign_often(RogueClient& client, const ed25519::Point& node, const Request& request,
                std::size_t times);

// Those for clients, and those for whoever leads a ceremony.
std::vector<Strategy> client_strategies();
// And those that are played only where epochs change, or with RSA roots.
std::vector<Strategy> epoch_client_strategies();
std::vector<Strategy> rsa_client_strategies();

// How the strategies of clients are made. For the sources of this module.

struct AttackLine {
  Strategy strategy;
  // False where the orders lack what the attack is made of.
  bool (*begin)(RogueClient& client, const Orders& orders);
};

std::span<const AttackLine> signing_attacks();  // signing_attacks.cpp: sessions and nonces
std::span<const AttackLine> request_attacks();  // request_attacks.cpp: what is asked for
std::span<const AttackLine> leader_attacks();   // leader_attacks.cpp
std::span<const AttackLine> epoch_attacks();    // epoch_attacks.cpp
std::span<const AttackLine> rsa_attacks();      // signing_attacks.cpp

// Of each member that answered, in wire form: a rogue keeps no rule.
using Pairs = std::map<frost::Identifier, std::vector<wire::v1::Commitment>>;
using List = std::vector<wire::v1::Commitment>;

// Asks every member for pairs; goes on when all have answered, or after two seconds.
void gather(RogueClient& client, const ceremony::EpochRecord& root, std::uint32_t count,
            std::function<void(const Pairs&)> then);

// A list of exactly t with `first` in it, each with its pair number `index`; empty where too few
// have one.
List list_with(const ceremony::EpochRecord& root, const Pairs& pairs, frost::Identifier first,
               std::size_t index);

wire::v1::Ask sign_call(const ceremony::EpochRecord& root, ByteView request, const List& list);

// Asks one member, and keeps the partial signature that may come.
void sign(RogueClient& client, const ceremony::EpochRecord& root, frost::Identifier member,
          const Request& request, const List& list);

}  // namespace quorate::sim
