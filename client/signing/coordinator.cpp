#include "client/signing/coordinator.h"

#include <algorithm>

#include "client/signing/report.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::signing {
namespace {

bool is_code(std::uint32_t found, Code code) { return found == number(code); }

}  // namespace

Result<Coordinator> Coordinator::make(Task task, Latencies& latencies) {
  QUORATE_INVARIANT(task.record.algorithm() == ceremony::Algorithm::ed25519);
  QUORATE_TRY(std::shared_ptr<const KnownEpoch> epoch, known_epoch(task.record));
  return Coordinator(std::move(task), latencies, std::move(epoch));
}

Coordinator::Coordinator(Task task, Latencies& latencies, std::shared_ptr<const KnownEpoch> epoch)
    : SignerPool(std::move(task), latencies), epoch_(std::move(epoch)) {}

std::vector<Action> Coordinator::handle(std::uint64_t now_ms, const Event& event) {
  if (finished_) return {};
  QUORATE_INVARIANT(now_ms >= now_);
  now_ = now_ms;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  retry_busy_signers();
  advance();
  plan_wake();
  return std::exchange(actions_, {});
}

void Coordinator::on(const Start& event) {
  started_at_ = now_;
  for (auto& [node_id, node] : nodes_) {
    const auto cached = event.cached.find(node_id);
    // A cached commitment is untrusted input from a node. Ignore one that names another signer.
    if (cached == event.cached.end() || cached->second.commitment.signer != node_id) {
      send_commit_call(node_id, node);
    } else {
      node.pairs.push_back(cached->second);
      node.state = State::ready;
      // A node that was silent must respond to a call before it joins a session again. The other
      // nodes do not wait for it.
      if (latencies_->is_silent(node.identity)) send_commit_call(node_id, node);
    }
  }
  fail_if_hopeless();
}

void Coordinator::on(const CommitmentsArrived& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->state != State::asking) return;  // duplicate or late response
  latencies_->record(node->identity, now_ - node->called_at);
  const Status stored = keep(event.node, *node, event.fresh);
  if (!stored || node->pairs.empty()) {
    exclude(event.node, SignerStatus::malformed,
            stored ? "sent no unused commitments" : stored.error().message);
    return;
  }
  node->state = State::ready;
}

void Coordinator::on(const PartialArrived& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->state != State::pending) return;  // no `sign` call is outstanding
  const Result<ceremony::PartialBody> body = ceremony::decode_partial(event.partial.body);
  if (!body) {
    exclude(event.node, SignerStatus::malformed, body.error().message);
    return;
  }
  // Match the session before validating the partial. Checked against the wrong session, a late
  // response from an honest node would look like misbehaviour.
  const Session& session = sessions_[node->session];
  if (body->session != session.id) {
    QUORATE_REACHED("coordinator: partial of another session");
    return;
  }
  if (QUORATE_PLANTED(session_freed_early)) QUORATE_INVARIANT(now_ < session.stalls_at);
  Result<Approval> approval = check(event.node, *node, event, body->partial);
  const Status stored = keep(event.node, *node, event.fresh);
  if (!approval || !stored) {
    exclude(event.node, SignerStatus::malformed,
            (approval ? stored.error() : approval.error()).message);
    return;
  }
  latencies_->record(node->identity, now_ - node->called_at);
  node->verdict = std::move(approval->reported);
  accept(event.node, *node,
         {event.partial, body->partial, std::move(approval->verdict), event.brief});
}

// A refusal excludes the node from this request, with three exceptions: the node is temporarily
// unavailable, it has forgotten its nonce pair (as after a restart), or it rightly refused a
// session that contains another member's invalid commitment.
void Coordinator::on(const Refused& event) {
  Node* node = find(event.node);
  if (node == nullptr) return;
  const bool has_open_call = node->state == State::asking || node->state == State::pending;
  // `handover_pending` is retried like `busy`, because a hand-over usually completes moments after
  // its reshare.
  if (has_open_call &&
      (is_code(event.code, Code::busy) || is_code(event.code, Code::handover_pending))) {
    come_again_later(event.node, *node, event);
    return;
  }
  if (node->state == State::pending && is_code(event.code, Code::nonce_unknown)) {
    leave_session(*node);
    node->pairs.clear();  // The node has probably lost its other nonce pairs too.
    if (++node->stale_answers > stale_answers_limit) {
      QUORATE_REACHED("coordinator: node forgot too often");
      exclude(event.node, SignerStatus::unstable, "forgot its commitments again and again",
              event.code);
    } else {
      QUORATE_REACHED("coordinator: nonce_unknown tolerated");
      free_with(event.node, *node, event.fresh);
    }
    return;
  }
  if (!has_open_call) return;  // late response
  // The commitments may have been forwarded undecoded. Check them before excluding the node, or a
  // malicious member could get honest nodes excluded by supplying an invalid point.
  if (node->state == State::pending && !QUORATE_PLANTED(refuser_left_out)) {
    Session& session = sessions_[node->session];
    if (is_code(event.code, Code::commitments_malformed)) decode(session);
    if (finished_ || node->state == State::excluded) return;
    if (session.is_spoiled) {
      QUORATE_REACHED("coordinator: refused a spoiled session");
      free_with(event.node, *node, event.fresh);
      return;
    }
  }
  keep_verdict(*node, event);
  exclude(event.node, SignerStatus::refused, fit_to_show(event.reason), event.code);
}

