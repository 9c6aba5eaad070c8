#include "client/operations/releases/sign_files.h"

#include "client/operations/releases/release_key.h"

#include <algorithm>

#include "client/operations/signing/file_digest.h"
#include "crypto/base/printable.h"
#include "proto/release/apt.h"
#include "proto/release/repomd.h"
#include "proto/statement/form.h"
#include "proto/statement/release.h"

namespace quorate::operations {
namespace {

// The request's file, or else that of the SSH signature.
Path file_target(const SignParams& params, const Path& file) {
  const Path beside = file == "-" ? file : Path(file.string() + ".sig");
  return params.request.save.value_or(params.written.output.value_or(beside));
}

// The file's name, as far as a statement can hold it. People see it; the signature does not cover it.
std::string label_of(const Path& file) {
  std::string label = file == "-" ? "standard input" : file.filename().string();
  std::ranges::replace_if(
      label, [](char c) { return !is_printable(c); }, '?');
  return label.substr(0, statement::label_limit);
}

std::function<void(std::uint64_t)> hashing_progress(const Observer& observer, const Path& file) {
  return [&observer, file, last = std::chrono::steady_clock::now()](std::uint64_t done) mutable {
    const auto now = std::chrono::steady_clock::now();
    if (now - last < std::chrono::seconds(1)) return;
    last = now;
    observer.progress("hashing " + file.string() + ": " + std::to_string(done >> 20) + " MiB");
  };
}

// A mistake in the files is reported rather than silent nodes, so that a script does not try again.
CommandResult<ceremony::EpochRecord> root_to_sign_with(Client& client, const SignParams& params) {
  CommandResult<ceremony::EpochRecord> record = client.root(params.request.root);
  if (record || params.files.size() > 1 || !params.written.key_name.empty()) return record;
  const Path file = params.files.front();
  QUORATE_CHECK(check_target(file_target(params, file), params.request.overwrite()));
  if (file != "-") QUORATE_CHECK(digest_file(file, {}));
  return record;
}

CommandResult<Done> check_sign_params(const SignParams& params, const ceremony::EpochRecord& record,
                                      statement::Kind kind) {
  const ReleaseOptions& written = params.written;
  QUORATE_CHECK(check_release_options(written, kind));
  if (!params.comment.empty() && kind != statement::Kind::minisign)
    return usage("--comment is for a root of purpose minisign");
  if (!params.app_version.empty() && kind != statement::Kind::minisign)
    return usage("--app-version is for a root of purpose minisign");
  if (!params.hash.empty() &&
      (kind != statement::Kind::sums || std::ranges::all_of(params.files, is_meant_as_list)))
    return usage("--hash is for files that a root of purpose sums is to list");
  if (!is_release(kind)) return Done{};
  if (params.name_space != "file")
    return usage("--namespace is for a root of purpose file, and " + record.root + " has " +
                 record.purpose);
  if (params.request.save && (written.output || written.inline_output || !written.beside.empty() ||
                              written.is_for_tauri || !written.key_name.empty())) {
    return usage("a saved request does not record how its signature is to be written",
                 "give those options to `quorate request sign` instead");
  }
  return Done{};
}

CommandResult<Done> set_comment(const Client& client, const SignParams& params,
                                std::string& comment) {
  if (!params.comment.empty()) comment = params.comment;
  // Tauri's updater splits the comment at tabs.
  const bool has_version = ("\t" + comment).find("\tversion:") != std::string::npos;
  if (!params.app_version.empty()) {
    if (has_version || params.app_version.find_first_of(" \t") != std::string::npos)
      return usage("--app-version takes one word, and the comment must name no other version");
    comment += "\tversion:" + params.app_version;
  } else if (params.written.is_for_tauri && !has_version &&
             comment.find(" version:") != std::string::npos) {
    client.observer().warn(
        "Tauri's updater does not find a version behind a blank: give it with --app-version");
  }
  return Done{};
}

// InRelease and Release.gpg share one signature. A saved request may become both.
bool may_become_inline(const SignParams& params, const Path& file) {
  return file != "-" && (!params.written.output || params.written.inline_output);
}

}  // namespace

CommandResult<statement::Statement> release_statement(const ceremony::EpochRecord& record,
                                                      const RequestParams& request,
                                                      statement::Body body) {
  using statement::Kind;
  Kind kind = *statement::release_kind(record.purpose);
  std::uint64_t begin_s = now_s();
  if (const auto* signed_text = std::get_if<statement::ReleaseText>(&body)) {
    const std::string_view text = quorate::text_of(signed_text->text);
    if (kind == Kind::rpm && release::looks_like_repomd(text)) kind = Kind::repomd;
    if (kind == Kind::apt) {
      // The machine that made it may be a little ahead, and nodes take a request that is.
      const Result<release::AptRelease> apt = release::parse_apt(text);
      if (apt && apt->date <= begin_s + statement::clock_skew_s)
        begin_s = std::max(begin_s, apt->date);
    }
  }
  return statement_for(record, request, kind, std::move(body), begin_s);
}

CommandResult<SigningJob> file_job(const Client& client, const ceremony::EpochRecord& record,
                                   const SignParams& params, const Path& file) {
  const Path target = file_target(params, file);
  QUORATE_CHECK(check_target(target, params.request.overwrite()));
  QUORATE_TRY(const FileDigest digest,
              digest_file(file, hashing_progress(client.observer(), file)));
  const statement::File body{params.name_space, digest.hash, digest.size, label_of(file)};
  QUORATE_TRY(statement::Statement asked,
              statement_for(record, params.request, statement::Kind::file, body));
  return SigningJob{std::move(asked), target, params.request.overwrite()};
}

CommandResult<SigningJob> release_job(const Client& client, const ceremony::EpochRecord& record,
                                      const SignParams& params, ReleaseInput input) {
  if (auto* const hashed = std::get_if<minisign::File>(&input.body))
    QUORATE_CHECK(set_comment(client, params, hashed->comment));
  if (record.purpose == purpose(statement::Kind::apt) && may_become_inline(params, input.file)) {
    Bytes& text = std::get<statement::ReleaseText>(input.body).text;
    const std::string trimmed = release::without_trailing_blanks(quorate::text_of(text));
    text.assign(trimmed.begin(), trimmed.end());
  }
  QUORATE_TRY(statement::Statement asked,
              release_statement(record, params.request, std::move(input.body)));
  SigningJob job{std::move(asked), input.file, params.request.overwrite()};
  if (params.request.save) return job;
  QUORATE_TRY(WriteRelease write, prepare_release(client, record, job.statement, input.file,
                                                  params.written, job.overwrite));
  job.finish = [write = std::move(write), file = input.file, written = params.written,
                overwrite = job.overwrite,
                waited_for = params.request.waits ? std::optional(job.statement) : std::nullopt](
                   CommandResult<Signature> signature) -> CommandResult<Signed> {
    if (signature && waited_for) QUORATE_CHECK(check_unchanged(*waited_for, file));
    if (signature) return write(*signature);
    return Unexpected(with_file_to_finish(std::move(signature).error(), file, written, overwrite));
  };
  return job;
}

CommandResult<SignedFiles> sign_files(Client& client, const SignParams& params,
                                      const OnSigned& on_signed) {
  using statement::Kind;
  const std::vector<std::string>& files = params.files;
  if (files.empty()) return usage("there is no file to sign");
  QUORATE_CHECK(life_of(params.request.life, Sent::now));
  QUORATE_TRY(const ceremony::EpochRecord record, root_to_sign_with(client, params));
  const Kind kind = statement::release_kind(record.purpose).value_or(Kind::file);
  QUORATE_CHECK(check_sign_params(params, record, kind));
  const char* const output = params.written.output          ? "-o"
                             : params.written.inline_output ? "--inline"
                                                            : "";
  const std::string for_one = option_for_one_file(client, params.request, output);
  // Several lists are signed each as it is.
  const bool is_one_list =
      kind == Kind::sums && files.size() > 1 && !std::ranges::all_of(files, is_meant_as_list);
  if (!is_one_list) QUORATE_CHECK(check_several(files, for_one));
  if (kind == Kind::nix && for_one.empty() && !params.request.waits)
    return sign_cache(client, record, params);
  if (kind == Kind::nix && !home::is_there(files.front()))
    return usage((for_one.empty() ? "--wait" : for_one) + " is for one .narinfo file");
  const auto function = params.hash == "sha512" ? HashFunction::sha512 : HashFunction::sha256;
  const auto prepare = [&](const Path& file) -> CommandResult<SigningJob> {
    if (kind == Kind::file) return file_job(client, record, params, file);
    if (const auto& save = params.request.save)  // before standard input is used up
      QUORATE_CHECK(check_target(*save, params.request.overwrite()));
    QUORATE_TRY(ReleaseInput input,
                is_one_list ? list_hashes(files, function) : read_release(kind, file, function));
    return release_job(client, record, params, std::move(input));
  };
  if (files.size() > 1 && !is_one_list) {
    QUORATE_TRY(auto several,
                sign_several(client, record, params.request, {files, prepare, on_signed}));
    warn_of_ended_key(client, record);
    return several;
  }
  QUORATE_TRY(const SigningJob job, prepare(files.front()));
  QUORATE_TRY(auto one, sign_or_save(client, record, params.request, job));
  if (!params.request.save) warn_of_ended_key(client, record);
  return one;
}

}  // namespace quorate::operations
