#include "sim/scenarios/years/oracle.h"

#include <algorithm>

#include "proto/ledger/signed_verdict.h"

namespace quorate::sim::years {

void Oracle::approved(const Wish& wish, ByteView signed_verdict) {
  const auto receipt =
      record::decode_receipt(record::decode_signed_verdict(signed_verdict).value().receipt);
  if (!receipt) return;  // P3 says so
  const Approval now{
      &wish, receipt->index, receipt->index, node_.vouches(), {&node_.policy(), list_changes_}};
  Approval& known = approvals_.emplace(wish.number, now).first->second;
  if (known.last_leaf != now.last_leaf) {
    if (!may_be_forgotten(known) && known.rules == now.rules) {
      cluster_.violate("P23", node_.name() + " charges " + wish.name() + " again in leaf " +
                                  std::to_string(now.last_leaf) +
                                  ", and nobody has used --accept-clock");
    }
    known = {&wish, known.first_leaf, now.last_leaf, now.vouches, now.rules};
  }
  for (const auto& [number, approval] : approvals_) {
    const Wish& other = *approval.wish;
    if (number != wish.number && !may_be_forgotten(approval) && !may_be_forgotten(known) &&
        other.serial == wish.serial && other.valid_after < wish.valid_before &&
        wish.valid_after < other.valid_before)
      cluster_.violate(
          "P23", node_.name() + " gives one serial to " + other.name() + " and " + wish.name());
  }
}

void Oracle::refused(const Wish& wish, const Error& why) {
  if (why.code == Code::expired || why.code == Code::not_yet || why.code == Code::clock_behind)
    return;
  // A serial is kept for longer than the answer to its request.
  const auto before = approvals_.find(wish.number);
  if (why.code == Code::serial_taken &&
      (wish.has_chosen_serial || (before != approvals_.end() && may_be_forgotten(before->second))))
    return;
  cluster_.violate("P5",
                   node_.name() + " refuses " + wish.name() + " without cause: " + why.message);
}

void Oracle::check_serials(const statement::RootId& root_id) {
  for (const auto& [number, approval] : approvals_) {
    const Wish& wish = *approval.wish;
    if (may_be_forgotten(approval) || wish.valid_before <= node_.now().wall_ms / 1000) continue;
    const auto holder = node_.store().verdicts().serials().holder(root_id, wish.serial);
    if (holder && !holder->has_value())
      return cluster_.violate("P23",
                              node_.name() + " has freed the serial of the living " + wish.name());
  }
}

// A leaf that a wrong clock has dated ahead is old once a later one is.
bool Oracle::may_be_erased(std::uint64_t leaf) {
  ledger::Ledger& ledger = node_.core().ledger();
  for (; keep_texts_ms_ != 0 && leaf < ledger.tree().value().size; ++leaf) {
    const Result<record::Leaf> read = ledger.leaf(leaf);
    if (read && read->record.time_ms + keep_texts_ms_ < node_.latest_ms()) return true;
  }
  return false;
}

std::uint64_t Oracle::check_statements() {
  std::uint64_t gone = 0;
  for (const auto& [number, approval] : approvals_) {
    const Result<ledger::History> shown = node_.core().ledger().history(approval.first_leaf, 1, 0);
    if (!shown) {
      cluster_.violate("P11", node_.name() + " can't show its ledger: " + shown.error().message);
      break;
    }
    const Wish& wish = *approval.wish;
    if (std::ranges::count(record::unpacked(shown->texts), wish.statement, &store::Text::text) > 0)
      continue;
    ++gone;
    if (!may_be_erased(approval.first_leaf))
      cluster_.violate(
          "P11", node_.name() + " has erased the statement of " + wish.name() + " before its time");
  }
  return gone;
}

}  // namespace quorate::sim::years
