#include "tests/end_to_end/burst.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <stdexcept>

#include "client/home/home.h"
#include "client/rpc/answer.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/checkpoint.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "tests/end_to_end/or_throw.h"

namespace quorate::testing {
namespace {

constexpr std::chrono::seconds patience(30);
constexpr std::uint32_t nonce_pairs_per_call = 64;

io::TlsContext context_of(const home::Home& home) {
  return or_throw(
      io::TlsContext::make(io::TlsRole::client, or_throw(home::load_identity(home.identity()))));
}

// About the session or the node, not about the request: another session may do.
bool may_be_asked_again(const wire::v1::Refused& refused) {
  return refused.code() == number(Code::nonce_unknown) || refused.code() == number(Code::busy);
}

}  // namespace

Burst::Burst(const std::filesystem::path& folder, ceremony::EpochRecord root)
    : root_(std::move(root)),
      shares_(or_throw(root_.verification_shares())),
      context_(context_of(home::Home(folder))) {
  const home::Roster roster = or_throw(home::load_roster(home::Home(folder).roster()));
  quorum_ = roster.quorum;
  for (const home::RosterNode& place : roster.nodes) {
    const ceremony::Member* member = root_.members.find(place.identity);
    if (member == nullptr) continue;
    nodes_.push_back(std::make_unique<Node>(Node{place, member->index}));
    connect(*nodes_.back());
  }
}

// What the connections still have to say to each other ends with them.
Burst::~Burst() {  // NOLINT(bugprone-exception-escape): the test has failed then
  for (const auto& node : nodes_) {
    go_down(*node);  // so that nothing begins anew
    if (node->connection) node->connection->close();
  }
  io_.restart();
  io_.poll();
}

void Burst::connect(Node& node) {
  if (node.connection) node.connection->close();
  go_down(node);
  const home::Address& address = node.place.address;
  node.connection =
      rpc::Connection::open(io_, context_, {address.host, address.port, node.place.identity}, {},
                            [this, &node](const Status& opened) {
                              if (!opened) return;
                              node.is_up = true;
                              open_sessions();
                            });
}

void Burst::go_down(Node& node) {
  node.is_up = false;
  node.has_commit_call = false;
  node.pairs.clear();  // its next run will not know them
}

void Burst::node_is_back(const std::string& name) {
  boost::asio::post(io_, [this, name] {
    for (const auto& node : nodes_) {
      if (node->place.name == name) connect(*node);
    }
  });
}

void Burst::wait_for_all_nodes() {
  io_.restart();
  io_.poll();  // whoever was said to be back is connected to anew
  while (!std::ranges::all_of(nodes_, [](const auto& node) { return node->is_up; })) {
    if (io_.run_one() == 0) throw std::runtime_error("a node did not come back");
  }
}

void Burst::request_commitments(Node& node) {
  if (!node.is_up || node.has_commit_call) return;
  node.has_commit_call = true;
  wire::v1::Ask call = rpc::commit_call(root_);
  call.mutable_commit()->set_count(nonce_pairs_per_call);
  node.connection->call(std::move(call), patience, [this, &node](const Answered& answer) {
    if (!answer) return go_down(node);
    node.has_commit_call = false;
    if (!answer->has_commitments()) {
      throw std::runtime_error(node.place.name +
                               " gives no commitments: " + answer->refused().reason());
    }
    keep(node, answer->commitments());
    open_sessions();
  });
}

void Burst::keep(Node& node, const wire::v1::Commitments& fresh) {
  for (const wire::v1::Commitment& pair : fresh.pairs()) {
    node.pairs.push_back(or_throw(wire::decode(pair)));
  }
}

std::vector<Burst::Node*> Burst::choose(const Params& params) {
  std::vector<Node*> wanted;
  std::vector<Node*> others;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    Node& node = *nodes_[(turn_ + i) % nodes_.size()];
    if (!node.is_up) continue;
    if (node.pairs.empty()) request_commitments(node);
    const bool is_wanted = std::ranges::find(params.nodes, node.place.name) != params.nodes.end();
    (is_wanted ? wanted : others).push_back(&node);
  }
  // Others take the place of a node that is down, and not of one whose commitments are on their
  // way.
  if (std::ranges::any_of(wanted, [](const Node* node) { return node->pairs.empty(); })) return {};
  wanted.insert(wanted.end(), others.begin(), others.end());
  std::erase_if(wanted, [](const Node* node) { return node->pairs.empty(); });
  if (wanted.size() < root_.members.threshold) return {};
  ++turn_;
  wanted.resize(root_.members.threshold);
  std::ranges::sort(wanted, {}, [](const Node* node) { return node->index; });
  return wanted;
}

