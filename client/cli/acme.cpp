// `quorate acme account`: an ACME account's THUMB and the records that name it, from its key alone.

#include <sodium/utils.h>

#include "client/cli/commands.h"
#include "client/home/files.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "proto/acme/order.h"
#include "proto/acme/origin.h"
#include "proto/oidc/jwk.h"

namespace quorate::cli {
namespace {

struct AccountArguments {
  Path key;
  std::string url;
  std::string identity;
};

CommandResult<acme::Account> account_in(const Path& file) {
  QUORATE_TRY(std::string text, home::read_file(file, jose::key_file_limit));
  const Result<std::string> jwk = jose::jwk_in_file(bytes_of(text));
  sodium_memzero(text.data(), text.size());  // it may be the private key
  if (!jwk) return usage(display(file) + ": " + jwk.error().message);
  const Result<acme::AccountKey> key = acme::AccountKey::parse(*jwk);
  if (!key) return usage(display(file) + ": " + key.error().message);
  return key->account();
}

// What a CAA `issue` record and a record of dns-persist-01 both say.
CommandResult<std::string> issue_value(const AccountArguments& arguments,
                                       const std::string& thumb) {
  if (arguments.url.empty() || arguments.identity.empty())
    return usage("the DNS records need both --url and --identity");
  const Result<acme::Origin> origin = acme::parse_origin(arguments.url);
  if (!origin) return usage("--url takes " + origin.error().message);
  const Result<x509::Name> identity = acme::name_of_identifier("dns", arguments.identity);
  if (!identity || acme::is_wildcard(*identity)) {
    return usage("--identity is " + printable(arguments.identity) +
                 ", but must be the domain set as `identity` in the nodes' profile");
  }
  return x509::text(*identity) + "; accounturi=" + origin->url + "/acct/" + thumb;
}

CommandResult<Exit> show_account(const AccountArguments& arguments, const Common& /*common*/,
                                 const Console& console) {
  QUORATE_TRY(const acme::Account account, account_in(arguments.key));
  const std::string thumb = acme::thumb(account);
  const std::string line = "acme = [\"" + thumb + "\"]";
  std::string text = "thumbprint  " + thumb + "\nrequester   " + acme::requester_name(account) +
                     "\n\nGive it to `quorate admit NAME --acme-account=THUMB`.\nFor the "
                     "account's [[person]] in policy.toml:\n  " +
                     line + "\n";
  Json json = {{"thumb", thumb}, {"requester", acme::requester_name(account)}, {"policy", line}};
  if (!arguments.url.empty() || !arguments.identity.empty()) {
    QUORATE_TRY(const std::string value, issue_value(arguments, thumb));
    const std::string caa = "0 issue \"" + value + "\"";
    text += "\nA CAA record that allows this account for NAME and the names below it:\n";
    text += "  NAME. CAA " + caa + "\n";
    text +=
        "\nA record that proves NAME by dns-persist-01; add \"; policy=wildcard\" for *.NAME:\n";
    text += "  _validation-persist.NAME. TXT \"" + value + "\"\n";
    json["caa"] = caa;
    json["dns_persist"] = value;
  }
  console.result(text, json);
  return Exit::done;
}

}  // namespace

void add_acme(CLI::App& program, Chosen& chosen) {
  CLI::App& group = add_group(program, "acme", "Pin the account of an ACME client",
                              "  quorate acme account account.key");
  CLI::App& command = add_command(
      group, "account", "Print an ACME account's thumbprint, and the lines that pin the account",
      "  quorate acme account account.key --url https://acme.corp.example --identity corp.example");
  auto& arguments = bind_command(command, chosen, show_account, Nodes::not_contacted);
  add_path(command, {"KEYFILE", "the account's public or private key, in PEM or as a JWK"},
           Need::required, arguments.key);
  add_text(command, {"--url", "the front end's address, for the DNS records", "URL"},
           Need::optional, arguments.url);
  add_text(command, {"--identity", "the CA's name in DNS records", "CA"}, Need::optional,
           arguments.identity);
}

}  // namespace quorate::cli
