// Bounded, durable storage for requests that wait for approvals. `Inbox` validates nothing:
// `PendingRequests` validates requests before storing them, and decides who may see them. No
// signing decision depends on the contents of the inbox.
//
// Each method that writes uses its own transaction. If it fails, `pending_requests()` is unchanged.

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

// An approval that counted when it arrived. It may have expired or been revoked since.
struct StoredApproval {
  std::string person;
  ssh::PublicKey key;
  std::uint64_t expires;
  Bytes evidence;  // data of the `statement::approval_evidence` evidence (type 2)

  friend bool operator==(const StoredApproval&, const StoredApproval&) = default;
};

// The metadata of a pending request. Its encoding is private to the node's database.
struct StoredRequest {
  static constexpr std::size_t max_senders = 8;

  ByteArray<32> id{};
  wire::PendingState state = wire::PendingState::waiting;  // as of the last validation
  std::string requester{};
  std::string profile{};  // empty for a change or a root's own certificate
  std::string root{};
  std::string what{};
  std::uint64_t since = 0;
  std::uint64_t not_after = 0;
  std::vector<StoredApproval> approvals{};
  std::vector<wire::Declined> declined{};
  // The keys of the clients that sent the whole request or a valid decline. These clients may see
  // the request. They are tracked by key because node.toml need not link a client to a person.
  std::vector<ByteArray<32>> senders{};

  // Adds `client` to `senders`, unless it is already listed or the list is full.
  void add_sender(const ByteArray<32>& client);
  friend bool operator==(const StoredRequest&, const StoredRequest&) = default;
};

Bytes encode_notes(const StoredRequest& pending);
// Fails with `malformed` or `too_large`.
Result<StoredRequest> decode_notes(ByteView notes);

// Summarizes a statement in at most 200 printable ASCII characters, for example "SSH user
// certificate for alice, root". The statement must have passed `check_fields()`.
std::string in_one_line(const statement::Statement& stmt);

class Inbox {
 public:
  // The quota per requester. The total limit is `wire::max_pending`.
  static constexpr std::size_t max_per_requester = 32;

  // Identifies the requesters who have priority when the inbox is full.
  using IsOperator = std::function<bool(const std::string& requester)>;
  explicit Inbox(
      store::Store& store, IsOperator is_operator = [](const std::string&) { return false; })
      : store_(store), is_operator_(std::move(is_operator)) {}

  // Reads the inbox from the database, skipping damaged rows. Call it before any other method, and
  // again if another replica may have written or a failed commit may have taken effect. Fails with
  // `io`.
  Status load();

  // The list is ordered oldest first, and may include expired requests. The results of both methods
  // are valid until the next write or `load()`.
  const std::vector<StoredRequest>& pending_requests() const { return pending_; }
  const StoredRequest* find(const ByteArray<32>& id) const;
  // Returns the encoded request without approvals, or no bytes if its row is gone. Fails with `io`.
  Result<Bytes> request_of(const ByteArray<32>& id) const;

  // Inserts the request, or replaces the entry with the same id. Nothing is written if the entry is
  // unchanged.
  //
  // To make space, a signed or expired request is evicted first. If the inbox is full and has none,
  // the requester with the most entries loses their oldest, with operators chosen last. Fails with
  // `io`, or with `rate_limited` if this requester already has their quota or fair part of the
  // inbox.
  Status put(StoredRequest pending, ByteView request, std::uint64_t now_s);

  // Deletes expired requests. Nothing is written if there are none.
  Status tidy(std::uint64_t now_s);

 private:
  // Returns the entry to evict for a new request from `requester`, or null if there is space.
  Result<const StoredRequest*> giving_way_to(const std::string& requester,
                                             std::uint64_t now_s) const;

  store::Store& store_;
  IsOperator is_operator_;
  std::vector<StoredRequest> pending_;
};

}  // namespace quorate::node
