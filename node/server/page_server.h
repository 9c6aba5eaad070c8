// Serves a node's status page, metrics and /ready at the address of [web]. That may be on another network
// than the node's own, and come up later: the node signs meanwhile.

#pragma once

#include <functional>
#include <memory>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>

#include "node/config/web.h"
#include "node/server/patience.h"
#include "node/server/ready_route.h"
#include "platform/net/place.h"
#include "platform/net/server.h"
#include "proto/io/endpoint.h"

namespace quorate::node {

class PageServer {
 public:
  using GiveUp = std::function<void(const Error&)>;

  PageServer(boost::asio::io_context& io, config::WebSettings settings, status::Endpoint::Look look,
             ReadyRoute::Obstacle obstacle, Patience patience, GiveUp give_up);

  // Tries at once, and then for as long as `io` runs and the patience lasts. Calls `give_up` when
  // that ends, when the port is taken, or when the address is not loopback and not `public`.
  void open();

 private:
  void take(const Result<listener::Place>& place);
  void try_again_after(const Error& error);
  Status serve(const listener::Place& place);

  boost::asio::io_context& io_;
  config::WebSettings settings_;
  status::Endpoint::Look look_;
  ReadyRoute::Obstacle obstacle_;
  Patience patience_;
  GiveUp give_up_;
  std::unique_ptr<status::Endpoint> endpoint_;
  std::unique_ptr<ReadyRoute> route_;
  std::unique_ptr<web::Server> server_;
  boost::asio::steady_timer pause_;
  // A silent name server must not hold up the node's sockets. Last, so that it is joined first.
  std::optional<boost::asio::thread_pool> lookups_;
};

}  // namespace quorate::node
