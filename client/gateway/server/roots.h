// Asks the roots of the gateway's policy on behalf of its browser users: first what a statement
// must say, then for their word. Everything happens on the server's loop, and nothing holds it up.
//
// A node grants one client 8 connections, and each root that is asked takes one of them. So only
// few gather at a time, the next wait for them, and beyond that people are told that it is busy.

#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "client/gateway/login/logins.h"
#include "client/gateway/trust_state.h"
#include "client/rpc/attest/gather.h"
#include "crypto/base/entropy.h"

namespace quorate::login {

// The profiles of version 2 that name this gateway and its OAuth client.
std::vector<attest::Offer> login_offers(const attest::Found& found, const gateway::Config& config,
                                        const Settings& login);

class Roots {
 public:
  struct Limits {
    std::size_t at_once = 3;
    std::size_t waiting = 256;
    std::uint64_t fresh_ms = 5'000;  // how long what the nodes demand is taken for what they demand
  };
  using CurrentTrustState = std::function<std::shared_ptr<const gateway::TrustState>()>;
  using Clock = std::function<Moment()>;

  // What statements are written with.
  struct StatementSettings {
    const gateway::Config& config;
    const Settings& login;
  };

  // All of them outlive it.
  Roots(boost::asio::io_context& io, attest::QuorumHomes homes, StatementSettings manner,
        CurrentTrustState trust_state, Clock clock, Entropy& entropy,
        Limits limits = default_limits());
  ~Roots();
  Roots(const Roots&) = delete;
  Roots& operator=(const Roots&) = delete;
  static Limits default_limits() { return {}; }

  // Answers are given by the loop, once. What fails fails as attest::agree() and compose() do.
  void compose(const Params& params, std::function<void(Result<Bytes>)> done);

  struct Listener {
    std::function<void(std::vector<Root>)> heard;
    // An envelope that meets the policy's rule, as its roots signed it; nothing more was judged.
    std::function<void(std::variant<std::string, Failure>)> done;
  };
  void gather(Gather order, Listener listener);

 private:
  // What the nodes have said, and the policy that they were asked for.
  struct Facts {
    std::shared_ptr<const gateway::TrustState> trust_state;
    attest::Found found;
    std::uint64_t since_ms;
  };
  using Known = std::function<void(const Facts*)>;  // nullptr: the gateway knows no policy yet
  struct Gathering;

  void inquire(Known known);
  void start_waiting();
  void start(Gathering& gathering, const Facts& facts);
  void finish(Gathering& gathering, std::variant<std::string, Failure> outcome);

  boost::asio::io_context& io_;
  const attest::QuorumHomes homes_;
  const StatementSettings manner_;
  const CurrentTrustState trust_state_;
  const Clock clock_;
  Entropy& entropy_;
  const Limits limits_;

  std::optional<Facts> facts_;
  std::vector<Known> asking_;  // who waits for them
  std::unique_ptr<attest::Discovery> discovery_;
  std::list<Gathering> gatherings_;
  std::deque<std::pair<Gather, Listener>> waiting_;
};

}  // namespace quorate::login
