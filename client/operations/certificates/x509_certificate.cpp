#include "client/operations/certificates/x509_certificate.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/x509/new_key.h"
#include "platform/text/joined.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

CommandResult<Path> new_key_file(const Path& target) {
  if (target == "-")
    return usage("a new key can't be written to standard output",
                 "name a file with -o, or use an existing key with --csr");
  Path file = target;
  for (const char* ending : {".pem", ".crt", ".cer", ".cert", ".request", ".req", ".key"}) {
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

// Policies count from the request on, so what the old one was backdated by is not added to the end.
x509::Validity as_long_as(const x509::Validity& old, std::uint64_t now) {
  const std::uint64_t life_s = old.valid_before - old.valid_after;
  const std::uint64_t odd_s = life_s % 3600;
  const bool is_backdating = life_s > odd_s && odd_s <= statement::longest_backdating_s;
  const std::uint64_t after = now - std::max(backdate_s, is_backdating ? odd_s : 0);
  return {after, after + life_s};
}

CommandError forbidden_by_terms(const Error& error, const statement::Statement& asked) {
  CommandError why{Exit::usage, std::string(name(error.code)), error.message, ""};
  if (error.code == Code::name_not_allowed && plain_kind(asked.kind) == statement::Kind::x509)
    why.next =
        "give a server's full name; for a person use --common-name, without a dot or as a mail "
        "address, because verifiers take alice.smith for a host name";
  return why;
}

}  // namespace

CommandResult<statement::Statement> x509_statement(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const X509Params& params,
                                                   x509::Applicant applicant,
                                                   const x509::Validity& like) {
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  const std::uint64_t now = now_s();
  QUORATE_TRY(const x509::Validity validity, params.validity.empty()
                                                 ? as_long_as(like, now)
                                                 : x509_validity(params.validity, now));
  const x509::IssuingCa ca{
      {applicant.holder.key, applicant.holder.organizations, applicant.holder.common_name},
      applicant.scope,
      validity};
  statement::Kind kind = statement::kind_for(ca);
  statement::Body body = ca;
  if (applicant.scope.empty()) {
    QUORATE_TRY(body, x509::make_leaf(applicant, validity));
    kind = statement::kind_for(std::get<x509::Leaf>(body));
  }
  QUORATE_TRY(statement::Statement asked,
              statement_for(record, params.request, kind, std::move(body), now));
  // Saved requests are checked too, so that nobody approves what can't be signed.
  Result<Bytes> checked = statement::compose(asked);
  if (checked) checked = statement::certificate_to_be_signed(asked, issuer);
  if (!checked) return tl::unexpected(forbidden_by_terms(checked.error(), asked));
  const std::string left_out = joined(applicant.left_out);
  if (!left_out.empty()) client.observer().warn("not taken over: " + left_out);
  if (!params.request.save) QUORATE_CHECK(check_against_chain(client, record, asked));
  return asked;
}

CommandResult<SigningResult> issue_x509(Client& client, const X509Params& params,
                                        x509::Applicant applicant, const Path& target) {
  const RequestParams& request = params.request;
  std::optional<x509::NewKey> key;
  Path key_file;
  if (applicant.holder.key.empty()) {
    QUORATE_TRY(key_file, new_key_file(target));
    QUORATE_TRY(key, x509::make_key());
    applicant.holder.key = key->public_key.blob();
  }
  QUORATE_CHECK(check_target(target, request.overwrite()));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(request.root));
  QUORATE_TRY(const statement::Statement asked,
              x509_statement(client, record, params, std::move(applicant)));
  // The key is written first, so that no certificate is issued for a key that is lost.
  if (key) {
    QUORATE_CHECK(home::write_file(key_file, text_of(key->pem.expose()).substr(0, key->size), 0600,
                                   home::Existing::refuse));
  }
  SigningJob job{asked, target, request.overwrite()};
  job.finish = [&](const CommandResult<Signature>& signature) -> CommandResult<Signed> {
    QUORATE_CHECK(signature);
    return write_with_chain(client, {record, asked, *signature, target}, request.overwrite());
  };
  CommandResult<SigningResult> result = sign_or_save(client, record, request, job);
  const bool is_pending = !result && result.error().code == "pending";
  if (is_pending) result.error().next += " with -o " + target.string();
  if (!key) return result;
  if (result || is_pending) {
    client.observer().warn("its new key is " + key_file.string());
  } else {
    std::error_code ignored;  // if the key stays, the next try says that it exists
    std::filesystem::remove(key_file, ignored);
  }
  return result;
}

}  // namespace quorate::operations
