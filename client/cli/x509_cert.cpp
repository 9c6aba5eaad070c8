#include "client/cli/x509_cert.h"

#include <algorithm>

#include "client/cli/x509_renewal.h"
#include "client/cli/x509_root.h"
#include "client/operations/base/validity.h"
#include "client/x509/new_key.h"
#include "client/x509/typed.h"
#include "proto/ssh/armour.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::cli {

namespace {

// For whom a first certificate is.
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

struct X509Arguments {
  X509Asking asking;
  X509Subject subject;
  X509Renewal renewal;
};

// Without a key, unless there is a CSR.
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
    return usage("an issuing CA has a scope, and `any` is none");
  return out;
}

// The file that the command writes: the request, or the certificate.
CommandResult<Path> x509_target(const X509Arguments& arguments) {
  const X509Subject& subject = arguments.subject;
  if (arguments.asking.save && subject.output)
    return usage("--save writes no certificate", "give -o to `quorate request sign`");
  if (arguments.asking.save) return *arguments.asking.save;
  if (subject.output) return *subject.output;
  if (!subject.csr)
    return usage("-o names the certificate's file, and its key is written beside it");
  return *subject.csr == "-" ? *subject.csr : Path(*subject.csr).replace_extension(".pem");
}

CommandResult<Path> new_key_file(const Path& target) {
  if (target == "-")
    return usage("a new key is written beside a file, and not to standard output",
                 "name a file, or bring a key with --csr");
  Path file = target;
  for (const char* ending : {".pem", ".crt", ".cer", ".cert", ".request", ".req", ".key"}) {
    if (target.extension() == ending) file.replace_extension();
  }
  file += ".key";
  if (file == target)
    return usage(file.string() + " is where the key goes", "name the certificate NAME.pem");
  if (home::is_there(file))
    return usage(file.string() + " exists, and a key is never overwritten",
                 "--renew-in FILE renews its certificate, --csr asks for other names; move it away "
                 "for a new key");
  return file;
}

CommandResult<Exit> send_or_save(Client& client, const ceremony::EpochRecord& record,
                                 const statement::Statement& asked, const X509Asking& asking,
                                 const Path& target) {
  if (asking.save) return save_x509_request(client, asked, asking);
  CommandResult<Signature> signature = sign(client, record, asked, asking.credentials);
  if (!signature) {
    if (signature.error().code == "pending")
      signature.error().next += " with -o " + target.string();
    return tl::unexpected(std::move(signature).error());
  }
  return deliver(client, record, asked, *signature, artifact_of(record, asked, *signature, ""),
                 target, asking.overwrite());
}

CommandResult<Exit> issue_x509(Client& client, const X509Arguments& arguments) {
  const X509Asking& asking = arguments.asking;
  QUORATE_TRY(x509::Applicant applicant, read_applicant(arguments.subject));
  QUORATE_TRY(const Path target, x509_target(arguments));
  std::optional<x509::NewKey> key;
  Path key_file;
  if (!arguments.subject.csr) {
    QUORATE_TRY(key_file, new_key_file(target));
    QUORATE_TRY(key, x509::make_key());
    applicant.holder.key = key->public_key.blob();
  }
  QUORATE_CHECK(check_target(target, asking.overwrite()));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(asking.root));
  QUORATE_TRY(const statement::Statement asked,
              x509_statement(client, record, asking, std::move(applicant)));
  if (!key) return send_or_save(client, record, asked, asking, target);
  // First: no certificate is made for a key that is lost.
  QUORATE_CHECK(home::write_file(key_file, text_of(key->pem.expose()).substr(0, key->size), 0600,
                                 home::Existing::refuse));
  CommandResult<Exit> ended = send_or_save(client, record, asked, asking, target);
  if (ended || ended.error().code == "pending") {
    client.observer().warn("its new key is " + key_file.string());
  } else {
    std::error_code ignored;  // then the next try says that it is there
    std::filesystem::remove(key_file, ignored);
  }
  return ended;
}

