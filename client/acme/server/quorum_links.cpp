#include "client/acme/server/quorum_links.h"

#include <algorithm>

#include "client/home/home.h"
#include "client/home/roster_updates.h"
#include "crypto/base/system_entropy.h"

namespace quorate::front_end {
namespace {

// A node reads 64 open asks of a connection, and may keep no more nonce pairs for one client. The
// rest is left for stamps.
constexpr std::size_t signings_at_once = 48;

rpc::Link* link_to(const rpc::NodeConnections& quorum, const NodeKey& node) {
  for (const auto& link : quorum.links()) {
    if (link->node().identity.bytes() == node) return link.get();
  }
  return nullptr;
}

Silent not_in_roster(NodeCallId call) { return {call, "it is not in the front end's roster"}; }

std::vector<NodeFailure> complaints_in(const signing::Report& report) {
  using signing::SignerStatus;
  std::vector<NodeFailure> responses;
  for (const signing::NodeReport& node : report.nodes) {
    if (node.status == SignerStatus::answered || node.status == SignerStatus::not_asked) continue;
    responses.push_back({node.name, node.code,
                         node.reason.empty() ? std::string(name(node.status)) : node.reason,
                         node.wait_s});
  }
  return responses;
}

}  // namespace

Result<std::unique_ptr<QuorumLinks>> QuorumLinks::open(boost::asio::io_context& io,
                                                       const std::filesystem::path& folder,
                                                       Listener listener) {
  const home::Home client(folder);
  QUORATE_TRY(const home::Roster roster, home::load_roster(client));
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.identity(), entropy));
  QUORATE_TRY(Connections quick, rpc::NodeConnections::make(io, identity, roster.nodes));
  QUORATE_TRY(Connections slow, rpc::NodeConnections::make(io, identity, roster.nodes));
  return std::unique_ptr<QuorumLinks>(
      new QuorumLinks(std::move(quick), std::move(slow), roster.quorum, std::move(listener)));
}

QuorumLinks::QuorumLinks(Connections quick, Connections slow, std::string quorum, Listener listener)
    : quick_(std::move(quick)),
      slow_(std::move(slow)),
      quorum_(std::move(quorum)),
      listener_(std::move(listener)),
      stamps_(*quick_),
      node_validations_(*slow_) {}

void QuorumLinks::learn(const HomeUpdate& update) {
  for (rpc::NodeConnections* const quorum : {quick_.get(), slow_.get()}) {
    for (const home::RosterNode& node : update.roster.nodes) {
      if (rpc::Link* const link = quorum->find(node.identity)) {
        link->move_to(node.moved_to.value_or(node.address));
      } else {
        quorum->add(node);
      }
    }
  }
  for (const ManagedRoot& root : update.roots) roots_.insert_or_assign(root.root.name, root);
}

void QuorumLinks::perform(const RequestStamp& call) {
  rpc::Link* const link = link_to(*quick_, call.node);
  if (link == nullptr) return listener_.on_event(not_in_roster(call.call));
  stamps_.stamp(*link, call.terms, rpc::Milliseconds(call.timeout_ms),
                [this, id = call.call, node = call.node](rpc::AcmeAnswer answer) {
                  on_answer(id, node, std::move(answer));
                });
}

void QuorumLinks::perform(const RequestValidation& call) {
  rpc::Link* const link = link_to(*slow_, call.node);
  if (link == nullptr) return listener_.on_event(not_in_roster(call.call));
  node_validations_.validate(*link, {call.order, call.name_index, call.method},
                             rpc::Milliseconds(call.timeout_ms),
                             [this, id = call.call, node = call.node](rpc::AcmeAnswer answer) {
                               on_answer(id, node, std::move(answer));
                             });
}

void QuorumLinks::on_answer(NodeCallId call, const NodeKey& node, rpc::AcmeAnswer answer) {
  const bool is_silent = std::holds_alternative<Error>(answer);
  if (std::exchange(is_silent_[node], is_silent) != is_silent) listener_.changed();
  if (auto* stamped = std::get_if<rpc::StampGiven>(&answer)) {
    listener_.on_event(Stamped{call, std::move(stamped->stamp), stamped->methods, stamped->views});
  } else if (auto* result = std::get_if<encoding::Signed>(&answer)) {
    listener_.on_event(Validated{call, std::move(*result)});
  } else if (auto* refused = std::get_if<rpc::AcmeRefusal>(&answer)) {
    if (signing::hints_at_another_epoch(refused->code) ||
        refused->code == number(Code::handover_pending))
      listener_.changed();
    listener_.on_event(Refused{call, refused->code, std::move(refused->reason), refused->wait_s});
  } else {
    listener_.on_event(Silent{call, std::get<Error>(answer).message});
  }
}

void QuorumLinks::perform(RequestSignature call) {
  const std::uint64_t until_ms = rpc::NodeConnections::now_ms() + call.timeout_ms;
  waiting_.push_back({std::move(call), until_ms});
  begin_waiting();
}

void QuorumLinks::begin_waiting() {
  while (!waiting_.empty() && signings_.size() < signings_at_once) {
    Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    const NodeCallId call = next.call.call;
    const Status started = begin(std::move(next));
    if (!started)
      listener_.on_event(SigningFailed{call, {{"the front end", 0, started.error().message}}});
  }
}

Status QuorumLinks::begin(Waiting waiting) {
  RequestSignature& call = waiting.call;
  const std::uint64_t now_ms = rpc::NodeConnections::now_ms();
  if (now_ms >= waiting.until_ms)
    return fail(Code::busy,
                "too many orders are waiting to be signed, and this one timed out in the queue");
  const auto root = roots_.find(call.root);
  std::set<ed25519::Point> validators;
  for (const NodeKey& node : call.validators) {
    if (const rpc::Link* link = link_to(*quick_, node)) validators.insert(link->node().identity);
  }
  if (root == roots_.end() || validators.empty())
    return fail(Code::unknown_root,
                "the front end no longer knows the order's root, or knows none of the nodes that "
                "validated the order; place a new order");
  const ceremony::EpochRecord& record = root->second.record;
  auto signing = std::make_unique<rpc::Signing>(*quick_, record, std::move(validators));
  signing::Task task{record, quorum_, signing->names(), call.request_id,
                     std::move(call.to_be_signed)};
  task.blamed = root->second.blamed;
  task.verdicts = ledger::Use::kept;
  QUORATE_CHECK(signing->begin(std::move(task), std::move(call.request),
                               rpc::Milliseconds(waiting.until_ms - now_ms),
                               [this, id = call.call](rpc::SigningEnd end) { on_end(id, end); }));
  signings_.emplace(call.call, std::move(signing));
  return Done{};
}

void QuorumLinks::on_end(NodeCallId call, rpc::SigningEnd& end) {
  const auto ended = signings_.extract(call);
  const signing::Follower& followed = ended.mapped()->followed();
  if (followed.proven() != nullptr) listener_.changed();
  auto* const finished = std::get_if<signing::Finished>(&end);
  const auto* const failed = std::get_if<signing::Failed>(&end);
  const auto& nodes = finished != nullptr ? finished->nodes : failed->report.nodes;
  if (std::ranges::any_of(nodes, [](const auto& node) { return node.evidence.has_value(); }))
    listener_.lied({followed.task().record, nodes});
  if (finished != nullptr) {
    listener_.on_event(SignatureCreated{call, std::move(finished->signature)});
  } else {
    listener_.on_event(SigningFailed{call, complaints_in(failed->report)});
  }
  begin_waiting();
}

}  // namespace quorate::front_end
