#include "node/ledger/journal.h"

#include <ctime>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/encoding/labelled.h"

namespace quorate::node {

Result<std::uint64_t> Journal::judging_time_ms(std::uint64_t clock_ms) const {
  if (QUORATE_PLANTED(unchecked_clock)) return clock_ms;
  if (latest_ms_ > clock_ms && latest_ms_ - clock_ms > largest_lag_ms) {
    QUORATE_REACHED("journal: clock behind");
    return fail(Code::clock_behind,
                "this node's clock is " + std::to_string((latest_ms_ - clock_ms) / 1000) +
                    " s behind what it last recorded; its operator must set the clock");
  }
  if (horizon_ms_ > clock_ms + store::Verdicts::kept_s * 1000) {
    QUORATE_REACHED("journal: clock behind the horizon");
    return fail(Code::clock_behind,
                "this node's clock is " + std::to_string((horizon_ms_ - clock_ms) / 1000) +
                    " s behind the time by which it has pruned; its operator must set the clock");
  }
  if (latest_ms_ > clock_ms) QUORATE_REACHED("journal: judged by the latest record");
  return std::max(clock_ms, latest_ms_);
}

Result<std::uint64_t> Journal::append(ByteView record, std::uint64_t clock_ms) {
  record::Salt salt;
  salts_.fill(salt);
  QUORATE_TRY(const std::uint64_t leaf, ledger_.append(salt, record));
  latest_ms_ = std::max(latest_ms_, clock_ms);
  return leaf;
}

Status Journal::write(record::Body body, std::uint64_t clock_ms) {
  record::Record entry{identity_.public_key().bytes(), clock_ms, std::move(body)};
  if (QUORATE_PLANTED(hidden_clock)) entry.time_ms += static_cast<unsigned>(std::clock()) % 1000;
  QUORATE_CHECK(append(record::encode(entry), clock_ms));
  return Done{};
}

Status Journal::ceremony(const record::Ceremony& event, std::uint64_t clock_ms) {
  return write(event, clock_ms);
}

Status Journal::policy_change(const record::PolicyChange& change, std::uint64_t clock_ms) {
  return write(change, clock_ms);
}

Status Journal::start(const record::Start& start, std::uint64_t clock_ms) {
  return write(start, clock_ms);
}

Status Journal::stop(std::uint64_t clock_ms) { return write(record::Stop{}, clock_ms); }

Status Journal::refusals(const record::Refusals& refusals, std::uint64_t clock_ms) {
  return write(refusals, clock_ms);
}

Status Journal::people(const record::People& people, std::uint64_t clock_ms) {
  return write(people, clock_ms);
}

Result<Journal::Written> Journal::verdict(const record::Verdict& verdict, std::uint64_t clock_ms) {
  Bytes bytes = record::encode(record::Record{identity_.public_key().bytes(), clock_ms, verdict});
  QUORATE_TRY(const std::uint64_t leaf, append(bytes, clock_ms));
  return Written{std::move(bytes), leaf};
}

void Journal::sign(record::SignedVerdict& verdict) const {
  QUORATE_INVARIANT(!verdict.receipt.empty());
  verdict.signature = layout::sign(identity_, record::verdict_label, verdict.record);
}

Result<Bytes> Journal::receipt(std::uint64_t leaf, ledger::Ledger::RangeRoots* read) {
  QUORATE_TRY(const record::Receipt receipt, ledger_.receipt(leaf, read));
  return record::encode(receipt);
}

}  // namespace quorate::node
