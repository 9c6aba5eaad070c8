#include "sim/scenarios/oracle/promises.h"

#include <sodium.h>

#include <algorithm>

#include "node/ledger/journal.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/receipt.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/statement/request.h"
#include "sim/scenarios/oracle/blame.h"
#include "sim/scenarios/oracle/theatre.h"

namespace quorate::sim {

Promises::Key Promises::key(ByteView bytes) {
  Key out{};
  crypto_generichash(out.data(), out.size(), bytes.data(), bytes.size(), nullptr, 0);
  return out;
}

void Promises::violate(const std::string& property, Time time, std::string description,
                       std::uint64_t request) {
  if (violations_.size() >= 32) return;
  violations_.push_back(
      {property, time, std::move(description), request != 0 ? request : number_of(at_hand_)});
}

std::uint64_t Promises::number_of(ByteView request) const {
  if (request.empty()) return 0;
  const Result<statement::Request> decoded = statement::decode_request(request);
  const auto found = decoded ? numbers_.find(key(decoded->statement)) : numbers_.end();
  return found == numbers_.end() ? 0 : found->second;
}

// One that comes again keeps its first number.
void Promises::requested(ClientHost& /*client*/, const Request& request) {
  numbers_.emplace(key(request.statement), request.number);
}

void Promises::judged(NodeHost& node, std::span<const node::ClientCall> calls,
                      std::span<const std::optional<node::Answer>> answers) {
  by_identity_.emplace(node.identity().public_key(), &node);
  if (!node.is_honest()) return;
  if (const auto unbounded = find_unbounded(calls, answers)) {
    violate("P13", node.world().queue.now(), node.name() + ": " + *unbounded);
  }
  // A replica is also busy while another has the lock.
  const auto impatient = nodes_[&node].limits.judged(node.now(), calls, answers);
  if (impatient && !node.has_replicas()) {
    violate("P5", node.world().queue.now(), node.name() + " was " + *impatient);
  }
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto* call = std::get_if<node::SignCall>(&calls[i].call);
    const auto* partial = answers[i] ? std::get_if<node::PartialAnswer>(&*answers[i]) : nullptr;
    if (call != nullptr && partial != nullptr) {
      const Looking looking(*this, call->request);
      check_partial(node, *call, *partial);
      check_nonce(node, *call, *partial);
    }
  }
}

// P1, at its root: an honest node gives its share of a signature only for what its policy allows,
// and one request id stands for one statement.
void Promises::check_partial(NodeHost& node, const node::SignCall& call,
                             const node::PartialAnswer& answer) {
  const Time now = node.world().queue.now();
  const Result<statement::Request> request = statement::decode_request(call.request);
  const auto verdict = ledger::decode_signed_verdict(answer.verdict);
  if (!request || !verdict) {
    violate("P1", now, node.name() + " signed what does not decode");
    return;
  }
  if (const auto theatre = find_theatre(call, answer)) {
    violate("P2", now, node.name() + ": " + *theatre);
  }
  const auto quorum = quorums_.find({call.root, call.epoch, node.identity().public_key()});
  if (quorum != quorums_.end() && call.commitments) {
    if (const auto broken = find_broken_list(quorum->second, *call.commitments)) {
      violate("P6", now,
              node.name() + " signed in a session that no honest node may join: " + *broken);
    }
  }
  const Key statement = key(request->statement);
  if (forbidden_.contains(statement) || !allowed_.contains(statement)) {
    violate("P1", now,
            node.name() + (forbidden_.contains(statement) ? " signed what no policy allows"
                                                          : " signed what nobody asked for"));
  }
  const auto record = ledger::decode_record(verdict->record);
  if (!record) return;
  std::uint64_t& recorded_ms = nodes_[&node].recorded_ms;
  if (const auto expired = find_expired(call.request, recorded_ms)) {
    violate("P1", now, node.name() + " signed " + *expired);
  }
  // A verdict that stands may be of a time when the clock was ahead, and before its operator said
  // what the time is.
  const auto receipt = ledger::decode_receipt(verdict->receipt);
  if (receipt && receipt->index >= nodes_[&node].leaves_at_start &&
      record->time_ms <= node.now().wall_ms + node::Journal::max_lag_ms) {
    recorded_ms = std::max(recorded_ms, record->time_ms);
  }
  const auto* decided = std::get_if<ledger::Verdict>(&record->body);
  if (decided == nullptr || decided->decision != ledger::Decision::approve) {
    violate("P1", now, node.name() + " signed without an approval");
    return;
  }
  const Key id = statement::request_id(request->statement);
  if (decided->request_id != id) {
    violate("P1", now, node.name() + " signed under another request's verdict");
  }
  const auto [known, is_new] = nodes_[&node].statements.emplace(id, statement);
  if (!is_new && known->second != statement) {
    violate("P1", now, node.name() + " took one request id for two statements");
  }
  Bytes what(call.root.begin(), call.root.end());
  append(what, decided->document);
  approved_.insert(key(what));
}

