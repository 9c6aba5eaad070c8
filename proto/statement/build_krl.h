// The KRL that sshd reads, built from a revocation list by every node for itself.

#pragma once

#include <map>

#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"

namespace quorate::statement {

// Those of the trust bundle. An Ed25519 root needs none, since its id is its key. The serials of
// any other root that is not here are left out: they must not keep all other entries from sshd.
using RootKeys = std::map<RootId, ssh::PublicKey>;

// Kind 7: the KRL built from the payload of the revocation list that the statement names.
//   malformed          the payload is no revocation list
//   field_not_allowed  it is another list than the statement names (number or document)
Result<Bytes> krl_of(const Statement& statement, ByteView list_payload, const RootKeys& roots);
Result<Bytes> krl_of(const RevocationContents& contents, const RootKeys& roots);
// What is signed over that KRL.
Bytes krl_to_be_signed(ByteView krl);

}  // namespace quorate::statement
