#include "client/signing/coordinator.h"

#include <algorithm>

#include "client/signing/reason.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/session.h"
#include "proto/ceremony/signing_limits.h"

namespace quorate::coordinator {

namespace {

bool is_code(std::uint32_t found, Code code) { return found == number(code); }

}  // namespace

Result<Coordinator> Coordinator::make(Task task, Latencies& latencies) {
  QUORATE_INVARIANT(task.record.algorithm() == ceremony::Algorithm::ed25519);
  QUORATE_TRY(std::shared_ptr<const KnownEpoch> epoch, known_epoch(task.record));
  return Coordinator(std::move(task), latencies, std::move(epoch));
}

Coordinator::Coordinator(Task task, Latencies& latencies, std::shared_ptr<const KnownEpoch> epoch)
    : Panel(std::move(task), latencies), epoch_(std::move(epoch)) {}

std::vector<Action> Coordinator::handle(std::uint64_t now_ms, const Event& event) {
  if (finished_) return {};
  QUORATE_INVARIANT(now_ms >= now_);
  now_ = now_ms;
  std::visit([this](const auto& what) { on(what); }, event);
  ask_those_who_were_busy();
  advance();
  plan_wake();
  return std::exchange(actions_, {});
}

void Coordinator::on(const Start& event) {
  started_at_ = now_;
  for (auto& [who, node] : nodes_) {
    const auto cached = event.cached.find(who);
    // A pair under another's number came from a node, and would be its word against itself.
    if (cached == event.cached.end() || cached->second.commitment.signer != who) {
      ask_commitments(who, node);
    } else {
      node.pairs.push_back(cached->second);
      node.place = Place::ready;
      // One that was silent shows first that it is back. Nobody waits for that.
      if (latencies_->is_silent(node.identity)) ask_commitments(who, node);
    }
  }
  fail_if_hopeless();
}

void Coordinator::on(const CommitmentsArrived& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->place != Place::asking) return;  // repeated, or late
  latencies_->record(node->identity, now_ - node->asked_at);
  const Status kept = keep(event.node, *node, event.fresh);
  if (!kept || node->pairs.empty()) {
    exclude(event.node, Conduct::malformed,
            kept ? "sent no commitments that were not used before" : kept.error().message);
    return;
  }
  node->place = Place::ready;
}

void Coordinator::on(const PartialArrived& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->place != Place::pending) return;  // the second answer to one ask
  const Result<signing::PartialBody> body = signing::decode_partial(event.partial.body);
  if (!body) {
    exclude(event.node, Conduct::malformed, body.error().message);
    return;
  }
  // Before anything else is looked at: judged against the wrong session an honest node looks
  // guilty.
  const Session& session = sessions_[node->session];
  if (body->session != session.id) {
    QUORATE_REACHED("coordinator: partial of another session");
    return;
  }
  if (QUORATE_PLANTED(session_freed_early)) QUORATE_INVARIANT(now_ < session.stalls_at);
  Result<Approval> approval = check(event.node, *node, event, body->partial);
  const Status kept = keep(event.node, *node, event.fresh);
  if (!approval || !kept) {
    exclude(event.node, Conduct::malformed, (approval ? kept.error() : approval.error()).message);
    return;
  }
  latencies_->record(node->identity, now_ - node->asked_at);
  node->verdict = std::move(approval->reported);
  accept(event.node, *node,
         {event.partial, body->partial, std::move(approval->verdict), event.brief});
}

void Coordinator::on(const Refused& event) {
  Node* node = find(event.node);
  if (node == nullptr) return;
  const bool is_asked = node->place == Place::asking || node->place == Place::pending;
  // A hand-over usually follows its reshare within a moment.
  if (is_asked &&
      (is_code(event.code, Code::busy) || is_code(event.code, Code::handover_pending))) {
    come_again_later(event.node, *node, event);
    return;
  }
  if (node->place == Place::pending && is_code(event.code, Code::nonce_unknown)) {
    leave_session(*node);
    node->pairs.clear();  // what else it gave us is most likely gone as well
    if (++node->stale_answers > stale_answers_limit) {
      QUORATE_REACHED("coordinator: node forgot too often");
      exclude(event.node, Conduct::unstable, "forgot its commitments again and again", event.code);
    } else {
      QUORATE_REACHED("coordinator: nonce_unknown tolerated");
      free_with(event.node, *node, event.fresh);
    }
    return;
  }
  if (!is_asked) return;  // late
  if (node->place == Place::pending && !QUORATE_PLANTED(refuser_left_out)) {
    Session& session = sessions_[node->session];
    if (is_code(event.code, Code::commitments_malformed)) decode(session);
    if (finished_ || node->place == Place::excluded) return;
    if (session.is_spoiled) {
      QUORATE_REACHED("coordinator: refused a spoiled session");
      free_with(event.node, *node, event.fresh);
      return;
    }
  }
  keep_verdict(*node, event);
  exclude(event.node, Conduct::refused, fit_to_show(event.reason), event.code);
}