void Coordinator::on(const MalformedAnswer& event) {
  if (find(event.node) == nullptr) return;
  exclude(event.node, SignerStatus::malformed, fit_to_show(event.why));
}

void Coordinator::on(const Lost& event) {
  // Any call stays outstanding, because the node may or may not have processed it.
  if (Node* node = find(event.node)) node->lost = fit_to_show(event.why);
}

void Coordinator::on(const Reconnected& event) {
  Node* node = find(event.node);
  if (node == nullptr || !node->lost) return;
  if (QUORATE_PLANTED(no_reconnect)) return;
  node->lost.reset();
  // Repeating the call is safe, because a node never signs twice with one nonce pair. It returns
  // the partial if the first call never arrived, and `nonce_unknown` if the pair is spent.
  if (node->state == State::pending) {
    QUORATE_REACHED("coordinator: asked again over a new connection");
    request_partial(event.node, sessions_[node->session]);
  }
  if (node->state == State::asking) actions_.emplace_back(RequestCommitments{event.node});
}

void Coordinator::on(const Tick& /*event*/) {}  // `handle()` checks the time after every event.

void Coordinator::on(const Deadline& /*event*/) {
  QUORATE_REACHED("coordinator: deadline");
  finish(Failed{report(Outcome::too_few_nodes, SignerStatus::silent)});
}

void Coordinator::send_commit_call(Identifier node_id, Node& node) {
  node.state = State::asking;
  node.called_at = now_;
  node.call_at.reset();
  actions_.emplace_back(RequestCommitments{node_id});
}

void Coordinator::retry_busy_signers() {
  if (finished_) return;
  for (auto& [node_id, node] : nodes_) {
    if (node.state == State::idle && node.call_at && *node.call_at <= now_) {
      send_commit_call(node_id, node);
    }
  }
}

// Stores the commitments that a node sent, up to `ceremony::max_pairs`, skipping duplicates and
// those that a session has used. A different boot id discards the stored ones, because nonces do
// not survive a restart. Fails if a commitment names another signer.
Status Coordinator::keep(Identifier node_id, Node& node, const Fresh& fresh) {
  if (!node.pairs.empty() && node.pairs.front().boot != fresh.boot) node.pairs.clear();
  for (const frost::EncodedCommitment& commitment : fresh.pairs) {
    if (commitment.signer != node_id) {
      return fail(Code::malformed, "sent commitments of participant " +
                                       std::to_string(commitment.signer.number()) +
                                       " instead of its own");
    }
    const bool is_duplicate = std::ranges::any_of(node.pairs, [&](const CachedCommitment& pair) {
      return pair.commitment.hiding == commitment.hiding;
    });
    if (is_duplicate || was_used(commitment)) continue;
    if (node.pairs.size() < ceremony::max_pairs)
      node.pairs.push_back({commitment, fresh.boot, now_});
  }
  return quorate::Done{};
}

// Schedules a retry for a temporarily unavailable node. If the node refused a `sign` call, its
// session is lost, so the refusal counts towards `stale_answers_limit`. Otherwise a node that is
// always busy could cause an unbounded number of sessions.
void Coordinator::come_again_later(Identifier node_id, Node& node, const Refused& event) {
  if (node.state == State::pending) {
    leave_session(node);
    if (++node.stale_answers > stale_answers_limit) {
      exclude(node_id, SignerStatus::refused, fit_to_show(event.reason), event.code);
      return;
    }
  }
  let_rest(node, event);
}

