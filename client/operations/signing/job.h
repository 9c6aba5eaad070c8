// The steps that all signing operations share: ask for a statement and write its artifact, or only
// save the request; for one file or for several.

#pragma once

#include <functional>
#include <memory>

#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// Turns a signature into the file that stock tools read, or saves a request for later.
// The target "-" means no file: the caller takes the text from the result.

// For a certificate, a CRL or an SSH file signature. `comment` ends the line of an SSH certificate.
std::string artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                        const Signature& signature, const std::string& comment = "");

enum class Overwrite { no, yes };

// Fails with `usage` if the file exists and must stay; a private key always must. Call it before
// signing, so that no signature is made for nothing.
CommandResult<Done> check_target(const Path& path, Overwrite overwrite);
// Fails with `usage` if the target is one of the files that the command reads, by whatever name.
// Among those, "-" is standard input.
CommandResult<Done> check_is_no_input(const Path& target, std::vector<std::optional<Path>> inputs,
                                      const Credentials& credentials);
// Writes a file that everybody may read. `path` is not "-".
CommandResult<Done> write_public_file(std::string_view text, const Path& path, Overwrite overwrite);

// What a root signed, and where it went.
struct Signed {
  ceremony::EpochRecord record;
  statement::Statement statement;
  Signature signature;
  Path target;
  std::string artifact = {};             // empty if the signature went into an existing file
  std::optional<Path> inline_file = {};  // apt's InRelease
  std::optional<Path> list = {};         // the list of hashes that was signed
};
// Warns of nodes that lied or refused, and writes the artifact to its target.
CommandResult<Signed> write_out(const Observer& observer, Signed result, Overwrite overwrite);

struct SavedRequest {
  statement::Request request;
  Path target;
};
CommandResult<SavedRequest> save_request(SavedRequest saved, Overwrite overwrite);

// Whom to ask and how, whatever is asked for.
struct RequestParams {
  std::string root = {};
  std::string profile = {};
  std::string lifetime = {};  // a period; empty for the usual one
  Credentials credentials = {};
  std::optional<Path> save = {};  // write the request there, and send nothing
  bool is_forced = false;
  bool waits = false;  // for approvals, if the request needs them: pending_request.h
  // Without `lifetime`, it lives long enough for approvals: request_signature.h. Else an hour.
  bool may_need_approvals = false;
  bool looks_for_successor = false;  // for with_root() of job.h
  // The request expires then at the latest, so that nobody approves it after its caller has given
  // up.
  std::uint64_t deadline_s = UINT64_MAX;

  Overwrite overwrite() const { return is_forced ? Overwrite::yes : Overwrite::no; }
};
// new_statement(), with the profile and the life of `params`.
CommandResult<statement::Statement> statement_for(const ceremony::EpochRecord& record,
                                                  const RequestParams& params, statement::Kind kind,
                                                  statement::Body body,
                                                  std::uint64_t begin_s = now_s());

// A statement, and where its artifact goes.
struct SigningJob {
  statement::Statement statement;
  Path target;
  Overwrite overwrite;
  std::string comment = {};  // as for artifact_of()
  // If set, it writes the artifact in a format of its own.
  std::function<CommandResult<Signed>(CommandResult<Signature>)> finish = {};
};

struct FileResult {
  std::string file;
  CommandResult<Signed> result;
};
using SigningResult = std::variant<Signed, SavedRequest, std::vector<FileResult>>;

// Fails with `usage` if `params.waits` can't go with the other options.
CommandResult<Done> check_waiting(const Client& client, const RequestParams& params);

// Gives Signed, or with `params.save` a SavedRequest.
CommandResult<SigningResult> sign_or_save(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& params, const SigningJob& job);
// For a request that the requester's key has signed. Its ID token is fetched only now, because
// it may expire within minutes.
CommandResult<Signed> sign_prepared(Client& client, const ceremony::EpochRecord& record,
                                    const TokenSource& token, const SigningJob& job,
                                    statement::Request& request);

// The first option in use that works for only one file, or nothing. `output` is "-o" or the like,
// if given.
std::string option_for_one_file(const Client& client, const RequestParams& params,
                                const std::string& output);
// Fails with `usage` if there are several files and such an option, or standard input among them.
CommandResult<Done> check_several(const std::vector<std::string>& files, const std::string& option);
// The error, with the file's name in its message.
CommandError about_file(const std::string& file, CommandError error);

using OnSigned = std::function<void(const Signed&)>;
struct SeveralFiles {
  std::vector<std::string> files;
  std::function<CommandResult<SigningJob>(const Path& file)> prepare;
  OnSigned on_signed;  // called as soon as a file is written; may be empty
};
// Gives a FileResult for each file. The requester's key signs all requests at once. A file that
// fails is explained to the observer, and the others are still signed. All are sent
// before any is waited for.
CommandResult<SigningResult> sign_several(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& params, const SeveralFiles& several);

// The root of a command that names none: the home's default, or the root that has replaced it.

// Whether a command may be run a second time: not once it has used up its standard input, or has
// signed some of several files.
enum class Repeat { no, yes };
inline Repeat repeat_for(const std::vector<std::string>& files) {
  return files.empty() || (files.size() == 1 && files.front() != "-") ? Repeat::yes : Repeat::no;
}

// Calls `run` with the name of a root in its request. A root that `request` names is taken as it
// is; else it is the default for statements of this kind. When a successor has signed, it becomes
// the home's default. If it can't sign, `run` is repeated with the old root.
CommandResult<Exit> with_root(Client& client, statement::Kind kind, RequestParams request,
                              Repeat repeat,
                              const std::function<CommandResult<Exit>(const RequestParams&)>& run);

// Whether the nodes did not sign, so that another root might. A request that waits stays where it
// is.
bool is_refused_by_root(const CommandError& error);

// Asks whether a root has been replaced, while the connections do other work: the nodes' answers
// arrive together with their commitments.
class SuccessorQuery {
 public:
  // Nothing but a rpc::Signing may use the connections until finish().
  SuccessorQuery(Client& client, rpc::NodeConnections& quorum, const ceremony::EpochRecord& root);
  SuccessorQuery(const SuccessorQuery&) = delete;
  SuccessorQuery& operator=(const SuccessorQuery&) = delete;
  ~SuccessorQuery();

  // As agreed_successor(), but a failure is only a warning. Call it once.
  std::optional<ceremony::EpochRecord> finish();

 private:
  struct InFlight;
  Client& client_;
  rpc::NodeConnections& quorum_;
  const ceremony::EpochRecord& root_;
  std::unique_ptr<InFlight> asking_;
};

// What sign_or_save() fails with, before it has sent anything, if it finds the root replaced.
inline ErrorCode root_replaced() { return ErrorCode::from_text("root_replaced"); }

}  // namespace quorate::operations
