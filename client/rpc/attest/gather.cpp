#include "client/rpc/attest/gather.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/rpc/catching_up.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/show_request.h"
#include "client/rpc/signing.h"
#include "client/rpc/timer.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::attest {

using attestation::Root;
using signing::NodeReport;
using signing::SignerStatus;

// One root of the policy that is asked: a quorum for its signature, or one of its nodes for its
// verdict. Each on connections of its own, so that all are asked at once.

// What came of it: the signature for the envelope where it vouched.
struct RootResult {
  RootOutcome outcome;
  Bytes signature{};
};

class RootRequest {
 public:
  using ResultCallback = std::function<void(RootResult)>;

  // `on_result` is called once, by the loop, unless the RootRequest goes before that; not to be
  // destroyed from within. Fails as NodeConnections::make() and Coordinator::make() do.
  static Result<std::unique_ptr<RootRequest>> begin(boost::asio::io_context& loop,
                                                    const RootSource& source,
                                                    const statement::Request& request,
                                                    rpc::Milliseconds timeout,
                                                    ResultCallback on_result);

 private:
  RootRequest(const RootSource& source, const statement::Request& request,
              std::unique_ptr<rpc::NodeConnections> quorum, ResultCallback on_result);
  void refuse(RootOutcome outcome);
  void on_end(const rpc::SigningEnd& end);
  void show();
  void on_shown(const rpc::RequestPresenter::Reports& reports);
  void on_caught_up();
  rpc::Milliseconds time_left() const;

  RootSource source_;
  Bytes request_;
  std::unique_ptr<rpc::NodeConnections> quorum_;
  ResultCallback on_result_;
  std::optional<rpc::Signing> signing_;
  std::optional<rpc::RequestPresenter> showing_;
  std::optional<signing::Task> shown_;
  std::optional<rpc::CatchingUp> catching_up_;  // once, between two showings
  bool has_caught_up_ = false;
  std::uint64_t deadline_ms_ = 0;
};

using Kind = RootOutcome::Kind;
using Type = attestation::TrustRoot::Type;

class Gathering::Work {
 public:
  Work(boost::asio::io_context& loop, Assignment assignment, Bytes payload, Listener listener)
      : loop_(loop),
        assignment_(std::move(assignment)),
        payload_(std::move(payload)),
        access_(*statement::parse_access(payload_)),
        listener_(std::move(listener)),
        envelope_(assignment_.begun),
        tally_(assignment_.policy, requester_kinds()),
        step_timer_(loop) {
    count_what_is_there();
    go_on();
  }

 private:
  const RootSource* source_of(const std::string& root) const {
    const auto found = std::ranges::find(assignment_.sources, root, &RootSource::root);
    return found == assignment_.sources.end() ? nullptr : &*found;
  }

  std::map<std::string, RequesterKind> requester_kinds() const {
    std::map<std::string, RequesterKind> out;
    for (const Root& root : assignment_.policy.roots()) {
      const std::string& name = root.trust.name;
      if (source_of(name) != nullptr) out.emplace(name, RequesterKind::machine);
      if (root.trust.type == Type::ssh && assignment_.means.vouch)
        out.emplace(name, RequesterKind::person);
      if (root.trust.type == Type::oidc && !assignment_.means.token.empty()) {
        out.emplace(name, RequesterKind::machine);
      }
    }
    return out;
  }

  attestation::Endorsements verify_endorsements(const attestation::Envelope& envelope) const;
  bool is_subject(const Root& root) const;
  void count_what_is_there();
  void explain_absence(const Root& root);

  // By another turn of the loop: whoever told us must have returned before its connections go.
  void go_on() {
    step_timer_.after(rpc::Milliseconds(0), [this] { advance(); });
  }
  void advance();
  void call(const std::string& name);
  void call_quorum(const RootSource& source);
  void request_as_person(const Root& root);
  void take(RootResult result);
  void record_outcome(RootOutcome outcome) {
    if (listener_.heard) listener_.heard(outcome);
    tally_.heard(std::move(outcome));
  }

