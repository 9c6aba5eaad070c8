// Arithmetic on public points, such as commitments, verification shares and group keys. `PublicSum`
// collects terms and evaluates them in one variable-time multi-scalar multiplication. Its timing
// would leak a secret, so it accepts `Scalar` but not `SecretScalar`.
//
//   Result<Point> r = PublicSum().add(hiding).add_product(factor, binding).value_vartime();

#pragma once

#include <vector>

#include "crypto/ed25519/point.h"
#include "crypto/ed25519/scalar.h"

namespace quorate::ed25519 {

class PublicSum {
 public:
  PublicSum& add(const Point& point);
  PublicSum& add_product(const Scalar& scalar, const Point& point);
  PublicSum& add_base_product(const Scalar& scalar);

  // Returns the sum, or fails with `identity_reached`, since a `Point` cannot hold the identity.
  // Callers must handle that error, because a peer may choose points that cancel.
  Result<Point> value_vartime() const;
  // Returns true if the sum is the identity. Use it to check an equation as left - right = 0.
  [[nodiscard]] bool is_identity_vartime() const;

 private:
  struct Term {
    Scalar scalar;
    Point point;
  };

  std::vector<Term> terms_;
  Scalar base_;
};

}  // namespace quorate::ed25519