void Coordinator::on(const MalformedAnswer& event) {
  if (find(event.node) == nullptr) return;
  exclude(event.node, Conduct::malformed, fit_to_show(event.why));
}

void Coordinator::on(const Lost& event) {
  // What it was asked stays open: after a broken connection nobody knows whether it answered.
  if (Node* node = find(event.node)) node->lost = fit_to_show(event.why);
}

void Coordinator::on(const Reconnected& event) {
  Node* node = find(event.node);
  if (node == nullptr || !node->lost) return;
  if (QUORATE_PLANTED(no_reconnect)) return;
  node->lost.reset();
  // The same message again: it brings the partial if the first one never arrived, and otherwise
  // `nonce_unknown`, since no node answers twice with one pair.
  if (node->place == Place::pending) {
    QUORATE_REACHED("coordinator: asked again over a new connection");
    ask_to_sign(event.node, sessions_[node->session]);
  }
  if (node->place == Place::asking) actions_.emplace_back(AskCommitments{event.node});
}

void Coordinator::on(const Tick& /*event*/) {}  // handle() looks at the time after every event

void Coordinator::on(const Deadline& /*event*/) {
  QUORATE_REACHED("coordinator: deadline");
  finish(Failed{report(Outcome::too_few_nodes, Conduct::silent)});
}

void Coordinator::ask_commitments(Identifier who, Node& node) {
  node.place = Place::asking;
  node.asked_at = now_;
  node.ask_at.reset();
  actions_.emplace_back(AskCommitments{who});
}

void Coordinator::ask_those_who_were_busy() {
  if (finished_) return;
  for (auto& [who, node] : nodes_) {
    if (node.place == Place::idle && node.ask_at && *node.ask_at <= now_) {
      ask_commitments(who, node);
    }
  }
}

Status Coordinator::keep(Identifier who, Node& node, const Fresh& fresh) {
  if (!node.pairs.empty() && node.pairs.front().boot != fresh.boot) node.pairs.clear();
  for (const frost::EncodedCommitment& commitment : fresh.pairs) {
    if (commitment.signer != who) {
      return fail(Code::malformed,
                  "sent commitments of participant " + std::to_string(commitment.signer.number()));
    }
    const bool is_here = std::ranges::any_of(
        node.pairs, [&](const Pair& pair) { return pair.commitment.hiding == commitment.hiding; });
    if (is_here || was_used(commitment)) continue;
    if (node.pairs.size() < signing::most_pairs)
      node.pairs.push_back({commitment, fresh.boot, now_});
  }
  return quorate::Done{};
}

// What was said to `sign` counts as a nonce forgotten, or the sessions would have no bound.
void Coordinator::come_again_later(Identifier who, Node& node, const Refused& event) {
  if (node.place == Place::pending) {
    leave_session(node);
    if (++node.stale_answers > stale_answers_limit) {
      exclude(who, Conduct::refused, fit_to_show(event.reason), event.code);
      return;
    }
  }
  let_rest(node, event);
}

void Coordinator::free_with(Identifier who, Node& node, const Fresh& fresh) {
  if (const Status kept = keep(who, node, fresh); !kept) {
    exclude(who, Conduct::malformed, kept.error().message);
  } else {
    free(who, node);
  }
}

void Coordinator::free(Identifier who, Node& node) {
  if (node.pairs.empty()) {
    ask_commitments(who, node);
  } else {
    node.place = Place::ready;
  }
}

void Coordinator::leave_session(const Node& node) {
  if (node.place == Place::pending || node.place == Place::answered) {
    sessions_[node.session].is_open = false;
  }
}

void Coordinator::exclude(Identifier who, Conduct conduct, std::string reason, std::uint32_t code) {
  leave_session(nodes_.at(who));
  leave_out(who, conduct, std::move(reason), code);
  fail_if_hopeless();
}

std::vector<Leftover> Coordinator::leftovers() const {
  std::vector<Leftover> left;
  left.reserve(2 * nodes_.size());
  for (const auto& [who, node] : nodes_) {
    if (node.place == Place::excluded) continue;
    for (const Pair& pair : node.pairs) left.push_back({who, pair});
  }
  return left;
}

void Coordinator::plan_wake() {
  if (finished_) return;
  std::vector<std::uint64_t> times_ms;
  std::uint64_t all_stalled = 0;
  for (const Session& session : sessions_) {
    if (is_unstalled(session)) all_stalled = std::max(all_stalled, session.stalls_at);
  }
  if (all_stalled > 0) times_ms.push_back(all_stalled);
  if (waits_for_the_unblamed()) times_ms.push_back(started_at_ + task_.hedge.least_ms);
  wake_at_soonest(std::move(times_ms));
}

}  // namespace quorate::coordinator