  boost::asio::io_context& loop_;
  Assignment assignment_;
  Bytes payload_;  // without `req`
  statement::AccessPayload access_;
  Listener listener_;
  attestation::Envelope envelope_;
  Tally tally_;
  std::map<std::string, std::unique_ptr<RootRequest>> root_requests_;
  rpc::Timer step_timer_;
};

// The eyes of a verifier decide what counts, also of what somebody brought.
attestation::Endorsements Gathering::Work::verify_endorsements(
    const attestation::Envelope& envelope) const {
  attestation::Endorsements vouching = attestation::who_vouches(
      envelope, assignment_.policy, assignment_.means.tokens, assignment_.now_s);
  attestation::discount_subject(vouching, assignment_.policy, access_);
  return vouching;
}

bool Gathering::Work::is_subject(const Root& root) const {
  return !root.person.empty() &&
         (root.person == access_.sub_id || root.trust.key->fingerprint() == access_.cnf);
}

void Gathering::Work::count_what_is_there() {
  const attestation::Endorsements vouching = verify_endorsements(envelope_);
  for (const Root& root : assignment_.policy.roots()) {
    if (is_subject(root)) {
      tally_.heard({root.trust.name, Kind::not_asked, "",
                    "the statement is about this very person, who can't vouch for themselves"});
    } else if (vouching.names.contains(root.trust.name)) {
      tally_.heard({root.trust.name, Kind::vouched});
    } else {
      explain_absence(root);
    }
  }
}

void Gathering::Work::explain_absence(const Root& root) {
  const std::string& name = root.trust.name;
  if (const auto missing = assignment_.missing.find(name); missing != assignment_.missing.end()) {
    const Error& error = missing->second;
    const bool is_away = error.code == Code::too_few_nodes || error.code == Code::unreachable;
    tally_.heard({name, is_away ? Kind::unreachable : Kind::not_asked,
                  std::string(quorate::name(error.code)), error.message});
    return;
  }
  switch (root.trust.type) {
    case Type::ed25519:
    case Type::node:
      if (source_of(name) != nullptr) return;
      tally_.heard({name, Kind::not_asked, "", "no quorum was asked"});
      return;
    case Type::ssh:
      if (assignment_.means.vouch) return;
      tally_.heard({name, Kind::not_asked, "", "nobody is here who could sign with this key"});
      return;
    case Type::oidc:
      if (!assignment_.means.token.empty()) return;
      tally_.heard({name, Kind::not_asked, "", "there is no token of this provider"});
      return;
    case Type::rsa:
    case Type::ecdsa:
      tally_.heard({name, Kind::not_asked, "", "only its holder can add this root's signature"});
      return;
  }
}

void Gathering::Work::advance() {
  if (!listener_.done) return;
  for (auto names = tally_.next(); !names.empty(); names = tally_.next()) {
    for (const std::string& name : names) call(name);
  }
  if (!tally_.is_over()) return;
  root_requests_.clear();  // whoever has not answered is not needed any more
  Gathered gathered{std::move(envelope_), tally_.is_met(), tally_.lacks_only_reach(),
                    tally_.outcomes()};
  const auto done = std::exchange(listener_.done, {});
  done(std::move(gathered));
}

void Gathering::Work::call(const std::string& name) {
  const Root& root = *assignment_.policy.find(name);
  if (const RootSource* const source = source_of(name)) {
    call_quorum(*source);
  } else if (root.trust.type == Type::ssh) {
    request_as_person(root);
  } else {
    const ByteView token = bytes_of(assignment_.means.token);
    take({{name, Kind::vouched}, Bytes(token.begin(), token.end())});
  }
}

