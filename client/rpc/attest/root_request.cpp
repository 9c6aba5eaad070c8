#include "client/rpc/attest/root_request.h"

#include <algorithm>

#include "proto/statement/to_be_signed.h"

namespace quorate::attest {

using coordinator::Conduct;
using coordinator::NodeReport;
using Kind = RootOutcome::Kind;

namespace {

// The members that the roster has, and nobody else: every connection is a handshake.
std::vector<home::RosterNode> members_of(const RootSource& source) {
  std::vector<home::RosterNode> nodes;
  for (const home::RosterNode& node : source.home->roster.nodes) {
    if (source.record.members.find(node.identity) != nullptr) nodes.push_back(node);
  }
  return nodes;
}

std::string code_of(const NodeReport& node) {
  if (node.conduct != Conduct::refused) return std::string(coordinator::name(node.conduct));
  const std::optional<Code> known = code_of_number(node.code);
  return known ? std::string(name(*known)) : "code " + std::to_string(node.code);
}

// What most say; the first of equals.
std::string common_code(const std::vector<NodeReport>& nodes) {
  std::string best;
  std::ptrdiff_t most = 0;
  for (const NodeReport& node : nodes) {
    if (node.conduct != Conduct::refused) continue;
    const std::string code = code_of(node);
    const auto count = std::ranges::count_if(nodes, [&](const NodeReport& other) {
      return other.conduct == Conduct::refused && code_of(other) == code;
    });
    if (count > most) {
      best = code;
      most = count;
    }
  }
  return best;
}

std::string reason_of(const std::vector<NodeReport>& nodes, const std::string& code) {
  const auto said = std::ranges::find_if(nodes, [&](const NodeReport& node) {
    return node.conduct == Conduct::refused && code_of(node) == code;
  });
  return said == nodes.end() ? "" : said->reason;
}

RootOutcome outcome_of(const std::string& root, const coordinator::Report& report) {
  if (report.outcome == coordinator::Outcome::too_few_nodes) {
    return {root, Kind::unreachable, std::string(name(Code::too_few_nodes)), report.summary(),
            report.nodes};
  }
  const std::string code = common_code(report.nodes);
  if (code.empty()) return {root, Kind::refused, "refused", report.summary(), report.nodes};
  return {root, Kind::refused, code, reason_of(report.nodes, code), report.nodes};
}

}  // namespace

RootRequest::RootRequest(const RootSource& source, const request::Request& request,
                         std::unique_ptr<driver::NodeConnections> quorum, Told told)
    : source_(source),
      request_(request::encode(request)),
      quorum_(std::move(quorum)),
      told_(std::move(told)) {}

Result<std::unique_ptr<RootRequest>> RootRequest::begin(boost::asio::io_context& loop,
                                                        const RootSource& source,
                                                        const request::Request& request,
                                                        driver::Milliseconds timeout, Told told) {
  QUORATE_TRY(const statement::Statement statement, statement::parse(request.statement));
  QUORATE_TRY(Bytes to_be_signed, statement::to_be_signed(statement, source.record.public_key()));
  QUORATE_TRY(auto quorum,
              driver::NodeConnections::make(loop, source.home->identity, members_of(source)));
  std::unique_ptr<RootRequest> asking(
      new RootRequest(source, request, std::move(quorum), std::move(told)));
  RootRequest* const self = asking.get();
  coordinator::Task task{source.record,
                         source.home->roster.quorum,
                         {},
                         statement::request_id(request.statement),
                         std::move(to_be_signed)};
  for (const ceremony::Member& member : source.record.members.members) {
    const home::RosterNode* const node = source.home->roster.find(member.identity);
    if (node != nullptr) task.names.emplace(member.index, node->name);
  }
  if (source.node) {
    asking->shown_ = std::move(task);
    asking->deadline_ms_ =
        driver::NodeConnections::now_ms() + static_cast<std::uint64_t>(timeout.count());
    asking->show();
    return asking;
  }
  asking->signing_.emplace(*asking->quorum_, source.record);
  asking->signing_->may_also_ask(source.home->roster.nodes);
  QUORATE_CHECK(
      asking->signing_->begin(std::move(task), asking->request_, timeout,
                              [self](const driver::SigningEnd& end) { self->on_end(end); }));
  return asking;
}

// With approvals the same request may be sent again.
void RootRequest::refuse(RootOutcome outcome) {
  if (outcome.code == name(Code::approval_missing)) outcome.request = request_;
  told_({std::move(outcome)});
}

void RootRequest::on_end(const driver::SigningEnd& end) {
  if (const auto* proven = signing_->followed().proven()) {
    (void)source_.home->roots.pin(proven->certificate);  // else it is followed again next time
  }
  if (const auto* failed = std::get_if<coordinator::Failed>(&end)) {
    refuse(outcome_of(source_.root, failed->report));
    return;
  }
  const auto& finished = std::get<coordinator::Finished>(end);
  told_({{source_.root, Kind::vouched, "", "", finished.nodes}, finished.signature});
}

driver::Milliseconds RootRequest::time_left() const {
  return driver::Milliseconds(deadline_ms_ -
                              std::min(deadline_ms_, driver::NodeConnections::now_ms()));
}

void RootRequest::show() {
  const std::set<frost::Identifier> alone{shown_->record.members.find(*source_.node)->index};
  showing_.emplace(*quorum_, driver::Showing::Request{*shown_, request_, alone}, time_left(),
                   [this](const driver::Showing::Reports& reports) { on_shown(reports); });
}

void RootRequest::on_caught_up() {
  const ceremony::EpochRecord record = catching_up_->found().newest();
  catching_up_.reset();
  if (record.members.find(*source_.node) == nullptr) {
    refuse({source_.root, Kind::refused, std::string(name(Code::not_a_member)),
            "this node is no member of the root " + record.root + " any more"});
    return;
  }
  epochs::Names names;
  for (const auto& node : source_.home->roster.nodes) names.emplace(node.identity, node.name);
  shown_ = epochs::in_epoch(*shown_, record, names);
  show();
}

void RootRequest::on_shown(const driver::Showing::Reports& reports) {
  const bool may_have_moved =
      reports.empty() || epochs::hints_at_another_epoch(reports.front().code);
  if (may_have_moved && !std::exchange(has_caught_up_, true)) {
    const std::vector<home::RosterNode>& nodes = source_.home->roster.nodes;
    for (const home::RosterNode& node : nodes) {
      if (quorum_->find(node.identity) == nullptr) quorum_->add(node);
    }
    catching_up_.emplace(*quorum_, source_.record, std::vector<driver::NodeDescription>{},
                         driver::CatchingUp::Terms{time_left() / 2, source_.home->roster.written()},
                         [this] { on_caught_up(); });
    return;
  }
  if (reports.empty()) {
    told_({{source_.root, Kind::unreachable, std::string(name(Code::too_few_nodes)),
            "its verdict can be had only while enough nodes of its quorum answer"}});
    return;
  }
  const NodeReport& report = reports.front();
  RootOutcome outcome{source_.root, Kind::refused, code_of(report), report.reason, reports};
  if (report.conduct == Conduct::silent || report.conduct == Conduct::unreachable) {
    outcome.kind = Kind::unreachable;
  }
  const bool has_approved = report.conduct == Conduct::answered && report.verdict &&
                            report.verdict->problem.empty() && report.verdict->decided() != nullptr;
  if (!has_approved) {
    if (report.verdict && !report.verdict->problem.empty())
      outcome.reason = report.verdict->problem;
    refuse(std::move(outcome));
    return;
  }
  told_({{source_.root, Kind::vouched, "", "", reports}, report.verdict->signed_verdict});
}

}  // namespace quorate::attest
