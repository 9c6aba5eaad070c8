// Terms with the stamps of the nodes that have checked them. An order's id covers the stamps, and tokens
// follow from the id, so nobody knows a token before the nodes have seen the order's date.
//
//   stamp     sign("acme-stamp", terms)
//   order     blob terms ‖ list(raw32 identity key ‖ raw64 stamp)
//   order id  hash("acme-order", order)
//   token     base64url of hash("acme-token", order id ‖ u8 place)

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "proto/acme/terms.h"

namespace quorate::acme {

using Identity = ByteArray<32>;  // a node's identity key, as bytes
using OrderId = ByteArray<32>;

inline constexpr std::size_t stamps_limit = 64;
inline constexpr std::size_t order_limit = 4 + terms_limit + 2 + stamps_limit * (32 + 64);

struct Stamp {
  Identity node;
  ed25519::Signature signature;

  friend bool operator==(const Stamp&, const Stamp&) = default;
};

Stamp make_stamp(const ed25519::SigningKey& identity, const Terms& terms);
[[nodiscard]] bool is_stamp(const ed25519::Point& node, const Terms& terms, ByteView signature);

struct Order {
  Terms terms;
  std::vector<Stamp> stamps;  // 1 to 64, ascending by node, each once

  friend bool operator==(const Order&, const Order&) = default;
};

// Puts the stamps of different nodes into their order.
Order make_order(Terms terms, std::vector<Stamp> stamps);
Bytes encode(const Order& order);
// Verifies no stamp. `malformed`, `too_large`. encode(decode_order(x)) = x.
[[nodiscard]] Result<Order> decode_order(ByteView bytes);
// Whether this node's stamp is among them, and verifies.
[[nodiscard]] bool has_stamp_of(const Order& order, const ed25519::Point& node);

OrderId order_id(const Order& order);
// ID, as URLs have it: in base64url, 43 characters.
std::string id_text(const OrderId& id);
std::optional<OrderId> id_of_text(std::string_view text);

// `place` is that of the name in the terms, from 0, and below 100.
std::string token(const OrderId& id, std::size_t place);
// The key authorization of RFC 8555 section 8.1: token ‖ "." ‖ THUMB.
std::string proof(const OrderId& id, std::size_t place, const Account& account);
// SHA-256. A certificate of `tls-alpn-01` has it as it is, and a record of `dns-01` in base64url.
ByteArray<32> proof_digest(std::string_view proof);

}  // namespace quorate::acme
