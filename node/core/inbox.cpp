#include "node/core/inbox.h"

#include <algorithm>
#include <map>

#include "node/store/pending_requests.h"

namespace quorate::node {

Status Inbox::load() {
  QUORATE_TRY(const std::vector<Bytes> rows, store::pending_notes(store_.database()));
  pending_.clear();
  for (const Bytes& notes : rows) {
    Result<StoredRequest> pending = decode_notes(notes);
    if (pending && pending_.size() < inbox::most_pending && find(pending->id) == nullptr)
      pending_.push_back(*std::move(pending));
  }
  return Done{};
}

const StoredRequest* Inbox::find(const ByteArray<32>& id) const {
  const auto found = std::ranges::find(pending_, id, &StoredRequest::id);
  return found == pending_.end() ? nullptr : &*found;
}

Result<Bytes> Inbox::request_of(const ByteArray<32>& id) const {
  QUORATE_TRY(std::optional<Bytes> request, store::pending_request_bytes(store_.database(), id));
  // A commit that failed may have dropped the row all the same.
  return std::move(request).value_or(Bytes());
}

Result<const StoredRequest*> Inbox::giving_way_to(const std::string& requester,
                                                  std::uint64_t now_s) const {
  std::map<std::string, std::size_t> counts;
  for (const StoredRequest& one : pending_) ++counts[one.requester];
  const std::size_t own = counts[requester];
  const bool has_share = own >= most_of_a_requester;
  if (!has_share && pending_.size() < inbox::most_pending) return nullptr;
  for (const StoredRequest& one : pending_) {
    const bool is_over = one.state == inbox::State::signed_ || one.not_after <= now_s;
    if (is_over && (!has_share || one.requester == requester)) return &one;
  }
  // The first of the greatest, which is that requester's oldest.
  const auto most = std::ranges::max_element(
      pending_, {}, [&](const StoredRequest& one) { return counts[one.requester]; });
  if (!has_share && counts[most->requester] > own + 1) return &*most;
  return fail(Code::rate_limited, "this node keeps no more requests of " + requester +
                                      " for approvers: " + std::to_string(own) + " wait already");
}

Status Inbox::put(StoredRequest pending, ByteView request, std::uint64_t now_s) {
  const auto before = std::ranges::find(pending_, pending.id, &StoredRequest::id);
  const StoredRequest* dropped = nullptr;
  if (before == pending_.end()) {
    QUORATE_TRY(dropped, giving_way_to(pending.requester, now_s));
  } else if (*before == pending) {
    QUORATE_TRY(const Bytes kept, request_of(pending.id));
    if (std::ranges::equal(kept, request)) return Done{};
  }
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  store::Database& database = store_.database();
  if (dropped != nullptr) QUORATE_CHECK(store::remove_pending(database, dropped->id));
  QUORATE_CHECK(
      store::put_pending(database, pending.id, pending.not_after, encode_notes(pending), request));
  QUORATE_CHECK(transaction.commit());
  if (before != pending_.end()) {
    *before = std::move(pending);
    return Done{};
  }
  if (dropped != nullptr) pending_.erase(pending_.begin() + (dropped - pending_.data()));
  pending_.push_back(std::move(pending));
  return Done{};
}

Status Inbox::tidy(std::uint64_t now_s) {
  const auto has_expired = [now_s](const StoredRequest& one) { return one.not_after <= now_s; };
  if (std::ranges::none_of(pending_, has_expired)) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(store::remove_expired_pending(store_.database(), now_s));
  QUORATE_CHECK(transaction.commit());
  std::erase_if(pending_, has_expired);
  return Done{};
}

}  // namespace quorate::node
