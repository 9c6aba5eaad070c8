#include "client/operations/signing/job.h"

#include <algorithm>
#include <array>

#include "client/home/request_file.h"
#include "client/operations/base/successor.h"
#include "client/operations/signing/pending_request.h"
#include "client/rpc/round.h"
#include "crypto/base/invariant.h"
#include "platform/text/display.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

bool is_pending(const CommandResult<Signature>& outcome) {
  return !outcome && outcome.error().code == CommandCode::pending;
}

CommandResult<Signed> finish_job(const Client& client, const ceremony::EpochRecord& record,
                                 const SigningJob& job, CommandResult<Signature> outcome) {
  if (job.finish) {
    CommandResult<Signed> result = job.finish(std::move(outcome));
    if (result)
      result->statement = job.statement;  // its life may have changed since `finish` was made
    return result;
  }
  QUORATE_TRY(const Signature signature, std::move(outcome));
  return write_out(client.observer(),
                   {record, job.statement, signature, job.target,
                    artifact_of(record, job.statement, signature, job.comment)},
                   job.overwrite);
}

// Gives jobs the life that request_signature.h describes. A home without a name is an older one,
// whose scripts count on the hour, unless they wait.
class JobLifetime {
 public:
  JobLifetime(const Client& client, const RequestParams& params)
      : home_(client.home()),
        params_(params),
        // An ID token in a file is good for one request, and a recording is of one attempt.
        is_ours_(params.may_need_approvals && params.lifetime.empty() &&
                 (params.waits || !client.defaults().name.empty()) &&
                 !params.credentials.token.file && !client.options().record) {}

  void set(SigningJob& job) {
    if (!is_ours_) return;
    statement::Statement& statement = job.statement;
    // What is remembered may be of another profile of the root, and whoever waits needs the day.
    if (allowed_s_ == 0)
      allowed_s_ = params_.waits ? saved_lifetime_s : remembered_request_lifetime(home_, statement);
    statement.not_after = statement.not_before + lifetime_for_approvals(statement, allowed_s_);
  }

  // Whether the job was refused for its life, so that set() now gives a shorter one.
  bool shorten(const SigningJob& job, const CommandResult<Signature>& outcome) {
    if (!is_ours_ || outcome) return false;
    const statement::Statement& statement = job.statement;
    const auto lifetime_s =
        shorter_lifetime(outcome.error(), statement.not_after - statement.not_before);
    if (!lifetime_s) return false;
    // The nodes' word is tried once, and then the hour.
    allowed_s_ = std::exchange(was_shortened_, true) ? default_lifetime_s : *lifetime_s;
    remember_request_lifetime(home_, statement, allowed_s_);
    return true;
  }

 private:
  const home::Home& home_;
  const RequestParams& params_;
  bool is_ours_;
  std::uint64_t allowed_s_ = 0;  // until the first job
  bool was_shortened_ = false;
};

CommandResult<Signature> sign_job(Client& client, const ceremony::EpochRecord& record,
                                  const RequestParams& params, const SigningJob& job) {
  if (!params.looks_for_successor) return sign(client, record, job.statement, params.credentials);
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  SuccessorQuery query(client, *quorum, record);
  return sign(client, record, job.statement, params.credentials, [&]() -> CommandResult<Done> {
    if (!query.finish()) return Done{};
    return rejection(root_replaced(), "the root " + record.root + " is replaced");
  });
}

CommandResult<Signature> send_prepared(Client& client, const ceremony::EpochRecord& record,
                                       const TokenSource& token, const SigningJob& job,
                                       statement::Request& request) {
  if (token) QUORATE_CHECK(add_evidence(client, job.statement, {.token = token}, request));
  return sign(client, record, job.statement, request, std::nullopt);
}

// One request for each job, all signed by one run of ssh-keygen.
CommandResult<std::vector<statement::Request>> requests_for(const Client& client,
                                                            const Credentials& credentials,
                                                            std::span<SigningJob> jobs,
                                                            JobLifetime& lifetime) {
  std::vector<statement::Request> requests;
  for (SigningJob& job : jobs) {
    lifetime.set(job);
    QUORATE_TRY(statement::Request request,
                make_request(client, job.statement, {.is_left_out = true}));
    requests.push_back(std::move(request));
  }
  QUORATE_CHECK(add_key_evidence(client, credentials, requests));
  return requests;
}

home::Existing existing(Overwrite overwrite) {
  return overwrite == Overwrite::yes ? home::Existing::replace : home::Existing::refuse;
}

