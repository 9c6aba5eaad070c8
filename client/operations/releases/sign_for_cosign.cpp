#include "client/operations/releases/sign_for_cosign.h"

#include "client/home/files.h"
#include "proto/statement/cosign.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {
namespace {

// Leaves room for the statement's other fields.
constexpr std::size_t max_cosign_message_size = statement::largest_statement - 1024;

CommandResult<statement::Cosign> read_cosign_message(const Path& file) {
  const std::string advice =
      "to sign a file or a large SBOM, use `cosign attest-blob` with a short predicate";
  const Result<std::string> message = home::read_file(file, max_cosign_message_size);
  if (!message)
    return command_error(
        {message.error().code, "can't take cosign's message: " + message.error().message}, advice);
  if (message->empty())
    return usage("cosign passed no message to the plugin, and nodes never sign a bare digest",
                 advice);
  Result<statement::Cosign> body = statement::cosign_body(bytes_of(*message));
  if (body) return *std::move(body);
  return command_error(
      {body.error().code,
       "nodes sign only image signatures and in-toto statements: " + body.error().message},
      advice);
}

}  // namespace

CommandResult<ceremony::EpochRecord> cosign_root(Client& client, const std::string& name) {
  if (name.empty()) return usage("cosign's --key names no root", "write it as quorate://ROOT");
  QUORATE_TRY(ceremony::EpochRecord record, client.root(name));
  if (fits_purpose(statement::Kind::cosign, record.purpose)) return record;
  return usage("the root " + name + " has the purpose " + record.purpose + ", not cosign",
               "`quorate root list` shows each root's purpose");
}

CommandResult<Bytes> sign_for_cosign(Client& client, RequestParams request, const Path& file) {
  const std::string more_time = "run cosign again, with a longer --timeout";
  QUORATE_TRY(statement::Cosign body, read_cosign_message(file));
  QUORATE_TRY(const ceremony::EpochRecord record, cosign_root(client, request.root));
  request.waits = request.may_need_approvals = true;
  QUORATE_TRY(statement::Statement statement,
              statement_for(record, request, statement::Kind::cosign, std::move(body)));
  if (request.deadline_s <= statement.not_before)
    return command_error({Code::expired, "cosign's deadline leaves no time to sign"}, more_time);

  SigningJob job{std::move(statement), "-", Overwrite::no};
  job.finish = [&](CommandResult<Signature> signature) -> CommandResult<Signed> {
    if (!signature && signature.error().code == Code::expired && now_s() >= request.deadline_s)
      signature.error().next = more_time;
    QUORATE_CHECK(signature);
    note_others(client.observer(), *signature);
    return Signed{record, job.statement, *std::move(signature), job.target};
  };
  QUORATE_TRY(const SigningResult result, sign_or_save(client, record, request, job));
  return std::get<Signed>(result).signature.bytes;
}

CommandResult<bool> verify_for_cosign(Client& client, const std::string& root, ByteView signature,
                                      const Path& file) {
  QUORATE_TRY(const ceremony::EpochRecord record, cosign_root(client, root));
  QUORATE_TRY(const std::string message, home::read_file(file, statement::largest_statement));
  return x509::verify_signature(record.public_key(), bytes_of(message), signature).has_value();
}

}  // namespace quorate::operations
