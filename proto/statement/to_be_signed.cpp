#include "proto/statement/to_be_signed.h"

#include "crypto/base/base64url.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/body_format.h"
#include "proto/statement/dsse.h"

namespace quorate::statement {

Result<Bytes> to_be_signed(const Statement& statement, const ssh::PublicKey& root, ByteView terms) {
  QUORATE_CHECK(check_fields(statement, root));
  return format_of(statement).to_be_signed(statement, {root, terms});
}

Unexpected<Error> list_is_missing() {
  return fail(Code::field_not_allowed,
              "a KRL or CRL is built from its revocation list, which is not here");
}

std::string token_nonce(const Statement& statement) {
  if (const auto* access = std::get_if<Access>(&statement.body)) {
    return to_base64url(layout::document(pae(access_type, with_req(access->payload))));
  }
  return to_base64url(request_id(encode(statement)));
}

std::string token_audience(std::string_view nonce) {
  return std::string(token_audience_label) + std::string(nonce);
}

}  // namespace quorate::statement
