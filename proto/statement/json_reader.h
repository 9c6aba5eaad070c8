// JSON from strangers, read by simdjson.
//
//   simdjson::dom::parser parser;
//   QUORATE_TRY(const simdjson::dom::element value, parse_json(parser, text));
//
// No two readers could see two things in what it accepts: UTF-8 only, no member twice, nothing
// before or after.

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

// Takes the fields of a JSON object one by one, each of its type, and then demands that there were
// no others. Errors are `malformed` and name the field.

// As that of canonical_json.h, without a copy: the result lies in `parser`.
Result<simdjson::dom::element> parse_canonical(simdjson::dom::parser& parser, ByteView text);

class JsonFields {
 public:
  // `value` is from parse_json(), whose parser outlives this. `subject` is what messages call it: "sub".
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
  JsonFields(simdjson::dom::object object, std::string_view subject) : object_(object), what_(subject) {}

  Unexpected<Error> wrong(std::string_view field, std::string_view reason) const;

  simdjson::dom::object object_;
  std::string what_;
  std::size_t taken_ = 0;  // every field is asked for once
};

}  // namespace quorate::statement
