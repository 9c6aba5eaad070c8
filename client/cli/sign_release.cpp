#include "client/cli/sign_release.h"

#include "proto/statement/release.h"

namespace quorate::cli {

std::vector<ForOneFile> SignArguments::for_one_file(const ClientOptions& common) const {
  return {{"-o", written.output.has_value()},
          {"--inline", written.inline_output.has_value()},
          {"--save", save.has_value()},
          {"--token", credentials.token.file.has_value()},
          {"--record", common.record.has_value()}};
}

CommandResult<Wanted> want_release(const Client& client, const ceremony::EpochRecord& record,
                                   const SignArguments& arguments, ReleaseInput input) {
  if (auto* hashed = std::get_if<minisign::File>(&input.body);
      hashed != nullptr && !arguments.comment.empty())
    hashed->comment = arguments.comment;
  QUORATE_TRY(const std::uint64_t life_s,
              life_of(arguments.life, arguments.save ? Sent::later : Sent::now));
  QUORATE_TRY(statement::Statement asked,
              new_statement(record, {*statement::release_kind(record.purpose), arguments.profile,
                                     life_s, std::move(input.body)}));
  Wanted wanted{std::move(asked), input.file};
  if (arguments.save) return wanted;
  QUORATE_TRY(WriteRelease write,
              prepare_release(client, record, wanted.statement, input.file, arguments.written));
  wanted.conclude = [write = std::move(write), file = input.file,
                     &arguments](CommandResult<Signature> signature) -> CommandResult<Delivered> {
    if (signature) return write(*signature);
    return tl::unexpected(
        with_file_to_finish(std::move(signature).error(), file, arguments.written));
  };
  return wanted;
}

CommandResult<Exit> sign_release(Client& client, const ceremony::EpochRecord& record,
                                 const SignArguments& arguments) {
  using statement::Kind;
  const Kind kind = *statement::release_kind(record.purpose);
  const std::vector<std::string>& files = arguments.files;
  const ReleaseOptions& written = arguments.written;
  if (arguments.name_space != "file")
    return usage("--namespace is for a root of purpose file, and " + record.root + " has " +
                 record.purpose);
  if (arguments.save && (written.output || written.inline_output || !written.beside.empty() ||
                         written.is_for_tauri || !written.key_name.empty())) {
    return usage("a request does not keep how its signature is to be written",
                 "say that to `quorate request sign`, not with --save");
  }
  const std::vector<ForOneFile> singular = arguments.for_one_file(client.options());
  if (kind != Kind::sums) QUORATE_CHECK(check_several(files, singular));
  if (kind == Kind::nix) {
    const auto given = std::ranges::find(singular, true, &ForOneFile::is_given);
    if (given == singular.end()) return sign_cache(client, record, arguments);
    if (!home::is_there(files.front())) return usage(given->option + " is for one .narinfo file");
  }
  if (kind != Kind::sums && files.size() > 1) {
    const auto prepare = [&](const Path& file) -> CommandResult<Wanted> {
      QUORATE_TRY(ReleaseInput one, read_release(kind, file));
      return want_release(client, record, arguments, std::move(one));
    };
    return sign_several(client, record, arguments.credentials,
                        {files, prepare, arguments.overwrite()});
  }
  if (arguments.save) QUORATE_CHECK(check_target(*arguments.save, arguments.overwrite()));
  QUORATE_TRY(ReleaseInput input,
              files.size() > 1 ? list_hashes(files) : read_release(kind, files.front()));
  QUORATE_TRY(const Wanted wanted, want_release(client, record, arguments, std::move(input)));
  if (arguments.save) {
    QUORATE_TRY(const request::Request request,
                make_request(client, wanted.statement, arguments.credentials));
    return save_request(client, request, *arguments.save, arguments.overwrite());
  }
  QUORATE_TRY(const Delivered delivered,
              wanted.conclude(sign(client, record, wanted.statement, arguments.credentials)));
  console_of(client).result(delivered.words, delivered.json);
  return Exit::done;
}

}  // namespace quorate::cli
