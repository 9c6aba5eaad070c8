// What a node notes of a request that waits for approvals. The layout never leaves the node's database.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/statement.h"
#include "proto/wire/pending_request.h"

namespace quorate::node {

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
  std::string profile{};  // empty for a root's own certificate, which administrators approve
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
std::string in_one_line(const statement::Statement& asked);

}  // namespace quorate::node
