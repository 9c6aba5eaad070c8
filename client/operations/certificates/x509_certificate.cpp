#include "client/operations/certificates/x509_certificate.h"

#include <algorithm>

#include "client/keys/certificate_files.h"
#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/encoding/protocol.h"
#include "proto/statement/statement.h"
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
    return usage(
        display(file) +
            " is where the new private key is written, so the certificate needs another file",
        "name the certificate NAME.pem");
  if (home::is_there(file))
    return usage(display(file) + " exists, and a key is never overwritten",
                 "to renew its certificate use --renew-in FILE, for other names use --csr, and for "
                 "a new key move it away");
  return file;
}

CommandError forbidden_by_constraints(const Error& error, const statement::Statement& statement,
                                      const x509::Scope& scope) {
  CommandError reason{Exit::usage, error.code, error.message, ""};
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (error.code != Code::name_not_allowed || leaf == nullptr) return reason;
  std::vector<std::string> within;
  for (const x509::Name& name : leaf->names) {
    if (covers(scope, name)) within.push_back(x509::text(name));
  }
  if (within.size() == leaf->names.size()) return reason;
  reason.next = within.empty() ? "give a server's full name with --name; for a person, use "
                                 "--common-name and --usage client"
                               : "--name " + shell_argument(joined(within, ",")) +
                                     " asks for only the other names, whatever a CSR says";
  return reason;
}

CommandResult<statement::Statement> x509_statement(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const X509Params& params,
                                                   x509::Applicant applicant) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, x509_validity(params.validity, now));
  const x509::IssuingCa ca{applicant.holder, applicant.scope, validity,
                           applicant.usages.value_or(x509::Usages::server)};
  if (!ca.scope.empty() && !applicant.usages && issuer.terms.issuing == x509::Issuing::mutual_tls)
    client.observer().warn("this CA will certify only servers; --usage both allows mutual TLS");
  statement::Kind kind = statement::kind_for(ca);
  statement::Body body = ca;
  if (applicant.scope.empty()) {
    QUORATE_TRY(body, x509::make_leaf(applicant, validity, issuer.terms.scope));
    kind = statement::kind_for(std::get<x509::Leaf>(body));
  }
  QUORATE_TRY(statement::Statement statement,
              statement_for(record, params.request, kind, std::move(body), now));
  // Saved requests are checked too, so that nobody approves what can't be signed.
  Result<Bytes> checked = statement::compose(statement);
  if (checked) checked = statement::certificate_to_be_signed(statement, issuer);
  if (!checked)
    return Unexpected(forbidden_by_constraints(checked.error(), statement, issuer.terms.scope));
  const std::string left_out = joined(applicant.left_out);
  const bool is_of_subject =
      !applicant.has_exact_subject && left_out.find('=') != std::string::npos;
  if (!left_out.empty())
    client.observer().warn(
        "not carried over: " + left_out + " (in the CSR, but left out of the certificate)" +
        (is_of_subject ? "; --keep-subject asks for the CSR's whole subject" : ""));
  return fit_to_chain(client, record, std::move(statement));
}

using WriteCertificate = std::function<CommandResult<Signed>(Signed)>;

CommandResult<SigningResult> request_x509(Client& client, const ceremony::EpochRecord& record,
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
  return !result && result.error().code == CommandCode::pending;
}

// Whether a node's reason has these words.
bool is_refused_with(const CommandError& error, std::string_view phrase) {
  return std::ranges::any_of(error.nodes, [&](const NodeOutcome& node) {
    return node.reason.find(phrase) != std::string::npos;
  });
}

// A CSR for both usages nearly always has one of its hosts as its common name, and most profiles
// give a client no common name. Only the nodes know theirs, so they are asked once more, without
// it.
std::optional<x509::Leaf> without_common_name(const statement::Statement& statement,
                                              const CommandError& refusal) {
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf == nullptr || leaf->usages != x509::Usages::both ||
      refusal.code != CommandCode::refused || leaf->holder.common_name().empty() ||
      !(is_refused_with(refusal, reasons::no_common_name) ||
        is_refused_with(refusal, std::string(reasons::not_in_setting) + "common_names`")))
    return std::nullopt;
  x509::Leaf less = *leaf;
  std::erase_if(less.holder.subject, [](const x509::Attribute& attribute) {
    return attribute.type == x509::AttributeType::common_name;
  });
  return less;
}

// The command that makes PKCS#12 of a certificate in PEM and its key.
std::string pkcs12_command(const Path& target, const std::string& key) {
  return "-o " + shell_argument(Path(target).replace_extension(".pem").string()) +
         ", then `openssl pkcs12 -export -in " +
         shell_argument(Path(target).replace_extension(".pem").string()) + " -inkey " +
         shell_argument(key) + " -out " + shell_argument(target.string()) + "`";
}

