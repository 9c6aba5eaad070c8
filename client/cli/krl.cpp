// quorate krl make, install and show.

#include "client/operations/revocation/krl.h"
#include "client/cli/commands.h"
#include "client/cli/revoke.h"
#include "client/cli/signing.h"
#include "platform/text/display.h"
#include "proto/ssh/key_text.h"

namespace quorate::cli {
namespace {

Json json_of_krl(const ssh::KrlHeader& header) {
  return {{"list", header.comment}, {"number", header.version}, {"generated", header.generated}};
}

CommandResult<Exit> make(const KrlParams& params, const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const KrlResult result, make_krl(client, params));
  const std::string krl = "KRL " + std::to_string(result.number);
  if (!result.signature) {
    console.result(krl + " matches the newest list: nothing to do yet\n",
                   {{"number", result.number}, {"renewed", false}});
    return Exit::done;
  }
  Json json = json_of(result.root, *result.signature);
  json.update({{"number", result.number}, {"renewed", true}, {"written", result.file.string()}});
  console.result(display(result.file) + ": " + krl + ", " + format_signers(*result.signature) +
                     "\n`quorate krl install` checks it where sshd runs, and puts it in place\n",
                 json);
  return Exit::done;
}

CommandResult<Exit> show_krl(const KrlFile& file, const Common& /*common*/,
                             const Console& console) {
  QUORATE_TRY(const InspectedKrl krl, inspect_krl(file));
  Json json = json_of_krl(krl.header);
  json.update({{"stale", krl.is_stale}, {"content", krl.content}});
  console.result(
      format_krl_header(krl.header) + (krl.is_stale ? ", OVERDUE\n" : "\n") + krl.content, json);
  return krl.is_stale ? Exit::refused : Exit::done;
}

CommandResult<Exit> install(const InstallKrlParams& params, const Common& common,
                            const Console& console) {
  QUORATE_TRY(const ssh::KrlHeader header, install_krl(common, params));
  Json json = json_of_krl(header);
  json["written"] = params.target.string();
  const auto sshd_argument = ssh::quote_for_sshd(params.target);
  console.result(
      display(params.target) + ": " + format_krl_header(header) +
          (sshd_argument ? "\nsshd reads it with the line `RevokedKeys " + *sshd_argument + "`\n"
                         : "\n"
                           "this file's path can't be written in sshd_config\n"),
      json);
  return Exit::done;
}

CommandResult<Exit> run_krl_fetch(const Path& target, const Common& common,
                                  const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const ssh::KrlHeader header, fetch_krl(client, target));
  Json json = json_of_krl(header);
  json["written"] = target.string();
  console.result(display(target) + ": " + format_krl_header(header) + "\n", json);
  return Exit::done;
}

void add_max_age(CLI::App& command, std::string& max_age) {
  add_text(command, {"--max-age", "treat a KRL that is older than this as overdue", "P"},
           Need::optional, max_age);
}

void add_make(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "make", "Make a signed KRL from the newest revocation list",
                                  "  quorate krl make --to /srv/www/quorate");
  auto& arguments = bind_command(command, chosen, make, Nodes::contacted);
  add_text(command, {"--root", "the revocation root, if there are several", "NAME"}, Need::optional,
           arguments.root);
  add_text(command,
           {"--profile", "the profile in the nodes' policy to use, if several fit", "NAME"},
           Need::optional, arguments.profile);
  add_flag(command, {"--renew", "do nothing if this client already has the KRL of the newest list"},
           arguments.is_renewal);
  add_credentials(command, arguments.credentials);
  add_copy(command, arguments.to);
}

void add_install(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(
      krl, "install", "Verify a KRL, and install it where sshd reads it",
      "  quorate krl install revocation.krl /etc/ssh/revoked_keys --signer revocations.pub");
  auto& arguments = bind_command(command, chosen, install, Nodes::home);
  add_path(command,
           {"--signer",
            "the revocation root's public key; by default the one in this client's trust bundle",
            "FILE"},
           arguments.signer);
  add_max_age(command, arguments.krl.max_age);
  add_path(command, {"KRL", "the KRL; its signature must be in KRL.sig", "KRL"}, Need::required,
           arguments.krl.file);
  add_path(command, {"TARGET", "the file that `RevokedKeys` names in sshd_config", "TARGET"},
           Need::required, arguments.target);
}

void add_krl_show(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "show", "Show what a KRL revokes, and whether it is overdue",
                                  "  quorate krl show /etc/ssh/revoked_keys");
  auto& arguments = bind_command(command, chosen, show_krl, Nodes::not_contacted);
  add_max_age(command, arguments.max_age);
  add_path(command, {"FILE", "the KRL"}, Need::required, arguments.file);
}

}  // namespace

void add_krl(CLI::App& program, Chosen& chosen) {
  CLI::App& krl = add_group(program, "krl",
                            "Make, install and show the KRL, the revocation list that sshd reads",
                            "  quorate krl make\n"
                            "  quorate krl install revocation.krl /etc/ssh/revoked_keys");
  add_make(krl, chosen);
  add_install(krl, chosen);
  CLI::App& fetch = add_command(
      krl, "fetch", "Build the KRL from the nodes' signed list, and install it where sshd reads it",
      "  quorate krl fetch /etc/quorate/ssh/revoked_keys --home /var/lib/quorate-tls");
  add_path(fetch, {"TARGET", "the file that `RevokedKeys` names in sshd_config", "TARGET"},
           Need::required, bind_command(fetch, chosen, run_krl_fetch, Nodes::contacted));
  add_krl_show(krl, chosen);
}

}  // namespace quorate::cli
