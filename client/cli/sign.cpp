// quorate sign: a signature over a file, which `ssh-keygen -Y verify` checks; releases are in
// sign_release.cpp.

#include <algorithm>

#include "client/cli/artifact.h"
#include "client/cli/base/arguments.h"
#include "client/cli/several_files.h"
#include "client/cli/sign_release.h"
#include "client/operations/signing/file_digest.h"
#include "proto/statement/release.h"

namespace quorate::cli {
namespace {

constexpr std::size_t label_limit = 255;

// Without -o: what comes from standard input goes to standard output.
Path signature_file(const SignArguments& arguments, const Path& file) {
  return arguments.written.output.value_or(file == "-" ? file : Path(file.string() + ".sig"));
}

// The file's name, as far as a statement can hold it: it is shown to people and signed by nobody.
std::string label_of(const Path& file) {
  std::string label = file == "-" ? "standard input" : file.filename().string();
  std::ranges::replace_if(
      label, [](char c) { return c < 0x20 || c > 0x7e; }, '?');
  return label.substr(0, label_limit);
}

std::function<void(std::uint64_t)> hashing_progress(const Console& console, const Path& file) {
  if (!console.shows_progress()) return {};
  return [&console, file, last = std::chrono::steady_clock::now()](std::uint64_t done) mutable {
    const auto now = std::chrono::steady_clock::now();
    if (now - last < std::chrono::seconds(1)) return;
    last = now;
    console.progress("hashing " + file.string() + ": " + std::to_string(done >> 20) + " MiB");
  };
}

CommandResult<statement::Statement> file_statement(const SignArguments& arguments, const Path& file,
                                                   const ceremony::EpochRecord& record,
                                                   const FileDigest& digest) {
  QUORATE_TRY(const std::uint64_t life_s,
              life_of(arguments.life, arguments.save ? Sent::later : Sent::now));
  return new_statement(
      record, {statement::Kind::file, arguments.profile, life_s,
               statement::File{arguments.name_space, digest.hash, digest.size, label_of(file)}});
}

CommandResult<Exit> sign_file(Client& client, const ceremony::EpochRecord& record,
                              const SignArguments& arguments) {
  const Path file = arguments.files.front();
  const Path target = arguments.save.value_or(signature_file(arguments, file));
  QUORATE_CHECK(check_target(target, arguments.overwrite()));
  QUORATE_TRY(const FileDigest digest,
              digest_file(file, hashing_progress(console_of(client), file)));
  QUORATE_TRY(const statement::Statement statement,
              file_statement(arguments, file, record, digest));
  if (arguments.save) {
    QUORATE_TRY(const request::Request request,
                make_request(client, statement, arguments.credentials));
    return save_request(client, request, target, arguments.overwrite());
  }
  QUORATE_TRY(const Signature signature, sign(client, record, statement, arguments.credentials));
  return deliver(client, record, statement, signature,
                 artifact_of(record, statement, signature, ""), target, arguments.overwrite());
}

// A mistake in the files goes before nodes that don't answer: a script must not try that again.
CommandResult<ceremony::EpochRecord> root_to_sign_with(Client& client,
                                                       const SignArguments& arguments) {
  CommandResult<ceremony::EpochRecord> record = client.root(arguments.root);
  if (record || arguments.files.size() > 1 || !arguments.written.key_name.empty()) return record;
  const Path file = arguments.files.front();
  QUORATE_CHECK(check_target(arguments.save.value_or(signature_file(arguments, file)),
                             arguments.overwrite()));
  if (file != "-") QUORATE_CHECK(digest_file(file, {}));
  return record;
}

CommandResult<Exit> sign_files(const SignArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_CHECK(life_of(arguments.life, Sent::now));
  QUORATE_TRY(const ceremony::EpochRecord record, root_to_sign_with(client, arguments));
  const statement::Kind kind =
      statement::release_kind(record.purpose).value_or(statement::Kind::file);
  QUORATE_CHECK(check_release_options(arguments.written, kind));
  if (!arguments.comment.empty() && kind != statement::Kind::minisign)
    return usage("--comment is for a root of purpose minisign");
  if (is_release(kind)) return sign_release(client, record, arguments);
  if (arguments.files.size() == 1) return sign_file(client, record, arguments);
  QUORATE_CHECK(check_several(arguments.files, arguments.for_one_file(common)));
  const auto prepare = [&](const Path& file) -> CommandResult<Wanted> {
    const Path target = signature_file(arguments, file);
    QUORATE_CHECK(check_target(target, arguments.overwrite()));
    QUORATE_TRY(const FileDigest digest, digest_file(file, hashing_progress(console, file)));
    QUORATE_TRY(statement::Statement statement, file_statement(arguments, file, record, digest));
    return Wanted{std::move(statement), target};
  };
  return sign_several(client, record, arguments.credentials,
                      {arguments.files, prepare, arguments.overwrite()});
}

}  // namespace

void add_sign(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "sign", "Have a file signed by a threshold of the root's nodes",
      "  quorate sign --root files --namespace file release.tar.gz\n"
      "  writes release.tar.gz.sig, which `ssh-keygen -Y verify` checks\n"
      "  quorate sign --root archive dists/stable/Release\n"
      "  with a root of purpose apt writes InRelease and Release.gpg; git, sums, rpm, minisign\n"
      "  and nix have their own formats");
  const auto common = add_common(command, Nodes::asked);
  const auto arguments = std::make_shared<SignArguments>();
  add_text(command, {"--root", "the root to sign with", "NAME"}, Need::required, arguments->root);
  add_text(command, {"-n,--namespace", "what the signature is for: file, git", "NS"},
           Need::optional, arguments->name_space);
  add_text(command, {"--profile", "the nodes' profile, where there are several", "NAME"},
           Need::optional, arguments->profile);
  add_path(command, {"-o,--output", "instead of FILE.sig; - is standard output", "OUT"},
           arguments->written.output);
  add_release_options(command, arguments->written);
  add_text(command, {"--comment", "minisign: the trusted comment; else file:NAME", "TEXT"},
           Need::optional, arguments->comment);
  add_credentials(command, arguments->credentials);
  add_recording(command, *common);
  add_saving(command, arguments->save, arguments->life, arguments->credentials);
  add_flag(command, {"--force", "overwrite what is there"}, arguments->written.is_forced);
  add_foreign_flags(
      command, {{"-Y", "this command signs, and `ssh-keygen -Y verify` checks what it makes"},
                {"-f", "the root's nodes sign, which --root NAME says; --key is the key that asks"},
                {"--format", "the purpose of the root says it"},
                {"-U", "--key takes a key that an agent holds, by its public half"},
                {"-O", "the hash is always sha512, and there is nothing else to choose"}});
  add_files(command, {"FILE", "the files to sign; - is standard input"}, arguments->files);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return sign_files(*arguments, all, console);
  });
}

}  // namespace quorate::cli
