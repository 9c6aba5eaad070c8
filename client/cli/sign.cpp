// `quorate sign`: signs files and releases.

#include "client/cli/commands.h"
#include "client/cli/signing.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/releases/sign_files.h"
#include "client/operations/signing/job.h"

namespace quorate::cli {
namespace {

Exit print_cache(const Console& console, const std::string& root, const SignedCache& cache) {
  Json failed = Json::array();
  for (const auto& [file, result] : cache.failed) {
    failed.push_back(json_of(result.error()));
    failed.back()["file"] = file;
  }
  console.result(
      "store paths: " + std::to_string(cache.signed_now) + " signed, " +
          std::to_string(cache.signed_before) + " signed before" +
          (cache.not_signed == 0 ? "\n"
                                 : ", " + std::to_string(cache.not_signed) + " NOT signed\n"),
      {{"root", root},
       {"signed", cache.signed_now},
       {"signed_before", cache.signed_before},
       {"not_signed", cache.not_signed},
       {"failed", failed}});
  return cache.failed.empty() ? Exit::done : cache.failed.front().result.error().exit;
}

struct SignArguments {
  SignParams params;
  std::vector<std::string> namespaces;  // a list, so that an empty one is not taken for none
};

CommandResult<Exit> sign_and_print(Client& client, const SignArguments& arguments,
                                   const RequestParams& request, const Console& console) {
  SignParams params = arguments.params;
  params.request = request;
  const std::string& usual = client.defaults().name_space;
  if (!arguments.namespaces.empty()) {
    params.name_space = arguments.namespaces.front();
  } else if (!usual.empty() && usual != params.name_space) {
    QUORATE_TRY(const ceremony::EpochRecord root, client.root(request.root));
    if (root.purpose == purpose(statement::Kind::file)) params.name_space = usual;
  }
  QUORATE_TRY(const SignedFiles result, sign_files(client, params, print_each(console)));
  if (const auto* cache = std::get_if<SignedCache>(&result))
    return print_cache(console, params.request.root, *cache);
  return print(console, std::get<SigningResult>(result));
}

CommandResult<Exit> run_sign(const SignArguments& arguments, const Common& common,
                             const Console& console) {
  if (arguments.namespaces.size() > 1) return usage("--namespace is given twice");
  QUORATE_TRY(Client client, Client::open(common, console));
  return with_root(client, statement::Kind::file, arguments.params.request,
                   repeat_for(arguments.params.files), [&](const RequestParams& request) {
                     return sign_and_print(client, arguments, request, console);
                   });
}

}  // namespace

void add_release_options(CLI::App& command, ReleaseOptions& options) {
  add_path(command,
           {"--inline", "apt: where to write the clear-signed file (default: InRelease)", "OUT"},
           options.inline_output);
  add_text(command, {"--beside", "apt, sums: add a signature by this key of your gpg", "KEY"},
           Need::optional, options.beside);
  add_flag(command, {"--tauri", "minisign: write FILE.sig in the form that Tauri's updater reads"},
           options.is_for_tauri);
  add_text(command,
           {"--key-name", "nix: the key's name in trusted-public-keys (default: the root's name)",
            "NAME"},
           Need::optional, options.key_name);
}

void add_sign(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "sign", "Sign files or a release with a root",
      "  quorate sign --wait release.tar.gz\n"
      "  writes release.tar.gz.sig, which `ssh-keygen -Y verify` checks\n"
      "  quorate sign --root archive dists/stable/Release\n"
      "  writes InRelease and Release.gpg if the root has the purpose apt; the purposes git,\n"
      "  sums, rpm, minisign and nix have their own formats",
      "With several files, one failure does not stop the others, and the exit code is that of the "
      "first. Each file needs its own FIDO touch or ID token.");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<SignArguments>();
  SignParams* const params = &arguments->params;
  add_request_params(command, *common, params->request);
  add_repeated(
      command,
      {"-n,--namespace",
       "the namespace of the SSH signature, such as git (default: the home's, else file)", "NS"},
      arguments->namespaces);
  add_path(command,
           {"-o,--output", "where to write the signature (default: FILE.sig); - is standard output",
            "OUT"},
           params->written.output);
  add_release_options(command, params->written);
  add_text(command, {"--comment", "minisign: the trusted comment (default: file:NAME)", "TEXT"},
           Need::optional, params->comment);
  add_text(command,
           {"--app-version",
            "minisign: add this version to the comment, as Tauri's updater reads it", "VERSION"},
           Need::optional, params->app_version);
  add_text(command, {"--hash", "sums: sha512 makes SHA512SUMS (default: sha256)", "NAME"},
           Need::optional, params->hash, {"sha256", "sha512"});
  add_flag(command, {"--force", "overwrite existing files"}, params->request.is_forced);
  add_foreign_flags(
      command, {{"-Y", "this command only signs; check signatures with `ssh-keygen -Y verify`"},
                {"-f", "name the root that signs with --root NAME, and your own key with --key"},
                {"--format", "the root's purpose decides the format"},
                {"-U", "for a key in an agent, give --key its .pub file"},
                {"-O", "the hash is always sha512, and there are no other options"}});
  add_files(command, {"FILE", "the files to sign; - is standard input"}, params->files);
  const auto empty = watch_for_empty(command, {"--root"});
  choose(command, chosen, common,
         [arguments, empty](const Common& all, const Console& console) -> CommandResult<Exit> {
           QUORATE_CHECK(refuse_empty(*empty));
           return run_sign(*arguments, all, console);
         });
}

}  // namespace quorate::cli
