#include "client/cli/signing.h"

#include <cstdio>

#include "crypto/base/code.h"
#include "crypto/base/hex.h"
#include "platform/cli/command.h"
#include "platform/text/display.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"

namespace quorate::cli {
namespace {

CommandResult<std::string> read_token_from_input() {
  QUORATE_TRY(std::string text, home::read_file("-", token_source_limit));
  return text;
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

void add_x509(Json& json, const statement::Statement& statement,
              const statement::RequestId& request_id) {
  const x509::Holder& holder = *holder_of(statement);
  const x509::Validity validity = validity_of(statement).value_or(x509::Validity());
  json.update({{"serial", to_hex(x509::derived_serial(statement.root_id, request_id))},
               {"common_name", holder.common_name()},
               {"organizations", holder.organizations()},
               {"valid_after", validity.valid_after},
               {"valid_before", validity.valid_before}});
  const auto list = [&](const char* key, const auto& all) {
    json[key] = Json::array();
    for (const auto& item : all) json[key].push_back(x509::text(item));
  };
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body)) {
    json["usage"] = x509::text(leaf->usages);
    list("names", leaf->names);
  } else {
    const auto& ca = std::get<x509::IssuingCa>(statement.body);
    json["usage"] = x509::text(ca.usages);
    list("scope", ca.scope);
  }
}

std::string format_holder(const statement::Statement& statement) {
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf == nullptr) return x509::text(std::get<x509::IssuingCa>(statement.body).scope);
  const std::string common_name = leaf->holder.common_name();
  return std::string(x509::text(leaf->usages)) + " " +
         (has_server(leaf->usages) || common_name.empty() ? x509::text(leaf->names) : common_name);
}

void add_file(Json& json, const statement::File& file) {
  json["namespace"] = file.name_space;
  json["sha512"] = to_hex(file.sha512);
  json["size"] = file.size;
}

}  // namespace

void add_recording(CLI::App& command, Common& common) {
  add_path(
      command,
      {"--record", "record the nodes' answers in this new file, for `quorate-sim replay`", "FILE"},
      common.record);
}

void add_credentials(CLI::App& command, Credentials& credentials) {
  credentials.token.supply = read_token_from_input;
  add_path(
      command,
      {"--key", "the SSH key that signs your request (default: see `quorate defaults`)", "KEY"},
      credentials.key);
  add_path(command,
           {"--token",
            "identify yourself with the ID token in this file (- is standard input); with --key, "
            "both are sent",
            "FILE"},
           credentials.token.file);
  add_text(command,
           {"--token-command",
            "run `/bin/sh -c CMD` to get the ID token; {audience} and {nonce} in CMD are replaced "
            "by the values that it must carry; it prints the token, or JSON that has it in `value` "
            "or `id_token`",
            "CMD"},
           Need::optional, credentials.token.command);
  set_group(command, request_options, {"--key", "--token", "--token-command"});
}

void add_request_params(CLI::App& command, Common& common, RequestParams& params) {
  add_text(
      command,
      {"--root", "the root to sign with (default: the home's, or the only one that fits)", "NAME"},
      Need::optional, params.root);
  add_text(command, {"--profile", "the profile in the nodes' policy, if several apply", "NAME"},
           Need::optional, params.profile);
  add_credentials(command, params.credentials);
  add_recording(command, common);
  add_path(command, {"--save", "write the request to this file, and send nothing", "FILE"},
           params.save);
  add_text(command,
           {"--life",
            "how long the request stays valid (default: 1h; up to 24h with --wait or --save, or if "
            "the home has a name; at most 7d)",
            "P"},
           Need::optional, params.lifetime);
  add_flag(command,
           {"--unsigned",
            "with --save: add no key signature or ID token; `quorate request sign` adds it later"},
           params.credentials.is_left_out);
  add_flag(command, {"--wait", "if the request needs approvals, wait for them"}, params.waits);
  set_group(command, request_options,
            {"--root", "--profile", "--save", "--life", "--unsigned", "--wait"});
  params.may_need_approvals = true;
}

CommandResult<Done> write_output(std::string_view text, const Path& path, Overwrite overwrite) {
  if (path != "-") return write_public_file(text, path, overwrite);
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0)
    return Done{};
  return command_error(Error{Code::io, "can't write to standard output"});
}

Json json_of(const ceremony::EpochRecord& record, const Signature& signature) {
  Json signers = Json::array();
  Json verdicts = Json::array();
  for (const NodeOutcome& signer : signature.signers) {
    signers.push_back(signer.node);
    Json verdict = {{"node", signer.node}};
    if (signer.verdict) verdict.update(json_of(*signer.verdict));
    verdicts.push_back(std::move(verdict));
  }
  Json others = Json::array();
  for (const NodeOutcome& node : signature.other_nodes) others.push_back(json_of(node));
  return {{"root", record.root},
          {"request", to_hex(signature.request_id)},
          {"signers", signers},
          {"verdicts", verdicts},
          {"other_nodes", others}};
}

