// The nodes of a roster, reached from one thread: links to all of them, one loop, and a clock for
// the cores.
//
//   QUORATE_TRY(const auto quorum, NodeConnections::make(identity, nodes));   begins to connect to all
//   describe(*quorum, ...)          description.h     what each says of itself
//   Signing signing(*quorum, ...)   signing.h         one signature
//   lead(*quorum, ...)              leading.h         one ceremony
//
// One of these at a time. A program with a loop of its own gives it to make(), and uses what does
// not run it: Round (round.h), Showing (showing.h), Signing::begin().

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "client/home/roster.h"
#include "client/rpc/forward.h"
#include "client/rpc/link.h"
#include "client/signing/commitment_cache.h"
#include "client/signing/latency.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::driver {

class NodeConnections {
 public:
  // The nodes have identities of their own (a roster's). Fails with `internal` when OpenSSL does.
  [[nodiscard]] static Result<std::unique_ptr<NodeConnections>> make(
      const ed25519::SigningKey& identity, std::vector<home::RosterNode> nodes,
      Backoff backoff = {});
  // On the caller's loop, which outlives it and which nothing here runs. Not to be destroyed from
  // within a callback of its own.
  [[nodiscard]] static Result<std::unique_ptr<NodeConnections>> make(
      boost::asio::io_context& loop, const ed25519::SigningKey& identity,
      std::vector<home::RosterNode> nodes, Backoff backoff = {});
  ~NodeConnections();  // NOLINT(bugprone-exception-escape): no handler of ours throws
  NodeConnections(const NodeConnections&) = delete;
  NodeConnections& operator=(const NodeConnections&) = delete;

  boost::asio::io_context& loop() { return loop_; }
  const std::vector<std::unique_ptr<Link>>& links() const { return links_; }
  const ed25519::Point& identity() const;  // our own
  Link* find(const ed25519::Point& identity) const;
  // Begins to connect to one more, which links() does not have.
  Link& add(home::RosterNode node);

  // From now on the roster follows the nodes' cards. Without a keeper the next three do nothing.
  void keep_roster(std::shared_ptr<RosterKeeper> keeper) { keeper_ = std::move(keeper); }
  RosterKeeper* keeper() const { return keeper_.get(); }
  // Has the nodes describe themselves beside whatever else they are asked, once a minute at most.
  // Nobody waits for it: the keeper overhears the answers.
  void ask_for_cards();
  // The members of this record that have no link, and of which the keeper has heard a card.
  std::vector<home::RosterNode> introduced(const ceremony::EpochRecord& record) const;
  // The link to a node that find() has, or that introduced() has named. A new one is on trial: find()
  // has it, and links() only after add().
  Link& reach(const ed25519::Point& identity);
  // Link::forget() at every link, also those on trial.
  void forget(std::size_t user);

  // A number under which to use the links beside others.
  std::size_t new_user() { return ++users_; }

  // What signing learns from request to request, for as long as the connections live: who answers
  // quickly, and commitments that came ahead.
  coordinator::Latencies& latencies() { return latencies_; }
  coordinator::CommitmentCache& commitments() { return commitments_; }
  // Brief answers save a node work only where it has several requests at once. So a new signing asks
  // for them while another is under way here, or always after the caller has said that it has more on
  // other connections. Signing does the counting.
  void count_signing() { ++signings_; }
  void uncount_signing() { --signings_; }
  void expect_several_signings() { expects_several_ = true; }
  void never_ask_briefly() { is_never_brief_ = true; }  // to measure full answers
  bool may_ask_briefly() const { return !is_never_brief_ && (expects_several_ || signings_ > 0); }
  // The epochs that were proven meanwhile: newest() is `record`, or a newer one of its root.
  void follow(const ceremony::EpochRecord& proven);
  ceremony::EpochRecord newest(ceremony::EpochRecord record) const;

  // Since some moment in the past, never going back.
  static std::uint64_t now_ms();

  // Runs the loop until the condition, which events on the loop make true, holds.
  void run_until(const std::function<bool()>& is_done);
  // Runs the loop until the file can be read. The descriptor stays the caller's.
  void run_until_readable(int descriptor);

  // Runs the loop for that long.
  void run_for(Milliseconds time);

  // `bravo (connection refused), charlie`: whose answers are outstanding.
  std::string awaited() const;

 private:
  using Loop = boost::asio::io_context;

  NodeConnections(channel::Context context, Loop* callers);
  static Result<std::unique_ptr<NodeConnections>> make_on(Loop* callers,
                                                          const ed25519::SigningKey& identity,
                                                          std::vector<home::RosterNode> nodes,
                                                          Backoff backoff);

  std::unique_ptr<Link> connect_to(home::RosterNode node);

  std::unique_ptr<channel::Context> context_;
  std::unique_ptr<Loop> own_loop_;  // none: it is the caller's
  Loop& loop_;
  std::vector<std::unique_ptr<Link>> links_;
  std::vector<std::unique_ptr<Link>> on_trial_;
  std::shared_ptr<RosterKeeper> keeper_;
  mutable std::map<ed25519::Point, home::RosterNode> introduced_;  // what introduced() has named
  std::optional<std::uint64_t> asked_for_cards_at_;
  std::size_t cards_user_ = 0;
  coordinator::Latencies latencies_;
  coordinator::CommitmentCache commitments_;
  std::map<ByteArray<32>, ceremony::EpochRecord> followed_;  // by root id
  Backoff backoff_;
  std::size_t users_ = 0;
  std::size_t signings_ = 0;
  bool expects_several_ = false;
  bool is_never_brief_ = false;
};

}  // namespace quorate::driver
