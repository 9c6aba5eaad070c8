// A node's own configuration, DIR/node.toml: docs/reference/node.md. Read strictly; every error
// (`configuration`) names the file, the line and what was expected.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "node/config/people.h"
#include "node/validation/settings.h"

namespace quorate::config {

// Where the node's keys are. `kind` is never changed behind the operator's back.
struct CustodySettings {
  enum class Kind { pkcs11, file };
  Kind kind = Kind::file;
  std::string uri;       // pkcs11: RFC 7512, with module-path
  std::string pin_file;  // of the PIN, or of the passphrase; relative to the node's directory
  // `share_exposure`: how long a share stays open after each use. 0: not at all, "each-use".
  std::uint64_t share_idle_ms = 0;
  static constexpr std::uint64_t while_running = UINT64_MAX;
  bool has_resident_rsa = false;  // `rsa_shares = "resident"`
};

// Who may connect. A client's key is no authority to ask for anything: evidence is.
enum class ClientRole { operator_, auditor, acme };

struct Client {
  std::string name;
  ed25519::Point identity;
  std::set<ClientRole> roles;
};

struct NodeConfig {
  std::string name;
  std::string quorum;
  std::string operator_name;
  std::string listen_host;
  std::uint16_t listen_port = 0;
  std::size_t administrators_needed = 1;
  std::uint64_t refresh_every_s = 0;  // shares of that age are refreshed without them; 0: never
  std::uint64_t retire_wait_s = 7ULL * 24 * 3600;  // from a retirement to the share's end, at least
  std::size_t threads = 0;                         // that compute a batch; 0: by the machine
  CustodySettings custody;
  bool requires_memory_lock = false;  // [memory] require_lock: not to start without locked memory
  std::vector<Client> clients;
  std::map<ed25519::Point, std::size_t> client_places;  // in `clients`
  People people;                                        // administrators and operators
  // Without it the node takes no ACME orders. parse() reads no file: whoever runs the node fills in
  // the anchors from `anchors_file`. That and the prober's path may be relative to its directory.
  std::optional<validation::Settings> validation;
  std::string anchors_file;

  const Client* find_client(const ed25519::Point& identity) const;
};

// `file` is what errors call it.
[[nodiscard]] Result<NodeConfig> parse(std::string_view text, const std::string& file);

// What `quorate-node init` writes: a file that parse() accepts, with comments that tell an operator
// what to add.
struct InitialConfig {
  std::string name;
  std::string quorum;
  std::string operator_name;
  std::string listen;
  CustodySettings custody;
};
[[nodiscard]] Result<std::string> initial_text(const InitialConfig& config);

}  // namespace quorate::config
