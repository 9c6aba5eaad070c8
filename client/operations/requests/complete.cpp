#include "client/operations/requests/complete.h"

#include "client/home/request_file.h"
#include "client/operations/certificates/x509_certificate.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/releases/sign_files.h"
#include "client/operations/requests/approve.h"
#include "client/operations/revocation/revocation_root.h"
#include "client/operations/signing/job.h"
#include "client/operations/signing/pending_request.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

// release.tar.request gives release.tar.sig, and alice.request gives alice-cert.pub. For a release
// it is the file that is signed.
Path target_of(const Path& file, const statement::Statement& statement) {
  if (file == "-") return file;
  Path stem = file;
  if (stem.extension() == ".request" || stem.extension() == ".req") stem.replace_extension();
  if (statement.kind == statement::Kind::apt) return stem.replace_filename("Release");
  if (statement.kind == statement::Kind::sums) return stem.replace_filename(sums_name(statement));
  if (statement.kind == statement::Kind::repomd) return stem.replace_filename("repomd.xml");
  if (is_release(statement.kind)) return stem;
  if (statement.kind == statement::Kind::x509_request) return stem.string() + ".csr";
  if (is_x509(statement.kind)) return stem.string() + (is_crl(statement.kind) ? ".crl" : ".pem");
  const bool is_certificate = std::holds_alternative<statement::SshCertificate>(statement.body);
  if (is_certificate) return stem.string() + "-cert.pub";
  return stem.string() + (statement.kind == statement::Kind::file ? ".sig" : ".json");
}

CommandResult<Signature> send_saved(Client& client, const ceremony::EpochRecord& record,
                                    const CompletionParams& params, LoadedRequest& loaded) {
  const std::optional<Path> file = params.file == "-" ? std::nullopt : std::optional(params.file);
  const statement::Request before = loaded.request;
  if (params.credentials.key || params.credentials.token || before.evidence.empty())
    QUORATE_CHECK(add_evidence(client, loaded.statement, params.credentials, loaded.request));
  // New evidence stays in the file: an ID token counts from when a node first saw these very bytes.
  if (file && loaded.request != before)
    QUORATE_CHECK(home::write_request(*file, loaded.request, home::Existing::replace));
  CommandResult<Signature> signature = sign(client, record, loaded.statement, loaded.request, file);
  if (signature || !params.waits || !lacks_approvals(signature.error())) return signature;
  const Path saved_path = file.value_or(signature.error().file);
  if (saved_path.empty()) return signature;
  return wait_for_approvals(client, record, loaded.statement, saved_path, signature.error());
}

// The file beside or into which the signature goes. The repository may have moved on while the
// request waited.
CommandResult<Path> signed_file_of(const CompletionParams& params,
                                   const statement::Statement& statement) {
  using statement::Kind;
  const Path file = params.signed_file.value_or(target_of(params.file, statement));
  const bool is_there = home::is_there(file);
  if (statement.kind == Kind::sums) {
    std::error_code ignored;
    const std::string list = sums_name(statement);
    if (file.filename() == list) return file;  // the list is written there
    if (is_there || is_directory(file, ignored)) {
      QUORATE_CHECK(check_same_content(statement, file));
      if (!is_there) return file / list;
      return is_meant_as_list(file) ? file : file.parent_path() / list;
    }
  }
  const bool is_needed =
      params.signed_file || statement.kind == Kind::rpm || statement.kind == Kind::nix;
  if (is_needed && !is_there)
    return usage("there is no file " + display(file),
                 "--file names the one that the request is for");
  if (is_there && file != params.file) QUORATE_CHECK(check_same_content(statement, file));
  return file;
}

CommandResult<Signed> complete_release(Client& client, const ceremony::EpochRecord& record,
                                       const CompletionParams& params, LoadedRequest& loaded) {
  QUORATE_TRY(const Path file, signed_file_of(params, loaded.statement));
  QUORATE_TRY(const WriteRelease write, prepare_release(client, record, loaded.statement, file,
                                                        params.written, params.overwrite()));
  const CommandResult<Signature> signature = send_saved(client, record, params, loaded);
  if (signature) {
    if (params.waits && file != params.file) QUORATE_CHECK(check_unchanged(loaded.statement, file));
    warn_of_ended_key(client, record);
    return write(*signature);
  }
  if (!params.signed_file) return Unexpected(signature.error());
  return Unexpected(
      with_file_to_finish(signature.error(), file, params.written, params.overwrite()));
}

CommandResult<StoredTrust> store_trust(Client& client, Signed result) {
  QUORATE_TRY(result.target, finish_trust_request(client, result.record, result.statement,
                                                  result.signature, result.target));
  return StoredTrust{std::move(result)};
}

CommandResult<ceremony::EpochRecord> root_of_request(Client& client,
                                                     const statement::Statement& statement) {
  QUORATE_TRY(ceremony::EpochRecord record, client.root(statement.root));
  if (record.root_id() == statement.root_id) return record;
  return command_error(
      Error{Code::unknown_root, "the request is for another root that is called " + statement.root +
                                    ": its key is " + to_hex(statement.root_id)},
      "make the request again, for the root that `quorate root show " + statement.root + "` shows");
}

}  // namespace

