// What a member of an RSA root signs with its identity key when it answers (docs/protocol/rsa.md):
//
//   context      = raw32 root id ‖ u64 epoch ‖ raw32 request id
//   partial body = context ‖ raw32 document ‖ u16 sender ‖ blob x_i          sign("rsa-partial")
//   proof body   = partial body ‖ raw32 c ‖ blob z                           sign("rsa-proof")

#pragma once

#include <optional>

#include "crypto/frost/identifier.h"
#include "crypto/rsa/proof.h"
#include "proto/encoding/labelled.h"

namespace quorate::signing {

inline constexpr std::size_t rsa_body_limit = 2048;

struct RsaContext {
  ByteArray<32> root_id;
  std::uint64_t epoch;
  layout::Hash request_id;

  friend bool operator==(const RsaContext&, const RsaContext&) = default;
};

// Either body.
struct RsaBody {
  RsaContext context;
  layout::Hash document;
  frost::Identifier sender;
  Bytes partial;
  std::optional<rsa::Proof> proof{};

  std::string_view label() const { return proof ? "rsa-proof" : "rsa-partial"; }
};

Bytes proof_context(const RsaContext& context);
Bytes body_bytes(const RsaBody& body);
layout::Signed sign(const ed25519::SigningKey& identity, const RsaBody& body);

// Judges neither signature nor numbers. Fails with `malformed`, `too_large`, `unknown_participant`.
Result<RsaBody> decode_rsa_body(ByteView bytes);

}  // namespace quorate::signing
