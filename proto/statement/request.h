// A statement's bytes with the evidence for it: what travels in `sign`, and what a request file
// holds. docs/protocol/statements.md, "Evidence, and the request".
//
//   evidence   u8 type ‖ blob data
//   request    u8 version=1 ‖ blob statement ‖ list(evidence)
//
// The evidence is ascending by (type, data), each once.
//
// Adding evidence changes the file and not the request's id, which is a hash of the statement
// alone.
//
//   Result<Request> request = decode_request(bytes);       100, 101
//   statement::parse(request->statement), …                100 to 106
//   validate_evidence(…)                                      2xx: evidence.h

#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/labelled.h"
#include "proto/statement/statement.h"

namespace quorate::statement {

// Evidence.type. Others decode, so that a newer client gets an answer, and are refused by
// validate_evidence().
inline constexpr std::uint8_t requester_evidence = 1;  // SSHSIG over the statement, quorate-request
inline constexpr std::uint8_t approval_evidence = 2;  // approval ‖ SSHSIG over it, quorate-approval
inline constexpr std::uint8_t oidc_evidence = 3;      // a token in the compact form
// An ACME order with its validation results, which stands alone. proto/acme judges it, not
// validate_evidence().
inline constexpr std::uint8_t acme_evidence = 5;

inline constexpr std::string_view requester_namespace = "quorate-request";
inline constexpr std::string_view approval_namespace = "quorate-approval";

inline constexpr std::size_t evidence_limit = 16;  // how many
inline constexpr std::size_t size_beyond_statement =
    std::size_t{64} * 1024;  // of the whole request
// Of a token: one that lists 200 groups by their ids has 13,000 characters.
inline constexpr std::size_t token_limit = std::size_t{16} * 1024;
inline constexpr std::size_t acme_limit = std::size_t{96} * 1024;

struct Evidence {
  std::uint8_t type;
  Bytes data;

  friend bool operator==(const Evidence&, const Evidence&) = default;
  friend auto operator<=>(const Evidence&, const Evidence&) = default;  // the order in a request
};

struct Request {
  Bytes statement;
  std::vector<Evidence> evidence;

  friend bool operator==(const Request&, const Request&) = default;
};

// `malformed`: layout, order, the same evidence twice, an approval whose time is after the year
// 9999. `too_large`: any limit. Does not look into the statement but for its kind, which says how
// large it may be. What it accepts, encode() writes again byte for byte.
Result<Request> decode_request(ByteView request);

// The request is one that decode_request() or add_evidence() made; anything else is our own
// mistake.
Bytes encode(const Request& request);

// Puts the evidence in its place; one that is there already is not added again. `too_large` beyond
// evidence_limit, data_limit or the request's size.
Status add_evidence(Request& request, Evidence evidence);

// Whether any of its evidence is of type 5.
bool has_acme(const Request& request);

// `-----BEGIN QUORATE REQUEST-----`, base64 in lines of 70: a request file.
std::string armour_request(const Request& request);
// Takes what mail, chat and editors made of it, as ssh::from_armour() does.
Result<Request> decode_armoured_request(std::string_view file);
// Whether decode_armoured_request() is the reader for this text.
bool is_armoured_request(std::string_view text);

// What an approver signs: this request, for this root, from then until then, and what was shown.
//
//   approval  raw32 request id ‖ raw32 root id ‖ u64 time ‖ u64 expires ‖ raw32 shown
//   evidence  approval ‖ SSHSIG over it, namespace quorate-approval

inline constexpr std::size_t approval_size = 112;
inline constexpr std::uint64_t longest_approval_s = std::uint64_t{7} * 24 * 60 * 60;

struct Approval {
  RequestId request_id;
  statement::RootId root_id;
  std::uint64_t time;  // unix seconds, none above statement::last_second
  std::uint64_t expires;
  encoding::Hash shown;  // shown_hash(): what the approver can hold against a lying screen

  friend bool operator==(const Approval&, const Approval&) = default;
};

// hash("shown", UTF-8 of what the approver's screen showed)
encoding::Hash shown_hash(std::string_view screen);

ByteArray<approval_size> encode(const Approval& approval);

// `evidence_malformed` unless it has approval_size bytes, `malformed` for a time after 9999.
Result<Approval> decode_approval(ByteView approval);

// Whether it counts now: time - 120 <= now < expires <= time + 7 days, else `approval_expired`. An
// approval that holds and does not count is passed over; it refuses nothing.
Status check_approval_time(const Approval& approval, std::uint64_t now_s);

// Binds a request to the key of the guest who brings it. Every member sees the request and its ID
// token, and could otherwise visit the others with it and use up that person's limits.
//
//   nonce = raw6 random ‖ the first 10 bytes of hash("guest", raw6 random ‖ raw32 channel key)
//
// The ID token covers the statement, and with it this nonce.

// Keeps the random bytes at the front. A nonce is bound to a key if this leaves it as it is.
inline ByteArray<16> guest_nonce(ByteArray<16> nonce, const ed25519::Point& guest) {
  constexpr std::size_t random_bytes = 6;
  const encoding::Hash bound =
      encoding::hash("guest", {ByteView(nonce).first(random_bytes), guest.bytes()});
  std::copy_n(bound.begin(), nonce.size() - random_bytes, nonce.begin() + random_bytes);
  return nonce;
}

}  // namespace quorate::statement
