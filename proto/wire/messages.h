// The messages that nodes and clients hold in the same form. quorate.proto has their form on the
// wire.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"

namespace quorate::wire {

// Another node's checkpoint, for this node's cosignature.
struct Cosign {
  std::string checkpoint;
  std::uint64_t from;  // 0: no proof
  std::vector<ByteArray<32>> consistency;
};

struct Cosigned {
  std::uint64_t size;  // of the largest tree of that origin that the node cosigned before, or 0
  std::string cosignature;
  std::string contradicted;
};

// A revocation list or bundle that the node holds, for whoever has an older one.
struct TrustDocumentQuery {
  std::string type;          // of the payload
  Bytes root = {};           // a list's root id, a batch's hash; empty for bundles
  std::uint64_t number = 0;  // 0: the newest. A bundle's version; of lists 1: the older that bind
  std::uint32_t document_index = 0;  // of several: from 0
};

// An approver's word that they will not approve.
struct Decline {
  std::string reason;
  Bytes signature;  // SSHSIG blob over wire::decline_message()
};

// Which requests wait for approvals. What it brings is taken first, and needs the whole id.
struct InboxCall {
  Bytes id{};        // the beginning of a request id; empty: all, without their bytes
  Bytes approved{};  // that request, with approvals or without; empty: none is brought
  std::optional<Decline> decline{};
};

// Whether the node would sign now: this request if that key asked, or else something of this kind.
struct Trial {
  ByteArray<32> root;
  std::uint32_t kind = 0;  // 0: any
  Bytes key{};             // empty: anybody's
  Bytes request{};
};

}  // namespace quorate::wire
