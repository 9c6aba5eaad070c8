// `quorate x509-cert`: issues and renews TLS certificates.

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/keys/applicant.h"
#include "client/keys/passphrase.h"
#include "client/operations/certificates/usual_names.h"
#include "client/operations/certificates/x509_certificate.h"
#include "client/operations/certificates/x509_renewal.h"
#include "client/operations/signing/job.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "proto/ssh/armour.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

// The flags that only a first certificate takes.
struct X509Subject {
  std::optional<Path> csr;
  std::vector<std::string> names;
  std::string common_name;
  std::vector<std::string> organizations;
  std::vector<std::string> units;
  std::string country;
  std::string state;
  std::string locality;
  std::string whole;
  bool is_kept = false;
  std::vector<std::string> uris;
  std::vector<std::string> upns;
  std::string key_type;
  std::optional<Path> passphrase_file;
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
  std::vector<std::string> dropped;
};

// In the order in which OpenSSL asks for them.
x509::Attributes parts_of(const X509Subject& subject) {
  using enum x509::AttributeType;
  x509::Attributes parts{
      {country, subject.country}, {state, subject.state}, {locality, subject.locality}};
  std::erase_if(parts, [](const x509::Attribute& attribute) { return attribute.value.empty(); });
  for (const std::string& name : subject.organizations) parts.push_back({organization, name});
  for (const std::string& name : subject.units) parts.push_back({unit, name});
  return parts;
}

CommandResult<x509::CertificateOptions> options_of(const X509Subject& subject) {
  x509::CertificateOptions out;
  out.names = subject.names;
  for (const std::string& uri : subject.uris) out.more_names.push_back("URI:" + uri);
  for (const std::string& upn : subject.upns) out.more_names.push_back("UPN:" + upn);
  if (subject.is_issuing == subject.scope.empty())
    return usage("an issuing CA needs both --issuing and --scope");
  if (subject.is_issuing && !(out.names.empty() && out.more_names.empty()))
    return usage("an issuing CA has a --scope instead of names",
                 "leave --name, --uri and --upn out");
  out.parts = parts_of(subject);
  out.common_name = subject.common_name;
  out.keeps_subject = subject.is_kept;
  const bool has_parts = !out.parts.empty() || !out.common_name.empty();
  if (subject.whole.empty() ? has_parts && subject.is_kept : has_parts || subject.is_kept)
    return usage("the subject is given twice",
                 "use one of --subject, --keep-subject, and flags such as --common-name");
  if (subject.is_kept && !subject.csr) return usage("--keep-subject is for --csr FILE");
  if (!subject.whole.empty()) {
    QUORATE_TRY(out.subject, x509::typed_attributes(subject.whole));
  }
  if (!subject.usage.empty())
    out.usages = subject.usage == "server"   ? x509::Usages::server
                 : subject.usage == "client" ? x509::Usages::client
                                             : x509::Usages::both;
  QUORATE_TRY(out.scope, x509::typed_scope(subject.scope));
  if (subject.is_issuing && out.scope.empty())
    return usage("an issuing CA needs a limited --scope, not `any`");
  return out;
}

// The applicant has a key only if there is a CSR.
CommandResult<x509::Applicant> read_applicant(const X509Subject& subject) {
  QUORATE_TRY(const x509::CertificateOptions wanted, options_of(subject));
  std::optional<x509::Csr> csr;
  if (subject.csr) {
    if (!subject.key_type.empty())
      return usage("--key-type is for a new key, but a CSR already has a key", "leave one out");
    QUORATE_TRY(const std::string file,
                home::read_file(*subject.csr, ssh::armour_limit(x509::csr_limit)));
    Result<x509::Csr> read = x509::read_csr(bytes_of(file));
    if (!read) return usage(display(*subject.csr) + ": " + read.error().message);
    csr = *std::move(read);
  }
  QUORATE_TRY(x509::Applicant applicant, x509::applicant_for(csr, wanted));
  return applicant;
}

CommandResult<keys::Wiped> new_passphrase(const std::optional<Path>& file, const Console& console) {
  Result<keys::Wiped> first =
      file ? keys::passphrase_in(*file) : keys::prompt_passphrase("Passphrase for the new file: ");
  if (!first && file) return usage(first.error().message);
  if (!first)
    return usage("PKCS#12 needs a passphrase, and none came from a terminal",
                 "give it with --passphrase-file FILE");
  if (first->size() == 0)
    return usage("the passphrase is empty, and programs disagree on what that means in PKCS#12",
                 "choose one, or use -o NAME.pem to write an unencrypted key");
  if (!file) {
    QUORATE_TRY(const keys::Wiped second, keys::prompt_passphrase("Repeat the passphrase: "));
    if (second.expose_text() != first->expose_text())
      return usage("the two passphrases differ",
                   "run the command again, and type the same one twice");
  }
  if (!is_printable(first->expose_text()))
    console.warn("warning: Java opens PKCS#12 only with a passphrase in printable ASCII");
  return *std::move(first);
}

