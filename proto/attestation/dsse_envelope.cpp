#include "proto/attestation/dsse_envelope.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"
#include "proto/ssh/armour.h"
#include "proto/statement/json_reader.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using simdjson::dom::element;

constexpr std::size_t base64_size(std::size_t bytes) { return (bytes + 2) / 3 * 4; }

// DSSE: "either standard or URL-safe encoding is allowed". Of each there is one form.
Result<Bytes> from_either_base64(std::string_view text) {
  const auto has = [&](char c) { return text.find(c) != std::string_view::npos; };
  if (!has('-') && !has('_')) return ssh::from_base64(text);
  return from_url_base64(text, Padding::required);
}

Unexpected<Error> too_long(std::string_view subject) {
  return fail(Code::too_large, "the DSSE envelope's `" + std::string(subject) + "` is too long");
}

// What `object` has under this name, which must be there and of this type.
template <typename T>
Result<T> member(const element& object, std::string_view name) {
  T out;
  if (const auto error = object[name].get(out)) {
    return fail(Code::malformed, "the DSSE envelope's `" + std::string(name) +
                                     "`: " + simdjson::error_message(error));
  }
  return out;
}

Result<Bytes> bytes_member(const element& object, std::string_view name, std::size_t limit) {
  QUORATE_TRY(const auto text, member<std::string_view>(object, name));
  if (text.size() > base64_size(limit)) return too_long(name);
  Result<Bytes> bytes = from_either_base64(text);
  if (!bytes) {
    return fail(Code::malformed,
                "the DSSE envelope's `" + std::string(name) + "` is not base64 with padding");
  }
  if (bytes->size() > limit) return too_long(name);
  return bytes;
}

Result<EnvelopeSignature> read_signature(const element& object) {
  EnvelopeSignature out;
  QUORATE_TRY(out.sig, bytes_member(object, "sig", signature_limit));
  if (object["keyid"].error() == simdjson::NO_SUCH_FIELD) return out;
  QUORATE_TRY(out.keyid, member<std::string_view>(object, "keyid"));
  if (out.keyid.size() > keyid_limit) return too_long("keyid");
  return out;
}

// What each byte is in the standard alphabet. That alphabet's own two become a byte of neither.
constexpr auto standard_of = [] {
  std::array<char, 256> table{};
  for (std::size_t byte = 0; byte < table.size(); ++byte) table[byte] = static_cast<char>(byte);
  table['+'] = table['/'] = '?';
  table['-'] = '+';
  table['_'] = '/';
  return table;
}();

}  // namespace

std::size_t EnvelopeForm::size_limit() const {
  constexpr std::size_t around = std::size_t{4} * 1024;  // names, blanks, what we pass over
  return base64_size(payload_limit) +
         signature_count_limit * (base64_size(signature_limit) + keyid_limit) + around;
}

Result<Envelope> parse_envelope(ByteView text, const EnvelopeForm& form) {
  if (text.size() > form.size_limit())
    return fail(Code::too_large, "the DSSE envelope is too long: it has " +
                                     std::to_string(text.size()) + " bytes, and the limit is " +
                                     std::to_string(form.size_limit()));
  simdjson::dom::parser parser;
  QUORATE_TRY(const element whole, statement::parse_json(parser, text_of(text)));
  Envelope envelope;
  QUORATE_TRY(envelope.payload_type, member<std::string_view>(whole, "payloadType"));
  QUORATE_TRY(envelope.payload, bytes_member(whole, "payload", form.payload_limit));
  QUORATE_TRY(const auto signatures, member<simdjson::dom::array>(whole, "signatures"));
  if (signatures.size() > signature_count_limit) {
    return fail(Code::too_large, "the DSSE envelope has more than 16 signatures");
  }
  envelope.signatures.reserve(signatures.size());
  for (const element entry : signatures) {
    QUORATE_TRY(EnvelopeSignature signature, read_signature(entry));
    envelope.signatures.push_back(std::move(signature));
  }
  if (envelope.payload_type != form.type) {
    return fail(Code::malformed,
                "the DSSE envelope's payloadType is not " + std::string(form.type));
  }
  return envelope;
}

std::string write(const Envelope& envelope) {
  json signatures = json::array();
  for (const EnvelopeSignature& signature : envelope.signatures) {
    signatures.push_back({{"keyid", signature.keyid}, {"sig", ssh::to_base64(signature.sig)}});
  }
  const json whole = {{"payload", ssh::to_base64(envelope.payload)},
                      {"payloadType", envelope.payload_type},
                      {"signatures", std::move(signatures)}};
  try {
    return whole.dump();
  } catch (const json::exception&) {
    constexpr bool is_utf8 = false;
    QUORATE_INVARIANT(is_utf8);
  }
}

Result<Bytes> from_url_base64(std::string_view text, Padding padding) {
  const bool is_unpadded = padding == Padding::forbidden;
  if (is_unpadded && text.find('=') != text.npos) {
    return fail(Code::malformed, "the base64url text must have no `=` padding");
  }
  std::string standard(is_unpadded ? (text.size() + 3) / 4 * 4 : text.size(), '=');
  std::ranges::transform(text, standard.begin(),
                         [](char c) { return standard_of[static_cast<unsigned char>(c)]; });
  return ssh::from_base64(standard);
}

}  // namespace quorate::attestation
