#include "sim/scenarios/people/clients.h"

#include "crypto/base/base64url.h"
#include "proto/oidc/login_offer.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::sim::staff {
namespace {

constexpr node::Describe in_full{.with_details = true, .with_cards = true};

roster::Heard heard_from(const ed25519::Point& identity, const node::Description& told) {
  roster::Heard heard{identity};
  for (const layout::Signed& one : told.cards) {
    if (const auto said = card::verify(one)) heard.cards.push_back({*said, one});
  }
  for (const node::RootLine& line : told.roots) {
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

bool Clients::knows_address(const std::string& who, Host host) {
  if (who == desk) return true;
  const home::Roster roster = home::merged(written_, learned_[who]);
  const home::RosterNode truth = staff_.entry(host);
  const home::RosterNode* const listed = roster.find(truth.identity);
  return listed != nullptr &&
         (listed->address == truth.address || listed->moved_to == truth.address);
}

Hosts Clients::reached_by(const std::string& who, const std::string& root) {
  Hosts reached;
  for (const Host host : members(root)) {
    if (cluster_.node(host).is_up() && knows_address(who, host)) reached.insert(host);
  }
  return reached;
}

std::optional<node::Answer> Clients::ask(const std::string& who, Host host, const node::Ask& what) {
  meanwhile_();
  if (!knows_address(who, host)) return std::nullopt;
  std::optional<node::Answer> answer = cluster_.ask(host, who, what);
  if (!answer) return answer;
  if (const auto* shown = std::get_if<node::InboxAnswer>(&*answer)) {
    for (const inbox::PendingRequest& pending : shown->pending_requests)
      oracle_.pending_acknowledged(host, pending);
  }
  forger_.falsify(host, what, *answer);
  return answer;
}

template <typename Wanted>
std::optional<Wanted> Clients::ask_for(const std::string& who, Host host, const node::Ask& what) {
  std::optional<node::Answer> answer = ask(who, host, what);
  if (!answer || !std::holds_alternative<Wanted>(*answer)) return std::nullopt;
  return std::get<Wanted>(*std::move(answer));
}

void Clients::begin(const std::string& who, const std::string& words) {
  cluster_.say(who, "$ " + words);
  forger_.choose_lie();
  std::vector<roster::Heard> heard;
  for (Host host = 0; host < cluster_.shape.machines; ++host) {
    if (const auto told = ask_for<node::Description>(who, host, in_full))
      heard.push_back(heard_from(cluster_.identity(host), *told));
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
  home::Learned& learned = learned_[who];
  const std::size_t before = home::merged(written_, learned).nodes.size();
  learned =
      roster::follow(written_, std::move(learned), {proven, earlier, heard, cluster_.now_s()});
  const home::Roster merged = home::merged(written_, learned);
  if (merged.nodes.size() > before) cluster_.count("rosters that grew");
  oracle_.check_roster(written_, merged);
  for (const roster::Heard& one : heard) {
    const auto cards = roster::cards_lacking(one, quorum_name, heard, cluster_.now_s());
    if (!cards.empty()) ask(who, cluster_.host_of(one.node), node::CardsAsk{cards});
  }
}

void Clients::carry_cards() { begin(desk, "status"); }

Bytes Clients::new_statement(const std::string& root, const std::string& profile,
                             statement::Body body) {
  const std::uint64_t now_s = cluster_.now_s();
  const auto kind = root == files_root ? statement::Kind::file : statement::Kind::ssh_user;
  statement::Statement asked{
      kind,           cluster_.newest(root).root_id(), root, profile, {}, now_s, now_s + 43'200,
      std::move(body)};
  cluster_.entropy.fill(asked.nonce);
  return statement::encode(asked);
}

Bytes Clients::certificate_statement(const std::string& who, const std::string& profile,
                                     const std::string& principal, std::uint64_t validity_s) {
  const Bytes subject = ssh::PublicKey::of(cluster_.person(who).key.public_key()).blob();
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

request::Request Clients::request_by(const std::string& who, const Bytes& asked) {
  return {asked,
          {{request::requester, cluster_.person(who).sshsig(request::requester_namespace, asked)}}};
}

bool Clients::sign(const std::string& who, const request::Request& request) {
  const statement::Statement asked = statement::parse(request.statement).value();
  const EpochRecord root = cluster_.newest(asked.root);
  attempted_ = request::encode(request);
  const auto signature =
      cluster_.sign(root, attempted_, statement::to_be_signed(asked, root.public_key()).value(),
                    [&](Host host, const node::Ask& what) { return ask(who, host, what); });
  return end_attempt(who, signature.has_value());
}

void Clients::begin_attempt(Attempt attempt, const std::string& root) {
  begun_ = cluster_.now();
  oracle_.members_are(members(root));
  const Hosts reached =
      cluster_.roots.at(root).is_settled ? reached_by(attempt.requester, root) : Hosts();
  oracle_.attempt_begins(std::move(attempt), reached);
}

bool Clients::end_attempt(const std::string& who, bool is_signed) {
  cluster_.say(who, is_signed ? "has the signature" : "has no signature");
  attempted_.clear();
  for (const Host host : cluster_.unwell_since(begun_)) oracle_.went_down(host);
  oracle_.attempt_ends(is_signed);
  return is_signed;
}

void Clients::check_inboxes() {
  for (const Host host : members(files_root)) {
    const Cluster::Reply reply = cluster_.ask(host, desk, node::InboxAsk{});
    const auto* const held = reply ? std::get_if<node::InboxAnswer>(&*reply) : nullptr;
    if (held == nullptr || !cluster_.node(host).is_honest()) continue;
    oracle_.check_inbox(host, held->pending_requests, cluster_.node(host).latest_ms() / 1000 + 1);
    if (!held->pending_requests.empty()) cluster_.count("inboxes checked");
  }
}

bool Clients::get_certificate(const std::string& who) {
  begin(who, "ssh-cert");
  begin_attempt({Attempt::Kind::certificate, who}, users_root);
  const bool is_signed = sign(who, request_by(who, certificate_statement(who, "staff", who, 600)));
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
    const auto told = ask_for<node::Description>(guest, host, in_full);
    if (!told || !told->details) continue;
    for (const details::Login& one : told->details->logins)
      offers.push_back(
          {cluster_.name_of(host), one, static_cast<std::uint16_t>(cluster_.shape.threshold)});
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
  const Bytes asked = statement::encode(wanted);
  const std::string token = token_of(guest, statement::token_nonce(wanted));
  const request::Request request{asked, {{request::oidc, Bytes(token.begin(), token.end())}}};
  // It goes on without a pass too: the nodes must refuse.
  for (const Host host : members(users_root))
    ask(guest, host, node::Visit{request::encode(request)});
  const bool is_signed = sign(guest, request);
  cluster_.count(is_signed ? "logins" : "logins refused");
  return is_signed;
}

std::vector<inbox::Held> Clients::ask_inboxes(const std::string& who, const node::InboxAsk& what) {
  std::vector<inbox::Held> held;
  for (const Host host : members(files_root)) {
    const auto shown = ask_for<node::InboxAnswer>(who, host, what);
    if (!shown) continue;
    for (const inbox::PendingRequest& pending : shown->pending_requests)
      held.push_back({cluster_.name_of(host), pending});
  }
  for (const inbox::Summary& one : inbox::summarize_each(held, cluster_.shape.threshold))
    oracle_.check_summary(one);
  return held;
}

inbox::Id Clients::request_file(const std::string& who) {
  begin(who, "sign");
  const request::Request request =
      request_by(who, new_statement(files_root, "files", statement::File{"file", {}, 1, "a"}));
  const inbox::Id id = statement::request_id(request.statement);
  cluster_.say(who, "asks for " + inbox::short_id(id));
  waiting_.emplace(id, Waiting{who, request});
  oracle_.requested(id, who);
  begin_attempt({Attempt::Kind::file, who, id}, files_root);
  sign(who, request);
  ask_inboxes(who, {{id.begin(), id.end()}, request::encode(request)});
  return id;
}

void Clients::answer(const std::string& who, const inbox::Id& id, bool approves) {
  const Activities::Span span = cluster_.world.activities.begin(Activity::approval);
  begin(who, (approves ? "approve " : "decline ") + inbox::short_id(id));
  ask_inboxes(who, {});
  node::InboxAsk brought{{id.begin(), id.end()}};
  std::optional<request::Request> request = inbox::request_of(ask_inboxes(who, brought));
  if (!request) return;
  if (request->statement != waiting_.at(id).request.statement)
    return cluster_.violate("P21", who + " is shown another request than " + inbox::short_id(id));
  const Person& approver = cluster_.person(who);
  if (approves) {
    const request::Evidence approval = approval_by(approver, *request, cluster_.now_s());
    waiting_.at(id).approvals.emplace(approval, who);
    oracle_.approved(id, who);
    request::add(*request, approval).value();
    brought.approved = request::encode(*request);
  } else {
    oracle_.declined(id, who);
    brought.decline = {"no",
                       approver.sshsig(inbox::decline_namespace, inbox::decline_message(id, "no"))};
  }
  cluster_.count(approves ? "approvals" : "declines");
  ask_inboxes(who, brought);
}

bool Clients::sign_waiting(const inbox::Id& id, bool is_greedy) {
  Waiting& own = waiting_.at(id);
  const std::string& who = own.requester;
  begin(who, "request sign " + inbox::short_id(id) + (is_greedy ? ", greedily" : ""));
  request::Request request = own.request;
  const auto held = ask_inboxes(who, {{id.begin(), id.end()}, request::encode(request)});
  inbox::NewApprovals found =
      inbox::new_approvals(request, held, cluster_.shape.threshold, cluster_.now_s());
  for (const request::Evidence& one : found.agreed) {
    if (!own.approvals.contains(one))
      cluster_.violate("P21", who + " takes an approval that only hostile nodes have");
  }
  if (is_greedy) {
    for (const auto& one : found.doubtful) found.agreed.push_back(one.approval);
    for (const std::string& giver : {who, std::string("cleo")}) {
      if (giver != who && !cluster_.named.contains(giver)) continue;
      found.agreed.push_back(approval_by(cluster_.person(giver), request, cluster_.now_s()));
      own.approvals.emplace(found.agreed.back(), giver);
      if (giver != who) oracle_.approved(id, giver);
    }
  }
  inbox::add_approvals(request, found.agreed, cluster_.now_s());
  Attempt attempt{Attempt::Kind::file, who, id};
  for (const request::Evidence& one : request.evidence) {
    if (one.type == request::approval)
      attempt.carried.insert(own.approvals.contains(one) ? own.approvals.at(one) : intruder);
  }
  begin_attempt(std::move(attempt), files_root);
  const bool is_signed = sign(who, request);
  cluster_.count(is_signed ? "files" : "files refused");
  return is_signed;
}

}  // namespace quorate::sim::staff
