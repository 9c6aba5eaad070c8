// The requests that wait at a node for approvals. It keeps what it is given: the core judges first,
// and decides who may see what. Nothing that is signed rests on it.
//
// Each call that writes has a transaction of its own. Where one fails, pending_requests() is as
// before.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/store/store.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/statement.h"
#include "proto/wire/pending_request.h"

namespace quorate::node {

// What a node notes of a request that waits for approvals. The layout never leaves the node's database.

// One that counted when it came.
struct KeptApproval {
  std::string person;
  ssh::PublicKey key;
  std::uint64_t expires;
  Bytes evidence;  // the data of evidence 2

  friend bool operator==(const KeptApproval&, const KeptApproval&) = default;
};

struct StoredRequest {
  static constexpr std::size_t most_senders = 8;

  ByteArray<32> id{};
  inbox::State state = inbox::State::waiting;  // when it was last judged
  std::string requester{};
  std::string profile{};  // empty for a change or a root's own certificate
  std::string root{};
  std::string what{};
  std::uint64_t since = 0;
  std::uint64_t not_after = 0;
  std::vector<KeptApproval> approvals{};
  std::vector<inbox::Declined> declined{};
  // The keys of clients that sent the whole request or a valid decline. They may see the pending
  // request, since node.toml need not say whose they are.
  std::vector<ByteArray<32>> senders{};

  // Does nothing if it is one already, or there is no room.
  void add_sender(const ByteArray<32>& client);
  friend bool operator==(const StoredRequest&, const StoredRequest&) = default;
};

Bytes encode_notes(const StoredRequest& pending);
// Fails with `malformed` or `too_large`.
Result<StoredRequest> decode_notes(ByteView notes);

// `SSH user certificate for alice, root`: printable ASCII, 200 characters at most. For statements that
// check_fields() accepted.
std::string in_one_line(const statement::Statement& stmt);

class Inbox {
 public:
  static constexpr std::size_t most_of_a_requester = 32;  // and inbox::most_pending in all

  // Those for whom `is_operator` holds get their share before anybody else.
  using IsOperator = std::function<bool(const std::string& requester)>;
  explicit Inbox(
      store::Store& store, IsOperator is_operator = [](const std::string&) { return false; })
      : store_(store), is_operator_(std::move(is_operator)) {}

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
  IsOperator is_operator_;
  std::vector<StoredRequest> pending_;
};

}  // namespace quorate::node
