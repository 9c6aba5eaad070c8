// The folder of a node that does not run, opened as `run` opens it. Whatever fails ends the
// program.

#pragma once

#include <filesystem>
#include <iostream>

#include "crypto/base/invariant.h"
#include "crypto/base/system_entropy.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/directory.h"
#include "node/setup/folder.h"

namespace quorate::bench {

template <typename T>
T needed(Result<T> result) {
  if (!result) std::cerr << result.error().message << "\n";
  QUORATE_INVARIANT(result.has_value());
  return std::move(*result);
}

struct StoppedNode {
  explicit StoppedNode(const std::filesystem::path& directory)
      : config(needed(node::read_config(directory))),
        files(needed(setup::load_policy(directory))),
        store(needed(node::store_of_stopped(directory))),
        token(open_token(directory)),
        custody(*token, entropy),
        keys(needed(node::open_keys(custody, *store))),
        root(needed(ceremony::decode_epoch_record(
            needed(store->roots().find("ssh-users")).value().record))) {}

  SystemEntropy entropy;
  config::NodeConfig config;
  node::PolicyFiles files;
  std::unique_ptr<store::Store> store;
  std::unique_ptr<custody::Backend> token;
  custody::Custody custody;
  node::Keys keys;
  ceremony::EpochRecord root;  // the SSH CA of `quorate dev up`

 private:
  std::unique_ptr<custody::Backend> open_token(const std::filesystem::path& directory) {
    custody::pkcs11::use_softhsm_configuration(directory);
    return needed(node::open_backend(directory, config.custody, *store, [](const std::string&) {}));
  }
};

}  // namespace quorate::bench
