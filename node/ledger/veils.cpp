#include "node/ledger/veils.h"

#include <algorithm>

#include "proto/statement/statement.h"

namespace quorate::ledger {

std::vector<record::Hash> veils(const record::Record& record) {
  std::vector<record::Hash> found;
  const auto add = [&](const record::Hash& veil) {
    const bool is_none = veil == record::Hash{};
    if (!is_none && std::find(found.begin(), found.end(), veil) == found.end()) {
      found.push_back(veil);
    }
  };
  if (const auto* verdict = std::get_if<record::Verdict>(&record.body)) {
    add(verdict->reason);
    for (const record::SeenEvidence& seen : verdict->evidence) {
      add(seen.data);
      add(seen.person);
    }
    // Last: what stands behind veils is what everybody looks for.
    if (verdict->decision == record::Decision::approve) add(verdict->request_id);
  } else if (const auto* people = std::get_if<record::People>(&record.body)) {
    add(people->before);
    add(people->now);
  }
  return found;
}

record::Hash veil_of(const store::Text& text) {
  if (text.salt == record::Salt{}) return statement::request_id(text.text);
  return record::veil(text.salt, text.text);
}

std::size_t drop_strange_texts(const record::Record& record, std::vector<store::Text>& texts) {
  if (texts.empty()) return 0;
  const std::vector<record::Hash> known = veils(record);
  return std::erase_if(texts, [&](const store::Text& text) {
    return std::ranges::find(known, veil_of(text)) == known.end();
  });
}

}  // namespace quorate::ledger
