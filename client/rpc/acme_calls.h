// `stamp` and `look`, any number at once, beside whatever else uses these connections. They go only
// to a node that has named the feature `acme` on its present connection: another would close it.
//
// Nodes answer in any order, but read no more than 64 open asks of a connection. So give
// validations, which take up to 10 s, other NodeConnections than those that sign.
//
// An ask outlives one broken connection, since a node may only have restarted. A node that is known
// to be down is tried again at once, and holds an ask up for a tenth of a second at most.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <variant>

#include "client/rpc/forward.h"
#include "crypto/base/result.h"
#include "proto/encoding/labelled.h"

namespace quorate::rpc {

struct StampGiven {
  Bytes stamp;  // not verified
  std::uint32_t methods;
  std::uint32_t views;
};
struct AcmeRefusal {
  std::uint32_t code;
  std::string reason;  // as it came
  std::uint32_t wait_s;
};
// encoding::Signed is a validation result, not verified. Error: `unreachable`, `not_pinned`,
// `timed_out`, `malformed`, and `unknown_kind` for a node without the feature.
using AcmeAnswer = std::variant<StampGiven, encoding::Signed, AcmeRefusal, Error>;

struct WantedValidation {
  ByteView order;
  std::uint32_t name_index;
  std::uint32_t method;
};

class AcmeCalls {
 public:
  // Called once, by the loop, unless this goes before that.
  using Answered = std::function<void(AcmeAnswer)>;

  explicit AcmeCalls(NodeConnections& quorum);  // which outlives it
  ~AcmeCalls();
  AcmeCalls(const AcmeCalls&) = delete;
  AcmeCalls& operator=(const AcmeCalls&) = delete;

  // `link` is one of the quorum's.
  void stamp(Link& link, ByteView terms, Milliseconds timeout, Answered answered);
  void validate(Link& link, const WantedValidation& wanted, Milliseconds timeout,
                Answered answered);

 private:
  class PerNode;
  PerNode& of(Link& link);

  NodeConnections& quorum_;
  std::map<const Link*, std::unique_ptr<PerNode>> nodes_;
};

}  // namespace quorate::rpc
