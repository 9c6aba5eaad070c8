#include "proto/attestation/cosign_signature.h"

#include "platform/text/utf8.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/ssh/armour.h"
#include "proto/statement/cosign.h"
#include "proto/statement/json_reader.h"

namespace quorate::attestation {
namespace {

using statement::Cosign;
using statement::JsonFields;

constexpr std::string_view skopeo_prefix("\0sigstore-json\n", 15);

// cosign tries several formats in turn, and ignores the letter case of names. With a further
// member, it could verify another signature than the one that is traced.
Status finish_except(JsonFields& fields, std::initializer_list<const char*> ignored) {
  for (const char* name : ignored) {
    if (fields.has(name)) QUORATE_CHECK(fields.take(name));
  }
  return fields.finish();
}

Result<Bytes> base64_field(JsonFields& fields, const char* name) {
  QUORATE_TRY(const std::string text, fields.text(name));
  return ssh::from_base64(text);
}

Result<CosignSignature> read_cosign_envelope(simdjson::dom::element value) {
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "the envelope"));
  QUORATE_CHECK(finish_except(fields, {"payload", "payloadType", "signatures"}));
  QUORATE_TRY(Envelope envelope,
              parse_envelope(bytes_of(simdjson::minify(value)),
                             {statement::in_toto_type, statement::largest_statement}));
  if (envelope.signatures.size() != 1)
    return fail(Code::malformed,
                "the DSSE envelope of a cosign attestation must have one signature, not " +
                    std::to_string(envelope.signatures.size()));
  return CosignSignature{{Cosign::Form::in_toto, std::move(envelope.payload)},
                         std::move(envelope.signatures.front().sig)};
}

}  // namespace

bool looks_like_cosign_signature(std::string_view text) {
  text = text::without_bom(text);
  const std::size_t start = text.find_first_not_of(" \t\r\n");
  return text.starts_with(skopeo_prefix) || (start != std::string_view::npos && text[start] == '{');
}

Result<CosignSignature> read_cosign_signature(std::string_view text) {
  // Other tools find their armour anywhere in a file, and would verify that instead.
  if (text.find("-----BEGIN") != std::string_view::npos)
    return fail(
        Code::malformed,
        "it has PEM or other armour inside (-----BEGIN), which other tools would verify instead");
  const bool is_from_skopeo = text.starts_with(skopeo_prefix);
  text = is_from_skopeo ? text.substr(skopeo_prefix.size()) : text::without_bom(text);
  simdjson::dom::parser parser;
  QUORATE_TRY(const simdjson::dom::element value, statement::parse_json(parser, text));
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "signature"));
  CosignSignature simple{{Cosign::Form::simple_signing, {}}, {}};
  if (is_from_skopeo) {
    QUORATE_TRY(simple.body.payload, base64_field(fields, "payload"));
    QUORATE_TRY(JsonFields annotations, fields.object("annotations"));
    QUORATE_TRY(simple.signature, base64_field(annotations, "dev.cosignproject.cosign/signature"));
    QUORATE_CHECK(finish_except(fields, {"mimeType"}));
    return simple;
  }
  if (fields.has("Base64Signature")) {
    QUORATE_TRY(simple.body.payload, base64_field(fields, "Payload"));
    QUORATE_TRY(simple.signature, base64_field(fields, "Base64Signature"));
    QUORATE_CHECK(finish_except(fields, {"Cert", "Chain", "Bundle", "RFC3161Timestamp"}));
    return simple;
  }
  if (!fields.has("dsseEnvelope")) return read_cosign_envelope(value);
  QUORATE_TRY(const simdjson::dom::element envelope, fields.take("dsseEnvelope"));
  QUORATE_CHECK(finish_except(fields, {"mediaType", "verificationMaterial"}));
  return read_cosign_envelope(envelope);
}

}  // namespace quorate::attestation
