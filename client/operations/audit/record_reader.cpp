#include "client/operations/audit/record_reader.h"

#include <algorithm>

namespace quorate::operations {
namespace {

void tell_progress(const Client& client, const char* verb, const audit::Replica& copy,
                   std::uint64_t done) {
  client.observer().progress(verb + copy.node() + ": " + std::to_string(done) + " of " +
                             std::to_string(copy.mark().held.frontier.size()) + " records");
}

}  // namespace

Result<audit::Index> open_index(const Client& client, const audit::Replica& replica) {
  return audit::Index::open(
      replica, [&](std::uint64_t done) { tell_progress(client, "indexing ", replica, done); });
}

ChooseRecords records_with(trust::Query query) {
  return [wanted = std::move(query)](const trust::Select& select) { return select(wanted, {}); };
}

RecordReader::RecordReader(const Client& client, const Copies& copies, const ChooseRecords& choose)
    : client_(client) {
  const auto select_in_all = [&](const trust::Query& query,
                                 const trust::SeeSelected& see) -> Status {
    for (const audit::Replica& copy : copies) QUORATE_CHECK(select(copy, query, see));
    return Done{};
  };
  if (!choose(select_in_all)) chosen_.clear();
}

Status RecordReader::select(const audit::Replica& copy, const trust::Query& query,
                            const trust::SeeSelected& see) {
  if (!copy.is_pulled()) return Done{};
  const auto add_found = [&](Chosen& chosen) -> Status {
    QUORATE_TRY(const audit::Numbers found, chosen.index.find(query));
    audit::Numbers all;
    std::ranges::set_union(chosen.numbers, found, std::back_inserter(all));
    chosen.numbers = std::move(all);
    return chosen.index.read(found, [&](std::uint64_t, const auto& record, const auto& texts) {
      if (see) see(record, std::cref(texts));
    });
  };
  if (!chosen_.contains(&copy)) {
    QUORATE_TRY(audit::Index index, open_index(client_, copy));
    chosen_.emplace(&copy, Chosen{std::move(index)});
  }
  Chosen& chosen = chosen_.at(&copy);
  Status added = add_found(chosen);
  if (added || added.error().code == Code::too_large) return added;
  audit::Index::remove(copy);
  QUORATE_TRY(chosen.index, open_index(client_, copy));
  return add_found(chosen);
}

Status RecordReader::read(const audit::Replica& copy, const Take& take) const {
  if (!copy.is_pulled()) return Done{};
  if (const auto chosen = chosen_.find(&copy); chosen != chosen_.end()) {
    const auto& [index, numbers] = chosen->second;
    index.renew_allowance();
    return index.read(numbers, [&](std::uint64_t number, record::Record record, const auto& texts) {
      take({copy.node(), number, std::move(record)}, texts);
    });
  }
  QUORATE_TRY(audit::Texts texts, audit::Texts::open(copy, copy.room()));
  QUORATE_TRY(audit::Leaves leaves, copy.leaves());
  for (std::uint64_t number = 0;; ++number) {
    QUORATE_TRY(const std::optional<Bytes> leaf, leaves.next());
    if (!leaf) return Done{};
    Result<record::Leaf> decoded = record::decode_leaf(*leaf);
    if (decoded) take({copy.node(), number, std::move(decoded->record)}, texts);
    QUORATE_CHECK(texts.release());
    if (number > 0 && number % 262'144 == 0) tell_progress(client_, "reading ", copy, number);
  }
}

}  // namespace quorate::operations
