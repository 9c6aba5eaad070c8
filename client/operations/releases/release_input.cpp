#include "client/operations/releases/release_input.h"

#include <set>

#include "client/home/mapped_file.h"
#include "client/operations/signing/file_digest.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/lower_case.h"
#include "platform/text/split.h"
#include "platform/text/utf8.h"
#include "proto/release/apt.h"
#include "proto/release/repomd.h"
#include "proto/release/rpm.h"
#include "proto/statement/release.h"

namespace quorate::operations {

namespace {

template <typename T>
CommandResult<T> in_file(const Path& file, Result<T> result) {
  if (result) return *std::move(result);
  const std::string name = file == "-" ? "standard input" : printable(file.string());
  return Unexpected(CommandError{Exit::usage, std::string(quorate::name(result.error().code)),
                                 name + ": " + result.error().message, ""});
}

CommandResult<ReleaseInput> text_input(statement::Kind kind, const Path& file, ByteView text) {
  QUORATE_CHECK(in_file(file, check_release_text(kind, text)));
  return ReleaseInput{statement::ReleaseText{Bytes(text.begin(), text.end())}, file};
}

CommandResult<std::string> hash_in_hex(const Path& file, HashFunction function) {
  const bool is_short = function == HashFunction::sha256;
  QUORATE_TRY(const FileDigest digest,
              digest_file(file, {}, is_short ? Hashed::sha256 : Hashed::sha512));
  return to_hex(ByteView(digest.hash).first(is_short ? 32 : 64));
}

// Of a statement of the kind `sums`.
std::vector<release::ListedFile> listed_in(const statement::Statement& statement) {
  return release::parse_sums(release_text(statement))->files;
}

// Whether `is_so` holds for the first bytes of the file.
bool begins_so(const Path& file, bool (*is_so)(std::string_view)) {
  const auto mapped = home::MappedFile::open(file);
  return mapped && is_so(quorate::text_of(mapped->bytes()).substr(0, 8192));
}

bool is_own_list(const std::string& name) {
  return std::ranges::count(split("SHA256SUMS SHA256SUMS.asc SHA512SUMS SHA512SUMS.asc", ' '),
                            std::string_view(name)) > 0;
}

CommandResult<ReleaseInput> minisign_input(const Path& file) {
  QUORATE_TRY(const FileDigest digest, digest_file(file, {}, Hashed::blake2b));
  return ReleaseInput{
      minisign::File{digest.hash, digest.size, "file:" + utf8::printable(file.filename().string())},
      file};
}

CommandResult<Done> other_content(const Path& file) {
  return Unexpected(CommandError{Exit::refused, "content_differs",
                                 file.string() + " is not what the request names",
                                 "`quorate request show` shows what the request names; find "
                                 "out why they differ before you approve or sign"});
}

}  // namespace

std::string sums_name(HashFunction function) {
  return function == HashFunction::sha256 ? "SHA256SUMS" : "SHA512SUMS";
}

std::string sums_name(const statement::Statement& statement) {
  return sums_name(listed_in(statement).front().function);
}

bool is_meant_as_list(const Path& file) {
  const std::string name = in_upper_case(file.filename().string());
  for (const std::string_view ending :
       split("SUMS SUMS.TXT .MD5 .SHA1 .SHA256 .SHA384 .SHA512 .SHA256SUM .SHA512SUM", ' ')) {
    if (name.ends_with(ending)) return true;
  }
  return name == "-" || begins_so(file, release::looks_like_sums);
}

CommandResult<ReleaseInput> read_release(statement::Kind kind, const Path& file,
                                         HashFunction function) {
  using statement::Kind;
  if (kind == Kind::minisign) return minisign_input(file);
  if (kind == Kind::sums && !is_meant_as_list(file)) return list_hashes({file}, function);
  if (kind == Kind::rpm && begins_so(file, release::looks_like_repomd)) kind = Kind::repomd;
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

CommandResult<ReleaseInput> list_hashes(const std::vector<std::string>& files,
                                        HashFunction function) {
  const Path here = std::filesystem::current_path();
  const auto whole = [&](const std::string& file) { return (here / file).lexically_normal(); };
  Path folder = whole(files.front()).parent_path();
  for (const std::string& file : files) {
    if (!home::is_there(file))
      return usage(printable(file) + " is no file", "name the files to list, not their folders");
    while (*whole(file).lexically_relative(folder).begin() == "..") folder = folder.parent_path();
  }
  std::set<std::string> names;
  for (const std::string& file : files) {
    const std::string name = whole(file).lexically_relative(folder);
    if (is_own_list(name)) continue;
    QUORATE_CHECK(in_file(file, release::listed_name(name)));
    names.insert(name);
  }
  if (names.empty() || names.size() > release::most_sums) {
    return usage("a list of hashes has 1 to 1,000 files, and these are " +
                 std::to_string(names.size()));
  }
  std::vector<release::ListedFile> sums;
  for (const std::string& name : names) {
    QUORATE_TRY(std::string hash, hash_in_hex(folder / name, function));
    sums.push_back({name, function, std::move(hash)});
  }
  const Path list = folder / sums_name(function);
  return text_input(statement::Kind::sums,
                    Path(files.front()).is_absolute() ? list : list.lexically_relative(here),
                    bytes_of(release::sums_text(sums)));
}

CommandResult<Done> check_unchanged(const statement::Statement& statement, const Path& file) {
  // A list of hashes may be one that is still to be written.
  if (statement.kind == statement::Kind::sums || file == "-" || !home::is_there(file))
    return Done{};
  return check_same_content(statement, file);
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
    for (const auto& [name, function, hash] : listed_in(statement)) {
      if (!home::is_there(file / name)) return other_content(file / name);
      QUORATE_TRY(const std::string own, hash_in_hex(file / name, function));
      if (own != hash) return other_content(file / name);
    }
    return Done{};
  }
  const HashFunction function =
      statement.kind == Kind::sums ? listed_in(statement).front().function : HashFunction::sha256;
  QUORATE_TRY(ReleaseInput own, read_release(statement.kind, file, function));
  if (statement.kind == Kind::apt &&
      release::without_trailing_blanks(quorate::text_of(
          std::get<statement::ReleaseText>(own.body).text)) == release_text(statement))
    return Done{};
  if (auto* hashed = std::get_if<minisign::File>(&own.body))
    hashed->comment = std::get<minisign::File>(statement.body).comment;
  return own.body == statement.body ? Done{} : other_content(file);
}

}  // namespace quorate::operations
