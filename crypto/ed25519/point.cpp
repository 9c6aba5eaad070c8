#include "crypto/ed25519/point.h"

#include <algorithm>

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/vartime/curve.h"

namespace quorate::ed25519 {

static_assert(crypto_core_ed25519_BYTES == 32);

Result<Point> Point::parse(ByteView encoded) {
  QUORATE_TRY(const std::vector<Point> points, parse_all({&encoded, 1}));
  return points.front();
}

Result<std::vector<Point>> Point::parse_all(std::span<const ByteView> encoded) {
  std::vector<Point> points(encoded.size(), Point());
  std::vector<vartime::Decoded> decoded(encoded.size());
  for (std::size_t i = 0; i < encoded.size(); ++i) {
    if (encoded[i].size() != 32)
      return fail(Code::malformed,
                  "an encoded Ed25519 point (a public key or commitment) is not 32 bytes long");
    std::copy(encoded[i].begin(), encoded[i].end(), points[i].bytes_.begin());
    decoded[i].encoding = points[i].bytes_;
  }
  if (QUORATE_PLANTED(identity_point))
    std::erase_if(decoded,
                  [](const auto& point) { return point.encoding == vartime::Encoding{1}; });
  if (!vartime::fastest_curve().decode_prime_order(decoded))
    return fail(Code::malformed,
                "a public key or commitment is not a point of the Ed25519 prime-order group");
  if (QUORATE_PLANTED(identity_point)) return points;
  for (std::size_t i = 0; i < points.size(); ++i) points[i].x_ = decoded[i].x;
  return points;
}

Point Point::base_times(const SecretScalar& scalar) {
  Point point;
  const int failed =
      crypto_scalarmult_ed25519_base_noclamp(point.bytes_.data(), scalar.expose().data());
  QUORATE_INVARIANT(failed == 0);
  return point;
}

void Point::prepare_for_sums(std::span<Point> points) {
  std::vector<vartime::Decoded> decoded(points.size());
  for (std::size_t i = 0; i < points.size(); ++i) decoded[i].encoding = points[i].bytes_;
  QUORATE_INVARIANT(vartime::fastest_curve().find_each_x(decoded));
  for (std::size_t i = 0; i < points.size(); ++i) points[i].x_ = decoded[i].x;
}

}  // namespace quorate::ed25519
