// The beginning of a KRL, which a person sees before it is installed, and the sections of an
// installed one.

#include "proto/ssh/krl.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void krl(ByteView input) {
  const auto header = ssh::read_krl_header(input);
  if (!header) return refused(header.error(), {Code::malformed, Code::too_large});
  printable(header->comment);
  const auto again = ssh::Krl{header->version, header->generated, header->comment, {}, {}}.bytes();
  QUORATE_INVARIANT(again && ssh::read_krl_header(*again) == *header);
  if (const auto joined = ssh::join_krls(*again, input))
    same(ssh::join_krls(*joined, input).value(), *joined);
}

}  // namespace quorate::fuzz