Bytes der_of_signed(const Signed& result) {
  return x509::assemble(result.signature.to_be_signed, result.record.public_key(),
                        result.signature.bytes);
}

// Up to the trust anchor, which keytool wants when it takes a reply in.
CommandResult<std::vector<Bytes>> with_whole_chain(Client& client, const Signed& result) {
  const auto timeout = client.options().timeout();
  QUORATE_TRY(const StoredChain stored_chain, fetch_x509_chain(client, result.record, timeout));
  std::vector<Bytes> all = stored_chain ? stored_chain->chain.certificates : std::vector<Bytes>();
  if (all.empty()) {
    QUORATE_TRY(const StoredCertificate root, fetch_x509_root(client, result.record, timeout));
    all.push_back(root.der);
  }
  all.insert(all.begin(), der_of_signed(result));
  return all;
}

// With mode 600, and never over another file.
CommandResult<Signed> write_pkcs12(Client& client, Signed result, const x509::NewKey& key,
                                   const keys::Wiped& passphrase) {
  note_others(client.observer(), result.signature);
  QUORATE_TRY(const std::vector<Bytes> all, with_whole_chain(client, result));
  QUORATE_TRY(const Bytes content,
              x509::pkcs12_of(all, key, passphrase, result.target.stem().string()));
  QUORATE_CHECK(home::write_file(result.target, text_of(content), 0600, home::Existing::refuse));
  result.artifact = artifact_of(result.record, result.statement, result.signature);
  return result;
}

CommandResult<SigningResult> issue_pkcs12(Client& client, const X509Params& params,
                                          x509::Applicant applicant, const Path& target,
                                          const NewKeyParams& new_key) {
  if (home::is_there(target))
    return usage(display(target) + " exists, and a file with a key is never overwritten",
                 "move it away, or name another file with -o");
  if (!new_key.passphrase)
    return usage(display(target) + " needs a passphrase, because it is a PKCS#12 file",
                 "give it with --passphrase-file FILE");
  QUORATE_TRY(const Path key_path, new_key_file(target));
  QUORATE_TRY(const x509::NewKey key, x509::make_key(new_key.type));
  applicant.holder.key = key.public_key.blob();
  QUORATE_TRY(const keys::Wiped passphrase, new_key.passphrase());
  // No certificate is to be issued for a key that can't be kept.
  QUORATE_CHECK(home::write_file(target, "", 0600, home::Existing::refuse));
  std::error_code ignored;  // if it stays, writing says that it exists
  std::filesystem::remove(target, ignored);
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(params.request.root));
  QUORATE_TRY(const statement::Statement statement,
              x509_statement(client, record, params, std::move(applicant)));
  CommandResult<SigningResult> result =
      request_x509(client, record, params.request, {statement, target, Overwrite::no},
                   [&](Signed signed_result) {
                     return write_pkcs12(client, std::move(signed_result), key, passphrase);
                   });
  if (!waits_for_approval(result)) return result;
  QUORATE_CHECK(home::write_file(key_path, key.pem.expose_text(), 0600, home::Existing::refuse));
  client.observer().warn("its new key is stored in " + display(key_path) +
                         ", without a passphrase; keep it there until the request is approved and "
                         "the PKCS#12 file is written");
  result.error().next += " with " + pkcs12_command(target, key_path.string());
  return result;
}

