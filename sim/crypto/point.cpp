// A point is the number of times that the generator 1 was added. It is encoded as a Scalar is.

#include "crypto/ed25519/point.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "sim/crypto/residue.h"

namespace quorate::ed25519 {

Result<Point> Point::parse(ByteView encoded) {
  if (encoded.size() != 32) return fail(Code::malformed, "a point has 32 bytes");
  Point point;
  std::copy(encoded.begin(), encoded.end(), point.bytes_.begin());
  if (QUORATE_PLANTED(identity_point) && point.bytes_ == ByteArray<32>{}) return point;
  const std::optional<sim::Residue> value = sim::Residue::parse(point.bytes_);
  if (!value || value->is_zero()) {
    return fail(Code::malformed, "not a point of the transparent group");
  }
  return point;
}

Result<std::vector<Point>> Point::parse_all(std::span<const ByteView> encoded) {
  std::vector<Point> points(encoded.size(), Point());
  for (std::size_t i = 0; i < encoded.size(); ++i) {
    QUORATE_TRY(points[i], parse(encoded[i]));
  }
  return points;
}

Point Point::base_times(const SecretScalar& scalar) {
  static_cast<void>(&Point::x_);  // a number has no second coordinate
  QUORATE_INVARIANT(!scalar.is_zero());
  Point point;
  point.bytes_ = scalar.expose();
  return point;
}

void Point::prepare_for_sums(std::span<Point> /*points*/) {}

}  // namespace quorate::ed25519
