#include "crypto/ed25519/public_arithmetic.h"

#include "crypto/base/invariant.h"
#include "crypto/ed25519/known_keys.h"

namespace quorate::ed25519 {

PublicSum& PublicSum::add(const Point& point) { return add_product(Scalar::of(1), point); }

PublicSum& PublicSum::add_product(const Scalar& scalar, const Point& point) {
  terms_.reserve(8);  // enough for most sums
  terms_.push_back({scalar, point});
  return *this;
}

PublicSum& PublicSum::add_base_product(const Scalar& scalar) {
  base_ = base_ + scalar;
  return *this;
}

Result<Point> PublicSum::value_vartime() const {
  const vartime::Curve& curve = vartime::fastest_curve();
  std::vector<vartime::Term> terms;
  terms.reserve(terms_.size() + 1);
  for (const auto& [scalar, point] : terms_) {
    const auto decoded = point.x_ == ByteArray<32>{} ? curve.decode(point.bytes_)
                                                     : vartime::Decoded{point.bytes_, point.x_};
    QUORATE_INVARIANT(decoded.has_value());
    terms.push_back({scalar.bytes(), *decoded});
  }
  if (!base_.is_zero()) terms.push_back(base_term(base_.bytes()));
  const vartime::Decoded sum = curve.sum(terms);
  if (sum.encoding == vartime::Encoding{1})
    return fail(Code::identity_reached,
                "Ed25519 keys or commitments sum to the identity point; only a faulty member or a "
                "bug can cause this");
  Point point;
  point.bytes_ = sum.encoding;
  point.x_ = sum.x;
  return point;
}

bool PublicSum::is_identity_vartime() const { return !value_vartime(); }

}  // namespace quorate::ed25519
