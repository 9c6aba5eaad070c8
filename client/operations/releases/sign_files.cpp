#include "client/operations/releases/sign_files.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <set>

#include "client/home/files.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/signing/file_digest.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/release/apt.h"
#include "proto/release/rpm.h"
#include "proto/statement/cosign.h"
#include "proto/statement/kinds.h"
#include "proto/statement/release.h"

namespace quorate::operations {
namespace {

// The request's file, or else that of the SSH signature.
Path file_target(const SignParams& params, const Path& file) {
  const Path beside = file == "-" ? file : Path(file.string() + ".sig");
  return params.request.save.value_or(params.written.output.value_or(beside));
}

// The file's name, as far as a statement can hold it. People see it; the signature does not cover
// it.
std::string label_of(const Path& file) {
  std::string label = file == "-" ? "standard input" : file.filename().string();
  std::ranges::replace_if(label, [](char c) { return !is_printable(c); }, '?');
  return label.substr(0, statement::label_limit);
}

std::function<void(std::uint64_t)> hashing_progress(const Observer& observer, const Path& file) {
  return [&observer, file, last = std::chrono::steady_clock::now()](std::uint64_t done) mutable {
    const auto now = std::chrono::steady_clock::now();
    if (now - last < std::chrono::seconds(1)) return;
    last = now;
    observer.progress("hashing " + display(file) + ": " + std::to_string(done >> 20) + " MiB");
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
  if (fits_purpose(statement::Kind::cosign, record.purpose))
    return usage(
        "the root " + record.root + " signs only through cosign",
        "give `cosign sign` or `cosign attest-blob` the option --key quorate://" + record.root);
  const ReleaseOptions& written = params.written;
  QUORATE_CHECK(check_release_options(written, kind));
  if (!params.comment.empty() && kind != statement::Kind::minisign)
    return usage("--comment is for a root of purpose minisign");
  if (!params.app_version.empty() && kind != statement::Kind::minisign)
    return usage("--app-version is for a root of purpose minisign");
  if (!params.hash.empty() &&
      (kind != statement::Kind::sums || std::ranges::all_of(params.files, is_meant_as_list)))
    return usage(
        "--hash is only for a root of purpose sums, when it makes a new list of hashes from the "
        "given files",
        "leave --hash out");
  if (!is_release(kind)) return Done{};
  if (params.name_space != "file")
    return usage("--namespace is for a root of purpose file, and " + record.root + " has " +
                 record.purpose);
  if (params.request.save && (written.output || written.inline_output || !written.beside.empty() ||
                              written.is_for_tauri || !written.key_name.empty())) {
    return usage(
        "a saved request does not record how its signature is to be written",
        "give -o, --inline, --beside, --tauri and --key-name to `quorate request sign` instead");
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
      return usage(
          "--app-version takes one word, and the comment must have no `version:` field, even with "
          "the same version; remove the space or that field");
    comment += "\tversion:" + params.app_version;
  } else if (params.written.is_for_tauri && !has_version &&
             comment.find(" version:") != std::string::npos) {
    client.observer().warn(
        "the signature's comment has `version:` after a space, where Tauri's updater does not find "
        "it; take it out of --comment, and sign with --app-version");
  }
  return Done{};
}

// InRelease and Release.gpg share one signature. A saved request may become both.
bool may_become_inline(const SignParams& params, const Path& file) {
  return file != "-" && (!params.written.output || params.written.inline_output);
}

// One run of ssh-keygen signs so many requests; no more are held in memory.
constexpr std::size_t paths_together = 500;
// Half of the connections that a node allows one client.
constexpr std::size_t max_lanes = 4;
// A node gives one person 6,000 signatures in any minute.
constexpr std::size_t groups_per_minute = 11;

CommandResult<std::vector<Path>> find_narinfos(const std::vector<std::string>& locations) {
  std::vector<Path> files;
  for (const std::string& location : locations) {
    const Path path = location.starts_with("file://") ? location.substr(7) : location;
    if (home::is_there(path)) {
      files.push_back(path);
      continue;
    }
    if (!home::is_there(path / "nix-cache-info")) {
      return usage(location + " is neither a .narinfo nor a folder with nix-cache-info",
                   "`nix copy --to file:///FOLDER` makes a cache");
    }
    std::error_code failed;
    for (std::filesystem::directory_iterator at(path, failed), end; at != end;
         at.increment(failed)) {
      if (at->path().extension() == ".narinfo") files.push_back(at->path());
    }
    if (failed)
      return command_error({Code::io, "can't list " + location + ": " + failed.message()});
  }
  std::ranges::sort(files);
  files.erase(std::unique(files.begin(), files.end()), files.end());
  return files;
}

bool has_signature(const Path& file, const std::string& key_name, const ed25519::Point& key) {
  const auto narinfo =
      nix::parse_narinfo(home::read_file(file, statement::largest_statement).value_or(""));
  return narinfo && std::ranges::any_of(narinfo->signatures, [&](const nix::Named& named) {
           return named.name == key_name &&
                  ed25519::verifies(key, bytes_of(fingerprint(narinfo->info)), named.bytes);
         });
}

// Signs a Nix binary cache, with one request for each store path. Each .narinfo is replaced
// atomically, so the next run continues one that was interrupted.
class CacheSigner {
 public:
  CacheSigner(Client& client, const ceremony::EpochRecord& record, const SignParams& params)
      : client_(client), record_(record), params_(params) {}

  CommandResult<Done> sign_all(std::span<const Path> files) {
    QUORATE_TRY(rpc::NodeConnections* const quorum, client_.quorum());
    while (lanes_.size() + 1 < std::min(max_lanes, files.size())) {
      QUORATE_TRY(Client lane, Client::open(client_.options(), client_.observer()));
      QUORATE_TRY(rpc::NodeConnections* const its_own, lane.quorum());
      its_own->expect_several_signings();
      quorum->expect_several_signings();
      lanes_.push_back(std::move(lane));
    }
    std::vector<std::uint64_t> ended_ms;
    while (!files.empty() && !is_hopeless_) {
      client_.observer().progress(std::to_string(files.size()) + " store paths left");
      if (ended_ms.size() >= groups_per_minute) {
        const std::uint64_t ago_ms =
            rpc::NodeConnections::now_ms() - ended_ms[ended_ms.size() - groups_per_minute];
        if (ago_ms < 60'000) quorum->run_for(rpc::Milliseconds(60'000 - ago_ms));
      }
      const auto group = files.first(std::min(files.size(), paths_together));
      QUORATE_CHECK(sign_group(group));
      files = files.subspan(group.size());
      ended_ms.push_back(rpc::NodeConnections::now_ms());
    }
    return Done{};
  }

  const SignedCache& result() const { return result_; }

 private:
  void note_failure(const Path& file, CommandError error) {
    error = about_file(file, std::move(error));
    client_.observer().explain(error);
    result_.failed.push_back({file, Unexpected(std::move(error))});
  }

  CommandResult<Done> add(const Path& file) {
    QUORATE_TRY(ReleaseInput input, read_release(statement::Kind::nix, file));
    QUORATE_TRY(SigningJob job, release_job(client_, record_, params_, std::move(input)));
    QUORATE_TRY(statement::Request request,
                make_request(client_, job.statement, {.is_left_out = true}));
    jobs_.push_back(std::move(job));
    requests_.push_back(std::move(request));
    return Done{};
  }

  // Whether every other path would fail in the same way.
  static bool concerns_all(const CommandError& error) {
    return error.code != CommandCode::pending &&
           std::ranges::count(error.nodes, Code::field_not_allowed, &NodeOutcome::code) == 0;
  }

  CommandResult<Done> sign_group(std::span<const Path> files) {
    jobs_.clear();
    requests_.clear();
    for (const Path& file : files) {
      if (CommandResult<Done> added = add(file); !added)
        note_failure(file, std::move(added).error());
    }
    QUORATE_CHECK(add_key_evidence(client_, params_.request.credentials, requests_));
    std::vector<std::optional<CommandResult<Signed>>> outcomes(jobs_.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&](Client& lane) {
      for (std::size_t i = next++; i < jobs_.size() && !is_hopeless_; i = next++) {
        const auto& outcome = outcomes[i].emplace(sign_prepared(
            lane, record_, params_.request.credentials.token, jobs_[i], requests_[i]));
        if (!outcome && concerns_all(outcome.error())) is_hopeless_ = true;
      }
    };
    std::vector<std::future<void>> others;
    others.reserve(lanes_.size());
    for (Client& lane : lanes_)
      others.push_back(std::async(std::launch::async, work, std::ref(lane)));
    work(client_);
    for (std::future<void>& other : others) other.get();
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      if (!outcomes[i]) continue;
      if (*outcomes[i]) {
        ++result_.signed_now;
      } else {
        note_failure(jobs_[i].target, outcomes[i]->error());
      }
    }
    return Done{};
  }

