#include "client/cli/root/certify.h"

#include "client/cli/root/root.h"
#include "platform/text/utf8.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

CommandResult<Exit> run_certify(const CertifyParams& params, const Common& common,
                                const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const CertifyResult result, certify_root(client, params));
  return print(console, result);
}

}  // namespace

CommandResult<Exit> print(const Console& console, const CertifiedOpenPgpKey& key) {
  const openpgp::SelfSignature& self = key.self;
  Json json = json_of(key.record, key.signature);
  json.update(
      {{"openpgp_fingerprint", key.all.key.name()},
       {"user_id", utf8::printable(self.user_id.empty() ? key.all.user_id() : self.user_id)},
       {"expires", key.expires},
       {"revoked", name(self.revoked)}});
  std::string what =
      (self.user_id.empty() ? "the key itself" : utf8::printable(self.user_id)) +
      (key.expires == 0 ? ", does not expire" : ", expires " + statement::utc(key.expires));
  if (self.revoked != openpgp::Revoked::no) what = "revoked as " + std::string(name(self.revoked));
  console.result(key.all.key.name() + ": " + what + ", " + format_signers(key.signature) +
                     "\n  next: give users what `quorate root show " + key.record.root +
                     " --format openpgp` writes\n",
                 json);
  return Exit::done;
}

void add_root_certify(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "certify", "Make or renew a root's own certificate, X.509 or OpenPGP",
                  "  quorate root certify tls -V +10y\n"
                  "  quorate root certify archive \"Example Archive <archive@example.org>\"\n"
                  "  quorate root certify archive --revoke compromised -o revoked.asc");
  CertifyParams& params = bind_command(command, chosen, run_certify, Nodes::asked);
  add_text(command, {"NAME", "a root of purpose x509-ca, apt, git, sums or rpm"}, Need::required,
           params.name);
  add_text(command, {"USER-ID", "OpenPGP: name and mail address; needed only the first time"},
           Need::optional, params.user_id);
  add_text(command,
           {"-V,--valid",
            "when it expires, such as +3y or 2030-12-31 (default: never for OpenPGP, the original "
            "date for X.509)",
            "END"},
           Need::optional, params.validity);
  add_text(command,
           {"--revoke", "OpenPGP: revoke the key as superseded, compromised or retired", "WHY"},
           Need::optional, params.reason, {"superseded", "compromised", "retired"});
  add_path(command, {"--admin-key", "an administrator's key (default: the home's)", "KEY"},
           params.administrator_key);
  add_path(command,
           {"-o,--output", "write the certificate to this file, and publish nothing", "OUT"},
           params.output);
  add_flag(command, {"--yes", "revoke without asking"}, params.is_confirmed);
}

}  // namespace quorate::cli
