// card and export: what an operator sends to others.

#include <algorithm>

#include "crypto/base/system_entropy.h"
#include "node/cli/change.h"
#include "node/cli/node_process.h"
#include "node/cli/owner.h"
#include "node/core/cards.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/clocks.h"
#include "node/server/directory.h"
#include "node/setup/export_file.h"
#include "node/setup/following.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

// For a stopped node whose card is missing or stale. It takes the HSM.
Result<std::string> sign_card_again(const fs::path& directory, const config::NodeConfig& config,
                                    std::uint64_t issued_s) {
  custody::pkcs11::use_softhsm_configuration(directory);
  QUORATE_TRY(const auto store, store_of_stopped(directory));
  QUORATE_TRY(const auto backend, open_backend(directory, config.custody, *store, {}));
  SystemEntropy entropy;
  custody::Custody custody(*backend, entropy);
  QUORATE_TRY(const Keys keys, open_keys(custody, *store));
  QUORATE_TRY(std::string text, signed_card_text(config, keys, issued_s));
  QUORATE_CHECK(write_replacing(directory / card_file, bytes_of(text), 0644));
  return text;
}

Result<std::string> current_card(const fs::path& directory) {
  QUORATE_TRY(const config::NodeConfig config, read_config(directory));
  if (!config.address &&
      settings::Address{config.listen_host, config.listen_port}.is_every_address()) {
    return fail(Code::configuration,
                "the node listens on every address, and does not know which one clients use; run "
                "`quorate-node move " +
                    directory.string() + " --address HOST:PORT`");
  }
  std::string text =
      read_text(directory / card_file, Pipes::refused, wire::card_file_limit).value_or("");
  std::uint64_t issued_s = read_clocks().wall_ms / 1000;
  if (const Result<wire::SignedNodeCard> stored = wire::parse_node_card(text)) {
    const wire::NodeCard& stored_card = stored->card;
    if (implied_card(config, stored_card.identity, stored_card.cosigner, stored_card.issued_s) ==
        stored_card)
      return text;
    issued_s = std::max(issued_s, stored_card.issued_s + 1);  // of two cards, the later one counts
  }
  QUORATE_TRY(const std::optional<NodeProcess> node, NodeProcess::find(directory));
  if (!node) return sign_card_again(directory, config, issued_s);
  return fail(Code::configuration,
              "the running node has no card that matches node.toml; run `quorate-node reload " +
                  directory.string() + "`, and restart the node if that says so");
}

}  // namespace

Result<int> print_card(const Arguments& arguments) {
  QUORATE_TRY(OwnerProcess output, OwnerProcess::for_output(arguments.directory, arguments.output));
  QUORATE_CHECK(become_owner(arguments.directory));
  QUORATE_TRY(const std::string text, current_card(arguments.directory));
  QUORATE_CHECK(output.run(bytes_of(text)));
  return 0;
}

Result<int> export_node(const Arguments& arguments) {
  QUORATE_TRY(OwnerProcess output, OwnerProcess::for_output(arguments.directory, arguments.output));
  QUORATE_CHECK(become_owner(arguments.directory));
  QUORATE_TRY(const OpenFile lock, lock_directory(arguments.directory));
  QUORATE_TRY(const setup::Folder files, setup::load_folder(arguments.directory));
  if (arguments.is_shared) {
    QUORATE_TRY(setup::SharedDrafts drafts, setup::drafts_of(files));
    for (const std::string& file : drafts.left_out)
      print_notice("note: " + file + " names a local file, so each node keeps its own");
    QUORATE_TRY(const std::string text, changes::format_drafts(std::move(drafts.entries)));
    QUORATE_CHECK(output.run(bytes_of(text)));
    return 0;
  }
  mention_shared(arguments.directory);
  setup::ByIssuer ca_files;
  for (const oidc::Issuer& issuer : files.policy.issuers) {
    if (issuer.ca_file.empty()) continue;
    QUORATE_TRY(ca_files[issuer.name],
                read_text(issuer.ca_file, Pipes::refused, oidc::ca_file_limit));
  }
  QUORATE_TRY(const setup::Export exported, setup::export_of(files, ca_files));
  const std::string text = setup::format(exported);
  // A backup that can't be adopted must fail today, and not on the day it is needed.
  if (text.size() > setup::export_limit)
    return fail(Code::configuration,
                "the export would be larger than 16 MiB; back up the node's configuration and "
                "policy files by copying them instead");
  QUORATE_TRY(const setup::Export read, setup::parse_export(text, "the export"));
  QUORATE_CHECK(setup::issuer_files(read, files.policy.policy));
  QUORATE_CHECK(output.run(bytes_of(text)));
  return 0;
}

}  // namespace quorate::node
