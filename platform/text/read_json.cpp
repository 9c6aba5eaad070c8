#include "platform/text/read_json.h"

#include <string>
#include <utility>
#include <vector>

namespace quorate {
namespace {

using nlohmann::json;

// Builds a value from the parser's events. Returning false stops the parser, so nothing beyond a
// limit is ever allocated.
class StrictBuilder final : public json::json_sax_t {
 public:
  StrictBuilder(json& root, const JsonLimits& limits) : limits_(limits), next_member_(&root) {}

  bool null() override { return add(nullptr) != nullptr; }
  bool boolean(bool value) override { return add(value) != nullptr; }
  bool number_integer(json::number_integer_t value) override { return add(value) != nullptr; }
  bool number_unsigned(json::number_unsigned_t value) override { return add(value) != nullptr; }
  bool number_float(json::number_float_t value, const std::string& /*text*/) override {
    return add(value) != nullptr;
  }
  bool string(std::string& value) override { return check_text(value) && add(value) != nullptr; }
  bool binary(json::binary_t& /*value*/) override { return false; }  // JSON text has no such value

  bool start_object(std::size_t /*size*/) override { return enter(json::object()); }
  bool key(std::string& name) override {
    const auto [member, is_new] = open_.back()->get_ref<json::object_t&>().try_emplace(name);
    if (!is_new) return refuse(Code::malformed, "has a member twice");
    next_member_ = &member->second;
    return check_text(name);
  }
  bool end_object() override { return leave(); }
  bool start_array(std::size_t /*size*/) override { return enter(json::array()); }
  bool end_array() override { return leave(); }

  bool parse_error(std::size_t position, const std::string& /*token*/,
                   const json::exception& /*error*/) override {
    return refuse(Code::malformed, "is not JSON at byte " + std::to_string(position));
  }

  // Says why the parser stopped. The message lacks its subject.
  const Error& error() const { return error_; }

 private:
  // Returns where the value was stored, or nullptr if there are too many.
  json* add(json value) {
    if (++value_count_ > limits_.max_values) {
      refuse(Code::too_large, "has more than " + std::to_string(limits_.max_values) + " values");
      return nullptr;
    }
    if (!open_.empty() && open_.back()->is_array())
      return &open_.back()->get_ref<json::array_t&>().emplace_back(std::move(value));
    *next_member_ = std::move(value);
    return next_member_;
  }

  bool enter(json container) {
    if (open_.size() == limits_.max_depth) {
      return refuse(Code::too_large,
                    "is nested more than " + std::to_string(limits_.max_depth) + " levels deep");
    }
    json* const stored = add(std::move(container));
    if (stored == nullptr) return false;
    open_.push_back(stored);
    return true;
  }

  bool leave() {
    open_.pop_back();
    return true;
  }

  bool check_text(const std::string& text) {
    if (limits_.allows_nul || text.find('\0') == std::string::npos) return true;
    return refuse(Code::malformed, "has a NUL character in a string");
  }

  bool refuse(Code code, std::string problem) {
    error_ = {code, std::move(problem)};
    return false;
  }

  JsonLimits limits_;
  // The objects and arrays that have not ended, outermost first. Only the last one grows, so
  // reallocation never moves any of them.
  std::vector<json*> open_;
  json* next_member_;  // where a value goes that is not an array's element
  std::size_t value_count_ = 0;
  Error error_{Code::malformed, "is not JSON"};
};

}  // namespace

Result<json> read_json(std::string_view text, std::string_view subject, const JsonLimits& limits) {
  // The library takes a NUL byte for the end of the input, and would ignore what follows.
  if (text.find('\0') != std::string_view::npos)
    return fail(Code::malformed, std::string(subject) + " has a NUL byte");
  json value;
  StrictBuilder builder(value, limits);
  if (!json::sax_parse(text.begin(), text.end(), &builder))
    return fail(builder.error().code, std::string(subject) + " " + builder.error().message);
  return value;
}

json json_or_null(std::string_view text) {
  Result<json> value = read_json(text, "the text");
  if (!value) return nullptr;
  return *std::move(value);
}

}  // namespace quorate