// Stores the commitments that came with a refusal, and releases the node for another session.
void Coordinator::free_with(Identifier node_id, Node& node, const Fresh& fresh) {
  if (const Status stored = keep(node_id, node, fresh); !stored) {
    exclude(node_id, SignerStatus::malformed, stored.error().message);
  } else {
    free(node_id, node);
  }
}

// Releases a node for another session, first requesting a commitment if none is left.
void Coordinator::free(Identifier node_id, Node& node) {
  if (node.pairs.empty()) {
    send_commit_call(node_id, node);
  } else {
    node.state = State::ready;
  }
}

// Abandons the node's current session, if it has one. A session needs all of its members.
void Coordinator::leave_session(const Node& node) {
  if (node.state == State::pending || node.state == State::answered) {
    sessions_[node.session].is_open = false;
  }
}

// Excludes a node for the rest of the request. This ends the request if fewer than t nodes remain,
// so callers that continue must allow for `finished_`.
void Coordinator::exclude(Identifier node_id, SignerStatus signer_status, std::string reason,
                          std::uint32_t code) {
  leave_session(nodes_.at(node_id));
  leave_out(node_id, signer_status, std::move(reason), code);
  fail_if_hopeless();
}

std::vector<UnusedCommitment> Coordinator::leftovers() const {
  std::vector<UnusedCommitment> unused;
  unused.reserve(2 * nodes_.size());
  for (const auto& [node_id, node] : nodes_) {
    if (node.state == State::excluded) continue;
    for (const CachedCommitment& pair : node.pairs) unused.push_back({node_id, pair});
  }
  return unused;
}

// Requests a `Tick` for the next time at which a session could open or a busy node is due.
void Coordinator::plan_wake() {
  if (finished_) return;
  std::vector<std::uint64_t> times_ms;
  std::uint64_t all_stalled = 0;
  for (const Session& session : sessions_) {
    if (is_unstalled(session)) all_stalled = std::max(all_stalled, session.stalls_at);
  }
  if (all_stalled > 0) times_ms.push_back(all_stalled);
  if (waits_for_the_unblamed()) times_ms.push_back(started_at_ + task_.hedge.min_ms);
  wake_at_soonest(std::move(times_ms));
}

// Opens a new session if every existing one has stalled or been abandoned, and t nodes are ready.
//
// A node that has responded may join another session only after its partial has been verified.
// Partials are verified individually only when their senders are needed again, because a successful
// session needs just one verification of the final signature.
void Coordinator::advance() {
  while (!finished_ && !is_unstalled_session_open()) {
    while (ready_and_unblamed() < threshold()) {
      const std::optional<Identifier> next = any_answered();
      if (!next) break;
      verify_one(*next);
      if (finished_) return;
    }
    if (ready().size() < threshold()) return;
    if (waits_for_the_unblamed()) return;
    open_session();
  }
}

std::size_t Coordinator::ready_and_unblamed() const {
  return static_cast<std::size_t>(std::ranges::count_if(nodes_, [this](const auto& entry) {
    return entry.second.state == State::ready && !entry.second.lost && !is_blamed(entry.first);
  }));
}

// Returns whether to delay a session that would need a blamed node, because an unblamed node may
// still deliver its commitments. The delay ends `HedgeBounds::min_ms` after `Start`.
bool Coordinator::waits_for_the_unblamed() const {
  if (task_.blamed.empty() || now_ >= started_at_ + task_.hedge.min_ms) return false;
  const std::size_t unblamed = ready_and_unblamed();
  if (unblamed >= threshold() || unblamed == ready().size()) return false;
  return std::any_of(nodes_.begin(), nodes_.end(), [this](const auto& entry) {
    return entry.second.state == State::asking && !entry.second.lost && !is_blamed(entry.first);
  });
}

// Returns whether the session is still expected to complete soon. It stalls at once if a member
// that owes a partial is disconnected, because that member may never respond.
bool Coordinator::is_unstalled(const Session& session) const {
  if (!session.is_open || now_ >= session.stalls_at) return false;
  const SessionIndex index = static_cast<SessionIndex>(&session - sessions_.data());
  return std::none_of(nodes_.begin(), nodes_.end(), [&](const auto& entry) {
    const Node& node = entry.second;
    return node.state == State::pending && node.session == index && node.lost;
  });
}

bool Coordinator::is_unstalled_session_open() const {
  return std::any_of(sessions_.begin(), sessions_.end(),
                     [this](const Session& session) { return is_unstalled(session); });
}

