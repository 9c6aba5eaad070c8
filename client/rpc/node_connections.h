// The nodes of a roster, reached from one thread: links to all of them, one loop, and a clock for
// the cores.
//
//   QUORATE_TRY(const auto quorum, NodeConnections::make(identity, nodes));
//       (begins to connect to all)
//   describe(*quorum, ...)          description.h     what each says of itself
//   Signing signing(*quorum, ...)   signing.h         one signature
//   lead(*quorum, ...)              leading.h         one ceremony
//
// One of these at a time. A program with a loop of its own gives it to make(), and uses what does
// not run it: Round (round.h), RequestPresenter (show_request.h), Signing::begin().

#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/home/roster.h"
#include "client/rpc/forward.h"
#include "client/rpc/timer.h"
#include "client/signing/commitment_cache.h"
#include "client/signing/signer_pool.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/encoding/protocol.h"

namespace quorate::rpc {

// One node, as the drivers of the cores see it: connected to again whenever the connection breaks,
// with one question at a time in each lane. What to ask, and whether to ask again, the cores say.

// How long to wait before each further attempt to connect: doubled from the first to the last, and
// each time somewhere between half of it and all, at random: clients that lost a node together must
// not come back together.
struct Backoff {
  std::chrono::milliseconds connect = std::chrono::seconds(5);  // one attempt, handshake included
  std::chrono::milliseconds first_pause = std::chrono::milliseconds(50);
  std::chrono::milliseconds last_pause = std::chrono::seconds(1);
  // How long the roster's address is tried alone, where the node's card names another.
  std::chrono::milliseconds head_start = std::chrono::milliseconds(500);
};

class Link {
 public:
  // Whom the link tells what happens to it. Called on the loop's thread, never inside call().
  struct Listener {
    std::function<void(const std::string& reason)> lost;  // again after each attempt that fails
    std::function<void()> back;                           // after `lost`: connected again
  };
  using Answered = std::function<void(const wire::v1::Answer&)>;

  Link(boost::asio::io_context& loop, const io::TlsContext& context, home::RosterNode node,
       Backoff backoff);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  const home::RosterNode& node() const { return node_; }

  // Connects, and from then on whenever the connection is lost.
  void connect();
  // After `lost`: makes the next attempt now, unless one is under way.
  void hurry();
  // Tries this address too from now on, where the roster's fails or is slow to connect.
  void move_to(const home::Address& address);
  void rename(std::string name) { node_.name = std::move(name); }
  bool is_open() const { return state_ == State::open; }
  bool has_moved() const { return has_moved_; }  // the last connection went to `moved_to`
  // Is told of every answer and every loss, before those who asked or listen.
  void overhear(std::function<void(const Result<wire::v1::Answer>&)> overheard) {
    overheard_ = std::move(overheard);
  }
  bool is_connecting() const { return state_ == State::connecting; }
  // Several may use a link at once. Each has a number, and the lanes from that number times `lanes`
  // on.
  static constexpr std::size_t lanes = 1 << 16;
  void listen(Listener listener, std::size_t user = 0) { listeners_[user] = std::move(listener); }

  // Replaces the question before it in its lane, whose answer is then dropped. While the first
  // attempt to connect is under way the question waits for it; after `lost` it is dropped until
  // `back`.
  void call(wire::v1::Ask call, Answered answered, std::size_t lane = 0);
  // That user awaits nothing any more, and is told nothing.
  void forget(std::size_t user = 0);

  bool has_listener(std::size_t user) const { return listeners_.contains(user); }
  bool is_awaited() const { return !open_.empty(); }
  bool is_awaited(std::size_t lane) const { return open_.contains(lane); }
  // Why there is no connection, where there is none.
  const std::optional<Error>& problem() const { return problem_; }
  // Set from when the node rejects this client's key until it answers, or fails in another way.
  // Unlike problem(), it outlasts the next handshake, which TLS 1.3 completes before the node
  // judges the key.
  const std::optional<Error>& rejection() const { return rejection_; }
  encoding::Protocol protocol() const { return protocol_; }  // of the last connection, if any
  // Whether the node has named the feature on this connection. An older one would close it.
  bool offers(std::string_view feature) const { return features_.contains(feature); }
  // Has the node describe itself, once for each connection and beside all lanes.
  void learn_features();
  // From now on descriptions have only the names of groups, so they don't grow with the people.
  void be_brief() { is_brief_ = true; }

  // How long ConnectedNodes has waited for this node's documents, in timeouts.
  struct Waited {
    std::uint64_t since_ms = 0;
    double timeouts = 0;
  };
  Waited& waited() { return waited_; }

 private:
  struct Question {
    std::unique_ptr<wire::v1::Ask> call;  // until it was sent
    Answered answered;
    std::uint64_t number;
  };
  enum class State { idle, connecting, open };

  // A callback that does nothing when the link is gone.
  template <typename Function>
  auto while_alive(Function function);

  void open(std::size_t index, const home::Address& address);
  void try_other_address();
  void on_attempt(std::size_t index, const Status& opened);
  void on_opened();
  void on_answer(std::size_t lane, std::uint64_t number, const Result<wire::v1::Answer>& answer);
  void on_lost(const Error& error);
  void send(std::size_t lane);
  void name_features(wire::v1::Ask& call) const;

