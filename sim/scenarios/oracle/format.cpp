#include "sim/scenarios/oracle/format.h"

#include "proto/ledger/receipt.h"
#include "proto/ledger/signed_verdict.h"

namespace quorate::sim {
namespace {

std::string leaf_of(ByteView answered) {
  const auto verdict = record::decode_signed_verdict(answered);
  if (!verdict) return "not written down";
  const auto receipt = record::decode_receipt(verdict->receipt);
  return receipt ? "leaf " + std::to_string(receipt->index) : "without a receipt";
}

}  // namespace

std::string formatted(const node::Answer& answer) {
  if (const auto* partial = std::get_if<node::PartialAnswer>(&answer)) {
    return "approved, " + leaf_of(partial->verdict) + " -> partial";
  }
  if (const auto* refused = std::get_if<node::Refused>(&answer)) {
    const std::string where = refused->verdict.empty() ? "" : ", " + leaf_of(refused->verdict);
    return "refused" + where + ": " + refused->refusal.error.message;
  }
  return "answered with something else";
}

}  // namespace quorate::sim