// Returns a node whose partial has arrived but is not yet verified, if there is one.
std::optional<Identifier> Coordinator::any_answered() const {
  for (const auto& [node_id, node] : nodes_) {
    if (node.state == State::answered) return node_id;
  }
  return std::nullopt;
}

// Returns whether any session of this request has used the signer's hiding commitment.
bool Coordinator::was_used(const frost::EncodedCommitment& commitment) const {
  const auto matches = [&](const frost::EncodedCommitment& used) {
    return used.signer == commitment.signer && used.hiding == commitment.hiding;
  };
  return std::ranges::any_of(sessions_, [&](const Session& session) {
    return std::ranges::any_of(session.commitments, matches);
  });
}

bool Coordinator::may_be_brief(Identifier node_id) const {
  return task_.wants_brief && task_.verdicts == ledger::Use::kept &&
         !latencies_->is_doubted(nodes_.at(node_id).identity);
}

// Decodes the commitments into a FROST signing package. If any is not a valid point, returns
// nothing and excludes the nodes that supplied such commitments, which may end the request.
std::optional<frost::Package> Coordinator::package_of(
    const std::vector<frost::EncodedCommitment>& commitments) {
  if (Result<std::vector<frost::Commitment>> points = frost::decoded(commitments)) {
    Result<frost::Package> package =
        frost::Package::make(epoch_->quorum, task_.to_be_signed, *std::move(points));
    QUORATE_INVARIANT(package.has_value());  // `open_session()` chose t members in order.
    return *std::move(package);
  }
  for (const frost::EncodedCommitment& commitment : commitments) {
    const Result<frost::Commitment> decoded = frost::decoded(commitment);
    if (decoded) continue;
    if (!QUORATE_PLANTED(refuser_left_out))
      latencies_->doubt(nodes_.at(commitment.signer).identity);
    if (find(commitment.signer) != nullptr)
      exclude(commitment.signer, SignerStatus::malformed,
              "sent a bad commitment: " + decoded.error().message);
  }
  return std::nullopt;
}

// Ensures that `session.package` is set. Returns false and abandons the session if one of its
// commitments is invalid.
bool Coordinator::decode(Session& session) {
  if (!session.package && !session.is_spoiled) {
    session.package = package_of(session.commitments);
    session.is_spoiled = !session.package;
    if (session.is_spoiled) session.is_open = false;
  }
  return !session.is_spoiled;
}

// Opens a session with the t best ready nodes, and asks each to sign. If a commitment is found to
// be invalid beforehand, its owner is excluded and no session opens; `advance()` then tries again.
void Coordinator::open_session() {
  std::vector<Identifier> members = ranked();
  QUORATE_INVARIANT(members.size() >= threshold());
  members.erase(members.begin() + threshold(), members.end());
  std::sort(members.begin(), members.end());
  std::vector<frost::EncodedCommitment> commitments;
  commitments.reserve(members.size());
  for (const Identifier node_id : members) {
    const std::vector<CachedCommitment>& pairs = nodes_.at(node_id).pairs;
    QUORATE_INVARIANT(!pairs.empty() && !was_used(pairs.front().commitment));
    commitments.push_back(pairs.front().commitment);
  }
  // A full response does not include R, so the points will have to be decoded anyway. Decoding them
  // now avoids wasting a session on an invalid one.
  std::optional<frost::Package> package;
  if (!std::ranges::all_of(members, [this](Identifier node_id) { return may_be_brief(node_id); })) {
    package = package_of(commitments);
    if (!package) return;
  }
  ++opened_;
  const encoding::Hash id =
      ceremony::session(task_.record.root_id(), epoch_->quorum.epoch, document_, commitments);
  const std::uint64_t hedge = hedge_for(members);
  sessions_.push_back(
      Session{std::move(commitments), std::move(package), id, {}, now_, hedge, now_ + hedge});

  // This is ROAST's bound on sessions. Each earlier session still waits for a member that is in no
  // other session, or got a member excluded, or ended with a response counted in `stale_answers`.
  std::size_t stale = 0;
  for (const auto& [node_id, node] : nodes_) stale += node.stale_answers;
  const std::size_t max_sessions = nodes_.size() - threshold() + 1 + stale;
  if (!QUORATE_PLANTED(blame_nobody)) QUORATE_INVARIANT(sessions_.size() <= max_sessions);
  if (sessions_.size() == max_sessions) QUORATE_REACHED("coordinator: last session opened");

  if (std::any_of(sessions_.begin(), std::prev(sessions_.end()),
                  [](const Session& session) { return session.is_open; })) {
    QUORATE_REACHED("coordinator: second session beside an open one");
  }
  for (const Identifier node_id : members) {
    Node& node = nodes_.at(node_id);
    node.pairs.erase(node.pairs.begin());  // The commitment is spent, whatever the outcome.
    node.state = State::pending;
    node.session = sessions_.size() - 1;
    node.called_at = now_;
    node.is_brief_call = may_be_brief(node_id);
    request_partial(node_id, sessions_.back());
  }
}