CommandResult<Completion> complete_request(Client& client, const CompletionParams& params,
                                           LoadedRequest loaded) {
  using statement::Kind;
  const statement::Statement& statement = loaded.statement;
  const Kind kind = statement.kind;
  QUORATE_CHECK(check_waiting(client, {.waits = params.waits}));
  if (kind == Kind::access)
    return usage(
        "this request is for an attestation for a gateway, which this command can't finish: use "
        "`quorate attest`");
  if (kind == Kind::cosign)
    return usage("only the cosign command that made this request can use its signature",
                 "run cosign again, and have the new request approved while it waits");
  if (kind == Kind::change)
    return usage(
        "this request is for a change to the policy or the people, which has no file to write",
        "`quorate approve ID` finishes it");
  const std::optional<Path>& output = params.written.output;
  const Path target = output.value_or(target_of(params.file, statement));
  const bool is_own_certificate =
      kind == Kind::x509_root || kind == Kind::x509_chain || kind == Kind::openpgp_certificate;
  if (kind == Kind::x509_chain && output)
    return usage("a chain is published to the nodes, not written to a file", "leave -o out");
  const bool is_signed_release = is_release(kind) && !is_own_certificate;
  QUORATE_CHECK(check_release_options(params.written, kind));
  if (params.signed_file && !is_signed_release)
    return usage("--file is for releases, and this request does not sign a file",
                 "leave --file out; -o names the output");
  if (output) QUORATE_CHECK(check_is_no_input(target, {params.file}, params.credentials));
  const bool has_holder = holder_of(statement) != nullptr;
  if (has_holder) QUORATE_CHECK(x509_format_without_key(target));
  if (is_own_certificate ? output.has_value() : !is_signed_release)
    QUORATE_CHECK(check_target(target, params.overwrite()));
  QUORATE_TRY(const ceremony::EpochRecord record, root_of_request(client, statement));
  if (is_signed_release) return complete_release(client, record, params, loaded);

  if (has_holder) {
    QUORATE_TRY(const statement::Statement fitting, fit_to_chain(client, record, statement));
    if (validity_of(fitting) != validity_of(statement))
      return usage(
          "the requested certificate would end after its chain, the CA certificates above it",
          "make the request again, or renew the chain first");
  }
  const CommandResult<Signature> sent = send_saved(client, record, params, loaded);
  if (!sent) return Unexpected(with_x509_advice(sent.error(), statement));
  const Signature& signature = *sent;
  if (kind == Kind::x509_chain) return publish_x509_chain(client, record, statement, signature);
  if (kind == Kind::x509_root && !output)
    return publish_x509_root(client, record, loaded, signature);
  if (kind == Kind::openpgp_certificate)
    return add_self_signature(client, record, statement, signature, output, params.overwrite());
  if (kind == Kind::revocation)
    return finish_revocation(client, record, statement, signature, params.credentials);
  Signed result{record, statement, signature, target};
  if (has_holder) return write_x509(client, std::move(result), params.overwrite());
  if (purpose(kind) == purpose(Kind::revocation) || kind == Kind::bundle ||
      (is_crl(kind) && !output))
    return store_trust(client, std::move(result));
  const auto* certificate = std::get_if<statement::SshCertificate>(&statement.body);
  result.artifact =
      artifact_of(record, statement, signature, certificate == nullptr ? "" : certificate->key_id);
  return write_out(client.observer(), std::move(result), params.overwrite());
}

CommandResult<std::optional<Path>> stored_request(const home::Home& home,
                                                  const std::string& digits) {
  std::optional<Path> found;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(home.requests(), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    const Path& file = entry->path();
    const std::string stem = file.stem().string();
    if (file.extension() != ".request" || !(stem.starts_with(digits) || digits.starts_with(stem)))
      continue;
    const Result<statement::Request> saved = home::read_request(file);
    if (!saved || !to_hex(statement::request_id(saved->statement)).starts_with(digits)) continue;
    if (found)
      return usage("the ids of several requests begin with " + digits,
                   "give more digits of " + display(found->stem()) + " or " + stem);
    found = file;
  }
  return found;
}

CommandResult<Completion> complete_by_id(Client& client, const std::string& digits,
                                         CompletionParams params) {
  QUORATE_TRY(std::optional<Path> file, stored_request(client.home(), digits));
  if (!file) {
    // It would lend this person's name to a request that they have neither made nor read.
    if (params.credentials.key || params.credentials.token)
      return usage(
          "the request " + digits + " was not made here, so you can't add your credentials to it",
          "leave --key, --token and --token-command out");
    QUORATE_TRY(const WaitingRequest waiting, find_waiting(client, digits));
    if (waiting.loaded.request.evidence.empty())
      return rejection(CommandCode::unknown_request,
                       "there are no requester credentials in the request " + digits +
                           ", so it can't be sent from here",
                       "have its requester run `quorate request sign " + digits + "`");
    file = pending_file(client, waiting.loaded.request);
    QUORATE_CHECK(home::write_request(*file, waiting.loaded.request, home::Existing::replace));
  }
  params.file = *file;
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  if (const std::optional<PendingTarget> target = remembered_target(params.file)) {
    const bool is_file_named = params.signed_file.has_value();
    const bool is_output_named = params.written.output.has_value();
    const bool is_of_release = is_release(loaded.statement.kind);
    if (is_of_release && !is_file_named) params.signed_file = target->file;
    if (!is_of_release && !is_output_named) params.written.output = target->file;
    if (!is_file_named && !is_output_named && target->overwrite == Overwrite::yes)
      params.is_forced = true;
  }
  return complete_request(client, params, std::move(loaded));
}

}  // namespace quorate::operations
