// `quorate ssh-cert`: issues SSH certificates.

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/operations/certificates/ssh_certificate.h"
#include "client/operations/signing/job.h"

namespace quorate::cli {
namespace {

struct SshCertArguments : SshCertificateParams {
  std::vector<std::string> files;
};

CommandResult<Exit> run_ssh_cert(const SshCertArguments& arguments, const Common& common,
                                 const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  const auto kind = arguments.is_host ? statement::Kind::ssh_host : statement::Kind::ssh_user;
  const auto certify = [&](const RequestParams& request) -> CommandResult<Exit> {
    SshCertArguments params = arguments;
    params.request = request;
    QUORATE_TRY(const SigningResult result,
                certify_ssh_key_files(client, params, params.files, print_each(console)));
    return print(console, result);
  };
  return with_root(client, kind, arguments.request, repeat_for(arguments.files), certify);
}

// Flags of `ssh-keygen -s` that have another name here, or no use.
void add_ssh_keygens_flags(CLI::App& command) {
  add_foreign_flags(
      command, {{"-s", "no file holds the CA's key; name the root with --root NAME"},
                {"-U", "the root's nodes sign; --key names your own key, which may be in an agent"},
                {"-D", "the root's nodes sign, each with its own HSM"},
                {"-z", "the serial number is derived from the request, and --json shows it"},
                {"-f", "put the key to certify at the end of the line; --key names your own key"},
                {"-t", "the root's key decides the signature algorithm"},
                {"-C", "the comment is copied from KEY.pub"},
                {"-N", "ssh-keygen asks for the passphrase of --key by itself"},
                {"-P", "ssh-keygen asks for the passphrase of --key by itself"},
                {"-Y", "`quorate sign` signs files"},
                {"-q", ">/dev/null hides the line about what was written"},
                {"-v", "--verbose shows the progress"}});
}

}  // namespace

void add_ssh_cert(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "ssh-cert", "Issue an SSH certificate for a user or a host",
      "  quorate ssh-cert                     for your key and name: see `quorate defaults`\n"
      "  quorate ssh-cert --host              for this server's sshd\n"
      "  quorate ssh-cert --root ssh-users -I alice@laptop -n alice -V +8h ~/.ssh/id_ed25519.pub\n"
      "  writes ~/.ssh/id_ed25519-cert.pub, where ssh finds it",
      "Like ssh-keygen, it asks for the five usual permissions unless -O says otherwise. If an "
      "agent holds your key only with its certificate, give --key KEY-cert.pub.");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<SshCertArguments>();
  add_request_params(command, *common, arguments->request);
  add_text(command,
           {"-I,--id",
            "the certificate's key ID, which sshd writes into its log (default: your name)", "ID"},
           Need::optional, arguments->key_id);
  add_list(command,
           {"-n,--principals",
            "the user names it may log in as, or the host's names; unlike in ssh-keygen, several "
            "-n add up (default: the home's)",
            "A,B,..."},
           Need::optional, arguments->principals);
  add_text(command,
           {"-V,--validity",
            "how long it is valid: +8h, +1d, +30m, or FROM:TO with times like -5m, 20261231 and "
            "202612312359Z (default: the home's, else +8h, or +30d for a host)",
            "V"},
           Need::optional, arguments->validity);
  add_repeated(command,
               {"-O,--option",
                "an option as in ssh-keygen: clear, no-pty, permit-pty, force-command=..., "
                "source-address=..., verify-required, no-touch-required, extension:NAME=..., "
                "critical:NAME=...; may be repeated",
                "OPTION"},
               arguments->options);
  add_path(
      command,
      {"-o,--output", "where to write it (default: KEY-cert.pub); - is standard output", "OUT"},
      arguments->output);
  add_flag(command, {"--force", "overwrite the file that --save names"},
           arguments->request.is_forced);
  add_flag(command, {"--host", "issue a host certificate"}, arguments->is_host);
  add_h_flag(command, "the same as --host; without KEY.pub, show this help", arguments->is_host);
  add_ssh_keygens_flags(command);
  add_positionals(command,
                  {"KEY.pub",
                   "the public keys to certify; - is standard input (default: your own, or with "
                   "--host /etc/ssh/ssh_host_ed25519_key.pub)"},
                  arguments->files);
  const auto empty = watch_for_empty(command, {"--root", "-V"});
  const auto empty_id = watch_for_empty(command, {"-I"});
  choose(command, chosen, common,
         [arguments, empty, empty_id](const Common& all,
                                      const Console& console) -> CommandResult<Exit> {
           QUORATE_CHECK(refuse_empty(*empty));
           arguments->wants_no_key_id = !empty_id->empty();
           return run_ssh_cert(*arguments, all, console);
         });
}

}  // namespace quorate::cli