  Client& client_;
  const ceremony::EpochRecord& record_;
  const SignParams& params_;
  std::vector<Client> lanes_;     // beside client_: each has connections and a thread of its own
  std::vector<SigningJob> jobs_;  // of the group under way
  std::vector<statement::Request> requests_;
  std::atomic<bool> is_hopeless_ = false;
  SignedCache result_;
};

template <typename T>
CommandResult<T> in_file(const Path& file, Result<T> result) {
  if (result) return *std::move(result);
  const std::string name = file == "-" ? "standard input" : printable(file.string());
  return Unexpected(
      CommandError{Exit::usage, result.error().code, name + ": " + result.error().message, ""});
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
  return Unexpected(CommandError{Exit::refused, CommandCode::content_differs,
                                 display(file) + " is not what the request names",
                                 "`quorate request show` shows what the request names; find "
                                 "out why they differ before you approve or sign"});
}

// The list of these files, in the deepest folder that holds them all. It leaves out SHA256SUMS,
// SHA512SUMS and their signatures.
CommandResult<ReleaseInput> list_hashes(const std::vector<std::string>& files,
                                        HashFunction function) {
  const Path here = std::filesystem::current_path();
  const auto whole = [&](const std::string& file) { return (here / file).lexically_normal(); };
  Path folder = whole(files.front()).parent_path();
  for (const std::string& file : files) {
    if (!home::is_there(file))
      return usage(printable(file) + " is not a file, or does not exist",
                   "name the files to list, not their folders");
    while (*whole(file).lexically_relative(folder).begin() == "..") folder = folder.parent_path();
  }
  std::set<std::string> names;
  for (const std::string& file : files) {
    const std::string name = whole(file).lexically_relative(folder);
    if (is_own_list(name)) continue;
    QUORATE_CHECK(in_file(file, release::listed_name(name)));
    names.insert(name);
  }
  if (names.empty() || names.size() > release::max_sums) {
    return usage("a list of hashes must have 1 to 1,000 files, not " +
                 std::to_string(names.size()) +
                 "; SHA256SUMS, SHA512SUMS and their signatures are not counted");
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

// Signs every .narinfo that the root has not signed yet. Calls the observer from several threads.
CommandResult<SignedCache> sign_cache(Client& client, const ceremony::EpochRecord& record,
                                      const SignParams& params) {
  if (params.request.credentials.is_left_out)
    return usage("--unsigned works only with --save, for one .narinfo file at a time");
  QUORATE_TRY(const std::string key_name, nix_key_name(client, record, params.written.key_name));
  QUORATE_TRY(std::vector<Path> files, find_narinfos(params.files));
  const std::size_t before = std::erase_if(
      files, [&](const Path& file) { return has_signature(file, key_name, record.group_key()); });
  CacheSigner signer(client, record, params);
  if (!files.empty()) QUORATE_CHECK(signer.sign_all(files));
  SignedCache out = signer.result();
  out.signed_before = before;
  out.not_signed = files.size() - out.signed_now;
  return out;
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
  QUORATE_TRY(statement::Statement statement,
              statement_for(record, params.request, statement::Kind::file, body));
  return SigningJob{std::move(statement), target, params.request.overwrite()};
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
  QUORATE_TRY(statement::Statement statement,
              release_statement(record, params.request, std::move(input.body)));
  SigningJob job{std::move(statement), input.file, params.request.overwrite()};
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
  QUORATE_CHECK(parse_request_lifetime(params.request.lifetime, Sent::now));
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
    return usage((for_one.empty() ? "--wait" : for_one) +
                 " is for one .narinfo file, not for a whole Nix cache, and the given path is a "
                 "folder or does not exist");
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
  QUORATE_TRY(auto result, sign_or_save(client, record, params.request, job));
  if (!params.request.save) warn_of_ended_key(client, record);
  return result;
}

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
      return usage(display(file) + " has a header of more than 768 KiB, which is about 5,700 files",
                   "split the package");
    }
    return text_input(kind, file, package.header);
  }
  QUORATE_TRY(const std::string text, home::read_file(file, statement::largest_statement));
  if (kind == Kind::git && text.ends_with(" SIGNATURE-----\n"))
    return usage(display(file) + " is a tag that is signed already",
                 "`git tag -a` makes one that is not");
  if (kind != Kind::nix) return text_input(kind, file, bytes_of(text));
  QUORATE_TRY(nix::NarInfo narinfo, in_file(file, nix::parse_narinfo(text)));
  return ReleaseInput{std::move(narinfo.info), file};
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
  if (const auto* cosign = std::get_if<statement::Cosign>(&statement.body)) {
    QUORATE_TRY(const statement::CosignContents contents, parse_cosign(*cosign));
    if (contents.subjects.size() > 1)
      return usage("this request has " + std::to_string(contents.subjects.size()) +
                       " subjects, and --file can check only one",
                   "compare every digest yourself, and approve without --file");
    QUORATE_TRY(const std::string hash, hash_in_hex(file, HashFunction::sha256));
    return hash == contents.subjects.front().sha256 ? Done{} : other_content(file);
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
