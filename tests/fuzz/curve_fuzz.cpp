// Points, sums and signatures: libsodium is the judge.

#include "tests/crypto/vartime/against_libsodium.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void curve(ByteView input) {
  if (input.size() < 67 || input.size() > 512) return;
  ByteArray<32> encoding;
  std::copy_n(input.begin(), encoding.size(), encoding.begin());
  for (const vartime::Curve* one : {&vartime::portable_curve(), &vartime::fastest_curve()}) {
    QUORATE_INVARIANT(testing::decodes_alike(*one, encoding) && testing::sums_alike(*one, input));
  }
  QUORATE_INVARIANT(testing::verifies_alike(input).has_value());
}

}  // namespace quorate::fuzz
