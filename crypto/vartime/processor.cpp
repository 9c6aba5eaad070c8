#include "crypto/vartime/curve.h"

#if defined(__x86_64__)
#include <cpuid.h>
#endif

namespace quorate::vartime {

bool has_x86_64_extensions() {
#if defined(__x86_64__)
  unsigned features = 0;
  unsigned other = 0;
  __builtin_cpu_init();
  // The builtin also checks that the operating system saves the AVX registers. In clang 14 it
  // cannot test for ADX, so that bit is read from CPUID.
  return __builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi2") &&
         __get_cpuid_count(7, 0, &other, &features, &other, &other) == 1 &&
         (features & bit_ADX) != 0;
#else
  return false;
#endif
}

}  // namespace quorate::vartime