void Burst::open_sessions() {
  while (under_way_ < window && !waiting_.empty()) {
    const std::size_t params = waiting_.front();
    const std::vector<Node*> nodes = choose((*all_params_)[params]);
    if (nodes.empty()) return;  // commitments are on their way
    waiting_.pop_front();
    open_session(params, nodes);
  }
}

void Burst::open_session(std::size_t params, const std::vector<Node*>& nodes) {
  const Params& wanted = (*all_params_)[params];
  std::vector<frost::Commitment> commitments;
  for (Node* node : nodes) {
    commitments.push_back(node->pairs.back());
    node->pairs.pop_back();
  }
  const auto session = std::make_shared<Session>(Session{
      params,
      or_throw(frost::Package::make(root_.quorum(), to_be_signed(wanted.statement), commitments))});
  ++under_way_;
  for (Node* node : nodes) {
    node->connection->call(rpc::sign_call(root_, wanted.request, commitments), patience,
                           [this, node, session](const Answered& answer) {
                             on_answer(*node, session, answer);
                             open_sessions();
                           });
  }
}

void Burst::on_answer(Node& node, const std::shared_ptr<Session>& session, const Answered& answer) {
  if (!answer) {
    go_down(node);
    return end(*session, Next::ask_again);
  }
  if (answer->has_partial()) return on_partial(node, *session, answer->partial());
  const wire::v1::Refused& refused = answer->refused();
  if (refused.has_fresh()) keep(node, refused.fresh());
  if (may_be_asked_again(refused)) return end(*session, Next::ask_again);
  if (!session->is_over) {
    const auto code = code_of_number(refused.code());
    outcome_.refusals.emplace(code ? name(*code) : "unknown");
  }
  end(*session, Next::stop);
}

void Burst::on_partial(Node& node, Session& session, const wire::v1::Partial& answer) {
  if (answer.has_fresh()) keep(node, answer.fresh());
  if (session.is_over) return;
  // What every client does: without a verdict that stands in the node's ledger, no signature.
  const Bytes statement = statement::encode((*all_params_)[session.params].statement);
  const ledger::ReceiptContext asked{node.place.identity,
                                     ledger::origin_of(quorum_, node.place.name),
                                     statement::request_id(statement), root_.root_id()};
  const auto verdict = or_throw(ledger::decode_signed_verdict(bytes_of(answer.verdict())));
  const ledger::Verdict decided =
      or_throw(ledger::check(verdict, asked, ledger::Receipts::required));
  if (decided.decision != ledger::Decision::approve) {
    throw std::runtime_error(node.place.name + " signed what it did not approve");
  }
  const encoding::Signed partial = or_throw(wire::decode(answer.partial()));
  session.partials.emplace(node.index, or_throw(ceremony::decode_partial(partial.body)).partial);
  session.signers.insert(node.place.name);
  if (session.partials.size() == root_.members.threshold) finish(session);
}

void Burst::finish(Session& session) {
  end(session, Next::stop);
  std::vector<frost::Partial> partials;
  for (const auto& [index, partial] : session.partials) partials.push_back(partial);
  const auto signature = frost::aggregate(partials, session.package, shares_);
  if (!signature || !ed25519::verifies(root_.group_key(), session.package.message(), *signature)) {
    throw std::runtime_error("the partial signatures do not make a signature");
  }
  const Bytes statement = statement::encode((*all_params_)[session.params].statement);
  outcome_.artifacts.push_back({statement::request_id(statement),
                                encoding::document(session.package.message()), session.signers});
  received_(outcome_.artifacts.size());
}

void Burst::end(Session& session, Next next) {
  if (std::exchange(session.is_over, true)) return;
  --under_way_;
  if (next == Next::ask_again) waiting_.push_back(session.params);
}

Burst::Outcome Burst::run(const std::vector<Params>& all_params,
                          const std::function<void(std::size_t)>& received) {
  all_params_ = &all_params;
  received_ = received;
  for (std::size_t params = 0; params < all_params.size(); ++params) waiting_.push_back(params);
  open_sessions();
  while (under_way_ > 0 || !waiting_.empty()) {
    io_.restart();
    if (io_.run_one_for(patience) == 0) {
      throw std::runtime_error("nothing happens any more after " +
                               std::to_string(outcome_.artifacts.size()) + " signatures");
    }
  }
  return std::exchange(outcome_, {});
}

}  // namespace quorate::testing
