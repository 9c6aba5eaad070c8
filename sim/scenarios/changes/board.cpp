#include "sim/scenarios/changes/board.h"

#include "crypto/base/hex.h"
#include "node/core/codec.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::board {
namespace {

// The adversary's node is the first.
Hosts hostile_operators(const Cluster& cluster) {
  const ClusterShape& shape = cluster.shape;
  Stream stream(cluster.seed, "operators/hostile");
  Hosts hostile;
  if (shape.liars > 0) hostile.insert(0);
  while (hostile.size() < std::min(shape.threshold - 1, shape.members - shape.threshold))
    hostile.insert(stream.below(shape.members));
  return hostile;
}

std::string command_line(const changes::Entries& entries) {
  std::string line = "propose";
  for (const changes::Entry& entry : entries)
    line += (entry.attributes.empty() ? " -" : " +") + changes::display_name(entry.name);
  return line;
}

}  // namespace

// One command, to which hostile nodes may lie: they say that they apply every change, hide theirs,
// and fill their inboxes with the approvals of strangers.
class Board::Session final : public home::Nodes {
 public:
  Session(Board& board, const std::string& client, Fate fate, const std::string& command_line)
      : command(board.cluster, board.homes_.try_emplace(client, Home{client}).first->second,
                std::move(fate), command_line),
        exchange(*this, board.signed_changes->root()),
        board_(board),
        is_lied_to_(board.lies_.chance(one_in(3))),
        span_(board.cluster.world.activities.begin(Activity::change)) {
    exchange.carry();
  }

  std::vector<home::Node> all() const override { return command.all(); }

  Command command;
  changes::ChangeExchange exchange;

 private:
  Answers carry(std::span<const home::Node> recipients, const wire::v1::Ask& message) override {
    Answers answers;
    for (const home::Node& node : recipients) {
      const Host host = board_.cluster.host_of(node.identity);
      Result<wire::v1::Answer>& answer = answers.emplace_back(command.send(host, message));
      if (answer && is_lied_to_ && board_.hostile.contains(host)) falsify(message, *answer);
    }
    return answers;
  }

  void falsify(const wire::v1::Ask& message, wire::v1::Answer& answer) {
    if (message.held().number() > 0) answer = node::encode(node::TrustDocument{1, UINT32_MAX, {}});
    if (!answer.has_letters() || answer.letters().letters().empty()) return;
    wire::v1::Letter& pending = *answer.mutable_letters()->mutable_letters(0);
    Result<statement::Request> decoded = statement::decode_request(wire::view(pending.request()));
    if (!decoded) return;
    for (std::size_t i = 0; i < statement::evidence_limit; ++i) {
      const Person& stranger = board_.cluster.person("stranger" + std::to_string(i));
      (void)statement::add_evidence(*decoded, approval_by(stranger, *decoded, command.now_s()));
    }
    pending.set_request(wire::field(statement::encode(*decoded)));
    pending.set_state("ready");
  }

  Board& board_;
  bool is_lied_to_;
  Activities::Span span_;
};

Board::Board(Cluster& its_cluster)
    : cluster(its_cluster),
      hostile(hostile_operators(cluster)),
      lies_(cluster.seed, "operators/lies") {
  for (Host host = 0; host < cluster.size(); ++host) write_node_toml(host, "");
}

void Board::write_node_toml(Host host, const std::string& settings) {
  cluster.write(host, "operators",
                {settings, cluster.client_tables({any_client, operator_of(host)}) +
                               cluster.person_tables({operator_of(host)}) +
                               "roles = [\"administrator\", \"operator\"]\n"});
}

wire::PersonCard Board::card_of(const std::string& name, const std::string& bearer) {
  const ed25519::Point& key = cluster.person(bearer).key.public_key();
  return {name, key, {ssh::PublicKey::of(key)}};
}

std::vector<changes::Offer> Board::offers() {
  std::vector<changes::Offer> all;
  for (Host host = 0; host < cluster.size(); ++host) {
    all.push_back({cluster.identity(host), card_of(operator_of(host), operator_of(host)),
                   card_of(timer_of(host), timer_of(host)), cluster.now_s()});
  }
  return all;
}

changes::Entry Board::policy(Extra extra) const {
  constexpr const char* files = R"(file = { namespaces = ["file"] })";
  constexpr const char* operators = R"("operators")";
  const std::string approvals =
      "approval = [{ count = " + std::to_string(cluster.shape.threshold - 1) + ", groups = [" +
      operators + "] }]";
  std::string text =
      "[[group]]\nname = \"crew\"\n[[group]]\nname = \"servers\"\n" +
      profile_table("corp-crew", signing_root, "file", R"("crew")", files) +
      profile_table("corp-servers", signing_root, "file", R"("servers")", files) +
      profile_table("corp-bundle", governing_root, "bundle", operators) +
      profile_table("corp-revoke", list_root, "revocation", operators, approvals.c_str()) +
      profile_table("corp-renew", list_root, "revocation", R"("timers")",
                    R"(revocation = { adds = "nothing" })");
  if (extra == Extra::with)
    text += profile_table("corp-extra", signing_root, "file", R"("crew")", files);
  return {changes::EntryType::policy, changes::policy_name, {{changes::Field::text, text}}};
}

std::vector<Host> Board::honest_members() const {
  std::vector<Host> honest;
  for (const Host host : cluster.members_of(cluster.newest(governing_root))) {
    if (!hostile.contains(host)) honest.push_back(host);
  }
  return honest;
}

