#include "client/cli/artifact.h"

#include <cstdio>

#include "client/home/request_file.h"
#include "crypto/base/hex.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::cli {
namespace {

constexpr mode_t public_mode = 0644;

home::Existing existing(Overwrite overwrite) {
  return overwrite == Overwrite::yes ? home::Existing::replace : home::Existing::refuse;
}

void add_certificate(Json& json, const statement::Statement& statement,
                     const statement::SshCertificate& fields,
                     const statement::RequestId& request_id) {
  json["key_id"] = fields.key_id;
  json["principals"] = fields.principals;
  json["serial"] = std::to_string(serial_of(statement, request_id));
  json["valid_after"] = fields.valid_after;
  json["valid_before"] = fields.valid_before;
}

// Returns for whom it is and until when, in words.
std::string add_x509(Json& json, const statement::Statement& statement,
                     const statement::RequestId& request_id) {
  const x509::Holder& holder = *holder_of(statement);
  const x509::Validity validity = validity_of(statement).value_or(x509::Validity());
  json.update({{"serial", to_hex(x509::derived_serial(statement.root_id, request_id))},
               {"common_name", holder.common_name},
               {"organizations", holder.organizations},
               {"valid_after", validity.valid_after},
               {"valid_before", validity.valid_before}});
  const auto list = [&](const char* key, const auto& all) {
    json[key] = Json::array();
    for (const auto& one : all) json[key].push_back(text(one));
    return text(all);
  };
  std::string whom;
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body)) {
    json["usage"] = text(leaf->usages);
    const std::string names = list("names", leaf->names);
    whom = std::string(text(leaf->usages)) + " " +
           (has_server(leaf->usages) ? names : holder.common_name);
  } else {
    whom = list("scope", std::get<x509::IssuingCa>(statement.body).scope);
  }
  return " for " + whom + " until " + statement::utc(validity.valid_before);
}

void add_file(Json& json, const statement::File& file) {
  json["namespace"] = file.name_space;
  json["sha512"] = to_hex(file.sha512);
  json["size"] = file.size;
}

}  // namespace

Artifact artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                     const Signature& signature, const std::string& comment) {
  if (const auto* file = std::get_if<statement::File>(&statement.body)) {
    return {
        ssh::file_signature(file->name_space, record.group_key(), signature.signature).armour()};
  }
  if (is_x509(statement.kind)) {
    return {x509::pem(
        statement.kind == statement::Kind::crl ? x509::crl_label : x509::certificate_label,
        x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes()))};
  }
  const Bytes blob =
      ssh::certificate(signature.to_be_signed, ssh::ed25519_signature_blob(signature.signature));
  return {ssh::to_line(blob, comment) + "\n"};
}

CommandResult<Done> check_target(const Path& path, Overwrite overwrite) {
  std::error_code failed;
  constexpr std::size_t key_file_limit = std::size_t{1024} * 1024;
  if (path != "-" && is_regular_file(path, failed) &&
      home::read_file(path, key_file_limit).value_or("").find(" PRIVATE KEY-----") !=
          std::string::npos) {
    return usage(path.string() + " holds a private key, and is never overwritten",
                 "-o names another file");
  }
  if (path == "-" || overwrite == Overwrite::yes || !std::filesystem::exists(path, failed)) {
    return Done{};
  }
  return usage(path.string() + " exists", "--force overwrites it, -o names another file");
}

CommandResult<Done> write_artifact(const Artifact& artifact, const Path& path,
                                   Overwrite overwrite) {
  if (path == "-") {
    const bool is_written =
        std::fwrite(artifact.text.data(), 1, artifact.text.size(), stdout) == artifact.text.size();
    if (is_written && std::fflush(stdout) == 0) return Done{};
    return command_error(Error{Code::io, "can't write to standard output"});
  }
  QUORATE_CHECK(check_target(path, Overwrite::yes));
  QUORATE_CHECK(home::write_file(path, artifact.text, public_mode, existing(overwrite)));
  return Done{};
}

CommandResult<Done> put_request(const Console& console, const request::Request& request,
                                const Path& file, Overwrite overwrite, Json& json) {
  if (file != "-") {
    QUORATE_CHECK(home::write_request(file, request, existing(overwrite)));
    json["written"] = file.string();
    return Done{};
  }
  const Artifact artifact{request::armour(request)};
  json["artifact"] = artifact.text;
  if (console.style() == Style::json) return Done{};
  return write_artifact(artifact, file, overwrite);
}

CommandResult<Delivered> write_out(const Client& client, const ceremony::EpochRecord& record,
                                   const statement::Statement& statement,
                                   const Signature& signature, const Artifact& artifact,
                                   const Path& target, Overwrite overwrite) {
  note_others(client.observer(), signature);
  const bool is_to_standard_output = target == "-";
  if (!is_to_standard_output || console_of(client).style() == Style::text) {
    QUORATE_CHECK(write_artifact(artifact, target, overwrite));
  }
  Delivered out = written_to(target, record, statement, signature);
  if (is_to_standard_output) out.json["artifact"] = artifact.text;
  return out;
}

Delivered written_to(const Path& target, const ceremony::EpochRecord& record,
                     const statement::Statement& statement, const Signature& signature) {
  std::string kind(statement::title(statement.kind));
  Json json = json_of(record, signature);
  json["kind"] = kind;
  if (const auto* file = std::get_if<statement::File>(&statement.body)) add_file(json, *file);
  if (const auto* fields = std::get_if<statement::SshCertificate>(&statement.body)) {
    add_certificate(json, statement, *fields, signature.request_id);
  }
  if (holder_of(statement) != nullptr) kind += add_x509(json, statement, signature.request_id);
  if (target == "-") return {"", std::move(json)};
  json["written"] = target.string();
  return {target.string() + ": " + kind + ", " + format_signers(signature) + "\n", std::move(json)};
}

CommandResult<Exit> deliver(const Client& client, const ceremony::EpochRecord& record,
                            const statement::Statement& statement, const Signature& signature,
                            const Artifact& artifact, const Path& target, Overwrite overwrite) {
  return tell(console_of(client),
              write_out(client, record, statement, signature, artifact, target, overwrite));
}

CommandResult<Exit> tell(const Console& console, const CommandResult<Delivered>& delivered) {
  if (!delivered) return tl::unexpected(delivered.error());
  console.result(delivered->words, delivered->json);
  return Exit::done;
}

CommandResult<Exit> save_request(const Client& client, const request::Request& request,
                                 const Path& file, Overwrite overwrite) {
  const std::string id = to_hex(statement::request_id(request.statement));
  Json json = {{"request", id}};
  QUORATE_CHECK(put_request(console_of(client), request, file, overwrite, json));
  console_of(client).result(
      file == "-" ? "" : file.string() + ": request " + id + ", sent to nobody yet\n", json);
  return Exit::done;
}

}  // namespace quorate::cli
