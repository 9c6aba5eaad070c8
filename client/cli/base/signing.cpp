#include "client/cli/base/signing.h"

#include "client/cli/base/format_verdict.h"
#include "crypto/base/hex.h"

namespace quorate::cli {

void add_recording(CLI::App& command, Common& common) {
  add_path(command,
           {"--record",
            "write what nodes answered and what came of it to this new file, for `quorate-sim "
            "replay`",
            "FILE"},
           common.record);
}

void add_credentials(CLI::App& command, Credentials& credentials) {
  add_path(command, {"--key", "your key; else `requester` in the home", "KEY"}, credentials.key);
  add_path(command,
           {"--token",
            "an ID token in this file, or - for standard input, in place of a key or, with --key, "
            "beside it",
            "FILE"},
           credentials.token.file);
  add_text(command,
           {"--token-command",
            "the same, as `/bin/sh -c CMD` writes it; {audience} or {nonce} in CMD is what the "
            "token must have",
            "CMD"},
           Need::optional, credentials.token.command);
}

void add_saving(CLI::App& command, std::optional<Path>& save, std::string& life,
                Credentials& credentials) {
  add_path(command, {"--save", "write the request to this file, and send nothing", "FILE"}, save);
  add_text(command,
           {"--life", "how long the request may be sent: 1h, or 24h with --save; 7d at most", "P"},
           Need::optional, life);
  add_flag(command,
           {"--unsigned", "with --save: without evidence; `quorate request sign` adds it later"},
           credentials.is_left_out);
}

Json json_of(const ceremony::EpochRecord& record, const Signature& signature) {
  Json signers = Json::array();
  Json verdicts = Json::array();
  for (const NodeOutcome& signer : signature.signers) {
    signers.push_back(signer.node);
    Json verdict = {{"node", signer.node}};
    if (signer.verdict) verdict.update(json_of(*signer.verdict));
    verdicts.push_back(std::move(verdict));
  }
  Json others = Json::array();
  for (const NodeOutcome& node : signature.other_nodes) others.push_back(json_of(node));
  return {{"root", record.root},
          {"request", to_hex(signature.request_id)},
          {"signers", signers},
          {"verdicts", verdicts},
          {"other_nodes", others}};
}

}  // namespace quorate::cli
