#include "client/signing/rsa_coordinator.h"

#include <algorithm>
#include <utility>

#include "client/signing/report.h"
#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "crypto/rsa/partial.h"
#include "proto/ceremony/rsa.h"

namespace quorate::signing {

namespace {

// Limits the search for t partials that combine. 252 is 10 choose 5, so the search is exhaustive
// for up to ten members. Beyond the limit, only subsets of the t + 1 most trusted partials are
// tried. That copes with one malicious node, and proofs move any others to the end of the order.
constexpr std::size_t max_sets = 252;

}  // namespace

std::vector<Action> RsaCoordinator::handle(std::uint64_t now_ms, const Event& event) {
  if (finished_) return {};
  QUORATE_INVARIANT(now_ms >= now_);
  now_ = now_ms;
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!finished_) advance();
  return std::exchange(actions_, {});
}

void RsaCoordinator::on(const Start& /*event*/) {
  for (auto& [node_id, node] : nodes_) node.state = State::ready;
}

void RsaCoordinator::on(const CommitmentsArrived& event) {
  on(MalformedAnswer{event.node, "sent commitments for an RSA root"});
}

void RsaCoordinator::on(const PartialArrived& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->state != State::pending) return;  // no call is outstanding
  if (const Status accepted = take(*node, event); !accepted)
    leave_out(event.node, SignerStatus::malformed, accepted.error().message);
}

void RsaCoordinator::on(const Refused& event) {
  Node* node = find(event.node);
  if (node == nullptr || node->state != State::pending) return;
  if (event.code == number(Code::busy) || event.code == number(Code::handover_pending)) {
    let_rest(*node, event);
  } else if (const auto answer = answers_.find(event.node); answer != answers_.end()) {
    // Only the proof was refused; the partial may be right.
    answer->second.proof = Proof::withheld;
    node->state = State::answered;
  } else {
    keep_verdict(*node, event);
    leave_out(event.node, SignerStatus::refused, fit_to_show(event.reason), event.code);
  }
}

void RsaCoordinator::on(const MalformedAnswer& event) {
  if (find(event.node) != nullptr)
    leave_out(event.node, SignerStatus::malformed, fit_to_show(event.why));
}

void RsaCoordinator::on(const Lost& event) {
  if (Node* node = find(event.node)) node->lost = fit_to_show(event.why);
}

void RsaCoordinator::on(const Reconnected& event) {
  Node* node = find(event.node);
  if (node == nullptr || !node->lost) return;
  node->lost.reset();
  if (node->state == State::pending) call(event.node);
}

void RsaCoordinator::on(const Deadline& /*event*/) { conclude(); }

// Validates and stores a partial, or treats the response as a proof if the node has already sent
// its partial. An error proves nothing to a third party, so the caller excludes the node without
// blaming it.
Status RsaCoordinator::take(Node& node, const PartialArrived& event) {
  QUORATE_TRY(const ceremony::RsaBody body, ceremony::decode_rsa_body(event.partial.body));
  const ceremony::RsaContext expected{task_.record.root_id(), task_.record.members.epoch,
                                      task_.request_id};
  if (body.context != expected) return Done{};  // a late response to another request
  if (body.sender != event.node || body.document != document_ || body.proof)
    return fail(Code::malformed,
                "sent something other than its partial signature of this document");
  if (!encoding::verifies(node.identity, body.label(), event.partial.body, event.partial.signature))
    return fail(Code::signature_invalid,
                "sent a partial signature without a valid signature by its identity key");
  node.state = State::answered;
  if (answers_.contains(event.node)) return take_proof(event);

  QUORATE_TRY(Approval approval, check_approval(node, event.verdict));
  latencies_->record(node.identity, now_ - node.called_at);
  node.verdict = std::move(approval.reported);
  answers_.emplace(event.node, Answer{event.partial, body.partial, std::move(approval.verdict)});
  if (!rsa::can_be_partial(task_.record.rsa_key().sharing, body.partial))
    return convict(event.node, {});
  if (combined_ && !fits(event.node)) is_in_doubt_ = true;
  return Done{};
}