CommandResult<Exit> run_x509_cert(const X509Arguments& arguments, const Common& common,
                                  const Console& console) {
  const auto& [asking, subject, renewal] = arguments;
  if (renewal.file) {
    if (subject != X509Subject())
      return usage("--renew-in keeps the file's key and names, and writes into it",
                   "for other ones ask anew, without it");
    if (asking.save && !renewal.then.empty())
      return usage("--save renews nothing yet, so --then would not run");
  } else {
    if (!renewal.before.empty() || !renewal.then.empty())
      return usage("--before and --then are for --renew-in FILE");
    if (asking.root.empty())
      return usage("--root is required", "`quorate root list` shows the roots");
    if (asking.validity.empty())
      return usage("-V is required", "-V +90d says for how long the certificate holds");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  return renewal.file ? renew_x509(client, asking, renewal) : issue_x509(client, arguments);
}

// Policies count from the request on, so what the old one was backdated by is not added to the end.
x509::Validity as_long_as(const x509::Validity& old, std::uint64_t now) {
  const std::uint64_t life_s = old.valid_before - old.valid_after;
  const std::uint64_t odd_s = life_s % 3600;
  const bool is_backdating = life_s > odd_s && odd_s <= statement::longest_backdating_s;
  const std::uint64_t after = now - std::max(backdate_s, is_backdating ? odd_s : 0);
  return {after, after + life_s};
}

void warn_if_root_ends_first(Client& client, const ceremony::EpochRecord& record,
                             std::uint64_t end_s) {
  const auto root = fetch_x509_root(
      client, record, std::min(client.options().timeout(), driver::Milliseconds(2000)));
  if (!root || root->validity.valid_before >= end_s) return;
  client.observer().warn("warning: the root's own certificate ends first, on " +
                         statement::utc(root->validity.valid_before) + ": `quorate root certify " +
                         record.root + " -V +10y` renews it");
}

CommandError forbidden_by_terms(const Error& error, const statement::Statement& asked) {
  CommandError why{Exit::usage, std::string(name(error.code)), error.message, ""};
  if (error.code == Code::name_not_allowed && asked.kind == statement::Kind::x509)
    why.next =
        "name a server in full; a person has --common-name, without a dot or as a mailbox: "
        "verifiers take alice.smith for a host";
  return why;
}

void add_x509_subject(CLI::App& command, X509Subject& subject) {
  add_path(command,
           {"--csr", "key and names from this PKCS#10 file; else a P-256 key is made", "FILE"},
           subject.csr);
  add_list(command,
           {"-n,--name", "hosts, addresses and mailboxes, in place of the CSR's", "A,B,..."},
           Need::optional, subject.names);
  add_text(command, {"--common-name", "who a client is, or what an issuing CA is called", "CN"},
           Need::optional, subject.common_name);
  add_repeated(command, {"--organization", "once for each; those of a CSR are left out", "O"},
               subject.organizations);
  add_text(command,
           {"--usage", "server, client or both; else server where there is a host or address", "U"},
           Need::optional, subject.usage, {"server", "client", "both"});
  add_flag(command, {"--issuing", "a CA that issues to servers, such as cert-manager or step-ca"},
           subject.is_issuing);
  add_list(command, {"--scope", "with --issuing: its domains and networks", "A,B,..."},
           Need::optional, subject.scope);
  add_path(command,
           {"-o,--output",
            "NAME.pem; a new key is NAME.key. Else beside the CSR; - is standard output", "OUT"},
           subject.output);
}

}  // namespace

CommandResult<statement::Statement> x509_statement(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const X509Asking& asking,
                                                   x509::Applicant applicant,
                                                   const x509::Validity& like) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  QUORATE_TRY(const std::uint64_t life_s,
              life_of(asking.life, asking.save ? Sent::later : Sent::now));
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, asking.validity.empty()
                                                 ? as_long_as(like, now)
                                                 : x509_validity(asking.validity, now));
  StatementParams params{statement::Kind::issuing_ca, asking.profile, life_s,
                         x509::IssuingCa{applicant.holder, applicant.scope, validity}, now};
  if (applicant.scope.empty()) {
    params.kind = statement::Kind::x509;
    QUORATE_TRY(params.body, x509::make_leaf(applicant, validity));
  }
  QUORATE_TRY(statement::Statement asked, new_statement(record, std::move(params)));
  // Also of a request that is saved: nobody is to approve what can't be signed.
  Result<Bytes> checked = statement::compose(asked);
  if (checked) checked = statement::certificate_to_be_signed(asked, issuer);
  if (!checked) return tl::unexpected(forbidden_by_terms(checked.error(), asked));
  std::string left_out;
  for (const std::string& one : applicant.left_out)
    left_out += (left_out.empty() ? "" : ", ") + one;
  if (!left_out.empty()) client.observer().warn("not taken over: " + left_out);
  if (!asking.save && validity.valid_before > issuer.terms.validity.valid_before)
    warn_if_root_ends_first(client, record, validity.valid_before);
  return asked;
}

CommandResult<Exit> save_x509_request(const Client& client, const statement::Statement& statement,
                                      const X509Asking& asking) {
  QUORATE_CHECK(check_target(*asking.save, asking.overwrite()));
  QUORATE_TRY(const request::Request request, make_request(client, statement, asking.credentials));
  return save_request(client, request, *asking.save, asking.overwrite());
}

void add_x509_cert(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "x509-cert", "Have a TLS certificate issued or renewed by the root's nodes",
      "  quorate x509-cert --root tls --name db.corp.example -V +90d -o db.pem\n"
      "  quorate x509-cert --root tls --csr web.csr -V +90d -o web.pem\n"
      "  quorate x509-cert --renew-in web.pem --before 30d --then 'systemctl reload nginx'");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<X509Arguments>();
  auto& [asking, subject, renewal] = *arguments;
  add_text(command, {"--root", "the root to sign with", "NAME"}, Need::optional, asking.root);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, asking.profile);
  add_text(command,
           {"-V,--validity", "how long: +90d, +1y, 2030-12-31; a renewal as long as before", "V"},
           Need::optional, asking.validity);
  add_x509_subject(command, subject);
  add_path(command, {"--renew-in", "renew the certificate in this file, if it is due", "FILE"},
           renewal.file);
  add_text(command,
           {"--before", "due so long before its end; else in the last third of its life", "P"},
           Need::optional, renewal.before);
  add_text(command,
           {"--then", "after a renewal `/bin/sh -c CMD`, in each run until it succeeds", "CMD"},
           Need::optional, renewal.then);
  add_credentials(command, asking.credentials);
  add_recording(command, *common);
  add_saving(command, asking.save, asking.life, asking.credentials);
  add_flag(command, {"--force", "overwrite the certificate or request, never a key"},
           asking.is_forced);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_x509_cert(*arguments, all, console);
  });
}

}  // namespace quorate::cli
