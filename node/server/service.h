// What answers the asks that a node's server has read.

#pragma once

#include <functional>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::server {

// The channel that an ask came in on.
struct Caller {
  ed25519::Point identity;
  encoding::Protocol protocol = encoding::Protocol::v3;
  bool is_guest = false;  // for queues and limits; what a guest may ask, the core decides
};

class Service {
 public:
  using Reply = std::function<void(wire::v1::Answer)>;

  virtual ~Service() = default;

  // Called on the server's thread, which must not be kept: a disk or a token belongs elsewhere
  // (worker.h).  `reply` may be called once,
  // from any thread, also after the client has gone, as long as the server's io_context lives. It
  // sets the answer's id.
  virtual void call(const Caller& caller, wire::v1::Ask call, Reply reply) = 0;
};

// What the server itself refuses, before or instead of the core.

// The code travels (100 and up).
inline wire::v1::Answer refusal(const Error& error) {
  wire::v1::Answer answer;
  answer.mutable_refused()->set_code(number(error.code));
  answer.mutable_refused()->set_reason(error.message);
  return answer;
}

}  // namespace quorate::server
