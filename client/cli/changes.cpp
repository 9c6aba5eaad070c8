#include "client/cli/changes.h"

#include "crypto/base/hex.h"

namespace quorate::cli {

void add_proposal_options(CLI::App& command, ProposalParams& params) {
  add_path(command, {"--key", "your key as an operator (default: as for approve)", "KEY"},
           params.key);
  add_flag(command, {"--yes", "propose without asking, for scripts"}, params.is_confirmed);
}

CommandResult<Exit> with_session(const Common& common, const Console& console,
                                 const std::function<CommandResult<Exit>(ChangeSession&)>& run) {
  ClientOptions options = static_cast<const ClientOptions&>(common);
  options.is_brief = true;
  QUORATE_TRY(Client client, Client::open(options, console));
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  return run(*session);
}

Exit print_changes(const Console& console, const ChangeResults& results) {
  Json json = {{"changes", Json::array()}};
  std::string text;
  const CommandError* worst = nullptr;
  for (const ChangeResult& result : results) {
    const bool waits = !result.outcome.waiting.empty();
    json["changes"].push_back({{"request", result.request ? Json(to_hex(*result.request)) : Json()},
                               {"names", result.names},
                               {"state", waits            ? "waiting"
                                         : result.failure ? "signed"
                                                          : "in_force"},
                               {"waits_at", result.outcome.waiting}});
    if (!result.failure) {
      text += result.in_force + "\n";
      continue;
    }
    if (worst == nullptr || !waits) worst = &*result.failure;
    if (waits) {
      text += result.failure->what + "\n  next: " + result.failure->next + "\n";
    } else {
      console.explain(*result.failure);
    }
  }
  if (worst != nullptr) json.update(json_of(*worst));
  console.result(text, json);
  return worst == nullptr ? Exit::done : worst->exit;
}

}  // namespace quorate::cli
