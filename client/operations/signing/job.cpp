#include "client/operations/signing/job.h"

#include <algorithm>

namespace quorate::operations {
namespace {

CommandResult<Signed> finish_job(const Client& client, const ceremony::EpochRecord& record,
                                 const SigningJob& job, CommandResult<Signature> outcome) {
  if (job.finish) return job.finish(std::move(outcome));
  QUORATE_TRY(const Signature signature, std::move(outcome));
  return write_out(client.observer(),
                   {record, job.statement, signature, job.target,
                    artifact_of(record, job.statement, signature, job.comment)},
                   job.overwrite);
}

}  // namespace

CommandResult<statement::Statement> statement_for(const ceremony::EpochRecord& record,
                                                  const RequestParams& params, statement::Kind kind,
                                                  statement::Body body, std::uint64_t begin_s) {
  QUORATE_TRY(const std::uint64_t life_s,
              life_of(params.life, params.save ? Sent::later : Sent::now));
  return new_statement(record, {kind, params.profile, life_s, std::move(body), begin_s});
}

CommandResult<SigningResult> sign_or_save(Client& client, const ceremony::EpochRecord& record,
                                          const RequestParams& params, const SigningJob& job) {
  if (!params.save)
    return finish_job(client, record, job, sign(client, record, job.statement, params.credentials));
  QUORATE_CHECK(check_target(*params.save, params.overwrite()));
  QUORATE_TRY(request::Request request, make_request(client, job.statement, params.credentials));
  return save_request({std::move(request), *params.save}, params.overwrite());
}

CommandResult<Signed> sign_prepared(Client& client, const ceremony::EpochRecord& record,
                                    const TokenSource& token, const SigningJob& job,
                                    request::Request& request) {
  if (token) QUORATE_CHECK(add_evidence(client, job.statement, {.token = token}, request));
  return finish_job(client, record, job,
                    sign(client, record, job.statement, request, std::nullopt));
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
  if (error.what.find(file) == std::string::npos) error.what.insert(0, file + ": ");
  return error;
}

CommandResult<SigningResult> sign_several(Client& client, const ceremony::EpochRecord& record,
                                          const Credentials& credentials,
                                          const SeveralFiles& several) {
  if (credentials.is_left_out) return usage("--unsigned works only with --save");
  const auto explained = [&](const std::string& file, const CommandError& error) {
    CommandError named = about_file(file, error);
    client.observer().explain(named);
    return tl::unexpected(std::move(named));
  };
  std::vector<CommandResult<SigningJob>> jobs;
  std::vector<request::Request> requests;  // of the jobs that could be prepared
  for (const std::string& file : several.files) {
    CommandResult<SigningJob> job = several.prepare(file);
    CommandResult<request::Request> request =
        job ? make_request(client, job->statement, {.is_left_out = true})
            : tl::unexpected(job.error());
    jobs.push_back(request ? std::move(job) : explained(file, request.error()));
    if (request) requests.push_back(*std::move(request));
  }
  QUORATE_CHECK(add_key_evidence(client, credentials, requests));
  std::vector<FileResult> results;
  auto request = requests.begin();
  for (const CommandResult<SigningJob>& job : jobs) {
    const std::string& file = several.files[results.size()];
    CommandResult<Signed> made =
        job ? sign_prepared(client, record, credentials.token, *job, *request++)
            : tl::unexpected(job.error());
    if (job && !made) made = explained(file, made.error());
    if (made && several.on_signed) several.on_signed(*made);
    results.push_back({file, std::move(made)});
  }
  return results;
}

}  // namespace quorate::operations
