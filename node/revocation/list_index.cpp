#include "node/revocation/list_index.h"

#include <algorithm>

#include "crypto/base/plant.h"

namespace quorate::revocation {
namespace {

using Age = statement::Entries::Age;

IndexedList indexed(const ListRow& row, statement::RevocationContents contents) {
  std::vector<statement::BatchName> batches = batches_named(contents);
  return {row.document, std::move(contents), std::move(batches), row.payload.size()};
}

Status read_lists(const std::vector<ListRow>& rows, std::vector<IndexedList>& out) {
  for (const ListRow& row : rows) {
    auto contents = statement::parse_revocation(row.payload);
    if (!contents)
      return fail(Code::io,
                  "a stored revocation list is damaged in the node's database; replace the node, "
                  "and never restore it from a backup");
    out.push_back(indexed(row, *std::move(contents)));
  }
  return Done{};
}

template <typename Test>
bool any_list(const RootLists& lists, Test test) {
  return std::ranges::any_of(lists.newest, test) || std::ranges::any_of(lists.kept, test);
}

}  // namespace

std::uint64_t RootLists::issued() const {
  std::uint64_t latest = 0;
  for (const IndexedList& list : newest) latest = std::max(latest, list.contents.issued);
  return latest;
}

std::uint64_t RootLists::next_update() const {
  std::uint64_t earliest = UINT64_MAX;
  for (const IndexedList& list : newest) earliest = std::min(earliest, list.contents.next_update);
  return earliest;
}

bool RootLists::has(const Hash& document) const {
  return any_list(*this, [&](const IndexedList& list) { return list.document == document; });
}

bool RootLists::names(const Hash& batch) const {
  return any_list(*this, [&](const IndexedList& list) {
    return std::ranges::count(list.batches, batch, &statement::BatchName::hash) > 0;
  });
}

Result<ListIndex> ListIndex::read(Rows& rows) {
  ListIndex index;
  QUORATE_TRY(const std::vector<Hash> hashes, rows.batch_hashes());
  for (const Hash& hash : hashes) {
    QUORATE_TRY(const std::optional<Bytes> bytes, rows.batch(hash));
    auto batch = statement::decode_batch(bytes.value_or(Bytes()));
    if (!batch)
      return fail(Code::io,
                  "a stored batch of revoked certificates is damaged in the node's database; "
                  "replace the node, and never restore it from a backup");
    index.batches_[hash] = std::make_shared<const statement::Batch>(*std::move(batch));
  }
  QUORATE_TRY(const std::vector<RootId> root_ids, rows.list_roots());
  for (const RootId& root_id : root_ids) {
    RootLists& lists = index.roots_[root_id];
    QUORATE_TRY(const std::vector<ListRow> newest, rows.lists(root_id));
    QUORATE_CHECK(read_lists(newest, lists.newest));
    QUORATE_TRY(const std::vector<ListRow> older_rows, rows.retained_lists(root_id));
    QUORATE_CHECK(read_lists(older_rows, lists.kept));
    index.sum_up(lists);
  }
  return index;
}

const RootLists& ListIndex::of(const RootId& root_id) const {
  static const RootLists none;
  const auto found = roots_.find(root_id);
  return found == roots_.end() ? none : found->second;
}

void ListIndex::sum_up(RootLists& lists) const {
  std::ranges::sort(lists.kept, [](const IndexedList& a, const IndexedList& b) {
    return std::tie(b.contents.number, a.document) < std::tie(a.contents.number, b.document);
  });
  lists.entries = {};
  for (const IndexedList& list : lists.newest)
    lists.entries.add(list.contents.entries, batches_, Age::newest);
  for (IndexedList& list : lists.kept) {
    std::vector<RevocationEntry> lost;
    list.lost_until = 0;
    for (RevocationEntry& entry : list.contents.entries) {
      const std::uint64_t until = lists.entries.add(entry, batches_, Age::older);
      list.lost_until = std::max(list.lost_until, until);
      if (until > 0) lost.push_back(std::move(entry));
    }
    list.contents.entries = std::move(lost);
  }
}

Status ListIndex::put_batch(Rows& rows, const Hash& hash, ByteView bytes) {
  QUORATE_TRY(statement::Batch batch, statement::decode_batch(bytes));
  batches_[hash] = std::make_shared<const statement::Batch>(std::move(batch));
  return rows.put_batch(hash, bytes);
}

void ListIndex::count_batch(const Hash& hash) {
  for (auto& [root_id, lists] : roots_) {
    if (lists.names(hash)) sum_up(lists);
  }
}

Status ListIndex::put_list(Rows& rows, const ListRow& row, statement::RevocationContents contents,
                           std::uint64_t now_s) {
  RootLists& lists = roots_[row.root_id];
  if (row.number < lists.number()) {
    QUORATE_CHECK(rows.put_retained_list(row));
    lists.kept.push_back(indexed(row, std::move(contents)));
  } else {
    if (row.number > lists.number()) {
      QUORATE_CHECK(rows.keep_older_lists(row.root_id, row.number));
      for (IndexedList& older : std::exchange(lists.newest, {}))
        lists.kept.push_back(std::move(older));
    }
    QUORATE_CHECK(rows.put_list(row, contents.entries));
    lists.newest.push_back(indexed(row, std::move(contents)));
  }
  sum_up(lists);
  return drop_unneeded(rows, row.root_id, now_s);
}

Status ListIndex::drop_unneeded(Rows& rows, const RootId& root_id, std::uint64_t now_s) {
  RootLists& lists = roots_.at(root_id);
  std::vector<IndexedList> all = std::exchange(lists.kept, {});
  std::ranges::stable_sort(all, std::greater<>(), &IndexedList::lost_until);
  std::size_t capacity = QUORATE_PLANTED(clock_drops_entries) ? 0 : ended_lists_retained;
  bool has_forgotten = false;
  for (IndexedList& list : all) {
    const bool has_ended = list.lost_until <= now_s;
    if (list.lost_until == 0 || (has_ended && capacity == 0)) {
      has_forgotten = has_forgotten || list.lost_until > 0;
      QUORATE_CHECK(rows.drop_retained_list(root_id, list.document));
      continue;
    }
    if (has_ended) --capacity;
    lists.kept.push_back(std::move(list));
  }
  if (has_forgotten) sum_up(lists);
  for (auto batch = batches_.begin(); batch != batches_.end();) {
    const bool is_named = std::ranges::any_of(
        roots_, [&](const auto& root) { return root.second.names(batch->first); });
    if (!is_named) QUORATE_CHECK(rows.drop_batch(batch->first));
    batch = is_named ? std::next(batch) : batches_.erase(batch);
  }
  return Done{};
}

bool OfferedBatches::is_awaited(const statement::Hash& hash) const {
  return std::ranges::any_of(awaited_,
                             [&](const auto& entry) { return entry.second.contains(hash); });
}

void OfferedBatches::put(const ByteArray<32>& client, const statement::Hash& hash, Bytes batch) {
  constexpr std::size_t max_total_offers = 8 * statement::max_offered_batches;
  erase(hash);
  offers_.push_back({client, hash, std::move(batch)});
  const auto keep_at_most = [&](std::size_t max_count, const auto& counts) {
    while (static_cast<std::size_t>(std::ranges::count_if(offers_, counts)) > max_count)
      offers_.erase(std::ranges::find_if(offers_, counts));
  };
  keep_at_most(statement::max_offered_batches, [&](const Offer& offer) {
    return offer.client == client && !is_awaited(offer.hash);
  });
  keep_at_most(max_total_offers, [&](const Offer& offer) { return !is_awaited(offer.hash); });
}

const Bytes* OfferedBatches::find(const statement::Hash& hash) const {
  const auto found = std::ranges::find(offers_, hash, &Offer::hash);
  return found == offers_.end() ? nullptr : &found->batch;
}

void OfferedBatches::erase(const statement::Hash& hash) {
  std::erase_if(offers_, [&](const Offer& offer) { return offer.hash == hash; });
}

}  // namespace quorate::revocation
