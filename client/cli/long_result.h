// A result that may not fit in memory. It is written piece by piece, and comes out as
// Console::result() would write it whole.
//
//   LongResult out(console);
//   out.words("3 songs\n");                               these count in the style `text`
//   out.begin_list("songs"); out.item(json); ...          and these in the style `json`
//   out.members({{"complete", true}});
//   out.finish();

#pragma once

#include "client/cli/console.h"

namespace quorate::cli {

class LongResult {
 public:
  explicit LongResult(const Console& console) : console_(console) {}

  bool is_json() const { return console_.style() == Style::json; }

  void words(std::string_view text);

  // A member of the object. The list ends where the next member begins.
  void begin_list(const std::string& name);
  void item(const Json& json);
  void members(const Json& object);

  void finish();

 private:
  void begin_member(const std::string& name);
  void end_list();
  void add_json(const Json& json, std::string_view indent);
  void add(std::string_view text);

  const Console& console_;
  std::string waiting_;
  bool has_member_ = false;
  enum class List { none, empty, begun } list_ = List::none;
};

}  // namespace quorate::cli