std::string narrower_request_hint(const CommandError& error, const x509::Leaf& leaf) {
  const auto mentions = [&](std::string_view phrase) { return is_refused_with(error, phrase); };
  const std::string common_name = leaf.holder.common_name();
  const bool is_about_common_name = mentions("common_name") || mentions("common name");
  if (!has_server(leaf.usages) && leaf.names.empty() &&
      (is_about_common_name || mentions("allows the usage server;")))
    return "this asks for a client's certificate; for a server, give its full host name with "
           "--name";
  if (mentions("allows the usage server;")) return "--usage server asks for a server's certificate";
  if (mentions("allows the usage client;")) return "--usage client asks for a client's certificate";
  if (is_about_common_name && has_server(leaf.usages) && !common_name.empty())
    return "--common-name gives another common name, and `--subject /` leaves it out";
  std::vector<std::string> others;
  for (const x509::Name& name : leaf.names) {
    const bool is_wide = name.type == x509::NameType::uri || name.type == x509::NameType::upn;
    const bool is_refused = mentions("`" + std::string(text_of(name.value)) + "`") ||
                            mentions("`" + x509::text(name) + "`") ||
                            (is_wide && mentions("must be upgraded"));
    if (!is_refused) others.push_back(x509::text(name));
  }
  if (others.size() == leaf.names.size()) return "";
  if (!others.empty())
    return "--name " + shell_argument(joined(others, ",")) + " asks for only the other names";
  return "--name overrides the names in a CSR, and --usage client asks for a client's certificate";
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
    QUORATE_TRY(x509::NewKey generated, x509::make_key(new_key.type));
    applicant.holder.key = key.emplace(std::move(generated)).public_key.blob();
  }
  QUORATE_CHECK(check_target(target, request.overwrite()));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(request.root));
  // An ID token in a file is good for one request.
  const bool may_retry = applicant.may_omit_common_name && !request.credentials.token.file;
  QUORATE_TRY(const statement::Statement requested,
              x509_statement(client, record, params, std::move(applicant)));
  // The key is written first, so that no certificate is issued for a key that is lost.
  if (key)
    QUORATE_CHECK(home::write_file(key_path, key->pem.expose_text(), 0600, home::Existing::refuse));
  const auto call = [&](const statement::Statement& statement) {
    return request_x509(
        client, record, request, {statement, target, request.overwrite()},
        [&](Signed result) { return write_x509(client, std::move(result), request.overwrite()); });
  };
  CommandResult<SigningResult> result = call(requested);
  if (const auto less =
          !result && may_retry ? without_common_name(requested, result.error()) : std::nullopt) {
    client.observer().warn("not carried over: CN=" + holder_of(requested)->common_name() +
                           ", which the profile does not allow for a client; retrying without it");
    QUORATE_TRY(const statement::Statement again,
                statement_for(record, request, statement::kind_for(*less), *less));
    result = call(again);
  }
  if ((result && !request.save) || waits_for_approval(result)) {
    QUORATE_TRY(const x509::Validity wanted, x509_validity(params.validity, requested.not_before));
    remember_lifetime(client.observer(), target, wanted, *validity_of(requested));
  }
  if (waits_for_approval(result))
    result.error().next += " with -o " + shell_argument(target.string());
  if (!key) return result;
  if (result || waits_for_approval(result)) {
    if (!new_key.is_quiet) client.observer().warn("its new key is " + display(key_path));
  } else {
    std::error_code ignored;  // if the key stays, the next try says that it exists
    std::filesystem::remove(key_path, ignored);
  }
  return result;
}

CommandResult<X509Format> x509_format_of(const Path& target) {
  const std::string ending = in_lower_case(target.extension().string());
  const auto is = [&](std::initializer_list<std::string_view> endings) {
    return std::ranges::count(endings, ending) > 0;
  };
  if (is({".der"})) return X509Format::der;
  if (is({".p7b", ".p7c", ".pkcs7", ".spc"})) return X509Format::pkcs7;
  if (is({".p12", ".pfx", ".pkcs12"})) return X509Format::pkcs12;
  if (is({".jks", ".jceks", ".keystore", ".truststore", ".bks", ".bcfks", ".kdb"}))
    return usage(display(target) + " has the extension of an unsupported key store format",
                 "name it NAME.p12, which Java reads as a key store; `keytool -importkeystore` "
                 "converts that");
  if (is({".key", ".p8", ".pk8", ".pvk", ".ppk", ".csr", ".p10", ".crl", ".p7s", ".p7m", ".sst"}))
    return usage(display(target) + " has the extension of something other than a certificate",
                 "name it NAME.pem, .crt, .cer, .der, .p7b or .p12");
  return X509Format::pem;
}

CommandResult<X509Format> x509_format_without_key(const Path& target) {
  QUORATE_TRY(const X509Format format, x509_format_of(target));
  if (format != X509Format::pkcs12) return format;
  return usage(display(target) + " needs the private key, which a CSR or request does not contain",
               "use " + pkcs12_command(target, "KEY") + " where the key is");
}

CommandResult<Signed> write_x509(Client& client, Signed result, Overwrite overwrite) {
  QUORATE_TRY(const X509Format format, x509_format_without_key(result.target));
  if (format == X509Format::pem) return write_with_chain(client, std::move(result), overwrite);
  note_others(client.observer(), result.signature);
  Bytes content = der_of_signed(result);
  if (format == X509Format::pkcs7) {
    QUORATE_TRY(const std::vector<Bytes> all, with_whole_chain(client, result));
    QUORATE_TRY(content, x509::pkcs7_of(all));
  } else {
    QUORATE_TRY(const std::vector<Bytes> behind,
                chain_behind(client, result.record, result.signature));
    if (!behind.empty())
      client.observer().warn(display(result.target) +
                             " is DER, which can't include the chain: `quorate root show " +
                             result.record.root + " --format x509-chain` writes that");
  }
  QUORATE_CHECK(write_public_file(text_of(content), result.target, overwrite));
  result.artifact = artifact_of(result.record, result.statement, result.signature);
  return result;
}

CommandError with_x509_advice(CommandError error, const statement::Statement& statement) {
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf == nullptr || error.code == CommandCode::pending) return error;
  const std::string advice = narrower_request_hint(error, *leaf);
  if (!advice.empty()) error.next += "; with `x509-cert`, " + advice;
  return error;
}

}  // namespace quorate::operations
