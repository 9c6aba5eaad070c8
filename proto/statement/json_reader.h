// Reads the JSON of signed payloads and envelopes. Nodes, clients and gateways must all see the
// same value in it, so a text must be UTF-8, with no member twice and nothing before or after it.
//
//   simdjson::dom::parser parser;
//   QUORATE_TRY(const simdjson::dom::element value, parse_json(parser, text));
//
// All other JSON goes through platform/text/read_json.h. This second library stays because a
// gateway parses an envelope for each decision, and `read_json()` would slow that noticeably:
// see `script/bench --benchmark_filter=attestation`. tests/fuzz/json_fuzz.cpp checks that the two
// readers accept the same texts.

#pragma once

#include <simdjson.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::statement {

// Objects and lists within each other. Without a limit the nesting of 768 KiB ends the stack.
inline constexpr std::size_t json_depth_limit = 16;

// The value lives in the parser, until that dies or reads another. `malformed`, also for numbers
// that 64 bits can't hold; `too_large` for what is nested too deeply.
Result<simdjson::dom::element> parse_json(simdjson::dom::parser& parser, std::string_view text,
                                          std::size_t max_depth = json_depth_limit);

// Parses a JSON object that must be in canonical form, like `parse_canonical()` in
// canonical_json.h, but without copying it. The result points into `parser`.
Result<simdjson::dom::element> parse_canonical(simdjson::dom::parser& parser, ByteView text);

// Reads a JSON object strictly. The caller takes each field once, with the method for its type, and
// then calls `finish()`, which fails if the object has any other field. Errors have the code
// `malformed`, and those about a requested field name it.
class JsonFields {
 public:
  // `value` must come from `parse_json()`, whose parser must outlive this object. `subject` is the
  // object's name in error messages, such as "sub".
  static Result<JsonFields> of(simdjson::dom::element value, std::string_view subject);

  Result<std::string> text(const char* field);
  Result<std::optional<std::string>> text_if_present(const char* field);
  Result<std::uint64_t> number(const char* field);
  Result<std::string> lower_hex(std::size_t digits, const char* field);
  // In the form of a root's name.
  Result<std::string> name(const char* field);
  Result<JsonFields> object(const char* field);
  Result<simdjson::dom::array> array(const char* field);
  // A value of any type.
  Result<simdjson::dom::element> take(const char* field);
  // `v`, which is 1.
  Status version();
  [[nodiscard]] bool has(const char* field) const {
    return object_.at_key(field).error() == simdjson::SUCCESS;
  }
  Status finish() const;

 private:
  JsonFields(simdjson::dom::object object, std::string_view subject)
      : object_(object), what_(subject) {}

  Unexpected<Error> wrong(std::string_view field, std::string_view reason) const;

  simdjson::dom::object object_;
  std::string what_;
  std::size_t taken_ = 0;  // every field is asked for once
};

}  // namespace quorate::statement
