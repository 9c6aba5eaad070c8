#include "proto/acme/sighting.h"

#include "crypto/base/plant.h"

namespace quorate::acme {
namespace {

constexpr std::string_view seen_label = "acme-seen";

void write_seen(layout::Writer& out, const Seen& seen) {
  out.u8(static_cast<std::uint8_t>(seen.method)).u64(seen.time_s).blob(seen.address);
}

Result<Seen> read_seen(layout::Reader& in) {
  QUORATE_TRY(const std::uint8_t code, in.u8("a sighting's method"));
  const std::optional<Method> method = method_of_number(code);
  if (!method) return fail(Code::malformed, "there is no method " + std::to_string(code));
  QUORATE_TRY(const std::uint64_t time_s, in.u64("a sighting's time"));
  QUORATE_TRY(const ByteView address, in.blob(16, "a sighting's address"));
  if (!address.empty() && address.size() != 4 && address.size() != 16)
    return fail(Code::malformed, "a sighting's address has 4, 16 or no bytes");
  return Seen{*method, time_s, Bytes(address.begin(), address.end())};
}

}  // namespace

Bytes sighting_body(const OrderId& id, std::size_t place, const Seen& seen) {
  layout::Writer out;
  out.raw(id).u8(static_cast<std::uint8_t>(place));
  if (QUORATE_PLANTED(sighting_unbound)) out = layout::Writer().raw(ByteArray<33>{});
  write_seen(out, seen);
  return std::move(out).bytes();
}

Sighting make_sighting(const ed25519::SigningKey& identity, const OrderId& id, std::size_t place,
                       const Seen& seen) {
  return {seen, sign_sighting(identity, id, place, seen).signature};
}

bool is_sighting(const ed25519::Point& node, const OrderId& id, std::size_t place,
                 const Sighting& sighting) {
  return layout::verifies(node, seen_label, sighting_body(id, place, sighting.seen),
                          sighting.signature);
}

layout::Signed sign_sighting(const ed25519::SigningKey& identity, const OrderId& id,
                             std::size_t place, const Seen& seen) {
  Bytes body = sighting_body(id, place, seen);
  const ed25519::Signature signature = layout::sign(identity, seen_label, body);
  return {std::move(body), signature};
}

Result<Sighting> verify_sighting(const layout::Signed& answer, const ed25519::Point& node,
                                 const OrderId& id, std::size_t place) {
  layout::Reader in(answer.body);
  QUORATE_CHECK(in.raw(id.size() + 1, "a sighting's order and place"));
  Sighting out{{}, answer.signature};
  QUORATE_TRY(out.seen, read_seen(in));
  QUORATE_CHECK(in.finish("the sighting"));
  if (answer.body != sighting_body(id, place, out.seen) || !is_sighting(node, id, place, out))
    return fail(Code::signature_invalid, "the node did not sign this sighting for this name");
  return out;
}

void write(layout::Writer& out, const Sighting& sighting) {
  write_seen(out, sighting.seen);
  out.raw(sighting.signature);
}

Result<Sighting> read_sighting(layout::Reader& in) {
  Sighting out;
  QUORATE_TRY(out.seen, read_seen(in));
  QUORATE_TRY(out.signature, in.array<64>("a sighting's signature"));
  return out;
}

Bytes encode(const Sighting& sighting) {
  layout::Writer out;
  write(out, sighting);
  return std::move(out).bytes();
}

Result<Sighting> decode_sighting(ByteView bytes) {
  layout::Reader in(bytes);
  QUORATE_TRY(Sighting out, read_sighting(in));
  QUORATE_CHECK(in.finish("the sighting"));
  return out;
}

}  // namespace quorate::acme