void make_default(const Client& client, statement::Kind kind, const std::string& root) {
  const std::array changes = {
      home::DefaultChange{std::string(home::root_key(statement::purpose(kind))), root}};
  if (home::change_defaults(client.home(), changes))
    client.observer().note(root + " is now the default root in " +
                           display(client.home().defaults()));
}

// The daily commands ask beside their signature. The others can spare a round trip.
bool may_look_beside(const ceremony::EpochRecord& root) {
  return root.purpose == statement::purpose(statement::Kind::ssh_user) ||
         root.purpose == statement::purpose(statement::Kind::file);
}

}  // namespace

CommandResult<Done> check_waiting(const Client& client, const RequestParams& params) {
  if (params.waits && params.save)
    return usage("--save sends nothing, so there is nothing to wait for",
                 "give --wait to `quorate request sign`");
  if (params.waits && client.options().record)
    return usage("--record records one attempt, and --wait makes several", "leave one out");
  return Done{};
}

CommandResult<statement::Statement> statement_for(const ceremony::EpochRecord& record,
                                                  const RequestParams& params, statement::Kind kind,
                                                  statement::Body body, std::uint64_t begin_s) {
  QUORATE_TRY(const std::uint64_t lifetime_s,
              parse_request_lifetime(params.lifetime, params.save ? Sent::later : Sent::now));
  return new_statement(record, {kind, params.profile, lifetime_s, std::move(body), begin_s});
}

CommandResult<SigningResult> sign_or_save(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& params, const SigningJob& job) {
  QUORATE_CHECK(check_waiting(client, params));
  if (params.save) {
    QUORATE_CHECK(check_target(*params.save, params.overwrite()));
    QUORATE_TRY(statement::Request request,
                make_request(client, job.statement, params.credentials));
    return save_request({std::move(request), *params.save}, params.overwrite());
  }
  JobLifetime lifetime(client, params);
  SigningJob timed = job;
  for (;;) {
    lifetime.set(timed);
    timed.statement.not_after = std::min(timed.statement.not_after, params.deadline_s);
    if (params.credentials.visits) QUORATE_CHECK(bind_to_client(client, timed.statement));
    CommandResult<Signature> outcome = sign_job(client, record, params, timed);
    if (lifetime.shorten(timed, outcome)) continue;
    if (is_pending(outcome)) {
      const CommandError refusal = outcome.error();
      remember_target(client, refusal.file, {job.target, job.overwrite});
      if (params.waits)
        outcome = wait_for_approvals(client, record, timed.statement, refusal.file, refusal);
    }
    return finish_job(client, record, timed, std::move(outcome));
  }
}

CommandResult<Signed> sign_prepared(Client& client, const ceremony::EpochRecord& record,
                                    const TokenSource& token, const SigningJob& job,
                                    statement::Request& request) {
  return finish_job(client, record, job, send_prepared(client, record, token, job, request));
}

std::string option_for_one_file(const Client& client, const RequestParams& params,
                                const std::string& output) {
  if (!output.empty()) return output;
  if (params.save) return "--save";
  if (params.credentials.token.file) return "--token";
  return client.options().record ? "--record" : "";
}

CommandResult<Done> check_several(const std::vector<std::string>& files,
                                  const std::string& option) {
  if (files.size() < 2) return Done{};
  if (!option.empty())
    return usage(option + " is for one file, and there are " + std::to_string(files.size()),
                 "run the command once for each file");
  if (std::ranges::find(files, "-") == files.end()) return Done{};
  return usage("- (standard input) can't be combined with other files",
               "run the command separately for it");
}

CommandError about_file(const std::string& file, CommandError error) {
  if (error.what.find(display(file)) == std::string::npos)
    error.what.insert(0, display(file) + ": ");
  return error;
}

