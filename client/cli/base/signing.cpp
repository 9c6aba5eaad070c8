#include "client/cli/base/signing.h"

#include "platform/cli/command.h"

namespace quorate::cli {
namespace {

CommandResult<std::string> read_token_from_input() {
  QUORATE_TRY(std::string text, home::read_file("-", token_source_limit));
  return text;
}

}  // namespace

void add_recording(CLI::App& command, Common& common) {
  add_path(
      command,
      {"--record", "record the nodes' answers in this new file, for `quorate-sim replay`", "FILE"},
      common.record);
}

void add_credentials(CLI::App& command, Credentials& credentials) {
  credentials.token.supply = read_token_from_input;
  add_path(
      command,
      {"--key", "the SSH key that signs your request (default: see `quorate defaults`)", "KEY"},
      credentials.key);
  add_path(command,
           {"--token",
            "identify yourself with the ID token in this file (- is standard input); with --key, "
            "both are sent",
            "FILE"},
           credentials.token.file);
  add_text(command,
           {"--token-command",
            "run `/bin/sh -c CMD` to get the ID token; {audience} and {nonce} in CMD are replaced "
            "by the values that it must carry; it prints the token, or JSON that has it in `value` "
            "or `id_token`",
            "CMD"},
           Need::optional, credentials.token.command);
  command_line::set_group(command, command_line::request_options,
                          {"--key", "--token", "--token-command"});
}

void add_request_params(CLI::App& command, Common& common, RequestParams& params) {
  add_text(
      command,
      {"--root", "the root to sign with (default: the home's, or the only one that fits)", "NAME"},
      Need::optional, params.root);
  add_text(command, {"--profile", "the profile in the nodes' policy, if several apply", "NAME"},
           Need::optional, params.profile);
  add_credentials(command, params.credentials);
  add_recording(command, common);
  add_path(command, {"--save", "write the request to this file, and send nothing", "FILE"},
           params.save);
  add_text(command,
           {"--life",
            "how long the request stays valid (default: 1h; up to 24h with --wait or --save, or if "
            "the home has a name; at most 7d)",
            "P"},
           Need::optional, params.life);
  add_flag(command,
           {"--unsigned",
            "with --save: add no key signature or ID token; `quorate request sign` adds it later"},
           params.credentials.is_left_out);
  add_flag(command, {"--wait", "if the request needs approvals, wait for them"}, params.waits);
  command_line::set_group(command, command_line::request_options,
                          {"--root", "--profile", "--save", "--life", "--unsigned", "--wait"});
  params.may_need_approvals = true;
}

}  // namespace quorate::cli
