// An addition chain for a^((p-5)/8). Inversion, square roots and the test for fourth powers are all
// derived from this one exponentiation.

#pragma once

namespace quorate::vartime {

// Raises `a` to (p-5)/8 = 2^252 - 3. `step(a, n, b)` must return a^(2^n)·b. Each `onesN` is
// a^(2^N - 1).
template <typename Number, typename Step>
Number root_power(const Number& a, Step step) {
  const Number ones2 = step(a, 1, a);
  const Number ones5 = step(step(ones2, 2, ones2), 1, a);
  const Number ones10 = step(ones5, 5, ones5);
  const Number ones25 = step(step(ones10, 10, ones10), 5, ones5);
  const Number ones50 = step(ones25, 25, ones25);
  const Number ones125 = step(step(ones50, 50, ones50), 25, ones25);
  return step(step(ones125, 125, ones125), 2, a);
}

}  // namespace quorate::vartime
