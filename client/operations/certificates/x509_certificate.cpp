#include "client/operations/certificates/x509_certificate.h"

#include <algorithm>

#include "client/keys/new_key.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_output.h"
#include "client/operations/certificates/x509_root.h"
#include "platform/text/joined.h"
#include "proto/encoding/reasons.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

CommandResult<Path> new_key_file(const Path& target) {
  if (target == "-")
    return usage("a new key can't be written to standard output",
                 "name a file with -o, or use an existing key with --csr");
  Path file = target;
  for (const char* ending :
       {".pem", ".crt", ".cer", ".cert", ".der", ".p7b", ".p7c", ".request", ".req", ".key"}) {
    if (target.extension() == ending) file.replace_extension();
  }
  file += ".key";
  if (file == target)
    return usage(file.string() + " is where the key goes", "name the certificate NAME.pem");
  if (home::is_there(file))
    return usage(file.string() + " exists, and a key is never overwritten",
                 "to renew its certificate use --renew-in FILE, for other names use --csr, and for "
                 "a new key move it away");
  return file;
}

CommandError forbidden_by_terms(const Error& error, const statement::Statement& asked,
                                const x509::Scope& scope) {
  CommandError why{Exit::usage, std::string(name(error.code)), error.message, ""};
  const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
  if (error.code != Code::name_not_allowed || leaf == nullptr) return why;
  std::vector<std::string> within;
  for (const x509::Name& one : leaf->names) {
    if (covers(scope, one)) within.push_back(text(one));
  }
  if (within.size() == leaf->names.size()) return why;
  why.next = within.empty() ? "--name gives a server's full name; a person has --common-name and "
                              "--usage client"
                            : "--name " + shell_word(joined(within, ",")) +
                                  " asks for the other names alone, whatever a CSR says";
  return why;
}

CommandResult<statement::Statement> x509_statement(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const X509Params& params,
                                                   x509::Applicant applicant) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, x509_validity(params.validity, now));
  const x509::IssuingCa ca{applicant.holder, applicant.scope, validity};
  statement::Kind kind = statement::kind_for(ca);
  statement::Body body = ca;
  if (applicant.scope.empty()) {
    QUORATE_TRY(body, x509::make_leaf(applicant, validity, issuer.terms.scope));
    kind = statement::kind_for(std::get<x509::Leaf>(body));
  }
  QUORATE_TRY(statement::Statement asked,
              statement_for(record, params.request, kind, std::move(body), now));
  // Saved requests are checked too, so that nobody approves what can't be signed.
  Result<Bytes> checked = statement::compose(asked);
  if (checked) checked = statement::certificate_to_be_signed(asked, issuer);
  if (!checked) return Unexpected(forbidden_by_terms(checked.error(), asked, issuer.terms.scope));
  const std::string left_out = joined(applicant.left_out);
  const bool is_of_subject =
      !applicant.has_exact_subject && left_out.find('=') != std::string::npos;
  if (!left_out.empty())
    client.observer().warn(
        "not taken over: " + left_out +
        (is_of_subject ? "; --keep-subject asks for the CSR's whole subject" : ""));
  return fit_to_chain(client, record, std::move(asked));
}

using WriteCertificate = std::function<CommandResult<Signed>(Signed)>;

CommandResult<SigningResult> ask_for_x509(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& request, SigningJob job,
                                          const WriteCertificate& write) {
  job.finish = [&](const CommandResult<Signature>& signature) -> CommandResult<Signed> {
    QUORATE_CHECK(signature);
    return write({record, job.statement, *signature, job.target});
  };
  CommandResult<SigningResult> result = sign_or_save(client, record, request, job);
  if (result) return result;
  return Unexpected(with_x509_advice(std::move(result.error()), job.statement));
}

bool waits_for_approval(const CommandResult<SigningResult>& result) {
  return !result && result.error().code == "pending";
}

// A CSR for both usages nearly always has one of its hosts as its common name, and most profiles give
// a client no common name. Only the nodes know theirs, so they are asked once more, without it.
std::optional<x509::Leaf> without_common_name(const statement::Statement& asked,
                                              const CommandError& refusal) {
  const auto* leaf = std::get_if<x509::Leaf>(&asked.body);
  if (leaf == nullptr || leaf->usages != x509::Usages::both || refusal.code != "refused" ||
      leaf->holder.common_name().empty() ||
      !(is_refused_with(refusal, reasons::no_common_name) ||
        is_refused_with(refusal, std::string(reasons::not_in_setting) + "common_names`")))
    return std::nullopt;
  x509::Leaf less = *leaf;
  std::erase_if(less.holder.subject, [](const x509::Attribute& one) {
    return one.type == x509::AttributeType::common_name;
  });
  return less;
}

