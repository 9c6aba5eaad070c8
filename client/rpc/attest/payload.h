// The statement of an attestation, as its requester writes it: docs/protocol/statements.md. Two
// forms of one payload: what is asked for, and what the roots sign, which holds `req` besides.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/rpc/attest/discovery.h"
#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::attest {

inline constexpr std::uint64_t default_lifetime_s = 300;

struct Params {
  using Confirmation = statement::AccessPayload::Confirmation;

  std::vector<std::string> audience;   // gateways, 1 to 16
  std::vector<std::string> resources;  // in version 1, one of either
  std::vector<std::string> actions;
  std::string person;                  // `sub.id`: what the nodes' profile makes of the evidence
  std::optional<std::string> issuer;   // `sub.idp`, with `sub.idp_sub`
  std::optional<std::string> subject;  // both, or neither
  Confirmation key_kind = Confirmation::ssh;
  std::string key;                     // of whoever may use it: fingerprint or thumbprint
  std::optional<std::string> nonce;    // the gateway's challenge, where it gave one
  std::optional<std::uint64_t> ttl_s;  // else five minutes, or the most that the profile allows
  std::string email;  // these two only in version 2, and only as an ID token has them
  std::vector<std::string> groups;
};

// The payload without `req`. Valid from now on; its id is drawn. Fails with
//   validity_not_allowed  a longer life than the profile has
//   malformed, too_large  a field that no statement may have
Result<Bytes> compose(const Params& params, const AgreedConstraints& constraints,
                      std::uint64_t now_s, Entropy& entropy);

// statement::with_req() gives what the roots sign; this goes back. `malformed` where it is no such
// payload, or its `req` is wrong.
Result<Bytes> without_req(ByteView signed_payload);

// What one root is asked to sign. It follows from the payload and the root alone, so that whoever
// asks again, from another machine too, asks for the same, and approvals of it still count.
Result<statement::Statement> statement_for(const ceremony::EpochRecord& record,
                                           const Bytes& payload);

}  // namespace quorate::attest
