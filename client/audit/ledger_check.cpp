#include "client/audit/ledger_check.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "proto/statement/request.h"

namespace quorate::audit {
namespace {

using ledger::CeremonyEvent;

std::string seconds(std::uint64_t ms) { return std::to_string(ms / 1000) + " s"; }

// What a member must have done before in the same ceremony, where the order is fixed.
std::optional<CeremonyEvent> before(CeremonyEvent event) {
  switch (event) {
    case CeremonyEvent::deal: return CeremonyEvent::hello;
    case CeremonyEvent::confirm: return CeremonyEvent::deal;
    case CeremonyEvent::opened:
    case CeremonyEvent::hello:
    case CeremonyEvent::abort:
    case CeremonyEvent::activated:
    case CeremonyEvent::removed:
    case CeremonyEvent::retired:
    case CeremonyEvent::mask:
    case CeremonyEvent::sum: return std::nullopt;
  }
  return std::nullopt;
}

// A node opens a ceremony and says hello when its operator has accepted it, and hears of its end
// when it is back: either may be days after the others. Only a creation waits for no operator.
bool is_at_all_at_once(const ledger::Ceremony& step) {
  return step.event == CeremonyEvent::deal || step.event == CeremonyEvent::confirm ||
         (step.event == CeremonyEvent::hello && step.epoch == 1);
}

}  // namespace

LedgerCheck::LedgerCheck(Node node, DecisionCallback on_decision)
    : node_(std::move(node)), on_decision_(std::move(on_decision)) {}

void LedgerCheck::expect(const ledger::Tree& tree, Finding otherwise) {
  if (QUORATE_PLANTED(forgetful_audit)) return;
  expected_.emplace(tree.size, Expected{tree.root, std::move(otherwise)});
}

void LedgerCheck::find(Kind kind, std::string description, ByteView leaf) {
  if (++found_[kind] > findings_limit) return;
  const std::uint64_t index = frontier_.size();
  findings_.push_back(Finding{
      kind,
      {node_.name},
      "record " + std::to_string(index) + " of " + node_.name + " " + std::move(description),
      {{node_.name, index}},
      {{"leaf", to_hex(leaf)}}});
}

void LedgerCheck::take(const DecodedLeaf& next) {
  ++counts_.records;
  const auto& [leaf, hash, decoded] = next;
  if (!decoded) {
    find(Kind::record_malformed, "is not a record: " + decoded.error().message, leaf);
  } else if (decoded->record.node != node_.identity.bytes()) {
    find(Kind::record_malformed, "is another node's", leaf);
  } else {
    inspect(decoded->record, leaf);
  }
  frontier_.add(hash);
  const auto [first, last] = expected_.equal_range(frontier_.size());
  if (first == last) return;
  const Hash root = frontier_.root();
  for (auto expected = first; expected != last; ++expected) {
    if (expected->second.root != root) findings_.push_back(expected->second.otherwise);
  }
}

void LedgerCheck::inspect(const ledger::Record& record, ByteView leaf) {
  const bool is_start = std::holds_alternative<ledger::Start>(record.body);
  if (!is_start && !is_running_) {
    find(Kind::order_broken, "follows no start of the node", leaf);
    is_running_ = true;
  }
  inspect_time(record, leaf);
  std::visit([&](const auto& body) { see(record, body, leaf); }, record.body);
}

void LedgerCheck::inspect_time(const ledger::Record& record, ByteView leaf) {
  if (record.time_ms < latest_ms_ && latest_ms_ - record.time_ms > clock_skew_ms) {
    find(Kind::time_went_back,
         "was written " + seconds(latest_ms_ - record.time_ms) + " before one that precedes it",
         leaf);
    latest_ms_ = record.time_ms;  // the records that follow are judged by the corrected clock
  }
  latest_ms_ = std::max(latest_ms_, record.time_ms);
}

void LedgerCheck::see(const ledger::Record& record, const ledger::Verdict& verdict, ByteView leaf) {
  if (verdict.decision == ledger::Decision::refuse && on_decision_)
    on_decision_(verdict.request_id, nullptr);
  switch (verdict.decision) {
    case ledger::Decision::approve: ++counts_.approved; break;
    case ledger::Decision::refuse: ++counts_.refused; return;
    case ledger::Decision::pending: ++counts_.pending; return;
  }
  if (record.time_ms / 1000 >= verdict.not_after) {
    find(Kind::approved_too_late,
         "approves request " + to_hex(verdict.request_id) + " after that had ended", leaf);
  }
  if (recent_.size() == recent_approvals) recent_.pop_front();
  recent_.push_back({verdict.request_id, verdict.root_id, verdict.document, verdict.epoch,
                     verdict.not_after, record.time_ms, frontier_.size(), verdict.kind});
  if (on_decision_) on_decision_(verdict.request_id, &recent_.back());
}

void LedgerCheck::see(const ledger::Record& record, const ledger::Ceremony& ceremony,
                      ByteView leaf) {
  const std::optional<CeremonyEvent> needed = before(ceremony.event);
  if (needed && !ceremony_events_.contains({ceremony.ceremony, *needed})) {
    find(Kind::order_broken,
         "is a step of the ceremony " + to_hex(ceremony.ceremony) + " without the one before it",
         leaf);
  }
  if (ceremony_events_.insert({ceremony.ceremony, ceremony.event}).second &&
      is_at_all_at_once(ceremony)) {
    shared_.push_back({ceremony.ceremony, ceremony.event, record.time_ms});
  }
}

void LedgerCheck::see(const ledger::Record& /*record*/, const ledger::PolicyChange& change,
                      ByteView leaf) {
  if (policies_ && change.before != *policies_) {
    find(Kind::order_broken, "changes policies that were not in force", leaf);
  }
  policies_ = change.now;
}

// What a node found of its ledger when it started is what stands before that record: else it ran
// on another ledger meanwhile, an older copy for instance.
void LedgerCheck::see(const ledger::Record& /*record*/, const ledger::Start& start, ByteView leaf) {
  ++counts_.starts;
  if (is_running_) ++counts_.crashes;
  is_running_ = true;
  policies_ = start.policies;
  if (start.tree_size != frontier_.size() || start.tree_root != frontier_.root()) {
    find(Kind::start_differs,
         "says that the node started with a ledger of " + std::to_string(start.tree_size) +
             " records, and another stands before it",
         leaf);
  }
}

void LedgerCheck::see(const ledger::Record& /*record*/, const ledger::Stop& /*stop*/,
                      ByteView /*leaf*/) {
  is_running_ = false;
}

void LedgerCheck::see(const ledger::Record& record, const ledger::Refusals& refusals,
                      ByteView leaf) {
  counts_.refused_unrecorded += refusals.count;
  if (refusals.since_ms > record.time_ms + clock_skew_ms) {
    find(Kind::order_broken, "counts refusals of a time that had not come", leaf);
  }
}

void LedgerCheck::finish(const std::string& note) {
  const std::string begin = "the checkpoint of " + node_.name;
  const Result<ledger::Checkpoint> checkpoint =
      ledger::open_note(note, node_.origin, node_.identity);
  const std::vector<Proof> proofs{{"checkpoint", note}};
  if (!checkpoint) {
    findings_.push_back(Finding{Kind::note_invalid,
                                {node_.name},
                                begin + " does not hold: " + checkpoint.error().message,
                                {},
                                proofs});
  } else if (checkpoint->tree != frontier_.tree()) {
    findings_.push_back(Finding{Kind::tree_differs,
                                {node_.name},
                                begin + " is over " + std::to_string(checkpoint->tree.size) +
                                    " records that these " + std::to_string(frontier_.size()) +
                                    " are not",
                                {},
                                proofs});
  }
  for (const auto& [kind, count] : found_) {
    if (count <= findings_limit) continue;
    findings_.push_back(Finding{
        kind,
        {node_.name},
        "and " + std::to_string(count - findings_limit) + " more such records of " + node_.name,
        {},
        {},
        to_hex(node_.identity.bytes()) + " " + std::to_string(count)});
  }
}

}  // namespace quorate::audit
