// Terms with the stamps of the nodes that have checked them. An order's id covers the stamps, and
// tokens follow from the id, so nobody knows a token before the nodes have seen the order's date.
//
//   stamp     sign("acme-stamp", terms)
//   order     blob terms ‖ list(raw32 identity key ‖ raw64 stamp)
//   order id  hash("acme-order", order)
//   token     base64url of hash("acme-token", order id ‖ u8 place)

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "proto/encoding/layout.h"
#include "proto/oidc/jwk.h"
#include "proto/statement/statement.h"
#include "proto/x509/name_constraints.h"

namespace quorate::acme {

// To a node an ACME account is its key.

// SHA-256 of the key's JWK, in the text that RFC 7638 hashes.
using Account = ByteArray<32>;

// THUMB: the account in base64url, 43 characters.
std::string thumb(const Account& account);
std::optional<Account> account_of_thumb(std::string_view thumb);

// `ACME:THUMB`: the requester's name where no [[person]] has the account, and on revocation lists.
inline constexpr std::string_view requester_prefix = "ACME:";
std::string requester_name(const Account& account);

inline constexpr std::size_t jwk_limit = 2048;  // of the text that is hashed
inline constexpr std::size_t jws_limit = std::size_t{36} * 1024;

// RSA of 2,048 to 8,192 bits with an exponent as in statements, P-256, P-384, P-521 or Ed25519.
class AccountKey {
 public:
  // A JWK as a client writes it: with blanks, in any order, and with more members. `malformed` if
  // it is no JSON object, else `key_not_allowed`.
  static Result<AccountKey> parse(std::string_view jwk);
  // The same, and `malformed` unless it is exactly what jwk() gives.
  static Result<AccountKey> decode(std::string_view jwk);

  // The text that RFC 7638 hashes: what to store, and what evidence holds.
  const std::string& jwk() const { return key_.text(); }
  Account account() const;
  const ssh::PublicKey& ssh_key() const { return ssh_key_; }
  // The one that this key signs with.
  jose::Algorithm algorithm() const;

  // `signature_invalid`, also if `alg` does not fit the key.
  Status verify(const jose::Jws& jws) const;
  // Reads a JWS in the compact form, and verifies it. `too_large` above jws_limit, else
  // `signature_invalid`.
  Result<jose::Jws> open(std::string_view compact) const;

 private:
  AccountKey(jose::PublicKey key, ssh::PublicKey ssh_key)
      : key_(std::move(key)), ssh_key_(std::move(ssh_key)) {}

  jose::PublicKey key_;
  ssh::PublicKey ssh_key_;
};

// What the keys above sign with: `RS256`, `ES256`, `ES384`, `ES512`, `EdDSA`.
inline constexpr std::array account_algorithms = {jose::Algorithm::rs256, jose::Algorithm::es256,
                                                  jose::Algorithm::es384, jose::Algorithm::es512,
                                                  jose::Algorithm::eddsa};

// What an order asks for, and the one statement that follows from it: docs/protocol/acme.md.
//
//   terms  u8 version=1 ‖ raw32 root id ‖ str root name ‖ str profile ‖ raw32 account ‖
//          raw16 random ‖ u64 opened ‖ u64 valid_before ‖ u8 usages ‖ list(u8 tag ‖ blob name)
//
// Version 2 has the same fields, and asks for a common name.

inline constexpr std::size_t names_size_limit = 12'000;  // of all names together
inline constexpr std::size_t labels_limit = 10;          // of one host, with a wildcard's `*`
inline constexpr std::size_t terms_limit = std::size_t{13} * 1024;
inline constexpr std::uint64_t shortest_validity_s = 600;  // from `opened` to `valid_before`
inline constexpr std::uint64_t longest_order_s = std::uint64_t{8} * 60 * 60;
inline constexpr std::uint64_t backdating_s = 60;  // a certificate begins before its order

struct OrderParams {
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