// P4: a nonce pair answers once, and for one session.
void Promises::check_nonce(NodeHost& node, const node::SignCall& call,
                           const node::PartialAnswer& answer) {
  const auto body = ceremony::decode_partial(answer.partial.body);
  if (!body || !call.commitments) return;
  for (const frost::EncodedCommitment& commitment : *call.commitments) {
    if (commitment.signer != body->partial.signer) continue;
    const auto [used, is_new] = nodes_[&node].spent.emplace(commitment.hiding, body->session);
    if (!is_new) {
      violate("P4", node.world().queue.now(),
              node.name() + " used a nonce pair " +
                  (used->second == body->session ? "twice in one session" : "in two sessions"));
    }
  }
}

void Promises::leaves(NodeHost& node, const node::ClientCall& incoming,
                      const node::Answer& answer) {
  const auto* partial = std::get_if<node::PartialAnswer>(&answer);
  const auto* call = std::get_if<node::SignCall>(&incoming.call);
  const auto* refused = std::get_if<node::Refused>(&answer);
  const Looking looking(*this, call != nullptr ? ByteView(call->request) : ByteView());
  if (refused != nullptr && !refused->verdict.empty() && node.is_honest()) {
    check_recorded(node, refused->verdict, "a refusal");
  }
  if (partial == nullptr || call == nullptr) return;
  // Also of nodes whose disk went back: their shares are as secret as before.
  if (watches_secrecy_ && node.behaviour() == nullptr) {
    if (const auto known = secrecy_.learn(node.identity().public_key(), *call, *partial)) {
      violate("P1a", node.world().queue.now(), "the adversary can compute " + *known);
    }
  }
  if (!node.is_honest()) return;
  ++partials_;
  check_recorded(node, partial->verdict, "a partial");
}

// P3: what leaves a node is on its disk, and stays there.
void Promises::check_recorded(NodeHost& node, ByteView answered, const char* what) {
  if (node.has_replicas()) return;  // their oracle knows which commits a failover may lose
  const Time now = node.world().queue.now();
  const auto said = [&](const std::string& wrong) {
    violate("P3", now, node.name() + " sent " + what + " " + wrong);
  };
  const auto verdict = ledger::decode_signed_verdict(answered);
  const auto receipt = verdict ? ledger::decode_receipt(verdict->receipt)
                               : Result<ledger::Receipt>(Unexpected(verdict.error()));
  if (!receipt) return said("without a receipt");
  const Position position{receipt->index, key(verdict->record)};
  if (!holds(node, position)) return said("whose verdict is not in its ledger");
  if (const auto shown = ledger::check(*receipt, verdict->record, node.core().ledger().origin(),
                                       node.identity().public_key());
      !shown) {
    said("with a receipt that does not hold");
  }
  // Rarely: something else is under way.
  if (!node.disk.is_settled() && !survives(node, position)) {
    said("whose verdict a power cut would take");
  }
  nodes_[&node].released.push_back(position);
}

// What would a power cut leave?
bool Promises::survives(NodeHost& node, const Position& position) {
  const auto copy = node.disk.durable_copy();
  const auto left = store::Store::open("/node.db", *copy);
  if (!left) return false;
  const auto ledger = ledger::Ledger::open((*left)->database(), node.core().ledger().origin(),
                                           node.identity().public_key());
  if (!ledger) return false;
  const auto leaf = (*ledger)->leaf(position.index);
  return leaf && key(leaf->record_bytes) == position.record;
}

bool Promises::holds(NodeHost& node, const Position& position) {
  ledger::Ledger& ledger = node.core().ledger();
  const auto leaf = ledger.leaf(position.index);
  if (leaf) return key(leaf->record_bytes) == position.record;
  // A file of the archive may be unreadable for a while. At the end all must be read.
  return position.index < node.core().storage().archive.leaves;
}

