#include "sim/scenarios/people/clients.h"

#include "crypto/base/base64url.h"
#include "proto/oidc/login_offer.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::sim::staff {
namespace {

constexpr node::Describe in_full{.with_details = true, .with_cards = true};

roster::Heard heard_from(const ed25519::Point& identity, const node::Description& description) {
  roster::Heard heard{identity};
  for (const layout::Signed& signed_card : description.cards) {
    if (const auto said = card::verify(signed_card)) heard.cards.push_back({*said, signed_card});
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

std::optional<node::Answer> Clients::ask(const std::string& person, Host host, const node::Ask& rpc) {
  meanwhile_();
  if (!knows_address(person, host)) return std::nullopt;
  std::optional<node::Answer> answer = cluster_.ask(host, person, rpc);
  if (!answer) return answer;
  if (const auto* response = std::get_if<node::InboxAnswer>(&*answer)) {
    for (const inbox::PendingRequest& pending : response->pending_requests)
      oracle_.pending_acknowledged(host, pending);
  }
  forger_.falsify(host, rpc, *answer);
  return answer;
}

template <typename Wanted>
std::optional<Wanted> Clients::ask_for(const std::string& person, Host host, const node::Ask& rpc) {
  std::optional<node::Answer> answer = ask(person, host, rpc);
  if (!answer || !std::holds_alternative<Wanted>(*answer)) return std::nullopt;
  return std::get<Wanted>(*std::move(answer));
}

void Clients::begin(const std::string& person, const std::string& command_line) {
  cluster_.say(person, "$ " + command_line);
  forger_.choose_lie();
  std::vector<roster::Heard> heard;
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
      roster::follow(written_, std::move(learned), {proven, earlier, heard, cluster_.now_s()});
  const home::Roster merged = home::merged(written_, learned);
  if (merged.nodes.size() > before) cluster_.count("rosters that grew");
  oracle_.check_roster(written_, merged);
  for (const roster::Heard& response : heard) {
    const auto cards = roster::cards_lacking(response, quorum_name, heard, cluster_.now_s());
    if (!cards.empty()) ask(person, cluster_.host_of(response.node), node::CardsAsk{cards});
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

request::Request Clients::request_by(const std::string& person, const Bytes& statement) {
  return {statement,
          {{request::requester, cluster_.person(person).sshsig(request::requester_namespace, statement)}}};
}

bool Clients::sign(const std::string& person, const request::Request& request) {
  const statement::Statement statement = statement::parse(request.statement).value();
  const EpochRecord root = cluster_.newest(statement.root);
  attempted_ = request::encode(request);
  const auto signature =
      cluster_.sign(root, attempted_, statement::to_be_signed(statement, root.public_key()).value(),
                    [&](Host host, const node::Ask& rpc) { return ask(person, host, rpc); });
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
    const Cluster::Reply reply = cluster_.ask(host, desk, node::InboxAsk{});
    const auto* const response = reply ? std::get_if<node::InboxAnswer>(&*reply) : nullptr;
    if (response == nullptr || !cluster_.node(host).is_honest()) continue;
    oracle_.check_inbox(host, response->pending_requests, cluster_.node(host).latest_ms() / 1000 + 1);
    if (!response->pending_requests.empty()) cluster_.count("inboxes checked");
  }
}

bool Clients::get_certificate(const std::string& person) {
  begin(person, "ssh-cert");
  begin_attempt({Attempt::Kind::certificate, person}, users_root);
  const bool is_signed = sign(person, request_by(person, certificate_statement(person, "staff", person, 600)));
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
  std::vector<login::Offered> offers;
  for (const Host host : members(users_root)) {
    const auto description = ask_for<node::Description>(guest, host, in_full);
    if (!description || !description->details) continue;
    for (const details::Login& login : description->details->logins)
      offers.push_back(
          {cluster_.name_of(host), login, static_cast<std::uint16_t>(cluster_.shape.threshold)});
  }
  const Result<details::Login> offer = login::agreed_offer(offers, "");
  if (!offer) return end_attempt(guest, false);
  oracle_.check_offer(*offer);
  const login::Names names = login::names_for(*offer, token_of(guest, "none"), "").value();
  statement::Statement wanted =
      statement::parse(
          certificate_statement(guest, offer->profile, names.principal, offer->validity_s))
          .value();
  wanted.nonce = statement::guest_nonce(wanted.nonce, cluster_.person(guest).key.public_key());
  const Bytes statement = statement::encode(wanted);
  const std::string token = token_of(guest, statement::token_nonce(wanted));
  const request::Request request{statement, {{request::oidc, Bytes(token.begin(), token.end())}}};
  // It goes on without a pass too: the nodes must refuse.
  for (const Host host : members(users_root))
    ask(guest, host, node::Visit{request::encode(request)});
  const bool is_signed = sign(guest, request);
  cluster_.count(is_signed ? "logins" : "logins refused");
  return is_signed;
}

std::vector<inbox::Held> Clients::ask_inboxes(const std::string& person, const node::InboxAsk& rpc) {
  std::vector<inbox::Held> stored;
  for (const Host host : members(files_root)) {
    const auto response = ask_for<node::InboxAnswer>(person, host, rpc);
    if (!response) continue;
    for (const inbox::PendingRequest& pending : response->pending_requests)
      stored.push_back({cluster_.name_of(host), pending});
  }
  for (const inbox::Summary& summary : inbox::summarize_each(stored, cluster_.shape.threshold))
    oracle_.check_summary(summary);
  return stored;
}

inbox::Id Clients::request_file(const std::string& person) {
  begin(person, "sign");
  const request::Request request =
      request_by(person, new_statement(files_root, "files", statement::File{"file", {}, 1, "a"}));
  const inbox::Id id = statement::request_id(request.statement);
  cluster_.say(person, "asks for " + inbox::short_id(id));
  waiting_.emplace(id, Waiting{person, request});
  oracle_.requested(id, person);
  begin_attempt({Attempt::Kind::file, person, id}, files_root);
  sign(person, request);
  ask_inboxes(person, {{id.begin(), id.end()}, request::encode(request)});
  return id;
}

void Clients::answer(const std::string& person, const inbox::Id& id, bool approves) {
  const Activities::Span span = cluster_.world.activities.begin(Activity::approval);
  begin(person, (approves ? "approve " : "decline ") + inbox::short_id(id));
  ask_inboxes(person, {});
  node::InboxAsk brought{{id.begin(), id.end()}};
  std::optional<request::Request> request = inbox::request_of(ask_inboxes(person, brought));
  if (!request) return;
  if (request->statement != waiting_.at(id).request.statement)
    return cluster_.violate("P21", person + " is shown another request than " + inbox::short_id(id));
  const Person& approver = cluster_.person(person);
  if (approves) {
    const request::Evidence approval = approval_by(approver, *request, cluster_.now_s());
    waiting_.at(id).approvals.emplace(approval, person);
    oracle_.approved(id, person);
    request::add(*request, approval).value();
    brought.approved = request::encode(*request);
  } else {
    oracle_.declined(id, person);
    brought.decline = {"no",
                       approver.sshsig(inbox::decline_namespace, inbox::decline_message(id, "no"))};
  }
  cluster_.count(approves ? "approvals" : "declines");
  ask_inboxes(person, brought);
}

bool Clients::sign_waiting(const inbox::Id& id, bool is_greedy) {
  Waiting& own = waiting_.at(id);
  const std::string& person = own.requester;
  begin(person, "request sign " + inbox::short_id(id) + (is_greedy ? ", greedily" : ""));
  request::Request request = own.request;
  const auto stored = ask_inboxes(person, {{id.begin(), id.end()}, request::encode(request)});
  inbox::NewApprovals found =
      inbox::new_approvals(request, stored, cluster_.shape.threshold, cluster_.now_s());
  for (const request::Evidence& evidence : found.agreed) {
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
  inbox::add_approvals(request, found.agreed, cluster_.now_s());
  Attempt attempt{Attempt::Kind::file, person, id};
  for (const request::Evidence& evidence : request.evidence) {
    if (evidence.type == request::approval)
      attempt.carried.insert(own.approvals.contains(evidence) ? own.approvals.at(evidence) : intruder);
  }
  begin_attempt(std::move(attempt), files_root);
  const bool is_signed = sign(person, request);
  cluster_.count(is_signed ? "files" : "files refused");
  return is_signed;
}

}  // namespace quorate::sim::staff
