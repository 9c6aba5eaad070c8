#include "sim/scenarios/replicas/oracle.h"

#include <algorithm>

#include "client/audit/ledger_check.h"
#include "proto/ledger/receipt.h"

namespace quorate::sim::replicated {

void Oracle::committed(const ledger::Tree& before, const ledger::Tree& after) {
  parents_.emplace(after.root, before);
}

std::uint64_t Oracle::common_size(ledger::Tree first, ledger::Tree other) const {
  while (first.size > 0 && other.size > 0 && first != other) {
    ledger::Tree& longer = first.size >= other.size ? first : other;
    longer = parents_.at(longer.root);
  }
  return std::min(first.size, other.size);
}

void Oracle::see_tree(const ledger::Tree& tree, std::uint64_t shown_before) {
  const auto parent = parents_.find(tree.root);
  if (parent == parents_.end() || parent->second.size + 1 != tree.size)
    return violate("P11", "a checkpoint has left that no server has committed");
  const std::uint64_t common = common_size(tree, shown_);
  const bool is_fork = common < std::min(tree.size, shown_.size);
  if (!is_fork && tree.size >= shown_before) {
    if (tree.size > shown_.size) shown_ = tree;
    return;
  }
  if (common < signed_until_) {
    return violate("P3", "the node serves, and has forgotten a verdict that it signed for (leaf " +
                             std::to_string(signed_until_ - 1) + ")");
  }
  violate("P11", is_fork ? "two checkpoints have left that differ in leaf " + std::to_string(common)
                         : "the node shows " + std::to_string(tree.size) + " leaves after " +
                               std::to_string(shown_before));
}

void Oracle::see_note(const std::string& note, std::uint64_t shown_before) {
  const Result<ledger::Checkpoint> opened = ledger::open_note(note, node_.origin, node_.identity);
  if (!opened) return violate("P11", "a checkpoint does not hold: " + opened.error().message);
  see_tree(opened->tree, shown_before);
}

std::optional<std::uint64_t> Oracle::see_verdict(ByteView signed_verdict,
                                                 std::uint64_t shown_before) {
  const Result<ledger::SignedVerdict> verdict = ledger::decode_signed_verdict(signed_verdict);
  if (!verdict || verdict->receipt.empty()) return std::nullopt;
  const ledger::Receipt receipt = ledger::decode_receipt(verdict->receipt).value();
  const auto checkpoint = ledger::check(receipt, verdict->record, node_.origin, node_.identity);
  if (!checkpoint) {
    violate("P11", "a receipt does not hold: " + checkpoint.error().message);
    return std::nullopt;
  }
  see_tree(checkpoint->tree, shown_before);
  return receipt.index;
}

void Oracle::leaves(const node::Answer& answer, std::uint64_t shown_before) {
  if (const auto* const description = std::get_if<node::Description>(&answer)) {
    if (!description->checkpoint.empty()) see_note(description->checkpoint, shown_before);
  } else if (const auto* const history = std::get_if<node::HistoryAnswer>(&answer)) {
    see_note(history->checkpoint, shown_before);
  } else if (const auto* const refused = std::get_if<node::Refused>(&answer)) {
    see_verdict(refused->verdict, shown_before);
  } else if (const auto* const partial = std::get_if<node::PartialAnswer>(&answer)) {
    const std::optional<std::uint64_t> leaf = see_verdict(partial->verdict, shown_before);
    if (!leaf) return violate("P3", "a partial has left without a receipt");
    signed_until_ = std::max(signed_until_, *leaf + 1);
  }
}

std::optional<Breach> Oracle::objection(const SampleRequest& sample, std::uint64_t epoch) const {
  const std::string signs = "a replica signs " + sample.name();
  if (epoch < epoch_) return Breach{"P7", signs + " in an epoch that has ended"};
  if (revoked_.contains(sample.person))
    return Breach{"P17", signs + " for " + sample.person + ", who is revoked"};
  if (sample.person == dismissed_)
    return Breach{"P1", signs + " for " + sample.person + ", whom the node's policy leaves out"};
  return std::nullopt;
}

void Oracle::partial_given(const SampleRequest& sample, std::uint64_t now_s) {
  if (const auto first = serials_.emplace(sample.serial, sample.number).first->second;
      first != sample.number)
    violate("P23",
            "certificate " + std::to_string(first) + " and " + sample.name() + " share a serial");
  if (sample.profile != limited_profile) return;
  auto& given = limited_[sample.person];
  if (!given.emplace(sample.number, now_s).second) return;
  for (const auto& [number, since_s] : given) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(
        given, [since = since_s](const auto& one) { return one.second >= since; }));
    if (count <= limit_a_day + limit_a_day * (now_s - since_s + 120) / day_s) continue;
    return violate("P24", sample.person + " has got " + std::to_string(count) +
                              " certificates, and the limit is " + std::to_string(limit_a_day) +
                              " a day");
  }
}

void Oracle::message_sent(std::uint64_t ceremony, const ceremony::Call& step,
                          const encoding::Signed& message) {
  const auto first = messages_.emplace(std::pair(ceremony, step.index()), message.body).first;
  if (first->second == message.body) return;
  violate("P6", std::holds_alternative<ceremony::call::Open>(step)
                    ? "two hellos have left in one ceremony"
                    : "two different messages have left for one step of a ceremony");
}

void Oracle::audit(const std::vector<Bytes>& all_leaves, const std::string& note) {
  audit::LedgerCheck check(node_);
  for (const Bytes& leaf : all_leaves) check.take(leaf);
  check.finish(note);
  for (const audit::Finding& finding : check.findings())
    violate("P11", "the auditor finds: " + finding.what);
}

}  // namespace quorate::sim::replicated
