#include "client/cli/long_result.h"

#include <utility>

namespace quorate::cli {

void LongResult::add(std::string_view text) {
  constexpr std::size_t piece = std::size_t{64} * 1024;
  waiting_ += text;
  if (waiting_.size() >= piece) console_.part_of_result(std::exchange(waiting_, {}));
}

// A line feed in a string is escaped, so each one here ends a line of the layout.
void LongResult::add_json(const Json& json, std::string_view indent) {
  const std::string text = json.dump(2, ' ', false, Json::error_handler_t::replace);
  std::string_view rest = text;
  for (std::size_t end = rest.find('\n'); end != rest.npos; end = rest.find('\n')) {
    waiting_.append(rest.substr(0, end + 1)).append(indent);
    rest.remove_prefix(end + 1);
  }
  add(rest);
}

void LongResult::words(std::string_view text) {
  if (!is_json()) add(text);
}

void LongResult::end_list() {
  if (list_ != List::none) waiting_ += list_ == List::empty ? "[]" : "\n  ]";
  list_ = List::none;
}

void LongResult::begin_member(const std::string& name) {
  end_list();
  waiting_ += std::exchange(has_member_, true) ? ",\n  " : "{\n  ";
  waiting_ += Json(name).dump() + ": ";
}

void LongResult::begin_list(const std::string& name) {
  if (!is_json()) return;
  begin_member(name);
  list_ = List::empty;
}

void LongResult::item(const Json& json) {
  if (!is_json()) return;
  waiting_ += std::exchange(list_, List::begun) == List::empty ? "[\n    " : ",\n    ";
  add_json(json, "    ");
}

void LongResult::members(const Json& object) {
  if (!is_json()) return;
  for (const auto& member : object.items()) {
    begin_member(member.key());
    add_json(member.value(), "  ");
  }
}

void LongResult::finish() {
  end_list();
  if (is_json()) waiting_ += has_member_ ? "\n}\n" : "{}\n";
  console_.part_of_result(std::exchange(waiting_, {}));
}

}  // namespace quorate::cli
