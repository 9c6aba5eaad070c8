// quorate request: requests that were saved, shown in words or sent.

#include "client/cli/base/arguments.h"
#include "client/cli/base/signing.h"
#include "client/cli/revoke/deliver_trust.h"
#include "client/cli/root/certify.h"
#include "client/cli/sign/sign.h"
#include "client/home/request_file.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/releases/release_input.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/signing/artifact.h"
#include "client/operations/signing/saved_request.h"
#include "crypto/base/hex.h"
#include "proto/statement/release.h"
#include "proto/statement/to_be_signed.h"
#include "proto/statement/x509.h"

namespace quorate::cli {
namespace {

struct ShowArguments {
  Path file;
};

CommandResult<Exit> show(const ShowArguments& arguments, const Console& console) {
  QUORATE_TRY(const LoadedRequest loaded, load_request(arguments.file));
  const Fields fields = fields_of(loaded, now_s());
  Json list = Json::array();
  for (const auto& [name, value] : fields) list.push_back({{"name", name}, {"value", value}});
  console.result(formatted(fields),
                 {{"request", to_hex(statement::request_id(loaded.request.statement))},
                  {"nonce", statement::token_nonce(loaded.statement)},
                  {"fields", list}});
  return Exit::done;
}

CommandResult<Exit> nonce(const ShowArguments& arguments, const Console& console) {
  QUORATE_TRY(const LoadedRequest loaded, load_request(arguments.file));
  const std::string text = statement::token_nonce(loaded.statement);
  console.result(text + "\n", {{"request", to_hex(statement::request_id(loaded.request.statement))},
                               {"nonce", text}});
  return Exit::done;
}

CommandResult<Exit> audience(const ShowArguments& arguments, const Console& console) {
  QUORATE_TRY(const LoadedRequest loaded, load_request(arguments.file));
  const std::string text = statement::token_audience(statement::token_nonce(loaded.statement));
  console.result(text + "\n", {{"request", to_hex(statement::request_id(loaded.request.statement))},
                               {"audience", text}});
  return Exit::done;
}

struct SendArguments {
  Path file;
  std::optional<Path> signed_file;  // --file
  Credentials credentials;
  ReleaseOptions written;

