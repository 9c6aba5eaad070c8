// Takes the fields of a JSON object one by one, each of its type, and then demands that there were
// no others. Errors are `malformed` and name the field.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/statement/json_document.h"

namespace quorate::statement {

// As that of canonical_json.h, without a copy: the result lies in `parser`.
[[nodiscard]] Result<simdjson::dom::element> parse_canonical(simdjson::dom::parser& parser,
                                                             ByteView text);

class JsonFields {
 public:
  // `value` is from parse_canonical(), whose parser outlives this. `what` is what messages call it: "sub".
  [[nodiscard]] static Result<JsonFields> of(simdjson::dom::element value, std::string_view what);

  [[nodiscard]] Result<std::string> text(const char* field);
  [[nodiscard]] Result<std::optional<std::string>> text_if_present(const char* field);
  [[nodiscard]] Result<std::uint64_t> number(const char* field);
  [[nodiscard]] Result<std::string> lower_hex(std::size_t digits, const char* field);
  // In the form of a root's name.
  [[nodiscard]] Result<std::string> name(const char* field);
  [[nodiscard]] Result<JsonFields> object(const char* field);
  [[nodiscard]] Result<simdjson::dom::array> array(const char* field);
  // `v`, which is 1.
  [[nodiscard]] Status version();
  [[nodiscard]] bool has(const char* field) const {
    return object_.at_key(field).error() == simdjson::SUCCESS;
  }
  [[nodiscard]] Status finish() const;

 private:
  JsonFields(simdjson::dom::object object, std::string_view what) : object_(object), what_(what) {}
  Result<simdjson::dom::element> take(const char* field);
  Unexpected<Error> wrong(std::string_view field, std::string_view why) const;

  simdjson::dom::object object_;
  std::string what_;
  std::size_t taken_ = 0;  // every field is asked for once
};

}  // namespace quorate::statement
