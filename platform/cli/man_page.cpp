#include "platform/cli/man_page.h"

#include <cctype>
#include <sstream>
#include <string_view>

#include "platform/text/joined.h"

namespace quorate::command_line {
namespace {

// Text as it is: what roff takes for a sign of its own, or prints as a typographic one, by name.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '\\': out += "\\e"; break;
      case '-': out += "\\-"; break;
      case '\'': out += "\\(aq"; break;
      case '`': out += "\\(ga"; break;
      case '^': out += "\\(ha"; break;
      case '~': out += "\\(ti"; break;
      default: out += c;
    }
  }
  return out;
}

// A line of its own, which may begin with a dot: roff must not take it for a request.
std::string line(std::string_view text) {
  return (text.starts_with('.') ? "\\&" : "") + plain(text) + "\n";
}

std::string bold(std::string_view text) { return "\\fB" + plain(text) + "\\fR"; }
std::string italic(std::string_view text) { return "\\fI" + plain(text) + "\\fR"; }

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

std::string sentence(std::string text) {
  if (!text.empty() && std::string_view(".!?:").find(text.back()) == std::string_view::npos) {
    text += '.';
  }
  return text;
}

// Lines that begin with blanks are examples, and stay as they are; all others are text that flows.
std::string notes(const std::string& text) {
  std::string out;
  std::istringstream lines(text);
  bool is_example = false;
  bool is_new_paragraph = true;
  for (std::string next; std::getline(lines, next);) {
    const bool was_example = is_example;
    is_example = next.starts_with("  ");
    if (was_example && !is_example) out += ".EE\n";
    if (next.empty()) {
      is_new_paragraph = true;
      continue;
    }
    if (is_example) {
      if (!was_example) out += is_new_paragraph ? ".PP\n.EX\n" : ".EX\n";
    } else if (is_new_paragraph || was_example || next == "Example:") {
      out += ".PP\n";
    }
    is_new_paragraph = false;
    out += line(next);
  }
  return out + (is_example ? ".EE\n" : "");
}

std::string entry(const Option& option) {
  std::string out = ".TP\n";
  std::string names;
  const bool is_place = !option.names.front().starts_with('-');
  for (const std::string& name : option.names) {
    names += (names.empty() ? "" : ", ") + (is_place ? italic(name) : bold(name));
  }
  out += names;
  if (!option.value.empty() && !is_place) out += " " + italic(option.value);
  std::string what = sentence(option.what);
  if (!option.choices.empty()) what += " One of: " + joined(option.choices) + ".";
  if (!option.range.empty()) what += " Range: " + option.range + ".";
  if (!option.usual.empty()) what += " Default: " + option.usual + ".";
  if (option.is_required && !is_place) what += " Required.";
  return out + "\n" + line(what);
}

std::string synopsis(const Command& command) {
  std::string out;
  for (const Option& option : command.options) {
    if (option.is_required) out += " " + bold(option.names.back()) + " " + italic(option.value);
  }
  out += " [" + italic("OPTION") + "...]";
  for (const Option& place : command.places) {
    const std::string name = italic(place.names.front()) + (place.words > 1 ? "..." : "");
    out += place.is_required ? " " + name : " [" + name + "]";
  }
  if (!command.commands.empty()) out += " " + italic("COMMAND");
  return out;
}

std::string entries(const Command& command, std::string_view left_out = "") {
  std::string out;
  for (const Option& place : command.places) out += entry(place);
  for (const Option& each : command.options) {
    if (each.names.back() != left_out) out += entry(each);
  }
  return out;
}

std::string sections(const Command& parent, const std::string& path) {
  std::string out;
  for (const Command& command : parent.commands) {
    const std::string name = path + " " + command.name;
    if (command.commands.empty()) {
      out += ".SS " + plain(name) + "\n" + bold(name) + synopsis(command) + "\n.PP\n" +
             line(sentence(command.what)) + entries(command, "--help") + notes(command.notes);
    }
    out += sections(command, name);
  }
  return out;
}

// Text that flows, in lines that are short in the source too, as roff's own checkers want it.
// Examples stay as they are.
std::string folded(const std::string& page) {
  constexpr std::size_t widest = 80;
  std::string out;
  std::istringstream lines(page);
  bool is_example = false;
  for (std::string rest; std::getline(lines, rest);) {
    if (rest == ".EX" || rest == ".EE") is_example = rest == ".EX";
    while (!is_example && !rest.starts_with('.') && rest.size() > widest) {
      const std::size_t blank = rest.rfind(' ', widest);
      if (blank == std::string::npos || blank == 0) break;
      out += rest.substr(0, blank) + "\n";
      rest.erase(0, blank + 1);
      if (rest.starts_with('.') || rest.starts_with(' ')) rest.insert(0, "\\&");
    }
    out += rest + "\n";
  }
  return out;
}

}  // namespace

std::string man_page(const Command& program, const Edition& edition) {
  std::string what = program.what.substr(0, program.what.find('\n'));
  if (what.ends_with('.')) what.pop_back();
  std::string out = ".TH " + plain(upper(program.name)) + " 1 " + edition.date + " \"" +
                    plain("Quorate " + edition.version) + "\" \"User Commands\"\n";
  out += ".SH NAME\n" + plain(program.name) + " \\- " + plain(what) + "\n";
  out += ".SH SYNOPSIS\n" + bold(program.name) + synopsis(program) + "\n";
  out += ".SH OPTIONS\n" + entries(program);
  if (!program.commands.empty()) out += ".SH COMMANDS\n" + sections(program, program.name);
  // A section's first paragraph needs no sign that it begins.
  constexpr std::string_view paragraph = ".PP\n";
  if (!program.notes.empty()) out += ".SH NOTES\n" + notes(program.notes).substr(paragraph.size());
  return folded(out);
}

}  // namespace quorate::command_line
