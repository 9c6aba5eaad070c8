#include "client/rpc/show_request.h"

#include <algorithm>
#include <map>

#include "client/rpc/answer.h"
#include "client/signing/report.h"
#include "proto/ledger/checkpoint.h"

namespace quorate::rpc {
namespace {

using Commitments = std::map<frost::Identifier, frost::Commitment>;

// A threshold of commitments, the member's own among them, ascending.
std::vector<frost::Commitment> session_with(const Commitments& all, frost::Identifier member,
                                            std::uint16_t threshold) {
  std::vector<frost::Commitment> chosen{all.at(member)};
  for (const auto& [member_id, commitment] : all) {
    if (chosen.size() == threshold) break;
    if (member_id != member) chosen.push_back(commitment);
  }
  std::ranges::sort(chosen, {}, &frost::Commitment::signer);
  return chosen;
}

signing::NodeReport report_of(const signing::Task& task, const ceremony::Member& member,
                              const Result<wire::v1::Answer>& answer) {
  using signing::SignerStatus;
  const std::string& name = task.names.at(member.index);
  signing::NodeReport report{member.index, name, SignerStatus::answered, 0, "", {}, {}};
  if (!answer) {
    const bool is_late = answer.error().code == Code::timed_out;
    report.status = is_late ? SignerStatus::silent : SignerStatus::unreachable;
    report.reason = is_late ? "" : signing::fit_to_show(answer.error().message);
    return report;
  }
  const ledger::ReceiptContext expected{
      member.identity, ledger::origin_of(task.quorum, signing::own_name(name, member.identity)),
      task.request_id, task.record.root_id()};
  const signing::Event event = signing_event(task.record, member.index, *answer);
  if (const auto* refused = std::get_if<signing::Refused>(&event)) {
    report.status = SignerStatus::refused;
    report.code = refused->code;
    report.reason = signing::fit_to_show(refused->reason);
    if (!refused->verdict.empty()) {
      report.verdict = signing::read_verdict(
          refused->verdict, expected,
          signing::ReportedRefusal{refused->code, refused->reason, refused->salt});
    }
  } else if (const auto* partial = std::get_if<signing::PartialArrived>(&event)) {
    report.verdict = signing::read_verdict(partial->verdict, expected, signing::approval_receipts);
  } else if (const auto* malformed = std::get_if<signing::MalformedAnswer>(&event)) {
    report.status = SignerStatus::malformed;
    report.reason = signing::fit_to_show(malformed->why);
  }
  return report;
}

}  // namespace

RequestPresenter::RequestPresenter(NodeConnections& quorum, Request request, Milliseconds timeout,
                                   std::function<void(Reports)> on_reports)
    : quorum_(quorum),
      request_(std::move(request)),
      timeout_(timeout),
      shown_(std::move(on_reports)) {
  if (!request_.task.record.signs_in_sessions()) {
    on_commitments({});
    return;
  }
  std::vector<Question> questions;
  for (const ceremony::Member& member : request_.task.record.members.members) {
    Link* const link = quorum_.find(member.identity);
    if (link == nullptr) continue;
    questions.push_back({link, commit_call(request_.task.record)});
    called_members_.push_back(member.index);
  }
  round_.emplace(quorum_, std::move(questions), Round::Options{timeout_, WaitPolicy::first_failure},
                 [this](const Answers& answers) { on_commitments(answers); });
}

// One of every member that answers.
void RequestPresenter::on_commitments(const Answers& answers) {
  const ceremony::EpochRecord& record = request_.task.record;
  Commitments found;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i]) continue;
    const signing::Event event = signing_event(record, called_members_[i], *answers[i]);
    const auto* arrived = std::get_if<signing::CommitmentsArrived>(&event);
    if (arrived == nullptr || arrived->fresh.pairs.empty()) continue;
    const Result<frost::Commitment> first = frost::decoded(arrived->fresh.pairs.front());
    if (first && first->signer == called_members_[i]) found.emplace(called_members_[i], *first);
  }
  called_members_.clear();
  std::vector<Question> questions;
  const std::uint16_t threshold = record.members.threshold;
  for (const ceremony::Member& member : record.members.members) {
    const bool is_meant =
        request_.members.contains(member.index) && request_.task.names.contains(member.index);
    Link* const link = quorum_.find(member.identity);
    if (!is_meant || link == nullptr) continue;
    std::vector<frost::Commitment> session;
    if (record.signs_in_sessions()) {
      if (!found.contains(member.index) || found.size() < threshold) continue;
      session = session_with(found, member.index, threshold);
    }
    questions.push_back({link, sign_call(record, request_.bytes, session, request_.task.first)});
    called_members_.push_back(member.index);
  }
  round_.emplace(quorum_, std::move(questions), Round::Options{timeout_, WaitPolicy::first_failure},
                 [this](const Answers& responses) { on_answers(responses); });
}

void RequestPresenter::on_answers(const Answers& answers) {
  Reports reports;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const ceremony::Member* const member = request_.task.record.members.find(called_members_[i]);
    reports.push_back(report_of(request_.task, *member, answers[i]));
  }
  const auto on_reports = std::exchange(shown_, {});
  on_reports(std::move(reports));
}

std::vector<signing::NodeReport> show(NodeConnections& quorum, const signing::Task& task,
                                      const Bytes& request,
                                      const std::set<frost::Identifier>& members,
                                      Milliseconds timeout) {
  std::optional<RequestPresenter::Reports> out;
  const RequestPresenter showing(
      quorum, {task, request, members}, timeout,
      [&](RequestPresenter::Reports reports) { out = std::move(reports); });
  quorum.run_until([&] { return out.has_value(); });
  return *std::move(out);
}

}  // namespace quorate::rpc
