#include "client/cli/root_certify.h"

#include "client/cli/root.h"
#include "platform/text/utf8.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

CommandResult<Exit> run_certify(const CertifyParams& params, const Common& common,
                                const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const CertifyResult result, certify_root(client, params));
  return print(console, result);
}

struct RootCsrArguments {
  std::string name;
  std::optional<Path> administrator_key;
  std::optional<Path> output;
  bool is_forced = false;
};

struct RootChainArguments {
  std::string name;
  std::vector<std::string> files;
  std::optional<Path> administrator_key;
  bool is_none = false;
};

CommandResult<Exit> run_root_csr(const RootCsrArguments& arguments, const Common& common,
                                 const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  client.follow_pinned(arguments.name);
  QUORATE_TRY(const EpochRecord record, client.root(arguments.name));
  QUORATE_TRY(const Signed result,
              request_parent(client, record,
                             {arguments.administrator_key,
                              arguments.output.value_or(Path(record.root + ".csr")),
                              arguments.is_forced ? Overwrite::yes : Overwrite::no}));
  QUORATE_TRY(const Exit printed, print(console, result));
  console.note(
      "next: have the parent sign it, with the subject and the subjectKeyIdentifier that it asks "
      "for, and run `quorate root chain " +
      record.root + " ANSWER PARENT`");
  return printed;
}

CommandResult<Exit> run_root_chain(const RootChainArguments& arguments, const Common& common,
                                   const Console& console) {
  if (arguments.files.empty() != arguments.is_none)
    return usage("give either the files of the chain, or --none",
                 "`quorate root show " + arguments.name + "` shows the present chain");
  QUORATE_TRY(Client client, Client::open(common, console));
  client.follow_pinned(arguments.name);
  QUORATE_TRY(const EpochRecord record, client.root(arguments.name));
  x509::Chain chain;
  if (!arguments.is_none) {
    QUORATE_TRY(chain, read_chain_files(record, arguments.files));
  }
  QUORATE_TRY(const PublishedChain published,
              set_x509_chain(client, record, std::move(chain), arguments.administrator_key));
  return print(console, published);
}

void add_root_and_administrator(CLI::App& command, std::string& name, std::optional<Path>& key) {
  add_text(command, {"NAME", "a root of purpose x509-ca"}, Need::required, name);
  add_path(command, {"--admin-key", "an administrator's key (default: the home's)", "KEY"}, key);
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
  std::string description =
      (self.user_id.empty() ? "the key itself" : utf8::printable(self.user_id)) +
      (key.expires == 0 ? ", does not expire" : ", expires " + statement::utc(key.expires));
  if (self.revoked != openpgp::Revoked::no)
    description = "revoked as " + std::string(name(self.revoked));
  console.result(key.all.key.name() + ": " + description + ", " + format_signers(key.signature) +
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
  CertifyParams& params = bind_command(command, chosen, run_certify, Nodes::contacted);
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

// A root under a parent: quorate root csr, quorate root chain.

CommandResult<Exit> print(const Console& console, const PublishedChain& published) {
  const std::string& root = published.record.root;
  std::string text = "the chain of " + root + ": " + format_chain(published.chain) + "\n";
  if (published.chain.certificates.empty())
    text += "  next: give clients what `quorate root show " + root + " --format x509` writes\n";
  if (!x509::intermediates(published.chain).empty())
    text += "  new and renewed certificates come with this chain\n";
  console.result(text, {{"root", root}, {"chain", chain_json(published.chain)}});
  return Exit::done;
}

void add_root_chain(CLI::App& root, Chosen& chosen) {
  CLI::App& csr = add_command(root, "csr", "Write a CSR with which a parent CA can certify a root",
                              "  quorate root csr tls -o tls.csr");
  auto& request = bind_command(csr, chosen, run_root_csr, Nodes::contacted);
  add_root_and_administrator(csr, request.name, request.administrator_key);
  add_path(csr,
           {"-o,--output", "where to write it (default: NAME.csr); - is standard output", "OUT"},
           request.output);
  add_flag(csr, {"--force", "overwrite an existing file"}, request.is_forced);

  CLI::App& command =
      add_command(root, "chain", "Set the certificate of a root that is imported or has a parent",
                  "  quorate root chain tls tls.crt company-root.crt");
  auto& arguments = bind_command(command, chosen, run_root_chain, Nodes::contacted);
  add_root_and_administrator(command, arguments.name, arguments.administrator_key);
  add_positionals(command, {"FILE", "its certificate and those above it: PEM or DER, in any order"},
                  arguments.files);
  add_flag(command, {"--none", "go back to the quorum's self-signed certificate"},
           arguments.is_none);
}

}  // namespace quorate::cli