// Handles the response to a call for a proof. The node is convicted if it has signed two
// conflicting partials or a proof that does not verify.
Status RsaCoordinator::take_proof(const PartialArrived& event) {
  Answer& answer = answers_.at(event.node);
  answer.proof = Proof::withheld;
  if (event.partial != answer.message && convict(event.node, event.partial)) return Done{};
  if (!event.proof) return Done{};
  Status convicted = convict(event.node, event.proof);
  // From `verify_blame()`, `partial_invalid` means that the accusation is invalid: the proof
  // verified.
  if (convicted || convicted.error().code != Code::partial_invalid) return convicted;
  answer.proof = Proof::verified;
  return Done{};
}

// Excludes the node as `lied` if its partial and `proof` would convince a third party. Otherwise
// returns the error of `verify_blame()` and changes nothing.
Status RsaCoordinator::convict(Identifier node_id, const std::optional<encoding::Signed>& proof) {
  WrongPartial evidence{task_.record, task_.to_be_signed, {}, answers_.at(node_id).message, {},
                        proof};
  QUORATE_CHECK(verify_blame(evidence));
  QUORATE_REACHED("coordinator: member convicted");
  evidence_.insert_or_assign(node_id, std::move(evidence));
  leave_out(node_id, SignerStatus::lied, "sent a wrong partial signature");
  return Done{};
}

std::vector<Identifier> RsaCoordinator::answered() const {
  std::vector<Identifier> found;
  for (const auto& [node_id, answer] : answers_) {
    if (nodes_.at(node_id).state != State::excluded) found.push_back(node_id);
  }
  return found;
}

rsa::Partials RsaCoordinator::partials_of(const Signers& signers) const {
  rsa::Partials partials;
  for (const Identifier node_id : signers)
    partials.emplace(node_id.number(), answers_.at(node_id).partial);
  return partials;
}

// Returns whether the node's partial is consistent with those that produced the signature.
// `combined_` must be set.
bool RsaCoordinator::fits(Identifier node_id) const {
  return combined_->signers.contains(node_id) ||
         rsa::follows_from(task_.record.rsa_key().sharing, partials_of(combined_->signers),
                           node_id.number(), answers_.at(node_id).partial);
}

// Tries sets of t partials that have not been tried before, until one gives a valid signature.
void RsaCoordinator::combine() {
  std::vector<Identifier> order = answered();
  if (order.size() < threshold()) return;
  std::ranges::sort(order, {}, [this](Identifier node_id) {
    return std::pair(answers_.at(node_id).proof, node_id);
  });
  const rsa::Sharing& sharing = task_.record.rsa_key().sharing;
  const rsa::Padded message = rsa::Padded::pkcs1(sharing, task_.to_be_signed);
  std::vector<int> is_chosen(order.size());
  std::fill_n(is_chosen.begin(), threshold(), 1);
  const auto may_try = [&] {
    return tried_.size() < max_sets ||
           std::count(is_chosen.begin() + static_cast<std::ptrdiff_t>(threshold()) + 1,
                      is_chosen.end(), 1) == 0;
  };
  // Enumerate all subsets of the first t + 1 partials, then of the first t + 2, and so on.
  do {
    Signers signers;
    for (std::size_t i = 0; i < order.size(); ++i) {
      if (is_chosen[i] != 0) signers.insert(order[i]);
    }
    if (!tried_.insert(signers).second) continue;
    if (Result<Bytes> signature = rsa::combine(sharing, message, partials_of(signers))) {
      combined_ = {*std::move(signature), std::move(signers), now_ + proof_timeout_ms};
      is_in_doubt_ =
          !std::ranges::all_of(order, [this](Identifier node_id) { return fits(node_id); });
      return;
    }
    is_in_doubt_ = true;
  } while (std::next_permutation(is_chosen.rbegin(), is_chosen.rend()) && may_try());
}