// The file that the command writes: the request, or the certificate.
CommandResult<Path> x509_target(const X509Arguments& arguments, const x509::Applicant& applicant) {
  const X509Subject& subject = arguments.subject;
  if (arguments.request.save && subject.output)
    return usage("--save writes a request and no certificate, so it takes no -o",
                 "leave -o out here, and give -o to `quorate request sign` later");
  if (arguments.request.save) return *arguments.request.save;
  if (subject.output) return *subject.output;
  if (!subject.csr && !applicant.names.empty() && x509::is_host(applicant.names.front()))
    return Path(applicant.names.front() + ".pem");
  if (!subject.csr)
    return usage("name the certificate's file with -o; its key is written beside it");
  return *subject.csr == "-" ? *subject.csr : Path(*subject.csr).replace_extension(".pem");
}

bool names_nobody(const X509Subject& subject) {
  return !subject.csr && !subject.is_issuing && subject.names.empty() && subject.uris.empty() &&
         subject.upns.empty() && subject.common_name.empty() && subject.whole.empty() &&
         subject.usage != "client";
}

CommandResult<Exit> issue_and_print(Client& client, const X509Arguments& arguments,
                                    x509::Applicant applicant, const Console& console) {
  const X509Subject& subject = arguments.subject;
  if (names_nobody(subject)) {
    QUORATE_TRY(applicant.names, usual_host_names(client, arguments.request.root));
  }
  QUORATE_TRY(const Path target, x509_target(arguments, applicant));
  QUORATE_CHECK(check_is_no_input(target, {subject.csr, subject.passphrase_file},
                                  arguments.request.credentials));
  const CommandResult<X509Format> format = x509_format_of(target);
  const bool is_pkcs12 = format && *format == X509Format::pkcs12;
  if (arguments.request.save && format && *format != X509Format::pem)
    return usage("--save writes a request, and " + display(target) + " is named like a certificate",
                 "name it NAME.request");
  if (subject.passphrase_file && format && !is_pkcs12)
    return usage("--passphrase-file is for PKCS#12, and no other key is written with a passphrase",
                 "name the file NAME.p12 with -o");
  const NewKeyParams new_key{subject.key_type,
                             [&] { return new_passphrase(subject.passphrase_file, console); }};
  QUORATE_TRY(const SigningResult result,
              issue_x509(client, arguments, std::move(applicant), target, new_key));
  return print(console, result);
}

CommandResult<Exit> run_issue(const X509Arguments& arguments, const Common& common,
                              const Console& console) {
  if (!arguments.before.empty() || !arguments.then.empty() || !arguments.dropped.empty())
    return usage("--before, --then and --drop are for --renew-in FILE");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const x509::Applicant applicant, read_applicant(arguments.subject));
  X509Arguments whole = arguments;
  if (whole.validity.empty()) whole.validity = client.defaults().x509_validity;
  if (whole.validity.empty()) whole.validity = "+30d";
  // The passphrase may come from a pipe, which is read once.
  const Repeat repeat = arguments.subject.passphrase_file ? Repeat::no : Repeat::yes;
  return with_root(client, statement::Kind::x509, arguments.request, repeat,
                   [&](const RequestParams& request) {
                     whole.request = request;
                     return issue_and_print(client, whole, applicant, console);
                   });
}

Exit print_renewal(const Console& console, const Renewal& renewal) {
  Json json = renewal.renewed
                  ? json_of(*renewal.renewed)
                  : Json{{"valid_before", renewal.valid_before}, {"due", renewal.due_s}};
  json.update({{"renewed", renewal.renewed.has_value()}, {"then_ran", renewal.has_run_then}});
  const std::string not_due = display(renewal.file) + ": valid until " +
                              statement::utc(renewal.valid_before) + ", not due before " +
                              statement::utc(renewal.due_s) + "\n";
  console.result(renewal.renewed ? format_signed(*renewal.renewed) : not_due, json);
  return Exit::done;
}

CommandResult<Exit> run_renewal(const X509Arguments& arguments, const Common& common,
                                const Console& console) {
  X509Subject usage_alone;
  const std::string& used_as = usage_alone.usage = arguments.subject.usage;
  x509::Changes changes{arguments.dropped};
  if (!used_as.empty())
    changes.usages = used_as == "server"   ? x509::Usages::server
                     : used_as == "client" ? x509::Usages::client
                                           : x509::Usages::both;
  if (arguments.subject != usage_alone)
    return usage(
        "--renew-in keeps the file's key and names, and writes into it, so it takes no -o and no "
        "options for the key, subject or names",
        "for another key or other names, ask for a new certificate without --renew-in");
  if (arguments.request.save && !arguments.then.empty())
    return usage("--save only writes the request and renews nothing yet, so --then would not run",
                 "leave --then or --save out");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const RenewalResult result,
              renew_x509(client, arguments,
                         {*arguments.renewed_file, arguments.before, arguments.then, changes}));
  if (const auto* saved = std::get_if<SavedRequest>(&result)) return print(console, *saved);
  return print_renewal(console, std::get<Renewal>(result));
}

