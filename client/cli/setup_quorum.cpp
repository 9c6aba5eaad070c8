// `quorate setup quorum` and `quorate setup node`.

#include <iostream>

#include "client/cli/commands.h"
#include "client/operations/setup/new_quorum.h"
#include "platform/os/open_file.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

CommandResult<std::string> prompt_for_code(const std::string& prompt) {
  std::cerr << prompt << std::flush;
  QUORATE_TRY(std::optional<std::string> line, read_line(std::cin, "standard input", 1024));
  if (line) return *std::move(line);
  return usage("no code was typed",
               "run the same command again when the other operators are on the call");
}

CommandResult<Exit> run_setup_quorum(const NewQuorumParams& arguments, const Common& common,
                                     const Console& console) {
  NewQuorumParams params = arguments;
  params.may_prompt_passphrase = has_terminal();
  params.call = prompt_for_code;
  QUORATE_TRY(const NewQuorum done, set_up_quorum(common, console, params));
  console.result(done.left_to_do + enumerated(done.operators, " and ") +
                     " signed the same set-up. Six roots exist" +
                     (done.left_to_do.empty() ? ", and your timer runs" : "") + ".\nWrote " +
                     display(done.folder) + ". Fingerprint: " + done.fingerprint +
                     "\nPeople join with: quorate join NAME --to " + done.link + "\n",
                 {{"operators", done.operators},
                  {"fingerprint", done.fingerprint},
                  {"link", done.link},
                  {"folder", done.folder.string()},
                  {"started", done.left_to_do.empty()}});
  return Exit::done;
}

CommandResult<Exit> run_setup_node(const NewNodeParams& arguments, const Common& common,
                                   const Console& console) {
  NewNodeParams params = arguments;
  params.may_prompt_passphrase = has_terminal();
  QUORATE_TRY(const std::string next, set_up_node(common, console, std::move(params)));
  console.result(next, {{"next", next}});
  return Exit::done;
}

void add_new_operator_options(CLI::App& command, NewOperatorParams& params) {
  add_text(command, {"--as", "your name as an operator", "NAME"}, Need::required, params.name);
  add_list(command,
           {"--ssh", "your node's machine, where you are root or have sudo (default: this machine)",
            "USER@HOST"},
           Need::optional, params.machines.ssh);
  add_path(
      command,
      {"--key", "your key as an operator, best a FIDO key (default: a new one in the home)", "KEY"},
      params.key);
  add_path(command,
           {"--dir", "without systemd and root: keep the node in this folder, and start no timer",
            "DIR"},
           params.machines.folder);
  for (const Named& option :
       {Named{"--web", "serve the status page and metrics there, to everybody who reaches it",
              "HOST:PORT"},
        Named{"--listen", "where the node listens (default: on every address)", "HOST:PORT"},
        Named{"--custody", "pkcs11, or file for trying out (default: pkcs11)", "KIND"},
        Named{"--uri", "the HSM's token, as in `quorate-node init` (default: a new one of SoftHSM)",
              "URI"},
        Named{"--pin-file", "the file on the node's machine with the HSM's PIN", "PATH"},
        Named{"--mode", "how the HSM encrypts shares, as in `quorate-node init`", "MODE"},
        Named{"--existing-key", "the HSM's key that encrypts them, as in `quorate-node init`",
              "LABEL"}})
    add_text(command, option, Need::optional, params.machines.init_options[option.name]);
  add_flag(command, {"--yes", "do not ask for confirmation"}, params.is_confirmed);
}

}  // namespace

void add_setup_quorum(CLI::App& setup, Chosen& chosen) {
  CLI::App& quorum = add_command(
      setup, "quorum", "Set up your node, the roots and a timer, together with the other operators",
      "  quorate setup quorum corp --as olga --ssh root@alpha.example --domain corp.example \\\n   "
      "   --hosts alpha.example,bravo.example,charlie.example",
      "All operators run it during one call, and read each other a code. It can be repeated for "
      "seven days. To try it out alone, give --ssh all the machines.");
  auto& params =
      bind_command(quorum, chosen, run_setup_quorum, Nodes::not_selectable, default_timeout_s);
  add_text(quorum, {"QUORUM", "the quorum's name, which can't be changed later"}, Need::required,
           params.quorum);
  add_text(quorum, {"--domain", "your servers' domain", "DOMAIN"}, Need::required, params.domain);
  add_list(quorum, {"--hosts", "all nodes, each as HOST or as NAME=HOST:PORT", "A,B,..."},
           Need::required, params.hosts);
  add_number(quorum, {"--threshold", "how many nodes must sign (default: a majority)", "T"},
             params.threshold, {2, 16});
  add_list(quorum,
           {"--node", "which of them is yours (default: by --ssh, or this machine's name)", "NAME"},
           Need::optional, params.machines.nodes);
  add_path(quorum,
           {"-o,--output", "the folder for the public files (default: QUORUM-public)", "DIR"},
           params.folder);
  add_new_operator_options(quorum, params);

  CLI::App& node =
      add_command(setup, "node", "Set up a new node and its timer, for a quorum that exists",
                  "  quorate setup node delta.example --as dora --ssh root@delta.example --to LINK",
                  "It writes three cards, and waits until the other operators have admitted you "
                  "and the timer. A reshare then gives the node its shares.");
  auto& newcomer = bind_command(node, chosen, run_setup_node, Nodes::not_selectable);
  add_text(node, {"HOST", "where clients reach it: HOST, or NAME=HOST:PORT"}, Need::required,
           newcomer.host);
  add_text(node, {"--to", "the quorum, as `quorate link` prints it", "LINK"}, Need::required,
           newcomer.link);
  add_new_operator_options(node, newcomer);
}

}  // namespace quorate::cli
