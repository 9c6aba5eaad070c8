// A node's signed word that it has seen the proof for one name of one order.
//
//   seen      u8 method ‖ u64 time ‖ blob address
//   sighting  seen ‖ raw64 sign("acme-seen", order id ‖ u8 place ‖ seen)

#pragma once

#include "proto/acme/method.h"
#include "proto/acme/order.h"
#include "proto/encoding/labelled.h"

namespace quorate::acme {

// Time and address are for auditors alone.
struct Seen {
  Method method = Method::http_01;
  std::uint64_t time_s = 0;
  Bytes address;  // the one that the node connected to last: 4, 16 or no bytes

  friend bool operator==(const Seen&, const Seen&) = default;
};

struct Sighting {
  Seen seen;
  ed25519::Signature signature{};

  friend bool operator==(const Sighting&, const Sighting&) = default;
};

// What is signed: order id ‖ u8 place ‖ seen.
Bytes sighting_body(const OrderId& id, std::size_t place, const Seen& seen);
Sighting make_sighting(const ed25519::SigningKey& identity, const OrderId& id, std::size_t place,
                       const Seen& seen);
[[nodiscard]] bool is_sighting(const ed25519::Point& node, const OrderId& id, std::size_t place,
                               const Sighting& sighting);

// A node's answer to `look`.
layout::Signed sign_sighting(const ed25519::SigningKey& identity, const OrderId& id,
                             std::size_t place, const Seen& seen);
// Reads such an answer. `malformed`; `signature_invalid` unless this node signed it for this order and
// place. The caller compares the method with the one that it asked for.
[[nodiscard]] Result<Sighting> verify_sighting(const layout::Signed& answer,
                                               const ed25519::Point& node, const OrderId& id,
                                               std::size_t place);

// For evidence, and for storing one. The readers verify nothing: `malformed`, `too_large`.
void write(layout::Writer& out, const Sighting& sighting);
[[nodiscard]] Result<Sighting> read_sighting(layout::Reader& in);
Bytes encode(const Sighting& sighting);
[[nodiscard]] Result<Sighting> decode_sighting(ByteView bytes);

}  // namespace quorate::acme
