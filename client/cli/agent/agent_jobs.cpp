#include "client/cli/agent/agent_jobs.h"

#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"

namespace quorate::cli {
namespace {

CommandResult<statement::Statement> statement_of_job(const AgentJobs& jobs,
                                                     const agent::MakeRequest& job,
                                                     const ceremony::EpochRecord& record) {
  if (const auto* file = std::get_if<agent::FileParams>(&job.params)) {
    return new_statement(record,
                         {statement::Kind::file, jobs.profiles.at(job.root), jobs.life_s,
                          statement::File{file->name_space, file->sha512, statement::unknown_size,
                                          "through an SSH agent, size unknown"}});
  }
  if (const auto* certificate = std::get_if<agent::CertificateParams>(&job.params)) {
    if (certificate->fields.valid_before == UINT64_MAX) {
      return usage("a certificate must expire", "give its validity with -V, as in -V +8h");
    }
    const auto kind = certificate->fields.type == ssh::CertificateType::user
                          ? statement::Kind::ssh_user_chosen
                          : statement::Kind::ssh_host_chosen;
    QUORATE_TRY(statement::Statement statement,
                new_statement(
                    record, {kind, jobs.profiles.at(job.root), jobs.life_s, certificate->fields}));
    statement.chosen = {certificate->nonce, certificate->serial};
    return statement;
  }
  return new_statement(record, jobs.login_params());
}

CommandResult<agent::JobEnd> run_job(Client& client, const AgentJobs& jobs,
                                     const agent::MakeRequest& job) {
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(job.root));
  QUORATE_TRY(const statement::Statement statement, statement_of_job(jobs, job, record));
  QUORATE_TRY(const request::Request request, make_request(client, statement, jobs.credentials));
  return agent::JobEnd{agent::Ending::done, "", request::encode(request)};
}

CommandResult<agent::JobEnd> run_job(Client& client, const AgentJobs& /*jobs*/,
                                     const agent::SendRequest& job) {
  QUORATE_TRY(request::Request request, request::decode(job.request));
  QUORATE_TRY(const statement::Statement statement, statement::decode(request.statement));
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(statement.root));
  const std::string id = to_hex(statement::request_id(request.statement));
  // Where sign() kept it if it lacked approvals, which it may have by now.
  std::optional<Path> file = pending_file(client, request);
  if (auto kept = home::read_request(*file); kept && kept->statement == request.statement) {
    request = *std::move(kept);
  } else {
    file.reset();
  }
  QUORATE_TRY(const Signature signature, sign(client, record, statement, request, file));
  note_others(client.observer(), signature);
  return agent::JobEnd{agent::Ending::done,
                       statement.root + ": " + std::string(statement::title(statement.kind)) +
                           ", " + format_signers(signature) + ", request " + id,
                       signature.to_be_signed, ssh::ed25519_signature_blob(signature.ed25519())};
}

agent::JobEnd failed_job(const CommandError& problem) {
  agent::JobEnd end{agent::Ending::refused, printable(problem.what)};
  if (problem.exit == Exit::too_few) end.ending = agent::Ending::unreachable;
  if (problem.code == "pending") end.ending = agent::Ending::pending;
  for (const NodeOutcome& node : problem.nodes) {
    end.words += "\n  " + printable(node.node + "  " + formatted(node));
  }
  if (!problem.next.empty()) end.words += "\n  next: " + printable(problem.next);
  return end;
}

}  // namespace

StatementParams AgentJobs::login_params() const {
  const std::uint64_t now = now_s();
  ssh::CertificateFields fields = login;
  fields.valid_after = now - backdate_s;
  fields.valid_before = now + login_lasts_s;
  return {statement::Kind::ssh_user, login_profile, life_s, std::move(fields), now};
}

agent::JobEnd AgentJobs::work(const agent::Job& job) const {
  const Console console(Style::text,
                        common.wants_progress ? ShowProgress::always : ShowProgress::automatic);
  CommandResult<Client> client = Client::open(common, console);
  if (!client) return failed_job(client.error());
  const CommandResult<agent::JobEnd> end =
      std::visit([&](const auto& one) { return run_job(*client, *this, one); }, job);
  return end ? *end : failed_job(end.error());
}

}  // namespace quorate::cli
