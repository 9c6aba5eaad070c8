#include "client/cli/request/request.h"

#include "client/cli/revoke/revoke.h"
#include "client/cli/root/certify.h"
#include "client/cli/sign/sign.h"
#include "client/operations/requests/approve.h"
#include "client/operations/requests/complete.h"
#include "crypto/base/hex.h"
#include "proto/statement/describe.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::cli {
namespace {

std::string id_of(const LoadedRequest& loaded) {
  return to_hex(statement::request_id(loaded.request.statement));
}

void print_fields(const Console& console, const LoadedRequest& loaded) {
  const Fields fields = fields_of(loaded, now_s());
  Json list = Json::array();
  for (const auto& [name, value] : fields) list.push_back({{"name", name}, {"value", value}});
  console.result(operations::formatted(fields),
                 {{"request", id_of(loaded)},
                  {"nonce", statement::token_nonce(loaded.statement)},
                  {"fields", list}});
}

void print_nonce(const Console& console, const LoadedRequest& loaded) {
  const std::string text = statement::token_nonce(loaded.statement);
  console.result(text + "\n", {{"request", id_of(loaded)}, {"nonce", text}});
}

void print_audience(const Console& console, const LoadedRequest& loaded) {
  const std::string text = statement::token_audience(statement::token_nonce(loaded.statement));
  console.result(text + "\n", {{"request", id_of(loaded)}, {"audience", text}});
}

Exit print_trust(const Console& console, const StoredTrust& stored) {
  const Signed& made = stored.made;
  std::string text = format_signed(made);
  if (is_crl(made.statement.kind))
    text += "`quorate revoke --renew --to DIR` writes it where servers read it\n";
  if (made.statement.kind == statement::Kind::bundle)
    text += "`quorate trust sign " + made.target.string() +
            "` publishes it, or says who else must sign\n";
  Json json = json_of(made.record, made.signature);
  json.update({{"kind", statement::title(made.statement.kind)}, {"written", made.target.string()}});
  console.result(text, json);
  return Exit::done;
}

CommandResult<Exit> run_send(const CompletionParams& params, const Common& common,
                             const Console& console) {
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Completion result, complete_request(client, params, std::move(loaded)));
  if (const auto* revoked = std::get_if<Revocation>(&result))
    return print_revocation(console, *revoked, {{"kind", title(statement::Kind::revocation)}});
  if (const auto* stored = std::get_if<StoredTrust>(&result)) return print_trust(console, *stored);
  if (const auto* certified = std::get_if<CertifyResult>(&result))
    return print(console, *certified);
  if (const auto* chain = std::get_if<PublishedChain>(&result)) return print(console, *chain);
  return print(console, std::get<Signed>(result));
}

CommandResult<Exit> run_approve(const ApprovalParams& params, const Common& common,
                                const Console& console) {
  QUORATE_TRY(const Approved approved, approve_request(common, console, params));
  const auto& [saved, approval, fingerprint] = approved;
  return print(console, saved,
               "approved by " + fingerprint + " until " + statement::utc(approval.expires) +
                   "\n  next: `quorate request sign " + saved.target.string() + "`\n",
               {{"request", to_hex(approval.request_id)},
                {"approved_by", fingerprint},
                {"time", approval.time},
                {"expires", approval.expires},
                {"shown", to_hex(approval.shown)}});
}

void add_request_file(CLI::App& command, Path& file) {
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, file);
}

// For a command that only reads a request, and prints something of it.
void add_reader(CLI::App& command, Chosen& chosen,
                void (*show)(const Console&, const LoadedRequest&)) {
  const auto common = add_common(command, Nodes::not_asked);
  const auto file = std::make_shared<Path>();
  add_request_file(command, *file);
  choose(command, chosen, common,
         [file, show](const Common&, const Console& console) -> CommandResult<Exit> {
           QUORATE_TRY(const LoadedRequest loaded, load_request(*file));
           show(console, loaded);
           return Exit::done;
         });
}

void add_send(CLI::App& request, Chosen& chosen) {
  CLI::App& command =
      add_command(request, "sign", "Send a saved request, and write the certificate or signature",
                  "  quorate request sign alice.request --nodes alpha,bravo -o alice-cert.pub");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<CompletionParams>();
  add_path(command,
           {"-o,--output",
            "where to write the result (default for NAME.request: NAME-cert.pub, NAME.pem or "
            "NAME.sig); - is standard output",
            "OUT"},
           arguments->written.output);
  add_path(
      command,
      {"--file", "for a release: the file that is signed; the signature goes beside it or into it",
       "SIGNED"},
      arguments->signed_file);
  add_release_options(command, arguments->written);
  add_credentials(command, arguments->credentials);
  add_recording(command, *common);
  add_flag(command, {"--force", "overwrite existing files"}, arguments->is_forced);
  add_request_file(command, arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_send(*arguments, all, console);
  });
}

}  // namespace

void add_request(CLI::App& program, Chosen& chosen) {
  CLI::App& request =
      add_group(program, "request", "Show or send a saved request",
                "  quorate sign --root files --save release.request release.tar.gz\n"
                "  quorate request show release.request");
  add_reader(add_command(request, "show", "Show every field of a request",
                         "  quorate request show alice.request"),
             chosen, print_fields);
  add_reader(
      add_command(request, "nonce", "Print the nonce that an ID token for this request must have",
                  "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
                  "  fetch-token --nonce \"$(quorate request nonce release.request)\" >token\n"
                  "  quorate request sign --token token release.request"),
      chosen, print_nonce);
  add_reader(
      add_command(request, "audience",
                  "Print the audience that a CI job's ID token for this request must have",
                  "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
                  "  kubectl create token release --audience=\"$(quorate request audience "
                  "release.request)\" >token\n"
                  "  quorate request sign --token token release.request"),
      chosen, print_audience);
  add_send(request, chosen);
}

void add_approve(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "approve", "Read a request that somebody else made, and approve it",
                  "  quorate approve alice.request\n"
                  "  adds your approval to the file; then `quorate request sign alice.request`");
  const auto common = add_common(command, Nodes::home);
  const auto arguments = std::make_shared<ApprovalParams>();
  add_path(command,
           {"--key",
            "the SSH key that signs your approval (default: `approver` or `requester` in the home)",
            "KEY"},
           arguments->key);
  add_text(command, {"--expires", "how long the approval stays valid, at most 7d", "P"},
           Need::optional, arguments->expires);
  add_path(
      command,
      {"-o,--output",
       "write the approved request here, and leave FILE as it is; - is standard output", "OUT"},
      arguments->output);
  add_path(
      command,
      {"--file", "approve only if the request is for the content of this file or folder of yours",
       "OWN"},
      arguments->own);
  add_flag(command, {"--yes", "approve without asking, for scripts"}, arguments->is_confirmed);
  add_request_file(command, arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_approve(*arguments, all, console);
  });
}

}  // namespace quorate::cli