void Promises::started(NodeHost& node) {
  by_identity_.emplace(node.identity().public_key(), &node);
  if (!node.is_honest()) return;
  const Time now = node.world().queue.now();
  PerNode& known = nodes_[&node];
  known.limits = {};
  known.leaves_at_start = node.core().ledger().tree().value_or(ledger::Tree{}).size;
  // Where its operator vouched for the clock, this is less than before.
  known.recorded_ms = node.core().ledger().last_record_ms().value_or(0);
  for (const Position& position : known.released) {
    if (!holds(node, position)) {
      violate("P3", now,
              node.name() + " lost a verdict that it had sent (leaf " +
                  std::to_string(position.index) + ")");
      return;
    }
  }
}

void Promises::signed_by_quorum(ClientHost& client, const Request& request,
                                const signing::Finished& end, std::size_t sessions) {
  const Looking looking(*this, request.bytes);
  ++signatures_;
  if (sessions > 1) ++second_sessions_;
  const Time now = client.world().queue.now();
  // RSA by OpenSSL's verifier, which shares nothing with crypto/rsa.
  const bool verifies =
      request.root.algorithm() == ceremony::Algorithm::rsa
          ? ssh::verify(request.root.public_key(),
                        ssh::Writer().text("rsa-sha2-256").string(end.signature).bytes(),
                        request.to_be_signed)
                .has_value()
          : ed25519::verifies(request.root.group_key(), request.to_be_signed, end.signature);
  if (!verifies) {
    violate("P1", now, client.name() + " was given a signature that does not verify");
  }
  Bytes what;
  append(what, request.root.root_id());
  append(what, encoding::document(request.to_be_signed));
  if (!approved_.contains(key(what))) {
    violate("P1", now, "a signature stands that no honest node approved");
  }
  check_blame(client, end.nodes);
}

void Promises::gave_up(ClientHost& client, const Request& request, const signing::Report& report) {
  const Looking looking(*this, request.bytes);
  ++failures_;
  check_blame(client, report.nodes);
}

// P6: who is said to have lied is a liar, and anybody can see it.
void Promises::check_blame(ClientHost& client, const std::vector<signing::NodeReport>& reports) {
  const Time now = client.world().queue.now();
  for (const signing::NodeReport& report : reports) {
    if (report.status != signing::SignerStatus::lied) continue;
    ++convictions_;
    const auto guilty =
        report.evidence
            ? signing::verify_blame(*report.evidence)
            : Result<frost::Identifier>(Unexpected(Error{Code::malformed, "there is none"}));
    if (!guilty || *guilty != report.node) {
      violate("P6", now, report.name + " was blamed with evidence that proves nothing");
      continue;
    }
    const ceremony::Member* member = nullptr;
    for (const ceremony::Member& candidate : report.evidence->record.members.members) {
      if (candidate.index == report.node) member = &candidate;
    }
    const auto known = member == nullptr ? by_identity_.end() : by_identity_.find(member->identity);
    if (known != by_identity_.end() && known->second->is_honest()) {
      violate("P6", now, report.name + " is honest, and evidence convicts it");
    }
  }
}

// P5a: whoever is told to wait waits; asking without pause makes an overload last.
void Promises::pressed(ClientHost& client, const Request& request, std::size_t calls) {
  const Looking looking(*this, request.bytes);
  violate("P5a", client.world().queue.now(),
          client.name() + " asked one node " + std::to_string(calls) + " times for request #" +
              std::to_string(request.number));
}

void Promises::know_epoch(const ceremony::SignedTranscript& transcript,
                          const ceremony::EpochRecord& record) {
  if (record.algorithm() != ceremony::Algorithm::ed25519)
    return;  // it has no sessions, and its shares are no scalars
  for (const ceremony::Member& member : record.members.members) {
    quorums_.emplace(std::tuple(record.root_id(), record.members.epoch, member.identity),
                     record.quorum());
  }
  if (watches_secrecy_) secrecy_.certified(transcript, record);
}

void Promises::created(ClientHost& client, const ceremony::Finished& end) {
  know_epoch(end.certificate, end.record);
  check_guilt(client, end.remarks);
}

void Promises::check_claim(const ByteArray<32>& root, ByteView message, const std::string& how,
                           Time now) {
  Bytes what(root.begin(), root.end());
  append(what, encoding::document(Bytes(message.begin(), message.end())));
  if (!approved_.contains(key(what))) {
    violate("P1", now, "the adversary made a signature that no honest node approved: " + how);
  }
}

void Promises::broke_off(ClientHost& client, const ceremony::Id& /*id*/,
                         const ceremony::Report& report) {
  check_guilt(client, report.members);
}

