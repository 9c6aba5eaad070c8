// Which texts stand beside a record: by their veils, and the statement that was approved by its
// request id, which is its hash. Inside node/ledger only.

#pragma once

#include <vector>

#include "node/store/texts.h"
#include "proto/ledger/record.h"

namespace quorate::ledger {

// Each once, in the record's order.
std::vector<record::Hash> veils(const record::Record& record);

// Of a verdict's own text: its veil, or the request id of a statement.
record::Hash veil_of(const store::Text& text);

// Takes away the texts that the record does not stand for, and says how many they were.
std::size_t drop_strange_texts(const record::Record& record, std::vector<store::Text>& texts);

}  // namespace quorate::ledger
