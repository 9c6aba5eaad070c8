// The payload of a statement of kind 4: who may do what where, until when, with which key. A
// gateway demands it from k of m independent roots.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/labelled.h"

namespace quorate::statement {

using encoding::Hash;

inline constexpr std::size_t audience_limit = 16;
inline constexpr std::uint64_t longest_access_s = std::uint64_t{60} * 60;  // exp - iat
// Of version 2. Only a gateway's own login may use more than longest_access_s.
inline constexpr std::uint64_t max_login_s = 12 * longest_access_s;
inline constexpr std::size_t max_permissions = 16;  // resources, and also actions
inline constexpr std::size_t max_groups = 256;

// Texts are UTF-8, and may hold anything that JSON can: whoever shows them escapes them.
struct AccessPayload {
  enum class Confirmation { jkt, x5t_s256, ssh };
  struct Seen {
    std::string type;
    std::string sha256;
  };

  std::uint64_t version = 1;
  std::vector<std::string> act;  // each is granted on each of `res`; version 1 has one of either
  std::vector<std::string> aud;
  std::uint64_t bundle_version;
  std::string bundle_sha256;
  Confirmation cnf_type;
  std::string cnf;  // thumbprint or fingerprint of the key whose holder may use it
  std::vector<Seen> ev;
  std::uint64_t exp;
  std::uint64_t iat;
  std::string jti;
  std::uint64_t nbf;
  std::optional<std::string> nonce;
  std::string pol_name;
  std::string pol_sha256;
  std::vector<std::string> res;
  std::string rev_list;
  std::uint64_t rev_number;
  std::string sub_id;
  std::optional<std::string> sub_idp;
  std::optional<std::string> sub_idp_sub;
  // Version 2: what the person's ID token says, as each node has checked it.
  std::optional<std::string> sub_email;
  std::vector<std::string> sub_groups;
};

// Whether one of a profile's `resources` allows this one. A final `*` stands for one whole segment.
bool covers_resource(std::string_view pattern, std::string_view resource);
// At the end of a resource in a profile of version 2, it stands for the requester's own account.
inline constexpr std::string_view own_account_segment = "/{account}";

// Without `req`: `malformed` where it is there, or a field is unknown, missing or of another form.
// Whether its times fit the statement, check_fields() says.
Result<AccessPayload> parse_access(ByteView payload);

// The payload with `req` = hash("access", payload) in its place in the order of the keys: what a
// root signs. The payload is one that parse_access() accepts.
Bytes with_req(ByteView payload);

// What a root signed.
struct SignedAccess {
  AccessPayload access;
  Hash req;
};

// Reads what with_req() made, and nothing else: `malformed` also where `req` is missing, or the
// hash of something else.
Result<SignedAccess> parse_signed_access(ByteView payload);

// DSSE v1: what is signed over a payload, so that its type is under the signature too.

inline constexpr std::string_view access_type = "application/vnd.quorate.access.v1+json";
inline constexpr std::string_view bundle_type = "application/vnd.quorate.bundle.v1+json";
inline constexpr std::string_view revocation_type = "application/vnd.quorate.revocation.v1+json";

// "DSSEv1" SP len(type) SP type SP len(payload) SP payload
Bytes pae(std::string_view type, ByteView payload);

}  // namespace quorate::statement