  bool is_forced = false;

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};

// release.tar.request: release.tar.sig; alice.request: alice-cert.pub. What came from standard input
// goes to standard output. Of a release: the file that is signed.
Path target_of(const Path& file, const statement::Statement& statement) {
  if (file == "-") return file;
  Path stem = file;
  if (stem.extension() == ".request" || stem.extension() == ".req") stem.replace_extension();
  if (statement.kind == statement::Kind::apt) return stem.replace_filename("Release");
  if (statement.kind == statement::Kind::sums) return stem.replace_filename(sums_name);
  if (is_release(statement.kind)) return stem;
  if (is_x509(statement.kind))
    return stem.string() + (statement.kind == statement::Kind::crl ? ".crl" : ".pem");
  const bool is_certificate = std::holds_alternative<statement::SshCertificate>(statement.body);
  if (is_certificate) return stem.string() + "-cert.pub";
  return stem.string() + (statement.kind == statement::Kind::file ? ".sig" : ".json");
}

// What is added stays in the file: a token counts from when a node first saw these very bytes.
CommandResult<Done> complete(const Client& client, const SendArguments& arguments,
                             LoadedRequest& loaded) {
  const bool has_evidence = !loaded.request.evidence.empty();
  const bool is_to_add = arguments.credentials.key || arguments.credentials.token || !has_evidence;
  if (!is_to_add) return Done{};
  const request::Request before = loaded.request;
  QUORATE_CHECK(add_evidence(client, loaded.statement, arguments.credentials, loaded.request));
  if (loaded.request == before || arguments.file == "-") return Done{};
  QUORATE_CHECK(home::write_request(arguments.file, loaded.request, home::Existing::replace));
  return Done{};
}

CommandResult<Signature> complete_and_sign(Client& client, const ceremony::EpochRecord& record,
                                           const SendArguments& arguments, LoadedRequest& loaded) {
  QUORATE_CHECK(complete(client, arguments, loaded));
  return sign(client, record, loaded.statement, loaded.request,
              arguments.file == "-" ? std::nullopt : std::optional(arguments.file));
}

// The file beside or into which the signature goes. The repository may have moved on while the request waited.
CommandResult<Path> signed_file_of(const SendArguments& arguments,
                                   const statement::Statement& statement) {
  using statement::Kind;
  const Path file = arguments.signed_file.value_or(target_of(arguments.file, statement));
  const bool is_there = home::is_there(file);
  if (statement.kind == Kind::sums) {
    std::error_code ignored;
    if (file.filename() == sums_name) return file;  // the list is written there
    if (is_there || is_directory(file, ignored)) {
      QUORATE_CHECK(check_same_content(statement, file));
      if (!is_there) return file / sums_name;
      QUORATE_TRY(const ReleaseInput own, read_release(statement.kind, file));
      return own.file;
    }
  }
  const bool is_needed =
      arguments.signed_file || statement.kind == Kind::rpm || statement.kind == Kind::nix;
  if (is_needed && !is_there)
    return usage("there is no file " + file.string(),
                 "--file names the one that the request is for");
  if (is_there && file != arguments.file) QUORATE_CHECK(check_same_content(statement, file));
  return file;
}

CommandResult<Exit> send_release(Client& client, const ceremony::EpochRecord& record,
                                 const SendArguments& arguments, LoadedRequest& loaded) {
  QUORATE_TRY(const Path file, signed_file_of(arguments, loaded.statement));
  QUORATE_TRY(const WriteRelease write, prepare_release(client, record, loaded.statement, file,
                                                        arguments.written, arguments.overwrite()));
  CommandResult<Signature> signature = complete_and_sign(client, record, arguments, loaded);
  if (!signature) {
    return tl::unexpected(
        arguments.signed_file
            ? with_file_to_finish(signature.error(), file, arguments.written, arguments.overwrite())
            : signature.error());
  }
  QUORATE_TRY(const Signed made, write(*signature));
  return print(console_of(client), made);
}

CommandResult<Exit> send(const SendArguments& arguments, const Common& common,
                         const Console& console) {
  QUORATE_TRY(LoadedRequest loaded, load_request(arguments.file));
  const statement::Statement& statement = loaded.statement;
  if (statement.kind == statement::Kind::access) {
    return usage("this request is for an attestation: use `quorate attest`");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  const Path target = arguments.written.output.value_or(target_of(arguments.file, statement));
  const Overwrite overwrite = arguments.overwrite();
  const bool is_x509_root = statement.kind == statement::Kind::x509_root;
  const bool is_self_signature = statement.kind == statement::Kind::openpgp_certificate;
  const bool is_signed_release = is_release(statement.kind) && !is_self_signature;
  QUORATE_CHECK(check_release_options(arguments.written, statement.kind));
  if (arguments.signed_file && !is_signed_release)
    return usage("--file is for releases", "-o names the output");
  if (is_self_signature || is_x509_root ? arguments.written.output.has_value() : !is_signed_release)
    QUORATE_CHECK(check_target(target, overwrite));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(statement.root));
  if (record.root_id() != statement.root_id) {
    return command_error(
        Error{Code::unknown_root, "the request is for another root that is called " +
                                      statement.root + ": its key is " + to_hex(statement.root_id)},
        "make the request again, for the root that `quorate root show " + statement.root +
            "` shows");
  }
  if (is_signed_release) return send_release(client, record, arguments, loaded);
  QUORATE_TRY(const Signature signature, complete_and_sign(client, record, arguments, loaded));
  if (is_x509_root && !arguments.written.output) {
    QUORATE_TRY(const CertifiedX509Root root, publish_x509_root(client, record, loaded, signature));
    return print(console, root);
  }
  if (is_self_signature) {
    QUORATE_TRY(const CertifyResult result,
                add_self_signature(client, record, statement, signature, arguments.written.output,
                                   overwrite));
    return print(console, result);
  }
  if (statement::purpose(statement.kind) == "revocation" ||
      (statement.kind == statement::Kind::crl && !arguments.written.output) ||
      statement.kind == statement::Kind::bundle) {
    return deliver_trust(client, console, record, statement, signature, target);
  }
  const auto* certificate = std::get_if<statement::SshCertificate>(&statement.body);
  QUORATE_TRY(const Signed made,
              write_out(console,
                        {record, statement, signature, target,
                         artifact_of(record, statement, signature,
                                     certificate == nullptr ? "" : certificate->key_id)},
                        overwrite));
  return print(console, made);
}

void add_show_request(CLI::App& request, Chosen& chosen) {
  CLI::App& command = add_command(request, "show", "Show every field of a request",
                                  "  quorate request show alice.request");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<ShowArguments>();
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, arguments->file);
  choose(command, chosen, common,
         [arguments](const Common&, const Console& console) { return show(*arguments, console); });
}

void add_nonce(CLI::App& request, Chosen& chosen) {
  CLI::App& command =
      add_command(request, "nonce", "Print the nonce that an ID token for this request must have",
                  "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
                  "  fetch-token --nonce \"$(quorate request nonce release.request)\" >token\n"
                  "  quorate request sign --token token release.request");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<ShowArguments>();
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, arguments->file);
  choose(command, chosen, common,
         [arguments](const Common&, const Console& console) { return nonce(*arguments, console); });
}

void add_audience(CLI::App& request, Chosen& chosen) {
  CLI::App& command = add_command(
      request, "audience", "Print the audience that a CI job's ID token for this request must have",
      "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
      "  kubectl create token release --audience=\"$(quorate request audience release.request)\" "
      ">token\n"
      "  quorate request sign --token token release.request");
  const auto common = add_common(command, Nodes::not_asked);
  const auto arguments = std::make_shared<ShowArguments>();
  add_path(command, {"FILE", "the request file that --save wrote"}, Need::required,
           arguments->file);
  choose(command, chosen, common, [arguments](const Common&, const Console& console) {
    return audience(*arguments, console);
  });
}

void add_send(CLI::App& request, Chosen& chosen) {
  CLI::App& command =
      add_command(request, "sign", "Send a saved request, and write the certificate or signature",
                  "  quorate request sign alice.request --nodes alpha,bravo -o alice-cert.pub");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<SendArguments>();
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
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return send(*arguments, all, console);
  });
}

}  // namespace

void add_request(CLI::App& program, Chosen& chosen) {
  CLI::App& request =
      add_group(program, "request", "Show or send a saved request",
                "  quorate sign --root files --save release.request release.tar.gz\n"
                "  quorate request show release.request");
  add_show_request(request, chosen);
  add_nonce(request, chosen);
  add_audience(request, chosen);
  add_send(request, chosen);
}

}  // namespace quorate::cli
