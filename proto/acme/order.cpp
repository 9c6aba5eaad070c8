#include "proto/acme/order.h"

#include <algorithm>

#include "crypto/base/base64url.h"
#include "proto/encoding/sha256.h"

namespace quorate::acme {
namespace {

constexpr std::string_view stamp_label = "acme-stamp";

}  // namespace

Stamp make_stamp(const ed25519::SigningKey& identity, const Terms& terms) {
  return {identity.public_key().bytes(), layout::sign(identity, stamp_label, encode(terms))};
}

bool is_stamp(const ed25519::Point& node, const Terms& terms, ByteView signature) {
  return layout::verifies(node, stamp_label, encode(terms), signature);
}

Order make_order(Terms terms, std::vector<Stamp> stamps) {
  std::sort(stamps.begin(), stamps.end(),
            [](const Stamp& a, const Stamp& b) { return a.node < b.node; });
  return {std::move(terms), std::move(stamps)};
}

Bytes encode(const Order& order) {
  layout::Writer out;
  out.blob(encode(order.terms)).count(order.stamps.size());
  for (const Stamp& stamp : order.stamps) out.raw(stamp.node).raw(stamp.signature);
  return std::move(out).bytes();
}

Result<Order> decode_order(ByteView bytes) {
  layout::Reader in(bytes);
  Order out;
  QUORATE_TRY(const ByteView terms, in.blob(terms_limit, "the terms"));
  QUORATE_TRY(out.terms, decode_terms(terms));
  QUORATE_TRY(const std::uint16_t count, in.count(stamps_limit, "the stamps"));
  if (count == 0) return fail(Code::malformed, "an order has at least one stamp");
  for (std::uint16_t i = 0; i < count; ++i) {
    Stamp stamp{};
    QUORATE_TRY(stamp.node, in.array<32>("a stamp's node"));
    QUORATE_TRY(stamp.signature, in.array<64>("a stamp"));
    if (i > 0 && stamp.node <= out.stamps.back().node)
      return fail(Code::malformed, "the stamps ascend by their nodes' keys, each once");
    out.stamps.push_back(stamp);
  }
  QUORATE_CHECK(in.finish("the order"));
  return out;
}

bool has_stamp_of(const Order& order, const ed25519::Point& node) {
  const auto own = std::ranges::find(order.stamps, node.bytes(), &Stamp::node);
  return own != order.stamps.end() && is_stamp(node, order.terms, own->signature);
}

OrderId order_id(const Order& order) { return layout::hash("acme-order", encode(order)); }

std::string id_text(const OrderId& id) { return to_base64url(id); }

// Both are 32 bytes in base64url.
std::optional<OrderId> id_of_text(std::string_view text) { return account_of_thumb(text); }

std::string token(const OrderId& id, std::size_t place) {
  const ByteArray<1> number{static_cast<std::uint8_t>(place)};
  return to_base64url(layout::hash("acme-token", {ByteView(id), ByteView(number)}));
}

std::string proof(const OrderId& id, std::size_t place, const Account& account) {
  return token(id, place) + "." + thumb(account);
}

ByteArray<32> proof_digest(std::string_view proof) { return layout::sha256({bytes_of(proof)}); }

}  // namespace quorate::acme