CommandResult<SigningResult> issue_pkcs12(Client& client, const X509Params& params,
                                          x509::Applicant applicant, const Path& target,
                                          const NewKeyParams& new_key) {
  if (home::is_there(target))
    return usage(target.string() + " exists, and a file with a key is never overwritten",
                 "move it away, or name another file with -o");
  if (!new_key.passphrase) return usage(target.string() + " needs a passphrase");
  QUORATE_TRY(const Path key_path, new_key_file(target));
  QUORATE_TRY(const x509::NewKey key, x509::make_key(new_key.type));
  applicant.holder.key = key.public_key.blob();
  QUORATE_TRY(const key_file::Wiped passphrase, new_key.passphrase());
  // No certificate is to be issued for a key that can't be kept.
  QUORATE_CHECK(home::write_file(target, "", 0600, home::Existing::refuse));
  std::error_code ignored;  // if it stays, writing says that it exists
  std::filesystem::remove(target, ignored);
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const statement::Statement asked,
              x509_statement(client, record, params, std::move(applicant)));
  CommandResult<SigningResult> result = ask_for_x509(
      client, record, params.request, {asked, target, Overwrite::no},
      [&](Signed made) { return write_pkcs12(client, std::move(made), key, passphrase); });
  if (!waits_for_approval(result)) return result;
  QUORATE_CHECK(home::write_file(key_path, key.pem.expose_text(), 0600, home::Existing::refuse));
  client.observer().warn("its new key waits in " + key_path.string() + ", without a passphrase");
  result.error().next += " with " + pkcs12_command(target, key_path.string());
  return result;
}

}  // namespace

CommandResult<SigningResult> issue_x509(Client& client, const X509Params& params,
                                        x509::Applicant applicant, const Path& target,
                                        const NewKeyParams& new_key) {
  const RequestParams& request = params.request;
  const bool needs_key = applicant.holder.key.empty();
  if (!request.save) {
    QUORATE_TRY(const X509Format format,
                needs_key ? x509_format_of(target) : x509_format_without_key(target));
    if (format == X509Format::pkcs12)
      return issue_pkcs12(client, params, std::move(applicant), target, new_key);
  }
  std::optional<x509::NewKey> key;
  Path key_path;
  if (needs_key) {
    QUORATE_TRY(key_path, new_key_file(target));
    QUORATE_TRY(x509::NewKey made, x509::make_key(new_key.type));
    applicant.holder.key = key.emplace(std::move(made)).public_key.blob();
  }
  QUORATE_CHECK(check_target(target, request.overwrite()));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(request.root));
  // An ID token in a file is good for one request.
  const bool may_ask_again = applicant.may_omit_common_name && !request.credentials.token.file;
  QUORATE_TRY(const statement::Statement asked,
              x509_statement(client, record, params, std::move(applicant)));
  // The key is written first, so that no certificate is issued for a key that is lost.
  if (key)
    QUORATE_CHECK(home::write_file(key_path, key->pem.expose_text(), 0600, home::Existing::refuse));
  const auto ask = [&](const statement::Statement& statement) {
    return ask_for_x509(
        client, record, request, {statement, target, request.overwrite()},
        [&](Signed made) { return write_x509(client, std::move(made), request.overwrite()); });
  };
  CommandResult<SigningResult> result = ask(asked);
  if (const auto less =
          !result && may_ask_again ? without_common_name(asked, result.error()) : std::nullopt) {
    client.observer().warn("not taken over: CN=" + holder_of(asked)->common_name() +
                           ", which the profile does not allow a client; asking without it");
    QUORATE_TRY(const statement::Statement again,
                statement_for(record, request, statement::kind_for(*less), *less));
    result = ask(again);
  }
  if ((result && !request.save) || waits_for_approval(result)) {
    QUORATE_TRY(const x509::Validity wanted, x509_validity(params.validity, asked.not_before));
    remember_lifetime(client.observer(), target, wanted, *validity_of(asked));
  }
  if (waits_for_approval(result)) result.error().next += " with -o " + shell_word(target.string());
  if (!key) return result;
  if (result || waits_for_approval(result)) {
    client.observer().warn("its new key is " + key_path.string());
  } else {
    std::error_code ignored;  // if the key stays, the next try says that it exists
    std::filesystem::remove(key_path, ignored);
  }
  return result;
}

}  // namespace quorate::operations
