// Which messages a peer can read: what the two sides of a channel agreed on by ALPN. Decoding is
// strict, so a field that one of them does not know would cost it the whole message.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace quorate::encoding {

enum class Protocol {
  v1,  // `quorate/1`: roots are created, and stay in their first epoch
  v2,  // `quorate/2`
  v3,  // `quorate/3`: each side names its features, and both have the two below
};

// A node with this keeps promise 10 of SECURITY.md: it has the hand-over, and only signed lists
// bind it.
inline constexpr std::string_view revocation_feature = "revocation";
inline constexpr std::string_view batches_feature = "batches";
// A node with this can be a member of an RSA root for OpenPGP.
inline constexpr std::string_view openpgp_rsa_feature = "openpgp-rsa";
// The asks `stamp` and `look`, and evidence of type 5.
inline constexpr std::string_view acme_feature = "acme";
// `details` in a description. The node sends them to a client that names this too.
inline constexpr std::string_view details_feature = "details";
// The ask `cards`, and `cards` in a description for a client that names this too.
inline constexpr std::string_view cards_feature = "cards";
// The ask `inbox`.
inline constexpr std::string_view inbox_feature = "inbox";
// The ask `visit`.
inline constexpr std::string_view guests_feature = "guests";
// `brief` in a request for a signature. A client that names this gets only the names of groups.
inline constexpr std::string_view brief_feature = "brief";
// `packed` in the ask `history`.
inline constexpr std::string_view packed_feature = "packed";
// `replicas` in the health of a description. The node sends them to a client that names this too.
inline constexpr std::string_view replicas_feature = "replicas";
// The node looks up a token's subject, address and account on the revocation list, beside its
// bearer's name.
inline constexpr std::string_view addresses_feature = "addresses";
// A principal may have an address in lower case. A client that names this too gets more of
// `details`.
inline constexpr std::string_view accounts_feature = "accounts";
// The ask `trial`.
inline constexpr std::string_view trials_feature = "trials";
// Only clients name this. They then get the fields of `details` that are about changes.
inline constexpr std::string_view changes_feature = "changes";
// Only clients name this. They then get the access profiles of version 2.
inline constexpr std::string_view access_v2_feature = "access-v2";
// A node with this can be a member of a root for mutual TLS or cosign. It describes the roots of
// ceremony::needs_integrations() only to a client that names this too.
inline constexpr std::string_view integrations_feature = "integrations";
// The node's token is SoftHSM's.
inline constexpr std::string_view softhsm_feature = "softhsm";

}  // namespace quorate::encoding

namespace quorate::reasons {

// Refusals that share a code, and that a client must tell apart. Released nodes say no more than
// the code and the reason, and a new code would change what ledgers and scripts see. So these
// phrases are part of the protocol: a node builds the reason from one, a client looks for the same,
// and none may ever change (docs/protocol/wire.md). No other words of a reason may decide what a
// client does.

inline constexpr const char* unknown_client = "this node does not know this client";  // 23, 300
inline constexpr const char* statement_too_large = "a statement of this kind has at most ";  // 101
inline constexpr const char* request_too_large = "this request has at most ";                // 101
inline constexpr const char* unknown_kind = "there is no kind ";                             // 102
inline constexpr const char* max_lifetime = " live at most ";           // 106, before a period
inline constexpr const char* of_an_approval = "the approval by ";       // 231
inline constexpr const char* in_no_group = " is in no group of ";       // 300
inline constexpr const char* no_common_name = " has no `common_name`";  // 3xx
inline constexpr const char* not_in_setting = " is not in `";  // 3xx, before the profile's key
inline constexpr const char* too_few_approvers = " (too few people in ";  // pending, before groups
inline constexpr const char* no_operator = "names no operator";           // 501

constexpr bool has(std::string_view reason, std::string_view phrase) {
  return reason.find(phrase) != std::string_view::npos;
}

// Returns the period in a reason such as "... requests that live at most 90 min; ...". It has no
// field of its own: older clients reject unknown fields, and a client that only signs never tells
// the node its features.
std::optional<std::uint64_t> max_lifetime_s_in(std::string_view reason);

}  // namespace quorate::reasons
