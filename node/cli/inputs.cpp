#include "node/cli/inputs.h"

#include <unistd.h>

#include <cstdlib>
#include <iostream>

#include "node/server/system.h"
#include "platform/text/printable_lines.h"
#include "platform/text/split.h"
#include "platform/text/utf8.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

Result<std::string> read_card_text(const std::string& file) {
  if (file == "-")
    return read_all(OpenFile(::dup(STDIN_FILENO)), "standard input", card::file_limit);
  return read_text(file, Pipes::read, card::file_limit);
}

bool can_run(const fs::path& program) {
  std::error_code ignored;
  return fs::is_regular_file(program, ignored) && ::access(program.c_str(), X_OK) == 0;
}

}  // namespace

Result<card::PersonCard> read_person_card(const std::string& file) {
  QUORATE_TRY(const std::string text, read_card_text(file));
  Result<card::PersonCard> read = card::parse_person_card(text);
  if (!read) return fail(Code::usage, utf8::printable(file) + ": " + read.error().message);
  return read;
}

Result<card::NodeCard> read_node_card(const std::string& file) {
  QUORATE_TRY(const std::string text, read_card_text(file));
  const Result<card::SignedNodeCard> read = card::parse_node_card(text);
  if (!read) return fail(Code::usage, utf8::printable(file) + ": " + read.error().message);
  return read->card;
}

Result<std::string> find_program(const std::string& typed) {
  std::error_code ignored;
  if (typed.find('/') != std::string::npos)
    return fs::absolute(typed, ignored).lexically_normal().string();
  const char* const path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): one thread
  for (const std::string_view place : split(path != nullptr ? path : "", ':')) {
    const fs::path program = fs::path(place) / typed;
    if (program.is_absolute() && can_run(program)) return program.string();
  }
  return fail(Code::usage, "there is no program `" + utf8::printable(typed) +
                               "` in PATH; give its path, and each argument as a word of its own");
}

Status check_program(const fs::path& directory, const std::string& program) {
  if (program.find('/') == std::string::npos) {
    QUORATE_CHECK(find_program(program));
    return Done{};
  }
  if (can_run(directory / program)) return Done{};
  return fail(Code::configuration, "`on_waiting`: the node's user can't run " +
                                       utf8::printable((directory / program).string()) +
                                       "; is it there, and executable?");
}

Result<bool> is_confirmed(std::ostream& out, const std::string& what) {
  if (::isatty(STDIN_FILENO) != 1) {
    return fail(Code::usage,
                "there is no terminal to ask for confirmation; read what is above, then add --yes");
  }
  out << "Type yes to " << what << ": " << std::flush;
  if (read_line(std::cin, "the terminal", 1024).value_or(std::nullopt) == "yes") return true;
  tell("you did not type yes: nothing was signed or changed");
  return false;
}

void tell(const std::string& text) {
  std::cout << std::flush;
  std::cerr << "quorate-node: " << printable_lines(text) << "\n";
}

}  // namespace quorate::node
