#include "client/operations/releases/release_input.h"

#include "client/home/mapped_file.h"
#include "client/operations/signing/file_digest.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/lower_case.h"
#include "proto/release/lines.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/release.h"

namespace quorate::operations {

namespace {

template <typename T>
CommandResult<T> in_file(const Path& file, Result<T> result) {
  if (result) return *std::move(result);
  const std::string name = file == "-" ? "standard input" : printable(file.string());
  return tl::unexpected(CommandError{Exit::usage, std::string(quorate::name(result.error().code)),
                                     name + ": " + result.error().message, ""});
}

CommandResult<ReleaseInput> text_input(statement::Kind kind, const Path& file, ByteView text) {
  QUORATE_CHECK(in_file(file, check_release_text(kind, text)));
  return ReleaseInput{statement::ReleaseText{Bytes(text.begin(), text.end())}, file};
}

CommandResult<std::string> sha256_in_hex(const Path& file) {
  QUORATE_TRY(const FileDigest digest, digest_file(file, {}, Hashed::sha256));
  return to_hex(ByteView(digest.hash).first(32));
}

// Also true for a list that would be refused: nobody wants a list that holds only the hash of a list.
bool is_meant_as_list(const Path& file) {
  const std::string name = in_upper_case(file.filename().string());
  if (name == "-" || name.ends_with("SUMS") || name.ends_with("SUMS.TXT") ||
      name.ends_with(".SHA256"))
    return true;
  const auto mapped = home::MappedFile::open(file);
  const std::string_view text = mapped ? quorate::text_of(mapped->bytes()) : "";
  return text.starts_with("SHA256 (") ||
         (text.size() > 64 && release::is_hex(text.substr(0, 64), 64) && text[64] == ' ');
}

CommandResult<ReleaseInput> minisign_input(const Path& file) {
  QUORATE_TRY(const FileDigest digest, digest_file(file, {}, Hashed::blake2b));
  const std::string comment = "file:" + printable(file.filename().string());
  return ReleaseInput{
      minisign::File{digest.hash, digest.size, comment.substr(0, minisign::comment_limit)}, file};
}

CommandResult<Done> other_content(const Path& file) {
  return tl::unexpected(CommandError{Exit::refused, "content_differs",
                                     file.string() + " is not what the request names",
                                     "`quorate request show` shows what the request names; find "
                                     "out why they differ before you approve or sign"});
}

}  // namespace

CommandResult<ReleaseInput> read_release(statement::Kind kind, const Path& file) {
  using statement::Kind;
  if (kind == Kind::minisign) return minisign_input(file);
  if (kind == Kind::sums && !is_meant_as_list(file)) return list_hashes({file});
  if (kind == Kind::rpm) {
    QUORATE_TRY(const home::MappedFile mapped, home::MappedFile::open(file));
    QUORATE_TRY(const release::RpmPackage package,
                in_file(file, release::split_rpm(mapped.bytes())));
    if (package.header.size() > statement::largest_statement) {
      return usage(file.string() + " has a header of more than 768 KiB, which is some 5,700 files",
                   "split the package");
    }
    return text_input(kind, file, package.header);
  }
  QUORATE_TRY(const std::string text, home::read_file(file, statement::largest_statement));
  if (kind == Kind::git && text.ends_with(" SIGNATURE-----\n"))
    return usage(file.string() + " is a tag that is signed already",
                 "`git tag -a` makes one that is not");
  if (kind != Kind::nix) return text_input(kind, file, bytes_of(text));
  QUORATE_TRY(nix::NarInfo narinfo, in_file(file, nix::parse_narinfo(text)));
  return ReleaseInput{std::move(narinfo.info), file};
}

CommandResult<ReleaseInput> list_hashes(const std::vector<std::string>& files) {
  const Path here = std::filesystem::current_path();
  const auto whole = [&](const std::string& file) { return (here / file).lexically_normal(); };
  Path folder = whole(files.front()).parent_path();
  for (const std::string& file : files) {
    if (!home::is_there(file))
      return usage(printable(file) + " is no file", "name the files to list, not their folders");
    while (*whole(file).lexically_relative(folder).begin() == "..") folder = folder.parent_path();
  }
  release::Sums sums;
  for (const std::string& file : files) {
    const std::string name = whole(file).lexically_relative(folder);
    if (name == sums_name || name == std::string(sums_name) + ".asc") continue;
    QUORATE_CHECK(in_file(file, release::check_listed_name(name)));
    sums.emplace(name, "");
  }
  if (sums.empty() || sums.size() > release::most_sums) {
    return usage("a list of hashes has 1 to 1,000 files, and these are " +
                 std::to_string(sums.size()));
  }
  for (auto& [name, hash] : sums) {
    QUORATE_TRY(hash, sha256_in_hex(folder / name));
  }
  const Path list = folder / sums_name;
  return text_input(statement::Kind::sums,
                    Path(files.front()).is_absolute() ? list : list.lexically_relative(here),
                    bytes_of(release::sums_text(sums)));
}

CommandResult<Done> check_same_content(const statement::Statement& statement, const Path& file) {
  using statement::Kind;
  if (const auto* named = std::get_if<statement::File>(&statement.body)) {
    QUORATE_TRY(const FileDigest own, digest_file(file, {}));
    return own.hash == named->sha512 && own.size == named->size ? Done{} : other_content(file);
  }
  if (!is_release(statement.kind) || statement.kind == Kind::openpgp_certificate) {
    return usage("--file is for requests that name a file, and this one is for: " +
                 std::string(title(statement.kind)));
  }
  std::error_code ignored;
  if (statement.kind == Kind::sums && std::filesystem::is_directory(file, ignored)) {
    for (const auto& [name, hash] : released_names(statement)) {
      if (!home::is_there(file / name)) return other_content(file / name);
      QUORATE_TRY(const std::string own, sha256_in_hex(file / name));
      if (own != hash) return other_content(file / name);
    }
    return Done{};
  }
  QUORATE_TRY(ReleaseInput own, read_release(statement.kind, file));
  if (auto* hashed = std::get_if<minisign::File>(&own.body))
    hashed->comment = std::get<minisign::File>(statement.body).comment;
  return own.body == statement.body ? Done{} : other_content(file);
}

}  // namespace quorate::operations
