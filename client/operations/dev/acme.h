// What `dev up --acme` runs beside the nodes: a prober that they share, an ACME front end, and the
// renewer, which carries subscribers' revocations to the CRL.
//
//   make(place, params, …)                  with `params.acme`; it calls make_acme()
//   start_prober(place, …)                  before the nodes
//   … start the nodes, and make the root `acme`
//   start_front_end(place, setup, …)        the directory answers, and the CRL is there
//   stop_services(place)                    before the nodes

#pragma once

#include "client/operations/dev/local_quorum.h"

namespace quorate::dev {

inline constexpr const char* acme_root = "acme";

struct AcmeSetup {
  AcmeParams params;
  std::uint16_t port;  // of the front end. It never changes, because clients store their URLs

  std::string url() const { return "https://localhost:" + std::to_string(port); }
  std::string directory() const { return url() + "/directory"; }
};

Path acme_root_certificate(const QuorumFolder& quorum_dir);
Path acme_crl(const QuorumFolder& quorum_dir);

// `usage` if the resolver has not its form, or the place's path is too long for a socket.
Status check_acme(const QuorumFolder& quorum_dir, const AcmeParams& params);
// For make(): the services' folders, and what the nodes' files need for them.
Status make_acme(const QuorumFolder& quorum_dir, const AcmeSetup& setup, const home::Roster& roster,
                 Entropy& entropy);
// None if the quorum was made without ACME. `io`, `configuration`.
Result<std::optional<AcmeSetup>> load_acme(const QuorumFolder& quorum_dir);

// Both start what does not run, and return when it answers. They fail with `tool_failed`, `io` or
// `timed_out`, and the message has the end of the log; with `usage` if the front end's port is
// taken.
Result<LocalService> start_prober(const QuorumFolder& quorum_dir, const Progress& progress);
// The front end and the renewer.
Result<std::vector<LocalService>> start_front_end(const QuorumFolder& quorum_dir,
                                                  const AcmeSetup& setup, const Progress& progress);

// Also those of gateway.h.
Result<std::vector<StoppedNode>> stop_services(const QuorumFolder& quorum_dir);

}  // namespace quorate::dev
