// What an order asks for, and the one statement that follows from it: docs/protocol/acme.md.
//
//   terms  u8 version=1 ‖ raw32 root id ‖ str root name ‖ str profile ‖ raw32 account ‖ raw16 random
//          ‖ u64 opened ‖ u64 valid_before ‖ u8 usages ‖ list(u8 tag ‖ blob name)
//
// Version 2 has the same fields, and asks for a common name.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proto/acme/account.h"
#include "proto/statement/statement.h"

namespace quorate::acme {

inline constexpr std::size_t names_size_limit = 12'000;  // of all names together
inline constexpr std::size_t labels_limit = 10;          // of one host, with a wildcard's `*`
inline constexpr std::size_t terms_limit = std::size_t{13} * 1024;
inline constexpr std::uint64_t shortest_validity_s = 600;  // from `opened` to `valid_before`
inline constexpr std::uint64_t longest_order_s = std::uint64_t{8} * 60 * 60;
inline constexpr std::uint64_t backdating_s = 60;  // a certificate begins before its order

struct Terms {
  statement::RootId root_id{};
  std::string root;
  std::string profile;  // the nodes'; never empty
  Account account{};
  ByteArray<16> random{};
  std::uint64_t opened = 0;  // unix seconds
  std::uint64_t valid_before = 0;
  x509::Usages usages = x509::Usages::server;  // or both
  std::vector<x509::Name> names;  // 1 to 100 hosts and addresses, as in_order() gives them
  bool has_common_name = false;   // whatever the CSR and the usages are

  friend bool operator==(const Terms&, const Terms&) = default;
};

// The name for an identifier of RFC 8555 or RFC 8738: a host in lower case, an address as its bytes.
// `unknown_kind` for other types than `dns` and `ip`; `name_not_allowed` says which rule it breaks.
[[nodiscard]] Result<x509::Name> name_of_identifier(std::string_view type, std::string_view value);
// Ascending by tag and bytes, each once.
std::vector<x509::Name> in_order(std::vector<x509::Name> names);

// The part of check_form() that is about the names. `malformed`, `too_large`.
[[nodiscard]] Status check_names(const std::vector<x509::Name>& names);
// `malformed`, `too_large`.
[[nodiscard]] Status check_form(const Terms& terms);
// Fails as check_form() does. encode(decode_terms(x)) = x.
[[nodiscard]] Result<Terms> decode_terms(ByteView bytes);

// All that follows takes terms that check_form() passed.

Bytes encode(const Terms& terms);

// 8 hours after `opened`, or halfway to `valid_before` if that is sooner. From this second on the
// order has ended.
std::uint64_t end_of(const Terms& terms);

// Of kind 8, or 30 with underscores.
// `key` is the CSR's, as an SSH blob. `common_name` is the CSR's in lower case, or empty; it
// is left out unless the usage is a server's alone, and it is one of the hosts and short enough.
// With `has_common_name` the usages don't matter, and the first such host stands in for it.
statement::Statement statement_of(const Terms& terms, Bytes key, const std::string& common_name);
// The same while there is no CSR yet: with an Ed25519 key that stands in
// for the CSR's. For asking whether root and profile would allow the order; never for signing.
statement::Statement trial_statement(const Terms& terms);

}  // namespace quorate::acme
