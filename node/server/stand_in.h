// Says how a node is while its core waits for a token that is slow or gone: whoever asks is to hear
// that now, and not when the token lets go of the core.
//
//   StandIn stand_in(io, worker, look);
//   server = Server::open(…, stand_in);
//
// Every ask goes on to the service behind. Where a `describe` has no answer after half a second, and
// the keys are not well, it is answered here: with what the node said of itself last, the state of
// its keys as it is now, and neither checkpoint nor time, since both have moved on. Guests are
// told less than clients, so they wait for the core.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "node/server/service.h"

namespace quorate::server {

class StandIn final : public Service {
 public:
  // The first two as a description has them. A token may be ready, and slow: then it is not well.
  struct Keys {
    std::string custody;
    std::string state;
    bool are_well;
  };
  // Called on the server's thread: it must not wait for the token.
  using Look = std::function<Keys()>;

  // `io` runs the server, and outlives this; so does `behind`.
  StandIn(boost::asio::io_context& io, Service& behind, Look look);
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;
  ~StandIn() override = default;

  void ask(const Caller& caller, wire::v1::Ask ask, Reply reply) override;

  // What the node said of itself, so that there is something before anybody asked. On the server's
  // thread.
  void remember(const wire::v1::Answer& answer);

 private:
  struct Asked;
  void wait(const std::shared_ptr<Asked>& asked);
  void look(const std::shared_ptr<Asked>& asked);

  boost::asio::io_context& io_;
  Service& behind_;
  Look look_;
  std::optional<wire::v1::Answer> last_;
  std::shared_ptr<StandIn*> alive_;  // callbacks may come after its end
};

}  // namespace quorate::server
