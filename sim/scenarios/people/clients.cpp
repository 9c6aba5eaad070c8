#include "sim/scenarios/people/clients.h"

#include "crypto/base/base64url.h"
#include "proto/oidc/login_offer.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::sim::staff {
namespace {

constexpr node::Describe in_full{.with_details = true, .with_cards = true};

home::NodeRosterView heard_from(const ed25519::Point& identity,
                                const node::Description& description) {
  home::NodeRosterView heard{identity};
  for (const encoding::Signed& signed_card : description.cards) {
    if (const auto said = wire::verify_card(signed_card))
      heard.cards.push_back({*said, signed_card});
  }
  for (const node::RootLine& line : description.roots) {
    if (const auto record = ceremony::decode_epoch_record(line.record))
      heard.roots.push_back({*record});
  }
  return heard;
}

}  // namespace

Clients::Clients(Staff& staff, std::function<void()> meanwhile)
    : staff_(staff),
      cluster_(staff.cluster),
      oracle_(staff.oracle),
      forger_(staff),
      meanwhile_(std::move(meanwhile)),
      written_{quorum_name, {}} {
  for (const Host host : cluster_.first_members()) written_.nodes.push_back(staff.entry(host));
}

bool Clients::knows_address(const std::string& person, Host host) {
  if (person == desk) return true;
  const home::Roster roster = home::merged(written_, learned_[person]);
  const home::RosterNode truth = staff_.entry(host);
  const home::RosterNode* const listed = roster.find(truth.identity);
  return listed != nullptr &&
         (listed->address == truth.address || listed->moved_to == truth.address);
}

Hosts Clients::reached_by(const std::string& person, const std::string& root) {
  Hosts reached;
  for (const Host host : members(root)) {
    if (cluster_.node(host).is_up() && knows_address(person, host)) reached.insert(host);
  }
  return reached;
}

std::optional<node::Answer> Clients::call(const std::string& person, Host host,
                                          const node::Call& rpc) {
  meanwhile_();
  if (!knows_address(person, host)) return std::nullopt;
  std::optional<node::Answer> answer = cluster_.call(host, person, rpc);
  if (!answer) return answer;
  if (const auto* response = std::get_if<node::InboxAnswer>(&*answer)) {
    for (const wire::PendingRequest& pending : response->pending_requests)
      oracle_.pending_acknowledged(host, pending);
  }
  forger_.falsify(host, rpc, *answer);
  return answer;
}

template <typename Wanted>
std::optional<Wanted> Clients::ask_for(const std::string& person, Host host,
                                       const node::Call& rpc) {
  std::optional<node::Answer> answer = call(person, host, rpc);
  if (!answer || !std::holds_alternative<Wanted>(*answer)) return std::nullopt;
  return std::get<Wanted>(*std::move(answer));
}

void Clients::begin(const std::string& person, const std::string& command_line) {
  cluster_.say(person, "$ " + command_line);
  forger_.choose_lie();
  std::vector<home::NodeRosterView> heard;
  for (Host host = 0; host < cluster_.shape.machines; ++host) {
    if (const auto description = ask_for<node::Description>(person, host, in_full))
      heard.push_back(heard_from(cluster_.identity(host), *description));
  }
  const std::array proven{cluster_.newest(users_root), cluster_.newest(files_root)};
  std::vector<EpochRecord> earlier;
  for (const char* root : {users_root, files_root}) {
    for (const EpochRecord& epoch : cluster_.roots.at(root).epochs) {
      for (const ceremony::Member& member : epoch.members.members)
        oracle_.became_member(member.identity);
      if (epoch != cluster_.newest(root)) earlier.push_back(epoch);
    }
  }
  home::Learned& learned = learned_[person];
  const std::size_t before = home::merged(written_, learned).nodes.size();
  learned =
      home::follow_roster(written_, std::move(learned), {proven, earlier, heard, cluster_.now_s()});
  const home::Roster merged = home::merged(written_, learned);
  if (merged.nodes.size() > before) cluster_.count("rosters that grew");
  oracle_.check_roster(written_, merged);
  for (const home::NodeRosterView& response : heard) {
    const auto cards = home::cards_lacking(response, quorum_name, heard, cluster_.now_s());
    if (!cards.empty()) call(person, cluster_.host_of(response.node), node::CardsCall{cards});
  }
}

void Clients::carry_cards() { begin(desk, "status"); }

Bytes Clients::new_statement(const std::string& root, const std::string& profile,
                             statement::Body body) {
  const std::uint64_t now_s = cluster_.now_s();
  const auto kind = root == files_root ? statement::Kind::file : statement::Kind::ssh_user;
  statement::Statement statement{
      kind,           cluster_.newest(root).root_id(), root, profile, {}, now_s, now_s + 43'200,
      std::move(body)};
  cluster_.entropy.fill(statement.nonce);
  return statement::encode(statement);
}

