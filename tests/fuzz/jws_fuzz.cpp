// Signed messages and account keys: what is read is read the same from its own text.

#include "proto/acme/order.h"
#include "proto/oidc/jwk.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void jws(ByteView input) {
  const std::string_view text = text_of(input);
  if (const auto jwk = jose::jwk_in_file(input)) {
    QUORATE_INVARIANT(jwk->size() <= acme::jwk_limit);
    if (const auto key = acme::AccountKey::parse(*jwk)) QUORATE_INVARIANT(key->jwk() == *jwk);
  } else {
    refused(jwk.error(), {Code::malformed, Code::too_large, Code::key_not_allowed});
  }
  const auto read =
      text.starts_with('{') ? jose::Jws::parse_flattened(text) : jose::Jws::parse(text);
  if (!read) return refused(read.error(), {Code::malformed});
  const auto again = jose::Jws::parse(read->text);
  QUORATE_INVARIANT(again && again->header == read->header && again->payload == read->payload);
  QUORATE_INVARIANT(!jose::verify_mac(*read, bytes_of("a key that no seed has")));

  const auto key = acme::AccountKey::parse(read->jwk.value_or(""));
  if (!key) return refused(key.error(), {Code::malformed, Code::key_not_allowed});
  QUORATE_INVARIANT(key->jwk() == jose::jwk_of(key->ssh_key()));
  const Status verified = key->verify(*read);
  if (!verified) refused(verified.error(), {Code::signature_invalid});
}

}  // namespace quorate::fuzz
