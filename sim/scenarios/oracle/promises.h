// The promises of a quorum, checked on everything that happens (docs/contributing/simulator.md lists them). An
// observer that sees all: what each core answered, what each disk holds, what clients ended with.
//
//   Promises promises;
//   World world(seed, reader, promises);
//   ...
//   promises.at_end(nodes);
//   promises.violations()

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/scenarios/oracle/patience.h"
#include "sim/scenarios/oracle/secrecy.h"
#include "sim/scenarios/oracle/secrets.h"
#include "sim/world/client_host.h"
#include "sim/world/node_host.h"
#include "sim/world/witness.h"

namespace quorate::sim {

struct Violation {
  std::string property;  // P1, P3, ...
  Time time;
  std::string what;
  std::uint64_t request = 0;  // its number in the run; 0: it is about none
};

class Promises : public Witness {
 public:
  // Of requests that nobody may sign as they are: a stranger's, one without its approval.
  void must_not_be_signed(const Bytes& statement) { forbidden_.insert(key(statement)); }
  // What may be signed; anything else that a node approves was made up by somebody.
  void may_be_signed(const Bytes& statement) { allowed_.insert(key(statement)); }
  // `request`: its number, where it is another than the one at hand.
  void violate(const std::string& property, Time time, std::string what, std::uint64_t request = 0);

  const std::vector<Violation>& violations() const { return violations_; }
  std::uint64_t signatures() const { return signatures_; }
  std::uint64_t partials() const { return partials_; }
  std::uint64_t failures() const { return failures_; }
  std::uint64_t second_sessions() const { return second_sessions_; }
  std::uint64_t convictions() const { return convictions_; }

  // Whose knowledge is the adversary's from the beginning. In the real group secrecy is not looked
  // at: there a scalar shows nothing.
  void watch_secrecy(const std::vector<ed25519::Point>& corrupt) {
    for (const ed25519::Point& node : corrupt) secrecy_.corrupt(node);
    watches_secrecy_ = true;
  }
  // P10 for this node, which outlives the promises' use: costs a look at every byte that it writes.
  void watch_secrets_of(NodeHost& node);
  // A signature that somebody made up, under a root that honest nodes have.
  void check_claim(const ByteArray<32>& root, ByteView message, const std::string& how, Time now);

  // P8, P11: what must hold of all nodes together when everything has come to rest.
  void at_end(const std::vector<NodeHost*>& nodes, Time now);

  // The number of the request that an ask carries; 0 where no client of ours made it.
  std::uint64_t number_of(ByteView request) const;

  // --- Witness
  void requested(ClientHost& client, const Request& request) override;
  void judged(NodeHost& node, std::span<const node::Asked> asks,
              std::span<const std::optional<node::Answer>> answers) override;
  void leaves(NodeHost& node, const node::Asked& ask, const node::Answer& answer) override;
  void sent(NodeHost& node, ByteView frame) override;
  void started(NodeHost& node) override;
  void signed_by_quorum(ClientHost& client, const Request& request,
                        const coordinator::Finished& end, std::size_t sessions) override;
  void gave_up(ClientHost& client, const Request& request,
               const coordinator::Report& report) override;
  void pressed(ClientHost& client, const Request& request, std::size_t asks) override;
  void created(ClientHost& client, const ceremony_leader::Finished& end) override;
  void broke_off(ClientHost& client, const ceremony::Id& id,
                 const ceremony_leader::Report& report) override;

 protected:
  // P1a and P6 are checked in the epochs that were told here.
  void know_epoch(const ceremony::Certificate& certificate, const ceremony::EpochRecord& record);
  Secrecy& secrecy() { return secrecy_; }
  // P8, of roots that have one epoch.
  virtual void check_roots(const std::vector<NodeHost*>& nodes, Time now);

 private:
  using Key = ByteArray<32>;
  static Key key(ByteView bytes);
  // Where a verdict that left its node stands in the node's ledger.
  struct Place {
    std::uint64_t index;
    Key record;
  };
  struct OfNode {
    std::map<ByteArray<32>, Key> spent;  // hiding commitment -> session
    std::vector<Place> released;
    std::map<Key, Key> statements;  // request id -> statement
    std::uint64_t recorded_ms = 0;  // the latest time in its records, as far as verdicts show it
    Patience patience;
  };
  void check_partial(NodeHost& node, const node::SignAsk& ask, const node::PartialAnswer& answer);
  void check_nonce(NodeHost& node, const node::SignAsk& ask, const node::PartialAnswer& answer);
  void check_recorded(NodeHost& node, ByteView verdict, const char* what);
  bool survives(NodeHost& node, const Place& place);
  void check_blame(ClientHost& client, const std::vector<coordinator::NodeReport>& reports);
  void check_guilt(ClientHost& client, const std::vector<ceremony_leader::MemberReport>& members);
  bool holds(NodeHost& node, const Place& place);

  // What is looked at: a violation that is found meanwhile is about this request.
  class Looking {
   public:
    Looking(Promises& promises, ByteView request) : promises_(promises) {
      promises_.at_hand_ = request;
    }
    ~Looking() { promises_.at_hand_ = {}; }
    Looking(const Looking&) = delete;
    Looking& operator=(const Looking&) = delete;

   private:
    Promises& promises_;
  };

  ByteView at_hand_;
  std::map<Key, std::uint64_t> numbers_;  // of requests, by their statement
  std::map<const NodeHost*, OfNode> nodes_;
  std::map<ed25519::Point, const NodeHost*> by_identity_;
  std::set<Key> allowed_;
  std::set<Key> forbidden_;
  std::set<Key> approved_;  // root ‖ document, by an honest node
  // By root, epoch and member: rival reshares to different members may have one number.
  std::map<std::tuple<ByteArray<32>, std::uint64_t, ed25519::Point>, frost::Quorum> quorums_;
  Secrets secrets_;
  bool watches_secrets_ = false;
  Secrecy secrecy_;
  bool watches_secrecy_ = false;
  std::vector<Violation> violations_;
  std::uint64_t signatures_ = 0;
  std::uint64_t partials_ = 0;
  std::uint64_t failures_ = 0;
  std::uint64_t second_sessions_ = 0;
  std::uint64_t convictions_ = 0;
};

}  // namespace quorate::sim
