// A quorum on this machine, to try: made once, then started and stopped as often as one likes.
//
//   QUORATE_TRY(const Lock lock, Lock::take(folder));
//   if (!is_created(folder)) QUORATE_CHECK(make(folder, options, progress));
//   QUORATE_TRY(std::vector<LocalNode> nodes, start(folder, progress));      all answer
//   ...
//   QUORATE_TRY(std::vector<StoppedNode> stopped, stop(folder));
//
// The nodes are processes of their own (`quorate-node run DIR`), each with its own token and PIN,
// and go on when this program ends. What they know of each other is nothing; the client's home
// holds the roster. Roots are not made here.

#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/home/roster.h"
#include "client/operations/dev/folder.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::dev {

using Progress = std::function<void(const std::string&)>;

enum class Custody { pkcs11, file };

// How the nodes of a quorum with ACME (acme.h) look for proofs.
struct AcmeParams {
  std::uint16_t http_port = 5002;
  std::uint16_t tls_port = 5001;
  std::string resolver = {};  // ADDRESS or ADDRESS@PORT; none if it is empty

  friend bool operator==(const AcmeParams&, const AcmeParams&) = default;
};

struct Params {
  std::size_t nodes = 3;
  Custody custody = Custody::pkcs11;
  std::optional<AcmeParams> acme = {};
  std::string quorum = "dev";
};

// Nodes that are late, refuse, and stay away for a while, within the rules
// (docs/contributing/rude-quorum.md):
// for those who write clients. At most `unwell` of them are so at once that they can't sign.
struct Rude {
  std::uint64_t seed;
  std::size_t unwell;
};

struct LocalNode {
  std::string name;
  home::Address address;
  pid_t process;
  bool was_running;  // before start()
};

// A program that runs beside the nodes, such as the ACME front end.
struct LocalService {
  std::string name;
  pid_t process;
  bool was_running;
};

struct Running {
  std::vector<LocalNode> nodes;
  std::vector<LocalService> services;
};

struct StoppedNode {
  std::string name;
  enum class How { was_not_running, on_request, by_force } how;
};

// One `up` or `down` at a time in one place.
class Lock {
 public:
  // Creates the folder where it is missing. `usage` while another one is at work there.
  static Result<Lock> take(const QuorumFolder& quorum_dir);

 private:
  explicit Lock(OpenFile file) : file_(std::move(file)) {}
  OpenFile file_;
};

// Whether make() ran to its end here.
[[nodiscard]] bool is_created(const QuorumFolder& quorum_dir);

// The client's home with its keys, the nodes' folders, and the roster, in this order: with the
// roster it is made. A failure leaves none of them behind. `usage` where an earlier make() was
// killed, `tool_failed`, `io`.
Status make(const QuorumFolder& quorum_dir, const Params& params, Entropy& entropy,
            const Progress& progress);

// Starts what does not run, and returns when every node answers and has its keys at hand. Another
// port where somebody else has taken a node's own meanwhile. Whatever fails (`tool_failed`, `io`,
// `timed_out`), the nodes that were started here are stopped again; the message has the end of the
// log. `usage` where nodes are to be rude and some run already.
Result<std::vector<LocalNode>> start(const QuorumFolder& quorum_dir,
                                     const std::optional<Rude>& rude, const Progress& progress);

enum class WatchEnd { stop_requested, nodes_stopped };

// Waits until `stop` is readable or all nodes, which this process has started, have ended. Reports
// the end of each node and service. `tool_failed` if no node is left and one did not stop in good
// order.
Result<WatchEnd> watch(Running running, const OpenFile& stop, const Progress& report);

// Stops every node that runs here, and waits until it has ended.
Result<std::vector<StoppedNode>> stop(const QuorumFolder& quorum_dir);

// gateway-policy.toml in the home of a quorum to try: what a gateway in front of something would
// demand of whoever asks: the quorum's word, and that of a second person.

// What the nodes' profile for the root `access` allows, and the examples of `dev up` ask for.
inline constexpr std::string_view gateway_name = "https://gateway.dev";

// `record` is that of the root `access`. A file that is there stays as it is.
Status write_gateway_policy(const QuorumFolder& quorum_dir, const ceremony::EpochRecord& record);

}  // namespace quorate::dev