void Gathering::Work::call_quorum(const RootSource& source) {
  const auto started = [&]() -> Status {
    QUORATE_TRY(const statement::Statement statement, statement_for(source.record, payload_));
    QUORATE_TRY(Bytes bytes, statement::compose(statement));
    statement::Request request{std::move(bytes), {}};
    QUORATE_TRY(std::vector<statement::Evidence> evidence,
                assignment_.means.requester_evidence(request.statement));
    for (statement::Evidence& proof : evidence)
      QUORATE_CHECK(statement::add_evidence(request, std::move(proof)));
    QUORATE_TRY(root_requests_[source.root],
                RootRequest::begin(loop_, source, request, assignment_.timeout,
                                   [this](RootResult result) { take(std::move(result)); }));
    return Done{};
  }();
  if (started) return;
  const Error& error = started.error();
  take({{source.root, Kind::refused, std::string(quorate::name(error.code)), error.message}});
}

void Gathering::Work::request_as_person(const Root& root) {
  const Bytes pae = statement::pae(envelope_.payload_type, envelope_.payload);
  Result<Bytes> signature = assignment_.means.vouch(root, pae);
  if (signature) {
    take({{root.trust.name, Kind::vouched}, *std::move(signature)});
    return;
  }
  const Error& error = signature.error();
  const bool is_away = error.code == Code::key_unknown;
  take({{root.trust.name, is_away ? Kind::not_asked : Kind::refused,
         std::string(quorate::name(error.code)), error.message}});
}

void Gathering::Work::take(RootResult result) {
  RootOutcome& outcome = result.outcome;
  if (outcome.kind == Kind::vouched) {
    const Root& root = *assignment_.policy.find(outcome.root);
    attestation::Envelope next = envelope_;
    next.signatures.push_back({root.keyid(), std::move(result.signature)});
    const attestation::Endorsements vouching = verify_endorsements(next);
    if (next.signatures.size() > attestation::signature_count_limit) {
      outcome.kind = Kind::not_needed;
      outcome.reason = "an attestation holds at most 16 signatures";
    } else if (vouching.names.contains(outcome.root)) {
      envelope_ = std::move(next);
    } else {
      const auto report =
          std::ranges::find(vouching.roots, outcome.root, &attestation::RootReport::name);
      outcome.kind = Kind::refused;
      outcome.code = quorate::name(Code::signature_invalid);
      outcome.reason = report == vouching.roots.end() ? "" : report->why;
    }
  }
  record_outcome(std::move(outcome));
  go_on();
}

attestation::Envelope begun_with(const Bytes& payload) {
  return {std::string(statement::access_type), statement::with_req(payload), {}};
}

Gathering::Gathering(std::unique_ptr<Work> work) : work_(std::move(work)) {}
Gathering::~Gathering() = default;

Result<std::unique_ptr<Gathering>> Gathering::begin(boost::asio::io_context& loop,
                                                    Assignment assignment, Listener listener) {
  if (assignment.begun.payload_type != statement::access_type) {
    return fail(
        Code::malformed,
        "the DSSE envelope to be signed does not have the payload type of an access statement");
  }
  QUORATE_TRY(Bytes payload, without_req(assignment.begun.payload));
  return std::unique_ptr<Gathering>(new Gathering(std::make_unique<Work>(
      loop, std::move(assignment), std::move(payload), std::move(listener))));
}

using Kind = RootOutcome::Kind;

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::vouched: return "vouched";
    case Kind::refused: return "refused";
    case Kind::unreachable: return "unreachable";
    case Kind::not_asked: return "not asked";
    case Kind::not_needed: return "not needed";
  }
  return "";
}

Tally::Tally(attestation::Policy policy, std::map<std::string, RequesterKind> requester_kinds)
    : policy_(std::move(policy)), open_(std::move(requester_kinds)) {}

std::vector<std::string> Tally::next() {
  if (is_met()) return {};
  std::vector<std::string> machines;
  for (const auto& [root, method] : open_) {
    if (method == RequesterKind::machine) machines.push_back(root);
  }
  for (const std::string& root : machines) open_.erase(root);
  awaited_.insert(machines.begin(), machines.end());
  if (!machines.empty() || !awaited_.empty() || open_.empty() || !can_be_met()) return machines;
  const std::string person = open_.begin()->first;
  open_.erase(person);
  awaited_.insert(person);
  return {person};
}