Json json_of(const Signed& result) {
  const statement::Statement& statement = result.statement;
  Json json = json_of(result.record, result.signature);
  json["kind"] = statement::title(statement.kind);
  if (const auto* file = std::get_if<statement::File>(&statement.body)) add_file(json, *file);
  if (const auto* fields = std::get_if<statement::SshCertificate>(&statement.body))
    add_certificate(json, statement, *fields, result.signature.request_id);
  if (holder_of(statement) != nullptr) add_x509(json, statement, result.signature.request_id);
  if (result.target == "-") json["artifact"] = result.artifact;
  if (result.target != "-") json["written"] = result.target.string();
  if (result.list) json["list"] = result.list->string();
  if (result.inline_file) json["inline"] = result.inline_file->string();
  return json;
}

std::string format_signed(const Signed& result) {
  std::string out = result.inline_file ? display(*result.inline_file) + ", " : "";
  out += display(result.target) + ": " + std::string(statement::title(result.statement.kind));
  if (holder_of(result.statement) != nullptr) {
    out += " for " + format_holder(result.statement) + " until " +
           statement::utc(validity_of(result.statement).value_or(x509::Validity()).valid_before);
  }
  out += ", " + format_signers(result.signature) + "\n";
  if (!result.list) return out;
  const std::string list = shell_argument(result.list->filename());
  return out + "  users check with: sqv --keyring " + result.record.root + ".asc " +
         shell_argument(result.target.filename()) + " " + list +
         " && sha256sum --check --ignore-missing " + list + "\n";
}

CommandResult<Exit> print(const Console& console, const Signed& result) {
  if (result.target == "-" && console.style() == Style::text)
    QUORATE_CHECK(write_output(result.artifact, "-", Overwrite::no));
  console.result(result.target == "-" ? "" : format_signed(result), json_of(result));
  return Exit::done;
}

CommandResult<Exit> print(const Console& console, const SavedRequest& saved,
                          const std::string& text, Json json) {
  if (saved.target != "-") {
    json["written"] = saved.target.string();
  } else if (console.style() == Style::json) {
    json["artifact"] = statement::armour_request(saved.request);
  } else {
    QUORATE_CHECK(write_output(statement::armour_request(saved.request), "-", Overwrite::no));
  }
  console.result(saved.target == "-" ? "" : display(saved.target) + ": " + text, json);
  return Exit::done;
}

CommandResult<Exit> print(const Console& console, const SavedRequest& saved) {
  const std::string id = to_hex(statement::request_id(saved.request.statement));
  return print(console, saved, "request " + id + ", not sent yet\n", {{"request", id}});
}

CommandResult<Exit> print(const Console& console, const CertifiedX509Root& root) {
  Json json = json_of(root.record, root.signature);
  json.update({{"valid_after", root.validity.valid_after},
               {"valid_before", root.validity.valid_before},
               {"shares_not_signed", Json::array()}});
  for (const NodeOutcome& node : root.shares_not_signed)
    json["shares_not_signed"].push_back(json_of(node));
  const CommandResult<Done> whole = check_all_shares_signed(root);
  if (whole || console.style() == Style::text) console.result(format_certified(root), json);
  if (whole) return Exit::done;
  console.failed(whole.error(), json);
  return whole.error().exit;
}

CommandResult<Exit> print(const Console& console, const std::vector<FileResult>& files) {
  Json list = Json::array();
  Exit exit = Exit::done;
  for (const auto& [file, result] : files) {
    list.push_back({{"file", file}});
    list.back().update(result ? json_of(*result) : json_of(result.error()));
    if (!result && exit == Exit::done) exit = result.error().exit;
  }
  console.result("", {{"files", list}});
  return exit;
}

OnSigned print_each(const Console& console) {
  if (console.style() == Style::json) return {};
  return [&console](const Signed& result) { console.result(format_signed(result), {}); };
}

Json json_of(const signing::ReportedVerdict& verdict) {
  Json json = Json::object();
  if (const ledger::Verdict* const decided = verdict.decided()) {
    json = {{"decision", name(decided->decision)},   {"code", decided->code},
            {"name", code_name(decided->code)},      {"profile", to_hex(decided->profile)},
            {"document", to_hex(decided->document)}, {"revocation", decided->revocation},
            {"time_ms", verdict.record->time_ms},    {"receipt", nullptr}};
  }
  if (verdict.in_ledger) {
    json["receipt"] = {{"index", verdict.in_ledger->index}, {"size", verdict.in_ledger->size}};
  }
  json["holds"] = verdict.problem.empty();
  json["trouble"] = verdict.problem;
  json["signed"] = to_hex(verdict.signed_verdict);
  return json;
}

std::string_view name(ledger::Decision decision) {
  switch (decision) {
    case ledger::Decision::approve: return "approve";
    case ledger::Decision::refuse: return "refuse";
    case ledger::Decision::pending: return "pending";
  }
  return "unknown";
}

std::string code_name(std::uint32_t code) {
  if (code == 0) return {};
  const std::optional<Code> known = code_of_number(code);
  return known ? std::string(quorate::name(*known)) : "code " + std::to_string(code);
}

}  // namespace quorate::cli