void Coordinator::request_partial(Identifier node_id, const Session& session) {
  actions_.emplace_back(
      RequestPartial{node_id, session.commitments, false, nodes_.at(node_id).is_brief_call});
}

// Validates a response's signer, form and verdict. The partial's equation and its identity
// signature are verified later, if needed. A failure here proves nothing to a third party, so the
// caller excludes the node without blaming it.
Result<Coordinator::Approval> Coordinator::check(Identifier node_id, const Node& node,
                                                 const PartialArrived& event,
                                                 const frost::Partial& partial) const {
  if (partial.signer != node_id) {
    return fail(Code::malformed, "sent a partial signature in another member's name");
  }
  if (event.brief && !node.is_brief_call)
    return fail(Code::malformed, "sent a brief answer, and was asked for a full one");
  return check_approval(node, event.verdict);
}

// Adds a validated response to the node's session, and concludes the session if it is complete.
void Coordinator::accept(Identifier node_id, Node& node, Answer answer) {
  Session& session = sessions_[node.session];
  if (!session.is_open) QUORATE_REACHED("coordinator: partial for a dead session");
  node.state = State::answered;
  session.answers.emplace(node_id, std::move(answer));
  // Progress extends the wait, but only to twice the hedge delay in total. Otherwise t - 1
  // malicious members could drag the session out by responding one by one, each just in time.
  session.stalls_at = std::min(now_ + session.hedge_ms, session.opened_at + 2 * session.hedge_ms);
  if (session.is_open && session.answers.size() == threshold()) conclude(node.session, node_id);
}

// Verifies one node's partial against its verification share. The node is released for another
// session if the partial is correct, and excluded otherwise.
void Coordinator::verify_one(Identifier node_id) {
  Node& node = nodes_.at(node_id);
  QUORATE_INVARIANT(node.state == State::answered);
  Session& session = sessions_[node.session];
  QUORATE_REACHED("coordinator: partial verified by itself");
  if (!decode(session)) {
    leave_out_signer_of_spoiled(node_id);
  } else if (QUORATE_PLANTED(blame_nobody) ||
             frost::check(session.answers.at(node_id).partial, *session.package,
                          epoch_->shares.at(node_id))) {
    free(node_id, node);
  } else {
    convict(node_id, session);
  }
}

// Excludes a node that signed in a session with an invalid commitment, which an honest node would
// have refused. Its partial cannot be verified, so there is no evidence to keep.
void Coordinator::leave_out_signer_of_spoiled(Identifier node_id) {
  if (find(node_id) != nullptr)
    exclude(node_id, SignerStatus::malformed, "signed in a session with a bad commitment");
}

// Returns the group commitment R if all responses are brief and agree on it, and nullptr otherwise.
const ByteArray<32>* Coordinator::r_named_by_all(const Session& session) {
  const ByteArray<32>* common_r = nullptr;
  for (const auto& [node_id, answer] : session.answers) {
    if (!answer.brief || (common_r != nullptr && *common_r != answer.brief->named_r))
      return nullptr;
    common_r = &answer.brief->named_r;
  }
  return common_r;
}

// Computes R, and stops requesting brief responses from the nodes that reported another value. A
// reported R is not signed, so it can never be grounds for blame.
void Coordinator::doubt_who_named_another_r(const Session& session) {
  const frost::Package& package = *session.package;
  const Result<ed25519::Point> r =
      frost::group_commitment(package, frost::binding_factors(package));
  for (const auto& [node_id, answer] : session.answers) {
    if (!answer.brief || (r && r->bytes() == answer.brief->named_r)) continue;
    QUORATE_REACHED("coordinator: a wrong R was named");
    latencies_->doubt(nodes_.at(node_id).identity);
    if (QUORATE_PLANTED(blames_by_named_r)) convict(node_id, session);
  }
}

