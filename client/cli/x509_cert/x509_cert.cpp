#include "client/cli/x509_cert/x509_cert.h"

#include "client/cli/base/signing.h"
#include "client/operations/certificates/x509_renewal.h"
#include "client/x509/typed.h"
#include "proto/ssh/armour.h"
#include "proto/statement/describe.h"

namespace quorate::cli {
namespace {

// The flags that only a first certificate takes.
struct X509Subject {
  std::optional<Path> csr;
  std::vector<std::string> names;
  std::string common_name;
  std::vector<std::string> organizations;
  std::string usage;
  std::vector<std::string> scope;
  bool is_issuing = false;
  std::optional<Path> output;

  friend bool operator==(const X509Subject&, const X509Subject&) = default;
};

struct X509Arguments : X509Params {
  X509Subject subject;
  std::optional<Path> renewed_file;
  std::string before;
  std::string then;
};

// The applicant has a key only if there is a CSR.
CommandResult<x509::Applicant> read_applicant(const X509Subject& subject) {
  if (subject.is_issuing == subject.scope.empty())
    return usage("an issuing CA takes both --issuing and --scope");
  if (subject.is_issuing && (!subject.names.empty() || !subject.usage.empty()))
    return usage("an issuing CA is for the servers of its --scope", "leave --name and --usage out");
  x509::Applicant out;
  if (subject.csr) {
    QUORATE_TRY(const std::string file,
                home::read_file(*subject.csr, ssh::armour_limit(x509::csr_limit)));
    Result<x509::Applicant> read = x509::read_csr(bytes_of(file));
    if (!read) return usage(subject.csr->string() + ": " + read.error().message);
    out = *std::move(read);
  }
  if (!subject.names.empty() || subject.is_issuing) {
    if (!out.names.empty()) out.left_out.emplace_back("its own subjectAltName");
    out.names = subject.names;
  }
  if (!subject.common_name.empty()) out.holder.common_name = subject.common_name;
  out.holder.organizations = subject.organizations;
  for (const std::string& one : subject.organizations) std::erase(out.left_out, "O=" + one);
  if (!subject.usage.empty())
    out.usages = subject.usage == "server"   ? x509::Usages::server
                 : subject.usage == "client" ? x509::Usages::client
                                             : x509::Usages::both;
  QUORATE_TRY(out.scope, x509::typed_scope(subject.scope));
  if (subject.is_issuing && out.scope.empty())
    return usage("an issuing CA needs a limited --scope, not `any`");
  return out;
}

// The file that the command writes: the request, or the certificate.
CommandResult<Path> x509_target(const X509Arguments& arguments) {
  const X509Subject& subject = arguments.subject;
  if (arguments.request.save && subject.output)
    return usage("--save writes no certificate", "give -o to `quorate request sign`");
  if (arguments.request.save) return *arguments.request.save;
  if (subject.output) return *subject.output;
  if (!subject.csr)
    return usage("name the certificate's file with -o; its key is written beside it");
  return *subject.csr == "-" ? *subject.csr : Path(*subject.csr).replace_extension(".pem");
}

CommandResult<Exit> run_issue(const X509Arguments& arguments, const Common& common,
                              const Console& console) {
  if (!arguments.before.empty() || !arguments.then.empty())
    return usage("--before and --then are for --renew-in FILE");
  if (arguments.request.root.empty())
    return usage("--root is required", "`quorate root list` shows the roots");
  if (arguments.validity.empty())
    return usage("-V is required", "-V +90d makes the certificate valid for 90 days");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(x509::Applicant applicant, read_applicant(arguments.subject));
  QUORATE_TRY(const Path target, x509_target(arguments));
  QUORATE_TRY(const SigningResult result,
              issue_x509(client, arguments, std::move(applicant), target));
  return print(console, result);
}

Exit print_renewal(const Console& console, const Renewal& renewal) {
  Json json = renewal.renewed
                  ? json_of(*renewal.renewed)
                  : Json{{"valid_before", renewal.valid_before}, {"due", renewal.due_s}};
  json.update({{"renewed", renewal.renewed.has_value()}, {"then_ran", renewal.has_run_then}});
  const std::string not_due = renewal.file.string() + ": valid until " +
                              statement::utc(renewal.valid_before) + ", not due before " +
                              statement::utc(renewal.due_s) + "\n";
  console.result(renewal.renewed ? format_signed(*renewal.renewed) : not_due, json);
  return Exit::done;
}

CommandResult<Exit> run_renewal(const X509Arguments& arguments, const Common& common,
                                const Console& console) {
  if (arguments.subject != X509Subject())
    return usage("--renew-in keeps the file's key and names, and writes into it",
                 "for another key or other names, ask for a new certificate without --renew-in");
  if (arguments.request.save && !arguments.then.empty())
    return usage("--save renews nothing yet, so --then would not run");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(
      const RenewalResult result,
      renew_x509(client, arguments, {*arguments.renewed_file, arguments.before, arguments.then}));
  if (const auto* saved = std::get_if<SavedRequest>(&result)) return print(console, *saved);
  return print_renewal(console, std::get<Renewal>(result));
}

void add_x509_subject(CLI::App& command, X509Subject& subject) {
  add_path(
      command,
      {"--csr", "take the key and the names from this PKCS#10 file (default: make a P-256 key)",
       "FILE"},
      subject.csr);
  add_list(
      command,
      {"-n,--name", "host names, IP addresses and mail addresses; they replace those of the CSR",
       "A,B,..."},
      Need::optional, subject.names);
  add_text(command, {"--common-name", "the name of a client, or of an issuing CA", "CN"},
           Need::optional, subject.common_name);
  add_repeated(
      command,
      {"--organization", "an organization; may be repeated. Those in a CSR are ignored", "O"},
      subject.organizations);
  add_text(command,
           {"--usage",
            "server, client or both (default: server if it names a host or an IP address)", "U"},
           Need::optional, subject.usage, {"server", "client", "both"});
  add_flag(command,
           {"--issuing",
            "certify a CA that issues server certificates, such as cert-manager or step-ca"},
           subject.is_issuing);
  add_list(command,
           {"--scope", "with --issuing: the domains and networks that it may issue for", "A,B,..."},
           Need::optional, subject.scope);
  add_path(command,
           {"-o,--output",
            "where to write it (default: beside the CSR); - is standard output. With NAME.pem, a "
            "new key goes to NAME.key",
            "OUT"},
           subject.output);
}

}  // namespace

void add_x509_cert(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "x509-cert", "Issue or renew a TLS certificate",
      "  quorate x509-cert --root tls --name db.corp.example -V +90d -o db.pem\n"
      "  quorate x509-cert --root tls --csr web.csr -V +90d -o web.pem\n"
      "  quorate x509-cert --renew-in web.pem --before 30d --then 'systemctl reload nginx'");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<X509Arguments>();
  add_request_params(command, *common, Need::optional, arguments->request);
  add_text(
      command,
      {"-V,--validity",
       "how long it is valid: +90d, +1y, 2030-12-31 (default for a renewal: as long as before)",
       "V"},
      Need::optional, arguments->validity);
  add_x509_subject(command, arguments->subject);
  add_path(command, {"--renew-in", "renew the certificate in this file, if it is due", "FILE"},
           arguments->renewed_file);
  add_text(command,
           {"--before",
            "renew this long before it expires (default: in the last third of its life)", "P"},
           Need::optional, arguments->before);
  add_text(command,
           {"--then",
            "run `/bin/sh -c CMD` after a renewal, and in each later run until it succeeds", "CMD"},
           Need::optional, arguments->then);
  add_flag(command, {"--force", "overwrite the certificate or request, never a key"},
           arguments->request.is_forced);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return (arguments->renewed_file ? run_renewal : run_issue)(*arguments, all, console);
  });
}

}  // namespace quorate::cli
