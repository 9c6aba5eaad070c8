// One node, as the drivers of the cores see it: connected to again whenever the connection breaks,
// with one question at a time in each lane. What to ask, and whether to ask again, the cores say.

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

#include "client/home/roster.h"
#include "client/rpc/forward.h"
#include "client/rpc/timer.h"
#include "crypto/base/result.h"
#include "proto/encoding/protocol.h"

namespace quorate::driver {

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
  // Whom the link tells what happens to it. Called on the loop's thread, never inside ask().
  struct Listener {
    std::function<void(const std::string& why)> lost;  // again after each attempt that fails
    std::function<void()> back;                        // after `lost`: connected again
  };
  using Answered = std::function<void(const wire::v1::Answer&)>;

  Link(boost::asio::io_context& loop, const channel::Context& context, home::RosterNode node,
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
  // Several may use a link at once. Each has a number, and the lanes from that number times `lanes` on.
  static constexpr std::size_t lanes = 1 << 16;
  void listen(Listener listener, std::size_t user = 0) { listeners_[user] = std::move(listener); }

  // Replaces the question before it in its lane, whose answer is then dropped. While the first attempt to
  // connect is under way the question waits for it; after `lost` it is dropped until `back`.
  void ask(wire::v1::Ask ask, Answered answered, std::size_t lane = 0);
  // That user awaits nothing any more, and is told nothing.
  void forget(std::size_t user = 0);

  bool is_heard_by(std::size_t user) const { return listeners_.contains(user); }
  bool is_awaited() const { return !open_.empty(); }
  bool is_awaited(std::size_t lane) const { return open_.contains(lane); }
  // Why there is no connection, where there is none.
  const std::optional<Error>& problem() const { return problem_; }
  layout::Protocol protocol() const { return protocol_; }  // of the last connection, if any
  // Whether the node has named the feature on this connection. An older one would close it.
  bool offers(std::string_view feature) const { return features_.contains(feature); }
  // Has the node describe itself, once for each connection and beside all lanes.
  void learn_features();

 private:
  struct Question {
    std::unique_ptr<wire::v1::Ask> ask;  // until it was sent
    Answered answered;
    std::uint64_t number;
  };
  enum class State { idle, connecting, open };

  // A callback that does nothing when the link is gone.
  template <typename Function>
  auto while_alive(Function function);

  void open(std::size_t place, const home::Address& address);
  void try_other_address();
  void on_attempt(std::size_t place, const Status& opened);
  void on_opened();
  void on_answer(std::size_t lane, std::uint64_t number, const Result<wire::v1::Answer>& answer);
  void on_lost(const Error& why);
  void send(std::size_t lane);

  boost::asio::io_context& loop_;
  const channel::Context& context_;
  home::RosterNode node_;
  Backoff backoff_;
  std::map<std::size_t, Listener> listeners_;  // by user
  Timer pause_timer_;
  std::chrono::milliseconds pause_;
  State state_ = State::idle;
  layout::Protocol protocol_ = layout::Protocol::v3;
  std::shared_ptr<Connection> connection_;
  // While it connects: to `address`, and to `moved_to`.
  std::array<std::shared_ptr<Connection>, 2> attempts_;
  std::optional<home::Address> tried_;  // as `moved_to`
  std::optional<Error> failure_;
  std::uint64_t round_ = 0;  // attempts of earlier rounds are not listened to
  Timer head_start_;
  bool has_moved_ = false;
  bool is_described_ = false;                    // on this connection, or about to be
  std::set<std::string, std::less<>> features_;  // that it has named on this connection
  std::function<void(const Result<wire::v1::Answer>&)> overheard_;
  std::map<std::size_t, Question> open_;  // by lane
  std::uint64_t questions_ = 0;
  std::optional<Error> problem_;
  std::shared_ptr<Link*> alive_;  // gone with the link, while the loop may still hold callbacks
};

}  // namespace quorate::driver
