// `quorate-node init DIR`: a node's directory, its keys in its own custody, and the files that
// say whom it serves.

#pragma once

#include <filesystem>
#include <string>

#include "crypto/base/result.h"
#include "node/server/directory.h"
#include "node/setup/first_files.h"
#include "platform/text/address.h"

namespace quorate::node {

struct InitOptions {
  std::filesystem::path directory;  // made; must not hold a node already
  std::string name;
  std::string quorum;
  std::string operator_name;
  std::string listen;    // HOST:PORT
  std::string address;   // the same, where clients reach it; empty: where it listens
  std::string custody;   // pkcs11 | file
  std::string uri;       // pkcs11: an existing token; empty: a SoftHSM token of the node's own
  std::string pin_file;  // with `uri`: of its PIN; with file: of the passphrase; empty: generated
  std::string mode;      // pkcs11: gcm, gcm-device-iv, cbc, rsa-oaep; empty: the first that works
  std::string existing_key;  // with `uri`: the label of a key to be the seal key; empty: a new one
  setup::InitialSettings beginning{};  // its `address` follows from the two above
};

struct Initialized {
  PublicKeys keys;
  std::string custody;      // as `status` will show it
  std::string mode;         // how the token seals, as in `InitOptions`; empty with file
  std::string passed_over;  // the modes that were tried before, each with the reason; or empty
  std::string note;         // what the operator should know, or empty
  std::string listen;       // in the one form that all files share
  std::string address;      // for clients' rosters; empty: it listens everywhere, and nobody said
  std::string card;         // the text of DIR/card; empty where `address` is
};

// What init() would write beside custody and keys. Touches nothing, and fails where init() would
// for a name, an address or a card.
Result<setup::FirstFiles> preview(InitOptions options);

// Leaves nothing behind when it fails, neither in the directory nor in the token.
Result<Initialized> init(const InitOptions& options);

// Where a new node listens, and where its clients reach it: what its operator typed, in the one
// form that node.toml and every roster.toml take.

// Fails with `configuration` and the option's name. Afterwards `address` is empty only where the
// node listens on every address of its machine and nobody said how that is called.
Status settle_addresses(InitOptions& options);

// Fail in the same way. Nobody can be reached at 0.0.0.0 or ::.
Result<settings::Address> address_in(const char* option, const std::string& text);
Result<settings::Address> reachable_address(const std::string& text);  // --address

}  // namespace quorate::node