  friend bool operator==(const OrderParams&, const OrderParams&) = default;
};

// The name for an identifier of RFC 8555 or RFC 8738: a host in lower case, an address as its
// bytes. `unknown_kind` for other types than `dns` and `ip`; `name_not_allowed` says which rule it
// breaks.
Result<x509::Name> name_of_identifier(std::string_view type, std::string_view value);
// Ascending by tag and bytes, each once.
std::vector<x509::Name> in_order(std::vector<x509::Name> names);

// The part of check_form() that is about the names. `malformed`, `too_large`.
Status check_names(const std::vector<x509::Name>& names);
// `malformed`, `too_large`.
Status check_form(const OrderParams& params);
// Fails as check_form() does. encode(decode_terms(x)) = x.
Result<OrderParams> decode_terms(ByteView bytes);

// All that follows takes terms that check_form() passed.

Bytes encode(const OrderParams& params);

// 8 hours after `opened`, or halfway to `valid_before` if that is sooner. From this second on the
// order has ended.
std::uint64_t end_of(const OrderParams& params);

// Of kind 8, or 30 with underscores.
// `key` is the CSR's, as an SSH blob. `common_name` is the CSR's in lower case, or empty; it
// is left out unless the usage is a server's alone, and it is one of the hosts and short enough.
// With `has_common_name` the usages don't matter, and the first such host stands in for it.
statement::Statement statement_of(const OrderParams& params, Bytes key,
                                  const std::string& common_name);
// The same while there is no CSR yet: with an Ed25519 key that stands in
// for the CSR's. For asking whether root and profile would allow the order; never for signing.
statement::Statement trial_statement(const OrderParams& params);

using Identity = ByteArray<32>;  // a node's identity key, as bytes
using OrderId = ByteArray<32>;

inline constexpr std::size_t stamps_limit = 64;
inline constexpr std::size_t order_limit = 4 + terms_limit + 2 + stamps_limit * (32 + 64);

struct Stamp {
  Identity node;
  ed25519::Signature signature;

  friend bool operator==(const Stamp&, const Stamp&) = default;
};

Stamp make_stamp(const ed25519::SigningKey& identity, const OrderParams& params);
[[nodiscard]] bool is_stamp(const ed25519::Point& node, const OrderParams& params,
                            ByteView signature);

struct Order {
  OrderParams terms;
  std::vector<Stamp> stamps;  // 1 to 64, ascending by node, each once

  friend bool operator==(const Order&, const Order&) = default;
};

// Puts the stamps of different nodes into their order.
Order make_order(OrderParams params, std::vector<Stamp> stamps);
Bytes encode(const Order& order);
// Verifies no stamp. `malformed`, `too_large`. encode(decode_order(x)) = x.
Result<Order> decode_order(ByteView bytes);
// Whether this node's stamp is among them, and verifies.
[[nodiscard]] bool has_stamp_of(const Order& order, const ed25519::Point& node);

OrderId order_id(const Order& order);
// ID, as URLs have it: in base64url, 43 characters.
std::string id_text(const OrderId& id);
std::optional<OrderId> id_of_text(std::string_view text);

// `index` is the position of the name in the order, from 0, and below 100.
std::string token(const OrderId& id, std::size_t index);
// The key authorization of RFC 8555 section 8.1: token ‖ "." ‖ THUMB.
std::string proof(const OrderId& id, std::size_t index, const Account& account);
// SHA-256. A certificate of `tls-alpn-01` has it as it is, and a record of `dns-01` in base64url.
ByteArray<32> proof_digest(std::string_view proof);

// The ways in which somebody proves that he controls a name.

// The numbers are signed, and travel.
enum class Method : std::uint8_t { http_01 = 1, dns_01 = 2, tls_alpn_01 = 3, dns_persist_01 = 4 };
inline constexpr std::array all_methods = {Method::http_01, Method::dns_01, Method::tls_alpn_01,
                                           Method::dns_persist_01};

// `http-01`, `dns-01`, `tls-alpn-01`, `dns-persist-01`
std::string_view name(Method method);
std::optional<Method> method_named(std::string_view name);
std::optional<Method> method_of_number(std::uint32_t number);

// A set of methods, as it travels: 1 << m for method m.
using Methods = std::uint32_t;
constexpr Methods bit(Method method) { return Methods{1} << static_cast<unsigned>(method); }
constexpr bool has(Methods methods, Method method) { return (methods & bit(method)) != 0; }

bool is_wildcard(const x509::Name& name);
// Wildcards take the two methods of DNS, addresses the other two, and hosts all.
Methods methods_for(const x509::Name& name);

}  // namespace quorate::acme

namespace quorate::prober {

// Inside this module: a list of the layout, item by item.

template <typename Item>
Result<std::vector<Item>> read_each(encoding::Reader& in, std::size_t limit, std::string_view field,
                                    Result<Item> (*read_item)(encoding::Reader&)) {
  QUORATE_TRY(const std::uint16_t count, in.count(limit, field));
  std::vector<Item> items;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(Item item, read_item(in));
    items.push_back(std::move(item));
  }
  return items;
}

}  // namespace quorate::prober
