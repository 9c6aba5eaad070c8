// One root of the policy that is asked: a quorum for its signature, or one of its nodes for its
// verdict. Each on connections of its own, so that all are asked at once. Inside client/rpc/attest
// only.

#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "client/rpc/attest/discovery.h"
#include "client/rpc/attest/tally.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/showing.h"
#include "client/rpc/signing.h"
#include "proto/statement/request.h"

namespace quorate::attest {

// What came of it: the signature for the envelope where it vouched.
struct RootResult {
  RootOutcome outcome;
  Bytes signature{};
};

class RootRequest {
 public:
  using Told = std::function<void(RootResult)>;

  // `told` is called once, by the loop, unless the RootRequest goes before that; not to be destroyed
  // from within. Fails as NodeConnections::make() and Coordinator::make() do.
  [[nodiscard]] static Result<std::unique_ptr<RootRequest>> begin(boost::asio::io_context& loop,
                                                                  const RootSource& source,
                                                                  const request::Request& request,
                                                                  driver::Milliseconds timeout,
                                                                  Told told);

 private:
  RootRequest(const RootSource& source, const request::Request& request,
              std::unique_ptr<driver::NodeConnections> quorum, Told told);
  void refuse(RootOutcome outcome);
  void on_end(const driver::SigningEnd& end);
  void show();
  void on_shown(const driver::Showing::Reports& reports);
  void on_caught_up();
  driver::Milliseconds time_left() const;

  RootSource source_;
  Bytes request_;
  std::unique_ptr<driver::NodeConnections> quorum_;
  Told told_;
  std::optional<driver::Signing> signing_;
  std::optional<driver::Showing> showing_;
  std::optional<coordinator::Task> shown_;
  std::optional<driver::CatchingUp> catching_up_;  // once, between two showings
  bool has_caught_up_ = false;
  std::uint64_t deadline_ms_ = 0;
};

}  // namespace quorate::attest
