#include "platform/cli/completion.h"

#include <algorithm>
#include <string_view>

namespace quorate::command_line {
namespace {

// Where on the line the last word stands.
struct Position {
  const Command* command;
  const Option* option = nullptr;  // whose value it is
  std::size_t values = 0;          // that this option still takes
  std::size_t place = 0;           // else: behind so many words that are no options
};

void step_over(Position& position, const std::string& word) {
  if (word == "=") return;  // bash splits there
  if (position.values > 0 && !word.starts_with("--")) {
    --position.values;
    return;
  }
  position.values = 0;
  if (word.starts_with('-')) {
    position.option = find_option(*position.command, word);
    position.values = position.option == nullptr ? 0 : position.option->words;
  } else if (const Command* below = find_command(*position.command, word)) {
    position = {below};
  } else {
    ++position.place;
  }
}

void add(std::vector<Candidate>& candidates, std::string_view begun, std::string text,
         const std::string& what) {
  if (text.starts_with(begun)) candidates.push_back({std::move(text), what});
}

std::optional<std::vector<Candidate>> values_of(const Option& option, std::string_view begun,
                                                const std::string& before) {
  if (option.choices.empty()) return std::nullopt;
  std::vector<Candidate> out;
  for (const std::string& choice : option.choices) add(out, begun, before + choice, "");
  return out;
}

std::vector<Candidate> options_of(const Command& command, std::string_view begun) {
  std::vector<Candidate> out;
  for (const Option& option : command.options) {
    for (const std::string& name : option.names) add(out, begun, name, option.what);
  }
  return out;
}

}  // namespace

std::optional<std::vector<Candidate>> complete(const Command& program,
                                               const std::vector<std::string>& words) {
  Position position{&program};
  for (std::size_t i = 0; i + 1 < words.size(); ++i) step_over(position, words[i]);
  const std::string begun = words.empty() || words.back() == "=" ? "" : words.back();
  const Command& command = *position.command;

  if (begun.starts_with('-')) {
    const std::size_t equals = begun.find('=');
    if (equals == std::string::npos) return options_of(command, begun);
    const Option* const option = find_option(command, begun.substr(0, equals));
    return option == nullptr ? std::nullopt
                             : values_of(*option, begun, begun.substr(0, equals + 1));
  }
  if (position.values > 0) return values_of(*position.option, begun, "");
  if (!command.commands.empty()) {
    std::vector<Candidate> out;
    for (const Command& below : command.commands) add(out, begun, below.name, below.what);
    return out;
  }
  if (command.places.empty()) return options_of(command, begun);
  return values_of(command.places[std::min(position.place, command.places.size() - 1)], begun, "");
}

}  // namespace quorate::command_line
