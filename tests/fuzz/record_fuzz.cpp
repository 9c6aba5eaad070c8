// Ledger records, signed verdicts, receipts and packs: whatever is accepted has one form at every depth.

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
  const Pack again = Pack::of(record::unpacked(pack));
  same(again.bytes(), input);
  QUORATE_INVARIANT(again.size() == pack.size());
}

}  // namespace

void record(ByteView input) {
  read_pack<record::PackedLeaves>(input);
  read_pack<record::PackedTexts>(input);
  if (const auto record = record::decode(input)) {
    same(record::encode(*record), input);
  } else {
    refused(record.error(), {Code::malformed, Code::too_large});
  }
  if (const auto receipt = record::decode_receipt(input)) {
    same(record::encode(*receipt), input);
  } else {
    refused(receipt.error(), {Code::malformed, Code::too_large});
  }

  const auto verdict = record::decode_signed_verdict(input);
  if (!verdict) return refused(verdict.error(), {Code::malformed, Code::too_large});
  same(record::encode(*verdict), input);
  const auto inner = record::decode(verdict->record);
  QUORATE_INVARIANT(inner.has_value());
  same(record::encode(*inner), verdict->record);
  if (verdict->receipt.empty()) return;
  const auto receipt = record::decode_receipt(verdict->receipt);
  QUORATE_INVARIANT(receipt.has_value());
  same(record::encode(*receipt), verdict->receipt);
}

}  // namespace quorate::fuzz
