#include "client/signing/signer_pool.h"

#include <algorithm>
#include <array>
#include <functional>
#include <tuple>
#include <utility>

#include "client/signing/report.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/encoding/sha256.h"
#include "proto/ledger/checkpoint.h"

namespace quorate::signing {
namespace {

constexpr std::uint64_t unknown_latency_ms = 250;

}  // namespace

SignerPool::SignerPool(Task task, Latencies& latencies)
    : task_(std::move(task)),
      latencies_(&latencies),
      document_(encoding::document(task_.to_be_signed)) {
  for (const ceremony::Member& member : task_.record.members.members) {
    const auto name = task_.names.find(member.index);
    if (name != task_.names.end())
      nodes_.emplace(member.index, Node{name->second, member.identity});
  }
}

SignerPool::Node* SignerPool::find(Identifier node_id) {
  const auto found = nodes_.find(node_id);
  if (found == nodes_.end() || found->second.state == State::excluded) return nullptr;
  return &found->second;
}

std::vector<Identifier> SignerPool::ready() const {
  std::vector<Identifier> found;
  found.reserve(nodes_.size());
  for (const auto& [node_id, node] : nodes_) {
    if (node.state == State::ready && !node.lost) found.push_back(node_id);
  }
  return found;
}

// Nodes are ordered by these criteria, the most significant first:
// - not blamed for a wrong partial signature;
// - not marked as silent;
// - fewer aborted sessions in this request (`stale_answers`);
// - lower median latency;
// - a value derived from the request id, so that ties do not always favour the same nodes.
std::vector<Identifier> SignerPool::ranked() const {
  using Rank = std::tuple<bool, bool, unsigned, std::uint64_t, ByteArray<32>, Identifier>;
  std::vector<Rank> ranks;
  ranks.reserve(nodes_.size());
  const bool is_other_order = QUORATE_SOMETIMES("coordinator: other order of equals");
  for (const Identifier node_id : ready()) {
    const Node& node = nodes_.at(node_id);
    // A node without samples counts as the fastest. If it ranked behind known nodes, however slow,
    // it would never be measured.
    const std::uint64_t latency = latencies_->median_ms(node.identity).value_or(0);
    ByteArray<32> distance = task_.request_id;
    for (std::size_t i = 0; i < 32; ++i) distance[i] ^= node.identity.bytes()[i];
    // XOR distance alone is biased: one of three nodes would come last twice as often as each of
    // the others. Hashing removes the bias.
    if (task_.spreads_load) distance = encoding::sha256({distance});
    if (is_other_order) std::reverse(distance.begin(), distance.end());
    if (QUORATE_PLANTED(order_by_address)) distance[0] = std::hash<const Node*>()(&node) >> 6 & 255;
    ranks.emplace_back(is_blamed(node_id), latencies_->is_silent(node.identity), node.stale_answers,
                       latency, distance, node_id);
  }
  std::sort(ranks.begin(), ranks.end());
  if (task_.spreads_load && ranks.size() > threshold()) {
    // Treat all latencies up to twice that of the t-th best node as equal, so that the tie-breaker
    // spreads the load among those nodes.
    const std::uint64_t similar_ms = 2 * std::get<std::uint64_t>(ranks[threshold() - 1U]);
    for (Rank& rank : ranks)
      std::get<std::uint64_t>(rank) = std::max(std::get<std::uint64_t>(rank), similar_ms);
    std::sort(ranks.begin(), ranks.end());
  }
  std::vector<Identifier> order;
  order.reserve(ranks.size());
  for (const Rank& rank : ranks) order.push_back(std::get<Identifier>(rank));
  return order;
}

std::uint64_t SignerPool::hedge_for(const std::vector<Identifier>& members) const {
  if (QUORATE_SOMETIMES("coordinator: shortest hedge")) return task_.hedge.min_ms;
  std::uint64_t slowest = 0;
  bool is_any_unknown = false;
  for (const Identifier node_id : members) {
    const auto median = latencies_->median_ms(nodes_.at(node_id).identity);
    slowest = std::max(slowest, median.value_or(0));
    is_any_unknown = is_any_unknown || !median;
  }
  // Without measurements, assume a fairly short latency. Waiting too long costs the user's time,
  // whereas hedging too early costs only a message or two.
  if (is_any_unknown && slowest == 0) slowest = unknown_latency_ms;
  return std::clamp(2 * slowest, task_.hedge.min_ms, task_.hedge.max_ms);
}

ledger::ReceiptContext SignerPool::receipt_context_for(const Node& node) const {
  return {node.identity, ledger::origin_of(task_.quorum, own_name(node.name, node.identity)),
          task_.request_id, task_.record.root_id()};
}

Result<SignerPool::Approval> SignerPool::check_approval(const Node& node, ByteView bytes) const {
  QUORATE_TRY(
      ledger::OpenedVerdict opened,
      ledger::open_verdict(bytes, receipt_context_for(node), approval_receipts, task_.verdicts));
  const auto& verdict = std::get<ledger::Verdict>(opened.record.body);
  if (verdict.decision != ledger::Decision::approve || verdict.document != document_) {
    return fail(Code::message_differs,
                "sent a partial signature, but its ledger record does not approve this document");
  }
  Approval approval{std::move(opened.as_sent), {{}, std::move(opened.record), {}, {}}};
  if (opened.receipt)
    approval.reported.in_ledger = LedgerPosition{opened.receipt->index, opened.receipt->size};
  // With `Use::kept` the verdict's signature was not verified, so it must not reach the caller.
  if (task_.verdicts == ledger::Use::handed_on) {
    approval.reported.signed_verdict.assign(bytes.begin(), bytes.end());
  } else {
    approval.verdict.signature = {};
  }
  return approval;
}

void SignerPool::keep_verdict(Node& node, const Refused& event) const {
  node.wait_s = event.wait_s;
  if (event.verdict.empty()) return;
  node.verdict = read_verdict(event.verdict, receipt_context_for(node),
                              ReportedRefusal{event.code, event.reason, event.salt});
}

void SignerPool::let_rest(Node& node, const Refused& busy) const {
  node.state = State::idle;
  node.call_at = now_ + pause_ms(node, busy.wait_s);
  QUORATE_REACHED("coordinator: node was busy");
  ++node.busy_answers;
  node.code = busy.code;
  node.reason = fit_to_show(busy.reason);
}

std::uint64_t SignerPool::pause_ms(const Node& node, std::uint32_t wait_s) const {
  if (QUORATE_PLANTED(no_backoff)) return 0;
  const std::uint64_t pause = growing_wait_ms(wait_s, node.busy_answers);
  // Add up to 50% of jitter. The request id stands in for randomness: it is a hash, so it differs
  // between requests and takes work to influence.
  std::uint64_t mixed = node.busy_answers;
  for (std::size_t i = 0; i < 8; ++i) {
    mixed = mixed << 8 ^ mixed >> 56 ^ task_.request_id[i] ^ node.identity.bytes()[i];
  }
  return pause + mixed % (pause / 2 + 1);
}

void SignerPool::leave_out(Identifier node_id, SignerStatus signer_status, std::string reason,
                           std::uint32_t code) {
  Node& node = nodes_.at(node_id);
  node.state = State::excluded;
  node.status = signer_status;
  node.reason = std::move(reason);
  node.code = code;
}

void SignerPool::fail_if_hopeless() {
  const auto remaining = std::ranges::count_if(
      nodes_, [](const auto& entry) { return entry.second.state != State::excluded; });
  if (remaining < static_cast<std::ptrdiff_t>(threshold())) {
    finish(Failed{report(outcome(), SignerStatus::answered)});
  }
}

void SignerPool::finish(Action result) {
  if (finished_) return;
  for (const auto& [node_id, node] : nodes_) {
    if (node.state == State::asking || node.state == State::pending) {
      latencies_->record_silence(node.identity, now_ - node.called_at);
    }
  }
  finished_ = true;
  actions_.clear();  // Calls queued during this event are no longer needed.
  actions_.push_back(std::move(result));
}

std::vector<NodeReport> SignerPool::node_reports(SignerStatus unanswered_status) {
  std::vector<NodeReport> reports;
  reports.reserve(task_.record.members.members.size());
  for (const ceremony::Member& member : task_.record.members.members) {
    const auto found = nodes_.find(member.index);
    if (found == nodes_.end()) {
      reports.push_back({member.index,
                         "participant " + std::to_string(member.index.number()),
                         SignerStatus::not_asked,
                         0,
                         "",
                         {}});
      continue;
    }
    Node& node = found->second;
    NodeReport report{member.index,
                      node.name,
                      SignerStatus::answered,
                      0,
                      "",
                      {},
                      std::exchange(node.verdict, std::nullopt)};
    if (auto evidence = evidence_.extract(member.index))
      report.evidence = std::move(evidence.mapped());
    if (node.state == State::excluded) {
      report.status = node.status;
      report.wait_s = node.wait_s;
      report.code = node.code;
      report.reason = node.reason;
    } else if (node.lost) {
      report.status = SignerStatus::unreachable;
      report.reason = *node.lost;
    } else if (node.state == State::idle && unanswered_status == SignerStatus::silent) {
      report.status = SignerStatus::refused;  // The node was still busy at the deadline.
      report.code = node.code;
      report.reason = node.reason;
    } else if (node.state == State::asking || node.state == State::pending) {
      report.status = unanswered_status;
    }
    reports.push_back(std::move(report));
  }
  return reports;
}

// Classifies a failure. It is `refused` only if refusals and proven wrong partials by themselves
// leave fewer than t nodes.
Outcome SignerPool::outcome() const {
  const auto unwilling = std::count_if(nodes_.begin(), nodes_.end(), [](const auto& entry) {
    const Node& node = entry.second;
    return node.state == State::excluded &&
           (node.status == SignerStatus::refused || node.status == SignerStatus::lied);
  });
  const auto others = static_cast<std::ptrdiff_t>(nodes_.size()) - unwilling;
  return unwilling == 0 || others >= threshold() ? Outcome::too_few_nodes : Outcome::refused;
}

Report SignerPool::report(Outcome outcome, SignerStatus unanswered_status) {
  return {outcome, threshold(), node_reports(unanswered_status), opened_};
}

void SignerPool::wake_at_soonest(std::vector<std::uint64_t> times_ms) {
  for (const auto& [node_id, node] : nodes_) {
    if (node.state == State::idle && node.call_at) times_ms.push_back(*node.call_at);
  }
  std::optional<std::uint64_t> soonest;
  if (!times_ms.empty()) soonest = std::ranges::min(times_ms);
  if (soonest && soonest != wake_at_) actions_.emplace_back(WakeAt{*soonest});
  wake_at_ = soonest;
}

void Latencies::record(const ed25519::Point& node, std::uint64_t latency_ms) {
  silent_.erase(node);
  remember(node, latency_ms);
}

// The time waited counts as a sample too. If only responses counted, a node that was once fast and
// is now silent would be chosen forever.
void Latencies::record_silence(const ed25519::Point& node, std::uint64_t waited_ms) {
  silent_.insert(node);
  remember(node, waited_ms);
}

void Latencies::remember(const ed25519::Point& node, std::uint64_t latency_ms) {
  std::deque<std::uint64_t>& recent = recent_[node];
  recent.push_back(latency_ms);
  if (recent.size() > remembered_answers) recent.pop_front();
}

std::vector<std::uint64_t> Latencies::recent(const ed25519::Point& node) const {
  const auto found = recent_.find(node);
  if (found == recent_.end()) return {};
  return {found->second.begin(), found->second.end()};
}

std::optional<std::uint64_t> Latencies::median_ms(const ed25519::Point& node) const {
  const auto found = recent_.find(node);
  if (found == recent_.end()) return std::nullopt;
  std::array<std::uint64_t, remembered_answers> sorted{};
  auto* const end = std::copy(found->second.begin(), found->second.end(), sorted.data());
  auto* const middle = sorted.data() + found->second.size() / 2;
  std::nth_element(sorted.data(), middle, end);
  return *middle;
}

bool Pauses::claim_attempt(const std::string& node, std::uint64_t now_ms) {
  RetryState& retry_state = retry_states_[node];
  if (now_ms < retry_state.at_ms) return false;
  retry_state = {now_ms + retry_state.pause_ms, std::min(2 * retry_state.pause_ms, longest_ms_)};
  return true;
}

std::uint64_t poll_pause_ms(std::uint64_t waited_ms) {
  return std::clamp<std::uint64_t>(waited_ms / 60, 1'000, 10'000);
}

}  // namespace quorate::signing
