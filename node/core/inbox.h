// The requests that wait at a node for approvals. It keeps what it is given: the core judges first,
// and decides who may see what. Nothing that is signed rests on it.
//
// Each call that writes has a transaction of its own. Where one fails, pending_requests() is as
// before.

#pragma once

#include <vector>

#include "node/core/kept_letter.h"
#include "node/store/store.h"

namespace quorate::node {

class Inbox {
 public:
  static constexpr std::size_t most_of_a_requester = 32;  // and inbox::most_pending in all

  explicit Inbox(store::Store& store) : store_(store) {}

  // First, and again where another replica may have written, or a failed commit may stand. A damaged
  // row is passed over. Fails with `io`.
  Status load();

  // The oldest first; some may have expired. Both are valid until the next call that writes.
  const std::vector<StoredRequest>& pending_requests() const { return pending_; }
  const StoredRequest* find(const ByteArray<32>& id) const;
  // The request of one of them, without approvals. Fails with `io`.
  Result<Bytes> request_of(const ByteArray<32>& id) const;

  // Adds the pending request, or writes over the one with its id; writes nothing if that is the
  // same. Room is made by dropping a pending request that is signed or has expired. If the whole
  // inbox is full of others, the requester with the most loses their oldest. Fails with `io`, and
  // with `rate_limited` where this requester has their share.
  Status put(StoredRequest pending, ByteView request, std::uint64_t now_s);

  // Drops what has expired. Writes only if there is any.
  Status tidy(std::uint64_t now_s);

 private:
  // Null: there is room.
  Result<const StoredRequest*> giving_way_to(const std::string& requester,
                                             std::uint64_t now_s) const;

  store::Store& store_;
  std::vector<StoredRequest> pending_;
};

}  // namespace quorate::node