bool Tally::can_be_met() const {
  std::set<std::string> all = vouched_;
  for (const auto& [root, method] : open_) all.insert(root);
  return policy_.is_met(all);
}

void Tally::heard(RootOutcome outcome) {
  open_.erase(outcome.root);
  awaited_.erase(outcome.root);
  if (outcome.kind == Kind::vouched) vouched_.insert(outcome.root);
  std::string root = outcome.root;
  outcomes_.insert_or_assign(std::move(root), std::move(outcome));
}

bool Tally::lacks_only_reach() const {
  std::set<std::string> all = vouched_;
  for (const auto& [root, outcome] : outcomes_) {
    if (outcome.kind == Kind::unreachable) all.insert(root);
  }
  return policy_.is_met(all);
}

std::vector<RootOutcome> Tally::outcomes() const {
  std::vector<RootOutcome> out;
  for (const attestation::Root& root : policy_.roots()) {
    const std::string& its_name = root.trust.name;
    if (const auto known = outcomes_.find(its_name); known != outcomes_.end()) {
      out.push_back(known->second);
    } else if (is_met()) {
      out.push_back({its_name, Kind::not_needed});
    } else {
      out.push_back({its_name, Kind::not_asked, "", "it would not have been enough"});
    }
  }
  return out;
}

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
  if (node.status != SignerStatus::refused) return std::string(signing::name(node.status));
  const std::optional<Code> known = code_of_number(node.code);
  return known ? std::string(name(*known)) : "code " + std::to_string(node.code);
}

// What most say; the first of equals.
std::string common_code(const std::vector<NodeReport>& nodes) {
  std::string best;
  std::ptrdiff_t max_count = 0;
  for (const NodeReport& node : nodes) {
    if (node.status != SignerStatus::refused) continue;
    const std::string code = code_of(node);
    const auto count = std::ranges::count_if(nodes, [&](const NodeReport& other) {
      return other.status == SignerStatus::refused && code_of(other) == code;
    });
    if (count > max_count) {
      best = code;
      max_count = count;
    }
  }
  return best;
}

std::string reason_of(const std::vector<NodeReport>& nodes, const std::string& code) {
  const auto found = std::ranges::find_if(nodes, [&](const NodeReport& node) {
    return node.status == SignerStatus::refused && code_of(node) == code;
  });
  return found == nodes.end() ? "" : found->reason;
}

RootOutcome outcome_of(const std::string& root, const signing::Report& report) {
  if (report.outcome == signing::Outcome::too_few_nodes) {
    return {root, Kind::unreachable, std::string(name(Code::too_few_nodes)), report.summary(),
            report.nodes};
  }
  const std::string code = common_code(report.nodes);
  if (code.empty()) return {root, Kind::refused, "refused", report.summary(), report.nodes};
  return {root, Kind::refused, code, reason_of(report.nodes, code), report.nodes};
}

}  // namespace

RootRequest::RootRequest(const RootSource& source, const statement::Request& request,
                         std::unique_ptr<rpc::NodeConnections> quorum, ResultCallback on_result)
    : source_(source),
      request_(statement::encode(request)),
      quorum_(std::move(quorum)),
      on_result_(std::move(on_result)) {}

Result<std::unique_ptr<RootRequest>> RootRequest::begin(boost::asio::io_context& loop,
                                                        const RootSource& source,
                                                        const statement::Request& request,
                                                        rpc::Milliseconds timeout,
                                                        ResultCallback on_result) {
  QUORATE_TRY(const statement::Statement statement, statement::parse(request.statement));
  QUORATE_TRY(Bytes to_be_signed, statement::to_be_signed(statement, source.record.public_key()));
  QUORATE_TRY(auto quorum,
              rpc::NodeConnections::make(loop, source.home->identity, members_of(source)));
  std::unique_ptr<RootRequest> asking(
      new RootRequest(source, request, std::move(quorum), std::move(on_result)));
  RootRequest* const self = asking.get();
  signing::Task task{source.record,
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
        rpc::NodeConnections::now_ms() + static_cast<std::uint64_t>(timeout.count());
    asking->show();
    return asking;
  }
  asking->signing_.emplace(*asking->quorum_, source.record);
  asking->signing_->set_extra_nodes(source.home->roster.nodes);
  QUORATE_CHECK(asking->signing_->begin(std::move(task), asking->request_, timeout,
                                        [self](const rpc::SigningEnd& end) { self->on_end(end); }));
  return asking;
}

