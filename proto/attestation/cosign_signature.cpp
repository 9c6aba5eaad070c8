#include "proto/attestation/cosign_signature.h"

#include "platform/text/utf8.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/ssh/armour.h"
#include "proto/statement/cosign.h"
#include "proto/statement/json_reader.h"

namespace quorate::attestation {

Result<std::optional<CosignSignature>> read_cosign_signature(std::string_view text) {
  using Form = statement::Cosign::Form;
  text = saved::without_mark(text);
  const std::size_t start = text.find_first_not_of(" \t\r\n");
  if (start == std::string_view::npos || text[start] != '{') return std::nullopt;
  simdjson::dom::parser parser;
  QUORATE_TRY(simdjson::dom::element value, statement::parse_json(parser, text));
  QUORATE_TRY(statement::JsonFields fields, statement::JsonFields::of(value, "signature"));
  if (fields.has("dsseEnvelope")) {
    QUORATE_TRY(value, fields.take("dsseEnvelope"));
  } else if (fields.has("Base64Signature")) {
    CosignSignature out{{Form::simple_signing, {}}, {}};
    QUORATE_TRY(const std::string payload, fields.text("Payload"));
    QUORATE_TRY(const std::string signature, fields.text("Base64Signature"));
    QUORATE_TRY(out.body.payload, ssh::from_base64(payload));
    QUORATE_TRY(out.signature, ssh::from_base64(signature));
    return out;
  }
  QUORATE_TRY(Envelope envelope,
              parse_envelope(bytes_of(simdjson::minify(value)),
                             {statement::in_toto_type, statement::largest_statement}));
  // Go would read a further member `Payload` in the place of `payload`.
  if (value.get_object().size() != 3 || envelope.signatures.size() != 1)
    return fail(Code::malformed, "the envelope must have one signature, and no unknown members");
  return CosignSignature{{Form::in_toto, std::move(envelope.payload)},
                         std::move(envelope.signatures.front().sig)};
}

}  // namespace quorate::attestation
