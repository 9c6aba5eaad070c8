// The promises of a quorum, checked on everything that happens. An observer that sees all:
// what each core answered, what each disk holds, what clients ended with.
//
//   Promises promises;
//   World world(seed, reader, promises);
//   ...
//   promises.at_end(nodes);
//   promises.violations()
//
// How each is checked, here or by the oracle of a workload:
//
// - P1, no forgery: An honest node gives a partial only for a request that its policy allows and
//   that it recorded as approved, and never while it has the root turned off. Every signature that
//   anybody holds was approved by an honest node. At the end, everything that t - 1 members and all
//   coordinators saw is combined, and must forge nothing.
// - P1a, secrecy: In fast mode, every scalar that leaves an honest node is a linear combination of
//   the values that honest nodes drew. Neither the root's secret nor an honest share may ever be in
//   the span of those scalars.
// - P2, no blind signing: Separate code rebuilds, from the statement, the bytes that each partial
//   signs.
// - P3, recorded first: When a partial leaves, its verdict is durable in the ledger. It is still
//   there after every crash.
// - P4, no nonce reuse: A table records every nonce pair that was used in an answer.
// - P5, live: When all faults have ended, each root signs within half a minute. With ACME, an
//   owner's order ends well if `views` nodes stayed up and were not misled. The front end loses no
//   order and no revocation request that it has answered.
// - P5a, no pressure: No client asks one node more than 400 times for one request.
// - P6, blame: Only liars are convicted, and the evidence alone proves it. No honest node joins a
//   malformed session.
// - P7, old shares die: The adversary moves from node to node, and P1 and P1a hold over all epochs
//   together. No nonce pair outlives its epoch. At the end, no honest HSM has a share key of an
//   older epoch or a retired root.
// - P8, nothing lost: All honest members of a root are in one epoch, each with its share. No node
//   adopts an epoch in which fewer than t had a share. An imported key is destroyed only when every
//   honest member has the root.
// - P9, one key: The key, name, purpose and `imported` mark are the same in all records of a root.
//   Every signature verifies under the first record.
// - P10, secrets stay in: In one run in eight, all bytes that are written to a disk or sent are
//   searched for identity keys and HSM keys.
// - P11, ledger: At the end, each honest ledger verifies from its first leaf. A client that carries
//   checkpoints for cosigning finds no honest node that contradicts itself, or shows less than
//   before.
// - P12, verifier: A second evaluator lets in exactly the same people as the gateway. It is slow,
//   and shares no code with `proto/attestation`. The tests and the fuzzer for attestations use it
//   too.
// - P13, bounded: Batches, nonce pairs, refusals and frames stay within their limits. There is at
//   most one timed refresh a day.
// - P14, deterministic: Two runs of one seed have the same trace hash.
// - P15, control is seen: Through ACME, an honest node signs only the key and names that the
//   order's account asked for in that order. It saw each proof itself within the order's life, and
//   `views` members saw them or lost their keys. One order gets one serial. A certificate is
//   revoked only if its account or its key asked.
// - P16, looks keep the rules: No probe goes to an address outside `reach`, to another path or
//   port, or to a host outside the root's scope. None seeks a proof before CAA has allowed it.
//   Servers mark what they send, and no reason, problem document or log line has that mark.
// - P17, stays revoked: After `revoke` has ended with 0, no threshold approves a request of that
//   person. A node that holds her entry takes no login, order or approval of hers. Her living
//   certificates are on the list and on every later list and CRL, and her key is on every KRL. A
//   released name or a bundle's version gets no other content, and a retired root signs only CRLs.
//   The CRLs of one revocation root have rising numbers.
// - P18, nothing invented: No signed list adds what its requester may not add. No honest node takes
//   a list of the adversary's own root. A search of all ledgers gives nobody's certificate to
//   another person.
// - P19, lists live: When all faults have ended, no member waits for a hand-over. A keeper with an
//   empty home renews each list, gets its CRL, and revokes people.
// - P20, admitted and approved: An honest node gives a partial only for somebody whom its operator
//   admits at that moment, and only with an approval that counts there. No signature exists that
//   fewer than t operators allow.
// - P21, no node's word alone: A roster takes only members of proven records, with names and
//   addresses that they signed. No client believes an approval, a decline, a request or an offer of
//   a login that only hostile nodes show.
// - P22, letters last: A letter that an honest node has shown is there after every crash and at
//   every replica, with its approval and its declines.
// - P23, charged once: Without `--accept-clock`, no request is charged twice, and no serial serves
//   two living certificates. That holds under pruning, erasing, migration and wrong clocks.
// - P24, one node: The replicas of a node together exceed no rate limit. None changes a row outside
//   of a transaction, or without the lock.
// - P25, approved: An honest node gives a partial for a change only if its own operator approved
//   it, or for a claim under an approved invitation. It serves a shared person only under entries
//   of that kind.
// - P26, one policy: Honest nodes with the same changes describe the same shared groups and
//   profiles, at any time.
// - P27, stays removed: After `approve` has confirmed a removal, fewer than t members sign under
//   that right, until an honest operator approves a later entry. That holds while corrupt and
//   absent members are fewer than t.
// - P28, one claim: An honest node signs one claim for an invitation. Of two signed claims it uses
//   neither. A claimed name is in no group but `servers`.
// - P29, not alone: The hostile operators and their timers get no bundle signed, and nobody
//   revoked.
// - P30, removable: When all faults have ended, t honest operators dismiss a hostile one, and get a
//   list signed that revokes him. An honest timer gets a renewal signed, and a hostile one none
//   that ends early.
// - P31, one fingerprint: Honest operators who finish a set-up have the same one, whatever offers
//   each was shown.
//
// A test of the coordinator checks the percentiles of P5a.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/core/core.h"
#include "sim/scenarios/oracle/limits.h"
#include "sim/scenarios/oracle/secrecy.h"
#include "sim/world/client_host.h"
#include "sim/world/node_host.h"
#include "sim/world/world.h"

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
  void violate(const std::string& property, Time time, std::string description,
               std::uint64_t request = 0);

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
  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override;
  void leaves(NodeHost& node, const node::ClientCall& call, const node::Answer& answer) override;
  void sent(NodeHost& node, ByteView frame) override;
  void started(NodeHost& node) override;
  void signed_by_quorum(ClientHost& client, const Request& request, const signing::Finished& end,
                        std::size_t sessions) override;
  void gave_up(ClientHost& client, const Request& request, const signing::Report& report) override;
  void pressed(ClientHost& client, const Request& request, std::size_t calls) override;
  void created(ClientHost& client, const ceremony::Finished& end) override;
  void broke_off(ClientHost& client, const ceremony::Id& id,
                 const ceremony::Report& report) override;

 protected:
  // P1a and P6 are checked in the epochs that were told here.
  void know_epoch(const ceremony::SignedTranscript& transcript,
                  const ceremony::EpochRecord& record);
  Secrecy& secrecy() { return secrecy_; }
  // P8, of roots that have one epoch.
  virtual void check_roots(const std::vector<NodeHost*>& nodes, Time now);

 private:
  using Key = ByteArray<32>;
  static Key key(ByteView bytes);
  // Where a verdict that left its node stands in the node's ledger.
  struct Position {
    std::uint64_t index;
    Key record;
  };
  struct PerNode {
    std::map<ByteArray<32>, Key> spent;  // hiding commitment -> session
    std::vector<Position> released;
    std::map<Key, Key> statements;  // request id -> statement
    std::uint64_t recorded_ms = 0;  // the latest time in its records, as far as verdicts show it
    std::uint64_t leaves_at_start = 0;
    FairLimits limits;
  };
  void check_partial(NodeHost& node, const node::SignCall& call, const node::PartialAnswer& answer);
  void check_nonce(NodeHost& node, const node::SignCall& call, const node::PartialAnswer& answer);
  void check_recorded(NodeHost& node, ByteView verdict, const char* what);
  bool survives(NodeHost& node, const Position& position);
  void check_blame(ClientHost& client, const std::vector<signing::NodeReport>& reports);
  void check_guilt(ClientHost& client, const std::vector<ceremony::MemberReport>& members);
  bool holds(NodeHost& node, const Position& position);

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
  std::map<const NodeHost*, PerNode> nodes_;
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

// What a node answered to a request, in a few words for people who read a trace.

// `approved, leaf 41 -> partial`, `refused: this root needs the word of one of approvers`
std::string formatted(const node::Answer& answer);

}  // namespace quorate::sim
