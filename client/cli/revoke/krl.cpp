// quorate krl make, install and show.

#include "client/operations/revocation/krl.h"
#include "client/cli/base/signing.h"
#include "client/cli/revoke/revoke.h"
#include "client/cli/trust/trust.h"
#include "proto/ssh/sshd_word.h"

namespace quorate::cli {
namespace {

Json json_of_krl(const ssh::KrlHeader& header) {
  return {{"list", header.comment}, {"number", header.version}, {"generated", header.generated}};
}

CommandResult<Exit> make(const KrlParams& params, const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const MadeKrl made, make_krl(client, params));
  const std::string krl = "KRL " + std::to_string(made.number);
  if (!made.signature) {
    console.result(krl + " is of the newest list: nothing to do yet\n",
                   {{"number", made.number}, {"renewed", false}});
    return Exit::done;
  }
  Json json = json_of(made.root, *made.signature);
  json.update({{"number", made.number}, {"renewed", true}, {"written", made.file.string()}});
  console.result(made.file.string() + ": " + krl + ", " + format_signers(*made.signature) +
                     "\n`quorate krl install` checks it where sshd runs, and puts it in place\n",
                 json);
  return Exit::done;
}

CommandResult<Exit> show_krl(const KrlFile& file, const Console& console) {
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
  const auto word = ssh::sshd_word(params.target);
  console.result(params.target.string() + ": " + format_krl_header(header) +
                     (word ? "\nsshd reads it with the line `RevokedKeys " + *word + "`\n"
                           : "\nno line of sshd_config can name this file\n"),
                 json);
  return Exit::done;
}

void add_max_age(CLI::App& command, std::string& max_age) {
  add_text(command, {"--max-age", "older ones were not renewed in time", "P"}, Need::optional,
           max_age);
}

void add_make(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "make", "Have the newest revocation list signed for sshd",
                                  "  quorate krl make --to /srv/www/quorate");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<KrlParams>();
  add_text(command, {"--root", "the root that signs it, where there are several", "NAME"},
           Need::optional, arguments->root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_flag(command, {"--renew", "only where the list is newer than the KRL that is there"},
           arguments->is_renewal);
  add_credentials(command, arguments->credentials);
  add_copy(command, arguments->to);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return make(*arguments, all, console);
  });
}

void add_install(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(
      krl, "install", "Check a KRL, and put it where sshd reads it",
      "  quorate krl install revocation.krl /etc/ssh/revoked_keys --signer revocations.pub");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<InstallKrlParams>();
  add_path(
      command,
      {"--signer", "the root's public key; else that of the trust bundle of this home", "FILE"},
      arguments->signer);
  add_max_age(command, arguments->krl.max_age);
  add_path(command, {"KRL", "the file; KRL.sig lies beside it", "KRL"}, Need::required,
           arguments->krl.file);
  add_path(command, {"TARGET", "what `RevokedKeys` names in sshd_config", "TARGET"}, Need::required,
           arguments->target);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return install(*arguments, all, console);
  });
}

void add_krl_show(CLI::App& krl, Chosen& chosen) {
  CLI::App& command = add_command(krl, "show", "What a KRL revokes, and whether it is overdue",
                                  "  quorate krl show /etc/ssh/revoked_keys");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<KrlFile>();
  add_max_age(command, arguments->max_age);
  add_path(command, {"FILE", "the KRL"}, Need::required, arguments->file);
  choose(command, chosen, common, [arguments](const Common&, const Console& console) {
    return show_krl(*arguments, console);
  });
}

}  // namespace

void add_krl(CLI::App& program, Chosen& chosen) {
  CLI::App& krl = add_group(program, "krl", "The revocation list as sshd reads it",
                            "  quorate krl make\n"
                            "  quorate krl install revocation.krl /etc/ssh/revoked_keys");
  add_make(krl, chosen);
  add_install(krl, chosen);
  add_krl_show(krl, chosen);
}

}  // namespace quorate::cli