CommandResult<SigningResult> sign_several(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& params,
                                          const SeveralFiles& several) {
  const Credentials& credentials = params.credentials;
  if (credentials.is_left_out) return usage("--unsigned works only with --save");
  std::vector<std::optional<CommandResult<Signed>>> ends(several.files.size());
  const auto conclude = [&](std::size_t index, CommandResult<Signed> result) {
    if (result && several.on_signed) several.on_signed(*result);
    if (!result) {
      result.error() = about_file(several.files[index], result.error());
      client.observer().explain(result.error());
    }
    ends[index].emplace(std::move(result));
  };
  std::vector<SigningJob> jobs;      // that could be prepared
  std::vector<std::size_t> indexes;  // of their files
  for (std::size_t index = 0; index < several.files.size(); ++index) {
    CommandResult<SigningJob> job = several.prepare(several.files[index]);
    const CommandResult<statement::Request> trial =
        job ? make_request(client, job->statement, {.is_left_out = true}) : Unexpected(job.error());
    if (!trial) {
      conclude(index, Unexpected(trial.error()));
      continue;
    }
    jobs.push_back(*std::move(job));
    indexes.push_back(index);
  }

  JobLifetime lifetime(client, params);
  std::vector<std::pair<std::size_t, CommandError>> waiting;
  // If a life is refused, the requests from there on are made again.
  for (std::size_t i = 0; i < jobs.size();) {
    QUORATE_TRY(std::vector<statement::Request> requests,
                requests_for(client, credentials, std::span(jobs).subspan(i), lifetime));
    for (statement::Request& request : requests) {
      const SigningJob& job = jobs[i];
      CommandResult<Signature> outcome =
          send_prepared(client, record, credentials.token, job, request);
      if (lifetime.shorten(job, outcome)) break;
      if (is_pending(outcome))
        remember_target(client, outcome.error().file, {job.target, job.overwrite});
      if (is_pending(outcome) && params.waits) {
        waiting.emplace_back(i, std::move(outcome).error());
      } else {
        conclude(indexes[i], finish_job(client, record, job, std::move(outcome)));
      }
      ++i;
    }
  }
  for (const auto& [i, refusal] : waiting) {
    client.observer().note(display(several.files[indexes[i]]) + " needs approvals: request " +
                           display(Path(refusal.file).stem()));
  }
  for (const auto& [i, refusal] : waiting) {
    conclude(indexes[i], finish_job(client, record, jobs[i],
                                    wait_for_approvals(client, record, jobs[i].statement,
                                                       refusal.file, refusal)));
  }
  std::vector<FileResult> results;
  results.reserve(ends.size());
  for (std::optional<CommandResult<Signed>>& end : ends)
    results.push_back({several.files[results.size()], std::move(end).value()});
  return results;
}

std::string artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                        const Signature& signature, const std::string& comment) {
  if (const auto* file = std::get_if<statement::File>(&statement.body))
    return ssh::file_signature(file->name_space, record.group_key(), signature.ed25519()).armour();
  if (is_x509(statement.kind)) {
    std::string_view label = is_crl(statement.kind) ? x509::crl_label : x509::certificate_label;
    if (statement.kind == statement::Kind::x509_request) label = x509::csr_pem_label;
    return x509::pem(label,
                     x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes));
  }
  const Bytes blob =
      ssh::certificate(signature.to_be_signed, ssh::ed25519_signature_blob(signature.ed25519()));
  return ssh::to_line(blob, comment) + "\n";
}

CommandResult<Done> check_target(const Path& path, Overwrite overwrite) {
  std::error_code failed;
  constexpr std::size_t key_file_limit = std::size_t{1024} * 1024;
  if (path != "-" && is_regular_file(path, failed) &&
      home::read_file(path, key_file_limit).value_or("").find(" PRIVATE KEY-----") !=
          std::string::npos) {
    return usage(display(path) + " holds a private key, and is never overwritten",
                 "-o names another file");
  }
  if (path == "-" || overwrite == Overwrite::yes || !std::filesystem::exists(path, failed)) {
    return Done{};
  }
  return usage(display(path) + " exists", "--force overwrites it, -o names another file");
}

CommandResult<Done> check_is_no_input(const Path& target, std::vector<std::optional<Path>> inputs,
                                      const Credentials& credentials) {
  inputs.insert(inputs.end(), {credentials.key, credentials.token.file});
  if (credentials.key) inputs.emplace_back(credentials.key->string() + ".pub");
  for (const std::optional<Path>& input : inputs) {
    std::error_code missing;
    if (target != "-" && input &&
        std::filesystem::equivalent(target, *input == "-" ? "/dev/stdin" : *input, missing))
      return usage(display(target) + " is an input of this command, and is never overwritten",
                   "name another file for the result, with -o or --save");
  }
  return Done{};
}

CommandResult<Done> write_public_file(std::string_view text, const Path& path,
                                      Overwrite overwrite) {
  QUORATE_INVARIANT(path != "-");
  QUORATE_CHECK(check_target(path, Overwrite::yes));
  QUORATE_CHECK(home::write_file(path, text, 0644, existing(overwrite)));
  return Done{};
}

