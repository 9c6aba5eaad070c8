// The three functions that files built on Debian 12 call, and that glibc 2.34 and the C++ library of
// g++ 11 lack. deploy/portable/bundle puts them into the archive and the rpm.

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// For libevent, which the prober's resolver links. As in glibc, every byte comes from the kernel.
void arc4random_buf(void* buffer, size_t size) {
  const size_t max_request = 256;
  for (size_t done = 0; done < size; done += max_request) {
    const size_t left = size - done;
    if (getentropy((char*)buffer + done, left < max_request ? left : max_request) != 0) abort();
  }
}

uint32_t arc4random(void) {
  uint32_t value = 0;
  arc4random_buf(&value, sizeof value);
  return value;
}

// std::__glibcxx_assert_fail, which ends a program that has failed a check of _GLIBCXX_ASSERTIONS.
_Noreturn void _ZSt21__glibcxx_assert_failPKciS0_S0_(const char* file, int line,
                                                     const char* function, const char* condition) {
  if (file != NULL && function != NULL && condition != NULL)
    fprintf(stderr, "%s:%d: %s: the check '%s' failed\n", file, line, function, condition);
  abort();
}
