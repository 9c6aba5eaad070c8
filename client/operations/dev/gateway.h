// What `dev up --gateway` adds: a second quorum, a person whom both know, and a gateway that
// demands both. It is set up by the commands that people type.
//
//   D/partner/    the second quorum, laid out like D
//   D/ann/        her home
//   D/gateway/    the prefix of `quorate-gateway init`, with `port`, `pid` and `log`

#pragma once

#include "client/operations/dev/local_quorum.h"

namespace quorate::dev {

inline constexpr const char* partner_quorum = "partner";

inline QuorumFolder partner_of(const QuorumFolder& quorum_dir) {
  return QuorumFolder(quorum_dir.folder() / partner_quorum);
}

struct LocalGateway {
  std::string url;
  Path visitor;  // her home
  LocalService service;
};
// Both quorums run, and have their roots. Returns when the gateway listens.
Result<LocalGateway> start_gateway(const QuorumFolder& quorum_dir, const Progress& progress);
// The gateway and the second quorum, if there are any.
Result<std::vector<StoppedNode>> stop_gateway(const QuorumFolder& quorum_dir);

}  // namespace quorate::dev