// With approvals the same request may be sent again.
void RootRequest::refuse(RootOutcome outcome) {
  if (outcome.code == name(Code::approval_missing)) outcome.request = request_;
  on_result_({std::move(outcome)});
}

void RootRequest::on_end(const rpc::SigningEnd& end) {
  if (const auto* proven = signing_->followed().proven()) {
    (void)source_.home->roots.pin(proven->certificate);  // else it is followed again next time
  }
  if (const auto* failed = std::get_if<signing::Failed>(&end)) {
    refuse(outcome_of(source_.root, failed->report));
    return;
  }
  const auto& finished = std::get<signing::Finished>(end);
  on_result_({{source_.root, Kind::vouched, "", "", finished.nodes}, finished.signature});
}

rpc::Milliseconds RootRequest::time_left() const {
  return rpc::Milliseconds(deadline_ms_ - std::min(deadline_ms_, rpc::NodeConnections::now_ms()));
}

void RootRequest::show() {
  const std::set<frost::Identifier> alone{shown_->record.members.find(*source_.node)->index};
  showing_.emplace(*quorum_, rpc::RequestPresenter::Request{*shown_, request_, alone}, time_left(),
                   [this](const rpc::RequestPresenter::Reports& reports) { on_shown(reports); });
}

void RootRequest::on_caught_up() {
  const ceremony::EpochRecord record = catching_up_->found().newest();
  catching_up_.reset();
  if (record.members.find(*source_.node) == nullptr) {
    refuse({source_.root, Kind::refused, std::string(name(Code::not_a_member)),
            "the node is not a member of the root " + record.root + " any more"});
    return;
  }
  signing::Names names;
  for (const auto& node : source_.home->roster.nodes) names.emplace(node.identity, node.name);
  shown_ = signing::in_epoch(*shown_, record, names);
  show();
}

void RootRequest::on_shown(const rpc::RequestPresenter::Reports& reports) {
  const bool may_have_moved =
      reports.empty() || signing::hints_at_another_epoch(reports.front().code);
  if (may_have_moved && !std::exchange(has_caught_up_, true)) {
    const std::vector<home::RosterNode>& nodes = source_.home->roster.nodes;
    for (const home::RosterNode& node : nodes) {
      if (quorum_->find(node.identity) == nullptr) quorum_->add(node);
    }
    catching_up_.emplace(*quorum_, source_.record, std::vector<rpc::NodeDescription>{},
                         rpc::CatchingUp::Options{time_left() / 2, source_.home->roster.written()},
                         [this] { on_caught_up(); });
    return;
  }
  if (reports.empty()) {
    on_result_({{source_.root, Kind::unreachable, std::string(name(Code::too_few_nodes)),
                 "its verdict is available only while enough nodes of its quorum answer"}});
    return;
  }
  const NodeReport& report = reports.front();
  RootOutcome outcome{source_.root, Kind::refused, code_of(report), report.reason, reports};
  if (report.status == SignerStatus::silent || report.status == SignerStatus::unreachable) {
    outcome.kind = Kind::unreachable;
  }
  const bool has_approved = report.status == SignerStatus::answered && report.verdict &&
                            report.verdict->problem.empty() && report.verdict->decided() != nullptr;
  if (!has_approved) {
    if (report.verdict && !report.verdict->problem.empty())
      outcome.reason = report.verdict->problem;
    refuse(std::move(outcome));
    return;
  }
  on_result_({{source_.root, Kind::vouched, "", "", reports}, report.verdict->signed_verdict});
}

}  // namespace quorate::attest