void Coordinator::finish_with(const ed25519::Signature& signature, Session& session) {
  Finished result{
      Bytes(signature.begin(), signature.end()), {}, node_reports(SignerStatus::answered), true};
  for (auto& [node_id, answer] : session.answers) {
    result.verdicts.emplace(node_id, std::move(answer.verdict));
    result.is_brief = result.is_brief && answer.brief.has_value();
  }
  finish(std::move(result));
}

// Aggregates the t partials of a session, and finishes the request if the signature verifies.
// Otherwise it excludes the senders of wrong partials and releases the other members.
//
// The R that the nodes reported is tried first. That is safe because the result is verified under
// the root's key. Individual partials are only ever checked against the R computed here. `last`,
// the node that responded last, is used only by a bug planted for the simulator.
void Coordinator::conclude(SessionIndex index, Identifier last) {
  Session& session = sessions_[index];
  std::vector<frost::Partial> partials;
  partials.reserve(session.answers.size());
  for (const auto& [node_id, answer] : session.answers) partials.push_back(answer.partial);
  if (const ByteArray<32>* const common_r = r_named_by_all(session)) {
    const auto signature =
        frost::aggregate_with(*common_r, partials, epoch_->quorum.group_key, task_.to_be_signed);
    if (signature) return finish_with(*signature, session);
  }
  if (!decode(session)) {
    for (const auto& [node_id, answer] : session.answers) leave_out_signer_of_spoiled(node_id);
    return;
  }
  const auto signature = frost::aggregate(partials, *session.package, epoch_->shares);
  // A signature begins with its R, so R need not be computed again if every reported value matches.
  const bool has_suspect_r = std::ranges::any_of(session.answers, [&](const auto& entry) {
    const std::optional<ceremony::Brief>& brief = entry.second.brief;
    return brief && !(signature &&
                      std::equal(brief->named_r.begin(), brief->named_r.end(), signature->begin()));
  });
  if (has_suspect_r) doubt_who_named_another_r(session);
  if (signature) return finish_with(*signature, session);
  session.is_open = false;
  std::vector<Identifier> guilty = signature.error().guilty;
  if (QUORATE_PLANTED(blame_last)) guilty = {last};
  if (QUORATE_PLANTED(blame_nobody)) guilty = {*Identifier::make(65535)};  // not a member
  for (const auto& [node_id, answer] : session.answers) {
    if (finished_) return;
    Node& node = nodes_.at(node_id);
    if (guilty.empty()) {
      QUORATE_REACHED("coordinator: commitments cancel each other");
      // The commitments sum to the identity element. No honest node signs in such a session.
      exclude(node_id, SignerStatus::malformed, signature.error().error.message);
    } else if (std::binary_search(guilty.begin(), guilty.end(), node_id)) {
      convict(node_id, session);
    } else if (node.state == State::answered && node.session == index) {
      // A node that was verified earlier may have joined another session, and must stay there.
      free(node_id, node);
    }
  }
}

// Returns whether the node's identity key signed the partial, so that a third party can attribute
// it. In a brief response the signature covers a Merkle root, so the path must verify too.
bool Coordinator::is_evidence(Identifier node_id, const Answer& answer) const {
  const ed25519::Point& identity = nodes_.at(node_id).identity;
  if (QUORATE_PLANTED(convicts_unsigned)) return true;
  if (!answer.brief) return ceremony::is_signed_by(identity, answer.message, std::nullopt);
  if (QUORATE_PLANTED(unchecked_path))
    return ceremony::is_slice_signed(identity, answer.brief->slice, answer.message.signature);
  return ceremony::is_signed_by(identity, answer.message, answer.brief->slice);
}

// Excludes a node whose partial is known to be wrong. The node is reported as `lied`, with
// evidence, only if it signed the partial.
void Coordinator::convict(Identifier node_id, const Session& session) {
  const Answer& answer = session.answers.at(node_id);
  if (!is_evidence(node_id, answer)) {
    QUORATE_REACHED("coordinator: wrong partial is no evidence");
    exclude(node_id, SignerStatus::malformed,
            "sent a wrong partial signature, and did not sign it");
    return;
  }
  QUORATE_REACHED("coordinator: member convicted");
  WrongPartial evidence{task_.record, task_.to_be_signed, session.package->commitments(),
                        answer.message};
  if (answer.brief) evidence.slice = answer.brief->slice;
  evidence_.insert_or_assign(node_id, std::move(evidence));
  exclude(node_id, SignerStatus::lied, "sent a wrong partial signature");
}

}  // namespace quorate::signing
