// What answers the requests of an HTTP server (server.h). It needs no Asio.

#pragma once

#include <functional>
#include <string>

#include "platform/http/message.h"

namespace quorate::net {

using http::Answer;
using http::Request;

class Service {
 public:
  using Reply = std::function<void(Answer)>;

  virtual ~Service() = default;
  // On the server's thread, which must not be kept. `reply` is called at most once, from any
  // thread, also after the client has gone, as long as the server's io_context lives. One that dies
  // without having been called answers 500, so no client waits for ever.
  virtual void answer(Request request, Reply reply) = 0;
  // Whether it reads this target itself. One with several readings then comes with `path`
  // undecoded.
  virtual bool takes_any_path(std::string_view /*target*/) const { return false; }
  // The answer to what the server refuses by itself, as server.h lists it. On the server's thread.
  virtual Answer refusal(unsigned status, const std::string& reason) {
    return {status, "text/plain; charset=utf-8", reason + "\n", {}};
  }
};

}  // namespace quorate::net
