#include "node/revocation/offered_batches.h"

#include <algorithm>

#include "proto/statement/limits.h"

namespace quorate::node::trust {

bool OfferedBatches::is_awaited(const statement::Hash& hash) const {
  return std::ranges::any_of(awaited_, [&](const auto& one) { return one.second.contains(hash); });
}

void OfferedBatches::put(const ByteArray<32>& client, const statement::Hash& hash, Bytes batch) {
  constexpr std::size_t most_of_all_clients = 8 * revocation::most_offered_batches;
  erase(hash);
  offers_.push_back({client, hash, std::move(batch)});
  const auto keep_at_most = [&](std::size_t most, const auto& counts) {
    while (static_cast<std::size_t>(std::ranges::count_if(offers_, counts)) > most)
      offers_.erase(std::ranges::find_if(offers_, counts));
  };
  keep_at_most(revocation::most_offered_batches,
               [&](const Offer& one) { return one.client == client && !is_awaited(one.hash); });
  keep_at_most(most_of_all_clients, [&](const Offer& one) { return !is_awaited(one.hash); });
}

const Bytes* OfferedBatches::find(const statement::Hash& hash) const {
  const auto found = std::ranges::find(offers_, hash, &Offer::hash);
  return found == offers_.end() ? nullptr : &found->batch;
}

void OfferedBatches::erase(const statement::Hash& hash) {
  std::erase_if(offers_, [&](const Offer& one) { return one.hash == hash; });
}

}  // namespace quorate::node::trust