bool Board::found() {
  has_own_lists = !cluster.roots.contains(lists::first_lists);
  list_root = has_own_lists ? "corp-lists" : lists::first_lists;
  if (!create_root(cluster, desk, governing_root, "bundle") ||
      !create_root(cluster, desk, signing_root, "file") ||
      (has_own_lists && !create_root(cluster, desk, list_root, "revocation")))
    return false;
  const EpochRecord root = cluster.newest(governing_root);
  signed_changes.emplace(root.root_id());
  cluster.is_following = true;
  for (Host host = 0; host < cluster.size(); ++host)
    write_node_toml(host, "follow = \"" + to_hex(root.root_id()) + "\"\n");

  const statement::Statement first =
      changes::first_change(offers(), root, policy(Extra::with).attributes.begin()->value).value();
  statement::Request request =
      statement::decode_request(request_of(cluster.person(operator_of(0)), first)).value();
  for (Host host = 0; host < cluster.size(); ++host) {
    oracle.approved(host, request.statement);
    if (host > 0)
      statement::add_evidence(
          request, approval_by(cluster.person(operator_of(host)), request, cluster.now_s()))
          .value();
  }
  if (!changes::check_all_approve(first, request.evidence, offers(), cluster.now_s())) return false;
  // Even in peace a message may be lost.
  for (int attempt = 0; attempt < 3; ++attempt) {
    Session session(*this, any_client, {.is_at_once = true}, "setup quorum");
    if (complete(session, 0, request) && session.exchange.problems().empty()) return true;
  }
  return false;
}

statement::Request Board::new_request(const std::string& proposer,
                                      const changes::Entries& entries) {
  const Person& person = cluster.person(proposer);
  statement::Statement statement{
      statement::Kind::change,
      signed_changes->root(),
      governing_root,
      "",
      {},
      cluster.now_s(),
      cluster.now_s() + 6 * hour_s,
      statement::Change{ssh::PublicKey::of(person.key.public_key()).blob(),
                        changes::encode(entries)}};
  cluster.entropy.fill(statement.nonce);
  return statement::decode_request(request_of(person, statement)).value();
}

statement::Request Board::request_by(const std::string& proposer, changes::Entries drafts) {
  return new_request(proposer, signed_changes->heads().next(std::move(drafts)));
}

Result<Bytes> Board::sign(Command& command, const statement::Request& request) {
  const statement::Statement statement = statement::parse(request.statement).value();
  const EpochRecord root = cluster.newest(statement.root);
  QUORATE_TRY(
      Bytes signature,
      command.sign(root, request, statement::to_be_signed(statement, root.public_key()).value()));
  if (const auto* const body = std::get_if<statement::Change>(&statement.body)) {
    changes::SignedChange change{body->payload, {}};
    std::ranges::copy(signature, change.signature.begin());
    QUORATE_TRY(auto verified, signed_changes->verify({statement.root_id, {change}}));
    for (changes::VerifiedChange& verified_change : verified)
      signed_changes->add(std::move(verified_change));
  }
  return signature;
}

bool Board::complete(Session& session, Host by, const statement::Request& request) {
  Command& command = session.command;
  oracle.approved(by, request.statement);
  const auto outcome = changes::approve(
      session, session.exchange,
      {cluster.newest(governing_root), command.now_s(),
       [&]() -> Result<home::QuorumSnapshot> { return command.survey(); },
       [&](const statement::Request& approved) { return sign(command, approved); }},
      request);
  if (!outcome || command.is_dead() || !outcome->is_in_force()) {
    command.say(!outcome                   ? "fails: " + outcome.error().message
                : outcome->waiting.empty() ? "too few holders"
                                           : "it waits");
    return false;
  }
  command.say("in force");
  cluster.count("changes in force");
  oracle.confirmed(entries_in(request.statement), *outcome);
  return true;
}

std::optional<statement::Request> Board::propose(Host by, changes::Entries drafts, Fate fate) {
  Session session(*this, operator_of(by), std::move(fate), command_line(drafts));
  session.exchange.fetch_heads(drafts);
  if (session.command.is_dead()) return std::nullopt;
  statement::Request request =
      new_request(operator_of(by), session.exchange.known().heads().next(std::move(drafts)));
  complete(session, by, request);
  return request;
}

bool Board::approve(Host by, const signing::PendingId& id, Fate fate) {
  Session session(*this, operator_of(by), std::move(fate), "approve " + signing::short_id(id));
  std::optional<statement::Request> request = changes::find_proposal(session, session.exchange, id);
  if (!request) return false;
  statement::add_evidence(*request,
                          approval_by(cluster.person(operator_of(by)), *request, cluster.now_s()))
      .value();
  return complete(session, by, *request);
}

void Board::run_timer(Host host, Fate fate) {
  const Session session(*this, timer_of(host), std::move(fate), "carry changes");
}

Result<Bytes> Board::sign_in_secret(statement::Request request) {
  for (const Host host : hostile)
    (void)statement::add_evidence(
        request, approval_by(cluster.person(operator_of(host)), request, cluster.now_s()));
  Command command(cluster, desk, {.is_at_once = true}, "sign in secret");
  return sign(command, request);
}

void Board::leak(const std::set<encoding::Hash>& ids, const Hosts& to) {
  for (const Bytes& pack : signed_changes->packs(ids)) {
    for (const Host host : to)
      cluster.call(host, any_client, node::Publish{std::string(changes::pack_type), pack, {}});
  }
}

void Board::leave_in_inboxes(const statement::Request& request) {
  const signing::PendingId id = statement::request_id(request.statement);
  for (const Host host : cluster.members_of(cluster.newest(governing_root)))
    cluster.call(host, any_client,
                 node::InboxCall{{id.begin(), id.end()}, statement::encode(request)});
}

}  // namespace quorate::sim::board
