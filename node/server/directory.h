// Reading and writing the files in a node's directory, which the core must not do itself.

#pragma once

#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "node/config/config.h"
#include "node/custody/custody.h"
#include "node/store/store.h"
#include "platform/os/durable.h"
#include "platform/text/settings.h"
#include "proto/wire/cards.h"

namespace quorate::node {

// Fails with `configuration` and the name of the file, also above the limit. Only a file that
// was named on the command line may be a pipe.
Result<std::string> read_text(const std::filesystem::path& file, Pipes pipes = Pipes::refused,
                              std::size_t limit = settings::file_limit);
// With the clients and roles of people.d.
Result<config::NodeConfig> read_config(const std::filesystem::path& directory);
// Reads the file `anchors` of [validation], and finds the prober's path from the node's folder.
// Fails with `configuration`.
Status complete_validation(config::NodeConfig& config, const std::filesystem::path& directory);

// The node's own keys and its custody, as they lie in its directory between `init` and `run`.

// What `init` remembers of a token, under this name in the store: custody::pkcs11::Sealing.
inline constexpr std::string_view token_fact = "token";
// There, whatever it says, where `init` left out what the PIN's text has around it
// (PinText::plain). Nodes made before have tokens that know the PIN as written.
inline constexpr std::string_view plain_pin_fact = "plain-pin";

// Opens what the configuration names. `configuration`: will never work like this; any other code: a
// state of the token that may pass.
Result<std::unique_ptr<custody::Backend>> open_backend(
    const std::filesystem::path& directory, const config::CustodySettings& settings,
    store::Store& store, std::function<void(const std::string&)> log,
    std::size_t token_sessions = config::Limits().token_sessions);

struct PublicKeys {
  ed25519::Point identity;
  ed25519::Point cosigner;
};
// Draws, seals and stores the node's two keys.
Result<PublicKeys> make_keys(custody::Custody& custody, store::Store& store, Entropy& entropy);

struct Keys {
  ed25519::SigningKey identity;
  ed25519::SigningKey cosigner;
};
// Opens them again. Fails with the token's state where it is away, blob_damaged where they are.
Result<Keys> open_keys(custody::Custody& custody, store::Store& store);

// For commands: the store of a node that does not run. Makes none. On PostgreSQL it is
// open_store(), and replicas may be running: whoever writes takes the server's lock.
Result<std::unique_ptr<store::Store>> store_of_stopped(const std::filesystem::path& directory);

// One of them as it lies in the store: to open it takes one use of what holds the keys.
Result<Bytes> stored_identity(store::Store& store);

// The public half of the identity, for those who look at the ledger while the token is away.
Result<ed25519::Point> public_identity(store::Store& store);

// DIR/card: the node's signed card, which `init` and the running node write and `quorate-node card`
// prints.

inline constexpr const char* card_file = "card";

// The text of implied_card(), signed now; empty where there is none. Fails as wire::sign_card().
Result<std::string> signed_card_text(const config::NodeConfig& config, const Keys& keys,
                                     std::uint64_t issued_s);

// DIR/pid, for whoever wants to stop exactly this node; gone when it ends well.
class PidFile {
 public:
  explicit PidFile(std::filesystem::path file) : file_(std::move(file)) {
    std::ofstream(file_) << ::getpid() << '\n';
  }
  ~PidFile() {
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);
  }
  PidFile(const PidFile&) = delete;
  PidFile& operator=(const PidFile&) = delete;

 private:
  std::filesystem::path file_;
};

}  // namespace quorate::node
