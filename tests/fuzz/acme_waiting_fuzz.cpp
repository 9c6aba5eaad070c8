// What an ACME front end answers to the timer: so many requests at most, which mean the same when
// they are written again.

#include "client/revocation/subscribers.h"
#include "crypto/base/base64url.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void acme_waiting(ByteView input) {
  const auto read = revocation::decode_waiting(text_of(input));
  if (!read) return refused(read.error(), {Code::malformed, Code::too_large});
  QUORATE_INVARIANT(read->size() <= revocation::max_waiting_requests);
  std::string again;
  for (const Bytes& request : *read)
    again += (again.empty() ? "\"" : ",\"") + to_base64url(request) + "\"";
  const auto reread = revocation::decode_waiting("[" + again + "]");
  QUORATE_INVARIANT(reread && *reread == *read);
}

}  // namespace quorate::fuzz