  boost::asio::io_context& loop_;
  const io::TlsContext& context_;
  home::RosterNode node_;
  Backoff backoff_;
  std::map<std::size_t, Listener> listeners_;  // by user
  Timer pause_timer_;
  std::chrono::milliseconds pause_;
  State state_ = State::idle;
  encoding::Protocol protocol_ = encoding::Protocol::v3;
  std::shared_ptr<Connection> connection_;
  // While it connects: to `address`, and to `moved_to`.
  std::array<std::shared_ptr<Connection>, 2> attempts_;
  std::optional<home::Address> tried_;  // as `moved_to`
  std::optional<Error> failure_;
  std::uint64_t round_ = 0;  // attempts of earlier rounds are not listened to
  Timer head_start_;
  bool has_moved_ = false;
  bool is_brief_ = false;
  bool is_described_ = false;                    // on this connection, or about to be
  std::set<std::string, std::less<>> features_;  // that it has named on this connection
  std::function<void(const Result<wire::v1::Answer>&)> overheard_;
  std::map<std::size_t, Question> open_;  // by lane
  std::uint64_t questions_ = 0;
  std::optional<Error> problem_;
  std::optional<Error> rejection_;
  Waited waited_;
  std::shared_ptr<Link*> alive_;  // gone with the link, while the loop may still hold callbacks
};

class NodeConnections {
 public:
  // The nodes have identities of their own (a roster's). Fails with `internal` when OpenSSL does.
  static Result<std::unique_ptr<NodeConnections>> make(const ed25519::SigningKey& identity,
                                                       std::vector<home::RosterNode> nodes,
                                                       Backoff backoff = {});
  // On the caller's loop, which outlives it and which nothing here runs. Not to be destroyed from
  // within a callback of its own.
  static Result<std::unique_ptr<NodeConnections>> make(boost::asio::io_context& loop,
                                                       const ed25519::SigningKey& identity,
                                                       std::vector<home::RosterNode> nodes,
                                                       Backoff backoff = {});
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
  void keep_roster(std::shared_ptr<RosterUpdater> updater) { roster_updater_ = std::move(updater); }
  RosterUpdater* roster_updater() const { return roster_updater_.get(); }
  // Has the nodes describe themselves beside whatever else they are asked, once a minute at most.
  // Nobody waits for it: the keeper overhears the answers.
  void request_cards();
  // The members of this record that have no link, and of which the keeper has heard a card.
  std::vector<home::RosterNode> introduced(const ceremony::EpochRecord& record) const;
  // The link to a node that find() has, or that introduced() has named. A new one is on trial:
  // find() has it, and links() only after add().
  Link& reach(const ed25519::Point& identity);
  // Link::forget() at every link, also those on trial.
  void forget(std::size_t user);

  // A number under which to use the links beside others.
  std::size_t new_user() { return ++users_; }

  // What signing learns from request to request, for as long as the connections live: who answers
  // quickly, and commitments that came ahead.
  signing::Latencies& latencies() { return latencies_; }
  signing::CommitmentCache& commitments() { return commitments_; }
  // Brief answers save a node work only where it has several requests at once. So a new signing
  // asks for them while another is under way here, or always after the caller has said that it has
  // more on other connections. Signing does the counting.
  void count_signing() { ++signings_; }
  void uncount_signing() { --signings_; }
  void expect_several_signings() { expects_several_ = true; }
  void never_request_brief() { is_never_brief_ = true; }  // to measure full answers
  bool may_request_brief() const { return !is_never_brief_ && (expects_several_ || signings_ > 0); }
  // Whether answers probably take as long as they do because of this client's own requests.
  bool has_many_signings() const { return signings_ >= 16; }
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

  NodeConnections(io::TlsContext context, Loop* callers);
  static Result<std::unique_ptr<NodeConnections>> make_on(Loop* callers,
                                                          const ed25519::SigningKey& identity,
                                                          std::vector<home::RosterNode> nodes,
                                                          Backoff backoff);

  std::unique_ptr<Link> connect_to(home::RosterNode node);

  std::unique_ptr<io::TlsContext> context_;
  std::unique_ptr<Loop> own_loop_;  // none: it is the caller's
  Loop& loop_;
  std::vector<std::unique_ptr<Link>> links_;
  std::vector<std::unique_ptr<Link>> on_trial_;
  std::shared_ptr<RosterUpdater> roster_updater_;
  mutable std::map<ed25519::Point, home::RosterNode> introduced_;  // what introduced() has named
  std::optional<std::uint64_t> cards_requested_at_;
  std::size_t cards_user_ = 0;
  signing::Latencies latencies_;
  signing::CommitmentCache commitments_;
  std::map<ByteArray<32>, ceremony::EpochRecord> followed_;  // by root id
  Backoff backoff_;
  std::size_t users_ = 0;
  std::size_t signings_ = 0;
  bool expects_several_ = false;
  bool is_never_brief_ = false;
};

}  // namespace quorate::rpc
