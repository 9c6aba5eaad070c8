// What `quorate` writes and where: results on standard output, everything else on standard error.
// With --json standard output carries exactly one JSON object, also where the command failed.

#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "client/operations/base/client.h"

namespace quorate::cli {

using namespace operations;  // every command calls them

using Json = nlohmann::ordered_json;

enum class Style { text, json };
// `automatic`: on a terminal only, and only from the second second on.
enum class ShowProgress { automatic, always };

class Console final : public Observer {
 public:
  Console(Style style, ShowProgress progress);

  Style style() const { return style_; }

  // For a caller that hides standard error: from now on warnings and errors also go to the
  // controlling terminal, if there is one and standard error is none.
  void show_problems_on_terminal();

  // Writes the text or the JSON, as the style says.
  void result(std::string_view text, const Json& json) const;
  // Writes it as it is, whatever the style: for LongResult.
  void part_of_result(std::string_view text) const;
  // One of many results, as JSON on a line of its own, whatever the style.
  void line(const Json& json) const;
  // Empties the terminal's screen; nothing where standard output is not one.
  void clear() const;
  // These write to standard error.
  void progress(std::string_view line) const override;
  void note(std::string_view line) const override;
  void warn(std::string_view line) const override;
  void explain(const CommandError& error) const override;
  // From now on errors say so first, where it may be their cause.
  void unknown_at(const rpc::Unknown& unknown) const override;
  CommandResult<Done> confirm(const Question& question) const override;
  // explain(), and the JSON object that a failed command ends with.
  // `beside` has further members for that object.
  void failed(const CommandError& problem, const Json& beside = Json::object()) const;
  // The same without the JSON, which it returns.
  Json explain_failure(const CommandError& problem) const;

 private:
  // Clients on several threads may share one console.
  struct Remembered {
    std::mutex mutex;
    rpc::Unknown unknown;
  };

  void write_problem(std::string_view text) const;
  void write_error(const CommandError& problem) const;
  CommandError with_cause(const CommandError& problem) const;

  Style style_;
  ShowProgress progress_;
  bool shows_progress_;
  bool copies_problems_ = false;
  std::chrono::steady_clock::time_point started_;
  std::shared_ptr<Remembered> remembered_ = std::make_shared<Remembered>();
};

// Whether a person at a terminal could answer a question.
bool has_terminal();

// Pads the text with blanks to `width`.
std::string padded(std::string_view text, std::size_t width);

Json json_of(const NodeOutcome& node);
Json json_of(const CommandError& problem);

// A result that may not fit in memory. It is written piece by piece, and comes out as
// Console::result() would write it whole.
//
//   LongResult out(console);
//   out.words("3 songs\n");                               these count in the style `text`
//   out.begin_list("songs"); out.item(json); ...          and these in the style `json`
//   out.members({{"complete", true}});
//   out.finish();

class LongResult {
 public:
  explicit LongResult(const Console& console) : console_(console) {}

  bool is_json() const { return console_.style() == Style::json; }

  void print_text(std::string_view text);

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