void RsaCoordinator::advance() {
  if (!combined_) combine();
  if (!combined_) fail_if_hopeless();
  if (finished_) return;
  call_needed_signers();
  const bool may_learn_more =
      std::ranges::any_of(nodes_, [this](const auto& entry) { return is_awaited(entry.first); });
  if (!may_learn_more || (combined_ && now_ >= combined_->waits_until)) {
    conclude();
    return;
  }
  std::vector<std::uint64_t> times_ms;
  if (combined_) times_ms.push_back(combined_->waits_until);
  for (const auto& [node_id, late_at] : late_at_) {
    if (is_in_time(node_id)) times_ms.push_back(late_at);
  }
  wake_at_soonest(std::move(times_ms));
}

// Requests the node's partial, or its proof if the partial has already arrived.
void RsaCoordinator::call(Identifier node_id) {
  Node& node = nodes_.at(node_id);
  node.state = State::pending;
  node.called_at = now_;
  // Only the first call starts the hedge delay. If each retry restarted it, a node could keep the
  // others from ever being called by responding `busy` just in time.
  late_at_.try_emplace(node_id, now_ + hedge_for({node_id}));
  opened_ = 1;
  actions_.emplace_back(RequestPartial{node_id, {}, answers_.contains(node_id)});
}

// Sends the retries and calls for proofs that are due. While there is no signature, it also calls
// further nodes until t partials have arrived or are expected in time. It calls all nodes if the
// partials are inconsistent or the task says so.
void RsaCoordinator::call_needed_signers() {
  std::size_t expected_partials = answered().size();
  for (const auto& [node_id, node] : nodes_) {
    const bool is_retry_due = node.state == State::idle && node.call_at && *node.call_at <= now_;
    const bool owes_proof =
        is_in_doubt_ && node.state == State::answered && answers_.at(node_id).proof == Proof::open;
    if (is_retry_due || owes_proof) call(node_id);
    if (is_in_time(node_id)) ++expected_partials;
  }
  if (combined_) return;
  for (const Identifier node_id : ranked()) {
    if (expected_partials >= threshold() && !is_in_doubt_ && !task_.calls_all_signers) break;
    call(node_id);
    if (is_in_time(node_id)) ++expected_partials;
  }
}

// Returns whether the node owes a response, is connected and is still within its hedge delay.
bool RsaCoordinator::is_in_time(Identifier node_id) const {
  const Node& node = nodes_.at(node_id);
  return node.state == State::pending && !node.lost && now_ < late_at_.at(node_id);
}

// Returns whether the node may still supply a partial or proof that is worth waiting for.
bool RsaCoordinator::is_awaited(Identifier node_id) const {
  const Node& node = nodes_.at(node_id);
  if (node.state == State::excluded || node.state == State::answered) return false;
  if (!combined_) return true;
  return !node.lost && (answers_.contains(node_id) ? is_in_doubt_ : task_.calls_all_signers);
}

// Reports nodes with a suspect, unproven partial as `unstable`, and lowers their rank for later
// requests. They are not blamed: the errors of two malicious nodes can cancel out, and then it is
// an honest node's partial that appears inconsistent.
void RsaCoordinator::name_the_unproven() {
  if (!combined_ && answered().size() < threshold()) return;
  for (const Identifier node_id : answered()) {
    const Proof proof = answers_.at(node_id).proof;
    if (combined_ ? proof == Proof::verified || fits(node_id) : proof != Proof::withheld) continue;
    const Node& node = nodes_.at(node_id);
    latencies_->record_silence(node.identity, now_ - node.called_at);
    leave_out(node_id, SignerStatus::unstable,
              "its partial signature does not combine with the others, and it gave no proof");
  }
}

void RsaCoordinator::conclude() {
  name_the_unproven();
  if (!combined_) {
    finish(Failed{report(Outcome::too_few_nodes, SignerStatus::silent)});
    return;
  }
  const bool has_waited = task_.calls_all_signers && now_ >= combined_->waits_until;
  Finished result{combined_->signature,
                  {},
                  node_reports(has_waited ? SignerStatus::silent : SignerStatus::answered)};
  for (const Identifier node_id : combined_->signers)
    result.verdicts.emplace(node_id, answers_.at(node_id).verdict);
  finish(std::move(result));
}

}  // namespace quorate::signing
