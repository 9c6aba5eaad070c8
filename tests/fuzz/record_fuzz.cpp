// Ledger records, signed verdicts, receipts and packs: whatever is accepted has one form at every
// depth.

#include "proto/ledger/packed.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {
namespace {

template <typename Pack>
void read_pack(ByteView input) {
  Pack pack;
  if (const Status added = pack.add_encoded(input); !added)
    return refused(added.error(), {Code::malformed});
  const Pack again = Pack::of(ledger::unpacked(pack));
  same(again.bytes(), input);
  QUORATE_INVARIANT(again.size() == pack.size());
}

}  // namespace

void record(ByteView input) {
  read_pack<ledger::PackedLeaves>(input);
  read_pack<ledger::PackedTexts>(input);
  if (const auto record = ledger::decode_record(input)) {
    same(ledger::encode(*record), input);
  } else {
    refused(record.error(), {Code::malformed, Code::too_large});
  }
  if (const auto receipt = ledger::decode_receipt(input)) {
    same(ledger::encode(*receipt), input);
  } else {
    refused(receipt.error(), {Code::malformed, Code::too_large});
  }

  const auto verdict = ledger::decode_signed_verdict(input);
  if (!verdict) return refused(verdict.error(), {Code::malformed, Code::too_large});
  same(ledger::encode(*verdict), input);
  const auto inner = ledger::decode_record(verdict->record);
  QUORATE_INVARIANT(inner.has_value());
  same(ledger::encode(*inner), verdict->record);
  if (verdict->receipt.empty()) return;
  const auto receipt = ledger::decode_receipt(verdict->receipt);
  QUORATE_INVARIANT(receipt.has_value());
  same(ledger::encode(*receipt), verdict->receipt);
}

}  // namespace quorate::fuzz