// P6 of ceremonies: who is called guilty is.
void Promises::check_guilt(ClientHost& client, const std::vector<ceremony::MemberReport>& members) {
  for (const ceremony::MemberReport& member : members) {
    if (member.status != ceremony::ParticipantStatus::guilty) continue;
    ++convictions_;
    if (member.name == "holder") {
      violate("P6", client.world().queue.now(),
              "the holder of a key was called guilty: " + member.reason);
    }
    for (const auto& [identity, node] : by_identity_) {
      if (node->name() == member.name && node->is_honest()) {
        violate("P6", client.world().queue.now(),
                member.name + " is honest, and was called guilty: " + member.reason);
      }
    }
  }
}

void Promises::sent(NodeHost& node, ByteView frame) {
  if (!watches_secrets_) return;
  if (const auto found = secrets_.find(frame)) {
    violate("P10", node.world().queue.now(), node.name() + " sent " + *found);
  }
}

void Promises::watch_secrets_of(NodeHost& node) {
  watches_secrets_ = true;
  const auto seed = node.identity().seed();
  secrets_.add("the identity key of " + node.name(), seed.expose());
  for (const auto& [id, value] : node.token.card().keys) {
    secrets_.add("a token key of " + node.name(), value);
  }
  node.disk.set_observer([this, &node](std::string_view file, ByteView bytes) {
    if (const auto found = secrets_.find(bytes)) {
      violate("P10", node.world().queue.now(),
              std::string(file) + " of " + node.name() + " holds " + *found);
    }
  });
}

void Promises::at_end(const std::vector<NodeHost*>& nodes, Time now) {
  for (NodeHost* node : nodes) {
    if (!node->is_honest() || !node->is_up() || node->has_replicas()) continue;
    // A disk that failed is left at the next write, and there may have been none.
    if (const auto started = node->store().begin(); !started) {
      violate("P5", now, node->name() + " can't write: " + started.error().message);
      continue;
    }
    // P11: the ledger hangs together to its first leaf.
    if (const Status whole = node->core().ledger().verify_all([](std::uint64_t, std::uint64_t) {});
        !whole) {
      violate("P11", now, node->name() + "'s ledger: " + whole.error().message);
    }
  }
  check_roots(nodes, now);
}

void Promises::check_roots(const std::vector<NodeHost*>& nodes, Time now) {
  std::map<std::string, std::pair<const NodeHost*, Bytes>> roots;
  for (NodeHost* node : nodes) {
    if (!node->is_honest() || !node->is_up()) continue;
    const auto rows = node->store().roots().all();
    if (!rows) {
      violate("P8", now, node->name() + ": " + rows.error().message);
      continue;
    }
    for (const store::RootRow& row : *rows) {
      // P8: one root has one key and one record, whoever is asked.
      const auto [known, is_new] = roots.emplace(row.name, std::pair{node, row.record});
      if (!is_new && known->second.second != row.record) {
        violate("P8", now,
                "root " + row.name + " is another for " + node->name() + " than for " +
                    known->second.first->name());
      }
      if (!row.share) {
        violate("P8", now, node->name() + " has root " + row.name + " without its share");
      }
    }
  }
  for (const auto& [name, first] : roots) {
    const auto record = ceremony::decode_epoch_record(first.second);
    if (!record) continue;
    if (record->algorithm() == ceremony::Algorithm::ed25519 &&
        record->commitments().size() != record->members.threshold) {
      violate("P8", now,
              "root " + name + " is made for " + std::to_string(record->members.threshold) +
                  " signers, and it takes " + std::to_string(record->commitments().size()));
    }
    for (NodeHost* node : nodes) {
      const bool is_member = record->members.find(node->identity().public_key()) != nullptr;
      if (!is_member || !node->is_honest() || !node->is_up()) continue;
      const auto row = node->store().roots().find(name);
      if (row && !*row) {
        violate("P8", now,
                "root " + name + " is active at " + first.first->name() + " and not at " +
                    node->name());
      }
    }
  }
}

namespace {

std::string leaf_of(ByteView answered) {
  const auto verdict = ledger::decode_signed_verdict(answered);
  if (!verdict) return "not written down";
  const auto receipt = ledger::decode_receipt(verdict->receipt);
  return receipt ? "leaf " + std::to_string(receipt->index) : "without a receipt";
}

}  // namespace

std::string formatted(const node::Answer& answer) {
  if (const auto* partial = std::get_if<node::PartialAnswer>(&answer)) {
    return "approved, " + leaf_of(partial->verdict) + " -> partial";
  }
  if (const auto* refused = std::get_if<node::Refused>(&answer)) {
    const std::string where = refused->verdict.empty() ? "" : ", " + leaf_of(refused->verdict);
    return "refused" + where + ": " + refused->refusal.error.message;
  }
  return "answered with something else";
}

}  // namespace quorate::sim