Bytes Clients::certificate_statement(const std::string& person, const std::string& profile,
                                     const std::string& principal, std::uint64_t validity_s) {
  const Bytes subject = ssh::PublicKey::of(cluster_.person(person).key.public_key()).blob();
  return new_statement(users_root, profile,
                       statement::SshCertificate{ssh::CertificateType::user,
                                                 subject,
                                                 principal,
                                                 {principal},
                                                 cluster_.now_s(),
                                                 cluster_.now_s() + validity_s,
                                                 {},
                                                 {}});
}

statement::Request Clients::request_by(const std::string& person, const Bytes& statement) {
  return {statement,
          {{statement::requester_evidence,
            cluster_.person(person).sshsig(statement::requester_namespace, statement)}}};
}

bool Clients::sign(const std::string& person, const statement::Request& request) {
  const statement::Statement statement = statement::parse(request.statement).value();
  const EpochRecord root = cluster_.newest(statement.root);
  attempted_ = statement::encode(request);
  const auto signature =
      cluster_.sign(root, attempted_, statement::to_be_signed(statement, root.public_key()).value(),
                    [&](Host host, const node::Call& rpc) { return call(person, host, rpc); });
  return end_attempt(person, signature.has_value());
}

void Clients::begin_attempt(Attempt attempt, const std::string& root) {
  begun_ = cluster_.now();
  oracle_.members_are(members(root));
  const Hosts reached =
      cluster_.roots.at(root).is_settled ? reached_by(attempt.requester, root) : Hosts();
  oracle_.attempt_begins(std::move(attempt), reached);
}

bool Clients::end_attempt(const std::string& person, bool is_signed) {
  cluster_.say(person, is_signed ? "has the signature" : "has no signature");
  attempted_.clear();
  for (const Host host : cluster_.unwell_since(begun_)) oracle_.went_down(host);
  oracle_.attempt_ends(is_signed);
  return is_signed;
}

void Clients::check_inboxes() {
  for (const Host host : members(files_root)) {
    const Cluster::Reply reply = cluster_.call(host, desk, node::InboxCall{});
    const auto* const response = reply ? std::get_if<node::InboxAnswer>(&*reply) : nullptr;
    if (response == nullptr || !cluster_.node(host).is_honest()) continue;
    oracle_.check_inbox(host, response->pending_requests,
                        cluster_.node(host).latest_ms() / 1000 + 1);
    if (!response->pending_requests.empty()) cluster_.count("inboxes checked");
  }
}

bool Clients::get_certificate(const std::string& person) {
  begin(person, "ssh-cert");
  begin_attempt({Attempt::Kind::certificate, person}, users_root);
  const bool is_signed =
      sign(person, request_by(person, certificate_statement(person, "staff", person, 600)));
  cluster_.count(is_signed ? "SSH certificates" : "SSH certificates refused");
  return is_signed;
}

std::string Clients::token_of(const std::string& guest, const std::string& nonce) {
  const std::string claims = std::string(R"({"aud":"quorate","iss":")") + provider_url +
                             R"(","sub":")" + guest + R"(","email":")" + guest +
                             R"(@corp.example","email_verified":true,"groups":[")" +
                             (guest == rightful_guest ? "eng" : "sales") + R"("],"nonce":")" +
                             nonce + R"(","iat":)" + std::to_string(cluster_.now_s()) +
                             R"(,"exp":)" + std::to_string(cluster_.now_s() + 300) + "}";
  const std::string body =
      to_base64url(bytes_of(R"({"alg":"EdDSA","kid":"k"})")) + "." + to_base64url(bytes_of(claims));
  return body + "." + to_base64url(cluster_.person("provider").key.sign(bytes_of(body)));
}

bool Clients::log_in(const std::string& guest) {
  const Activities::Span span = cluster_.world.activities.begin(Activity::login);
  begin(guest, "login");
  begin_attempt({Attempt::Kind::login, guest}, users_root);
  std::vector<oidc::Offered> offers;
  for (const Host host : members(users_root)) {
    const auto description = ask_for<node::Description>(guest, host, in_full);
    if (!description || !description->details) continue;
    for (const wire::Login& login : description->details->logins)
      offers.push_back(
          {cluster_.name_of(host), login, static_cast<std::uint16_t>(cluster_.shape.threshold)});
  }
  const Result<wire::Login> offer = oidc::agreed_offer(offers, "");
  if (!offer) return end_attempt(guest, false);
  oracle_.check_offer(*offer);
  const oidc::Names names = oidc::names_for(*offer, token_of(guest, "none"), "").value();
  statement::Statement wanted =
      statement::parse(
          certificate_statement(guest, offer->profile, names.principal, offer->validity_s))
          .value();
  wanted.nonce = statement::guest_nonce(wanted.nonce, cluster_.person(guest).key.public_key());
  const Bytes statement = statement::encode(wanted);
  const std::string token = token_of(guest, statement::token_nonce(wanted));
  const statement::Request request{statement,
                                   {{statement::oidc_evidence, Bytes(token.begin(), token.end())}}};
  // It goes on without a pass too: the nodes must refuse.
  for (const Host host : members(users_root))
    call(guest, host, node::Visit{statement::encode(request)});
  const bool is_signed = sign(guest, request);
  cluster_.count(is_signed ? "logins" : "logins refused");
  return is_signed;
}

