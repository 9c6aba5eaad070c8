// What several commands take from the operator: cards, programs and a yes.

#pragma once

#include <filesystem>
#include <iosfwd>
#include <string>

#include "proto/wire/node_card.h"
#include "proto/wire/person_card.h"

namespace quorate::node {

// `-` is standard input. Errors name the file.
[[nodiscard]] Result<card::PersonCard> read_person_card(const std::string& file);
[[nodiscard]] Result<card::NodeCard> read_node_card(const std::string& file);

// The absolute path of a program that was typed as in a shell. Fails with `usage`.
[[nodiscard]] Result<std::string> find_program(const std::string& typed);
// Whether this user can run the program of `on_waiting`, which may be relative to `directory`.
[[nodiscard]] Status check_program(const std::filesystem::path& directory,
                                   const std::string& program);

// Asks "Type yes to WHAT", and says so on standard error if the answer is another. Fails with `usage`
// where there is no terminal.
[[nodiscard]] Result<bool> is_confirmed(std::ostream& out, const std::string& what);

// "quorate-node: TEXT" on standard error, after all that was printed before.
void tell(const std::string& text);

}  // namespace quorate::node