void add_x509_attributes(CLI::App& command, X509Subject& subject) {
  add_text(command, {"--common-name", "the name of a client, or of an issuing CA", "CN"},
           Need::optional, subject.common_name);
  add_repeated(command, {"--organization", "an organization; may be repeated", "O"},
               subject.organizations);
  add_repeated(command, {"--unit", "a unit of the organization; may be repeated", "OU"},
               subject.units);
  add_text(command, {"--country", "a country, in two capitals", "C"}, Need::optional,
           subject.country);
  add_text(command, {"--state", "a state or province", "ST"}, Need::optional, subject.state);
  add_text(command, {"--locality", "a town", "L"}, Need::optional, subject.locality);
  add_text(command,
           {"--subject", "the whole subject, in its order: 'C=DE, O=Example, CN=alice'; / is none",
            "DN"},
           Need::optional, subject.whole);
  add_flag(command, {"--keep-subject", "take the CSR's whole subject, not only its common name"},
           subject.is_kept);
}

void add_x509_subject(CLI::App& command, X509Subject& subject) {
  add_path(command,
           {"--csr", "take the key, names and usages from this PKCS#10 file (default: make a key)",
            "FILE"},
           subject.csr);
  add_text(command,
           {"--key-type",
            "of a new key: p256 (default), p384, ed25519, rsa-2048, rsa-3072 or rsa-4096", "TYPE"},
           Need::optional, subject.key_type);
  add_list(
      command,
      {"-n,--name", "host names, IP addresses and mail addresses; they replace those of the CSR",
       "A,B,..."},
      Need::optional, subject.names);
  add_repeated(command, {"--uri", "add a URI, such as a SPIFFE ID; may be repeated", "URI"},
               subject.uris);
  add_repeated(command, {"--upn", "add a user principal name of Windows; may be repeated", "UPN"},
               subject.upns);
  add_x509_attributes(command, subject);
  add_text(command,
           {"--usage",
            "server, client or both (default: the CSR's, else server if it names a host or an IP "
            "address)",
            "U"},
           Need::optional, subject.usage, {"server", "client", "both"});
  add_flag(
      command,
      {"--issuing",
       "certify a CA, such as step-ca or Vault: for servers, or with --usage both for mutual TLS"},
      subject.is_issuing);
  add_list(command,
           {"--scope", "with --issuing: the domains and networks that it may issue for", "A,B,..."},
           Need::optional, subject.scope);
  add_path(command,
           {"-o,--output",
            "where to write it (default: beside the CSR, or HOST.pem); - is standard output. "
            "With NAME.pem, a "
            "new key goes to NAME.key. NAME.der, NAME.p7b and NAME.p12 get those formats",
            "OUT"},
           subject.output);
  add_path(command,
           {"--passphrase-file", "its first line protects NAME.p12 (default: ask on the terminal)",
            "FILE"},
           subject.passphrase_file);
}

}  // namespace

void add_x509_cert(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "x509-cert", "Issue or renew a TLS certificate",
      "  quorate x509-cert                    for this server's name: see `quorate defaults`\n"
      "  quorate x509-cert --root tls --name db.corp.example -V +90d -o db.pem\n"
      "  quorate x509-cert --root tls --csr web.csr -V +90d -o web.pem\n"
      "  quorate x509-cert --renew-in web.pem --before 30d --then 'systemctl reload nginx'");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<X509Arguments>();
  add_request_params(command, *common, arguments->request);
  add_text(command,
           {"-V,--validity",
            "how long it is valid: +90d, +1y, 2030-12-31 (default: the home's, else +30d; "
            "for a renewal as long as before)",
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
  add_repeated(
      command,
      {"--drop", "renew without this name, attribute or extension; may be repeated", "WHAT"},
      arguments->dropped);
  add_flag(command, {"--force", "overwrite the certificate or request, never a key"},
           arguments->request.is_forced);
  const auto empty = watch_for_empty(command, {"--root", "-V"});
  choose(command, chosen, common,
         [arguments, empty](const Common& all, const Console& console) -> CommandResult<Exit> {
           // A renewal takes both from the certificate, not from the home.
           if (!arguments->renewed_file) QUORATE_CHECK(refuse_empty(*empty));
           return (arguments->renewed_file ? run_renewal : run_issue)(*arguments, all, console);
         });
}

}  // namespace quorate::cli
