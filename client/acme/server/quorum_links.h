// Performs the core's asks at the nodes of one client home, on the server's loop. There are two
// lasting connections to each node: one for stamps and signatures, and one for validations, which
// are slow.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "client/acme/server/home_refresher.h"
#include "client/rpc/acme_calls.h"
#include "client/rpc/signing.h"

namespace quorate::front_end {

class QuorumLinks {
 public:
  struct Listener {
    std::function<void(Event)> on_event;
    std::function<void()> changed;  // an answer hints that a root or a node is not as it was
    std::function<void(Misbehavior)> lied;
  };

  // Fails with `configuration` or `io` where the home has no roster or identity that reads.
  static Result<std::unique_ptr<QuorumLinks>> open(boost::asio::io_context& io,
                                                   const std::filesystem::path& home,
                                                   Listener listener);

  // Takes the roots, the new nodes and the new addresses that the home's keeper has found.
  void learn(const HomeUpdate& update);
  void perform(const RequestStamp& call);
  void perform(const RequestValidation& call);
  void perform(RequestSignature call);

 private:
  using Connections = std::unique_ptr<rpc::NodeConnections>;
  struct Waiting {
    RequestSignature call;
    std::uint64_t until_ms;
  };

  QuorumLinks(Connections quick, Connections slow, std::string quorum, Listener listener);
  void on_answer(NodeCallId call, const NodeKey& node, rpc::AcmeAnswer answer);
  void begin_waiting();
  Status begin(Waiting waiting);
  void on_end(NodeCallId call, rpc::SigningEnd& end);

  const Connections quick_;
  const Connections slow_;
  const std::string quorum_;
  const Listener listener_;
  rpc::AcmeCalls stamps_;
  rpc::AcmeCalls node_validations_;
  std::map<std::string, ManagedRoot> roots_;
  std::map<NodeKey, bool> is_silent_;  // at its last ask
  std::deque<Waiting> waiting_;
  std::map<NodeCallId, std::unique_ptr<rpc::Signing>> signings_;
};

}  // namespace quorate::front_end
