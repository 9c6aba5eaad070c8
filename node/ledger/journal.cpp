#include "node/ledger/journal.h"

#include <ctime>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/encoding/labelled.h"

namespace quorate::node {

Result<std::uint64_t> Journal::validation_time_ms(std::uint64_t clock_ms) const {
  if (QUORATE_PLANTED(unchecked_clock)) return clock_ms;
  if (latest_ms_ > clock_ms && latest_ms_ - clock_ms > max_lag_ms) {
    QUORATE_REACHED("journal: clock behind");
    return fail(Code::clock_behind,
                "this node's clock is " + std::to_string((latest_ms_ - clock_ms) / 1000) +
                    " s behind what it last recorded; its operator must set the clock");
  }
  if (horizon_ms_ > clock_ms + store::Verdicts::retention_s * 1000) {
    QUORATE_REACHED("journal: clock behind the horizon");
    return fail(Code::clock_behind, "this node's clock is " +
                                        std::to_string((horizon_ms_ - clock_ms) / 1000) +
                                        " s behind the time up to which it has pruned its records; "
                                        "its operator must set the clock");
  }
  if (latest_ms_ > clock_ms) QUORATE_REACHED("journal: judged by the latest record");
  return std::max(clock_ms, latest_ms_);
}

Result<std::uint64_t> Journal::append(ByteView record, std::uint64_t clock_ms) {
  ledger::Salt salt;
  salts_.fill(salt);
  QUORATE_TRY(const std::uint64_t leaf, ledger_.append(salt, record));
  latest_ms_ = std::max(latest_ms_, clock_ms);
  return leaf;
}

Status Journal::write(ledger::Body body, std::uint64_t clock_ms) {
  ledger::Record entry{identity_.public_key().bytes(), clock_ms, std::move(body)};
  if (QUORATE_PLANTED(hidden_clock)) entry.time_ms += static_cast<unsigned>(std::clock()) % 1000;
  QUORATE_CHECK(append(ledger::encode(entry), clock_ms));
  return Done{};
}

Status Journal::ceremony(const ledger::Ceremony& event, std::uint64_t clock_ms) {
  return write(event, clock_ms);
}

Status Journal::policy_change(const ledger::PolicyChange& change, std::uint64_t clock_ms) {
  return write(change, clock_ms);
}

Status Journal::start(const ledger::Start& start, std::uint64_t clock_ms) {
  return write(start, clock_ms);
}

Status Journal::stop(std::uint64_t clock_ms) { return write(ledger::Stop{}, clock_ms); }

Status Journal::refusals(const ledger::Refusals& refusals, std::uint64_t clock_ms) {
  return write(refusals, clock_ms);
}

Status Journal::people(const ledger::People& people, std::uint64_t clock_ms) {
  return write(people, clock_ms);
}

Result<Journal::Written> Journal::verdict(const ledger::Verdict& verdict, std::uint64_t clock_ms) {
  Bytes bytes = ledger::encode(ledger::Record{identity_.public_key().bytes(), clock_ms, verdict});
  QUORATE_TRY(const std::uint64_t leaf, append(bytes, clock_ms));
  return Written{std::move(bytes), leaf};
}

void Journal::sign(ledger::SignedVerdict& verdict) const {
  QUORATE_INVARIANT(!verdict.receipt.empty());
  verdict.signature = encoding::sign(identity_, ledger::verdict_label, verdict.record);
}

Result<Bytes> Journal::receipt(std::uint64_t leaf, ledger::Ledger::RangeRoots* read) {
  QUORATE_TRY(const ledger::Receipt receipt, ledger_.receipt(leaf, read));
  return ledger::encode(receipt);
}

}  // namespace quorate::node
