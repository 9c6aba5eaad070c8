#include "client/operations/signing/saved_request.h"

#include <algorithm>

#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/signing/token.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/approval.h"
#include "proto/statement/describe.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::operations {
namespace {

using Field = std::pair<std::string, std::string>;

// Anybody can write a file with somebody's key in it.
std::string signer(const ssh::Sshsig& sshsig, std::string_view name_space, ByteView message) {
  const bool holds = ssh::verify(sshsig, name_space, message).has_value();
  return sshsig.key.fingerprint() + (holds ? "" : " as it claims, but the signature is NOT valid");
}

Field format_requester(const request::Evidence& evidence, ByteView statement) {
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
  if (!sshsig) return {"asked by", "nobody: a broken signature"};
  return {"asked by", "the key " + signer(*sshsig, request::requester_namespace, statement)};
}

Field format_token(const request::Evidence& evidence, const statement::Statement& statement,
                   std::uint64_t now_s) {
  const std::optional<TokenClaims> claims = claims_of(text_of(evidence.data));
  if (!claims) return {"asked by", "nobody: a broken token"};
  std::string text = "the token of \"" + claims->subject + "\" by " + claims->issuer +
                     " (its own claim; nodes verify it)";
  if (claims->expires) {
    text += ", " + std::string(*claims->expires > now_s ? "expires " : "EXPIRED ") +
            relative(*claims->expires, now_s);
  }
  if (!claims->is_bound_to(statement::token_nonce(statement))) text += ", for ANOTHER request";
  return {"asked by", text};
}

Field format_approval(const request::Evidence& evidence, const LoadedRequest& loaded,
                      std::uint64_t now_s) {
  const ByteView data = evidence.data;
  const std::size_t size = std::min(data.size(), request::approval_size);
  const Result<request::Approval> approval = request::decode_approval(data.first(size));
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(data.subspan(size));
  if (!approval || !sshsig) return {"approved by", "nobody: a broken approval"};
  std::string text = "the key " + signer(*sshsig, request::approval_namespace, data.first(size)) +
                     ", " + statement::utc(approval->time);
  const bool is_expired = now_s >= approval->expires;
  text += std::string(is_expired ? ", EXPIRED " : ", counts until ") +
          statement::utc(approval->expires) + " (" + relative(approval->expires, now_s) + ")";
  if (approval->request_id != statement::request_id(loaded.request.statement) ||
      approval->root_id != loaded.statement.root_id) {
    text += ", for ANOTHER request";
  }
  return {"approved by", text};
}

Field format_evidence(const request::Evidence& evidence, const LoadedRequest& loaded,
                      std::uint64_t now_s) {
  switch (evidence.type) {
    case request::requester: return format_requester(evidence, loaded.request.statement);
    case request::approval: return format_approval(evidence, loaded, now_s);
    case request::oidc: return format_token(evidence, loaded.statement, now_s);
    default: return {"evidence", "of type " + std::to_string(evidence.type) + ", unknown here"};
  }
}

}  // namespace

CommandResult<LoadedRequest> load_request(const Path& file) {
  Result<request::Request> request = home::read_request(file);
  Result<statement::Statement> statement =
      request ? statement::decode(request->statement)
              : Result<statement::Statement>(Unexpected<Error>(request.error()));
  if (statement) return LoadedRequest{*std::move(request), *std::move(statement)};
  CommandError what =
      command_error(
          statement.error(),
          "`quorate sign --save FILE` and `quorate ssh-cert --save FILE` write request files")
          .value();
  what.exit = Exit::usage;
  return Unexpected<CommandError>(std::move(what));
}

Fields fields_of(const LoadedRequest& loaded, std::uint64_t now_s) {
  Fields fields = statement::describe(loaded.statement);
  const std::uint64_t end = loaded.statement.not_after;
  for (auto& [name, value] : fields) {
    if (name != "not after") continue;
    value += now_s >= end ? " (EXPIRED " + relative(end, now_s) + ")"
                          : " (" + relative(end, now_s) + ")";
  }
  for (const request::Evidence& evidence : loaded.request.evidence) {
    fields.push_back(format_evidence(evidence, loaded, now_s));
  }
  if (loaded.request.evidence.empty()) fields.emplace_back("asked by", "nobody yet");
  return fields;
}

std::string formatted(const Fields& fields) {
  std::size_t width = 0;
  for (const auto& [name, value] : fields) width = std::max(width, name.size());
  std::string words;
  for (const auto& [name, value] : fields)
    words += name + std::string(width - name.size() + 2, ' ') + value + "\n";
  return words;
}

}  // namespace quorate::operations
