// quorate-stolen-share DIR ROOT: what a thief makes of a copy of a node's directory, with its token
// and its PIN. Prints index and share. Never installed.

#include <sodium.h>

#include <iostream>

#include "crypto/base/hex.h"
#include "node/ceremony/held_root.h"
#include "node/custody/custody.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/directory.h"

namespace quorate::node {
namespace {

Result<std::string> open_share(const std::filesystem::path& directory, const std::string& name) {
  custody::pkcs11::use_softhsm_configuration(directory);
  QUORATE_TRY(const std::string text, read_text(directory / "node.toml"));
  QUORATE_TRY(const config::NodeConfig config, config::parse(text, "node.toml"));
  QUORATE_TRY(const auto store, store::Store::open(directory / "node.db"));
  QUORATE_TRY(const auto token,
              open_backend(directory, config.custody, *store, [](const std::string&) {}));
  QUORATE_TRY(const auto row, store->roots().find(name));
  if (!row) return fail(Code::unknown_root, name);
  QUORATE_TRY(const ed25519::Point identity, public_identity(*store));
  QUORATE_TRY(const StoredRoot root, read_stored_root(*store, *row, identity));
  QUORATE_CHECK(root.check_share());
  const custody::ShareRef share = root.share_ref();
  QUORATE_TRY(const auto secret,
              custody::open_blob(*token, custody::share_context(share), share.sealed));
  return std::to_string(share.holder.number()) + " " + to_hex(secret.expose());
}

}  // namespace
}  // namespace quorate::node

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): the test has failed then
  if (argc != 3 || sodium_init() < 0) return 2;
  const auto share = quorate::node::open_share(argv[1], argv[2]);
  std::cout << (share ? *share : std::string(name(share.error().code))) << "\n";
  return share ? 0 : 1;
}
