// A receipt as of a ledger that holds nothing but this one record.

#pragma once

#include <string>

#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"

namespace quorate::testing {

inline ledger::SignedVerdict with_receipt(ledger::SignedVerdict verdict, const std::string& origin,
                                          const ed25519::SigningKey& identity) {
  const ledger::Salt salt{1, 2, 3};
  const ledger::Hash root = ledger::leaf_hash(ledger::leaf(salt, verdict.record));
  verdict.receipt = ledger::encode(
      ledger::Receipt{salt, 0, 1, {}, ledger::sign_note({origin, {1, root}}, identity)});
  return verdict;
}

}  // namespace quorate::testing
