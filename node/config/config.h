// A node's own configuration, DIR/node.toml: deploy/settings/node.toml. Read strictly; every
// error (`configuration`) names the file, the line and what was expected.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "node/acme/settings.h"
#include "node/config/people.h"
#include "platform/text/address.h"
#include "platform/text/settings.h"

namespace quorate::config {

// Where a node keeps its data, if not in node.db: `database`, `database_password_file` and
// `replica` of node.toml.

struct DatabaseSettings {
  std::string url;            // postgresql://…, without a password
  std::string password_file;  // relative to the node's directory; empty: the server asks for none
  std::string replica;        // this process among the node's replicas; empty: the machine's name

  friend bool operator==(const DatabaseSettings&, const DatabaseSettings&) = default;
};

// The limits that a large deployment must raise: [limits] of node.toml. Each replica counts for
// itself. The others are constants, in node/core/rate_limits.h.

struct Limits {
  // Of a client.
  std::size_t commits_per_second = 200;
  // Twice what a client can ever hold here. Each takes two multiplications of the core's one
  // thread.
  std::size_t nonce_pairs_per_second = 2048;
  // Of an ACME front end.
  std::size_t stamps_per_minute = 6000;
  std::size_t validations_per_minute = 6000;
  std::size_t results_per_minute = 60'000;  // to verify
  // Of a person. Far above what people and build farms ask, and far below what would fill a disk
  // overnight.
  std::size_t approvals_per_minute = 6000;

  // Validations under way (node/acme/challenge_validation.h), and the connections that they make to
  // one address.
  std::size_t validations = 128;
  std::size_t validations_of_a_client = 48;
  std::size_t probes_of_an_address_per_minute = 600;

  // The rest belongs to the sockets and queues of node/server, and takes a restart.
  std::size_t connections = 1024;
  std::size_t connections_of_a_client = 8;
  std::size_t calls_per_connection = 64;  // that have no answer yet
  std::size_t queue = 512;                // asks that wait for the core
  std::size_t queue_of_a_client = 128;
  std::size_t rsa_queue = 128;  // asks for an RSA partial that have no answer yet
  std::size_t rsa_queue_of_a_client = 32;
  // Open at a PKCS#11 token. One is the core's, and each of the others lets a thread make RSA
  // partials.
  std::size_t token_sessions = 4;

  friend bool operator==(const Limits&, const Limits&) = default;
};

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

  friend bool operator==(const CustodySettings&, const CustodySettings&) = default;
};

struct Client {
  std::string name;
  ed25519::Point identity;
  std::set<ClientRole> roles;
  // Whose client it is: the person of its file in people.d, or `person` of its [[client]], which
  // is the client's own name unless it says another. The policy may know no such person.
  std::string person{};
  std::string location{};  // "node.toml:12", for messages
};

struct NodeConfig {
  std::string name;
  std::string quorum;
  std::string operator_name;
  std::string listen_host;
  std::uint16_t listen_port = 0;
  std::optional<settings::Address> address;  // where clients reach it, if that is not `listen`
  std::optional<settings::Web> web;
  // The program to run when a request waits for approvals, and its arguments. No shell reads them.
  // Empty: none. The program's path is as the file has it.
  std::vector<std::string> on_waiting;
  std::optional<ByteArray<32>> follow;  // the root whose changes this node applies
  std::string offer;  // what `quorate setup quorum` has the node show to anybody; usually empty
  std::size_t administrators_needed = 1;
  std::uint64_t refresh_every_s = 0;  // shares of that age are refreshed without them; 0: never
  std::uint64_t retire_wait_s = 7ULL * 24 * 3600;  // from a retirement to the share's end, at least
  std::size_t threads = 0;                         // that compute a batch; 0: by the machine
  std::uint64_t keep_texts_s = 0;            // the ledger's texts of that age are erased; 0: never
  std::uint64_t archive_after_s = 0;         // its leaves of that age move to the archive; 0: never
  std::optional<DatabaseSettings> database;  // none: SQLite, in node.db
  Limits limits;
  CustodySettings custody;
  bool requires_memory_lock = false;  // [memory] require_lock: not to start without locked memory
  std::vector<Client> clients;
  std::map<ed25519::Point, std::size_t> client_indexes;  // in `clients`
  People people;                                         // administrators and operators
  // Without it the node takes no ACME orders. parse() reads no file: whoever runs the node fills in
  // the anchors from `anchors_file`. That and the prober's path may be relative to its directory.
  std::optional<validation::Settings> validation;
  std::string anchors_file;
  std::optional<validation::Settings> validation_as_read;  // for apply_changes() to compare
  std::map<std::string, std::string>
      person_locations;               // of the [[person]] sections: "node.toml:20"
  std::vector<std::string> warnings;  // a sentence each, such as that administrators are too few

  const Client* find_client(const ed25519::Point& identity) const;
};

// `file` is what errors call it. `people` are the files of people.d: their clients and roles are
// added, and a name, key or client identity that two files have is an error that names both.
Result<NodeConfig> parse(std::string_view text, const std::string& file,
                         std::span<const PersonFile> people = {});

// What a running node makes of a changed node.toml.
struct Applied {
  // Clients, persons and their roles, `administrators_needed`, `refresh_every`, `retire_wait`,
  // `keep_texts`, `archive_after`, `address`, `on_waiting`, `follow`, `offer` and the core's limits
  // as they are wanted; all else as it is running.
  NodeConfig config;
  // What differs besides: "name", "quorum", "operator", "listen", "threads", "custody", "memory",
  // "validation", "web", "database", "database_password_file", "replica", and each limit of sockets
  // and queues, as "limits.queue", in this order.
  std::vector<std::string> needs_restart;
};
Applied apply_changes(const NodeConfig& running, NodeConfig wanted);

// What `quorate-node init` writes: a file that parse() accepts, with comments that tell an operator
// what to add.
struct InitialConfig {
  std::string name;
  std::string quorum;
  std::string operator_name;
  std::string listen;
  CustodySettings custody;
};
Result<std::string> initial_text(const InitialConfig& config);

// The `name` of a [[person]] or a [[client]].
Result<std::string> read_person_name(settings::Section& section);

}  // namespace quorate::config