CommandResult<Signed> write_out(const Observer& observer, Signed result, Overwrite overwrite) {
  note_others(observer, result.signature);
  if (is_crl(result.statement.kind) && result.target.extension() == ".der") {
    const Bytes der = x509::assemble(result.signature.to_be_signed, result.record.public_key(),
                                     result.signature.bytes);
    QUORATE_CHECK(write_public_file(text_of(der), result.target, overwrite));
    return result;
  }
  if (result.target != "-")
    QUORATE_CHECK(write_public_file(result.artifact, result.target, overwrite));
  return result;
}

CommandResult<SavedRequest> save_request(SavedRequest saved, Overwrite overwrite) {
  if (saved.target != "-")
    QUORATE_CHECK(home::write_request(saved.target, saved.request, existing(overwrite)));
  return saved;
}

struct SuccessorQuery::InFlight {
  std::optional<rpc::Answers> answers;
  std::optional<rpc::Round> round;
};

SuccessorQuery::SuccessorQuery(Client& client, rpc::NodeConnections& quorum,
                               const ceremony::EpochRecord& root)
    : client_(client), quorum_(quorum), root_(root), asking_(std::make_unique<InFlight>()) {
  std::vector<rpc::Question> questions = rpc::describe_questions(quorum);
  // Among so many answers is one of any threshold of members, so slower nodes are not waited for.
  const std::size_t enough =
      questions.size() + 1 - std::min<std::size_t>(questions.size(), root.members.threshold);
  asking_->round.emplace(
      quorum, std::move(questions),
      rpc::Round::Options{client.options().timeout(), rpc::WaitPolicy::first_failure, enough},
      [this](rpc::Answers answers) { asking_->answers = std::move(answers); });
}

SuccessorQuery::~SuccessorQuery() = default;

std::optional<ceremony::EpochRecord> SuccessorQuery::finish() {
  quorum_.run_until([&] { return asking_->answers.has_value(); });
  asking_->round.reset();
  const auto reports_moved = [&](const rpc::NodeDescription& response) {
    return response.description && response.description->details &&
           std::ranges::any_of(
               response.description->details->successors, [&](const auto& successor) {
                 return successor.root == root_.root && successor.renewals_from != 0 &&
                        successor.renewals_from <= now_s();
               });
  };
  if (std::ranges::none_of(rpc::descriptions(quorum_, *asking_->answers), reports_moved))
    return std::nullopt;
  auto successor = agreed_successor(client_, root_);
  if (successor) return *std::move(successor);
  client_.observer().warn("warning: " + root_.root +
                          " is used, since its successor is not usable: " + successor.error().what);
  return std::nullopt;
}

bool is_refused_by_root(const CommandError& error) {
  return !error.nodes.empty() && error.code != CommandCode::pending;
}

CommandResult<Exit> with_root(Client& client, statement::Kind kind, RequestParams request,
                              Repeat repeat,
                              const std::function<CommandResult<Exit>(const RequestParams&)>& run) {
  if (!request.root.empty()) return run(request);
  if (request.credentials.token.file || client.options().record) repeat = Repeat::no;
  QUORATE_TRY(request.root, client.default_root(statement::purpose(kind)));
  if (request.save) return run(request);
  QUORATE_TRY(const ceremony::EpochRecord old, client.root(request.root));
  if (repeat == Repeat::yes && may_look_beside(old)) {
    RequestParams looking = request;
    looking.looks_for_successor = true;
    CommandResult<Exit> ended = run(looking);
    if (ended || ended.error().code != root_replaced()) return ended;
  }
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  const std::optional<ceremony::EpochRecord> next = SuccessorQuery(client, *quorum, old).finish();
  if (!next) return run(request);

  client.observer().note("the root " + old.root + " is replaced by " + next->root);
  RequestParams moved = request;
  moved.root = next->root;
  CommandResult<Exit> ended = run(moved);
  if (ended && *ended == Exit::done) make_default(client, kind, next->root);
  if (ended || !is_refused_by_root(ended.error())) return ended;
  if (repeat == Repeat::no) {
    std::string& advice = ended.error().next;
    advice += (advice.empty() ? "--root " : "; --root ") + old.root + " uses the old root";
    return ended;
  }
  client.observer().warn("warning: " + next->root + " can't sign, so " + old.root +
                         " is tried instead: " + ended.error().what);
  return run(request);
}

}  // namespace quorate::operations
