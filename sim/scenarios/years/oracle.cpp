#include "sim/scenarios/years/oracle.h"

#include <algorithm>

#include "proto/ledger/signed_verdict.h"

namespace quorate::sim::years {

void Oracle::violate(std::string property, std::string what) {
  breaches_.push_back({std::move(property), std::move(what)});
}

void Oracle::clock_shows(std::uint64_t wall_ms) {
  highest_clock_ms_ = std::max(highest_clock_ms_, wall_ms);
}

void Oracle::vouched() {
  for (auto& [id, approval] : approvals_) approval.may_be_forgotten = true;
}

void Oracle::lost(std::uint64_t from) {
  for (std::uint64_t index = from; index < leaves(); ++index) {
    if (leaves_[index].was_sent)
      return violate("P3", "a verdict that was sent is lost (leaf " + std::to_string(index) + ")");
  }
  violate("P11", "leaf " + std::to_string(from) + " is not what it was");
}

void Oracle::follow(ledger::Ledger& ledger) {
  const Result<ledger::Tree> tree = ledger.tree();
  if (!tree) return violate("P11", "the ledger can't be read: " + tree.error().message);
  for (std::uint64_t index = leaves(); index < tree->size; ++index) {
    Result<record::Leaf> leaf = ledger.leaf(index);
    if (!leaf) return violate("P11", "the ledger can't be read: " + leaf.error().message);
    leaves_.push_back({leaf->salt, std::move(leaf->record_bytes), leaf->record.time_ms});
    const auto* const verdict = std::get_if<record::Verdict>(&leaf->record.body);
    if (verdict != nullptr && verdict->decision == record::Decision::approve)
      approved(verdict->request_id, index);
  }
}

void Oracle::approved(const record::Hash& id, std::uint64_t leaf) {
  if (!wishes_.contains(id)) return violate("P1", "the node approved what nobody asked for");
  const Wish& wish = wishes_.at(id);
  const auto [known, is_new] = approvals_.emplace(id, Approval{leaf});
  if (!is_new && !known->second.may_be_forgotten) {
    violate("P23", "request " + wish.name() + " is charged again in leaf " + std::to_string(leaf) +
                       ", and nobody has used --accept-clock");
  }
  known->second.may_be_forgotten = false;
  for (const auto& [other_id, approval] : approvals_) {
    // A clock that was ahead when the operator vouched for it has freed living serials.
    if (approval.may_be_forgotten) continue;
    const Wish& other = wishes_.at(other_id);
    if (other_id != id && other.serial == wish.serial && other.valid_after < wish.valid_before &&
        wish.valid_after < other.valid_before)
      violate("P23",
              "the certificates " + other.name() + " and " + wish.name() + " share a serial");
  }
}

void Oracle::sent(const Wish& wish, ByteView signed_verdict) {
  const auto verdict = record::decode_signed_verdict(signed_verdict);
  const auto seen =
      verdict ? std::ranges::find(leaves_, verdict->record, &Seen::record) : leaves_.end();
  if (seen == leaves_.end() || !approvals_.contains(wish.id))
    return violate("P3", "a partial for " + wish.name() + " has no approval in the ledger");
  seen->was_sent = true;
}

void Oracle::refused(const Wish& wish, const Error& why, bool may_disk_fail) {
  if (why.code == Code::expired || why.code == Code::not_yet || why.code == Code::clock_behind)
    return;
  if (why.code == Code::serial_taken) {
    // A serial is kept for longer than the answer to its request.
    const auto before = approvals_.find(wish.id);
    if (wish.has_chosen_serial || (before != approvals_.end() && before->second.may_be_forgotten))
      return;
  } else if (may_disk_fail) {
    return;
  }
  violate("P5", "request " + wish.name() + " is refused without cause: " + why.message);
}

void Oracle::check_serials(store::Serials& serials, std::uint64_t now_s) {
  for (const auto& [id, approval] : approvals_) {
    const Wish& wish = wishes_.at(id);
    if (approval.may_be_forgotten || wish.valid_before <= now_s) continue;
    const auto holder = serials.holder(wish.root_id, wish.serial);
    if (!holder || !holder->has_value())
      return violate("P23", "the serial of the living certificate " + wish.name() + " is free");
  }
}

void Oracle::audit(ledger::Ledger& ledger) {
  const std::uint64_t size = ledger.tree().value_or(ledger::Tree{}).size;
  for (std::uint64_t index = 0; index < leaves(); ++index) {
    if (index >= size) return lost(index);
    const Result<record::Leaf> leaf = ledger.leaf(index);
    if (!leaf) return violate("P11", "the ledger can't be read: " + leaf.error().message);
    if (leaf->salt != leaves_[index].salt || leaf->record_bytes != leaves_[index].record)
      return lost(index);
  }
  if (const Status whole = ledger.verify_all([](std::uint64_t, std::uint64_t) {}); !whole)
    return violate("P11", "the ledger does not verify: " + whole.error().message);
  follow(ledger);
}

// A leaf that a wrong clock has dated ahead is old once a later one is.
bool Oracle::may_be_erased(std::uint64_t leaf) const {
  if (keep_texts_ms_ == 0) return false;
  return std::ranges::any_of(std::span(leaves_).subspan(leaf), [&](const Seen& seen) {
    return seen.time_ms + keep_texts_ms_ < highest_clock_ms_;
  });
}

std::uint64_t Oracle::check_statements(ledger::Ledger& ledger) {
  std::uint64_t gone = 0;
  for (const auto& [id, approval] : approvals_) {
    const Wish& wish = wishes_.at(id);
    const Result<ledger::History> shown = ledger.history(approval.first_leaf, 1, 0);
    if (!shown) {
      violate("P11", "an auditor can't read the ledger: " + shown.error().message);
      break;
    }
    if (std::ranges::count(record::unpacked(shown->texts), wish.statement, &store::Text::text) > 0)
      continue;
    ++gone;
    if (!may_be_erased(approval.first_leaf))
      violate("P11", "the statement of " + wish.name() + " is gone before its time");
  }
  return gone;
}

}  // namespace quorate::sim::years