std::vector<signing::PendingEntry> Clients::query_inboxes(const std::string& person,
                                                          const node::InboxCall& rpc) {
  std::vector<signing::PendingEntry> stored;
  for (const Host host : members(files_root)) {
    const auto response = ask_for<node::InboxAnswer>(person, host, rpc);
    if (!response) continue;
    for (const wire::PendingRequest& pending : response->pending_requests)
      stored.push_back({cluster_.name_of(host), pending});
  }
  for (const signing::PendingSummary& summary :
       signing::summarize_each(stored, cluster_.shape.threshold))
    oracle_.check_summary(summary);
  return stored;
}

signing::PendingId Clients::request_file(const std::string& person) {
  begin(person, "sign");
  const statement::Request request =
      request_by(person, new_statement(files_root, "files", statement::File{"file", {}, 1, "a"}));
  const signing::PendingId id = statement::request_id(request.statement);
  cluster_.say(person, "asks for " + signing::short_id(id));
  waiting_.emplace(id, Waiting{person, request});
  oracle_.requested(id, person);
  begin_attempt({Attempt::Kind::file, person, id}, files_root);
  sign(person, request);
  query_inboxes(person, {{id.begin(), id.end()}, statement::encode(request)});
  return id;
}

void Clients::answer(const std::string& person, const signing::PendingId& id, bool approves) {
  const Activities::Span span = cluster_.world.activities.begin(Activity::approval);
  begin(person, (approves ? "approve " : "decline ") + signing::short_id(id));
  query_inboxes(person, {});
  node::InboxCall brought{{id.begin(), id.end()}};
  std::optional<statement::Request> request = signing::request_of(query_inboxes(person, brought));
  if (!request) return;
  if (request->statement != waiting_.at(id).request.statement)
    return cluster_.violate("P21",
                            person + " is shown another request than " + signing::short_id(id));
  const Person& approver = cluster_.person(person);
  if (approves) {
    const statement::Evidence approval = approval_by(approver, *request, cluster_.now_s());
    waiting_.at(id).approvals.emplace(approval, person);
    oracle_.approved(id, person);
    statement::add_evidence(*request, approval).value();
    brought.approved = statement::encode(*request);
  } else {
    oracle_.declined(id, person);
    brought.decline = {"no",
                       approver.sshsig(wire::decline_namespace, wire::decline_message(id, "no"))};
  }
  cluster_.count(approves ? "approvals" : "declines");
  query_inboxes(person, brought);
}

bool Clients::sign_waiting(const signing::PendingId& id, bool is_greedy) {
  Waiting& own = waiting_.at(id);
  const std::string& person = own.requester;
  begin(person, "request sign " + signing::short_id(id) + (is_greedy ? ", greedily" : ""));
  statement::Request request = own.request;
  const auto stored = query_inboxes(person, {{id.begin(), id.end()}, statement::encode(request)});
  signing::NewApprovals found =
      signing::new_approvals(request, stored, cluster_.shape.threshold, cluster_.now_s());
  for (const statement::Evidence& evidence : found.agreed) {
    if (!own.approvals.contains(evidence))
      cluster_.violate("P21", person + " takes an approval that only hostile nodes have");
  }
  if (is_greedy) {
    for (const auto& one : found.doubtful) found.agreed.push_back(one.approval);
    for (const std::string& giver : {person, std::string("cleo")}) {
      if (giver != person && !cluster_.named.contains(giver)) continue;
      found.agreed.push_back(approval_by(cluster_.person(giver), request, cluster_.now_s()));
      own.approvals.emplace(found.agreed.back(), giver);
      if (giver != person) oracle_.approved(id, giver);
    }
  }
  signing::add_approvals(request, found.agreed, cluster_.now_s());
  Attempt attempt{Attempt::Kind::file, person, id};
  for (const statement::Evidence& evidence : request.evidence) {
    if (evidence.type == statement::approval_evidence)
      attempt.carried.insert(own.approvals.contains(evidence) ? own.approvals.at(evidence)
                                                              : intruder);
  }
  begin_attempt(std::move(attempt), files_root);
  const bool is_signed = sign(person, request);
  cluster_.count(is_signed ? "files" : "files refused");
  return is_signed;
}

}  // namespace quorate::sim::staff
