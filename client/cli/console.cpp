#include "client/cli/console.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <system_error>
#include <utility>

#include "client/cli/signing.h"
#include "client/operations/base/error.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

void write(std::FILE* where, std::string_view text) {
  // A reader that went away (a closed pipe) is no reason to fail after the work is done.
  errno = 0;
  const bool is_written =
      std::fwrite(text.data(), 1, text.size(), where) == text.size() && std::fflush(where) == 0;
  if (is_written || errno == EPIPE || where != stdout) return;
  // A result that nobody can read must not end with 0: a full disk would leave an empty file.
  // Where standard error is gone too, the exit code alone says it.
  static_cast<void>(std::fprintf(stderr, "quorate: can't write the result: %s\n",
                                 std::generic_category().message(errno).c_str()));
  std::_Exit(static_cast<int>(Exit::usage));
}

// File names may be no UTF-8, and are shown all the same.
std::string text_of(const Json& json) {
  std::string text = json.dump(2, ' ', false, Json::error_handler_t::replace);
  if (printable_lines(text) == text) return text;
  return json.dump(2, ' ', true, Json::error_handler_t::replace);
}

void write_line(std::FILE* where, std::string_view text) { write(where, std::string(text) + "\n"); }

}  // namespace

Console::Console(Style style, ShowProgress progress)
    : style_(style),
      progress_(progress),
      shows_progress_(progress == ShowProgress::always || isatty(STDERR_FILENO) == 1),
      started_(std::chrono::steady_clock::now()) {}

void Console::show_problems_on_terminal() { copies_problems_ = isatty(STDERR_FILENO) != 1; }

void Console::write_problem(std::string_view text) const {
  const std::string printable_text = printable_lines(text);
  write(stderr, printable_text);
  // With `in`, so that no file is made where there is no such device.
  if (copies_problems_) std::ofstream("/dev/tty", std::ios::in | std::ios::out) << printable_text;
}

void Console::result(std::string_view text, const Json& json) const {
  if (style_ == Style::json) {
    write_line(stdout, text_of(json));
  } else {
    write(stdout, printable_lines(text));
  }
}

void Console::part_of_result(std::string_view text) const { write(stdout, text); }

void Console::line(const Json& json) const {
  write_line(stdout, json.dump(-1, ' ', true, Json::error_handler_t::replace));
}

void Console::clear() const {
  if (isatty(STDOUT_FILENO) == 1) write(stdout, "\x1b[H\x1b[2J");
}

void Console::progress(std::string_view line) const {
  if (!shows_progress_) return;
  const bool is_slow = std::chrono::steady_clock::now() - started_ >= std::chrono::seconds(1);
  if (progress_ == ShowProgress::always || is_slow) write_line(stderr, printable_lines(line));
}

void Console::note(std::string_view line) const { write_line(stderr, printable_lines(line)); }

void Console::warn(std::string_view line) const {
  write_problem("quorate: " + std::string(line) + "\n");
}

void Console::unknown_at(const rpc::Unknown& unknown) const {
  const std::lock_guard lock(remembered_->mutex);
  remembered_->unknown = unknown;
}

CommandError Console::with_cause(const CommandError& problem) const {
  const std::lock_guard lock(remembered_->mutex);
  return for_newcomer(problem, remembered_->unknown);
}

void Console::explain(const CommandError& problem) const { write_error(with_cause(problem)); }

void Console::write_error(const CommandError& problem) const {
  const CommandError displayed = with_reason_first(problem);
  std::string text = "quorate: " + displayed.what + "\n";
  std::size_t width = 0;
  for (const NodeOutcome& node : displayed.nodes) width = std::max(width, node.node.size());
  for (const NodeOutcome& node : displayed.nodes) {
    text += "  " + padded(node.node, width) + "  " + formatted(node) + "\n";
  }
  if (!problem.next.empty()) text += "  next: " + problem.next + "\n";
  write_problem(text);
}

bool has_terminal() { return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1; }

CommandResult<Done> Console::confirm(const Question& question) const {
  std::cerr << printable_lines(question.screen) << std::flush;
  if (question.is_answered) return Done{};
  std::ifstream terminal;
  if (question.is_input_read) terminal.open("/dev/tty");
  if (question.is_input_read ? !terminal.is_open() : isatty(STDIN_FILENO) != 1) {
    return usage("this command needs confirmation, but there is no terminal to ask on",
                 "in a script, --yes confirms it without asking");
  }
  std::cerr << "Type yes to " << question.act << " it: " << std::flush;
  std::string answer;
  std::getline(question.is_input_read ? static_cast<std::istream&>(terminal) : std::cin, answer);
  if (answer == "yes") return Done{};
  return command_error(
      Error{Code::approval_missing, "you did not " + question.act + " it: nothing was signed"},
      "to confirm, type `yes` in full");
}

Json Console::explain_failure(const CommandError& problem) const {
  const CommandError displayed = with_cause(problem);
  write_error(displayed);
  return json_of(displayed);
}

void Console::failed(const CommandError& problem, const Json& beside) const {
  Json json = beside;
  json.update(explain_failure(problem));
  if (style_ == Style::json) write_line(stdout, text_of(json));
}

std::string padded(std::string_view text, std::size_t width) {
  std::string out(text);
  if (out.size() < width) out.append(width - out.size(), ' ');
  return out;
}

Json json_of(const NodeOutcome& node) {
  Json json = {{"name", node.node}, {"code", node.code.text()}, {"reason", node.reason}};
  if (node.verdict) json["verdict"] = json_of(*node.verdict);
  if (!node.evidence.empty()) json["evidence"] = node.evidence;
  return json;
}

Json json_of(const CommandError& problem) {
  Json nodes = Json::array();
  for (const NodeOutcome& node : problem.nodes) nodes.push_back(json_of(node));
  Json error = {{"code", problem.code.text()},
                {"exit", static_cast<int>(problem.exit)},
                {"message", problem.what},
                {"next", problem.next},
                {"nodes", nodes}};
  if (!problem.file.empty()) error["file"] = problem.file;
  return {{"error", error}};
}

void LongResult::add(std::string_view text) {
  constexpr std::size_t piece = std::size_t{64} * 1024;
  waiting_ += text;
  if (waiting_.size() >= piece) console_.part_of_result(std::exchange(waiting_, {}));
}

// A line feed in a string is escaped, so each one here ends a line of the layout.
void LongResult::add_json(const Json& json, std::string_view indent) {
  const std::string text = text_of(json);
  std::string_view rest = text;
  for (std::size_t end = rest.find('\n'); end != rest.npos; end = rest.find('\n')) {
    waiting_.append(rest.substr(0, end + 1)).append(indent);
    rest.remove_prefix(end + 1);
  }
  add(rest);
}

void LongResult::print_text(std::string_view text) {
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
